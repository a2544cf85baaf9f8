package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.ReasonCode;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `relais start --lan` with its listeners rebound to loopback. A third listener treats the
/// test's client like a device on the LAN.
class LanTest {
  @TempDir private Path workingDirectory;

  private ServerProcess start(Path data) {
    List<String> command = new ArrayList<>(RelaisProcess.command(List.of(), "start", "--lan"));
    command.addAll(List.of("--set=admin.bind=127.0.0.1:0", "--set=data=" + data));
    for (int i = 0; i < 3; i++) {
      command.add("--set=listeners." + i + ".bind=127.0.0.1:0");
      command.add("--set=listeners." + i + ".allow-anonymous=false");
    }
    return ServerProcess.start(
        "relais",
        command,
        workingDirectory,
        Map.of("RELAIS_ADMIN_PASSWORD", "secret-admin"),
        line -> line.contains("Relais is ready"));
  }

  private static MqttSocket open(String ready, int listener) throws IOException {
    String port =
        Pattern.compile("127.0.0.1:(\\d+)")
            .matcher(ready)
            .results()
            .toList()
            .get(listener)
            .group(1);
    return new MqttSocket(
            "client",
            Link.tcp(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port))),
            MQTT_5)
        .timeout(Duration.ofSeconds(60));
  }

  private static void awaitOutput(ServerProcess node, String... parts) {
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertThat(node.output()).contains(parts));
  }

  @Test
  @Tag("tools")
  void the_output_shows_the_next_steps_and_why_devices_are_refused(@TempDir Path data)
      throws IOException {
    Path password = data.resolve("admin-password");
    try (ServerProcess node = start(data)) {
      String ready = node.awaitReady();

      try (MqttSocket local = open(ready, 0)) {
        local.connect("tool");
      }
      try (MqttSocket device = open(ready, 2)) {
        device
            .sendConnect(
                "lamp", options -> options.username("secret-token").password("secret-word"))
            .expectRefused(ReasonCode.NOT_AUTHORIZED);
      }
      try (MqttSocket tls = open(ready, 2)) {
        tls.send(new byte[] {0x16, 3, 1, 0, 0}).expectClosed();
      }

      awaitOutput(
          node,
          "Dashboard:  http://",
          "the password that you chose",
          "relais ctl users add NAME --url http://127.0.0.1:",
          "Refused 'lamp' from 127.0.0.1",
          "there are no users yet",
          "it sent TLS to a listener with plain MQTT");
      assertThat(node.output()).doesNotContain("secret-", "'tool'");
    }
    Files.writeString(password, "as if the first start had generated it");
    try (ServerProcess again = start(data)) {
      awaitOutput(again, "Unless you changed it", "is in " + password);
    }
  }
}
