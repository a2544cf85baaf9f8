package io.relais.cluster;

import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Presence;
import io.relais.runtime.Clock;
import io.relais.storage.Command;
import io.relais.storage.State;
import io.relais.storage.StoreLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the store's limits, which are the same on all nodes, in line with the nodes'
/// configurations. A limit changes only when all members are running and have the same value
/// configured, so a mistake in a single configuration file changes nothing.
///
/// Owner: any thread. Only one thread calls [#step].
final class SharedLimits {
  private static final Logger LOG = LoggerFactory.getLogger(SharedLimits.class);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration START_POLL_INTERVAL = Duration.ofMillis(100);

  private final Clock clock;
  private final KnownMembers members;
  private final PeerView peers;
  private final State state;
  private final Lane lane;
  private final BooleanSupplier leads;
  private final LongConsumer pause;
  // true once `begin` has finished, except while a change of the limits is being stored
  private volatile boolean mayChange;
  private volatile @Nullable StoreLimits desired;

  SharedLimits(
      KnownMembers members,
      PeerView peers,
      State state,
      Lane lane,
      BooleanSupplier leads,
      Clock clock,
      LongConsumer pause) {
    this.pause = pause;
    this.clock = clock;
    this.members = members;
    this.peers = peers;
    this.state = state;
    this.lane = lane;
    this.leads = leads;
  }

  /// Returns the limits in this node's configuration, or null if they are not known yet.
  @Nullable StoreLimits desiredLimits() {
    return desired;
  }

  void setDesiredLimits(StoreLimits limits) {
    desired = limits;
  }

  /// Determines the initial limits. Called before this node has clients. If the other nodes are
  /// also starting, waits for them to report their configured limits.
  ///
  /// @return the limits that should apply now
  StoreLimits begin(StoreLimits localLimits) {
    setDesiredLimits(localLimits);
    StoreLimits first = state.hasLimits() ? state.limits() : localLimits;
    long start = clock.nanos();
    while (!first.equals(localLimits) && isComplete(peers.present())) {
      Map<String, Presence> others = peers.presentNow();
      if (others.values().stream()
              .noneMatch(presence -> presence.requests() > 0 && presence.limits() == null)
          || clock.nanos() - start > START_TIMEOUT.toNanos()) {
        first = agreed(others);
        break;
      }
      pause.accept(START_POLL_INTERVAL.toNanos());
    }
    mayChange = true;
    return first;
  }

  private boolean isComplete(Map<String, Presence> others) {
    return others.size() + 1 >= members.roster().names().size();
  }

  private StoreLimits agreed(Map<String, Presence> others) {
    List<StoreLimits> all = new ArrayList<>();
    StoreLimits localLimits = desired;
    for (Presence other : others.values()) {
      if (other.limits() != null) {
        all.add(other.limits());
      }
    }
    if (localLimits == null || all.size() < others.size() || !isComplete(others)) {
      return state.limits();
    }
    all.add(localLimits);
    return state.limits().withAgreed(all);
  }

  /// On the leader, stores the limits that all nodes have configured. Call this periodically.
  void step() {
    if (!mayChange || !leads.getAsBoolean() || agreed(peers.present()).equals(state.limits())) {
      return;
    }
    // Query the nodes again. Their cached responses may still contain the old limits, and storing
    // those would undo a change that was just made through the API.
    StoreLimits limits = agreed(peers.presentNow());
    if (!limits.equals(state.limits())) {
      mayChange = false;
      lane.submit(new Command.SetLimits(limits), unused -> onChanged());
      lane.flush();
    }
  }

  private void onChanged() {
    LOG.info("The store now uses the limits that are configured on all nodes");
    mayChange = true;
  }
}
