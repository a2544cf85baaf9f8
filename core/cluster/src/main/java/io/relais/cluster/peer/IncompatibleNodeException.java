package io.relais.cluster.peer;

import io.relais.storage.ClusterFormats;
import java.io.IOException;

/// Thrown if this node and another node use incompatible versions of the data format, or if the
/// other node is older than the previous release.
final class IncompatibleNodeException extends IOException {
  private static final long serialVersionUID = 1;
  private static final String PREVIOUS_RELEASE = "1.4.0";
  private static final int PREVIOUS_RELEASE_FORMAT = ClusterFormats.EIGHTH;

  private IncompatibleNodeException(String message) {
    super(message);
  }

  /// @param node the name or address of the other node
  static void check(String node, ClusterFormats other, ClusterFormats local)
      throws IncompatibleNodeException {
    if (other.newest() < PREVIOUS_RELEASE_FORMAT) {
      throw new IncompatibleNodeException(
          "The node '%s' runs an incompatible version of Relais, older than %s. Upgrade all nodes to %2$s first, one version at a time. Or stop all nodes, and start them all with this version"
              .formatted(node, PREVIOUS_RELEASE));
    }
    if (!local.worksWith(other)) {
      throw new IncompatibleNodeException(
          "The node '%s' runs an incompatible version of Relais. It %s. This node %s. Go back to the version that the cluster runs, then upgrade all nodes one version at a time"
              .formatted(node, other, local));
    }
  }
}
