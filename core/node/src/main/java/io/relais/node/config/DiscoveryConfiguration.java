package io.relais.node.config;

import io.relais.broker.settings.HostPort;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.util.List;
import java.util.stream.IntStream;

/// Settings for finding the nodes of a cluster through a DNS name, such as the name of a
/// StatefulSet's headless service in Kubernetes.
public record DiscoveryConfiguration(
    @Key(
            value =
                "DNS name that resolves to the addresses of all nodes, followed by the cluster port:"
                    + " `relais.default.svc.cluster.local:7883`. Each node is reached at its `node.id`"
                    + " followed by this name.",
            setBy = SetBy.FILE)
        HostPort dns,
    @Key(
            value =
                "Number of nodes that form the initial cluster. These are the nodes whose `node.id` ends"
                    + " in `-0`, `-1` and so on. Add more nodes with `relais ctl cluster add`. 1 to 15.",
            defaultValue = "3",
            setBy = SetBy.FILE)
        int nodes) {
  private static final int NODES_MAX = 15;

  public DiscoveryConfiguration {
    Violations violations = new Violations();
    violations.require(
        nodes >= 1 && nodes <= NODES_MAX,
        "nodes",
        "is %d; use 1 to %d".formatted(nodes, NODES_MAX));
    violations.throwIfAny();
  }

  static boolean isNumbered(String node) {
    return node.matches(".+-(0|[1-9]\\d*)");
  }

  /// Returns the names of the nodes that create the cluster. For example, if `node` is `relais-4`
  /// and `nodes` is 3, they are `relais-0`, `relais-1` and `relais-2`.
  public List<String> founders(String node) {
    String stem = node.substring(0, node.lastIndexOf('-') + 1);
    return IntStream.range(0, nodes).mapToObj(number -> stem + number).toList();
  }
}
