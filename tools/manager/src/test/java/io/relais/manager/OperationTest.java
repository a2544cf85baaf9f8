package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.manager.group.GroupBusyException;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests starting, stopping and inspecting nodes, and that only one manager process can change a
/// managed broker at a time.
@Tag("modules")
class OperationTest {
  @RegisterExtension final User user = new User();

  @Test
  void a_stopped_instance_must_be_started_before_another_is_restarted() throws IOException {
    user.installs("a", "b", "c");
    user.runs(group -> group.stop(List.of("lyon-2")));
    assertThat(user.states()).containsExactly("running", "stopped", "running");
    assertThat(user.fails(group -> group.restart(List.of("lyon-3"))))
        .contains("lyon-2 is not running");

    String output = user.runs(group -> group.start(List.of()));

    assertThat(output.lines()).containsExactly("lyon-2: start", "wait until ready");
    assertThat(user.states()).containsOnly("running");
  }

  @Test
  void restart_takes_the_failed_nodes_first_and_drains_the_others() throws IOException {
    user.installs("a", "b", "c");
    user.host("c").process = "failed";

    String output = user.runs(group -> group.restart(List.of()));

    assertThat(output).containsSubsequence("lyon-3: restart", "lyon-2: restart", "lyon-1: restart");
    assertThat(user.nodes.restartedWithClients).isEmpty();
    assertThat(user.states()).containsOnly("running");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_manager_does_not_wait_for_a_minority_to_become_ready(boolean restarts)
      throws IOException {
    user.installs("a", "b", "c");
    user.runs(group -> group.stop(List.of()));
    List<String> minority = List.of("lyon-1");

    String output =
        user.runs(restarts ? group -> group.restart(minority) : group -> group.start(minority));

    assertThat(output).contains("when more than half of its instances are running");
    assertThat(user.states()).containsExactly("no-quorum", "stopped", "stopped");
  }

  @Test
  void an_instance_is_started_while_the_host_of_another_is_gone() throws IOException {
    user.installs("a", "b", "c");
    user.host("a").process = "stopped";
    user.host("c").isReachable = false;

    String output = user.runs(group -> group.start(List.of("lyon-1")));

    assertThat(output).contains("warning: lyon-3 was left unchanged");
    assertThat(user.states()).containsExactly("running", "running", "unreachable");
  }

  @Test
  void instances_that_are_unknown_or_not_installed_are_reported() throws IOException {
    user.creates("a");

    assertThat(user.fails(group -> group.start(List.of()))).contains("lyon-1 is not installed");
    assertThat(user.fails(group -> group.stop(List.of("x"))))
        .contains("no instance 'x'; it has lyon-1");
  }

  @Test
  void the_status_of_a_running_node_needs_no_sudo() throws IOException {
    user.installs("a", "b", "c");
    user.host("c").process = "stopped";

    user.surroundings.hosts().forEach(host -> host.allowsSudo = false);

    assertThat(user.states()).containsExactly("running", "running", "unknown");
  }

  @Test
  void the_dashboard_command_uses_the_first_node_that_responds() throws IOException {
    user.installs("a", "b", "c");

    user.host("a").process = "stopped";

    user.runs(group -> assertThat(group.dashboard(List.of())).hasPort(user.host("b").reach(18083)));
    assertThat(user.fails(group -> group.dashboard(List.of("lyon-1")))).contains("manager start");
  }

  @Test
  void logs_and_commands_say_which_instance_a_line_comes_from() throws IOException {
    user.installs("a", "b");
    user.host("b").failures.put("id -un", "");

    String logs = user.runs(group -> group.logs(List.of(), 10, false));
    String output = user.fails(group -> group.run(List.of(), List.of("id", "-un"), true));

    assertThat(logs.lines())
        .containsExactlyInAnyOrder("lyon-1 | Relais is ready", "lyon-2 | Relais is ready");
    assertThat(output)
        .contains("lyon-1 | root: id -un")
        .endsWith("\nlyon-2: the command failed with exit code 7");
  }

  @Test
  void a_group_is_not_created_twice() throws IOException {
    user.creates("a");

    assertThatThrownBy(() -> user.creates("b")).hasMessageContaining("already exists");

    assertThat(user.files.read().instances().getFirst().address()).isEqualTo("a");
  }

  @Test
  void a_second_manager_has_read_only_access_until_the_first_has_exited() throws Exception {
    user.installs("a");
    Process first =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                LockHolder.class.getName(),
                user.files.home().state().toString())
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(first.inputReader().readLine()).isEqualTo("locked");

      assertThatThrownBy(() -> user.runs(group -> group.stop(List.of())))
          .isInstanceOf(GroupBusyException.class)
          .hasMessageContaining("process " + first.pid());
      assertThat(user.states()).containsExactly("running");
    } finally {
      first.destroyForcibly().waitFor();
    }

    assertThat(user.runs(group -> group.stop(List.of()))).isEqualTo("lyon-1: stop");
  }

  /// A second manager that holds the lock file of the managed broker. It must run as a separate
  /// process, because a file lock belongs to a process.
  static final class LockHolder {
    private LockHolder() {}

    static void main(String[] arguments) throws IOException {
      Path state = Path.of(arguments[0]);
      try (var _ = new GroupFiles(new Home(state, state), "lyon").lock()) {
        System.out.println("locked");
        System.in.readAllBytes();
      }
    }
  }
}
