package io.relais.api;

/// The number of retained messages that match a filter. Returned by `GET /api/v1/retained/count`.
///
/// @param count The number of messages. Messages that change while they are counted may be missing.
public record RetainedCount(long count) {}
