package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// What a data rule ([RuleDefinition]) would store and publish for one sample message. `POST
/// /api/v1/rules/preview` returns one preview per message.
///
/// @param topic The topic of the sample message.
/// @param matches Whether the rule's filter matches the topic.
/// @param rows The time series points that the rule would store. Once the listed points contain 200
///   or more tags and fields in total, further points are omitted.
/// @param error Why the rule cannot read the message. Null if there is no error.
/// @param warning Why the rule leaves out part of the message. Null if there is no warning.
/// @param skipped True if the message does not meet the rule's `condition`, and null otherwise.
/// @param published The messages that the rule would publish. Once the listed messages total about
///   64 KiB, further messages are omitted. Each sample message is previewed on its own, so the
///   `republish.onChange` and `republish.throttleSeconds` settings have no effect. Null if the rule
///   has no `republish` settings, or does not process this message.
public record RulePreview(
    String topic,
    boolean matches,
    List<Row> rows,
    @Nullable String error,
    @JsonInclude(NON_NULL) @Nullable String warning,
    @JsonInclude(NON_NULL) @Nullable Boolean skipped,
    @JsonInclude(NON_NULL) @Nullable List<Published> published) {
  /// Creates a preview in which `warning`, `skipped` and `published` are null.
  public RulePreview(String topic, boolean matches, List<Row> rows, @Nullable String error) {
    this(topic, matches, rows, error, null, null, null);
  }

  /// A time series point in the preview of a data rule ([RuleDefinition]) or of a file import.
  ///
  /// @param time The point's timestamp.
  /// @param tags The tag values, by tag name.
  /// @param fields The field values, by field name. Each value is a number or a string.
  public record Row(Instant time, Map<String, String> tags, Map<String, JsonNode> fields) {}

  /// An MQTT message that a data rule ([RuleDefinition]) would publish because of its `republish`
  /// settings.
  ///
  /// @param topic The topic.
  /// @param payload The payload, truncated to 64 KiB and encoded as `encoding` specifies.
  /// @param encoding The encoding of `payload`: `text` if the payload is valid UTF-8, otherwise
  ///   `base64`.
  public record Published(String topic, String payload, Encoding encoding) {}
}
