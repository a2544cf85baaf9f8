package io.relais.node.feature;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Something that should raise an alarm, as long as it lasts.
///
/// @param subject what it concerns; null: its kind has only one
/// @param origin null unless a user has defined the condition
public record Trouble(
    AlarmKind kind,
    @Nullable String subject,
    double value,
    double threshold,
    String message,
    @Nullable Origin origin) {
  /// @param tags of the series; null: it is about the whole condition
  public record Origin(String rule, String condition, @Nullable SortedMap<String, String> tags) {}

  public Trouble(AlarmKind kind, @Nullable String subject, String message) {
    this(kind, subject, 0, 0, message);
  }

  public Trouble(
      AlarmKind kind, @Nullable String subject, double value, double threshold, String message) {
    this(kind, subject, value, threshold, message, null);
  }

  public Trouble from(Origin where) {
    return new Trouble(kind, subject, value, threshold, message, where);
  }
}
