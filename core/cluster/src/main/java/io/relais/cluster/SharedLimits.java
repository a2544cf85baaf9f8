package io.relais.cluster;

import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.ordering.Lane;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Presence;
import io.relais.runtime.Clock;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.InheritedBytes;
import io.relais.storage.State;
import io.relais.storage.StoreLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the store's limits, which are the same on all nodes, in line with the nodes'
/// configurations. A limit changes only when all members are running and have the same value
/// configured, so a mistake in a single configuration file changes nothing. The exception is that
/// queues stop dropping messages without waiting for all members, see [#keepsQueueLimits].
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
  private volatile boolean isUpgrading;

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

  /// Returns the limits in this node's configuration, or null if they are not known yet. During an
  /// upgrade, they include a raised `limits.store-bytes`, which a leader of the previous release
  /// would otherwise lower again.
  @Nullable StoreLimits desiredLimits() {
    StoreLimits configured = desired;
    return configured == null || !isUpgrading
        ? configured
        : configured.withTotalBytes(
            totalBytesDuringUpgrade(
                configured.totalBytes(), state.limits().totalBytes(), state.sizes().heldBytes()));
  }

  /// Commands know the [InheritedBytes] only from the first [Command.SetDiskCapacity] on. Until
  /// then, the stored limit itself is raised, once.
  static long totalBytesDuringUpgrade(long configuredBytes, long storedBytes, long heldBytes) {
    return storedBytes > configuredBytes
        ? storedBytes
        : InheritedBytes.raisedLimit(configuredBytes, heldBytes);
  }

  private void noteUpgrade() {
    isUpgrading =
        state.hasLimits()
            && (members.roster().format() < ClusterFormats.NINTH
                || isUpgrading && state.diskCapacityBytes() == Long.MAX_VALUE);
  }

  void setDesiredLimits(StoreLimits limits) {
    desired = limits;
  }

  /// Determines the initial limits. Called before this node has clients. If the other nodes are
  /// also starting, waits for them to report their configured limits.
  ///
  /// @return the limits that should apply now
  StoreLimits begin(StoreLimits localLimits) {
    noteUpgrade();
    setDesiredLimits(localLimits);
    StoreLimits first = state.hasLimits() ? state.limits() : localLimits;
    long start = clock.nanos();
    while (!first.equals(desiredLimits()) && isComplete(peers.present())) {
      Map<String, Presence> others = peers.presentNow();
      if (others.values().stream().noneMatch(presence -> presence.limits() == null)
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

  /// Returns the stored limits, without those of the queues if no running node asks for them, and
  /// with room for inherited data during an upgrade.
  private StoreLimits current(Map<String, Presence> others) {
    StoreLimits stored = state.limits();
    StoreLimits localLimits = desiredLimits();
    if (isUpgrading && localLimits != null && state.sizes().heldBytes() > stored.totalBytes() / 2) {
      stored = stored.withTotalBytes(Math.max(stored.totalBytes(), localLimits.totalBytes()));
    }
    boolean isAlone = others.isEmpty() && !isComplete(others);
    return localLimits == null || isAlone || keepsQueueLimits(localLimits, others.values())
        ? stored
        : stored.withoutQueueLimits();
  }

  /// Whether a running node asks for limits on queues, or may still do so. Up to 1.4.0, nodes
  /// report `drop-oldest` even if nobody has configured it, so that does not count. Otherwise, a
  /// cluster would drop messages until its last node is upgraded.
  static boolean keepsQueueLimits(StoreLimits localLimits, Collection<Presence> others) {
    return localLimits.hasQueueLimits() || others.stream().anyMatch(SharedLimits::wantsQueueLimits);
  }

  private static boolean wantsQueueLimits(Presence other) {
    StoreLimits limits = other.limits();
    return limits == null
        || limits.hasQueueLimits()
            && (limits.rejectWhenFull() || other.newestFormat() >= ClusterFormats.NINTH);
  }

  private StoreLimits agreed(Map<String, Presence> others) {
    List<StoreLimits> all = new ArrayList<>();
    StoreLimits localLimits = desiredLimits();
    for (Presence other : others.values()) {
      if (other.limits() != null) {
        all.add(other.limits());
      }
    }
    if (localLimits == null || all.size() < others.size() || !isComplete(others)) {
      return current(others);
    }
    all.add(localLimits);
    return current(others).withAgreed(all);
  }

  /// The leader stores the limits that all nodes have configured. Any node can lift the limits of
  /// the queues, because the leader may run an earlier release.
  private StoreLimits next(Map<String, Presence> others) {
    return leads.getAsBoolean() ? agreed(others) : current(others);
  }

  /// Stores the limits if they must change. Call this periodically.
  void step() {
    noteUpgrade();
    if (!mayChange || next(peers.present()).equals(state.limits())) {
      return;
    }
    // Query the nodes again. Their cached responses may still contain the old limits, and storing
    // those would undo a change that was just made through the API.
    StoreLimits limits = next(peers.presentNow());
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
