package io.relais.api;

import java.time.Instant;

/// The result of deleting a time range from the history. For a dry run, it shows what would be
/// deleted. Returned by `DELETE /api/v1/history/points`.
///
/// @param points The number of points that lose at least one value.
/// @param summaries The number of deleted summaries whose original points had already expired. A
///   summary holds the aggregated values of 15 minutes, and is always deleted as a whole.
/// @param from The start of the deleted range, inclusive. It is earlier than requested if a deleted
///   15-minute summary begins earlier.
/// @param to The end of the deleted range, exclusive. It is later than requested if a deleted
///   15-minute summary ends later.
public record DeletedPoints(long points, long summaries, Instant from, Instant to) {}
