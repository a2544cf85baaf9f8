package io.relais.cluster.peer;

import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What this node knows about the other members: their addresses, whether they respond, and the
/// status that they report. This class has no threads and no sockets. [Peers] calls [#checkRound]
/// repeatedly for each member.
///
/// Owner: any thread, but only one thread calls [#checkRound] for each member.
public final class PeerChecks {
  private static final Logger LOG = LoggerFactory.getLogger(PeerChecks.class);
  private static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);

  /// The network operations that are needed to check the other members.
  public interface Network extends AddressClaims.Probe {
    void sendRoster(String other, Roster roster) throws IOException;

    /// Announces this node's address to another node, which handles it in
    /// [PeerChecks#onAddressClaim].
    ///
    /// @return an empty string if the address is accepted, otherwise the address at which another
    ///   process already runs as this node
    String claimAddress(Presence other, InetSocketAddress localAddress) throws IOException;

    /// Closes the connections that lead to the former address of a member.
    void onMoved(String other);

    /// Makes the next [PeerChecks#checkRound] for a member start early.
    void checkSoon(String other);
  }

  private final String node;
  private final Peers.Duties duties;
  private final Network network;
  private final HostResolver resolver;
  private final Clock clock;
  private final AddressClaims claims;
  private final Interval warnings;
  private final Map<String, InetSocketAddress> fallbackAddresses = new ConcurrentHashMap<>();
  private final Map<String, InetAddress> ipAddresses = new ConcurrentHashMap<>();
  private final Map<String, Long> silentSinceNanos = new ConcurrentHashMap<>();
  private final Map<String, Presence> present = new ConcurrentHashMap<>();
  private final Map<String, String> incompatible = new ConcurrentHashMap<>();
  private volatile Map<String, InetSocketAddress> addresses = Map.of();
  private volatile BiConsumer<String, InetSocketAddress> found = (unused, unused2) -> {};
  private volatile boolean closed;

  public PeerChecks(
      String node, Peers.Duties duties, Network network, HostResolver resolver, Clock clock) {
    this.node = node;
    this.duties = duties;
    this.network = network;
    this.resolver = resolver;
    this.clock = clock;
    this.claims = new AddressClaims(network, clock);
    this.warnings = new Interval(clock, WARNING_INTERVAL);
  }

  /// @param members the addresses of all members, including this node
  public synchronized void setMembers(Map<String, InetSocketAddress> members) {
    for (String former : addresses.keySet()) {
      if (!members.containsKey(former)) {
        present.remove(former);
        silentSinceNanos.remove(former);
        fallbackAddresses.remove(former);
        ipAddresses.remove(former);
      }
    }
    addresses = Map.copyOf(members);
  }

  public boolean isMember(String other) {
    return addresses.containsKey(other);
  }

  public InetSocketAddress address(String other) throws IOException {
    InetSocketAddress address = addresses.get(other);
    if (address == null) {
      throw new IOException("The node '" + other + "' is not a member of the cluster");
    }
    return address;
  }

  /// Returns the address of each member, as `HOST:PORT`.
  public Map<String, String> addresses() {
    Map<String, String> written = new TreeMap<>();
    addresses.forEach((name, at) -> written.put(name, Roster.written(at)));
    return written;
  }

  /// Adds an address to try whenever the member does not respond at its known address.
  public void addFallbackAddress(String member, InetSocketAddress address) {
    fallbackAddresses.put(member, address);
    network.checkSoon(member);
  }

  /// @param listener called for each member that responds at a different address than the known one
  public void whenFound(BiConsumer<String, InetSocketAddress> listener) {
    found = listener;
  }

  /// Returns the status of each member that responded to its last check, keyed by member name.
  public Map<String, Presence> present() {
    return Map.copyOf(present);
  }

  /// Returns the member's last reported status, or null if it did not respond to the last check.
  public @Nullable Presence present(String other) {
    return present.get(other);
  }

  /// Returns the members whose last response had an incompatible format, each with an error
  /// message.
  public Map<String, String> incompatible() {
    Map<String, String> members = new TreeMap<>(incompatible);
    members.keySet().retainAll(addresses.keySet());
    return members;
  }

  public boolean isSilentFor(String other, Duration time) {
    Long since = silentSinceNanos.get(other);
    return since != null && clock.nanos() - since >= time.toNanos();
  }

  public AddressClaims claims() {
    return claims;
  }

  /// Checks a member, tries its fallback address if it is silent, and detects a change of its IP
  /// address.
  ///
  /// @param probe queries the member at its known address
  public void checkRound(String other, AddressClaims.Probe probe) {
    if (check(other, probe).isEmpty()) {
      tryFallbackAddress(other);
    }
    InetSocketAddress address = addresses.get(other);
    Future<InetAddress> lookup = address == null ? null : resolver.resolve(address.getHostString());
    if (lookup != null && lookup.state() == Future.State.SUCCESS) {
      InetAddress now = lookup.resultNow();
      InetAddress before = ipAddresses.put(other, now);
      if (before != null && !now.equals(before)) {
        LOG.info("{} has moved to {}", other, now.getHostAddress());
        network.onMoved(other);
        duties.onMoved(other);
      }
    }
  }

  private void tryFallbackAddress(String other) {
    InetSocketAddress at = fallbackAddresses.get(other);
    InetSocketAddress known = addresses.get(other);
    if (at == null || known == null || at.equals(known)) {
      return;
    }
    try {
      Presence presence = network.at(at);
      if (presence.node().equals(other) && isSameCluster(presence)) {
        found.accept(other, at);
        // Keep the old address as the fallback, because the member stays there if other nodes
        // refuse the move.
        fallbackAddresses.put(other, known);
        network.onMoved(other);
        network.checkSoon(other);
      }
    } catch (IOException e) {
      LOG.trace("{} is not responding at {}: {}", other, at, e.toString());
    }
  }

  boolean isSameCluster(Presence other) {
    return !other.cluster().isEmpty() && other.cluster().equals(duties.presence().cluster());
  }

  /// Queries a member at its known address.
  ///
  /// @return the member's status, or empty if it does not respond
  public Optional<Presence> check(String other, AddressClaims.Probe probe) {
    try {
      Presence presence = probe.at(address(other));
      incompatible.remove(other);
      if (!presence.node().equals(other)) {
        if (warnings.tryStart()) {
          LOG.warn(
              "The node at the address of '{}' is named '{}' (node.id)", other, presence.node());
        }
        onSilent(other, false);
        return Optional.empty();
      }
      onPresent(presence);
      if (isSameCluster(presence)) {
        exchangeRosters(presence);
        claimOwnAddress(presence);
      }
      return Optional.of(presence);
    } catch (IOException e) {
      LOG.trace("{} is not responding: {}", other, e.toString());
      incompatible.compute(
          other,
          (unused, unused2) -> e instanceof IncompatibleNodeException ? e.getMessage() : null);
      onSilent(other, e instanceof SocketException || e instanceof EOFException);
      return Optional.empty();
    }
  }

  private void onPresent(Presence other) {
    boolean isBack;
    synchronized (this) {
      isBack = addresses.containsKey(other.node()) && present.put(other.node(), other) == null;
    }
    silentSinceNanos.remove(other.node());
    if (isBack) {
      duties.onBack(other.node());
    }
  }

  /// @param isRefused whether the member's host refused or closed the connection, as opposed to a
  ///   timeout
  private void onSilent(String other, boolean isRefused) {
    boolean wasPresent = present.remove(other) != null;
    silentSinceNanos.putIfAbsent(other, clock.nanos());
    if (!closed && (wasPresent && isRefused || isSilentFor(other, Peers.UNREACHABLE))) {
      duties.onUnreachable(other);
    }
  }

  /// Compares this node's member list with the other node's, and passes the newer list to the node
  /// that has the older one. The log cannot inform every node of a change: a removed node receives
  /// no more entries, and a node that was offline may need a checkpoint from a leader that it does
  /// not know.
  private void exchangeRosters(Presence other) throws IOException {
    Roster localRoster = duties.presence().roster();
    if (other.roster().version() > localRoster.version()) {
      duties.onRoster(other.roster());
    } else if (other.roster().version() < localRoster.version()) {
      network.sendRoster(other.node(), localRoster);
    }
  }

  /// Announces this node's address to a member that knows this node at a different address. This
  /// cannot go through the log, because a node that has moved can store its new address only after
  /// the leader has reached it there.
  private void claimOwnAddress(Presence other) throws IOException {
    InetSocketAddress localAddress = address(node);
    if (AddressClaims.isNeededBy(other, node, localAddress)) {
      claims.onResponse(other.node(), network.claimAddress(other, localAddress));
    }
  }

  /// Handles another node's announcement that it has moved to a new address.
  ///
  /// @param process a random number that distinguishes two processes with the same node name
  /// @return an empty string if the new address is accepted, otherwise the address at which another
  ///   process still runs as that node
  public String onAddressClaim(String other, InetSocketAddress claimed, long process)
      throws IOException {
    var claimant = new AddressClaims.Claimant(duties.presence().cluster(), other, process);
    InetSocketAddress known = address(other);
    // already accepted; the node keeps announcing its new address until the member list has it
    if (claimed.equals(known)) {
      return "";
    }
    String refusal = claims.judge(claimant, claimed, known);
    if (refusal.isEmpty()) {
      addFallbackAddress(other, claimed);
    } else {
      fallbackAddresses.remove(other, claimed);
    }
    return refusal;
  }

  /// Stops reporting silent members.
  public void close() {
    closed = true;
  }
}
