package io.relais.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// What a telemetry rule would make of one message.
///
/// @param matches whether the filter matches the topic
/// @param error why the message cannot be read; null: it can
public record RulePreview(String topic, boolean matches, List<Row> rows, @Nullable String error) {
  /// @param fields numbers and texts
  public record Row(Instant time, Map<String, String> tags, Map<String, JsonNode> fields) {}
}
