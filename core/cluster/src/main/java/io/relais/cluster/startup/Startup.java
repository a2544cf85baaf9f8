package io.relais.cluster.startup;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.log.LogException;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.membership.LeaderRequest;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.membership.Membership.Phase;
import io.relais.cluster.peer.AddressClaims;
import io.relais.cluster.peer.Health;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Peers.Change;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.storage.table.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state machine that starts a cluster member. It chooses the next step based on the node's
/// [Membership], the result of inspecting its files ([Verdict]), the status of the other nodes, and
/// the time. It does not sleep, but opening the data and sending requests to other nodes can block
/// a step.
///
/// Only one node creates the cluster. All other nodes join it one by one, in the same way as a node
/// that has lost its data. A node with an empty log would vote for any leader, so it must copy the
/// log before it votes. With an external log, no node votes.
///
/// Owner: the thread that starts the node. Any thread may call [#waitsFor].
public final class Startup {
  private static final Logger LOG = LoggerFactory.getLogger(Startup.class);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration SEARCH_INTERVAL = Duration.ofMillis(200);
  private static final Duration HAND_OVER_INTERVAL = Duration.ofSeconds(1);
  private static final Duration INSPECTION_INTERVAL = Duration.ofSeconds(15);
  private static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(10);

  /// The steps, in their usual order.
  public enum Step {
    BEGIN,
    /// The node has no data, and looks for its cluster.
    SEARCH,
    /// Waits for a majority whose clocks agree with this node's clock, and that accepts this node's
    /// address.
    AWAIT_PEERS,
    /// The node's data is damaged, so it only acts as a witness: it votes and stores log entries,
    /// but applies none. It does so until the leader has revoked its vote, because the other nodes
    /// may need that vote to elect a leader in the first place.
    WITNESS,
    /// The node has lost its data, and must give up its vote before it opens its log.
    RESIGN,
    OPEN_DATA,
    /// Waits until a majority of nodes has applied the same log as this node. If this node's log
    /// were different, it could win an election, and overwrite entries that the other nodes have
    /// acknowledged.
    COMPARE_LOGS,
    CATCH_UP,
    AWAIT_VOTE,
    /// Waits until a majority of the members has become voters, so that a new cluster never
    /// acknowledges data that only its first node has.
    AWAIT_VOTERS,
    /// Reopens the log of a non-voting member. Ratis, the Raft library, switches to its non-voting
    /// "listener" role only when the log is opened. Without that role, the log would close itself
    /// at an election.
    REOPEN_AS_LISTENER,
    READY
  }

  /// The operations of the node that is being started.
  public interface Node {
    Presence presence();

    /// @param former this node's membership in its former cluster, or null if there is none
    /// @return the new membership, or null if there is no cluster yet that this node can join or
    ///   create
    @Nullable Membership findCluster(@Nullable Membership former)
        throws IOException, InterruptedException;

    /// @throws IOException if the configured nodes belong to another cluster
    void requireNoOtherCluster(Membership membership) throws IOException;

    /// Moves the node's data to another folder, so that the node starts empty. The moved files are
    /// kept until [#onReady].
    void setDataAside() throws IOException;

    void openData(Membership membership) throws IOException, InterruptedException;

    /// Opens the log, to apply its entries to the open data.
    ReplicatedLog openLog(Membership membership);

    /// Opens the log only to vote and to store entries. The node's data is damaged, so the entries
    /// are not applied to it.
    ReplicatedLog openLogAsWitness(Membership membership) throws IOException;

    /// Applies the next entry, and may wait a few milliseconds for it to arrive.
    ///
    /// @return whether the node has caught up
    boolean catchUp() throws InterruptedException;

    /// Whether the data and the log must be reopened, because a checkpoint has arrived from another
    /// node, or because the log has closed itself.
    boolean mustReopen();

    /// Closes the log and the data, if they are open.
    void close();

    CompletableFuture<Boolean> requestFromLeader(Change change);

    void onReady(Membership membership) throws IOException;
  }

  private final ClusterSettings settings;
  private final KnownMembers members;
  // the result of inspecting this node's files, which is also reported to other nodes
  private final AtomicReference<Verdict> verdict;
  private final PeerView peers;
  private final Node node;
  private final boolean hasVotes;
  private final LeaderRequest resignation;
  private final LeaderRequest vote;
  private final Interval handOvers;
  private final Interval leaderless;
  private final Interval inspections;
  private volatile Step step = Step.BEGIN;
  private @Nullable ReplicatedLog log;
  private boolean hasReopenedAsListener;
  private @Nullable Membership former;
  private boolean isForgotten;

  public Startup(
      ClusterSettings settings,
      KnownMembers members,
      AtomicReference<Verdict> verdict,
      PeerView peers,
      Node node,
      Clock clock) {
    this.settings = settings;
    this.members = members;
    this.verdict = verdict;
    this.peers = peers;
    this.node = node;
    this.hasVotes = settings.log() == null;
    this.resignation = new LeaderRequest(() -> node.requestFromLeader(Change.RESIGN), clock);
    this.vote = new LeaderRequest(() -> node.requestFromLeader(Change.JOIN), clock);
    this.handOvers = new Interval(clock, HAND_OVER_INTERVAL);
    this.leaderless = new Interval(clock, FORGOTTEN_AFTER);
    this.inspections = new Interval(clock, INSPECTION_INTERVAL);
    inspections.endAfter(INSPECTION_INTERVAL);
  }

  public Step currentStep() {
    return step;
  }

  private Verdict verdict() {
    return requireNonNull(verdict.get());
  }

  private boolean needsCopy() {
    return verdict().needsCopy();
  }

  /// Takes one step.
  ///
  /// @return how long to wait before the next one
  /// @throws IOException if this node cannot be part of the cluster
  public Duration step() throws IOException, InterruptedException {
    Step before = step;
    try {
      step = next();
    } catch (StoreException e) {
      if (e.isReadError() && canCopy()) {
        throw new IOException(members.onDamage(e), e);
      }
      repairOrThrow(e, e.isDamage(), Verdict.Kind.WITNESS);
    } catch (LogException e) {
      repairOrThrow(e, e.isDamage(), Verdict.Kind.DAMAGED_LOG);
    }
    if (step != before || step == Step.CATCH_UP) {
      return Duration.ZERO;
    }
    return step == Step.SEARCH ? SEARCH_INTERVAL : POLL;
  }

  private Step next() throws IOException, InterruptedException {
    if (step != Step.BEGIN && needsCopy()) {
      if (requireMembership().isReplacedBy(peers.present().values())) {
        return giveUpData();
      }
      inspectAgainIfStuck();
    }
    return switch (step) {
      case BEGIN -> begin();
      case SEARCH -> search();
      case AWAIT_PEERS -> hasAgreeingMajority() ? afterAgreement() : step;
      case WITNESS -> witness();
      case RESIGN -> resign();
      case OPEN_DATA -> {
        node.openData(requireMembership());
        yield Step.COMPARE_LOGS;
      }
      case COMPARE_LOGS -> compareLogs();
      case CATCH_UP -> catchUp();
      case AWAIT_VOTE -> node.mustReopen() ? reopen() : hasVote() ? afterVote() : step;
      case AWAIT_VOTERS -> node.mustReopen() ? reopen() : hasEnoughVoters() ? finish() : step;
      case REOPEN_AS_LISTENER -> reopenAsListener();
      case READY -> step;
    };
  }

  private boolean canCopy() {
    Membership membership = members.membership();
    return membership != null && membership.hasOtherCopies();
  }

  /// Handles damage that is noticed only while the data or the log is in use, after the inspection
  /// at startup has passed. Starts a repair if other nodes have a copy, and otherwise rethrows the
  /// failure.
  private void repairOrThrow(RuntimeException failure, boolean isDamage, Verdict.Kind kind)
      throws IOException {
    if (!isDamage || !canCopy()) {
      throw failure;
    }
    close();
    members.enter(Phase.DIFFERING);
    verdict.set(
        new Verdict(
            kind,
            requireMembership(),
            verdict().lastEntry(),
            String.valueOf(failure.getMessage()),
            false));
    step = Step.BEGIN;
  }

  /// Periodically restarts the startup after a read error, so that the files are inspected again.
  /// After a temporary failure of shared storage, all nodes would otherwise wait for a repair that
  /// none of them needs. The restart is postponed while this node has its log open and a healthy
  /// node is present, because that node may need this node's vote.
  private void inspectAgainIfStuck() throws StartAgainException {
    if (log != null && peers.present().values().stream().anyMatch(Presence::isHealthy)) {
      inspections.endAfter(INSPECTION_INTERVAL);
    } else if (verdict().isReadError() && inspections.tryStart()) {
      throw new StartAgainException("Checking whether the files can be read now");
    }
  }

  private Membership requireMembership() {
    return requireNonNull(members.membership());
  }

  private void close() {
    node.close();
    log = null;
  }

  // ---- finding the others

  private Step begin() throws IOException {
    Membership membership = members.membership();
    if (membership == null) {
      return Step.SEARCH;
    }
    if (membership.phase() == Phase.JOINING) {
      LOG.info(
          "The data of this node is incomplete or damaged, so the node joins the cluster again");
      former = membership;
      // must precede forget(), or the remaining data would look like that of a standalone node
      node.setDataAside();
      members.forget();
      return Step.SEARCH;
    }
    if (needsCopy()) {
      LOG.error("The data of this node is damaged. {}", verdict().reason());
    }
    node.requireNoOtherCluster(membership);
    return meetPeers();
  }

  private Step search() throws IOException, InterruptedException {
    Membership found = node.findCluster(former);
    if (found == null) {
      return step;
    }
    members.set(found);
    return meetPeers();
  }

  private Step meetPeers() {
    peers.claims().checkOwnSeat(node.presence());
    if (!hasVotes || members.roster().voters().size() == 2) {
      peers.presentNow(); // this node could form a majority alone, so query the other nodes first
    }
    return Step.AWAIT_PEERS;
  }

  /// Whether a majority of nodes has about the same system time as this node, and has applied the
  /// same log. A clock that is far ahead at startup would make sessions and messages expire on all
  /// nodes. Once a node is running, its clock no longer matters.
  ///
  /// Only nodes with a compatible version count. So a node of the wrong version never opens its
  /// log, and cannot become the leader and write entries that would stop the other nodes.
  private boolean hasAgreeingMajority() {
    Map<String, Presence> present = peers.present();
    if (mayBeClone(present.values())) {
      return false;
    }
    Roster roster = members.roster();
    Health localHealth = node.presence().health();
    long agreeing =
        (roster.votes(settings.node()) ? 1 : 0)
            + present.values().stream()
                .filter(other -> other.hasSameTime() && roster.votes(other.node()))
                .filter(other -> !other.health().contradicts(localHealth))
                .count();
    if (!hasVotes) { // with an external log, a majority of the running nodes is enough
      return 2 * agreeing > 1 + present.size() + peers.incompatible().size();
    }
    Map<String, Roster.Seat> seats = new TreeMap<>(roster.seats());
    seats.keySet().retainAll(roster.voters());
    // The member that was added last may never have started, so it does not count towards the
    // cluster's size unless it responds.
    Map.Entry<String, Roster.Seat> last =
        Collections.max(
            seats.entrySet(), Comparator.comparingLong(seat -> seat.getValue().since()));
    boolean counts =
        last.getValue().since() == 0
            || last.getKey().equals(settings.node())
            || present.containsKey(last.getKey())
            || peers.incompatible().containsKey(last.getKey());
    return 2 * agreeing > seats.size() - (counts ? 0 : 1);
  }

  private boolean mayBeClone(Collection<Presence> others) {
    AddressClaims claims = peers.claims();
    return claims.original() != null
        || others.stream()
            .filter(requireMembership()::includes)
            .anyMatch(other -> claims.awaits(other, settings.node(), settings.address()));
  }

  private Step afterAgreement() throws IOException {
    return switch (requireMembership().phase()) {
      case DIFFERING -> becomeWitness();
      case JOINING -> Step.RESIGN;
      case CREATING, COPYING, MEMBER -> needsCopy() ? becomeWitness() : Step.OPEN_DATA;
      case CLONE, REMOVED -> step; // the HealthMonitor stops the node
    };
  }

  // ---- giving up the vote

  private Step becomeWitness() throws IOException {
    LOG.info("This node keeps its damaged data until the other nodes can form a majority");
    resignation.reset();
    if (verdict().kind() == Verdict.Kind.DAMAGED_LOG) {
      LOG.warn("This node cannot vote in the meantime, because its log is damaged");
    } else if (hasVotes) {
      log = node.openLogAsWitness(requireMembership());
    }
    return Step.WITNESS;
  }

  private Step witness() throws IOException {
    if (resignation.isGranted()) {
      return giveUpData();
    }
    if (leads() && handOvers.tryStart()) {
      handOver();
    }
    return step;
  }

  private Step giveUpData() throws IOException {
    close();
    members.enter(Phase.JOINING);
    verdict.set(Verdict.intact(requireMembership(), -1));
    resignation.reset();
    vote.reset();
    return Step.BEGIN;
  }

  /// Transfers the leadership to a healthy voter. This node can win an election if it has the
  /// longest log, but its data is damaged, so it cannot do the work of a leader.
  private void handOver() {
    ReplicatedLog leading = requireNonNull(log);
    Optional<String> successor =
        peers.present().values().stream()
            .filter(Presence::isHealthy)
            .map(Presence::node)
            .filter(leading.status().voters()::contains)
            .min(Comparator.naturalOrder());
    try {
      successor.ifPresent(leading::transferLeadership);
    } catch (LogException e) {
      LOG.info("This node could not hand over the leadership yet: {}", e.getMessage());
    }
  }

  /// Waits until the leader has revoked this node's vote, before the log is opened. Otherwise, this
  /// node would vote as soon as it has copied the first entries, while its log is still incomplete.
  private Step resign() throws IOException {
    if (!resignation.isGranted()) {
      return step;
    }
    members.enter(Phase.COPYING);
    return Step.OPEN_DATA;
  }

  // ---- catching up

  private Step compareLogs() {
    if (!hasAgreeingMajority()) {
      return step;
    }
    log = node.openLog(requireMembership());
    leaderless.endAfter(FORGOTTEN_AFTER);
    return Step.CATCH_UP;
  }

  private Step reopen() {
    close();
    return Step.OPEN_DATA;
  }

  private Step catchUp() throws InterruptedException {
    if (node.mustReopen()) {
      return reopen();
    }
    isForgotten |= seemsForgotten();
    // The leader sends the whole log before it grants the vote, so request the vote while catching
    // up.
    var unused = hasVote();
    return node.catchUp() ? Step.AWAIT_VOTE : step;
  }

  /// Whether the leader seems to have removed this node from the Raft group. That happens if the
  /// node gave up its vote, and was then restored from an older snapshot, so it does not know that
  /// it has no vote. The leader sends such a node nothing until it joins again.
  private boolean seemsForgotten() {
    if (requireNonNull(log).leader() != null || !hasVotes) {
      leaderless.endAfter(FORGOTTEN_AFTER);
      return false;
    }
    return peers.present().values().stream().anyMatch(Presence::isHealthy)
        && !node.presence().health().hasSteppedAside()
        && leaderless.tryStart();
  }

  /// Whether this node may vote. Requests the vote from the leader if necessary. If this node has
  /// itself been elected leader, it must be a voter, although no other node can confirm that.
  private boolean hasVote() {
    boolean needsVote = requireMembership().phase() == Phase.COPYING || isForgotten;
    return !needsVote || leads() || vote.isGranted();
  }

  private boolean leads() {
    return log != null && settings.node().equals(log.leader());
  }

  /// Chooses the step that follows once this node may vote. It waits for more voters if it is
  /// creating the cluster, or if it is copying the log and is the only voter so far.
  ///
  /// The second case arises because the first entries of a log name the cluster's creator as the
  /// only voter. If the creator copies the log again and crashes after those entries, it can elect
  /// itself, and must not serve clients in that state.
  private Step afterVote() throws IOException {
    Phase phase = requireMembership().phase();
    boolean votesAlone = requireNonNull(log).status().voters().equals(Set.of(settings.node()));
    return phase == Phase.CREATING || phase == Phase.COPYING && votesAlone
        ? Step.AWAIT_VOTERS
        : finish();
  }

  private boolean hasEnoughVoters() {
    return requireNonNull(log).status().voters().size() > members.roster().voters().size() / 2;
  }

  private Step finish() throws IOException {
    Membership membership = requireMembership();
    if (membership.phase() == Phase.COPYING
        && !membership.roster().votes(settings.node())
        && !hasReopenedAsListener) {
      return Step.REOPEN_AS_LISTENER;
    }
    members.enter(Phase.MEMBER);
    node.onReady(membership);
    return Step.READY;
  }

  private Step reopenAsListener() {
    ReplicatedLog open = requireNonNull(log);
    if (!open.nonVoters().contains(settings.node()) && !open.hasClosed()) {
      return step;
    }
    hasReopenedAsListener = true;
    return reopen();
  }

  /// Returns a log message if the start is waiting for something unusual, otherwise null.
  public @Nullable String waitsFor() {
    Presence self = node.presence();
    Map<String, Presence> present = peers.present();
    if (self.health().hasSteppedAside()) {
      return "The disk is nearly full. This node catches up with the others when it has room again";
    }
    List<String> contradicting =
        present.values().stream()
            .filter(other -> other.health().contradicts(self.health()))
            .map(Presence::node)
            .sorted()
            .toList();
    return step == Step.COMPARE_LOGS && !contradicting.isEmpty()
        ? "This node has applied a different log than %s, which can happen after restoring snapshots taken at different times. Start the other nodes, so that a majority can decide"
            .formatted(contradicting)
        : null;
  }
}
