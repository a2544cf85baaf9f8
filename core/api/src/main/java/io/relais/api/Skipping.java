package io.relais.api;

/// The confirmation that a sink, bridge or webhook will drop the messages that block it, if they
/// fail again. Dropped messages appear in its list of failures. Returned by the `skip` endpoints,
/// such as `POST /api/v1/sinks/{name}/skip`.
///
/// @param count The maximum number of messages that will be dropped.
public record Skipping(int count) {}
