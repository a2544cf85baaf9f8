package io.relais.api;

import java.util.List;
import java.util.Map;

/// A reference to recorded values in the history: one field of a measurement, with the tags that
/// select its time series.
///
/// @param measurement The name of the measurement. A measurement holds the points of one data rule
///   ([RuleDefinition]), and has the name of that rule.
/// @param field The name of the field.
/// @param tags The tags that select the series, each in the form `site:lyon`.
public record StoredField(String measurement, String field, List<String> tags) {
  /// Returns the tags of a series as a sorted list of `name:value` strings.
  public static List<String> tagsOf(Map<String, String> series) {
    return series.entrySet().stream()
        .map(tag -> tag.getKey() + ":" + tag.getValue())
        .sorted()
        .toList();
  }
}
