package io.relais.cli.manager;

import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.InvalidInputException;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that all manager commands share.
final class GroupOption {
  @Option(
      names = {"-g", "--group"},
      paramLabel = "GROUP",
      description =
          "Name of the group. Optional if there is only one group, except for create and destroy.")
  @Nullable String name;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not prompt.")
  boolean yes;

  GroupFiles files() throws IOException {
    Home home = Home.of(System.getenv());
    if (name != null) {
      return new GroupFiles(home, name);
    }
    List<GroupFiles> all = home.groups();
    if (all.size() != 1) {
      throw new InvalidInputException(
          all.isEmpty()
              ? "there is no group yet; create one with `relais manager create`"
              : "choose a group with --group: "
                  + all.stream().map(GroupFiles::name).collect(Collectors.joining(", ")));
    }
    return all.getFirst();
  }
}
