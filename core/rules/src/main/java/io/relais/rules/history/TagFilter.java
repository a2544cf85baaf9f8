package io.relais.rules.history;

import java.util.Map;
import java.util.Set;

/// Selects series by their tags. A series matches if it has each of these tags with one of the
/// listed values.
public record TagFilter(Map<String, Set<String>> tags) {
  public static final TagFilter ALL = new TagFilter(Map.of());

  public boolean matches(Series series) {
    return tags.isEmpty() || matches(series.tags());
  }

  public boolean matches(Map<String, String> seriesTags) {
    return tags.entrySet().stream()
        .allMatch(tag -> tag.getValue().contains(seriesTags.getOrDefault(tag.getKey(), "")));
  }
}
