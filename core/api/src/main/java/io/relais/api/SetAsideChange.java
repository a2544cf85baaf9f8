package io.relais.api;

/// The result of a request that retries or discards set-aside messages.
///
/// @param messages The number of messages that will be retried, or that were discarded.
public record SetAsideChange(long messages) {}
