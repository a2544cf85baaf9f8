package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Counts what a bridge sends to a broker that stops acknowledging.
class BridgeWindowTest {
  private static final int CONNECT = 1;
  private static final int PUBLISH = 3;

  @ParameterizedTest
  @CsvSource({
    "MQTT_5,     protocol=5.0,   300, 10,      300",
    "MQTT_5,     protocol=5.0,   300, 100000,  42",
    "MQTT_5,     protocol=5.0,   300, 400000,  20",
    "MQTT_5,     max-inflight=7, 300, 10,      7",
    "MQTT_5,     protocol=5.0,   5,   10,      5",
    "MQTT_3_1_1, protocol=3.1.1, 300, 10,      20"
  })
  void the_window_follows_the_remote_broker_and_the_size_of_the_messages(
      ProtocolVersion version, String setting, short offered, int payloadBytes, int window)
      throws IOException {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var relais =
            EmbeddedRelais.start(
                "bridges.b.url=mqtt://127.0.0.1:" + server.getLocalPort(),
                "bridges.b.topics.0.filter=a",
                "bridges.b." + setting);
        Socket remote = server.accept()) {
      remote.setSoTimeout(10_000);
      InputStream in = remote.getInputStream();
      assertThat(readType(in)).isEqualTo(CONNECT);
      // CONNACK, in MQTT 5 with a Receive Maximum
      String connack =
          version.isV5() ? "200600000321" + HexFormat.of().toHexDigits(offered) : "20020000";
      remote.getOutputStream().write(HexFormat.of().parseHex(connack));
      MqttSocket sender = relais.clients().connected(MQTT_5);
      // In MQTT 3, the first message of a new size is sent alone.
      sender.publish("a", "x".repeat(payloadBytes), 1);
      assertThat(readType(in)).isEqualTo(PUBLISH);
      remote.getOutputStream().write(HexFormat.of().parseHex("40020001"));

      for (int i = 0; i < window + 10; i++) {
        sender.publish("a", "x".repeat(payloadBytes), 1);
      }

      for (int i = 0; i < window; i++) {
        assertThat(readType(in)).isEqualTo(PUBLISH);
      }
      remote.setSoTimeout(300);
      assertThatThrownBy(in::read).isInstanceOf(SocketTimeoutException.class);
    }
  }

  /// Reads a whole packet, and returns its type.
  private static int readType(InputStream in) throws IOException {
    int type = in.read() >> 4;
    long length = 0;
    for (int shift = 0, part = 0x80; part >= 0x80; shift += 7) {
      part = in.read();
      length |= (part & 0x7FL) << shift;
    }
    in.skipNBytes(length);
    return type;
  }
}
