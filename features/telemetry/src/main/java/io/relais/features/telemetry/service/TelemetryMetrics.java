package io.relais.features.telemetry.service;

import io.relais.api.HistoryStatus;
import io.relais.features.telemetry.stream.RuleStatus;
import io.relais.features.telemetry.stream.SinkStatus;
import io.relais.node.feature.Meters;
import io.relais.rules.history.Growth;
import java.util.List;

/// The metrics of rules, sinks and the history.
public final class TelemetryMetrics {
  private TelemetryMetrics() {}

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

  public static void measure(Growth growth, Meters meters) {
    meters.gauge("history.size.bytes", "Size of the history on disk", growth.bytes());
    meters.gauge(
        "history.daily.growth.bytes",
        "Growth of the history per day, averaged over up to a week",
        growth.bytesPerDay());
  }

  public static void measure(HistoryStatus history, Meters meters) {
    meters.gauge(
        "cluster.history.complete",
        "1 if no other node of the cluster has more history than this node, else 0",
        history.state().equals(HistoryStatus.COMPLETE) ? 1 : 0);
    meters.gauge(
        "cluster.history.remaining.bytes",
        "Bytes that the running copy of another node's history still has to receive",
        history.totalBytes() - history.copiedBytes());
  }
}
