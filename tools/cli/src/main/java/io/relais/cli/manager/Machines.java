package io.relais.cli.manager;

import io.relais.manager.group.Group;
import io.relais.manager.group.InvalidInputException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that specify the broker nodes to create, either as a count or as a list of hosts.
final class Machines {
  @Option(
      names = "--instances",
      paramLabel = "N",
      description = "Number of processes on this machine, or of machines in a cloud (default: 1).")
  @Nullable Integer instances;

  @Option(
      names = {"--host", "--hosts"},
      split = ",",
      paramLabel = "[USER@]HOST",
      description = "A machine, as you would give it to ssh. Repeatable.")
  List<String> hosts = List.of();

  /// Returns how many instances to create on this machine or in a cloud, or 0 if the user has
  /// listed hosts instead.
  int count() {
    if (instances != null && (instances < 1 || instances > Group.INSTANCES_MAX)) {
      throw new InvalidInputException("--instances must be 1 to " + Group.INSTANCES_MAX);
    }
    if (instances != null && !hosts.isEmpty() && instances != hosts.size()) {
      throw new InvalidInputException("each host gets one instance, so leave out --instances");
    }
    return hosts.isEmpty() ? Objects.requireNonNullElse(instances, 1) : 0;
  }
}
