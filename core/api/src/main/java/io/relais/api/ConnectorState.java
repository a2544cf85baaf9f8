package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A bridge or a source. Its counters begin when it starts on a node.
///
/// @param type `mqtt`, `kafka`, `rabbitmq` or `redis`
/// @param setIn where it is set, if the API cannot change it
/// @param failing whether messages cannot flow now
/// @param received messages that it has published here
/// @param sent messages that a bridge has published at the other broker
/// @param rejected messages that it could not pass on
/// @param backlog messages that wait here for the other broker of a bridge
/// @param node the node that runs it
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
    @Nullable String lastError,
    @Nullable Instant lastErrorAt,
    String node) {}
