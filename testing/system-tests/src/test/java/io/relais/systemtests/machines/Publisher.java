package io.relais.systemtests.machines;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/// Publishes its share of the messages in bursts.
///
/// Owner: one thread.
final class Publisher {
  private final MqttSocket socket;
  private final Workload workload;
  private final Payloads payloads;
  private int next;

  Publisher(int index, MqttSocket socket, Workload workload, Payloads payloads) {
    this.socket = socket;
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

  /// Returns when the node has acknowledged the burst.
  ///
  /// @param onPublished gets the number of each message before it is sent
  void publishBurst(IntConsumer onPublished) {
    // A stream may miss QoS 0 messages, and replays all messages with the subscription's QoS.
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
    socket.sendTogether(burst.toArray(Packet[]::new));
    if (qos == 0) {
      socket.expectSilence();
    } else if (qos == 1) {
      burst.forEach(message -> socket.expectAck(PacketType.PUBACK, message.packetId()));
    } else {
      burst.forEach(message -> socket.expectAck(PacketType.PUBREC, message.packetId()));
      burst.forEach(message -> socket.sendPubrel(message.packetId()));
      burst.forEach(message -> socket.expectAck(PacketType.PUBCOMP, message.packetId()));
    }
  }

  /// QoS 0 messages have no acknowledgement, but a later QoS 1 message is stored after them.
  void awaitStored() {
    socket.publishRetained("fence", "", 1);
  }
}
