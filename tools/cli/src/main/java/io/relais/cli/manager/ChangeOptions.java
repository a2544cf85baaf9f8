package io.relais.cli.manager;

import java.io.Console;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of the commands that change a group, which is one broker (a single node or a
/// cluster) that the manager installs.
final class ChangeOptions {
  static final int TIMEOUT_SECONDS = 180;

  @Mixin GroupOption group = new GroupOption();

  @Option(names = "--dry-run", description = "Print the plan, and change nothing.")
  boolean dryRun;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long a node may take to start and catch up (default: ${DEFAULT-VALUE}).")
  int timeout = TIMEOUT_SECONDS;

  /// Asks the user to confirm by typing a name, if there is a terminal.
  void confirm(String consequence, String name) throws IOException {
    Console console = Terminal.console();
    if (console != null
        && !group.yes
        && !dryRun
        && !name.equals(console.readLine("%s%nType '%s' to continue: ", consequence, name))) {
      throw new IOException("The name does not match, so nothing was changed");
    }
  }

  /// Returns the arguments for running another `relais manager` command on the same managed broker.
  List<String> command(String name) throws IOException {
    List<String> words = new ArrayList<>(List.of("manager", name, "--group", group.files().name()));
    if (group.yes) {
      words.add("--yes");
    }
    return words;
  }
}
