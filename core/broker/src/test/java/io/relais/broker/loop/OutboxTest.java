package io.relais.broker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Message;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests payloads that are too large to be sent in one event loop iteration.
class OutboxTest {
  private final OneLoop node = new OneLoop();
  private final OneLoop.Connected client = node.connect("c");
  private final Outbox outbox = client.connection.outbox();

  @AfterEach
  void close() {
    node.close();
  }

  private byte[] write(long seed) {
    byte[] payload = new byte[1_000_000];
    new Random(seed).nextBytes(payload);
    node.deliveryOf(Message.of("t", payload, 0, false))
        .write(outbox, true, 0, false, false, 0, Integer.MAX_VALUE);
    return payload;
  }

  private static byte[] payloadOf(Packet packet) {
    return ((Packet.Publish) packet).payload();
  }

  @Test
  void no_packet_comes_between_the_slices_of_a_payload() throws MalformedPacket {
    byte[] first = write(1);
    assertThat(outbox.isBlocked()).isTrue();
    client.connection.send(new Packet.Pingresp());
    byte[] second = write(2);
    client.connection.send(new Packet.Pingresp());

    List<Packet> received = client.received();

    assertThat(received).hasSize(4);
    assertThat(payloadOf(received.get(0))).isEqualTo(first);
    assertThat(payloadOf(received.get(2))).isEqualTo(second);
    assertThat(List.of(received.get(1), received.get(3))).containsOnly(new Packet.Pingresp());
    assertThat(outbox.isBlocked()).isFalse();
    assertThat(node.heldMessageBytes()).isZero();
  }

  @Test
  void disconnect_follows_the_last_slice_and_is_the_last_packet() throws MalformedPacket {
    byte[] payload = write(1);
    var disconnect = new Packet.Disconnect(ReasonCode.SESSION_TAKEN_OVER, Properties.NONE);
    client.connection.send(disconnect);
    outbox.finish();
    client.connection.send(new Packet.Pingresp());

    List<Packet> received = client.received();

    assertThat(payloadOf(received.getFirst())).isEqualTo(payload);
    assertThat(received).hasSize(2).endsWith(disconnect);
  }

  @Test
  void closing_releases_the_payload() {
    write(1);
    assertThat(node.heldMessageBytes()).isEqualTo(1_000_000);

    outbox.close();

    assertThat(node.heldMessageBytes()).isZero();
  }
}
