package io.relais.manager.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Tests scripts in a real shell.
class ScriptTest {
  /// A host that runs a login script before each command.
  private record LoginShell(String login, Path folder) implements Host {
    @Override
    public Programs.Result run(Script script, boolean privileged, Consumer<String> lines)
        throws IOException {
      var shell = new ProcessBuilder("sh", "-c", login + "\n" + Script.READER);
      return Programs.run(
          shell.directory(folder.toFile()), script.stream(""), script.limit(), lines);
    }

    @Override
    public int reach(int port) {
      return port;
    }

    @Override
    public ProcessBuilder shell() {
      throw new AssertionError("No test opens a shell");
    }

    @Override
    public void close() {}
  }

  private final Path folder;
  private final List<String> lines = new CopyOnWriteArrayList<>();

  ScriptTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private String run(String login, String text) throws IOException {
    return new Script(text, null, Programs.SHORT_TIMEOUT)
        .runOn(new LoginShell(login, folder), false, lines::add);
  }

  private String call(String commands) throws IOException {
    Map<String, String> variables = Map.of("base", "" + folder, "data", "" + folder);
    return run("", Script.of(variables, "instance.sh", "docker.sh") + commands);
  }

  @Test
  void only_the_output_of_the_commands_is_returned() throws IOException {
    assertThat(run("printf Welcome; trap 'printf Bye' EXIT", "echo a=1; echo b=2; exit 0"))
        .isEqualTo("a=1\nb=2");
    assertThat(lines).startsWith("a=1", "b=2");
  }

  @Test
  void a_failing_command_ends_the_script() {
    assertThatThrownBy(() -> run("", "set -e; echo broken >&2; false; echo later"))
        .hasMessage("broken");
    assertThat(lines).doesNotContain("later");
  }

  @Test
  void a_login_script_that_ends_the_session_is_an_error() {
    assertThatThrownBy(() -> run("echo Restricted; exit 0", "true"))
        .hasMessageContaining("did not run")
        .hasMessageEndingWith("Restricted");
  }

  @Test
  void an_output_that_is_too_long_to_keep_is_no_error() throws IOException {
    assertThat(run("", "for i in $(seq 300); do printf '%d%4000s\\n' $i x; done")).startsWith("1 ");
    assertThat(lines).hasSize(300);
  }

  @Test
  void the_commands_read_the_input() throws IOException {
    Path input = Files.writeString(folder.resolve("input"), "a package");

    assertThat(
            new Script("cat", input, Programs.SHORT_TIMEOUT)
                .runOn(new LocalHost(folder), false, _ -> {}))
        .isEqualTo("a package");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void a_host_reports_whether_a_port_is_open() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(call("listens " + socket.getLocalPort())).isEqualTo("yes");
    }
    assertThat(call("listens 0")).isEmpty();
  }

  @Test
  void missing_programs_and_the_setpriv_of_busybox_are_named() {
    String busyBox =
        "setpriv() { echo \"unrecognized option '$1'\" >&2; return 1; }; getent() { :; }\n";

    assertThatThrownBy(() -> call(busyBox + "require_programs no-tar no-gzip"))
        .hasMessageContaining("needs: no-tar, no-gzip. Install");
    assertThatThrownBy(() -> call(busyBox + "require_programs")).hasMessageContaining("no --reuid");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void a_local_node_whose_folder_is_gone_is_not_taken_for_absent() throws IOException {
    String survey =
        Script.of(
                Map.of("base", folder + "/gone", "instance", "lyon-1.1"), "instance.sh", "local.sh")
            + "survey";
    assertThat(run("", survey)).isEmpty();
    Process node =
        new ProcessBuilder("sh", "-c", "read -r line", folder + "/gone/current/relais.yaml")
            .start();
    try {
      assertThatThrownBy(() -> run("", survey))
          .hasMessageContaining("process " + node.pid() + " still runs");
    } finally {
      node.destroy();
    }
  }

  @Test
  void apt_is_run_again_while_it_is_locked_but_not_after_other_errors() throws IOException {
    String apt =
        """
        sleep() { :; }
        apt() { echo >>tries; [ "$(wc -l <tries)" -gt 3 ] || { echo "E: $1" >&2; return 100; }; }
        rm -f tries
        """;

    assertThat(call(apt + "when_unlocked apt 'Could not get lock /var/lib/apt/lists/lock'"))
        .isEqualTo("waiting for another program that uses apt");
    assertThatThrownBy(() -> call(apt + "when_unlocked apt 'Unable to locate package'"))
        .hasMessage("E: Unable to locate package");
    assertThat(folder.resolve("tries")).hasSize(1);
  }
}
