package io.relais.manager.deployment;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.relais.manager.group.Group;
import io.relais.manager.group.Instance;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Steps;
import io.relais.manager.release.Release;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Updates `cluster.members` on the hosts after a node was removed, without a restart. Otherwise, a
/// node that has to form the cluster again, as after a restore, would wait for the removed node.
///
/// @param versions the versions of the broker's definition that the hosts may be running. Each host
///   is updated from the version that it runs, because the current definition file may have edits
///   that a removal must not deploy
public record MemberLists(List<Group> versions, Secrets secrets, Steps steps) {
  /// Removes an instance from the configuration of the other instances. Warns about each instance
  /// that cannot be updated.
  ///
  /// @param reached the instances in `all` whose hosts have responded to [Installation#survey]
  public void remove(String removed, List<Installation> all, List<Installation> reached)
      throws IOException {
    Map<Installation, Release> releases = new LinkedHashMap<>();
    for (Installation node : all) {
      if (node.name().equals(removed)
          || (reached.contains(node) && !node.lastSurvey().clustered())) {
        continue;
      }
      Release release = reached.contains(node) ? currentReleaseWithout(removed, node) : null;
      if (release == null) {
        steps.dialog.report(
            "warning: the configuration of %s may still list %s; run `relais manager apply` to update it"
                .formatted(node.name(), removed));
      } else if (!node.lastSurvey().stamps().contains(release.stamp())) {
        releases.put(node, release);
      }
    }
    List<Installation> outdated = List.copyOf(releases.keySet());
    if (!outdated.isEmpty()) {
      steps.step(
          "remove %s from the configuration of %s"
              .formatted(removed, outdated.stream().map(Installation::name).collect(joining(", "))),
          () -> steps.each(outdated, node -> node.configure(requireNonNull(releases.get(node)))));
    }
  }

  /// Returns the package and configuration that the node is running, but without `removed` in
  /// `cluster.members`.
  ///
  /// @return null if what the node runs matches none of the broker definitions in `versions`
  private @Nullable Release currentReleaseWithout(String removed, Installation node)
      throws IOException {
    for (Group group : versions) {
      for (Instance instance : group.instances()) {
        if (instance.name().equals(node.name()) && group.packageId() != null) {
          Release release =
              Release.of(group.without(removed), instance, node.base, node.data, true, secrets);
          if (release.id().equals(node.lastSurvey().current())) {
            return release;
          }
        }
      }
    }
    return null;
  }
}
