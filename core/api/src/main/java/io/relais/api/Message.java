package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A message as `GET /api/v1/subscribe` gives it.
///
/// @param encoding `text` where the payload is UTF-8, else `base64`
/// @param time at which it came
/// @param clientId of the publisher; null: the broker itself, or a caller of the API
/// @param decoded a binary payload as JSON, if the caller has asked for that
/// @param format from which it was decoded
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
    @JsonInclude(NON_NULL) PublishRequest.@Nullable Properties properties) {
  public Message(
      String topic,
      String payload,
      Encoding encoding,
      int qos,
      boolean retain,
      Instant time,
      @Nullable String clientId) {
    this(topic, payload, encoding, qos, retain, time, clientId, null, null, null);
  }

  /// As in release 5b12257.
  public Message(
      String topic, String payload, Encoding encoding, int qos, boolean retain, Instant time) {
    this(topic, payload, encoding, qos, retain, time, null, null, null, null);
  }
}
