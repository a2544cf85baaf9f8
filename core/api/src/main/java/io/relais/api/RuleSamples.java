package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A data rule and sample messages to test it on. A data rule turns MQTT messages into time series
/// points. Accepted by `POST /api/v1/rules/preview`.
///
/// @param rule The rule to test. It is not saved.
/// @param messages The sample messages, up to 100.
public record RuleSamples(RuleDefinition rule, List<Sample> messages) {
  /// A sample MQTT message for previewing or proposing a data rule, which turns messages into time
  /// series points.
  ///
  /// @param topic The topic.
  /// @param payload The payload, encoded as `encoding` specifies.
  /// @param encoding The encoding of `payload`: `text` or `base64`. If null or omitted, it is
  ///   `text`.
  /// @param contentType The MQTT 5 Content Type, which can select a decoder, as `application/cbor`
  ///   does. If null or omitted, the message has none.
  public record Sample(
      String topic,
      String payload,
      @Nullable Encoding encoding,
      @JsonInclude(NON_NULL) @Nullable String contentType) {
    /// Creates a sample message without a content type.
    public Sample(String topic, String payload, @Nullable Encoding encoding) {
      this(topic, payload, encoding, null);
    }
  }
}
