package io.relais.cluster.peer;

import io.relais.runtime.Clock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Distinguishes a member that has moved from a clone, which is a second process with that member's
/// identity. If a node's address differs from its address in the member list ([Roster]), the node
/// announces the new address to each other node. This claim is refused while another process
/// responds as that member at the known address.
///
/// Owner: any thread.
public final class AddressClaims {
  private static final Logger LOG = LoggerFactory.getLogger(AddressClaims.class);

  /// Queries whichever node is at a given address.
  public interface Probe {
    Presence at(InetSocketAddress address) throws IOException;
  }

  /// A process that claims to be a member of a cluster.
  ///
  /// @param process a random number that distinguishes two processes with the same node name
  public record Claimant(String cluster, String node, long process) {
    public static Claimant of(Presence presence) {
      return new Claimant(presence.cluster(), presence.node(), presence.health().process());
    }
  }

  /// A process whose claim to be a member at a new address was refused, because the real member was
  /// still running.
  ///
  /// @param address the address of the refused process
  public record Clone(String address, long refusedNanos) {}

  private final Probe probe;
  private final Clock clock;
  private final Set<String> acceptedBy = ConcurrentHashMap.newKeySet();
  private final Map<String, Clone> clones = new ConcurrentHashMap<>();
  private volatile @Nullable String original;

  public AddressClaims(Probe probe, Clock clock) {
    this.probe = probe;
    this.clock = clock;
  }

  /// Accepts or refuses another node's claim that it has moved to a new address. This can take two
  /// seconds.
  ///
  /// @return the address at which the real member responds, or an empty string if the claim is
  ///   accepted
  public String judge(Claimant claimant, InetSocketAddress claimed, InetSocketAddress known) {
    if (!hasDuplicateAt(known, claimant)) {
      return "";
    }
    var clone = new Clone(Roster.written(claimed), clock.nanos());
    Clone before = clones.put(claimant.node(), clone);
    if (before == null || !before.address.equals(clone.address)) {
      LOG.warn(
          "A copy of {} at {} was rejected, because {} is still running at {}",
          claimant.node(),
          clone.address,
          claimant.node(),
          Roster.written(known));
    }
    return Roster.written(known);
  }

  /// Returns the last process that was refused as a duplicate of each member, keyed by member name.
  public Map<String, Clone> clones() {
    return Map.copyOf(clones);
  }

  /// Checks whether another process responds as this node at this node's address in the member
  /// list. If so, this process is a duplicate. This also detects a duplicate whose configured
  /// address is unchanged, and which therefore never announces a new address.
  public void checkOwnSeat(Presence self) {
    Roster.Seat seat = self.roster().seats().get(self.node());
    if (seat != null && hasDuplicateAt(seat.address(), Claimant.of(self))) {
      original = Roster.written(seat.address());
    }
  }

  private boolean hasDuplicateAt(InetSocketAddress address, Claimant claimant) {
    try {
      Claimant occupant = Claimant.of(probe.at(address));
      return occupant.cluster.equals(claimant.cluster)
          && occupant.node.equals(claimant.node)
          && occupant.process != claimant.process;
    } catch (IOException e) {
      LOG.debug("{} is not responding at {}: {}", claimant.node, address, e.toString());
      return false;
    }
  }

  /// Whether this node must announce its address to another node, because that node's member list
  /// has a different address for it.
  public static boolean isNeededBy(Presence other, String node, InetSocketAddress address) {
    Roster.Seat seat = other.roster().seats().get(node);
    return seat != null && !seat.isAt(address);
  }

  /// Records another node's response to the announcement of this node's new address.
  ///
  /// @param response an empty string if the address was accepted, otherwise the address at which
  ///   another process already runs as this node. See [#judge]
  public void onResponse(String other, String response) {
    if (response.isEmpty()) {
      acceptedBy.add(other);
    } else {
      original = response;
    }
  }

  /// Whether another node still has to accept this node's new address.
  public boolean awaits(Presence other, String node, InetSocketAddress address) {
    return isNeededBy(other, node, address) && !acceptedBy.contains(other.node());
  }

  /// If this process is a duplicate of a running node, returns the address of that node. Otherwise
  /// returns null.
  public @Nullable String original() {
    return original;
  }
}
