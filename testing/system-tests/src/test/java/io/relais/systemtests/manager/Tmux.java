package io.relais.systemtests.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.manager.host.Programs;
import io.relais.testkit.Commands;
import io.relais.testkit.RelaisProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs `relais manager` in an 80x24 terminal, using a dedicated tmux server.
final class Tmux implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /// A wrapper script that survives Ctrl-C, and then reports whether the manager restored the
  /// terminal settings.
  private static final String SCRIPT =
      """
      trap : INT
      before=$(stty -g)
      env --default-signal=INT,HUP LC_ALL= LC_MESSAGES= LC_CTYPE=C.UTF-8 LANG=C NO_COLOR= SHELL=sh %s
      echo "exit code $?, $([ "$(stty -g)" = "$before" ] && echo restored || echo changed)"
      read -r _
      """;

  private final Path socket;

  /// @param variables environment variables in the form `NAME=VALUE`
  Tmux(Shell shell, String... variables) throws IOException {
    this(shell, RelaisProcess.command(List.of()), variables);
  }

  Tmux(Shell shell, List<String> relais, String... variables) throws IOException {
    Path script = Files.createTempFile(shell.state.getParent(), "", "");
    socket = Path.of(script + ".tmux");
    List<String> words = new ArrayList<>(List.of(variables));
    shell.environment.forEach((name, value) -> words.add(name + "=" + value));
    words.addAll(relais);
    words.add("manager");
    Files.writeString(script, SCRIPT.replace("%s", Programs.quoted(words)));
    run("new-session", "-d", "-x", "80", "-y", "24", "sh", script.toString());
  }

  String run(String... arguments) {
    return Commands.run(
        Stream.concat(
                Stream.of(
                    "env", "LC_ALL=C.UTF-8", "tmux", "-f", "/dev/null", "-S", socket.toString()),
                Stream.of(arguments))
            .toArray(String[]::new));
  }

  void press(String... keys) {
    Stream.of(keys).forEach(key -> run("send-keys", key));
  }

  /// Waits until the screen passes the check, and returns the screen.
  String until(Consumer<String> check) {
    var screen = new AtomicReference<>("");
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(150))
        .untilAsserted(
            () -> {
              screen.set(run("capture-pane", "-p"));
              check.accept(screen.get());
            });
    return String.valueOf(screen.get());
  }

  String shows(String... parts) {
    return until(screen -> assertThat(screen).contains(parts));
  }

  /// Waits until the whole screen equals the text. Consecutive empty rows count as one.
  void showsExactly(String text) {
    until(screen -> assertThat(screen.replaceAll("\n{3,}", "\n\n")).isEqualTo(text));
  }

  /// Waits for a menu entry, and selects it with the arrow keys and Enter.
  void choose(String entry) {
    String label = "[> ] " + Pattern.quote(entry) + "(  .*)?";
    List<String> rows =
        until(
                screen ->
                    assertThat(screen)
                        .containsPattern("(?m)^" + label + "$")
                        .containsOnlyOnce("\n> "))
            .lines()
            .toList();
    int distance = index(rows, label) - index(rows, "> .*");
    for (int i = 0; i < Math.abs(distance); i++) {
      press(distance > 0 ? "Down" : "Up");
    }
    shows("\n> " + entry);
    press("Enter");
  }

  private static int index(List<String> rows, String pattern) {
    return IntStream.range(0, rows.size())
        .filter(i -> rows.get(i).matches(pattern))
        .findFirst()
        .orElseThrow();
  }

  void answer(String question, Object text) {
    shows(question);
    run("send-keys", "-l", text.toString());
    press("Enter");
  }

  void endsWith(int code) {
    assertThat(shows("exit code ")).contains("exit code " + code + ", restored");
    assertThat(run("display", "-p", "#{alternate_on} #{cursor_flag} #{wrap_flag}"))
        .isEqualTo("0 1 1\n");
  }

  @Override
  public void close() {
    List<ProcessHandle> left =
        ProcessHandle.of(Long.parseLong(run("display", "-p", "#{pane_pid}").strip())).stream()
            .flatMap(ProcessHandle::descendants)
            .toList();
    left.forEach(ProcessHandle::destroyForcibly);
    run("kill-server");
  }
}
