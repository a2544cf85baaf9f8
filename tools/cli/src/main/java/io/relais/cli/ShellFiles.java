package io.relais.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/// Writes the man pages and the completion script. `dist/packaging/package` runs this class. Both
/// are generated from the same model that parses the command line.
final class ShellFiles {
  /// The width of the help text in man pages. `man` shows 78 columns, and uses up to 7 of them for
  /// indentation.
  private static final int COLUMNS = 71;

  private ShellFiles() {}

  /// @param arguments the output folder, which has the layout of `/usr/share`
  public static void main(String... arguments) throws IOException {
    CommandLine root = Main.commandLine().setUsageHelpWidth(COLUMNS);
    Path bash = Files.createDirectories(Path.of(arguments[0], "bash-completion/completions"));
    Files.writeString(bash.resolve("relais"), AutoComplete.bash("relais", root));

    Path pages = Files.createDirectories(Path.of(arguments[0], "man/man1"));
    writePage(pages, root, help(root), visibleSubcommands(root));
    for (CommandLine command : visibleSubcommands(root)) {
      writePage(pages, command, helpWithSubcommands(command), List.of(root));
    }
  }

  private static List<CommandLine> visibleSubcommands(CommandLine command) {
    return command.getSubcommands().values().stream()
        .distinct()
        .filter(subcommand -> !subcommand.getCommandSpec().helpCommand())
        .filter(subcommand -> !subcommand.getCommandSpec().usageMessage().hidden())
        .toList();
  }

  private static void writePage(
      Path folder, CommandLine command, String body, List<CommandLine> others) throws IOException {
    Files.writeString(
        folder.resolve(name(command) + ".1"),
        """
        .TH %s 1 "" "Relais %s"
        .nh
        .ad l
        .SH NAME
        %s \\- %s
        .SH DESCRIPTION
        %s.SH SEE ALSO
        %s
        """
            .formatted(
                name(command).toUpperCase(Locale.ROOT),
                Version.ofRelais(),
                name(command),
                roff(command.getCommandSpec().usageMessage().description()[0]),
                body,
                others.stream()
                    .map(other -> name(other) + "(1)")
                    .collect(Collectors.joining(", "))));
  }

  private static String name(CommandLine command) {
    return command.getCommandSpec().qualifiedName("-");
  }

  private static String helpWithSubcommands(CommandLine command) {
    var text = new StringBuilder(help(command));
    for (CommandLine subcommand : visibleSubcommands(command)) {
      text.append(".SS ").append(roff(subcommand.getCommandSpec().qualifiedName())).append('\n');
      text.append(helpWithSubcommands(subcommand));
    }
    return text.toString();
  }

  private static String help(CommandLine command) {
    return ".nf\n" + roff(command.getUsageMessage(Ansi.OFF)) + ".fi\n";
  }

  /// Escapes text for roff. Hyphens and quotes are preserved as typed, so that examples can be
  /// copied and pasted.
  private static String roff(String text) {
    return text.replace("\\", "\\e")
        .replace("-", "\\-")
        .replace("'", "\\(aq")
        .replace("`", "\\(ga")
        .replace("~", "\\(ti")
        .replaceAll("(?m)^\\.", "\\\\&.");
  }
}
