package io.relais.telemetry.history;

import org.jspecify.annotations.Nullable;

/// Data of a measurement that is older than its retention, and that the history still keeps because
/// the cause may be an accident.
///
/// @param summaries those that have outlived their points
/// @param keepsSummaries whether the points will leave summaries
/// @param fromMillis the time of the oldest point or summary
/// @param belowMillis the first time that stays
/// @param dueMillis when it will be deleted because the retention has become shorter; null: the
///   system clock has jumped ahead, and an operator must confirm the time
public record PendingDeletion(
    String measurement,
    long points,
    long summaries,
    boolean keepsSummaries,
    long fromMillis,
    long belowMillis,
    @Nullable Long dueMillis) {}
