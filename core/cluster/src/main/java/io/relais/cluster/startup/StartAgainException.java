package io.relais.cluster.startup;

import java.io.IOException;

/// Signals that the node must restart its startup procedure, with a new inspection of its data
/// directory.
public final class StartAgainException extends IOException {
  private static final long serialVersionUID = 1;

  StartAgainException(String reason) {
    super(reason);
  }
}
