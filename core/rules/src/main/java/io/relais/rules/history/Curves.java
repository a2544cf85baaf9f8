package io.relais.rules.history;

import java.util.List;
import java.util.Map;

/// The result of a [Query].
///
/// @param gaps the periods for which the history is missing messages. The periods refer to when the
///   messages arrived at the broker, not to the timestamps of their points
public record Curves(List<Curve> series, boolean truncated, List<Gap> gaps) {
  public static final Curves NONE = new Curves(List.of(), false, List.of());

  /// @param points the points, each a pair of a time in milliseconds and a number or string
  public record Curve(Map<String, String> tags, List<List<Object>> points) {}

  public record Gap(long fromMillis, long toMillis) {}
}
