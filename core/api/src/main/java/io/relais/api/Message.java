package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An MQTT message, as `GET /api/v1/subscribe` streams it in a server-sent `message` event, and as
/// `POST /api/v1/request` returns a reply.
///
/// @param topic The topic.
/// @param payload The payload, encoded as `encoding` specifies.
/// @param encoding The encoding of `payload`: `text` if the payload is valid UTF-8, otherwise
///   `base64`.
/// @param qos The QoS of the message (0, 1 or 2), capped at the `qos` query parameter.
/// @param retain Whether this is a stored retained message, sent at the start of the stream. False
///   for new messages, even if they were published with the RETAIN flag.
/// @param time When the stream received the message. For a retained message, when it was stored.
/// @param clientId The publisher's client ID. Null if the message was published by the broker
///   itself or through the API.
/// @param decoded A binary payload, decoded to a string of JSON. Null unless the request has
///   `decode=true` and Relais can decode the payload.
/// @param format The format that `decoded` was decoded from, such as `cbor`, `msgpack`, `protobuf`
///   or `sparkplug`. Null if the payload was not decoded.
/// @param properties The MQTT 5 properties. Null if the message has none.
/// @param publishedRetained True if a new message was published with the RETAIN flag. Otherwise
///   null.
public record Message(
    String topic,
    String payload,
    Encoding encoding,
    int qos,
    boolean retain,
    Instant time,
    @Nullable String clientId,
    @JsonInclude(NON_NULL) @Nullable String decoded,
    @JsonInclude(NON_NULL) @Nullable String format,
    @JsonInclude(NON_NULL) PublishRequest.@Nullable Properties properties,
    @JsonInclude(NON_NULL) @Nullable Boolean publishedRetained) {}
