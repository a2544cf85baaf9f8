package io.relais.features.connectors;

import io.relais.connectors.Connector;
import io.relais.connectors.ConnectorStatus;
import io.relais.features.connectors.BacklogWatch.Backlog;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Meters;
import io.relais.node.feature.Trouble;
import io.relais.rules.LastError;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The alarms and metrics of a bridge or source.
final class ConnectorHealth {
  private static final AlarmKind BRIDGE_FAILING = AlarmKind.outage("bridge-failing");
  private static final AlarmKind SOURCE_FAILING = AlarmKind.outage("source-failing");
  private static final AlarmKind REJECTED = AlarmKind.warning("messages-rejected");
  private static final AlarmKind SESSION_LOST = AlarmKind.warning("bridge-session-lost");
  private static final Duration LOSS_SHOWN = Duration.ofMinutes(5);

  static final List<AlarmKind> ALARMS =
      List.of(BRIDGE_FAILING, SOURCE_FAILING, REJECTED, SESSION_LOST);

  private ConnectorHealth() {}

  static List<Trouble> troubles(List<ConnectorStatus> all, Instant now) {
    List<Trouble> found = new ArrayList<>();
    for (ConnectorStatus status : all) {
      Connector.Id id = status.id();
      if (status.problem() != null) {
        AlarmKind kind = id.kind() == Connector.Kind.BRIDGE ? BRIDGE_FAILING : SOURCE_FAILING;
        found.add(new Trouble(kind, id.name(), status.problem()));
      }
      LastError rejection = status.rejection();
      if (rejection != null && rejection.at().plus(LOSS_SHOWN).isAfter(now)) {
        found.add(new Trouble(REJECTED, id.toString(), rejection.message()));
      }
      LastError sessionLoss = status.sessionLoss();
      if (sessionLoss != null && sessionLoss.at().plus(LOSS_SHOWN).isAfter(now)) {
        found.add(new Trouble(SESSION_LOST, id.name(), sessionLoss.message()));
      }
    }
    return found;
  }

  /// @param backlogs the backlogs by bridge name; may be incomplete
  static void measure(ConnectorStatus status, Map<String, Backlog> backlogs, Meters all) {
    String kind = status.id().kind().word();
    Meters meters = all.of(kind, status.id().name());
    meters.gauge("connected", "1 if the " + kind + " is connected", status.connected() ? 1 : 0);
    meters.counter(
        "messages.received",
        "Messages that a " + kind + " has published locally",
        status.received());
    meters.counter(
        "messages.rejected", "Messages that a " + kind + " could not forward", status.rejected());
    if (status.id().kind() == Connector.Kind.BRIDGE) {
      meters.counter(
          "messages.sent",
          "Messages that a bridge has published to the remote broker",
          status.sent());
      meters.counter(
          "messages.lost",
          "Messages that were dropped from a bridge's backlog, at a limit or because they expired",
          status.lost());
      Backlog backlog = backlogs.get(status.id().name());
      if (backlog != null) {
        meters.gauge(
            "backlog.messages",
            "Messages waiting to be sent to the remote broker",
            backlog.messages());
        meters.gauge(
            "backlog.bytes",
            "Size of the messages waiting to be sent to the remote broker",
            backlog.bytes());
        meters.gauge(
            "backlog.oldest.age.seconds",
            "How long the oldest message has waited for the remote broker, capped at this node's uptime",
            backlog.oldestSeconds());
      }
    }
  }
}
