package io.relais.api;

/// The result of testing a sink, a bridge, a webhook or another configuration entry, for example
/// with `POST /api/v1/sinks/{name}/test`.
///
/// @param works Whether the test succeeded.
/// @param detail A description of the service that responded, or of the error.
/// @param millis How long the test took, in milliseconds.
public record SinkCheck(boolean works, String detail, long millis) {}
