package io.relais.connectors;

import io.relais.telemetry.LastError;
import org.jspecify.annotations.Nullable;

/// How a bridge or a source is doing. The numbers count messages since it started on this node.
///
/// @param isOnDuty whether it runs on this node
/// @param problem why messages do not flow now; null: they do, or it is starting
/// @param rejection why the last message was rejected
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
    @Nullable LastError lastError,
    @Nullable LastError rejection) {}
