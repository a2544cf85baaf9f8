package io.relais.systemtests.hostile;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.testkit.Commands;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks that the tests run with the JVM options that are shipped to users, and that these options
/// keep Netty's memory checks enabled.
class ShippedOptionsTest {
  /// The start of a PROXY v2 header for a client with a verified certificate. It ends just before
  /// the length of the common name.
  private static final String HEADER =
      "0d0a0d0a000d0a515549540a" // signature
          + "2111001b" // PROXY over TCP4, 27 bytes
          + "cb0071077f000001d431075b" // addresses
          + "20000c0700000000" // TLS, 12 bytes
          + "22"; // common name

  private static final String PLUG = "706c7567";

  @Test
  void the_processes_of_tests_get_every_shipped_option() throws IOException {
    assertThat(RelaisProcess.command(List.of(), "start")).containsSequence(shippedOptions());
  }

  @Test
  void no_shipped_option_turns_off_a_memory_check() throws IOException {
    assertThat(shippedOptions()).noneMatch(option -> option.contains("io.netty.buffer."));
  }

  @Test
  void a_certificate_name_that_is_longer_than_its_proxy_header_is_refused() {
    try (RelaisProcess relais =
            RelaisProcess.start(
                "listeners.0.proxy-protocol=true",
                "listeners.0.trusted-proxies.0=127.0.0.1",
                "listeners.0.proxy-tls=username-from-cn");
        var honest = new MqttSocket("honest", relais.link(), MQTT_5);
        var overlong = new MqttSocket("overlong", relais.link(), MQTT_5)) {
      honest.send(HEADER + "0004" + PLUG).connect("honest");

      // The name is declared one byte too long. Send the CONNECT in the same write, so that a
      // broker that reads past the PROXY header finds valid text there.
      overlong.send(HEADER + "0005" + PLUG + "100d00044d5154540502003c000000");

      assertThat(overlong.expectPacketOrClosed()).isNull();
    }
  }

  private static List<String> shippedOptions() throws IOException {
    return Files.readAllLines(Commands.inRepository("dist/packaging/jvm.options")).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }
}
