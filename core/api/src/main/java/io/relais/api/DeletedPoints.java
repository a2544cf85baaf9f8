package io.relais.api;

import java.time.Instant;

/// What the deletion of a time range removed from the history, or would remove in a dry run.
/// Returned by `DELETE /api/v1/history/points`.
///
/// @param points The number of points that lose at least one value.
/// @param summaries The number of deleted summaries whose points had already expired. A summary
///   covers 15 minutes, and is always deleted as a whole.
/// @param from The start of the deleted range, inclusive. It is earlier than requested if a deleted
///   summary begins earlier.
/// @param to The end of the deleted range, exclusive. It is later than requested if a deleted
///   summary ends later.
public record DeletedPoints(long points, long summaries, Instant from, Instant to) {}
