package io.relais.cli;

import io.relais.cli.text.Windows;
import io.relais.runtime.settings.Spelling;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// Prints what is wrong with the arguments and how to get help. The help itself is not printed,
/// because it is longer than a terminal window and would scroll the error out of sight.
final class WrongUsage implements IParameterExceptionHandler {
  static final int CODE = 2;

  @Override
  public int handleParseException(ParameterException wrong, String[] arguments) {
    CommandLine command = wrong.getCommandLine();
    PrintWriter err = command.getErr();
    if (wrong instanceof UnmatchedArgumentException extra
        && !extra.isUnknownOption()
        && !extra.getUnmatched().isEmpty()) {
      err.println(
          "relais: " + unexpected(extra.getUnmatched().getFirst(), command.getCommandSpec()));
    } else {
      err.println("relais: " + plain(String.valueOf(wrong.getMessage())));
      UnmatchedArgumentException.printSuggestions(wrong, err);
    }
    err.println("See " + command.getCommandSpec().qualifiedName() + " --help");
    err.flush();
    return command.getCommandSpec().exitCodeOnInvalidInput();
  }

  private static String unexpected(String word, CommandSpec command) {
    Optional<String> advice = adviceFor(word, command);
    if (advice.isPresent() || !command.subcommands().isEmpty()) {
      return "'%s' is not a command%s"
          .formatted(
              word,
              advice
                  .or(
                      () ->
                          Spelling.nearest(word, command.subcommands().keySet())
                              .map(meant -> "did you mean '" + meant + "'?"))
                  .map(hint -> "; " + hint)
                  .orElse(""));
    }
    return "did not expect '%s' here%s"
        .formatted(
            word,
            command.findOption("--config") == null ? "" : "; name a configuration file with -c");
  }

  /// Returns what to do instead of a command that other programs have, but that Relais lacks.
  private static Optional<String> adviceFor(String word, CommandSpec command) {
    String name = command.qualifiedName();
    if (Set.of("list", "ls").contains(word)
        && String.join(" ", command.usageMessage().description()).startsWith("Lists")) {
      return Optional.of("to list them, run '" + name + "'");
    }
    return Optional.ofNullable(
        switch (name + " " + word) {
          case "relais stop" ->
              "press Ctrl-C in the node's terminal"
                  + (Windows.isRunning() ? "" : ", or run 'systemctl stop relais' for a service");
          case "relais status", "relais ctl status" -> "run 'relais ctl nodes'";
          case "relais ctl list" -> "name only what to list, for example 'relais ctl clients'";
          default -> null;
        });
  }

  /// Rewrites a picocli error message in plain words: `int` becomes "whole number", `double`
  /// becomes "number", and enum constants are shown in lower case.
  private static String plain(String message) {
    return Pattern.compile("expected one of \\[([\\w, -]*)] \\(case-insensitive\\) but was")
        .matcher(message)
        .replaceFirst(found -> "use one of " + found.group(1).toLowerCase(Locale.ROOT) + ", not")
        .replaceFirst(
            "cannot convert (.*) to interface java.nio.file.Path .*", "$1 is not a valid file name")
        .replaceFirst(" is not an? (int|long)$", " is not a whole number")
        .replaceFirst(" is not a (double|float)$", " is not a number");
  }
}
