package io.relais.telemetry;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Something that should raise an alarm, as long as it lasts.
///
/// @param subject which sink, rule or series it concerns
/// @param origin of an alarm on values
public record Trouble(
    Kind kind,
    String subject,
    double value,
    double threshold,
    String message,
    @Nullable Origin origin) {
  public Trouble(Kind kind, String subject, double value, double threshold, String message) {
    this(kind, subject, value, threshold, message, null);
  }

  /// @param tags of the series; null: it is about the whole condition
  public record Origin(String rule, String condition, @Nullable SortedMap<String, String> tags) {}

  Trouble from(Origin where) {
    return new Trouble(kind, subject, value, threshold, message, where);
  }

  public enum Kind {
    SINK_FAILING,
    POINTS_REJECTED,
    BACKLOG_HIGH,
    HISTORY_DAMAGED,
    VALUE_OUT_OF_RANGE,
    VALUE_MISSING,
    BRIDGE_FAILING,
    SOURCE_FAILING,
    WEBHOOK_FAILING,
    MESSAGES_REJECTED
  }
}
