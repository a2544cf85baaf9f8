package io.relais.api;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A message that `POST /api/v1/request` publishes before it waits for the reply. Access rules do
/// not apply to it, and it is never retained.
///
/// @param topic The topic, without wildcards. Required, so it must not be null.
/// @param payload The payload: a string, or any JSON value if `encoding` is `json`. If null or
///   omitted, the payload is empty.
/// @param encoding The encoding of `payload`: `text`, `base64` or `json`. If null or omitted, it is
///   `text`.
/// @param qos The QoS: 0, 1 or 2. If null or omitted, it is 0.
/// @param properties The MQTT 5 properties. If null or omitted, the message expires with the
///   timeout, and without `replyFilter`, it gets a Response Topic below `replies/` and random
///   Correlation Data. The same applies to each of these properties that is omitted.
/// @param replyFilter The topic filter on which a device without MQTT 5 replies, such as
///   `stat/plug/RESULT`. If null or omitted, the reply must come to the Response Topic.
/// @param timeoutSeconds How long to wait for the reply, in seconds: 1 to 60. If null or omitted,
///   it is 5.
public record CommandRequest(
    @Nullable String topic,
    @Nullable JsonNode payload,
    @Nullable Encoding encoding,
    @Nullable Integer qos,
    PublishRequest.@Nullable Properties properties,
    @Nullable String replyFilter,
    @Nullable Integer timeoutSeconds) {}
