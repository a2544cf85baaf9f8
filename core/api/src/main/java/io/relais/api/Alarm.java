package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Something that an operator should see to, or should have.
///
/// @param name of the kind, like `memory-high`
/// @param subject which one, where there are several, like a listener
/// @param clientId the client that is most involved; null: none is known
/// @param message what is wrong, and what helps
/// @param value the current one in the list of active alarms, otherwise the one that raised it
/// @param threshold from which on it is raised
/// @param clearedAt null: it is active
/// @param node the node that raised it; null: an older version did
/// @param watch of an active alarm on a value. No stored alarm has this or the following
public record Alarm(
    String id,
    String name,
    @Nullable String subject,
    @Nullable String clientId,
    AlarmSeverity severity,
    String message,
    double value,
    double threshold,
    Instant raisedAt,
    @Nullable Instant clearedAt,
    @Nullable String node,
    @JsonInclude(NON_NULL) @Nullable Watch watch,
    @JsonInclude(NON_NULL) @Nullable String acknowledgedBy,
    @JsonInclude(NON_NULL) @Nullable Instant mutedUntil) {
  public Alarm(
      String id,
      String name,
      @Nullable String subject,
      @Nullable String clientId,
      AlarmSeverity severity,
      String message,
      double value,
      double threshold,
      Instant raisedAt,
      @Nullable Instant clearedAt,
      @Nullable String node) {
    this(
        id, name, subject, clientId, severity, message, value, threshold, raisedAt, clearedAt, node,
        null, null, null);
  }

  /// As in release 5b12257.
  public Alarm(
      String id,
      String name,
      @Nullable String subject,
      AlarmSeverity severity,
      String message,
      double value,
      double threshold,
      Instant raisedAt,
      @Nullable Instant clearedAt) {
    this(
        id, name, subject, null, severity, message, value, threshold, raisedAt, clearedAt, null,
        null, null, null);
  }

  /// @param title the name of the condition, with the tags that tell its series apart
  /// @param binary whether the field has only two states, so that its number says nothing
  /// @param seconds how long the condition must hold
  public record Watch(
      String title, StoredField series, @Nullable String unit, boolean binary, long seconds) {}

  public Alarm with(
      @Nullable Watch watch, @Nullable String acknowledgedBy, @Nullable Instant mutedUntil) {
    return new Alarm(
        id,
        name,
        subject,
        clientId,
        severity,
        message,
        value,
        threshold,
        raisedAt,
        clearedAt,
        node,
        watch,
        acknowledgedBy,
        mutedUntil);
  }
}
