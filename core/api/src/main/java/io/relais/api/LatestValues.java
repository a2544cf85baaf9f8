package io.relais.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The newest value of each field of a series.
public record LatestValues(String measurement, Map<String, String> tags, List<Reading> values) {
  /// @param value a number, or the first 100 characters of a text
  public record Reading(String field, JsonNode value, Instant time) {}
}
