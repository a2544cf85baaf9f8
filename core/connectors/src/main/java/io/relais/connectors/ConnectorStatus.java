package io.relais.connectors;

import io.relais.rules.LastError;
import org.jspecify.annotations.Nullable;

/// The status of a bridge or a source. The counters count messages since the connector started on
/// this node.
///
/// @param isOnDuty whether the connector runs on this node
/// @param problem why messages are currently not flowing, or null if they are flowing or the
///   connector is starting
/// @param lost the messages that were dropped from a bridge's backlog
/// @param rejection why the last rejected message was rejected
/// @param sessionLoss the last time that the remote broker had lost a bridge's session
public record ConnectorStatus(
    Connector.Id id,
    String type,
    String address,
    boolean isOnDuty,
    boolean connected,
    @Nullable String problem,
    long received,
    long sent,
    long rejected,
    long lost,
    @Nullable LastError lastError,
    @Nullable LastError rejection,
    @Nullable LastError sessionLoss) {}
