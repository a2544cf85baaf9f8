package io.relais.cli.manager;

import io.relais.manager.group.InvalidInputException;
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

  /// Whether a person can respond to a prompt.
  boolean mayAsk() {
    return !group.yes && Terminal.console() != null;
  }

  /// Asks the user to confirm a deletion by typing a name. Without a terminal, only `--yes`
  /// confirms it.
  void confirm(String consequence, String name) throws IOException {
    if (group.yes || dryRun) {
      return;
    }
    Console console = Terminal.console();
    if (console == null) {
      throw new InvalidInputException("without a terminal, confirm with --yes. " + consequence);
    }
    if (!name.equals(console.readLine("%s%nType '%s' to continue: ", consequence, name))) {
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
