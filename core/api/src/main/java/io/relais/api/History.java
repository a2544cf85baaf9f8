package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// How metrics were.
///
/// @param stepSeconds between points
/// @param missing nodes of the cluster that did not answer; null: none
public record History(
    int stepSeconds,
    List<Series> series,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {
  public History {
    series = List.copyOf(series);
  }

  /// As in release 5b12257.
  public History(int stepSeconds, List<Series> series) {
    this(stepSeconds, series, null);
  }

  /// @param name of a gauge, or of a counter, whose points are its rate each second
  /// @param points `[[epochMillis, value], ...]`, the oldest first
  public record Series(String name, JsonNode points) {}
}
