package io.relais.lab.simulation;

import io.relais.cluster.peer.AddressClaims;
import io.relais.cluster.peer.HostResolver;
import io.relais.cluster.peer.PeerChecks;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.peer.Peers.Change;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.PresenceOnWire;
import io.relais.cluster.peer.Roster;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;

/// A node's connections to the other nodes, modeled as direct method calls. The real [PeerChecks]
/// decide which requests to send, and the real [HostResolver] resolves their addresses.
///
/// Owner: the simulation's thread.
final class SimulatedPeers implements PeerView, PeerChecks.Network {
  private static final int CHECK_MILLIS = 500;
  private static final int CHECK_SOON_MILLIS = 20;

  final PeerChecks checks;
  private final SimulatedCluster cluster;
  private final SimulatedNode node;
  private final Peers.Duties duties;
  private final HostResolver resolver;
  private final Map<String, SimulatedNode> reached = new TreeMap<>();
  private boolean isLogPaused;

  SimulatedPeers(SimulatedCluster cluster, SimulatedNode node, Peers.Duties duties) {
    this.cluster = cluster;
    this.node = node;
    this.duties = duties;
    resolver =
        new HostResolver(
            cluster.dns, node.disk.addresses, known -> node.disk.addresses = known, node.clock);
    checks = new PeerChecks(node.name, duties, this, resolver, node.clock);
    node.after(0, this::checkAll);
  }

  private void checkAll() {
    others().forEach(other -> checks.checkRound(other, this));
    node.after(CHECK_MILLIS, this::checkAll);
  }

  private List<String> others() {
    return checks.addresses().keySet().stream().filter(name -> !name.equals(node.name)).toList();
  }

  /// Whether log entries can travel from this node to `other`. This requires that `other` responded
  /// to the last peer check and has not restarted since, and that neither node has paused its log
  /// because it is unhealthy.
  boolean carriesLogTo(SimulatedNode other) {
    return !isLogPaused
        && (other == node
            || reached.get(other.name) == other
                && checks.present(other.name) != null
                && !other.peers().isLogPaused);
  }

  private SimulatedNode connect(InetSocketAddress address) throws IOException {
    if (resolver.resolve(address.getHostString()).state() != Future.State.SUCCESS) {
      throw new UnknownHostException(address.getHostString());
    }
    SimulatedNode other = cluster.listenerAt(address);
    if (other == null) {
      throw new ConnectException("Connection refused");
    }
    if (!node.isRunning() || !other.isRunning() || !cluster.links.connects(node.name, other.name)) {
      throw new SocketTimeoutException();
    }
    return other;
  }

  /// Connects to another cluster node. Like a real node, the other node rejects nodes that it does
  /// not know.
  SimulatedNode connect(String member) throws IOException {
    SimulatedNode other = connect(checks.address(member));
    if (!other.name.equals(member) || !other.peers().checks.isMember(node.name)) {
      throw new IOException("Turned away");
    }
    return other;
  }

  @Override
  public Presence at(InetSocketAddress address) throws IOException {
    SimulatedNode other = connect(address);
    reached.put(other.name, other);
    Presence reported = other.peers().duties.presence();
    // Test the wire encoding too, but only sometimes, because it is slow.
    if (cluster.scheduler.onceIn(20)) {
      reported = PresenceOnWire.received(reported);
    }
    return new Presence(
        reported.node(),
        reported.standing(),
        reported.cluster(),
        reported.hasLeader(),
        reported.isDiskFull(),
        reported.roster(),
        reported.isServing(),
        reported.clientAddress(),
        other.clock.millis() - node.clock.millis(),
        reported.logType(),
        reported.newestFormat(),
        reported.applied(),
        reported.limits(),
        reported.health());
  }

  @Override
  public void sendRoster(String other, Roster roster) throws IOException {
    connect(checks.address(other)).peers().duties.onRoster(roster);
  }

  @Override
  public String claimAddress(Presence other, InetSocketAddress ownAddress) throws IOException {
    long process = duties.presence().health().process();
    return connect(other.node()).peers().checks.onAddressClaim(node.name, ownAddress, process);
  }

  @Override
  public void onMoved(String other) {}

  @Override
  public void checkSoon(String other) {
    node.after(
        CHECK_SOON_MILLIS,
        () -> {
          if (others().contains(other) && checks.present(other) == null) {
            checks.checkRound(other, this);
          }
        });
  }

  /// Returns the statuses that the other nodes have reported. They are sorted by node name to keep
  /// the simulation deterministic, because the iteration order of an immutable map differs between
  /// JVMs.
  @Override
  public Map<String, Presence> present() {
    return new TreeMap<>(checks.present());
  }

  @Override
  public Map<String, Presence> presentNow() {
    others().forEach(other -> checks.check(other, this));
    return present();
  }

  @Override
  public Map<String, String> incompatible() {
    return checks.incompatible();
  }

  @Override
  public Presence presenceAt(InetSocketAddress address) throws IOException {
    return at(address);
  }

  @Override
  public boolean isSilentFor(String other, Duration time) {
    return checks.isSilentFor(other, time);
  }

  @Override
  public Map<String, String> addresses() {
    return checks.addresses();
  }

  @Override
  public boolean isLinked(String other) {
    return checks.present(other) != null;
  }

  @Override
  public AddressClaims claims() {
    return checks.claims();
  }

  @Override
  public String requestChange(String other, Change change, String member) throws IOException {
    return connect(other).peers().duties.onChange(change, member);
  }

  @Override
  public boolean offerEntry(String leader, byte[] entry) {
    return false;
  }

  @Override
  public void cancelEntry(String formerLeader) {}

  @Override
  public void pauseLog(boolean isPaused) {
    isLogPaused = isPaused;
    cluster.history.note(node.name, isPaused ? "steps aside" : "resumes voting");
  }

  @Override
  public boolean isLogPaused() {
    return isLogPaused;
  }

  @Override
  public void close() {
    checks.close();
  }
}
