package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A message that a sink, bridge or webhook has set aside. Listed by `GET
/// /api/v1/set-aside/{kind}/{name}`.
///
/// @param id The ID of the message among those of its destination.
/// @param setAsideAt When the message was set aside.
/// @param reason Why the last attempt to deliver the message has failed.
/// @param rule For a sink, the data rule that has recorded the message. Otherwise null.
/// @param event For a webhook, the type of the event, such as `message.published`. Otherwise null.
/// @param time When the message arrived. Null for a bridge.
/// @param topic The topic on this broker, including a tenant's mount point.
/// @param payload The whole payload, encoded as `encoding` specifies.
/// @param encoding The encoding of `payload`: `text` if the payload is valid UTF-8, otherwise
///   `base64`.
/// @param qos The QoS of the message (0, 1 or 2).
/// @param retain Whether the message has the RETAIN flag.
/// @param clientId The publisher's client ID. Null if no client has published the message, and for
///   a bridge.
/// @param properties The MQTT 5 properties. Null if the message has none.
public record SetAsideMessage(
    long id,
    Instant setAsideAt,
    String reason,
    @Nullable String rule,
    @Nullable String event,
    @Nullable Instant time,
    String topic,
    String payload,
    Encoding encoding,
    int qos,
    boolean retain,
    @Nullable String clientId,
    @JsonInclude(NON_NULL) PublishRequest.@Nullable Properties properties) {}
