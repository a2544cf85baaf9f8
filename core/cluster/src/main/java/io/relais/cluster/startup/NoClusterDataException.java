package io.relais.cluster.startup;

import java.io.IOException;

/// A node has nothing that [Recovery] could recover.
public final class NoClusterDataException extends IOException {
  private static final long serialVersionUID = 1;

  NoClusterDataException(String node) {
    super(
        "The node '%s' has no cluster data. Run this on a node that still has its disk"
            .formatted(node));
  }
}
