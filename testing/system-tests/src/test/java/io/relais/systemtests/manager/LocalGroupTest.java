package io.relais.systemtests.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.ApiClient;
import io.relais.testkit.Commands;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import io.relais.testkit.UsualPorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests the manager with nodes that run as processes on this machine.
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@ExtendWith(UsualPorts.class)
@Tag("install")
class LocalGroupTest {
  @AutoClose private Shell shell;

  @BeforeEach
  void create(@TempDir Path home) {
    shell = new Shell(home);
    shell.works("create", "--provider", "local", "--instances", 1);
  }

  @AfterEach
  void destroy() {
    shell.works("destroy", "--yes");
    assertThat(shell.state).isEmptyDirectory();
  }

  @Test
  void a_single_node_is_installed_and_grows_into_a_cluster_with_its_data() throws IOException {
    assertThat(shell.works("install", "--dry-run"))
        .contains("lyon-1: start", "nothing was changed");
    aSecondManagerIsRefusedAndTheFirstIsInterrupted();
    String output = shell.works("install");
    assertThat(output).containsPattern("lyon-1 +running");
    String password = Shell.find("password: (\\S+)", output);
    publishAndChangeThePassword(password);
    wrongSettingsLeaveItRunning();
    assertThat(shell.works("stop", "lyon-1")).containsPattern("lyon-1 +stopped");
    assertThat(shell.works("start")).containsPattern("lyon-1 +running");
    assertThat(shell.works("restart")).contains("lyon-1: restart");

    assertThat(shell.works("add", "--instances", 1)).doesNotContain(password);
    assertThat(shell.works("add")).contains("lyon-3: join the cluster").doesNotContain("restart");
    assertThat(shell.works("remove", "--dry-run")).contains("removes the last one, lyon-3");
    assertThat(shell.works("remove", "lyon-1", "--yes"))
        .contains("remove lyon-1 from the configuration of lyon-2, lyon-3");
    shell.works("status", "--check");

    assertThat(shell.column("state")).containsExactly("running", "running");
    try (MqttSocket client = Shell.open(shell.column("mqtt").getLast())) {
      client.connect("late");
      assertThat(MqttSocket.text(client.subscribe("kept", 1).receive())).isEqualTo("early");
    }
    shell.works("stop");
    shell.works("status");
    shell.fails("status", "--check");
    secretsStayPrivate(password);
    assertThat(shell.exitsWith(2, "destroy")).contains("--yes");
  }

  private void aSecondManagerIsRefusedAndTheFirstIsInterrupted() {
    try (ServerProcess first = shell.begin("install")) {
      Shell.awaitOutput(first, "check the machine");
      Commands.run("sh", "-c", "kill -STOP " + first.pid());
      assertThat(shell.exitsWith(3, "stop")).contains("process " + first.pid());
      Commands.run("sh", "-c", "kill -TERM $0; kill -CONT $0", "" + first.pid());
      first.awaitEnd(Shell.TIMEOUT);
      assertThat(first.output())
          .contains("Interrupted", "To continue, run: relais manager install --group lyon");
    }
  }

  private void publishAndChangeThePassword(String password) throws IOException {
    try (var api =
        new ApiClient(URI.create(Shell.find("Dashboard: (\\S+)", shell.works("open"))))) {
      api.signIn("admin", password);
      api.call(
          "POST",
          "/api/v1/publish",
          Map.of("topic", "kept", "payload", "early", "qos", 1, "retain", true));
      api.call(
          "PUT",
          "/api/v1/session/password",
          Map.of("current", password, "new", "a password of my own"));
    }
  }

  private void wrongSettingsLeaveItRunning() throws IOException {
    shell.edit(text -> text + "settings: {limits: {payload-byte: 2MiB}}\n");
    assertThat(shell.fails("apply"))
        .contains(
            "did you mean limits.payload-bytes?",
            "To continue, run: relais manager apply --group lyon")
        .doesNotContain("restart");
    shell.edit(
        text -> text.replace("payload-byte", "payload-bytes") + "jvm-options: -XX:+NoSuchOption\n");
    assertThat(shell.fails("apply")).contains("Unrecognized VM option", "running again on lyon-1");
    shell.edit(text -> text.replace("-XX:+NoSuchOption", "-Xmx512m"));
  }

  private void secretsStayPrivate(String password) throws IOException {
    try (Stream<Path> all = Files.walk(shell.state)) {
      assertThat(all.filter(file -> !Files.isSymbolicLink(file)))
          .allSatisfy(
              file ->
                  assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                      .as("%s", file)
                      .isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------"));
    }
    assertThat(shell.state.resolve("lyon.d/log"))
        .content()
        .contains("lyon-3")
        .doesNotContain(password, "PRIVATE KEY");
  }
}
