package io.relais.api;

import java.util.List;
import java.util.Map;

/// A field in the history.
///
/// @param tags each like `site:lyon`
public record StoredField(String measurement, String field, List<String> tags) {
  public static List<String> tagsOf(Map<String, String> series) {
    return series.entrySet().stream()
        .map(tag -> tag.getKey() + ":" + tag.getValue())
        .sorted()
        .toList();
  }
}
