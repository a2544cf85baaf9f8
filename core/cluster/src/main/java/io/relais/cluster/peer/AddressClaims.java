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

/// Distinguishes a member that has moved from a clone of that member. A node whose address differs
/// from the roster sends a claim for the new address to each other node. The claim is refused while
/// another process responds as that member at the known address.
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
  /// @param process see [Health#process]
  public record Claimant(String cluster, String node, long process) {
    public static Claimant of(Presence presence) {
      return new Claimant(presence.cluster(), presence.node(), presence.health().process());
    }
  }

  /// A claim of another node that was refused.
  ///
  /// @param address the address of the clone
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

  /// Accepts or refuses the claim of another node. This can take two seconds.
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

  /// The last refused claim for each member.
  public Map<String, Clone> clones() {
    return Map.copyOf(clones);
  }

  /// Checks whether another process responds as this node at the address that the roster lists for
  /// this node. This also lets a clone with unchanged settings detect its original.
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

  /// Whether another node has a different address for this node in its roster.
  public static boolean isNeededBy(Presence other, String node, InetSocketAddress address) {
    Roster.Seat seat = other.roster().seats().get(node);
    return seat != null && !seat.isAt(address);
  }

  /// Records another node's response to this node's claim.
  ///
  /// @param response the result of [#judge] on the other node
  public void onResponse(String other, String response) {
    if (response.isEmpty()) {
      acceptedBy.add(other);
    } else {
      original = response;
    }
  }

  /// Whether another node still has to respond to this node's claim. Nodes of older versions never
  /// respond.
  public boolean awaits(Presence other, String node, InetSocketAddress address) {
    return other.health().isKnown()
        && isNeededBy(other, node, address)
        && !acceptedBy.contains(other.node());
  }

  /// Returns the address of the real member if this node is a clone, otherwise null.
  public @Nullable String original() {
    return original;
  }
}
