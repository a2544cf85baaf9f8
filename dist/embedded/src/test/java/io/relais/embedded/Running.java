package io.relais.embedded;

import io.relais.protocol.Packet;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Starts brokers and opens clients for a test, and closes them when the test ends.
final class Running implements AfterEachCallback {
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private @Nullable Clients clients;

  Relais start(RelaisBuilder builder) {
    Relais broker = builder.start();
    opened.push(broker);
    clients =
        new Clients(
            new BrokerUnderTest.Elsewhere(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.port())));
    opened.push(clients);
    return broker;
  }

  /// Opens a socket to the most recently started broker.
  MqttSocket open() {
    return open(ProtocolVersion.MQTT_5);
  }

  MqttSocket open(ProtocolVersion version) {
    return Objects.requireNonNull(clients).open(version);
  }

  MqttSocket connected(String clientId) {
    MqttSocket socket = open();
    socket.connect(clientId);
    return socket;
  }

  ReasonCode responseTo(UnaryOperator<Connecting> options) {
    return open().sendConnect("asking", options).expect(Packet.Connack.class).reason();
  }

  static Packet.Puback responseTo(MqttSocket socket, String topic, String payload) {
    return socket.sendPublish(topic, payload, 1, socket.nextPacketId()).expect(Packet.Puback.class);
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }
}
