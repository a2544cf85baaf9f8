package io.relais.manager.deployment;

import static java.util.stream.Collectors.joining;

import io.relais.manager.group.Group;
import io.relais.manager.group.Instance;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// The nodes of a managed broker before a restore or a recovery, divided by whether their hosts
/// respond.
///
/// @param reached the nodes whose hosts could be inspected
/// @param lost the other nodes
/// @param problems for each lost host, the reason why it could not be inspected
public record Survivors(
    List<Installation> reached, List<Installation> lost, List<String> problems) {
  private static final Duration ELECTION_MAX = Duration.ofSeconds(20);

  /// Whether the cluster is operational. Waits for a leader election if a majority of the nodes is
  /// running.
  public boolean haveMajority(Steps steps) throws IOException {
    List<Installation> running =
        reached.stream().filter(node -> node.lastSurvey().isRunning()).toList();
    boolean mayElect = 2 * running.size() > reached.size() + lost.size();
    return steps.await(
        mayElect ? ELECTION_MAX : Duration.ZERO, () -> Fleet.firstUp(running) != null);
  }

  /// Fails if starting the stopped nodes would restore the majority. A recovery can lose data and
  /// replaces the CA, so it is only for nodes that cannot start.
  public void requireNoStartWouldHelp() throws IOException {
    List<Installation> intact =
        reached.stream()
            .filter(node -> node.lastSurvey().joined())
            .filter(node -> !node.lastSurvey().process().equals("failed"))
            .toList();
    List<Installation> stopped =
        intact.stream().filter(node -> !node.lastSurvey().isRunning()).toList();
    if (!stopped.isEmpty() && 2 * intact.size() > reached.size() + lost.size()) {
      throw new WrongCommandException(
          "Enough instances still have their data, so run `relais manager start %s` instead. If that does not help, add --force"
              .formatted(names(stopped, " ")));
    }
  }

  /// Fails if one of these hosts, which are to replace lost ones, does not respond.
  public void requireReached(List<String> newHosts) throws IOException {
    List<Installation> missing =
        lost.stream().filter(node -> isNamed(node.instance, newHosts)).toList();
    if (!missing.isEmpty()) {
      throw new WrongCommandException(
          problems.stream()
                  .filter(
                      line ->
                          missing.stream().anyMatch(node -> line.startsWith(node.name() + ": ")))
                  .collect(joining("\n"))
              + "\nEach host in --hosts must respond. Nothing was changed.");
    }
  }

  /// Requires the user to have declared exactly the unreachable hosts as permanently lost.
  ///
  /// @param named the instances declared lost, each given by its name, host or address
  /// @param lostBefore instances that were declared lost earlier. They may be named again, so that
  ///   an interrupted command can be repeated
  public void requireNamed(List<String> named, List<Instance> lostBefore) throws IOException {
    List<Installation> all = Stream.concat(reached.stream(), lost.stream()).toList();
    for (String word : named) {
      Group.require(
          Stream.concat(all.stream().map(node -> node.instance), lostBefore.stream())
              .anyMatch(instance -> isNamed(instance, List.of(word))),
          "the group has no instance '%s', so leave it out of --lost; it has %s"
              .formatted(word, names(all, ", ")));
    }
    if (reached.isEmpty()) {
      throw new WrongCommandException(
          String.join("\n", problems)
              + "\nNo host responds. If the problems above can be fixed, run this command again then. If all hosts are lost, restore a backup onto new hosts, which keeps the settings and the CA of the devices: `relais manager restore FILE --lost %s --hosts HOSTS`. In a cloud, first create new machines with `relais manager apply`"
                  .formatted(names(lost, ",")));
    }
    if (!lost.stream().allMatch(node -> isNamed(node.instance, named))) {
      throw new WrongCommandException(
          String.join("\n", problems)
              + "\nIf you can make these hosts reachable again, do that first, because they may have the newest data."
              + " If they are lost for good, add --lost "
              + names(lost, ","));
    }
    List<Installation> alive =
        reached.stream().filter(node -> isNamed(node.instance, named)).toList();
    if (!alive.isEmpty()) {
      throw new WrongCommandException(
          "The host of %s responds, so it is not lost; leave it out of --lost"
              .formatted(names(alive, " and of ")));
    }
  }

  static boolean isNamed(Instance instance, List<String> words) {
    return words.stream()
        .anyMatch(
            word ->
                word.equals(instance.name())
                    || word.equals(instance.host())
                    || (word.equals(instance.address()) && !word.isEmpty()));
  }

  static String names(List<Installation> nodes, String separator) {
    return nodes.stream().map(Installation::name).collect(joining(separator));
  }

  /// Fails if the cluster port of a lost node accepts connections. A host that refuses SSH can
  /// still be running its node, which may even be part of a majority.
  public void requireLostNodesDown() throws IOException {
    for (Installation target : lost) {
      for (Installation source : reached) {
        if (!target.instance.address().isEmpty() && source.tryClusterPort(target).equals("yes")) {
          throw new IOException(
              "%s still accepts connections at %s, so its node may be serving clients. Repair SSH to its host, or switch that host off. If another program has this address now, add --force"
                  .formatted(target.name(), target.instance.peer()));
        }
      }
    }
  }

  public Group withoutLost(Group group) {
    Group rest = group;
    for (Installation node : lost) {
      rest = rest.without(node.name());
    }
    return rest;
  }

  public List<Instance> lostInstances() {
    return lost.stream().map(node -> node.instance).toList();
  }

  /// Returns a warning about the hosts of lost instances, or an empty list if no instance is lost.
  public static List<String> warning(List<Instance> lost) {
    return lost.isEmpty()
        ? List.of()
        : List.of(
            "warning: if the hosts of %s came back, they could serve old data to devices. Keep them switched off, or reinstall them"
                .formatted(
                    lost.stream()
                        .map(Instance::name)
                        .collect(joining(lost.size() > 2 ? ", " : " and "))));
  }
}
