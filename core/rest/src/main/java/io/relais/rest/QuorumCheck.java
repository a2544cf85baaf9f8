package io.relais.rest;

import io.relais.cluster.Store;
import io.relais.runtime.problem.ApiException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// Rejects changes while this node has no quorum. Otherwise, the changes would wait, and take
/// effect long after the caller has given up.
public final class QuorumCheck {
  /// How long to wait for a quorum. A leader election usually takes less time.
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long POLL_INTERVAL_MILLIS = 20;

  private QuorumCheck() {}

  /// Waits briefly for a quorum.
  ///
  /// @throws ApiException if there is still no quorum
  public static void require(Store store) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (!store.hasQuorum()) {
      if (System.nanoTime() - startNanos > WAIT_NANOS) {
        throw ApiException.noQuorum(
            "Nothing was changed, because the node '%s' cannot reach %s"
                .formatted(store.node(), Objects.requireNonNull(store.cluster()).missing()));
      }
      TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
    }
  }
}
