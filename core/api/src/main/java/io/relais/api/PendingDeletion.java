package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Expired data in a node's history whose deletion is postponed. The data expired because the
/// retention period was shortened or the clock jumped ahead, and either may be an accident. Listed
/// by `GET /api/v1/history/pending-deletions`.
///
/// @param measurement The name of the measurement. A measurement holds the points of one data rule
///   ([RuleDefinition]), and has the name of that rule.
/// @param node The node whose history holds the data.
/// @param points The number of points that will be deleted.
/// @param summaries The number of summaries (aggregated values for 15 minutes) that will be
///   deleted. Only summaries whose original points no longer exist are counted.
/// @param from The timestamp of the oldest affected data.
/// @param to The end of the affected time range, exclusive. Data from this time on is kept.
/// @param deletesAt When the data will be deleted, which is a week after the retention was
///   shortened. Null if the node's clock has jumped ahead, in which case nothing is deleted until
///   an administrator confirms the time.
/// @param message A human-readable description of the pending deletion, in English.
public record PendingDeletion(
    String measurement,
    String node,
    long points,
    long summaries,
    Instant from,
    Instant to,
    @Nullable Instant deletesAt,
    String message) {}
