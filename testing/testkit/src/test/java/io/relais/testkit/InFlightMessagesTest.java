package io.relais.testkit;

import static io.relais.protocol.Properties.NONE;
import static io.relais.protocol.ReasonCode.QUOTA_EXCEEDED;
import static io.relais.protocol.ReasonCode.SUCCESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class InFlightMessagesTest {
  private final InFlightMessages<String> inFlight = new InFlightMessages<>();
  private final List<String> events = new ArrayList<>();

  @BeforeEach
  void publish() {
    inFlight.add(MqttSocket.publishing("t", "", 2, inFlight.nextPacketId(3)), "a");
    inFlight.add(MqttSocket.publishing("t", "", 1, inFlight.nextPacketId(3)), "b");
    inFlight.add(MqttSocket.publishing("t", "", 2, inFlight.nextPacketId(3)), "c");
  }

  @Test
  void only_unacknowledged_packets_are_resent_and_callbacks_come_first() {
    acknowledge(new Packet.Pubrec(1, SUCCESS, NONE));
    acknowledge(new Packet.Pubrec(3, QUOTA_EXCEEDED, NONE));

    inFlight.resend(message -> events.add("repeating " + message), this::send);

    assertThat(events)
        .containsExactly("a accepted", "PUBREL 1", "c refused", "repeating b", "DUP 2", "PUBREL 1");
    assertThat(inFlight.nextPacketId(3)).isEqualTo(3);
  }

  @Test
  void an_acknowledgement_must_match_the_state_of_its_message() {
    assertThat(acknowledge(new Packet.Puback(1, SUCCESS, NONE))).isFalse();
    assertThat(acknowledge(new Packet.Pubrec(2, SUCCESS, NONE))).isFalse();
    assertThat(acknowledge(new Packet.Pubcomp(1, SUCCESS, NONE))).isFalse();
    assertThat(acknowledge(new Packet.Pubrec(1, SUCCESS, NONE))).isTrue();
    assertThat(acknowledge(new Packet.Pubrec(1, SUCCESS, NONE))).isFalse();
    assertThat(acknowledge(new Packet.Pubcomp(1, SUCCESS, NONE))).isTrue();
    assertThat(acknowledge(new Packet.Puback(2, SUCCESS, NONE))).isTrue();
    assertThat(acknowledge(new Packet.Puback(2, SUCCESS, NONE))).isFalse();
    assertThat(inFlight.messages()).containsExactly("c");
  }

  private boolean acknowledge(Packet packet) {
    return inFlight.acknowledge(
        packet,
        (message, reason) -> events.add(message + (reason.isError() ? " refused" : " accepted")),
        this::send);
  }

  private void send(Packet packet) {
    events.add(
        switch (packet) {
          case Packet.Publish publish when publish.dup() -> "DUP " + publish.packetId();
          case Packet.Pubrel pubrel -> "PUBREL " + pubrel.packetId();
          default -> packet.toString();
        });
  }
}
