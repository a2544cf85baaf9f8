package io.relais.manager.installation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// A cluster port that is blocked, for example by a firewall: `target` listens on the port, but the
/// hosts of `sources` cannot connect to it.
public record BlockedPort(Installation target, List<Installation> sources) {
  /// Tests the connections between all hosts, and returns the blocked ports.
  public static List<BlockedPort> findAmong(List<Installation> all, Steps steps)
      throws IOException {
    List<BlockedPort> found = new ArrayList<>();
    for (Installation target : all) {
      if (!target.query("listens", "" + target.instance.ports().cluster()).equals("yes")) {
        continue;
      }
      Set<Installation> failed = ConcurrentHashMap.newKeySet();
      steps.each(
          all,
          source -> {
            if (source != target && !source.reaches(target)) {
              failed.add(source);
            }
          });
      if (!failed.isEmpty()) {
        found.add(new BlockedPort(target, all.stream().filter(failed::contains).toList()));
      }
    }
    return found;
  }

  /// Whether the blocked connection involves a node that has not joined the cluster yet. A node can
  /// join only if it can reach all other nodes, whereas existing members may keep working if one
  /// connection between them is blocked.
  public boolean affectsNewNode() {
    return !target.lastSurvey().joined()
        || sources.stream().anyMatch(source -> !source.lastSurvey().joined());
  }

  public static IOException failure(List<BlockedPort> ports) {
    return new IOException(
        ports.stream().map(BlockedPort::sentence).collect(Collectors.joining(" "))
            + " Check that the instances can reach each other at these addresses, and open the port in"
            + " their firewalls");
  }

  private String sentence() {
    return "%s cannot connect to %s at %s."
        .formatted(
            sources.stream().map(Installation::name).collect(Collectors.joining(", ")),
            target.name(),
            target.instance.peer());
  }
}
