package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An active or past condition that needs an operator's attention. Listed by `GET /api/v1/alarms`
/// and `GET /api/v1/alarms/history`, and published on `$events/alarm/raised` and
/// `$events/alarm/cleared`.
///
/// @param id The alarm ID. An alarm that is raised again gets a new ID.
/// @param name The kind of alarm, such as `memory-high`.
/// @param subject What the alarm is about, such as the name of a listener. Null if this kind of
///   alarm does not distinguish between subjects.
/// @param clientId The ID of the client that is most involved. Null if no such client is known.
/// @param severity How serious the alarm is.
/// @param message A description of what is wrong and how to fix it.
/// @param value The measured value, in a unit that depends on the kind of alarm. The list of active
///   alarms has the current value. The alarm history and events have the value that raised the
///   alarm.
/// @param threshold The value at which the alarm is raised, in the same unit as `value`.
/// @param raisedAt When the alarm was raised.
/// @param clearedAt When the alarm was cleared. Null if it is still active.
/// @param node The name of the node that raised the alarm. Null if an earlier release raised it.
/// @param watch The condition and series that an active alarm of a data rule watches. Null for
///   other alarms, for cleared alarms, and in events.
/// @param acknowledgedBy The account or API key that acknowledged the alarm. Null if the alarm is
///   unacknowledged or cleared, and in events.
/// @param mutedUntil When notifications for the alarm resume. Null if the alarm is not muted, and
///   in events.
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
  /// Creates an alarm that has no watch, and is neither acknowledged nor muted.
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

  /// Creates an alarm without a client ID, node, watch, acknowledgement or muting, for programs
  /// written for earlier releases.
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

  /// The alarm condition of a data rule that has raised an alarm, and the series that meets it.
  ///
  /// @param title The name of the condition, followed by the tag values that identify the series,
  ///   such as `Too warm (cellar)`.
  /// @param series The watched measurement, field and tags. The field is empty if the condition
  ///   names none.
  /// @param unit The unit of the field, such as `°C`. Null if the data rule specifies no unit.
  /// @param binary Whether the field has only two states, such as open and closed, so that its
  ///   numeric value is not worth showing.
  /// @param seconds How long the condition must hold, or the series must be silent, before the
  ///   alarm is raised, in seconds.
  public record Watch(
      String title, StoredField series, @Nullable String unit, boolean binary, long seconds) {}

  /// Returns a copy of this alarm with the given watch, acknowledgement and end of muting.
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
