package io.relais.systemtests.machines;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Wire;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// Background clients that put a node under memory pressure. A node has a separate memory limit
/// (budget) for sessions, waiting messages and incomplete packets. These clients fill the budgets
/// that the test's workload does not use.
///
/// Owner: the test thread; publisher threads also call [#endSomeSessions].
final class Crowd {
  private static final int FILTERS_PER_SESSION = 500;

  /// Ending this many sessions frees enough memory for the persistent sessions of any workload.
  private static final int SESSIONS_FREED = 5;

  private static final int WAITING_PAYLOAD_BYTES = 100_000;
  private static final int INCOMPLETE_PAYLOAD_BYTES = 400_000;
  private static final int INCOMPLETE_PACKET_BYTES = 512 << 10; // memory held per packet

  private final Machine machine;
  private final BiFunction<String, UnaryOperator<Connecting>, MqttSocket> connect;
  private final AtomicInteger sessions = new AtomicInteger();

  Crowd(Machine machine, BiFunction<String, UnaryOperator<Connecting>, MqttSocket> connect) {
    this.machine = machine;
    this.connect = connect;
  }

  /// Creates offline persistent sessions until the node's memory limit for sessions is almost
  /// reached.
  void fillSessions() {
    while (leaveSession("crowd" + sessions.get())) {
      sessions.incrementAndGet();
    }
    endSomeSessions();
  }

  /// Ends a few of the offline sessions that [#fillSessions] created, which frees about 3 MB of the
  /// node's heap.
  void endSomeSessions() {
    assertThat(sessions).as("sessions of the crowd that could make room").hasPositiveValue();
    for (int i = 0; i <= SESSIONS_FREED; i++) {
      connect.apply("crowd" + sessions.getAndDecrement(), options -> options).disconnect();
    }
  }

  /// Creates a persistent session with many subscriptions, and disconnects its client.
  ///
  /// @return false if the node has refused a subscription
  private boolean leaveSession(String clientId) {
    MqttSocket client = connect.apply(clientId, Connecting::persistent);
    Packet.Suback suback =
        client.suback(
            Properties.NONE,
            IntStream.range(0, FILTERS_PER_SESSION)
                .mapToObj(i -> "crowd/%s/%d/sensor/+/state".formatted(clientId, i))
                .map(filter -> MqttSocket.subscription(filter, 1))
                .toArray(Packet.Subscription[]::new));
    client.disconnect();
    return !suback.reasons().contains(ReasonCode.QUOTA_EXCEEDED);
  }

  /// Sends packets that are never completed, so that the node must buffer them. More than half of
  /// the node's memory for incomplete packets remains available to publishers.
  void holdIncompletePackets() {
    String payload = "x".repeat(INCOMPLETE_PAYLOAD_BYTES);
    byte[] packet = Wire.encode(MqttSocket.publishing("incomplete", payload, 1, 1), MQTT_5);
    byte[] start = Arrays.copyOf(packet, packet.length - 1);
    for (int i = 0; i < machine.heapBytes() / 24 / INCOMPLETE_PACKET_BYTES; i++) {
      connect.apply("incomplete" + i, options -> options).send(start);
    }
  }

  /// Fills the node's memory for undelivered messages, by publishing to a subscriber that never
  /// acknowledges.
  void fillWaitingMessages() {
    connect
        .apply("stuck", options -> options.property(Property.RECEIVE_MAXIMUM, 1))
        .subscribe("stuck", 1);
    MqttSocket publisher = connect.apply("filler", options -> options);
    for (int i = 0; i < machine.waitingBytesMax() / WAITING_PAYLOAD_BYTES * 95 / 100; i++) {
      publisher.publish("stuck", i + "x".repeat(WAITING_PAYLOAD_BYTES), 1);
    }
  }
}
