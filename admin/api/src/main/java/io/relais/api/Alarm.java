package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Something that an operator should see to, or should have.
///
/// @param name of the kind, like `memory-high`
/// @param subject which one, where there are several, like a listener
/// @param clientId the client that is most involved; null: none is known
/// @param message what is wrong, and what helps
/// @param value the current one in the list of active alarms, otherwise the one that raised it
/// @param threshold from which on it is raised
/// @param clearedAt null: it is active
/// @param node the node that raised it; null: an older version did
public record Alarm(
    String id,
    String name,
    @Nullable String subject,
    @Nullable String clientId,
    AlarmSeverity severity,
    String message,
    double value,
    double threshold,
    Instant raisedAt,
    @Nullable Instant clearedAt,
    @Nullable String node) {}
