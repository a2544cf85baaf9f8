package io.relais.node;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Interrupts the thread that starts a node if the store fails, because the remaining steps would
/// wait for that store.
///
/// Owner: the thread that starts the node. Any thread may call [#onFailure].
final class StartInterrupter {
  private final Thread starter = Thread.currentThread();
  private boolean hasEnded;
  private @Nullable Throwable failure;

  synchronized void onFailure(Throwable cause) {
    if (!hasEnded && failure == null) {
      failure = cause;
      starter.interrupt();
    }
  }

  /// Call this when startup has succeeded, or before cleaning up after a failed startup.
  ///
  /// @throws IOException if the store has failed. The thread's interrupt status is then cleared
  synchronized void end() throws IOException {
    hasEnded = true;
    if (failure != null) {
      var unused = Thread.interrupted();
      throw new IOException(
          "The node has failed during its start: " + failure.getMessage(), failure);
    }
  }
}
