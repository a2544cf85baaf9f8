package io.relais.cluster.health;

import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.membership.Majority;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.membership.NodeRemovedException;
import io.relais.cluster.peer.Presence;
import io.relais.runtime.Clock;
import io.relais.storage.table.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides when this node must stop to protect its cluster. The node stops if it:
///
/// - is a clone, that is, a second process with the identity of a running member,
/// - has applied a different log than the majority,
/// - was removed from the cluster,
/// - has a log that has closed itself, or
/// - has a damaged store that can be repaired from the other nodes.
///
/// Owner: the thread that starts the node, and afterwards the `relais-health` thread.
public final class HealthMonitor {
  /// How long the node keeps running after it has decided to stop, so that the other nodes learn
  /// the reason. A removed node may also have to respond to the request that removed it.
  static final Duration REMOVAL_GRACE_PERIOD = Duration.ofMillis(1_200);

  /// How long the node waits before it stops because its log has closed. The log also closes when
  /// the node is removed or gives up its vote, so the node first needs time to learn whether that
  /// was the cause.
  static final Duration CLOSED_LOG_GRACE_PERIOD = Duration.ofSeconds(5);

  private final Path data;
  private final KnownMembers members;
  private final Clock clock;
  private @Nullable IOException reason;
  private long reasonNanos;
  private @Nullable String closeReason;
  private long closedNanos;

  public HealthMonitor(Path data, KnownMembers members, Clock clock) {
    this.data = data;
    this.members = members;
    this.clock = clock;
  }

  /// Whether the node will stop shortly, and therefore must not continue starting up.
  public boolean isStopping() {
    return reason != null;
  }

  /// Records whether the log has closed itself.
  ///
  /// @param closedBecause the reason why the log has closed, or null if it is open
  public void onLog(@Nullable String closedBecause) {
    if (closeReason == null) {
      closedNanos = clock.nanos();
    }
    closeReason = closedBecause;
  }

  /// Checks whether this node must stop.
  ///
  /// @param voters the nodes that are currently Raft voters
  /// @param original the address of another running process with this node's identity if this node
  ///   is the duplicate, otherwise null
  /// @param damage the known damage to this node's store, or null if there is none
  /// @throws IOException if the node must stop now. The message gives the reason
  public void step(
      Presence self,
      Majority cluster,
      Set<String> voters,
      @Nullable String original,
      @Nullable StoreException damage)
      throws IOException {
    IOException found = reason;
    if (found == null) {
      reason = findReason(self, cluster, voters, original, damage);
      reasonNanos = clock.nanos();
    } else if (clock.nanos() - reasonNanos >= REMOVAL_GRACE_PERIOD.toNanos()) {
      throw found;
    }
  }

  private @Nullable IOException findReason(
      Presence self,
      Majority cluster,
      Set<String> voters,
      @Nullable String original,
      @Nullable StoreException damage)
      throws IOException {
    if (members.isRemoved()) {
      return new NodeRemovedException(data);
    }
    if (original != null) {
      // Record on disk that this process is a duplicate of another node. Otherwise, a supervisor
      // would keep restarting it, and it would join as soon as the real node is down.
      members.enter(Membership.Phase.CLONE);
      return new IOException(
          "The node '%s' is still running at %s. %s"
              .formatted(self.node(), original, Membership.cloneAdvice(data)));
    }
    List<String> contradicting = cluster.contradicting(self);
    if (!contradicting.isEmpty()) {
      return new IOException(
          "This node has applied log entries that %s do not have, which can happen after restoring snapshots taken at different times. Its data directory %s is kept. To continue with their data, move that directory away and start this node again. To continue with this node's data and lose what they have stored since, stop all nodes, run `relais cluster recover` here, and move their data directories away"
              .formatted(String.join(" and ", contradicting), data.toAbsolutePath().normalize()));
    }
    if (damage != null && cluster.canRepair(self.node(), voters)) {
      return new IOException(members.onDamage(damage));
    }
    if (closeReason != null && clock.nanos() - closedNanos >= CLOSED_LOG_GRACE_PERIOD.toNanos()) {
      return new IOException(closeReason);
    }
    return null;
  }
}
