package io.relais.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A sink, with its counters. A sink is a destination, such as InfluxDB or Kafka, to which data
/// rules ([RuleDefinition]) write their points or messages. Listed by `GET /api/v1/sinks`. The
/// history is a sink too, and is listed once for each node of a cluster. Each counter is a sum over
/// the rules that currently write to the sink, and counts from the time when each rule began to do
/// so.
///
/// @param name The name of the sink, or `history` for the node's own history.
/// @param type The type of the sink: `history`, `influxdb`, `postgresql`, `mysql`, `http`, `kafka`,
///   `rabbitmq`, `redis`, or a type that a plugin provides.
/// @param address The address of the destination, without secrets.
/// @param setIn Where the sink is defined outside the API, such as a position in the configuration
///   file. Null if the API can change the sink, and for the history.
/// @param rules The names of the data rules that write to the sink.
/// @param failing Whether the sink's most recent write or its periodic maintenance failed.
/// @param received The number of messages recorded for the sink on all nodes, since each of its
///   rules began writing to it.
/// @param written The number of points that the sink has stored, since each of its rules began
///   writing to it.
/// @param failed The number of points that the sink has rejected or stored only in part, since each
///   of its rules began writing to it. If a sink other than the history refuses a whole point or
///   message, Relais sets the message aside. A later retry does not reduce the number.
/// @param backlog The number of messages waiting to be written to the sink.
/// @param lost The number of messages that the sink has missed since each of its rules began
///   writing to it. Messages are missed when the backlog of waiting messages reaches a limit, and
///   Relais deletes the oldest.
/// @param lastError The sink's most recent error on `node`. Null if there was none since that node
///   started.
/// @param lastErrorAt When the most recent error occurred. Null if there was none since `node`
///   started.
/// @param node The node that writes to the sink. In a cluster, this is the leader, except that each
///   node writes its own history.
/// @param sizeBytes The size of the history on the disk of `node`, in bytes. Null for other sinks,
///   and for a history that is in memory or not in use.
/// @param growthBytesPerDay How many bytes the history grows per day, averaged over up to a week.
///   Null if `sizeBytes` is null.
/// @param diskFullAt When the history will fill the disk of `node` if it keeps growing at that
///   rate. Null if `sizeBytes` is null, if the history does not grow, if its retention stops the
///   growth before then, or if the disk lasts for more than ten years.
public record TelemetrySink(
    String name,
    String type,
    String address,
    @Nullable String setIn,
    List<String> rules,
    boolean failing,
    long received,
    long written,
    long failed,
    long backlog,
    long lost,
    @Nullable String lastError,
    @Nullable Instant lastErrorAt,
    String node,
    @Nullable Long sizeBytes,
    @Nullable Long growthBytesPerDay,
    @Nullable Instant diskFullAt) {}
