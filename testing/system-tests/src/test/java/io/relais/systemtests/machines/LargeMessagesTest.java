package io.relais.systemtests.machines;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.machines.Workload.Kind;
import io.relais.systemtests.machines.Workload.Messages;
import io.relais.systemtests.machines.Workload.Subscribers;
import io.relais.systemtests.machines.Workload.Transport;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import java.io.FilterInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests cases with large messages that the random workloads of [MachinesTest] do not produce. The
/// node has 512 MiB of memory and the highest payload limit.
@Tag("faults")
class LargeMessagesTest {
  private static final int MIB = 1 << 20;

  private final List<MqttSocket> sockets = new ArrayList<>();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private Nodes nodes;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    var workload =
        new Workload(
            Kind.REPLAYED, // makes the node store the messages on load/# for replay
            new Messages(1, 256 * MIB, 1, 1, false),
            new Subscribers(1, 0, 0, Transport.TCP, MQTT_5, false, false));
    nodes = new Nodes(new Scenario(new Machine(4, 512, false, 1), workload, false), folder);
    nodes.start();
  }

  @AfterEach
  void stop() {
    ended.complete(true);
    sockets.forEach(MqttSocket::close);
    nodes.close();
  }

  @Test
  void a_message_that_the_heap_cannot_hold_is_refused_and_a_smaller_one_arrives()
      throws IOException {
    MqttSocket subscriber = connect("subscriber", Connecting::persistent).subscribe("t", 1);

    Packet.Disconnect refusal =
        connect("first", options -> options)
            .send(message("t", 90 * MIB))
            .expect(Packet.Disconnect.class);
    connect("second", options -> options)
        .send(message("t", 40 * MIB))
        .expectAck(PacketType.PUBACK, 1);

    assertThat(refusal.reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
    assertThat(subscriber.receive().payload().length).isEqualTo(40 * MIB);
    assertThat(nodes.output())
        .containsPattern("Disconnected 'first' .* 94371851 bytes.* larger heap");
  }

  @Test
  @Tag("release")
  void a_message_for_a_queue_and_a_stream_needs_more_room() throws IOException {
    MqttSocket subscriber = connect("subscriber", Connecting::persistent).subscribe("load/t", 1);

    Packet.Disconnect refusal =
        connect("first", options -> options)
            .send(message("load/t", 40 * MIB))
            .expect(Packet.Disconnect.class);
    connect("second", options -> options)
        .send(message("load/t", 30 * MIB))
        .expectAck(PacketType.PUBACK, 1);

    assertThat(refusal.reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
    assertThat(subscriber.receive().payload().length).isEqualTo(30 * MIB);
  }

  @Test
  @Tag("release")
  void replays_of_huge_messages_share_their_memory_and_release_it() throws IOException {
    MqttSocket publisher = connect("publisher", options -> options);
    for (int mebibytes = 8; mebibytes <= 10; mebibytes++) {
      publisher.send(message("load/t", mebibytes * MIB)).expectAck(PacketType.PUBACK, 1);
    }
    for (int i = 0; i < 40; i++) {
      connectStalling("stalled" + i).subscribe("$replay/0/load/t", 1);
    }

    MqttSocket reader = connect("reader", options -> options).subscribe("$replay/0/load/t", 1);

    for (int mebibytes = 8; mebibytes <= 10; mebibytes++) {
      assertThat(reader.receive().payload().length).isEqualTo(mebibytes * MIB);
    }
    ended.complete(true);
    sockets.forEach(MqttSocket::close);
    await().atMost(Run.STALL_MAX).until(() -> nodes.sum("relais_held_bytes") == 0);
  }

  @Test
  @Tag("release")
  void the_next_messages_of_many_busy_groups_wait_in_the_store() throws IOException {
    MqttSocket publisher = connect("publisher", options -> options);
    List<MqttSocket> members = new ArrayList<>();
    for (int i = 0; i < 70; i++) {
      members.add(
          connect(
                  "member" + i,
                  options -> options.persistent().property(Property.RECEIVE_MAXIMUM, 1))
              .subscribe("$share/g/t" + i, 1));
      publisher.publish("t" + i, "first", 1);
      publisher.send(message("t" + i, 4 * MIB)).expectAck(PacketType.PUBACK, 1);
    }

    for (MqttSocket member : members) {
      assertThat(MqttSocket.text(member.receive())).isEqualTo("first");
      assertThat(member.receive().payload().length).isEqualTo(4 * MIB);
    }
  }

  @Test
  @Tag("release")
  void a_member_whose_socket_has_room_does_not_wait_for_slow_downloads() throws IOException {
    MqttSocket publisher = connect("publisher", options -> options);
    for (int i = 0; i < 3; i++) {
      connectStalling("stalled" + i).subscribe("download" + i, 1);
    }
    publisher.send(message("download0", 14 * MIB)).expectAck(PacketType.PUBACK, 1);
    publisher.send(message("download1", 15 * MIB)).expectAck(PacketType.PUBACK, 1);
    publisher.send(message("download2", 18 * MIB)).expectAck(PacketType.PUBACK, 1);
    await().until(() -> nodes.sum("relais_held_bytes") > 47 * MIB);
    MqttSocket member = connect("member", options -> options).subscribe("$queue/q/t", 1);

    publisher.send(message("t", 100_000)).expectAck(PacketType.PUBACK, 1);

    assertThat(member.receive().payload()).hasSize(100_000);
    assertThat(nodes.sum("relais_crowded_out_readers_total")).isZero();
  }

  private static Packet.Publish message(String topic, int bytes) {
    return new Packet.Publish(false, 1, false, topic, 1, Properties.NONE, new byte[bytes]);
  }

  /// Connects a client that stops reading in the middle of its first large packet.
  private MqttSocket connectStalling(String clientId) throws IOException {
    Link link = nodes.linkOfSubscriber(0);
    var stalling =
        new FilterInputStream(link.in()) {
          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            return length > 1_000 && ended.join() ? -1 : super.read(into, offset, length);
          }
        };
    return connect(
        clientId, new Link(stalling, link.out(), link.cut(), link.close()), options -> options);
  }

  private MqttSocket connect(String clientId, UnaryOperator<Connecting> options)
      throws IOException {
    return connect(clientId, nodes.linkOfSubscriber(0), options);
  }

  private MqttSocket connect(String clientId, Link link, UnaryOperator<Connecting> options) {
    sockets.add(new MqttSocket(clientId, link, MQTT_5).timeout(Run.STALL_MAX));
    sockets.getLast().connect(clientId, options);
    return sockets.getLast();
  }
}
