package io.relais.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The latest value of each field of a time series in the history. Listed by `GET
/// /api/v1/history/latest`.
///
/// @param measurement The name of the measurement. A measurement holds the points of one data rule
///   ([RuleDefinition]), and has the name of that rule.
/// @param tags The tags that identify the series, by tag name.
/// @param values The latest value of each field.
public record LatestValues(String measurement, Map<String, String> tags, List<Reading> values) {
  /// The latest value of one field.
  ///
  /// @param field The name of the field.
  /// @param value The value: a number or a string. A board has only the first 100 characters of a
  ///   string.
  /// @param time The timestamp of the value.
  public record Reading(String field, JsonNode value, Instant time) {}
}
