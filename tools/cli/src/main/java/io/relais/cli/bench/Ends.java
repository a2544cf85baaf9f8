package io.relais.cli.bench;

import org.jspecify.annotations.Nullable;

/// Counts a closed or failed connection in the same way for all kinds of clients.
final class Ends {
  private Ends() {}

  static void count(Tally tally, boolean wasUp, @Nullable String cause) {
    if (wasUp) {
      tally.closed.increment();
    }
    if (cause == null) {
      return;
    }
    (wasUp ? tally.connectionsLost : tally.connectionsFailed).increment();
    tally.error(cause);
  }
}
