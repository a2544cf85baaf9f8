package io.relais.systemtests.clients;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A TCP load balancer that sends each new connection to the node with the fewest connections. It
/// has no health check. The test tells it when the set of nodes changes, so that no result depends
/// on a race.
///
/// Each client gets its own port, which shows how often that client has tried to connect.
///
/// Owner: the test's thread. The threads that accept connections choose nodes under this object's
/// lock.
final class LoadBalancer implements AutoCloseable {
  private final List<Cable> cables = new ArrayList<>();
  private final Map<Cable, Listeners> assignments = new HashMap<>();
  private List<Listeners> nodes;

  LoadBalancer(Listeners firstNode) {
    nodes = List.of(firstNode);
  }

  /// @return the port that the new client must connect to
  int addClient(Transport transport) {
    var cable = new Cable(self -> chooseNode(self).port(transport));
    cables.add(cable);
    return cable.port();
  }

  /// Sends later connections to these nodes. Existing connections stay.
  synchronized void sendTo(List<Listeners> others) {
    nodes = others;
  }

  private synchronized Listeners chooseNode(Cable cable) {
    assignments.remove(cable);
    Listeners node =
        Collections.min(
            nodes,
            Comparator.comparingInt(
                candidate -> Collections.frequency(assignments.values(), candidate)));
    assignments.put(cable, node);
    return node;
  }

  /// Whether every client has made at least one attempt after its first connection.
  boolean hasEveryClientRetried() {
    return cables.stream().allMatch(cable -> cable.connections() > 1);
  }

  @Override
  public void close() {
    cables.forEach(Cable::close);
  }
}
