package io.relais.features.telemetry.stream;

import io.relais.features.alarms.ValueConditions;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Meters;
import java.util.List;

/// The alarm kinds and metrics of rules and sinks.
public final class TelemetryHealth {
  public static final AlarmKind SINK_FAILING = AlarmKind.outage("sink-failing");
  static final AlarmKind POINTS_REJECTED = AlarmKind.warning("points-rejected");
  static final AlarmKind BACKLOG_HIGH = AlarmKind.critical("backlog-high");
  static final AlarmKind HISTORY_DAMAGED = AlarmKind.critical("history-damaged");

  /// Raised while the time series database holds expired data that it is about to delete. The alarm
  /// clears only after three good checks, because the database reports no pending deletions after
  /// it is reopened, until it has counted them again.
  static final AlarmKind DELETION_PENDING =
      AlarmKind.warning("history-deletion-pending").after(1, 3);

  public static final List<AlarmKind> ALARMS =
      List.of(
          SINK_FAILING,
          POINTS_REJECTED,
          BACKLOG_HIGH,
          HISTORY_DAMAGED,
          DELETION_PENDING,
          ValueConditions.OUT_OF_RANGE,
          ValueConditions.MISSING);

  private TelemetryHealth() {}

  public static void measure(List<RuleStatus> rules, List<SinkStatus> sinks, Meters all) {
    for (RuleStatus rule : rules) {
      Meters meters = all.of("rule", rule.rule().name());
      meters.counter(
          "messages.received", "Messages that a data rule has recorded", rule.received());
      meters.counter("messages.failed", "Messages that a data rule could not read", rule.failed());
      meters.gauge(
          "backlog.bytes", "Size of the messages waiting for a rule's sinks", rule.backlogBytes());
    }
    for (SinkStatus sink : sinks) {
      if (sink.isOnDuty() && !sink.rules().isEmpty()) {
        Meters meters = all.of("sink", sink.name());
        meters.counter("points.written", "Points that a sink has stored", sink.written());
        meters.counter(
            "points.rejected",
            "Points that a sink has rejected, or stored only in part",
            sink.rejected());
        meters.counter(
            "messages.lost",
            "Messages that a sink has missed because the backlog reached a limit",
            sink.lost());
        meters.gauge("backlog.messages", "Messages waiting for a sink", sink.backlog());
      }
    }
  }
}
