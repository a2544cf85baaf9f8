package io.relais.features.alarms;

import io.relais.api.Alarm;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Trouble;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The conditions on values that users have defined. Any thread may ask.
public interface ValueConditions {
  AlarmKind OUT_OF_RANGE = AlarmKind.warning("value-out-of-range");
  AlarmKind MISSING = AlarmKind.warning("value-missing");

  /// @param watch null if the alarm is about the whole condition, not a series
  record Condition(List<String> channels, Alarm.@Nullable Watch watch) {}

  /// @return null if the condition was deleted, or the device of the series was removed
  @Nullable Condition find(Trouble.Origin origin);

  /// Whether the values of an earlier alarm are known to be in order.
  boolean isNormal(Trouble.Origin origin);

  /// The channels that any condition names.
  Set<String> channels();
}
