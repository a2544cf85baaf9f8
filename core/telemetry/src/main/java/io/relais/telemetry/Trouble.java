package io.relais.telemetry;

/// Something that should raise an alarm, as long as it lasts.
///
/// @param subject which sink, rule or series it concerns
public record Trouble(Kind kind, String subject, double value, double threshold, String message) {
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
