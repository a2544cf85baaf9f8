package io.relais.systemtests.manager;

import static io.relais.testkit.ServerProcess.freePort;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what the manager's commands do when options are left out. No group is installed, so the
/// commands change only the group's file.
@Tag("tools")
class SafeDefaultsTest {
  @TempDir private Path home;
  @AutoClose private Shell shell;

  @BeforeEach
  void open() {
    shell = new Shell(home);
  }

  @Test
  void a_new_cloud_group_serves_only_tls() {
    shell.works("create", "--provider", "scaleway");

    assertThat(groupFile()).content().containsPattern("devices: \"?tls");
  }

  @Test
  void a_new_cloud_group_from_a_file_serves_only_tls() throws IOException {
    Path file =
        Files.writeString(home.resolve("given.yaml"), "provider: scaleway\ninstances: [{name: a}]");

    shell.works("create", "--file", file);

    assertThat(groupFile()).content().containsPattern("devices: \"?tls");
  }

  @Test
  void a_new_cloud_group_has_the_plain_ports_on_request() {
    shell.works("create", "--provider", "scaleway", "--devices", "both");

    assertThat(groupFile()).content().containsPattern("devices: \"?both");
  }

  @Test
  void without_a_terminal_remove_needs_a_name_and_a_confirmation() throws IOException {
    var definition = new StringBuilder("provider: local\ninstances:\n");
    for (int number = 1; number <= 3; number++) {
      definition.append(
          "- {name: lyon-%d, address: 127.0.0.1, ports: {mqtt: %d, websocket: %d, dashboard: %d, cluster: %d}}\n"
              .formatted(number, freePort(), freePort(), freePort(), freePort()));
    }
    shell.works("create", "--file", Files.writeString(home.resolve("given.yaml"), definition));

    assertThat(shell.exitsWith(2, "remove"))
        .contains("name the instance", "lyon-1, lyon-2, lyon-3");
    assertThat(shell.exitsWith(2, "remove", "--yes")).contains("name the instance");
    assertThat(shell.exitsWith(2, "remove", ""))
        .contains("name the instance", "lyon-1, lyon-2, lyon-3")
        .doesNotContain("This deletes");
    assertThat(shell.exitsWith(2, "remove", "lyon-9"))
        .contains("no instance 'lyon-9'", "lyon-1, lyon-2, lyon-3")
        .doesNotContain("This deletes");
    assertThat(shell.exitsWith(2, "remove", "lyon-2")).contains("confirm with --yes");
    assertThat(groupFile()).content().contains("lyon-1", "lyon-2", "lyon-3");

    shell.works("remove", "lyon-2", "--yes");
    assertThat(groupFile()).content().contains("lyon-1", "lyon-3").doesNotContain("lyon-2");
  }

  private Path groupFile() {
    return shell.state.resolve("lyon.yaml");
  }
}
