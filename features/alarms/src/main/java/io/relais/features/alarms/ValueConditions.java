package io.relais.features.alarms;

import io.relais.api.Alarm;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Trouble;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The alarm conditions that users have defined in data rules, such as a limit for a temperature.
/// May be called from any thread.
public interface ValueConditions {
  AlarmKind OUT_OF_RANGE = AlarmKind.warning("value-out-of-range");
  AlarmKind MISSING = AlarmKind.warning("value-missing");
  AlarmKind OFFLINE = AlarmKind.warning("device-offline");

  /// What a notification needs to know about an alarm condition.
  ///
  /// @param watch the time series that has raised the alarm, or null if the alarm is about the
  ///   condition as a whole rather than one time series
  /// @param repeat the time between reminders, or null for none
  record Condition(List<String> channels, Alarm.@Nullable Watch watch, @Nullable Duration repeat) {}

  /// @return null if the alarm condition was deleted, or the series or device whose values raised
  ///   the alarm was removed
  @Nullable Condition find(Trouble.Origin origin);

  /// Whether the values that caused an earlier alarm are known to be back to normal.
  boolean isNormal(Trouble.Origin origin);

  /// Whether this node knows the state of all conditions, so that an alarm that it does not report
  /// has ended. That takes a moment after a restart or a change of the leader.
  boolean isCurrent();

  /// Returns the names of the notification channels that any alarm condition refers to.
  Set<String> channels();
}
