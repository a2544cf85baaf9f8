package io.relais.cli.text;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.UsageMessageSpec;

/// Makes the help of a command list its subcommands under several headings.
public final class CommandGroups {
  private CommandGroups() {}

  /// @param commands the names of the subcommands, in the order in which the help lists them
  public record Group(String heading, List<String> commands) {}

  public static void apply(CommandLine command, List<Group> groups) {
    var sections = command.getHelpSectionMap();
    sections.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> render(help, groups));
  }

  /// All groups have the same column widths. Aliases are left to the help of each subcommand.
  private static String render(Help help, List<Group> groups) {
    Map<String, String> descriptions = new HashMap<>();
    for (Help subcommand : help.subcommands().values()) {
      UsageMessageSpec usage = subcommand.commandSpec().usageMessage();
      descriptions.put(
          subcommand.commandSpec().name(),
          usage.header().length > 0 ? usage.header()[0] : usage.description()[0]);
    }
    int nameWidth = descriptions.keySet().stream().mapToInt(String::length).max().orElse(0) + 2;
    int textWidth = help.commandSpec().usageMessage().width() - nameWidth;
    var text = new StringBuilder();
    for (Group group : groups) {
      TextTable table =
          TextTable.forColumns(
              help.colorScheme(),
              new Column(nameWidth, 2, Column.Overflow.SPAN),
              new Column(textWidth, 2, Column.Overflow.WRAP));
      table.indentWrappedLines = 0;
      group.commands().stream()
          .filter(descriptions::containsKey)
          .forEach(name -> table.addRowValues(name, descriptions.get(name)));
      text.append("%n%s:%n".formatted(group.heading())).append(table);
    }
    return text.toString();
  }
}
