package io.relais.api;

/// The response to a request to skip undeliverable messages. A message that keeps failing holds up
/// the later messages of a sink (an external destination for recorded data), bridge or webhook.
/// After this request, Relais drops such a message if it fails again, and lists it at the matching
/// `failures` endpoint. Returned by the `skip` endpoints, such as `POST /api/v1/sinks/{name}/skip`.
///
/// @param count The maximum number of messages that will be dropped.
public record Skipping(int count) {}
