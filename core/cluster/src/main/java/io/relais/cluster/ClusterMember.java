package io.relais.cluster;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.checkpoint.CheckpointKeeper;
import io.relais.cluster.health.HealthMonitor;
import io.relais.cluster.health.NodeProblem;
import io.relais.cluster.health.NodeProblems;
import io.relais.cluster.health.StepAside;
import io.relais.cluster.health.StoreHealth;
import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.membership.ClusterAddresses;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.membership.LeaderRequest;
import io.relais.cluster.membership.Majority;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.membership.Membership.Phase;
import io.relais.cluster.membership.RecoveryAdvice;
import io.relais.cluster.ordering.ReplicatedOrder;
import io.relais.cluster.ordering.Requests;
import io.relais.cluster.peer.Health;
import io.relais.cluster.peer.Milestone;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Peers;
import io.relais.cluster.peer.Peers.Change;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Presence.Standing;
import io.relais.cluster.peer.Roster;
import io.relais.cluster.startup.ClusterSearch;
import io.relais.cluster.startup.StartDiagnosis;
import io.relais.cluster.startup.Startup;
import io.relais.cluster.startup.Verdict;
import io.relais.cluster.state.EntryApplier;
import io.relais.cluster.state.LogEntry;
import io.relais.cluster.state.NodeState;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.storage.ClusterFormats;
import io.relais.storage.table.StoreException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A cluster node from startup to shutdown, independent of real threads, files and sockets. It
/// connects the state machines ([Startup], [HealthMonitor] and [StepAside]) to each other and to
/// the node's disk, log and threads ([Machine]). It also responds to requests from the other nodes.
///
/// Owner: the thread that starts the node. After startup, a single thread calls [#watch]. Requests
/// from other nodes call [Duties] on any thread.
final class ClusterMember {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMember.class);

  /// How often [#watch] must be called. This is also the interval at which the other nodes are
  /// polled.
  static final Duration WATCH_PERIOD = Duration.ofMillis(500);

  private static final Duration START_WATCH_PERIOD = Duration.ofMillis(200);

  /// The objects that exist only while this node's stored data and the replicated log are both
  /// open.
  record Open(NodeState state, Requests requests, ReplicatedOrder order, ClusterControl control) {}

  private final ClusterSettings settings;
  private final KnownMembers members;
  // the result of inspecting the data directory; updated by Startup
  private final AtomicReference<Verdict> verdict;
  private final Machine machine;
  private final StoreHealth health;
  private final Clock clock;
  private final long process;
  private final ClusterAddresses addresses;
  private final Duties duties = new Duties();
  private final NodeProblems problems;
  private final HealthMonitor monitor;
  private final StepAside stepAside;
  private final Interval watches;
  private final PeerView peers;
  private final ClusterSearch search;
  private final Startup startup;
  private volatile boolean isRepairing;
  // whether the other voters with free disk space form a majority, so that this node may pause log
  // replication if its disk is full
  private volatile boolean canStepAside;
  private volatile boolean hasStarted;
  private volatile @Nullable Long repairedNanos;
  private volatile @Nullable EntryApplier entries;
  private volatile @Nullable ReplicatedLog log;
  private volatile @Nullable Open open;
  private List<Milestone> storedTerms = List.of();

  ClusterMember(
      ClusterSettings settings,
      KnownMembers members,
      Verdict inspected,
      Machine machine,
      StoreHealth health,
      Clock clock)
      throws IOException {
    this.settings = settings;
    this.members = members;
    this.verdict = new AtomicReference<>(inspected);
    this.repairedNanos = inspected.kind() == Verdict.Kind.REBUILD ? clock.nanos() : null;
    this.machine = machine;
    this.health = health;
    this.clock = clock;
    this.process = machine.random().nextLong();
    this.addresses = new ClusterAddresses(settings, members.roster());
    this.problems = new NodeProblems(clock);
    this.monitor = new HealthMonitor(settings.data(), members, clock);
    var consent = new LeaderRequest(() -> askLeader(Change.STEP_ASIDE), clock);
    this.stepAside = new StepAside(new Leaver(), consent, clock);
    this.watches = new Interval(clock, START_WATCH_PERIOD);
    this.isRepairing = machine.hasDataSetAside();
    // From here on, requests from other nodes can call `duties`.
    this.peers = machine.connect(duties, addresses);
    this.search = new ClusterSearch(settings, peers, machine.random());
    this.startup = new Startup(settings, members, verdict, peers, new Starter(), clock);
    members.setListener(addresses::onRoster);
  }

  /// Performs one step of the startup.
  ///
  /// @return how long to wait before the next step
  /// @throws IOException if this node cannot be part of the cluster. The message says why
  Duration startStep() throws IOException, InterruptedException {
    if (watches.tryStart()) {
      watch();
    }
    return monitor.isStopping() ? START_WATCH_PERIOD : startup.step();
  }

  /// Returns the node's state and the objects that use the open log, or null until startup has
  /// finished.
  @Nullable Open started() {
    return startup.currentStep() == Startup.Step.READY ? open : null;
  }

  /// Checks the health of this node and the other nodes.
  ///
  /// @throws IOException if this node must stop. The message says why
  void watch() throws IOException {
    if (members.membership() == null) {
      return;
    }
    Presence localPresence = duties.presence();
    var cluster = Majority.of(localPresence, peers.present().values());
    Open running = open;
    ReplicatedLog openLog = log;
    Set<String> voters =
        openLog == null ? localPresence.roster().voters() : Majority.voters(openLog);
    problems.update(localPresence, cluster.nodes(), peers.claims().clones());
    String unreadable = openLog == null ? null : openLog.takeReadFailure();
    // Report a read error rather than corruption. The next startup inspects the log, and decides
    // whether it is corrupt.
    if (unreadable != null) {
      health.onDamage(StoreException.readError(unreadable, null));
    }
    StoreException damage = started() == null ? null : health.failure();
    // A closed log is a reason to stop only after startup, or while a node with damaged data is
    // still voting (WITNESS). In all other steps, the startup reopens the log itself.
    boolean needsLog = started() != null || startup.currentStep() == Startup.Step.WITNESS;
    monitor.onLog(needsLog && openLog != null ? openLog.closeReason() : null);
    monitor.step(localPresence, cluster, voters, peers.claims().original(), damage);
    if (settings.log() == null) {
      canStepAside = cluster.hasRoomWithout(localPresence.node(), voters);
      String leader = openLog == null ? null : openLog.leader();
      long newest =
          leader == null
              ? Presence.UNKNOWN
              : Math.max(0, Majority.newestApplied(peers.present(), voters, leader));
      stepAside.step(isDiskFull(), canStepAside, localPresence.applied(), newest);
      storeTerms();
    }
    if (running != null) {
      running.control.limits().step();
    }
  }

  private void storeTerms() {
    EntryApplier applied = entries;
    List<Milestone> starts = applied == null ? storedTerms : applied.milestones.termStarts();
    if (!starts.equals(storedTerms)) {
      machine.storeTerms(starts);
      storedTerms = starts;
    }
  }

  private boolean isDiskFull() {
    Open running = open;
    return running != null && running.order.space().isFull();
  }

  /// Whether this node's full disk requires all nodes to refuse messages. False once this node has
  /// paused log replication ([StepAside]). Also false for a starting node that can pause
  /// replication as soon as its log is open, so that a restart with a full disk does not disturb
  /// the publishers again.
  private boolean needsRefusals() {
    return isDiskFull() && !stepAside.isAside() && (hasStarted || !canStepAside);
  }

  private boolean wasRepaired() {
    Long since = repairedNanos;
    return since != null && clock.nanos() - since < NodeProblems.SHOWN_AFTERWARDS.toNanos();
  }

  private boolean hasLeader() {
    ReplicatedLog openLog = log;
    return openLog != null && openLog.leader() != null;
  }

  /// Closes the log and the data after a startup that has not finished.
  void abandon() {
    Open running = open;
    ReplicatedLog witness = log;
    EntryApplier data = entries;
    open = null;
    log = null;
    entries = null;
    if (running != null) {
      running.order.abandon();
    } else if (witness != null) {
      witness.close();
    }
    if (data != null) {
      data.close();
      data.nodeState.state.close();
    }
  }

  /// Collects the facts from which [StartDiagnosis] explains why the startup is waiting.
  ///
  /// @param waitsForLog the reason why the node cannot use its external log, or null if there is no
  ///   such problem
  StartDiagnosis.Situation situation(@Nullable String waitsForLog) {
    return new StartDiagnosis.Situation(
        members.membership(),
        search.waitsFor(),
        waitsForLog == null ? startup.waitsFor() : waitsForLog,
        hasLeader(),
        peers.present(),
        peers.incompatible(),
        members.roster().names().size(),
        verdict().needsCopy(),
        RecoveryAdvice.Copy.of(duties.presence()));
  }

  private Verdict verdict() {
    return requireNonNull(verdict.get());
  }

  private boolean hasDamagedData(@Nullable Membership membership) {
    return verdict().needsCopy() || membership != null && membership.phase() == Phase.DIFFERING;
  }

  /// Asks the leader for a cluster change, such as letting this node join. A node without a log
  /// does not know which node leads, so the request is tried on all nodes.
  private CompletableFuture<Boolean> askLeader(Change change) {
    return machine.inBackground(
        () -> {
          Open running = open;
          if (change == Change.STEP_ASIDE
              && running != null
              && running.control.onChange(change, settings.node()).isEmpty()) {
            return true; // this node is itself the leader, and has granted the request
          }
          return peers.present().keySet().stream()
              .sorted()
              .anyMatch(other -> grants(other, change));
        });
  }

  private boolean grants(String other, Change change) {
    String refusal;
    try {
      refusal = peers.requestChange(other, change, settings.node());
    } catch (IOException e) {
      refusal = e.toString();
    }
    LOG.debug("{} responded to the request {}: '{}'", other, change, refusal);
    return refusal.isEmpty();
  }

  private Standing standing(@Nullable Membership membership) {
    if (membership != null) {
      boolean isEmpty = membership.phase() == Phase.JOINING || hasDamagedData(membership);
      return isEmpty ? Standing.EMPTY : Standing.MEMBER;
    }
    return machine.hasTables() && !isRepairing ? Standing.ALONE : Standing.EMPTY;
  }

  private void warnIfListDiffers() {
    Roster roster = members.roster();
    Map<String, InetSocketAddress> listed = settings.configured().addresses();
    // Compare addresses only for running nodes, because a node that is down may be moving to its
    // listed address.
    boolean differs =
        !listed.keySet().equals(roster.names())
            || peers.present().keySet().stream()
                .anyMatch(other -> !Objects.equals(listed.get(other), addresses.all().get(other)));
    if (settings.discovery() == null && differs) {
      LOG.warn(
          "The members of the cluster are {}. List them in cluster.members, so that this node can find"
              + " them if it loses its data",
          roster);
    }
  }

  private final class Leaver implements StepAside.Node {
    @Override
    public void handOver() {
      requireNonNull(open).control.handOver();
    }

    @Override
    public void pauseLog(boolean isPaused) {
      peers.pauseLog(isPaused);
    }
  }

  private final class Starter implements Startup.Node {
    @Override
    public Presence presence() {
      return duties.presence();
    }

    @Override
    public @Nullable Membership findCluster(@Nullable Membership former)
        throws IOException, InterruptedException {
      boolean hasData = standing(null) == Standing.ALONE;
      Membership found = search.find(hasData, former);
      if (found != null) {
        machine.prepare(found, hasData);
      }
      return found;
    }

    @Override
    public void requireNoOtherCluster(Membership membership) throws IOException {
      search.requireNoOtherCluster(membership);
    }

    @Override
    public void setDataAside() throws IOException {
      machine.setDataAside();
      isRepairing = machine.hasDataSetAside();
      storedTerms = List.of();
      health.onReplaced();
    }

    @Override
    public void openData(Membership membership) throws IOException, InterruptedException {
      EntryApplier opened = machine.openData(membership);
      entries = opened;
      members.learn(opened.nodeState.state.documents());
    }

    @Override
    public ReplicatedLog openLog(Membership membership) {
      EntryApplier data = requireNonNull(entries);
      var requests = new Requests();
      var keeper =
          new CheckpointKeeper(
              machine.checkpoints(),
              peers::present,
              data.nodeState.tables,
              requests::wake,
              machine.newThread("relais-checkpoints"),
              clock);
      var order =
          new ReplicatedOrder(
              settings.node(),
              data,
              requests,
              replica -> open(membership, replica),
              keeper,
              peers,
              members,
              settings.diskReserveBytes(),
              machine.newThread("relais-log"),
              machine.random());
      ReplicatedLog opened = requireNonNull(log);
      var control =
          new ClusterControl(
              settings,
              members,
              peers,
              opened,
              requests,
              data.nodeState.state,
              duties,
              clock,
              machine::pause);
      open = new Open(data.nodeState, requests, order, control);
      return opened;
    }

    @Override
    public ReplicatedLog openLogAsWitness(Membership membership) throws IOException {
      machine.useDownloadedCheckpoint();
      return open(membership, new Witness(machine.checkpoints().newest()));
    }

    private ReplicatedLog open(Membership membership, ReplicatedLog.Replica replica) {
      ReplicatedLog opened = machine.openLog(membership, replica);
      log = opened;
      return opened;
    }

    @Override
    public boolean catchUp() throws InterruptedException {
      return requireNonNull(open).order.joinStep(machine.entryWait().toNanos());
    }

    @Override
    public boolean mustReopen() {
      return requireNonNull(open).order.mustReopen();
    }

    @Override
    public void close() {
      abandon();
    }

    @Override
    public CompletableFuture<Boolean> requestFromLeader(Change change) {
      return ClusterMember.this.askLeader(change);
    }

    @Override
    public void onReady(Membership membership) throws IOException {
      if (isRepairing) {
        machine.deleteDataSetAside(membership.cluster());
        LOG.info("This node is repaired: it has a verified copy of the other nodes' data");
        repairedNanos = clock.nanos();
        isRepairing = false;
      }
      hasStarted = true;
      warnIfListDiffers();
    }
  }

  /// Receives the log entries on a node whose data is damaged. It applies no entries and creates no
  /// checkpoints, so the log keeps all its entries.
  private record Witness(Position newestCheckpoint) implements ReplicatedLog.Replica {
    @Override
    public void apply(Position at, byte[] entry) {}

    @Override
    public Position makeCheckpoint() {
      return Position.NONE;
    }

    @Override
    public void fetchCheckpoint(String from) {}
  }

  /// Responds to requests from other nodes.
  private final class Duties implements Peers.Duties, ClusterControl.Self {
    @Override
    public Presence presence() {
      Membership membership = members.membership();
      Open running = open;
      EntryApplier data = entries;
      return new Presence(
          settings.node(),
          standing(membership),
          membership == null ? "" : membership.cluster().toString(),
          hasLeader(),
          needsRefusals(),
          membership == null ? settings.configured() : membership.roster(),
          running != null && running.control.isServing(),
          running == null ? "" : running.control.clientAddress(),
          0,
          settings.logType(),
          ClusterFormats.OWN.newest(),
          data == null ? Presence.UNKNOWN : data.last().index(),
          running == null ? null : running.control.limits().desiredLimits(),
          health(membership, data));
    }

    /// Describes this node's health. Nodes normally report some of their applied log entries
    /// ([Milestone]), to detect diverged logs. These are omitted if an external server stores the
    /// log, because such a server can lose entries, so the comparison would prove nothing.
    private Health health(@Nullable Membership membership, @Nullable EntryApplier data) {
      ReplicatedLog openLog = log;
      Open running = open;
      return new Health(
          process,
          isRepairing || health.damage() != null || hasDamagedData(membership),
          wasRepaired(),
          stepAside.isAside(),
          openLog == null ? 0 : Math.clamp(openLog.diskWait().toMillis(), 0, Integer.MAX_VALUE),
          data == null || settings.log() != null ? List.of() : data.milestones.all(),
          running == null ? 0 : running.order.knownTimeMillis(),
          verdict().lastEntry(),
          running == null || isDiskFull() ? Long.MAX_VALUE : running.order.space().capacityBytes());
    }

    @Override
    public boolean refusesClients() {
      return stepAside.refusesClients();
    }

    @Override
    public List<NodeProblem> problems() {
      return problems.all();
    }

    /// Parses the entry before appending it. Every node must be able to apply every log entry,
    /// because an unreadable entry would halt all nodes.
    @Override
    public boolean onEntry(byte[] entry) {
      LogEntry.read(entry);
      return log instanceof Consensus.Log consensusLog && consensusLog.append(entry);
    }

    @Override
    public String onChange(Change change, String member) {
      Open running = open;
      return running == null
          ? "The node '" + settings.node() + "' is still starting"
          : running.control.onChange(change, member);
    }

    @Override
    public void onRoster(Roster roster) {
      members.learn(roster);
    }

    @Override
    public void onMoved(String member) {
      if (log instanceof Consensus.Log consensusLog) {
        consensusLog.reconnect(member);
      }
    }

    @Override
    public void onBack(String member) {
      if (log instanceof Consensus.Log consensusLog) {
        consensusLog.onBack(member);
      }
    }

    @Override
    public void onUnreachable(String member) {
      if (log instanceof Consensus.Log consensusLog) {
        consensusLog.onUnreachable(member);
      }
    }
  }
}
