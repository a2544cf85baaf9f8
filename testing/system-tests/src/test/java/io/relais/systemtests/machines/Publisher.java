package io.relais.systemtests.machines;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/// One of the publishers of a [Workload]. It publishes its share of the workload's messages in
/// bursts.
///
/// Owner: one thread.
final class Publisher {
  private final Supplier<MqttSocket> connect;
  private final Workload workload;
  private final Payloads payloads;
  private MqttSocket socket;
  private int next;

  Publisher(int index, Supplier<MqttSocket> connect, Workload workload, Payloads payloads) {
    this.connect = connect;
    this.socket = connect.get();
    this.workload = workload;
    this.payloads = payloads;
    this.next = index;
  }

  /// The number of messages in a full burst.
  private int burstMessages() {
    return Math.clamp((1 << 20) / workload.bytesOfMessage(), 1, 500);
  }

  boolean hasMore() {
    return next < workload.messages().count();
  }

  /// Publishes one burst, and returns when the node has acknowledged it.
  ///
  /// @param onPublished receives the number of each message before the message is sent
  /// @param onRefused runs if the node has no memory for the burst, which is then sent again
  void publishBurst(IntConsumer onPublished, Runnable onRefused) {
    // If the subscribers use `$replay` to read stored messages, publish with at least QoS 1,
    // because the node may skip storing QoS 0 messages. The subscribers still get the same QoS,
    // because `$replay` always delivers with the subscription's QoS.
    int qos =
        Math.max(workload.messages().qos(), workload.kind() == Workload.Kind.REPLAYED ? 1 : 0);
    boolean retain = workload.kind() == Workload.Kind.RETAINED;
    List<Packet.Publish> burst = new ArrayList<>();
    for (; hasMore() && burst.size() < burstMessages(); next += workload.messages().publishers()) {
      onPublished.accept(next);
      int packetId = qos == 0 ? 0 : socket.nextPacketId();
      burst.add(
          new Packet.Publish(
              false,
              qos,
              retain,
              workload.topic(next),
              packetId,
              Properties.NONE,
              payloads.of(next)));
    }
    while (!send(burst)) {
      onRefused.run();
      socket = connect.get();
    }
    if (qos == 0) {
      socket.expect(Packet.Pingresp.class);
    } else if (qos == 1) {
      burst.forEach(message -> socket.expectAck(PacketType.PUBACK, message.packetId()));
    } else {
      burst.forEach(message -> socket.expectAck(PacketType.PUBREC, message.packetId()));
      burst.forEach(message -> socket.sendPubrel(message.packetId()));
      burst.forEach(message -> socket.expectAck(PacketType.PUBCOMP, message.packetId()));
    }
  }

  /// @return false if the node has refused the first message
  private boolean send(List<Packet.Publish> burst) {
    socket.sendTogether(burst.toArray(Packet[]::new));
    if (burst.getFirst().qos() == 0) {
      socket.sendPing();
    }
    return !socket.isRefusedWith(ReasonCode.QUOTA_EXCEEDED);
  }

  /// Waits until all earlier messages are stored. QoS 0 messages are not acknowledged, so this
  /// publishes a QoS 1 message, which is stored after them.
  void awaitStored() {
    socket.publishRetained("fence", "", 1);
  }
}
