package io.relais.node.feature;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A problem that should raise an alarm for as long as it lasts.
///
/// @param subject what the problem concerns, such as the name of a listener, or null if this kind
///   of alarm has only one subject
/// @param origin the alarm condition of a data rule that caused the problem, or null if there is
///   none
public record Trouble(
    AlarmKind kind,
    @Nullable String subject,
    double value,
    double threshold,
    String message,
    @Nullable Origin origin) {
  /// An alarm condition that a user has defined in a data rule.
  ///
  /// @param tags the tags that identify the affected time series, or null if the problem concerns
  ///   the condition as a whole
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
