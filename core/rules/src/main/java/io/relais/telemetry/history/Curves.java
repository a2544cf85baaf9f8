package io.relais.telemetry.history;

import java.util.List;
import java.util.Map;

/// The answer to a [Query].
///
/// @param gaps times of arrival in which the history has missed messages
public record Curves(List<Curve> series, boolean truncated, List<Gap> gaps) {
  public static final Curves NONE = new Curves(List.of(), false, List.of());

  /// @param points each a time in milliseconds, and a number or text
  public record Curve(Map<String, String> tags, List<List<Object>> points) {}

  public record Gap(long fromMillis, long toMillis) {}
}
