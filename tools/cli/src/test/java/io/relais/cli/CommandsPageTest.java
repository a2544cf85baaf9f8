package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Generates `docs/commands.md` from the same model that parses the command line.
class CommandsPageTest {
  private static final Path PAGE = Path.of("../../docs/commands.md");
  private static final String WRITE = "./relais test CommandsPageTest -Drelais.write=true";

  /// A mixin with at least this many options is documented only once, at the end of the page.
  private static final int SHARED_OPTIONS_MIN = 4;

  private final StringBuilder page = new StringBuilder();
  private final Map<String, List<ArgSpec>> shared = new TreeMap<>();

  @Test
  void the_page_has_every_command_and_option() throws IOException {
    String generated = generate(Main.commandLine());
    if (Boolean.getBoolean("relais.write")) {
      Files.writeString(PAGE, generated);
    }

    assertThat(generated).contains("### relais ctl access-rules set", "`--cafile FILE`");
    assertThat(Files.readString(PAGE)).as("stale; run: " + WRITE).isEqualTo(generated);
  }

  private String generate(CommandLine root) {
    page.append(
        """
        # Commands

        This page lists all `relais` commands and their options. Add `--help` to any command to see the same information in the terminal. In a source checkout, run `./relais` instead of `relais`. \
        For exit codes, see [operations.md](operations.md#start-signals-exit-codes).

        This page is generated. To change it, see [CONTRIBUTING.md](../CONTRIBUTING.md#docs).

        """);
    List<CommandSpec> commands = visibleSubcommands(root.getCommandSpec());
    addIndex(commands);
    commands.forEach(command -> addCommand("##", command));
    page.append("\n## Shared options\n");
    shared.forEach(
        (title, options) -> {
          page.append("\n### ").append(title).append('\n');
          addArguments(options);
        });
    return page.toString();
  }

  private static List<CommandSpec> visibleSubcommands(CommandSpec command) {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(subcommand -> !subcommand.helpCommand() && !subcommand.usageMessage().hidden())
        .toList();
  }

  private void addIndex(List<CommandSpec> commands) {
    page.append("| command | what it does |\n|---|---|\n");
    for (CommandSpec command : commands) {
      page.append(
          "| [%s](#%s) | %s |\n"
              .formatted(
                  command.name(),
                  anchor(command.qualifiedName()),
                  text(command.usageMessage().description()[0])));
    }
  }

  private void addCommand(String level, CommandSpec command) {
    page.append("\n%s %s\n\n".formatted(level, command.qualifiedName()));
    page.append(text(command.usageMessage().description()));
    for (String alias : command.aliases()) {
      page.append(" Also called `%s`.".formatted(alias));
    }
    List<ArgSpec> arguments = new ArrayList<>(command.positionalParameters());
    arguments.addAll(command.options());
    for (CommandSpec mixin : command.mixins().values()) {
      if (mixin.options().size() >= SHARED_OPTIONS_MIN) {
        String title = title(mixin.userObject().getClass());
        shared.put(title, List.copyOf(mixin.options()));
        arguments.removeAll(mixin.options());
        page.append(" Takes the [%s](#%s).".formatted(title, anchor(title)));
      }
    }
    page.append('\n');
    addArguments(arguments);
    String footer = String.join("\n", command.usageMessage().footer()).formatted().strip();
    if (!footer.isEmpty()) {
      page.append("\n```\n").append(footer).append("\n```\n");
    }
    visibleSubcommands(command).forEach(subcommand -> addCommand("###", subcommand));
  }

  /// Returns the section title for a mixin. For example, `ApiOptions` becomes "API options".
  private static String title(Class<?> mixin) {
    String word = mixin.getSimpleName().replace("Options", "").replaceAll("(?<=.)(?=[A-Z])", " ");
    return (word.length() <= 3
            ? word.toUpperCase(Locale.ROOT)
            : word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
        + " options";
  }

  private void addArguments(List<ArgSpec> arguments) {
    String rows =
        arguments.stream()
            .filter(argument -> !argument.hidden())
            .filter(
                argument ->
                    !(argument instanceof OptionSpec help
                        && (help.usageHelp() || help.versionHelp())))
            .map(
                argument ->
                    "| `%s` | %s%s |\n"
                        .formatted(
                            usage(argument).replace("|", "\\|"),
                            text(argument.description()),
                            argument.isOption() && argument.required() && argument.group() == null
                                ? " Required."
                                : ""))
            .collect(Collectors.joining());
    if (!rows.isEmpty()) {
      page.append("\n| argument | meaning |\n|---|---|\n").append(rows);
    }
  }

  private static String usage(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      String names = String.join(", ", option.names());
      if (option.negatable()) {
        names = names.replace("--", "--[no-]");
      }
      return option.arity().max() == 0 ? names : names + " " + option.paramLabel();
    }
    String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
    return argument.required() ? label : "[" + label + "]";
  }

  /// Converts plain text to one line of escaped Markdown.
  private static String text(String... lines) {
    return String.join(" ", lines)
        .replace("%n", " ")
        .replace("%%", "%")
        .replaceAll("\\s+", " ")
        .replaceAll("[|<*$\\[]", "\\\\$0")
        .strip();
  }

  private static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replace(' ', '-');
  }
}
