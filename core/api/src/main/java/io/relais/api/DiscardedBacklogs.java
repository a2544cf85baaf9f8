package io.relais.api;

/// The result of `DELETE /api/v1/backlogs/{kind}/{name}`.
///
/// @param messages The number of messages that were discarded. A message counts once for each
///   destination that it was waiting for.
public record DiscardedBacklogs(long messages) {}
