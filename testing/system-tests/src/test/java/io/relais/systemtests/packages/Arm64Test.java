package io.relais.systemtests.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.testkit.Commands;
import io.relais.testkit.Packages;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Runs the arm64 packages under qemu, which emulates the processor of a Raspberry Pi 4. Only the
/// system libraries in the container image are available to them.
@Tag("release")
class Arm64Test {
  private static final String PASSWORD = "secret-of-the-test";

  @TempDir static Path folder = Path.of("");

  @BeforeAll
  static void unpack() {
    sh("mkdir root; tar xf '%s'".formatted(Packages.built("--image --cpu=arm64")));
    json("manifest.json")
        .at("/0/Layers")
        .forEach(layer -> sh("tar -C root -xf " + layer.asString()));
    sh("dpkg-deb --raw-extract '%s' deb".formatted(Packages.built("--deb --cpu=arm64")));
  }

  @Test
  void the_debian_package_has_the_same_program_as_the_image_and_declares_its_glibc_version() {
    String needed =
        sh(
            "find deb -name '*.so' -exec readelf -V {} + | grep -o 'GLIBC_2[.0-9]*' | sort -V | tail -1");

    assertThat(sh("diff -r root/relais deb/usr/lib/relais")).isEmpty();
    assertThat(sh("cat deb/DEBIAN/control"))
        .contains("Architecture: arm64", "libc6 (>= " + needed.replace("GLIBC_", "").strip() + ")");
  }

  @Test
  void the_image_declares_its_architecture_and_its_tools_run() {
    JsonNode config = json(json("manifest.json").at("/0/Config").asString());

    assertThat(config.get("architecture").asString()).isEqualTo("arm64");
    for (String tool :
        List.of("cat", "ln", "ls", "mkdir", "mv", "readlink", "rm", "sleep", "stty")) {
      assertThat(sh(qemu() + " root/bin/" + tool + " --version")).startsWith(tool);
    }
  }

  @Test
  void a_node_starts_keeps_a_retained_message_and_serves_history_queries() throws IOException {
    int port = ServerProcess.freePort();
    String api = "127.0.0.1:" + ServerProcess.freePort();
    Files.writeString(
        folder.resolve("relais.yaml"),
        """
        listeners: [ { bind: "127.0.0.1:%d" } ]
        admin: { bind: "%s", password: %s }
        telemetry: { rules: { plant: { filter: plant } } }
        """
            .formatted(port, api, PASSWORD));
    // The kernel is not configured to run arm64 programs through qemu, so the launcher must call
    // qemu itself.
    sh("cp -al root/relais .; sed -i 's|^exec |&%s |' relais/bin/relais".formatted(qemu()));
    String start = "exec " + qemu() + " root/bin/sh relais/bin/relais start -c relais.yaml";

    try (ServerProcess node =
        ServerProcess.start(
            "arm64",
            List.of("sh", "-c", start),
            folder,
            Map.of("RELAIS_JVM_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:-BytecodeVerificationRemote"),
            line -> line.startsWith("Relais is ready"))) {
      await()
          .atMost(Duration.ofMinutes(8))
          .until(() -> !node.isAlive() || node.output().contains("Relais is ready"));
      node.awaitReady();
      sh("mosquitto_pub -q 1 -r -t plant -m 21.5 -p " + port);

      assertThat(sh("mosquitto_sub -C 1 -W 120 -t plant -p " + port)).isEqualTo("21.5\n");
      await()
          .atMost(Duration.ofMinutes(5))
          .untilAsserted(() -> assertThat(latestValues(api)).contains("21.5"));
      assertThat(node.output()).doesNotContain("ERROR", "[aot");
    }
  }

  private static String latestValues(String api) {
    List<String> command = new ArrayList<>(List.of("env", "RELAIS_PASSWORD=" + PASSWORD));
    command.addAll(
        RelaisProcess.command(List.of(), "ctl", "history", "latest", "--url", "http://" + api));
    return Commands.run(command.toArray(String[]::new));
  }

  private static String qemu() {
    return "qemu-aarch64 -cpu cortex-a72 -L " + folder.resolve("root");
  }

  private static JsonNode json(String file) {
    return JsonMapper.shared().readTree(folder.resolve(file));
  }

  private static String sh(String script) {
    return Commands.run("env", "--chdir=" + folder, "sh", "-ec", script);
  }
}
