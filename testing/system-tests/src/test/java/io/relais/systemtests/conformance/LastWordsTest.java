package io.relais.systemtests.conformance;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.publishing;
import static io.relais.testkit.MqttSocket.subscription;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.AgainstBroker;
import io.relais.testkit.Clients;
import io.relais.testkit.Conforms;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks that the broker handles the packets that a client sends right before closing its
/// connection, even if it is still busy with that client's earlier packets.
@AgainstBroker
class LastWordsTest {
  private static final Packet DISCONNECT =
      new Packet.Disconnect(ReasonCode.SUCCESS, Properties.NONE);

  @Test
  @Conforms({"MQTT-3.14.4-3", "v3:MQTT-3.14.4-3"})
  void all_packets_sent_before_the_close_are_handled(Clients clients) {
    String topic = clients.topic();
    MqttSocket other = clients.connected(MQTT_5).subscribe(topic + "/+", 0);
    for (int round = 0; round < 40; round++) {
      String id = clients.id();
      MqttSocket leavingClient = clients.open(MQTT_3_1_1);
      leavingClient.connect(
          id, options -> options.persistent().will(topic + "/will", "will", 0, false));

      leavingClient.sendTogether(
          new Packet.Subscribe(1, Properties.NONE, List.of(subscription(topic + "/a", 1))),
          new Packet.Subscribe(2, Properties.NONE, List.of(subscription(topic + "/b", 1))),
          publishing(topic + "/last", "word " + round, 0, 0),
          DISCONNECT);
      leavingClient.close();
      MqttSocket reconnected = clients.open(MQTT_3_1_1);
      boolean present = reconnected.connect(id, options -> options.resuming()).sessionPresent();
      reconnected.disconnect();

      assertThat(text(other.receive())).as("in round %d", round).isEqualTo("word " + round);
      assertThat(present).isTrue();
    }
  }

  @Test
  void a_client_that_half_closes_its_connection_gets_its_responses(Clients clients)
      throws IOException {
    try (Socket socket = open(clients, 60)) {
      write(
          socket,
          new Packet.Subscribe(1, Properties.NONE, List.of(subscription(clients.topic(), 1))),
          new Packet.Pingreq());
      socket.shutdownOutput();

      byte[] responses = socket.getInputStream().readAllBytes(); // until the broker closes

      assertThat(responses).containsExactly(0x20, 2, 0, 0, 0x90, 3, 0, 1, 1, 0xD0, 0);
    }
  }

  @Test
  @Conforms({"MQTT-3.1.2-22", "v3:MQTT-3.1.2-24"})
  void an_unfinished_packet_does_not_reset_the_keep_alive_timer(Clients clients)
      throws IOException {
    try (Socket socket = open(clients, 1)) {
      socket.getOutputStream().write(new byte[] {0x30, (byte) 0xFF, 0x7F, 0, 1, 'a'});
      assertThat(socket.getInputStream().readNBytes(4)).startsWith(0x20);
      socket.setSoTimeout(100);

      boolean closed = false;
      for (int i = 0; i < 200 && !closed; i++) {
        closed = isClosedAfter(socket, (byte) i);
      }

      assertThat(closed).isTrue();
    }
  }

  /// @return whether the broker closes the connection before the socket's read timeout
  private static boolean isClosedAfter(Socket socket, byte next) throws IOException {
    try {
      socket.getOutputStream().write(next);
      return socket.getInputStream().read() < 0;
    } catch (SocketTimeoutException _) {
      return false;
    } catch (SocketException _) { // the connection was reset
      return true;
    }
  }

  private static Socket open(Clients clients, int keepAliveSeconds) throws IOException {
    InetSocketAddress broker = clients.broker().tcp();
    Socket socket = new Socket(broker.getAddress(), broker.getPort());
    socket.setSoTimeout(10_000);
    write(socket, new Connecting(MQTT_3_1_1, clients.id()).keepAlive(keepAliveSeconds).packet());
    return socket;
  }

  private static void write(Socket to, Packet... packets) throws IOException {
    for (Packet packet : packets) {
      to.getOutputStream().write(Wire.encode(packet, MQTT_3_1_1));
    }
  }
}
