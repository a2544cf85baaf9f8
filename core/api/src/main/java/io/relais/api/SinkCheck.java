package io.relais.api;

/// The result of testing a configuration entry, such as a sink (an external destination for
/// recorded data), a bridge or a webhook, for example with `POST /api/v1/sinks/{name}/test`.
///
/// @param works Whether the test succeeded.
/// @param detail A description of the service that responded, or of the error.
/// @param millis How long the test took, in milliseconds.
public record SinkCheck(boolean works, String detail, long millis) {}
