package io.relais.cluster;

import io.relais.cluster.health.NodeProblem;
import io.relais.cluster.log.LogException;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.membership.Majority;
import io.relais.cluster.ordering.Lane;
import io.relais.cluster.ordering.Requests;
import io.relais.cluster.peer.NodeTls;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Peers.Change;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import io.relais.runtime.Clock;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Outcome;
import io.relais.storage.State;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The cluster operations for operators: adding and removing members, draining them, transferring
/// the leadership, and finalizing an upgrade. Every node accepts each request, and forwards it if
/// another node must do the work.
///
/// Owner: any thread. Methods may block unless their comment says otherwise. Limits: [#MEMBERS_MAX]
/// members, and one change to the set of voters at a time.
public final class ClusterControl {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterControl.class);
  private static final int MEMBERS_MAX = 15;
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LINKS_TIMEOUT = Duration.ofSeconds(1);
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /// Thrown when a request cannot be carried out. The message tells the operator why.
  public static final class Refused extends Exception {
    private static final long serialVersionUID = 1;

    Refused(String reason) {
      super(reason);
    }

    Refused(String reason, Throwable cause) {
      super(reason, cause);
    }
  }

  /// How this node serves clients.
  ///
  /// @param address supplies the address that clients connect to, as `HOST:PORT`, or an empty
  ///   string if it is unknown
  /// @param sendAway disconnects all clients, without blocking
  public record Service(Supplier<String> address, Runnable sendAway) {}

  /// The status of this node. It stays available while the node's replicated log is closed and
  /// reopened.
  interface Self {
    Presence presence();

    /// Whether this node refuses clients because a full disk has made it pause log replication, or
    /// because it is still catching up afterwards. See `StepAside.refusesClients`.
    boolean refusesClients();

    List<NodeProblem> problems();
  }

  private final Clock clock;
  private final LongConsumer pause;
  private final Self self;
  private final ClusterSettings settings;
  private final String node;
  private final KnownMembers members;
  private final PeerView peers;
  private final ReplicatedLog log;
  private final Requests requests;
  private final SharedLimits limits;
  private final ReentrantLock changingVoters = new ReentrantLock();
  private volatile @Nullable Service service; // null while the node is starting
  private volatile boolean draining;
  private volatile boolean stopping;

  ClusterControl(
      ClusterSettings settings,
      KnownMembers members,
      PeerView peers,
      ReplicatedLog log,
      Requests requests,
      State state,
      Self self,
      Clock clock,
      LongConsumer pause) {
    this.self = self;
    this.pause = pause;
    this.clock = clock;
    this.settings = settings;
    this.node = settings.node();
    this.members = members;
    this.peers = peers;
    this.log = log;
    this.requests = requests;
    this.limits =
        new SharedLimits(
            members,
            peers,
            state,
            requests.lane(Runnable::run),
            () -> node.equals(log.leader()),
            clock,
            pause);
  }

  SharedLimits limits() {
    return limits;
  }

  /// Returns the cluster TLS certificate that expires first (see [NodeTls#firstToExpire]), or null
  /// if the nodes do not use TLS. May be called from any thread.
  public @Nullable X509Certificate certificate() {
    NodeTls tls = settings.tls();
    return tls == null ? null : tls.firstToExpire();
  }

  // ---- startup of this node

  /// Waits briefly for the direct links to the nodes that serve clients. Without a link, the
  /// subscribers on those nodes would miss the first QoS 0 messages from this node.
  public void awaitLinks() {
    await(
        LINKS_TIMEOUT,
        () -> serving(peers.present()).stream().map(Presence::node).allMatch(peers::isLinked));
  }

  /// Marks this node as serving clients. Called once the listeners are open.
  public void serve(Service clients) {
    service = clients;
  }

  boolean isServing() {
    return service != null && !isDraining();
  }

  /// Returns the address at which clients reach this node, or an empty string if it is unknown.
  public String clientAddress() {
    Service currentService = service;
    return currentService == null ? "" : currentService.address.get();
  }

  // ---- adding

  public boolean isMember(String member) {
    return members.roster().has(member);
  }

  /// Whether the nodes use TLS. If not, all of them must be on this machine.
  public boolean isEncrypted() {
    return settings.tls() != null;
  }

  /// Returns the address of a node as derived from `cluster.discovery`, or null if that setting is
  /// not configured.
  public @Nullable InetSocketAddress discoveredAddress(String member) {
    InetSocketAddress name = settings.discovery();
    return name == null ? null : ClusterSettings.addressBelow(name, member);
  }

  /// Allows a node to join. The node counts toward the majority only after it has started and
  /// copied the data.
  ///
  /// @param votes false for a non-voting member, which never counts toward the majority
  public void add(String member, InetSocketAddress address, boolean votes) throws Refused {
    leader();
    Roster roster = members.roster();
    if (!votes && log.external() != null) {
      throw new Refused("With cluster.log, no node votes. Add it as a normal member");
    }
    if (!votes && roster.format() < ClusterFormats.SECOND) {
      throw new Refused("A non-voting member cannot be added: " + Store.NOT_FINALIZED);
    }
    if (roster.has(member)) {
      throw new Refused("The node '" + member + "' is already a member");
    }
    if (roster.addresses().containsValue(address)) {
      throw new Refused("Another member has the address " + Roster.written(address));
    }
    if (roster.names().size() >= MEMBERS_MAX) {
      throw new Refused("A cluster can have at most " + MEMBERS_MAX + " members");
    }
    for (String other : roster.names()) {
      if (!joined().contains(other)) {
        throw new Refused(
            "The node '%s' has not joined yet. Start it and wait until it is ready, or remove it"
                .formatted(other));
      }
    }
    store(roster.with(member, address, votes));
  }

  /// Makes a cluster node stop being a Raft voter. Runs on the leader. The request is refused until
  /// the previous membership change is committed, even if the node is not a voter.
  private void revokeVote(String member) throws Refused {
    lockVoters();
    try {
      Map<String, Presence> present = peers.presentNow();
      Presence leaving = present.get(member);
      // A node without data may always give up its vote, which it cannot use. A node with damaged
      // data can still vote, so check that the others can do without it.
      if (leaving != null
          && leaving.health().isDamaged()
          && joined().contains(member)
          && !Majority.of(self.presence(), present.values())
              .canRepair(member, Majority.voters(log))) {
        throw new Refused("The other nodes cannot do without '" + member + "' yet");
      }
      log.setMembers(joinedWithout(member));
    } finally {
      changingVoters.unlock();
    }
  }

  /// Allows a node with a full disk to pause log replication and voting, if the other nodes can
  /// continue without it. Runs on the leader.
  private void letStepAside(String member) throws Refused {
    lockVoters();
    try {
      var cluster = Majority.of(self.presence(), peers.presentNow().values());
      if (!cluster.hasRoomWithout(member, log.status().voters())) {
        throw new Refused(
            "Without '" + member + "', the nodes with free disk space do not form a majority");
      }
    } finally {
      changingVoters.unlock();
    }
  }

  /// Sends the log to a member that has no data, and then lets that member vote. Runs on the
  /// leader.
  private void admit(String member) throws Refused {
    lockVoters();
    try {
      if (!isMember(member)) {
        throw new Refused("The node '" + member + "' is not a member");
      }
      List<String> next = joinedWithout(member);
      LOG.info("{} is joining the cluster and copying its data", member);
      next.add(member);
      log.setMembers(next);
      if (!isMember(member)) {
        log.setMembers(joinedWithout(member));
        throw new Refused("The node '" + member + "' was removed while it was joining");
      }
      LOG.info("{} is a member of the cluster", member);
    } finally {
      changingVoters.unlock();
    }
  }

  // ---- removing

  /// Removes a member permanently. If the member is running, it is drained first and stops after
  /// the removal.
  ///
  /// @param accepted the callback to run before the removal, while this node can still write to the
  ///   log
  public void remove(String member, Runnable accepted) throws Refused {
    leader();
    Map<String, Presence> present = peers.presentNow();
    requireMajorityWithout(member, present);
    Presence other = present.get(member);
    if (member.equals(node) || other != null && other.isServing()) {
      drain(member);
    }
    accepted.run();
    if (member.equals(leader())) {
      transfer(null);
    }
    requestChange(leader(), Change.REMOVE, member);
    await(ELECTION_TIMEOUT, () -> !isMember(member));
  }

  private void requireMajorityWithout(String member, Map<String, Presence> present) throws Refused {
    Set<String> remainingVoters = new TreeSet<>(log.status().voters());
    remainingVoters.remove(member);
    if (remainingVoters.isEmpty()) {
      throw new Refused("The node '" + member + "' is the last voting member that has the data");
    }
    if (log.external() != null) {
      if (!remainingVoters.contains(node)
          && remainingVoters.stream().noneMatch(voter -> hasData(present.get(voter)))) {
        throw new Refused(
            "No other node with the data is running. First start one of " + remainingVoters);
      }
      return;
    }
    List<String> unavailable =
        remainingVoters.stream()
            .filter(voter -> !voter.equals(node) && !hasData(present.get(voter)))
            .toList();
    if (2 * unavailable.size() >= remainingVoters.size()) {
      throw new Refused(
          "Without '%s', the cluster would have no majority. First start or remove %s"
              .formatted(member, String.join(", ", unavailable)));
    }
  }

  private static boolean hasData(@Nullable Presence other) {
    return other != null && other.standing() == Presence.Standing.MEMBER;
  }

  /// Removes a member. Runs on the leader. The member loses its vote first, and is then deleted
  /// from the member list ([Roster]). The order matters, because the member stops when it sees the
  /// new list, and removing its vote may still need the member to be running.
  private void dismiss(String member) throws Refused {
    Set<String> joined = joined();
    if (!joined.contains(member) && joined.size() > 1) {
      // The node does not receive the replicated log yet, so the voters do not change. Do not take
      // the voter lock, because a joining node that fails to copy the log acquires that lock again
      // with each retry.
      store(members.roster().without(member));
      return;
    }
    lockVoters();
    try {
      if (member.equals(node)) {
        throw new Refused("The node '" + member + "' has become the leader. Try again");
      }
      requireMajorityWithout(member, peers.presentNow());
      log.setMembers(joinedWithout(member));
      store(members.roster().without(member));
    } finally {
      changingVoters.unlock();
    }
  }

  private void lockVoters() throws Refused {
    if (!node.equals(log.leader())) {
      throw new Refused("The leader has changed. Try again");
    }
    if (!changingVoters.tryLock()) {
      throw new Refused("Another node is joining or leaving. Try again when it is done");
    }
  }

  private List<String> joinedWithout(String member) {
    List<String> others = new ArrayList<>(joined());
    others.removeIf(name -> name.equals(member) || !isMember(name));
    return others;
  }

  /// Returns the members that receive the log, whether or not they vote.
  private Set<String> joined() {
    Set<String> all = new TreeSet<>(log.status().voters());
    all.addAll(log.nonVoters());
    return all;
  }

  private void store(Roster next) throws Refused {
    var result = new CompletableFuture<Outcome>();
    Lane lane = requests.lane(Runnable::run);
    lane.submit(members.change(next), result::complete);
    lane.flush();
    if (!await(STORE_TIMEOUT, result::isDone)) {
      throw new Refused(
          "No majority has confirmed the change yet. Check `relais ctl cluster status`");
    }
    if (result.join() instanceof Outcome.Refused refused) {
      throw new Refused("The change cannot be stored: " + refused.why());
    }
    if (result.join().equals(new Outcome.Found(true))) {
      throw new Refused("The members have changed in the meantime. Try again");
    }
  }

  // ---- upgrading

  /// Returns the version of the cluster's data format that all members currently write, see
  /// [#finalizeUpgrade].
  public int format() {
    return members.roster().format();
  }

  /// Whether all members have been upgraded and are waiting for [#finalizeUpgrade]. Does not block,
  /// and may be called from any thread.
  public boolean isUpgradePending() {
    return format() < ClusterFormats.OWN.newest()
        && notUpgraded(members.roster(), peers.present()).isEmpty();
  }

  /// Returns the running nodes whose version supports a cluster format. Does not block, and may be
  /// called from any thread.
  public Set<String> nodesSupporting(int format) {
    Set<String> names = new TreeSet<>(Set.of(node));
    peers.present().values().stream()
        .filter(other -> other.newestFormat() >= format)
        .forEach(other -> names.add(other.node()));
    return names;
  }

  /// Switches the cluster to the newest data format that this version supports. Afterwards, earlier
  /// versions can no longer run in the cluster.
  public void finalizeUpgrade() throws Refused {
    leader();
    Roster roster = members.roster();
    if (roster.format() == ClusterFormats.OWN.newest()) {
      return;
    }
    List<String> old = notUpgraded(roster, peers.presentNow());
    if (!old.isEmpty()) {
      throw new Refused(
          "All members must run the new version. First start, upgrade or remove "
              + String.join(", ", old));
    }
    store(roster.withFormat(ClusterFormats.OWN.newest()));
  }

  private List<String> notUpgraded(Roster roster, Map<String, Presence> present) {
    return roster.names().stream()
        .filter(name -> !name.equals(node))
        .filter(
            name -> {
              Presence other = present.get(name);
              return other == null || other.newestFormat() < ClusterFormats.OWN.newest();
            })
        .toList();
  }

  // ---- the leader

  /// Makes another node the leader.
  ///
  /// @param to the node that should lead, or null for any node that is ready
  /// @return the new leader
  public String transfer(@Nullable String to) throws Refused {
    String leader = leader();
    if (leader.equals(to)) {
      return leader;
    }
    List<String> candidates = successors(leader, peers.presentNow());
    if (to == null ? candidates.isEmpty() : !candidates.contains(to)) {
      throw new Refused(
          to == null
              ? "No other node is ready to lead"
              : "The node '%s' cannot lead, because it %s"
                  .formatted(to, members.roster().votes(to) ? "is not ready" : "does not vote"));
    }
    String next = to == null ? candidates.getFirst() : to;
    requestChange(leader, Change.TRANSFER, next);
    await(ELECTION_TIMEOUT, () -> next.equals(log.leader()));
    return next;
  }

  private List<String> successors(String leader, Map<String, Presence> present) {
    List<String> candidates = new ArrayList<>();
    if (isServing()) {
      candidates.add(node);
    }
    serving(present).forEach(other -> candidates.add(other.node()));
    candidates.remove(leader);
    candidates.retainAll(log.status().voters());
    return candidates;
  }

  private String leader() throws Refused {
    await(ELECTION_TIMEOUT, () -> log.leader() != null);
    String leader = log.leader();
    if (leader == null) {
      ReplicatedLog.External external = log.external();
      throw new Refused(
          external == null
              ? "The cluster has no majority. First start the nodes that are down"
              : "This node cannot reach " + external.address());
    }
    return leader;
  }

  // ---- draining

  /// Moves the leadership and all clients away from a member, until [#resume] or its next start.
  public void drain(String member) throws Refused {
    requestChange(member, Change.DRAIN, member);
  }

  public void resume(String member) throws Refused {
    requestChange(member, Change.RESUME, member);
  }

  private void drainThisNode() throws Refused {
    if (service == null) {
      throw new Refused("The node '" + node + "' is still starting");
    }
    requireOtherServer();
    if (!draining) {
      draining = true;
      try {
        // check again, because the other nodes may have begun to drain meanwhile
        requireOtherServer();
      } catch (Refused e) {
        draining = false;
        throw e;
      }
    }
    handOver();
    if (node.equals(log.leader())) {
      throw new Refused("The node '" + node + "' is draining, but is still the leader. Try again");
    }
  }

  private void requireOtherServer() throws Refused {
    if (serving(peers.presentNow()).isEmpty()) {
      throw new Refused("No other node is ready to take the clients of '" + node + "'");
    }
  }

  /// Drains this node because it is shutting down. If no other node is ready, this node's clients
  /// stay connected.
  public void drainToStop() {
    stopping = true;
    draining = true; // set first, so that nodes that stop together do not hand over to each other
    if (service != null && !serving(peers.presentNow()).isEmpty()) {
      handOver();
    }
  }

  /// Moves the leadership and the clients to other nodes.
  void handOver() {
    LOG.info("This node is draining: its clients are sent to the other nodes");
    List<String> candidates = successors(node, peers.present());
    if (node.equals(log.leader()) && !candidates.isEmpty()) {
      try {
        log.transferLeadership(candidates.getFirst());
      } catch (LogException e) {
        LOG.warn("This node could not hand over the leadership: {}", e.getMessage());
      }
    }
    Service currentService = service;
    if (currentService != null) {
      currentService.sendAway.run();
    }
  }

  /// Whether this node sends its clients to other nodes. Does not block, and may be called from any
  /// thread.
  public boolean isDraining() {
    return draining || self.refusesClients();
  }

  List<NodeProblem> problems() {
    return self.problems();
  }

  /// Returns the client address of a randomly chosen other node that is ready, or null if there is
  /// none. Does not block, and may be called from any thread.
  public @Nullable String otherServer() {
    List<String> all =
        serving(peers.present()).stream()
            .map(Presence::clientAddress)
            .filter(at -> !at.isEmpty())
            .toList();
    return all.isEmpty() ? null : all.get(ThreadLocalRandom.current().nextInt(all.size()));
  }

  private static List<Presence> serving(Map<String, Presence> present) {
    return present.values().stream().filter(Presence::isServing).toList();
  }

  // ---- requests between nodes

  private void requestChange(String other, Change change, String member) throws Refused {
    String refusal;
    try {
      refusal =
          other.equals(node)
              ? onChange(change, member)
              : peers.requestChange(other, change, member);
    } catch (IOException e) {
      throw new Refused("The node '" + other + "' is not responding", e);
    }
    if (!refusal.isEmpty()) {
      throw new Refused(refusal);
    }
  }

  /// Executes a cluster change, such as removing or draining a member, on this node.
  ///
  /// @return the reason if the change was refused, or an empty string if it is done
  String onChange(Change change, String member) {
    try {
      switch (change) {
        case RESIGN -> revokeVote(member);
        case JOIN -> admit(member);
        case STEP_ASIDE -> letStepAside(member);
        case REMOVE -> dismiss(member);
        case TRANSFER -> log.transferLeadership(member);
        case DRAIN -> drainThisNode();
        case RESUME -> {
          if (stopping) {
            throw new Refused("The node '" + node + "' is stopping");
          }
          draining = false;
          LOG.info("This node is accepting clients");
        }
      }
      return "";
    } catch (Refused e) {
      return String.valueOf(e.getMessage());
    } catch (LogException e) {
      LOG.debug("{} of {} has failed", change, member, e);
      return e.getMessage() + ". Try again";
    }
  }

  /// @return whether the condition became true before the timeout
  private boolean await(Duration timeout, BooleanSupplier condition) {
    long start = clock.nanos();
    while (!condition.getAsBoolean()) {
      if (clock.nanos() - start > timeout.toNanos() || Thread.currentThread().isInterrupted()) {
        return false;
      }
      pause.accept(CHECK_INTERVAL_NANOS);
    }
    return true;
  }
}
