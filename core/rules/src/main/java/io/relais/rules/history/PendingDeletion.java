package io.relais.rules.history;

import org.jspecify.annotations.Nullable;

/// Data of a measurement that is older than its retention, but whose deletion is delayed because
/// the cause may be an accident: the retention was shortened, or the system clock has jumped ahead.
///
/// @param summaries the number of summaries (15-minute aggregates) to be deleted, counting those
///   whose points have already expired
/// @param keepsSummaries whether summaries of the points will remain after the deletion
/// @param fromMillis the time of the oldest point or summary
/// @param belowMillis the earliest time that is not deleted
/// @param dueMillis when the data will be deleted, if the cause is a shortened retention. Null if
///   the system clock has jumped ahead, and an operator must confirm the time
public record PendingDeletion(
    String measurement,
    long points,
    long summaries,
    boolean keepsSummaries,
    long fromMillis,
    long belowMillis,
    @Nullable Long dueMillis) {}
