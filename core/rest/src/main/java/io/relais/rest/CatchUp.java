package io.relais.rest;

import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.cluster.ordering.ClusterView;
import io.relais.runtime.Clock;
import java.util.concurrent.TimeUnit;

/// Waits until the other nodes have applied the changes that this node has stored.
///
/// Owner: any thread that may block.
public final class CatchUp {
  private static final long POLL_INTERVAL_MILLIS = 2;

  private final Administration broker;
  private final Clock clock;
  private final NodeRpc.Question<Long, Boolean> applied;

  public CatchUp(Administration broker, NodeRpc rpc, Clock clock) {
    this.broker = broker;
    this.clock = clock;
    applied = rpc.define("applied", Long.class, Boolean.class, this::awaitApplied);
  }

  /// Waits until the other nodes have applied the changes that are committed so far. Behind a load
  /// balancer, the caller's next request may go to another node, which must already know a newly
  /// created token or user. The wait ends after a short timeout, so a slow node may get the change
  /// later.
  public void awaitOthers() {
    ClusterView cluster = broker.store().cluster();
    if (cluster != null && cluster.hasQuorum()) {
      var unused = applied.askOthers(cluster.committed(), NodeRpc.SHORT_TIMEOUT);
    }
  }

  private boolean awaitApplied(long index) throws InterruptedException {
    long startNanos = clock.nanos();
    for (ClusterView now; (now = broker.store().cluster()) != null && now.applied() < index; ) {
      if (clock.nanos() - startNanos > NodeRpc.SHORT_TIMEOUT.toNanos()) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
    }
    // The applier may still be working on the last log entry, so wait until that
    // thread has run an empty task. Passing the index `loops()` to `reach` selects the applier
    // instead of an event loop.
    var unused = BrokerAnswers.await(broker.measurements().reach(broker.measurements().loops()));
    return true;
  }
}
