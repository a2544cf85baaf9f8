package io.relais.features.connectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.connectors.Connector;
import io.relais.connectors.ConnectorStatus;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Trouble;
import io.relais.rules.LastError;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ConnectorHealthTest {
  private static ConnectorStatus status(
      Connector.Kind kind, @Nullable String problem, @Nullable LastError rejection) {
    return new ConnectorStatus(
        new Connector.Id(kind, "plant"),
        "mqtt",
        "host",
        true,
        true,
        problem,
        2,
        3,
        4,
        5,
        null,
        rejection,
        null);
  }

  @ParameterizedTest
  @EnumSource
  void an_outage_raises_the_alarm_of_its_kind(Connector.Kind kind) {
    assertThat(ConnectorHealth.troubles(List.of(status(kind, "down", null)), Instant.EPOCH))
        .containsExactly(new Trouble(AlarmKind.outage(kind.word() + "-failing"), "plant", "down"));
  }

  @ParameterizedTest
  @CsvSource({"299, 1", "300, 0"})
  void a_rejected_message_raises_an_alarm_for_five_minutes(int seconds, int alarms) {
    var status = status(Connector.Kind.BRIDGE, null, new LastError("too large", Instant.EPOCH));
    assertThat(ConnectorHealth.troubles(List.of(status), Instant.ofEpochSecond(seconds)))
        .hasSize(alarms);
  }

  @ParameterizedTest
  @CsvSource({"299, 1", "300, 0"})
  void a_lost_session_raises_an_alarm_for_five_minutes(int seconds, int alarms) {
    var id = new Connector.Id(Connector.Kind.BRIDGE, "plant");
    var loss = new LastError("lost", Instant.EPOCH);
    var status =
        new ConnectorStatus(id, "mqtt", "host", true, true, null, 0, 0, 0, 0, loss, null, loss);
    assertThat(ConnectorHealth.troubles(List.of(status), Instant.ofEpochSecond(seconds)))
        .hasSize(alarms)
        .allMatch(new Trouble(AlarmKind.warning("bridge-session-lost"), "plant", "lost")::equals);
  }

  @Test
  void an_unknown_backlog_is_not_reported_as_empty() {
    List<String> lines = new ArrayList<>();
    ConnectorHealth.measure(
        status(Connector.Kind.BRIDGE, null, null),
        Map.of(),
        (_, name, _, value, tags) -> lines.add(name + List.of(tags) + value));
    assertThat(lines)
        .containsExactly(
            "bridge.connected[bridge, plant]1",
            "bridge.messages.received[bridge, plant]2",
            "bridge.messages.rejected[bridge, plant]4",
            "bridge.messages.sent[bridge, plant]3",
            "bridge.messages.lost[bridge, plant]5");
  }
}
