package io.relais.cluster.ordering;

import io.relais.cluster.checkpoint.CheckpointKeeper;
import io.relais.cluster.health.Lag;
import io.relais.cluster.health.LeaderLoss;
import io.relais.cluster.health.SlowNodes;
import io.relais.cluster.health.SpaceReclaimer;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.cluster.membership.AbsentNodes;
import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.membership.Majority;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.membership.RecoveryAdvice;
import io.relais.cluster.ordering.Requests.Read;
import io.relais.cluster.ordering.Requests.Request;
import io.relais.cluster.ordering.Requests.Submission;
import io.relais.cluster.peer.PeerView;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.state.ArrivedEntry;
import io.relais.cluster.state.EntryApplier;
import io.relais.cluster.state.Generation;
import io.relais.cluster.state.LogEntry;
import io.relais.cluster.state.NodeState;
import io.relais.cluster.state.ReplicaCheck;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.runtime.Clock;
import io.relais.storage.Admission;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.Command.Served;
import io.relais.storage.CommandCodec;
import io.relais.storage.DropReason;
import io.relais.storage.Outcome;
import io.relais.storage.State;
import io.relais.storage.StateSizes;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies commands in the order that all nodes of a cluster share. The commands from this node's
/// loops are appended to the log, one entry at a time. Every node applies all log entries,
/// including its own. The node that sent an entry then responds to its loops.
///
/// Owner: the applier. The log's thread delivers entries, and another thread sends them.
public final class ReplicatedOrder implements Order {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedOrder.class);
  private static final int ENTRIES_WAITING_MAX = 64;
  private static final int BYTES_WAITING_MAX = 8 << 20;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Duration LEADER_SILENCE_MAX = Duration.ofSeconds(2);

  /// How often the applier polls while commands of this node are waiting, or are in flight and may
  /// have to be resent.
  private static final long IN_FLIGHT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /// How often the applier polls while this node may soon have to send an empty log entry, for
  /// example to trigger an expiry.
  private static final long DUE_SOON_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long IDLE_MILLIS = 500;

  /// How long a command may wait to be batched with others if no client is waiting for it.
  /// Replicating a log entry costs far more than the commands in it.
  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /// How long a stopping node keeps trying to send its last log entries. Without a majority, this
  /// cannot succeed.
  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// If an external server stores the log, the leader sends an empty log entry after this long
  /// without any entry. The nodes' heartbeats make that log grow even in an idle cluster. The
  /// server can delete them only after a new checkpoint, and a new checkpoint needs a new entry.
  private static final long QUIET_MILLIS_MAX = TimeUnit.MINUTES.toMillis(1);

  /// The upper bound of the random number that [#nextIncarnation] adds to the current time to
  /// create the ID of this node's run.
  private static final int INCARNATION_STEP_MAX = 1_000_000;

  private static final Outcome TOO_LARGE =
      new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.TOO_LARGE,
          "Too large for an entry in the cluster's log");

  private static final Outcome TOO_NEW =
      new Outcome.Refused(
          ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, DropReason.NOT_RECORDED, NOT_FINALIZED);

  private final Clock clock;
  private final String node;
  private final EntryApplier entries;
  private final NodeState nodeState;
  private final State state;
  private final Requests requests;
  private final ReplicatedLog log;
  private final boolean isExternal;
  private final boolean isReplicated;
  private final LinkedBlockingQueue<ArrivedEntry> arrived =
      new LinkedBlockingQueue<>(ENTRIES_WAITING_MAX);
  // limits the total size of the log entries that are waiting to be applied
  private final Semaphore room = new Semaphore(BYTES_WAITING_MAX);
  private final ExecutorService sender;
  private final RandomGenerator random;
  private volatile long incarnation;
  private volatile boolean closed;
  // null if the node makes no checkpoints, in which case the log is never truncated
  private final @Nullable CheckpointKeeper checkpoints;
  private final @Nullable PeerView peers;
  private final @Nullable KnownMembers members;
  private final AbsentNodes absent;
  private final SpaceReclaimer reclaimer;
  private final ReplicaCheck check;
  private final SlowNodes slow;
  private final Lag lag = new Lag();
  private final DiskSpace space;
  private final Intake intake;

  // Used only by the applier.
  private final List<Request> fresh = new ArrayList<>();
  private final ArrayDeque<Request> gathered = new ArrayDeque<>();
  private long gatheredNanos; // when `gathered` became non-empty
  // the log entry in flight; volatile, because other threads read how long it has waited
  private volatile @Nullable Proposal sent;
  private boolean joined;
  // Whether this node has caught up with the store's clock, which all nodes share. Until then, this
  // node's log entries must not advance that clock.
  private volatile boolean hasTime;
  // the remaining commands that release the sessions of earlier runs; set while joining
  private @Nullable Iterator<Command.Disown> toDisown;
  private long lastEntryNanos; // when this node created its last log entry
  private long sequence;
  private boolean isDiskTight;
  private boolean isCapacityDue; // whether the disk was checked since the last `logCapacity`
  private final LeaderLoss leaderLoss = new LeaderLoss();
  private @Nullable String leader; // the leader at the last check

  /// Starts to read the log.
  public ReplicatedOrder(
      String node,
      EntryApplier entries,
      Requests requests,
      ReplicatedLog.Source log,
      @Nullable CheckpointKeeper checkpoints,
      @Nullable PeerView peers,
      @Nullable KnownMembers members,
      long reserveBytes) {
    this(
        node,
        entries,
        requests,
        log,
        checkpoints,
        peers,
        members,
        reserveBytes,
        Executors.newSingleThreadExecutor(Thread.ofPlatform().name("relais-log").factory()),
        new SplittableRandom());
  }

  /// @param sender the executor for calls to the log, which can block. It is shut down when this
  ///   object is closed
  public ReplicatedOrder(
      String node,
      EntryApplier entries,
      Requests requests,
      ReplicatedLog.Source log,
      @Nullable CheckpointKeeper checkpoints,
      @Nullable PeerView peers,
      @Nullable KnownMembers members,
      long reserveBytes,
      ExecutorService sender,
      RandomGenerator random) {
    this.sender = sender;
    this.random = random;
    this.node = node;
    this.entries = entries;
    this.nodeState = entries.nodeState;
    this.clock = nodeState.clock;
    this.lastEntryNanos = clock.nanos();
    this.state = nodeState.state;
    this.requests = requests;
    this.checkpoints = checkpoints;
    this.peers = peers;
    this.members = members;
    this.space = new DiskSpace(nodeState.tables, reserveBytes, state.sizes()::heldBytes);
    this.intake = new Intake(space, state.admission());
    this.reclaimer = new SpaceReclaimer(nodeState.tables, state);
    this.check = new ReplicaCheck(node, this::voters, clock);
    this.slow = new SlowNodes(() -> peers == null ? List.of() : peers.present().values());
    this.incarnation = nextIncarnation();
    this.log = log.open(new LogReader());
    this.isExternal = this.log.external() != null;
    this.isReplicated = !isExternal || Objects.requireNonNull(this.log.external()).isReplicated();
    this.absent = new AbsentNodes(node, state, this.log, members, clock);
  }

  /// Passes log entries from the log's thread to the applier.
  private final class LogReader implements ReplicatedLog.Replica {
    @Override
    public Position newestCheckpoint() {
      return checkpoints == null ? Position.NONE : checkpoints.newest();
    }

    @Override
    public void apply(Position at, byte[] entry) {
      applyCached(at, ByteBuffer.wrap(entry));
    }

    @Override
    public void applyCached(Position at, ByteBuffer entry) {
      if (closed) {
        return;
      }
      try {
        var next = new ArrivedEntry(at, entry);
        room.acquire(permits(next));
        arrived.put(next);
        requests.wake();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        if (!closed) {
          throw new IllegalStateException("An entry of the log would be left out", e);
        }
      }
    }

    @Override
    public Position makeCheckpoint() {
      return checkpoints == null ? Position.NONE : checkpoints.begin(space.isFull());
    }

    /// Downloads a checkpoint, which is used when the node reopens its stored data. See
    /// [#mustReopen].
    @Override
    public void fetchCheckpoint(String from) throws IOException {
      if (checkpoints != null) {
        checkpoints.fetch(from);
      }
    }
  }

  /// Applies log entries until this node has caught up, and releases the sessions of its earlier
  /// runs. Called on the thread that starts the node.
  ///
  /// @return false if the node must reopen its stored data first, see [#mustReopen]
  public boolean join() throws InterruptedException {
    boolean hasJoined = false;
    while (!hasJoined && !mustReopen()) {
      hasJoined = joinStep(IN_FLIGHT_POLL_NANOS);
    }
    return hasJoined;
  }

  /// Whether the node must reopen its stored data, because a checkpoint from another node has
  /// arrived, or the log has closed itself.
  public boolean mustReopen() {
    return hasFetched() || log.hasClosed();
  }

  /// Performs one iteration of [#join], and applies at most one entry.
  ///
  /// @param waitNanos how long to wait for that entry
  /// @return whether this node has joined
  public boolean joinStep(long waitNanos) throws InterruptedException {
    ArrivedEntry next =
        sent == null ? arrived.poll() : arrived.poll(waitNanos, TimeUnit.NANOSECONDS);
    if (next != null) {
      apply(next);
    }
    space.poll(nodeState.logTimeMillis());
    sendAgainIfLost();
    cancelEntryToFormerLeader();
    if (checkpoints != null) {
      checkpoints.poll(entries.last());
    }
    if (sent == null) {
      sendNextOfJoin();
    }
    return joined;
  }

  /// Sends the next log entry that this node needs to join the cluster. The first entry announces a
  /// number that identifies this run of the node (its incarnation). Once that entry appears in the
  /// log, this node has applied all earlier entries. Before that, the node may not know the number
  /// of its previous run, so the new number can be too low. All nodes then ignore the entry, and
  /// this node starts over with a higher number. See [#beginAgain].
  private void sendNextOfJoin() {
    if (sequence == 0 || state.incarnation(node) != incarnation) {
      toDisown = null;
      hasTime = false;
      send(List.of(new Command.NodeUp(node, incarnation)));
      return;
    }
    if (!hasTime) {
      nodeState.resumeTime(reportedTimeMillis());
      hasTime = true;
      // Send an empty log entry with the correct times, because this node's first entry carried an
      // outdated value of the store's clock, so `SystemClocks` could not use it.
      send(List.of());
      return;
    }
    if (toDisown == null) {
      List<String> clients = state.ownedBefore(node, incarnation);
      if (!clients.isEmpty()) {
        LOG.info("{} clients were connected when this node last stopped", clients.size());
      }
      toDisown = AbsentNodes.disown(node, incarnation, clients).iterator();
    }
    if (toDisown.hasNext()) {
      send(List.of(toDisown.next()));
    } else if (Generation.isUnused(state)) {
      send(List.of(Generation.storeNewest()));
    } else if (members != null && members.hasMoved()) {
      // Store this node's new address. If another change of the member list came first, the command
      // has no effect, and is sent again.
      send(List.of(members.storeAddress()));
    } else {
      toDisown = null;
      joined = true;
      check.onStarted();
    }
  }

  private long reportedTimeMillis() {
    Membership membership = members == null ? null : members.membership();
    if (peers == null || membership == null) {
      return 0;
    }
    return peers.present().values().stream()
        .filter(membership::includes)
        .mapToLong(other -> other.health().logTimeMillis())
        .max()
        .orElse(0);
  }

  /// Returns the time on the store's clock, or 0 if this node has not caught up yet. May be called
  /// from any thread.
  public long knownTimeMillis() {
    return hasTime ? nodeState.logTimeMillis() : 0;
  }

  @Override
  public void begin(StoreLimits limits) {
    if (!state.hasLimits() || members != null && !state.limits().equals(limits)) {
      send(List.of(new Command.SetLimits(limits)));
    }
  }

  /// Stops reading the log, so that the node can reopen its stored data.
  public void abandon() {
    closed = true;
    arrived.clear(); // unblocks the log's thread if it is waiting for room in this queue
    room.release(BYTES_WAITING_MAX);
    if (checkpoints != null) {
      checkpoints.close();
    }
    sender.shutdownNow();
    log.close();
    entries.close();
  }

  @Override
  public void run(Closing closing) {
    while (!closing.isUnderWay()) {
      if (!step(false)) {
        requests.await(pauseNanos());
      }
    }
    long closingNanos = clock.nanos();
    while (clock.nanos() - closingNanos < CLOSE_NANOS) {
      if (!step(true)) {
        if (sent == null || isWaitingFutile()) {
          return;
        }
        requests.await(pauseNanos());
      }
    }
  }

  /// Performs one iteration of [#run]. Applies at most one entry, and never blocks.
  ///
  /// @return false if there was nothing to do
  public boolean step(boolean isClosing) {
    try {
      return applyAndSend(isClosing);
    } catch (StoreException e) {
      if (!e.isDamage() || members == null || members.roster().names().size() == 1) {
        throw e;
      }
      throw new StoreException(members.onDamage(e), e);
    }
  }

  private boolean applyAndSend(boolean isClosing) {
    ArrivedEntry next = arrived.poll();
    if (next != null) {
      apply(next);
    }
    // Housekeeping must also run during a constant stream of entries from other nodes.
    runHousekeeping();
    boolean hasRead = requests.respondToDeferred(state);
    // Release the sessions of absent nodes first. This node may always have commands to send, which
    // would otherwise delay the release forever.
    boolean isBusy =
        !isClosing && (releaseAbsentNodes() || logCapacity())
            || sendGathered(isClosing)
            || sendAgainIfLost();
    return next != null || hasRead || isBusy;
  }

  /// Returns how long the applier may sleep before it calls [#step] again, unless a log entry or a
  /// request arrives earlier.
  public long pauseNanos() {
    if (sent != null || !gathered.isEmpty()) {
      return IN_FLIGHT_POLL_NANOS;
    }
    boolean isDueSoon =
        leader == null
            || state.nextDueMillis() <= nodeState.logTimeMillis() + IDLE_MILLIS
            || state.awaitsBatchOf(node)
            || check.owesReport();
    return isDueSoon ? DUE_SOON_POLL_NANOS : TimeUnit.MILLISECONDS.toNanos(IDLE_MILLIS);
  }

  /// Whether it is useless to wait for the log, for example because all nodes stop together.
  private boolean isWaitingFutile() {
    return members != null
        && peers != null
        && (members.isRemoved()
            || silentMillis() > TimeUnit.NANOSECONDS.toMillis(SECOND_NANOS)
                && !isExternal
                && !reachesMajority(peers.present().keySet()));
  }

  private boolean reachesMajority(Set<String> present) {
    Set<String> voters = log.status().voters();
    return 2
            * voters.stream().filter(voter -> voter.equals(node) || present.contains(voter)).count()
        > voters.size();
  }

  @Override
  public void close() {
    abandon();
    if (peers != null) {
      peers.close();
    }
  }

  /// Runs the periodic tasks.
  private void runHousekeeping() {
    if (space.poll(nodeState.logTimeMillis())) {
      isCapacityDue = true;
      if (checkpoints != null && !space.isFull()) {
        checkpoints.onDiskChecked(space.spareBytes());
      }
      // Before the room is logged, only the disk itself shows that a queue may be full.
      isDiskTight =
          isDiskFull() || space.spareBytes() <= state.sizes().heldBytes() / StateSizes.FULL_FACTOR;
    }
    requests.setNearLimit(isDiskTight || state.sizes().isNearLimit());
    slow.poll(clock.nanos());
    reportLeader();
    cancelEntryToFormerLeader();
    if (hasFetched()) {
      throw new StoreException(
          "This node fell so far behind the others that it must restart from their state");
    }
    keepCheckpoints();
  }

  /// Cancels a send to a former leader, because the sender thread may be blocked on a leader that
  /// has fallen silent.
  private void cancelEntryToFormerLeader() {
    Proposal waiting = sent;
    String former = waiting == null ? null : waiting.formerLeader(log);
    if (former != null && peers != null) {
      peers.cancelEntry(former);
    }
  }

  private void reportLeader() {
    String now = log.leader();
    if (now != null && !now.equals(leader)) {
      nodeState.replication.onLeader(now);
      LOG.info("{} leads the cluster", now.equals(node) ? "This node" : now);
    }
    leader = now;
    if (leaderLoss.needsWarning(now != null, clock.nanos())) {
      if (isExternal) {
        LOG.warn("The cluster's log is not responding: nothing is acknowledged until it responds");
      } else if (peers == null || !peers.isLogPaused()) {
        LOG.warn(
            "No node leads the cluster: nothing is acknowledged until a majority agrees on one");
      }
    }
  }

  private boolean hasFetched() {
    return checkpoints != null && checkpoints.hasFetched();
  }

  private void keepCheckpoints() {
    boolean hasShrunk = reclaimer.poll(nodeState.logTimeMillis());
    if (checkpoints != null) {
      if (hasShrunk) {
        checkpoints.renewAll();
      }
      checkpoints.poll(entries.last());
      if (checkpoints.takeDue()) {
        log.requestCheckpoint();
      }
    }
  }

  private boolean releaseAbsentNodes() {
    List<Command> commands = sent == null ? absent.poll() : List.of();
    if (!commands.isEmpty()) {
      send(commands);
    }
    return !commands.isEmpty();
  }

  /// On the leader, logs the disk capacity of the node with the least space, if it has changed.
  private boolean logCapacity() {
    if (!isCapacityDue || sent != null) {
      return false;
    }
    isCapacityDue = false;
    if (!node.equals(leader) || format() < ClusterFormats.NINTH) {
      return false;
    }
    // A node whose disk is already full does not count. It either makes all nodes refuse messages,
    // or pauses its replication so that the others can go on.
    long others = smallestCapacityElsewhere();
    if (space.isFull() && others == Long.MAX_VALUE) {
      return false;
    }
    long bytes = space.isFull() ? others : Math.min(others, space.capacityBytes());
    boolean isOutdated = space.isWorthLogging(bytes, state.diskCapacityBytes());
    if (isOutdated) {
      send(List.of(new Command.SetDiskCapacity(bytes)));
    }
    return isOutdated;
  }

  private long smallestCapacityElsewhere() {
    return peers == null
        ? Long.MAX_VALUE
        : peers.present().values().stream()
            .mapToLong(other -> other.health().capacityBytes())
            .min()
            .orElse(Long.MAX_VALUE);
  }

  private int format() {
    return members == null ? ClusterFormats.OWN.newest() : members.roster().format();
  }

  // ---- sending

  /// Sends the commands that the loops have submitted as a log entry, unless this node already has
  /// an entry in flight.
  ///
  /// @param now true to send without waiting for more commands
  /// @return whether anything was done
  private boolean sendGathered(boolean now) {
    boolean wasEmpty = gathered.isEmpty();
    boolean hasRead = gather();
    if (wasEmpty) {
      gatheredNanos = clock.nanos();
    }
    if (sent != null) {
      return hasRead;
    }
    if (gathered.isEmpty()) {
      return hasRead || sendIfWorkIsDue() || sendOwedReport();
    }
    boolean isAwaited = now || clock.nanos() - gatheredNanos >= LINGER_NANOS;
    boolean needsEntry = false;
    for (Request request : gathered) {
      needsEntry |= request instanceof Submission || request.isAwaited();
      isAwaited |= request.isAwaited() || request instanceof Read<?>;
    }
    if (!needsEntry) { // only reads are waiting, and they need no log entry
      List<Request> reads = new ArrayList<>(gathered);
      gathered.clear();
      serveReads(reads);
      return true;
    }
    if (isAwaited && (now || !holdsBack())) {
      sendNextEntry();
      return true;
    }
    return hasRead;
  }

  /// Whether messages are being delayed so that a slow node can catch up. Requests to the store
  /// then pile up, and the loops stop reading from publishers.
  private boolean holdsBack() {
    return slow.holdsBack(clock.nanos() - lastEntryNanos)
        && gathered.stream()
            .anyMatch(
                request ->
                    request instanceof Submission submission
                        && submission.bytes() > 0
                        && !(submission.command instanceof Command.Claim)
                        && !(submission.command instanceof Command.ClaimAs));
  }

  /// Takes the requests that have arrived. Reads that need not wait for earlier commands
  /// (`isImmediate`) get their response right away, even if an entry is in flight.
  ///
  /// @return whether there were any such reads
  private boolean gather() {
    // no limit is needed, because loops stop reading from publishers when too many requests are
    // waiting
    requests.gather(fresh, Long.MAX_VALUE);
    if (fresh.isEmpty()) {
      return false;
    }
    List<Request> pages = new ArrayList<>();
    for (Request request : fresh) {
      if (request instanceof Read<?> read && read.isImmediate) {
        pages.add(request);
      } else {
        gathered.add(request);
      }
    }
    fresh.clear();
    if (pages.isEmpty()) {
      return false;
    }
    serveReads(pages);
    return true;
  }

  private void serveReads(List<Request> reads) {
    requests.evaluate(reads, state);
    requests.onApplied(reads);
    requests.respond(reads);
  }

  /// Sends the waiting commands as one log entry of limited size. The remaining commands wait for
  /// the next entry.
  private void sendNextEntry() {
    ByteWriter entry = beginEntry();
    List<Request> included = new ArrayList<>(gathered.size());
    boolean isFullElsewhere = isDiskFullElsewhere();
    state
        .admission()
        .begin(
            format() >= ClusterFormats.NINTH
                ? Admission.ROOM_IS_LOGGED
                : Math.min(
                    space.spareBytes(),
                    Math.max(0, smallestCapacityElsewhere() - state.sizes().heldBytes())));
    // A large command gets an entry of its own, so that other commands cannot make it too large.
    while (!gathered.isEmpty()
        && entry.length() < NodeState.BATCH_BYTES
        && (included.isEmpty() || gathered.element().bytes() < NodeState.BATCH_BYTES)) {
      Request next = gathered.remove();
      if (next instanceof Submission submission) {
        submission.refused = !add(submission, entry, isFullElsewhere);
      }
      included.add(next);
    }
    send(entry, included);
  }

  /// Adds a command to the entry, or returns false if the command is refused. This is the last
  /// chance to refuse it, because all nodes must apply every command that is in the log.
  private boolean add(Submission submission, ByteWriter entry, boolean isFullElsewhere) {
    if (!intake.admits(submission, isFullElsewhere)) {
      return false;
    }
    int before = entry.length();
    CommandCodec.write(entry, submission.command);
    boolean isTooNew = CommandCodec.formatOf(entry.array()[before]) > entry.array()[0];
    if (isTooNew || entry.length() > log.entryBytesMax()) {
      entry.cut(before);
      submission.outcome = isTooNew ? TOO_NEW : TOO_LARGE;
      return false;
    }
    return true;
  }

  /// On the leader, sends an empty log entry if time-based work, such as an expiry, is due and no
  /// node is sending entries. The entry advances the store's clock, which makes all nodes perform
  /// that work.
  private boolean sendIfWorkIsDue() {
    boolean isTime =
        state.hasGarbage()
            || state.nextDueMillis() <= nodeState.logTimeMillis()
            || isExternal && nodeState.logTimeMillis() - state.logTimeMillis() > QUIET_MILLIS_MAX;
    if (!isTime || !node.equals(log.leader())) {
      return false;
    }
    send(List.of());
    return true;
  }

  /// Sends an empty log entry if one is needed for any of these reasons:
  ///
  /// - This node must report the digest of its data, so that the nodes can tell whose data is wrong
  ///   (see [ReplicaCheck]).
  /// - A retained message was published to a will's topic since this node's last entry. If the node
  ///   dies, its clients' wills get the time of that entry, so they would wrongly count as older
  ///   than the retained message.
  /// - A checkpoint has been requested, which needs a new entry.
  private boolean sendOwedReport() {
    long quietNanos = clock.nanos() - lastEntryNanos;
    boolean isDue =
        (check.owesReport() || checkpoints != null && checkpoints.needsEntry())
                && quietNanos > SECOND_NANOS
            || state.awaitsBatchOf(node) && quietNanos > LINGER_NANOS;
    if (isDue) {
      send(List.of());
    }
    return isDue;
  }

  private void send(List<Command> commands) {
    ByteWriter entry = beginEntry();
    commands.forEach(command -> CommandCodec.write(entry, command));
    send(entry, List.of());
  }

  private ByteWriter beginEntry() {
    sequence++;
    lastEntryNanos = clock.nanos();
    return LogEntry.begin(
        format(),
        new Command.BeginBatch(node, incarnation, sequence),
        hasTime ? nodeState.logTimeMillis() : state.logTimeMillis(),
        clock.millis(),
        check.nextReport());
  }

  private void send(ByteWriter entry, List<Request> from) {
    var proposal = new Proposal(sequence, entry.copy(), from, clock);
    sent = proposal;
    if (peers == null || !proposal.offer(log, peers)) {
      proposal.send(log, sender);
    }
  }

  private boolean sendAgainIfLost() {
    Proposal waiting = sent;
    boolean isLost = waiting != null && waiting.isLost(log);
    if (waiting != null && isLost) {
      waiting.send(log, sender);
    }
    return isLost;
  }

  // ---- applying

  private void apply(ArrivedEntry next) {
    LogEntry entry = next.take();
    compare(entry);
    Proposal waiting = sent;
    boolean isOwn =
        waiting != null
            && entry.begin().node().equals(node)
            && entry.begin().incarnation() == incarnation
            && entry.begin().sequence() == waiting.sequence;
    Iterator<Request> submitted = waiting != null && isOwn ? waiting.requests.iterator() : null;
    boolean isRepeated =
        !entries.apply(
            next.at, entry, isOwn, (command, outcome) -> onApplied(command, outcome, submitted));
    check.onApplied(next.at.index(), state.digest());
    slow.onApplied(next.at.index(), next.size, clock.nanos());
    if (checkpoints != null) {
      checkpoints.onApplied(next.size);
    }
    nodeState.effects.flush();
    nodeState.effects.applied(state.position());
    room.release(permits(next));
    if (waiting == null || !isOwn) {
      return;
    }
    if (isRepeated) {
      beginAgain(waiting);
    } else {
      nodeState.replication.onApplied(clock.nanos() - waiting.createdNanos);
      requests.evaluate(waiting.requests, state);
      sent = null;
      requests.onApplied(waiting.requests);
      requests.respond(new ArrayList<>(waiting.requests));
    }
  }

  /// Returns how many permits of the `room` semaphore an entry takes: one per byte. An entry that
  /// exceeds the limit takes all permits, so it is queued alone.
  private static int permits(ArrivedEntry entry) {
    return Math.min(entry.size, BYTES_WAITING_MAX);
  }

  private Set<String> voters() {
    return members == null ? log.status().voters() : members.roster().voters();
  }

  /// Stops this node if its state differs from the majority's state. At its next start, the node
  /// copies the majority's data.
  private void compare(LogEntry entry) {
    List<String> majority = check.onReport(entry.begin().node(), entry.report(), joined);
    if (majority.isEmpty()) {
      return;
    }
    if (members != null) {
      members.markAsDiffering();
    }
    throw new StoreException(
        "After entry %d of the log, the data of this node differs from the data of %s. Check this node's disk and memory. At its next start, it copies their data"
            .formatted(entry.report().index(), String.join(" and ", majority)));
  }

  /// Resends the commands of a log entry that all nodes have ignored, because they considered this
  /// node down and released its sessions. This node first takes a new run ID (incarnation), as if
  /// it had restarted. If a client has connected to another node in the meantime, that client's
  /// commands are refused individually.
  private void beginAgain(Proposal refused) {
    if (joined) {
      LOG.warn("The other nodes considered this node down: its clients must reconnect");
    }
    incarnation = nextIncarnation();
    sent = null;
    refused.requests.reversed().forEach(gathered::addFirst);
  }

  /// Returns a new number that identifies this run of the node. It includes a random part.
  /// Otherwise, a clock that was set back could produce the same number twice, and this node would
  /// mistake log entries of its earlier run for its own.
  private long nextIncarnation() {
    return Math.max(state.incarnation(node), clock.millis())
        + 1
        + random.nextInt(INCARNATION_STEP_MAX);
  }

  /// Handles a command that has just been applied from a log entry.
  ///
  /// @param submitted the entry's requests that have no outcome yet, or null if this node is not
  ///   waiting for the entry
  private void onApplied(Command command, Outcome outcome, @Nullable Iterator<Request> submitted) {
    publish(command, outcome, submitted != null);
    if (command instanceof Command.NodeGone) {
      absent.onNodeGone();
    }
    if (members != null && KnownMembers.isChange(command)) {
      members.learn(state.documents());
      if (checkpoints != null) {
        // checkpoint now, so that a new cluster node has few log entries to replay
        checkpoints.makeDue();
      }
    }
    while (submitted != null && submitted.hasNext()) {
      if (submitted.next() instanceof Submission submission && !submission.refused) {
        submission.onApplied(outcome);
        break;
      }
    }
  }

  /// Delivers a message from another node to the clean sessions on this node.
  ///
  /// A message from this node is not delivered here, because the code that submitted it does that.
  /// But if this node chose another node to deliver the message to a shared subscription, this
  /// method starts to track the message, because the chosen node may die before it receives the
  /// message.
  private void publish(Command command, Outcome outcome, boolean isOwn) {
    if (!(command instanceof Command.Append append)
        || !(outcome
            instanceof
            Outcome.Appended(int unused, boolean duplicate, List<SubscriptionFilter> queued))
        || duplicate) {
      return;
    }
    List<Served> served = append.served();
    if (!isOwn) {
      nodeState.effects.publishedElsewhere(
          state.position(),
          append.message(),
          served.stream().filter(choice -> choice.node().equals(node)).map(Served::group).toList(),
          group ->
              !queued.contains(group)
                  && served.stream().noneMatch(choice -> choice.group().equals(group)));
    } else if (!served.isEmpty()) {
      nodeState.effects.entrusted(state.position(), append.message(), served);
    }
  }

  @Override
  public boolean isDiskFull() {
    return space.isFull() || isDiskFullElsewhere();
  }

  @Override
  public DiskSpace space() {
    return space;
  }

  private boolean isDiskFullElsewhere() {
    return peers != null && peers.present().values().stream().anyMatch(Presence::isDiskFull);
  }

  @Override
  public long silentMillis() {
    Proposal waiting = sent;
    return waiting == null ? 0 : waiting.waitedMillis();
  }

  @Override
  public boolean isShared() {
    return true;
  }

  @Override
  public boolean isReplicated() {
    return isReplicated;
  }

  @Override
  public ClusterView cluster() {
    ReplicatedLog.Status status = log.status();
    ArrivedEntry next = arrived.peek();
    long applied = next == null ? status.given() : Math.min(status.given(), next.at.index() - 1);
    // Also use the log indexes that the other nodes report, because this node's log does not learn
    // of commits while the disk hangs, or while replication is paused due to a full disk.
    Map<String, Presence> others = peers == null ? Map.of() : peers.present();
    long newest =
        Math.max(
            status.committed(), Majority.newestApplied(others, status.voters(), status.leader()));
    return new ClusterView(
        status.leader(),
        status.voters(),
        log.silent(AbsentNodes.SILENCE_MAX),
        peers == null ? Map.of() : peers.addresses(),
        newest,
        applied,
        log.external(),
        slow.names(),
        check.differing(),
        obstacle(status, others),
        lag.isBehind(applied, newest, clock.nanos()),
        log.diskWait());
  }

  /// Describes what this node cannot reach, or returns null if it knows of no specific problem. See
  /// [ClusterView#obstacle].
  private @Nullable String obstacle(ReplicatedLog.Status status, Map<String, Presence> others) {
    String leading = status.leader();
    if (leading == null) {
      return peers == null || isExternal ? null : missingMajority(status.voters(), others);
    }
    if (peers != null && !isExternal && peers.isSilentFor(leading, LEADER_SILENCE_MAX)) {
      return "the leader %s at %s; check the network and its firewall"
          .formatted(leading, peers.addresses().get(leading));
    }
    long waited = silentMillis();
    return waited < SILENCE_MILLIS_MAX
        ? null
        : "the cluster's log, for which a change has waited %d s; check the disks and the network"
            .formatted(waited / 1_000);
  }

  private @Nullable String missingMajority(Set<String> voters, Map<String, Presence> others) {
    if (members != null && members.roster().isLostWith(Presence.empty(others.values()))) {
      var here = new RecoveryAdvice.Copy(node, true, entries.last().index());
      Membership membership = Objects.requireNonNull(members.membership());
      return "a majority. " + new RecoveryAdvice(membership, here, others.values()).text();
    }
    var down = new TreeSet<>(voters);
    down.remove(node);
    down.removeAll(others.keySet());
    return down.isEmpty()
        ? null
        : "a majority of %s; start the nodes that are down (%s), or repair the network between them"
            .formatted(String.join(", ", new TreeSet<>(voters)), String.join(", ", down));
  }

  @Override
  public long incarnation() {
    return incarnation;
  }
}
