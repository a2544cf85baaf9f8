package io.relais.systemtests.windows;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.clients.Tool;
import io.relais.testkit.Commands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs Java for Windows with `testing/system-tests/wine`.
public final class Wine {
  private Wine() {}

  /// Returns the output of `java.exe`, which must succeed.
  ///
  /// @param folder the working directory, and the only folder of this machine that Java sees
  public static String java(Path folder, String... arguments) {
    String script = Commands.inRepository("testing/system-tests/wine").toString();
    Commands.run(script, "prepare");
    List<String> command =
        new ArrayList<>(
            List.of(
                script, "run", folder.toString(), "C:\\Program Files\\Java\\jdk\\bin\\java.exe"));
    command.addAll(List.of("-Dstdout.encoding=UTF-8", "-Dstderr.encoding=UTF-8"));
    command.addAll(List.of(arguments));
    Tool.Outcome outcome = Tool.run(command, folder, new byte[0], Duration.ofMinutes(15));
    assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    return outcome.output();
  }
}
