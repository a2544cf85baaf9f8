package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// What a telemetry rule would make of one message.
///
/// @param matches whether the filter matches the topic
/// @param error why the message cannot be read; null: it can
/// @param warning why a part of it is left out
/// @param skipped true if it does not meet the condition
/// @param published what the rule would publish, without regard to earlier messages
public record RulePreview(
    String topic,
    boolean matches,
    List<Row> rows,
    @Nullable String error,
    @JsonInclude(NON_NULL) @Nullable String warning,
    @JsonInclude(NON_NULL) @Nullable Boolean skipped,
    @JsonInclude(NON_NULL) @Nullable List<Published> published) {
  public RulePreview(String topic, boolean matches, List<Row> rows, @Nullable String error) {
    this(topic, matches, rows, error, null, null, null);
  }

  /// @param fields numbers and texts
  public record Row(Instant time, Map<String, String> tags, Map<String, JsonNode> fields) {}

  public record Published(String topic, String payload, Encoding encoding) {}
}
