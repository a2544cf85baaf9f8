package io.relais.systemtests.architecture;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.testkit.Commands;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import io.relais.testkit.UsualPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Runs the `sh` blocks of the README and of `docs/tour.md`, in order. A command whose comment says
/// "Ctrl-C" keeps running in the background during later commands.
@ExtendWith(UsualPorts.class)
@Tag("tools")
class TourTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String PASSWORD = "a password of the tour";
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```sh\n(.*?)^```");

  /// Matches one command, including its indented continuation lines.
  private static final Pattern COMMAND = Pattern.compile("(?m)^\\S.*(\n +.*)*");

  private final Map<String, ServerProcess> running = new LinkedHashMap<>();
  private final Map<String, String> printed = new LinkedHashMap<>();
  private final Map<String, String> environment =
      new HashMap<>(Map.of("RELAIS_PASSWORD", "public", "RELAIS_NEW_PASSWORD", PASSWORD));

  @TempDir private Path folder;

  /// Writes a `relais` launcher that runs the current build instead of building again. For
  /// `./relais test`, the launcher only checks the options.
  @BeforeEach
  void writeLauncher() throws IOException {
    String script =
        """
        #!/bin/sh
        [ "$1" != test ] || exec '%s' "$@" --help
        exec '%s' "$@"
        """
            .formatted(
                Commands.inRepository("relais"),
                String.join("' '", RelaisProcess.command(List.of())));
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("relais"), script),
        PosixFilePermissions.fromString("rwx------"));
  }

  @AfterEach
  void pressCtrlC() {
    List.copyOf(running.values()).reversed().forEach(ServerProcess::close);
  }

  @Test
  void the_commands_of_the_readme_work() throws IOException {
    commandsOf("README.md").forEach(this::run);

    awaitOutput("./relais sub", "home/kitchen/temperature 21.5");
    assertThat(outputOf("./relais test")).contains("--quick");
  }

  @Test
  void the_commands_of_the_tour_work() throws IOException {
    commandsOf("docs/tour.md").forEach(this::run);

    for (String value : List.of("21.5", "21.7", "21.8", "21.9")) {
      awaitOutput("./relais sub", "plant/lyon/press " + value);
    }
    assertThat(outputOf("./relais ctl explain")).contains("plant/#");
    assertThat(outputOf("curl")).contains("relais_publish_received_total");
    assertThat(outputOf("./relais config check")).contains("OK");
    // `ctl history` shows a recorded value only a short time after its message is acknowledged.
    await()
        .pollInSameThread()
        .atMost(TIMEOUT)
        .until(() -> finish(command(printed, "./relais ctl history")).contains("lyon"));
  }

  private static List<String> commandsOf(String page) throws IOException {
    List<String> commands = new ArrayList<>();
    BLOCK
        .matcher(Files.readString(Commands.inRepository(page)))
        .results()
        .flatMap(block -> COMMAND.matcher(block.group(1)).results())
        .forEach(command -> commands.add(command.group()));
    return commands;
  }

  private void run(String command) {
    if (!command.contains("Ctrl-C")) {
      printed.put(command, finish(command));
      if (command.startsWith("./relais ctl password")) {
        environment.put("RELAIS_PASSWORD", PASSWORD);
      }
      return;
    }
    running.put(command, start("exec " + command));
    if (command.startsWith("./relais sub")) {
      awaitSubscription();
    } else {
      awaitOutput(command, command.startsWith("./relais start") ? "Relais is ready" : "kill -9");
    }
  }

  private void awaitSubscription() {
    await()
        .pollInSameThread()
        .atMost(TIMEOUT)
        .until(
            () ->
                finish("curl -s http://127.0.0.1:18083/metrics | grep subscriptions_made")
                    .contains("relais_subscriptions_made_total 1"));
  }

  /// Runs a command to completion and returns its output. Removes `-P -`, because there is no
  /// terminal and passwords come from the environment.
  private String finish(String command) {
    try (ServerProcess process = start(command.replace(" -P - ", " "))) {
      int code = process.awaitEnd(TIMEOUT);
      assertThat(code).as("%s%n%s", command, process.output()).isZero();
      return process.output();
    }
  }

  private ServerProcess start(String script) {
    return ServerProcess.start(
        script, List.of("sh", "-c", script), folder, environment, _ -> false);
  }

  private void awaitOutput(String beginning, String words) {
    ServerProcess process = requireNonNull(running.get(command(running, beginning)));
    await().atMost(TIMEOUT).until(() -> process.output().contains(words) || !process.isAlive());
    assertThat(process.output()).contains(words);
  }

  private String outputOf(String beginning) {
    return printed.getOrDefault(command(printed, beginning), "");
  }

  private static String command(Map<String, ?> commands, String beginning) {
    return commands.keySet().stream()
        .filter(command -> command.startsWith(beginning))
        .findFirst()
        .orElseThrow(() -> new AssertionError("the page has no command " + beginning));
  }
}
