package io.relais.systemtests.clients;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Wire;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the sizes of the TLS records in which a device receives a backlog of twelve messages.
class TlsRecordSizeTest {
  private static final int MESSAGES = 12;
  private static final String PAYLOAD = "x".repeat(300);
  private static final int CONNACK_BYTES = 4;
  private static final int PUBLISH_BYTES = 308;

  /// The `tls.ciphers` row tests the JDK's TLS engine, which a listener uses instead of BoringSSL
  /// if it allows only one cipher suite.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tls.versions=1.3                   | [4, 1848, 1540, 308]
          tls.versions=1.2                   | [4, 1848, 1540, 308]
          tls.ciphers=TLS_AES_128_GCM_SHA256 | [4, 1848, 1540, 308]
          tls-record-bytes=16KiB             | [4, 3388, 308]
          """)
  void records_have_a_limited_size_and_the_last_packet_has_its_own(
      String setting, String expected, @TempDir Path folder) throws IOException {
    Certificates certificates = Certificates.make(folder);
    try (EmbeddedRelais relais = startWithBacklog(certificates, setting);
        Socket modem =
            Trust.context(certificates.authority())
                .getSocketFactory()
                .createSocket("localhost", relais.listener(1).getPort())) {
      modem.setSoTimeout(30_000);
      modem.getOutputStream().write(connect(60));

      assertThat(recordSizes(modem, CONNACK_BYTES + MESSAGES * PUBLISH_BYTES))
          .hasToString(expected);
    }
  }

  /// The client sets a short keep-alive, because `openssl s_client` exits only when Relais closes
  /// the connection.
  @Test
  @Tag("clients")
  void a_client_that_asks_for_smaller_records_gets_everything(@TempDir Path folder) {
    try (EmbeddedRelais relais = startWithBacklog(Certificates.make(folder), "tls.versions=1.2")) {
      String payloadsOnly =
          "openssl s_client -quiet -maxfraglen 512 -connect 127.0.0.1:$0 | tr -cd x";
      List<String> command =
          List.of("sh", "-c", payloadsOnly, String.valueOf(relais.listener(1).getPort()));

      Tool.Outcome outcome = Tool.run(command, folder, connect(3), Duration.ofSeconds(30));

      assertThat(Pattern.compile(PAYLOAD).matcher(outcome.output()).results()).hasSize(MESSAGES);
    }
  }

  private static byte[] connect(int keepAliveSeconds) {
    Connecting modem = new Connecting(MQTT_3_1_1, "modem").persistent().keepAlive(keepAliveSeconds);
    return Wire.encode(modem.packet(), MQTT_3_1_1);
  }

  private static EmbeddedRelais startWithBacklog(Certificates certificates, String setting) {
    EmbeddedRelais relais =
        EmbeddedRelais.start(
            "listeners.1.transport=tls",
            "listeners.1.tls.certificate=" + certificates.certificate(),
            "listeners.1.tls.key=" + certificates.key(),
            "listeners.1." + setting);
    MqttSocket before = relais.clients().open(MQTT_3_1_1);
    before.connect("modem", Connecting::persistent);
    before.subscribe("t", 1).disconnect();
    MqttSocket publisher = relais.clients().connected(MQTT_3_1_1);
    for (int i = 0; i < MESSAGES; i++) {
      publisher.publish("t", PAYLOAD, 1);
    }
    return relais;
  }

  /// Each read of an `SSLSocket` returns the contents of one record.
  private static List<Integer> recordSizes(Socket socket, int bytes) throws IOException {
    List<Integer> sizes = new ArrayList<>();
    for (int left = bytes; left > 0; left -= sizes.getLast()) {
      sizes.add(socket.getInputStream().read(new byte[left]));
      assertThat(sizes.getLast()).isPositive();
    }
    return sizes;
  }
}
