package io.relais.cluster.peer;

import io.relais.storage.ClusterFormats;
import java.io.IOException;

/// Thrown if this node and another node use incompatible versions of the data format.
final class IncompatibleNodeException extends IOException {
  private static final long serialVersionUID = 1;

  private IncompatibleNodeException(String message) {
    super(message);
  }

  /// @param node the name or address of the other node
  static void check(String node, ClusterFormats other, ClusterFormats local)
      throws IncompatibleNodeException {
    if (!local.worksWith(other)) {
      throw new IncompatibleNodeException(
          "The node '%s' runs an incompatible version of Relais. It %s. This node %s. Go back to the version that the cluster runs, then upgrade all nodes one version at a time"
              .formatted(node, other, local));
    }
  }
}
