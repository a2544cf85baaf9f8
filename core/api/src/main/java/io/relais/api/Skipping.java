package io.relais.api;

/// The response to a request to skip undeliverable messages. A message that keeps failing holds up
/// the later messages of a sink (an external destination for recorded data), bridge or webhook.
/// After this request, Relais sets such a message aside if it fails again, and lists it at `GET
/// /api/v1/set-aside/{kind}/{name}` and at the matching `failures` endpoint. The `history` and
/// `republish` sinks drop the message instead. Returned by the `skip` endpoints, such as `POST
/// /api/v1/sinks/{name}/skip`.
///
/// @param count The maximum number of messages that will be skipped.
public record Skipping(int count) {}
