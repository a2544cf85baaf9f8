package io.relais.cluster.membership;

import java.io.IOException;
import java.nio.file.Path;

/// This node must stop, or cannot start, because an operator has removed it from its cluster.
public final class NodeRemovedException extends IOException {
  private static final long serialVersionUID = 1;

  public NodeRemovedException(Path data) {
    super(
        "This node was removed from its cluster. To use it again, move its data directory %s away and add it with `relais ctl cluster add`"
            .formatted(data.toAbsolutePath().normalize()));
  }
}
