package io.relais.api;

import java.time.Instant;

/// What the deletion of a time range has removed from the history, or would remove.
///
/// @param points those that lose at least one value
/// @param summaries those whose points had expired. A summary covers a quarter of an hour, and is
///   always deleted whole
/// @param from earlier than requested if a deleted summary begins earlier
/// @param to later than requested if a deleted summary ends later
public record DeletedPoints(long points, long summaries, Instant from, Instant to) {}
