package io.relais.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A destination of points. The history is one too, and each node of a cluster has its own.
/// Counters are the sums over its rules.
///
/// @param type `history`, `influxdb`, `postgresql`, `http`, `kafka`, `rabbitmq` or `redis`
/// @param address without secrets
/// @param setIn where the sink is set, if the API cannot change it
/// @param failing whether the last attempt to write has failed
/// @param received messages for this sink
/// @param written points that it has stored
/// @param failed points that it has rejected, or stored only in part
/// @param backlog messages that wait
/// @param lost messages that it has missed, because the backlog reached a limit
/// @param node the node that writes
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
    String node) {}
