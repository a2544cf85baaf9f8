package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The status and counters of a bridge or source. A bridge exchanges messages with another MQTT
/// broker. A source reads records from a system such as Kafka, and publishes them as MQTT messages.
/// Listed by `GET /api/v1/bridges` and `GET /api/v1/sources`. In a cluster, the leader node runs
/// all bridges and sources.
///
/// @param name The name of the bridge or source.
/// @param type The type of the remote system. The built-in types are `mqtt`, `kafka`, `rabbitmq`
///   and `redis`.
/// @param address The address of the remote system, for display.
/// @param setIn Where the bridge or source is configured outside the API, such as a position in the
///   configuration file. The API cannot change it in that case. Null if it is configured through
///   the API.
/// @param connected Whether the bridge or source is connected to the remote system.
/// @param failing Whether a problem currently prevents messages from flowing.
/// @param received The number of messages that the bridge or source has received from the remote
///   system and published in Relais since it started on this node.
/// @param sent The number of messages that a bridge has published to the remote broker since it
///   started on this node.
/// @param rejected The number of messages that the bridge or source could not forward since it
///   started on this node.
/// @param backlog The number of messages that are queued locally for the remote broker of a bridge.
///   Always 0 for a source.
/// @param backlogBytes The size of the messages in `backlog`, in bytes.
/// @param oldestSeconds How long the oldest message in `backlog` has waited at least, in seconds.
///   The time starts again when the node restarts. 0 if no message is waiting.
/// @param lost The number of messages that were dropped from the backlog of a bridge since it
///   started on this node, because the backlog reached a limit or the messages expired. Always 0
///   for a source.
/// @param problem Why messages are not flowing now. Null unless `failing` is true.
/// @param lastError The most recent error message. Null if there has been no error.
/// @param lastErrorAt When the most recent error occurred. Null if there has been no error.
/// @param node The name of the node that runs the bridge or source.
public record ConnectorState(
    String name,
    String type,
    String address,
    @Nullable String setIn,
    boolean connected,
    boolean failing,
    long received,
    long sent,
    long rejected,
    long backlog,
    long backlogBytes,
    long oldestSeconds,
    long lost,
    @Nullable String problem,
    @Nullable String lastError,
    @Nullable Instant lastErrorAt,
    String node) {}
