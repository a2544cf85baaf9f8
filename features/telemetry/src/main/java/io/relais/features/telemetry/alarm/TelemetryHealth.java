package io.relais.features.telemetry.alarm;

import io.relais.features.alarms.ValueConditions;
import io.relais.node.feature.AlarmKind;
import java.util.List;

/// The alarm kinds of rules and sinks.
public final class TelemetryHealth {
  public static final AlarmKind SINK_FAILING = AlarmKind.outage("sink-failing");
  public static final AlarmKind POINTS_REJECTED = AlarmKind.warning("points-rejected");
  public static final AlarmKind RULE_NEEDS_SETTING = AlarmKind.warning("rule-needs-setting");
  public static final AlarmKind BACKLOG_HIGH = AlarmKind.critical("backlog-high");
  public static final AlarmKind BACKLOG_FULL = AlarmKind.critical("backlog-full");
  public static final AlarmKind HISTORY_DAMAGED = AlarmKind.critical("history-damaged");
  public static final AlarmKind HISTORY_INCOMPLETE = AlarmKind.warning("history-incomplete");

  /// Cleared after five minutes, because the files shrink for a while after each checkpoint.
  public static final AlarmKind HISTORY_FILLS_DISK =
      AlarmKind.warning("history-fills-disk").after(1, 300);

  public static final AlarmKind HISTORY_FILLS_MEMORY = AlarmKind.warning("history-fills-memory");

  /// Raised while the history holds expired data that it is about to delete. The alarm clears only
  /// after three good checks, because the database reports no pending deletions after it is
  /// reopened, until it has counted them again.
  public static final AlarmKind DELETION_PENDING =
      AlarmKind.warning("history-deletion-pending").after(1, 3);

  public static final List<AlarmKind> ALARMS =
      List.of(
          SINK_FAILING,
          POINTS_REJECTED,
          RULE_NEEDS_SETTING,
          BACKLOG_HIGH,
          BACKLOG_FULL,
          HISTORY_DAMAGED,
          HISTORY_INCOMPLETE,
          HISTORY_FILLS_DISK,
          HISTORY_FILLS_MEMORY,
          DELETION_PENDING,
          ValueConditions.OUT_OF_RANGE,
          ValueConditions.MISSING,
          ValueConditions.OFFLINE);

  private TelemetryHealth() {}
}
