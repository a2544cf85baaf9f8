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
///   alarms has the current value. The alarm history and `$events` messages have the value that
///   raised the alarm, or the last value if an alarm of a data rule has cleared. It is 0 for an
///   alarm that measures nothing, such as `sink-failing`, and `threshold` then has no meaning.
/// @param threshold The value at which the alarm is raised, in the same unit as `value`.
/// @param raisedAt When the alarm was raised.
/// @param clearedAt When the alarm was cleared. Null if it is still active.
/// @param node The name of the node that has last checked the alarm. Null while a new leader takes
///   it over, and if an earlier release of Relais raised the alarm.
/// @param watch For an alarm that a data rule ([RuleDefinition]) has raised, the alarm condition
///   and the time series that meets it. Null for other alarms, for alarms that an earlier release
///   has cleared, and in `$events` messages.
/// @param acknowledgedBy The account or API key that acknowledged the alarm. Null if the alarm is
///   unacknowledged or cleared, and in `$events` messages.
/// @param mutedUntil When notifications for the alarm resume. Null if the alarm is not muted, and
///   in `$events` messages.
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
  /// Creates an alarm with `watch`, `acknowledgedBy` and `mutedUntil` set to null.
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

  /// The cause of an alarm on recorded values: an alarm condition of a data rule
  /// ([RuleDefinition]), and the time series that meets the condition.
  ///
  /// @param title The name of the condition, followed by the tag values that identify the series,
  ///   such as `Too warm (cellar)`.
  /// @param series The measurement, field and tags that identify the watched time series. The field
  ///   is empty if the alarm condition names no field.
  /// @param unit The unit of the field, such as `°C`. Null if the data rule specifies no unit.
  /// @param binary Whether the field has only two states, such as open and closed, so that its
  ///   numeric value is not worth showing.
  /// @param seconds How long the value had to stay beyond a threshold, the series silent or the
  ///   device offline before the alarm was raised, in seconds.
  public record Watch(
      String title, StoredField series, @Nullable String unit, boolean binary, long seconds) {}

  /// Returns a copy of this alarm in which `watch`, `acknowledgedBy` and `mutedUntil` are replaced
  /// by the arguments.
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
