package io.relais.cli.text;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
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

  private static String render(Help help, List<Group> groups) {
    var text = new StringBuilder();
    for (Group group : groups) {
      Map<String, Help> members = new LinkedHashMap<>();
      for (String name : group.commands()) {
        help.subcommands().values().stream()
            .filter(subcommand -> subcommand.commandSpec().name().equals(name))
            .forEach(subcommand -> members.put(name, subcommand));
      }
      if (!members.isEmpty()) {
        text.append("%n%s:%n".formatted(group.heading())).append(help.commandList(members));
      }
    }
    return text.toString();
  }
}
