package io.relais.broker.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.ProtocolVersion;
import org.junit.jupiter.api.Test;

class TimelineTest {
  @Test
  void long_names_are_truncated() {
    Timeline timeline = new Timeline(0, 10);
    String longName = "x".repeat(60_000);

    timeline.packet(
        longName,
        longName,
        "",
        TimelineEntry.Direction.IN,
        new Packet.Pingreq(),
        ProtocolVersion.MQTT_5,
        2);
    timeline.note(longName, longName, "", "gone");

    assertThat(timeline.entries(entry -> true))
        .hasSize(2)
        .allSatisfy(
            entry -> {
              assertThat(entry.clientId()).hasSizeLessThan(300);
              assertThat(entry.username()).hasSizeLessThan(300);
            });
  }
}
