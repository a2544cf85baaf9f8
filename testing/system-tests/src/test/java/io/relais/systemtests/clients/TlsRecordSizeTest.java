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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The TLS records in which a device gets its backlog. Each read of an `SSLSocket` returns the
/// contents of one record.
class TlsRecordSizeTest {
  private static final int CONNACK_BYTES = 4;
  private static final int PUBLISH_BYTES = 308;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {" | [4, 1848, 1540, 308]", "16KiB | [4, 3388, 308]"})
  void a_backlog_arrives_in_records_of_limited_size_with_the_last_packet_alone(
      @Nullable String recordBytes, String expected, @TempDir Path folder) throws IOException {
    Certificates certificates = Certificates.make(folder);
    List<String> settings = new ArrayList<>();
    settings.add("listeners.1.transport=tls");
    settings.add("listeners.1.tls.certificate=" + certificates.certificate());
    settings.add("listeners.1.tls.key=" + certificates.key());
    if (recordBytes != null) {
      settings.add("listeners.1.tls-record-bytes=" + recordBytes);
    }
    try (EmbeddedRelais relais = EmbeddedRelais.start(settings.toArray(String[]::new))) {
      MqttSocket before = relais.clients().open(MQTT_3_1_1);
      before.connect("modem", Connecting::persistent);
      before.subscribe("t", 1).disconnect();
      MqttSocket publisher = relais.clients().connected(MQTT_3_1_1);
      for (int i = 0; i < 12; i++) {
        publisher.publish("t", "x".repeat(300), 1);
      }

      try (Socket modem =
          Trust.context(certificates.authority())
              .getSocketFactory()
              .createSocket("localhost", relais.listener(1).getPort())) {
        modem.setSoTimeout(30_000);
        modem
            .getOutputStream()
            .write(
                Wire.encode(new Connecting(MQTT_3_1_1, "modem").persistent().packet(), MQTT_3_1_1));

        assertThat(recordSizes(modem, CONNACK_BYTES + 12 * PUBLISH_BYTES)).hasToString(expected);
      }
    }
  }

  private static List<Integer> recordSizes(Socket socket, int bytes) throws IOException {
    List<Integer> sizes = new ArrayList<>();
    for (int left = bytes; left > 0; left -= sizes.getLast()) {
      sizes.add(socket.getInputStream().read(new byte[left]));
      assertThat(sizes.getLast()).isPositive();
    }
    return sizes;
  }
}
