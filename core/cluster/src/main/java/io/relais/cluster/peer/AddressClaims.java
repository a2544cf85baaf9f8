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

/// Tells a member that has moved from a clone of it. A node whose address differs from the roster
/// claims the new address at each other node. The claim is refused while another process answers as
/// that member at the known address.
///
/// Owner: any thread.
public final class AddressClaims {
  private static final Logger LOG = LoggerFactory.getLogger(AddressClaims.class);

  /// Queries whichever node has an address.
  public interface Probe {
    Presence at(InetSocketAddress address) throws IOException;
  }

  /// A process that says that it is a member of a cluster.
  ///
  /// @param process see [Health#process]
  public record Claimant(String cluster, String node, long process) {
    public static Claimant of(Presence presence) {
      return new Claimant(presence.cluster(), presence.node(), presence.health().process());
    }
  }

  /// A refused claim of another node.
  ///
  /// @param address where the clone runs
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

  /// Decides about the claim of another node. This can take two seconds.
  ///
  /// @return the address at which the real member answers, or an empty string to accept the claim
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

  /// Checks whether another process answers at the address that the roster has for this node. This
  /// also finds the original of a clone whose settings are unchanged.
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

  /// @param response the result of [#judge] on the other node
  public void onAnswer(String other, String response) {
    if (response.isEmpty()) {
      acceptedBy.add(other);
    } else {
      original = response;
    }
  }

  /// Whether another node still has to answer the claim of this node. Older versions never answer.
  public boolean awaits(Presence other, String node, InetSocketAddress address) {
    return other.health().isKnown()
        && isNeededBy(other, node, address)
        && !acceptedBy.contains(other.node());
  }

  /// If this node is a clone, the address of the real member. Otherwise null.
  public @Nullable String original() {
    return original;
  }
}
