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

/// Brings the limits of the store, which are the same on all nodes, in line with their
/// configurations. A limit changes when all members run and want the same value. So a single file
/// that is wrong changes nothing.
///
/// Owner: any thread. Only one thread calls [#step].
final class SharedLimits {
  private static final Logger LOG = LoggerFactory.getLogger(SharedLimits.class);
  private static final Duration START_MAX = Duration.ofSeconds(5);
  private static final Duration START_POLL_INTERVAL = Duration.ofMillis(100);

  private final Clock clock;
  private final KnownMembers members;
  private final PeerView peers;
  private final State state;
  private final Lane lane;
  private final BooleanSupplier leads;
  private final LongConsumer pause;
  private volatile boolean mayChange; // the node has begun, and no change is in flight
  private volatile @Nullable StoreLimits wanted;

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

  /// What the configuration of this node says; null: it is not known yet.
  @Nullable StoreLimits wanted() {
    return wanted;
  }

  void want(StoreLimits limits) {
    wanted = limits;
  }

  /// Called before this node has clients. If the others start too, it waits for what they want.
  ///
  /// @return the limits that should hold now
  StoreLimits begin(StoreLimits localLimits) {
    want(localLimits);
    StoreLimits first = state.hasLimits() ? state.limits() : localLimits;
    long start = clock.nanos();
    while (!first.equals(localLimits) && isComplete(peers.present())) {
      Map<String, Presence> others = peers.presentNow();
      if (others.values().stream()
              .noneMatch(presence -> presence.requests() > 0 && presence.limits() == null)
          || clock.nanos() - start > START_MAX.toNanos()) {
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
    StoreLimits localLimits = wanted;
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

  /// Call this from time to time. On the leader, it stores the limits that all nodes want.
  void step() {
    if (!mayChange || !leads.getAsBoolean() || agreed(peers.present()).equals(state.limits())) {
      return;
    }
    // Asks again, because older answers would undo what the API has just set.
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
