package io.relais.api;

import java.util.List;
import java.util.Map;

/// A reference to a field in the history, with the tags that select its series.
///
/// @param measurement The name of the measurement, which is also the name of its data rule.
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
