package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A message to publish with `POST /api/v1/publish`. Access rules do not apply to it.
///
/// @param topic The topic, without wildcards. Required, so it must not be null.
/// @param payload The payload: a string, or any JSON value if `encoding` is `json`. If null or
///   omitted, the payload is empty, except that the `json` encoding publishes an explicit null as
///   `null`.
/// @param encoding The encoding of `payload`: `text`, `base64` or `json`. If null or omitted, it is
///   `text`.
/// @param qos The QoS: 0, 1 or 2. If null or omitted, it is 0.
/// @param retain Whether to publish a retained message. If null or omitted, the message is not
///   retained.
/// @param properties The MQTT 5 properties. If null or omitted, the message has none.
public record PublishRequest(
    @Nullable String topic,
    @Nullable JsonNode payload,
    @Nullable Encoding encoding,
    @Nullable Integer qos,
    @Nullable Boolean retain,
    @Nullable Properties properties) {

  /// The MQTT 5 properties of a message.
  ///
  /// @param contentType The Content Type, such as `application/json`. If null or omitted, the
  ///   message has none.
  /// @param responseTopic The Response Topic. If null or omitted, the message has none.
  /// @param correlationData The Correlation Data, up to 65,535 bytes, encoded as Base64. If null or
  ///   omitted, the message has none.
  /// @param messageExpirySeconds The Message Expiry Interval, in seconds: 1 to 4,294,967,295 in a
  ///   request, and the remaining time in a response. If null or omitted, the message never
  ///   expires.
  /// @param user The User Properties, each as an array of a name and a value. If null or omitted,
  ///   the message has none.
  public record Properties(
      @Nullable String contentType,
      @Nullable String responseTopic,
      @Nullable String correlationData,
      @Nullable Long messageExpirySeconds,
      @Nullable List<List<String>> user) {}
}
