package io.relais.cluster.ordering;

import io.relais.cluster.health.SpaceReclaimer;
import io.relais.cluster.ordering.Requests.Read;
import io.relais.cluster.ordering.Requests.Request;
import io.relais.cluster.ordering.Requests.Submission;
import io.relais.cluster.state.Generation;
import io.relais.cluster.state.NodeState;
import io.relais.cluster.state.SyncSchedule;
import io.relais.storage.Admission;
import io.relais.storage.Command;
import io.relais.storage.State;
import io.relais.storage.StateSizes;
import io.relais.storage.StoreLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies commands on a single node, in the order in which they arrive. Commands that arrive while
/// a batch is being applied form the next batch. After a batch is written and synced, each loop
/// receives its responses in a single task.
public final class LocalOrder implements Order {
  private static final Logger LOG = LoggerFactory.getLogger(LocalOrder.class);

  /// The size limit of a batch. It is needed because several copies of a batch are in memory while
  /// it is written. Wills and delayed messages count towards the limit when they are published.
  private static final long BATCH_BYTES = NodeState.BATCH_BYTES;

  private static final long IDLE_MILLIS_MAX = 1_000;

  private final NodeState nodeState;
  private final State state;
  private final Requests requests;
  private final long incarnation;
  private final DiskSpace space;
  private final Intake intake;
  private final SpaceReclaimer reclaimer;
  private final SyncSchedule syncSchedule;

  // Used only by the applier.
  private final ArrayDeque<Request> batch = new ArrayDeque<>();
  private final List<Request> answers = new ArrayList<>();
  // applied requests whose responses wait for the next sync
  private final List<Request> unsynced = new ArrayList<>();

  /// Records a new start of the node in the store, and marks the sessions that had a connection
  /// when the node last stopped as disconnected.
  public LocalOrder(String node, NodeState nodeState, Requests requests, long reserveBytes) {
    long opening = nodeState.clock.nanos();
    nodeState.resumeTime(0);
    this.nodeState = nodeState;
    this.state = nodeState.state;
    this.requests = requests;
    this.syncSchedule = nodeState.syncSchedule;
    this.space = new DiskSpace(nodeState.tables, reserveBytes, state.sizes()::heldBytes);
    this.intake = new Intake(space, state.admission());
    this.reclaimer = new SpaceReclaimer(nodeState.tables, state);
    this.incarnation = state.incarnation(node) + 1;
    state.beginBatch(nodeState.clock.millis());
    apply(new Command.NodeUp(node, incarnation));
    if (Generation.isUnused(state)) {
      apply(Generation.storeNewest());
    }
    state.commit(nodeState.clock.millis());
    disownAll(node);
    StateSizes restored = state.sizes();
    if (restored.sessions() > 0 || restored.retainedMessages() > 0) {
      LOG.info(
          "Restored {} sessions with {} subscriptions and {} messages, {} retained messages and {}"
              + " delayed messages in {} ms",
          restored.sessions(),
          restored.subscriptions(),
          restored.queuedMessages(),
          restored.retainedMessages(),
          restored.delayedMessages(),
          (nodeState.clock.nanos() - opening) / 1_000_000);
    }
  }

  @Override
  public void begin(StoreLimits limits) {
    apply(new Command.SetLimits(limits));
    updateCapacity();
    state.commit(nodeState.clock.millis());
  }

  private void updateNearLimit() {
    requests.setNearLimit(state.sizes().isNearLimit() || space.isFull());
  }

  private boolean isCapacityOutdated() {
    return space.isWorthLogging(space.capacityBytes(), state.diskCapacityBytes());
  }

  private void updateCapacity() {
    if (isCapacityOutdated()) {
      apply(new Command.SetDiskCapacity(space.capacityBytes()));
    }
  }

  private void apply(Command command) {
    state.apply(command, nodeState.logTimeMillis());
  }

  /// Marks all sessions that are still recorded as connected to a node as disconnected. On a single
  /// node, they all belong to an earlier run of this node. The node may have had a different name
  /// then, because the default is the host name, which changes when a container is recreated.
  private void disownAll(String node) {
    int ended = disown(node, incarnation);
    for (String other : state.nodes()) {
      if (!other.equals(node)) {
        ended += disown(other, Long.MAX_VALUE);
        apply(new Command.NodeGone(other));
        state.commit(nodeState.clock.millis());
      }
    }
    if (ended > 0) {
      LOG.info("{} clients were connected when this node last stopped", ended);
    }
  }

  private int disown(String owner, long before) {
    List<String> clients = state.ownedBefore(owner, before);
    for (int from = 0; from < clients.size(); from += Command.DISOWNED_MAX) {
      int to = Math.min(clients.size(), from + Command.DISOWNED_MAX);
      apply(new Command.Disown(owner, before, List.copyOf(clients.subList(from, to))));
      state.commit(nodeState.clock.millis());
    }
    return clients.size();
  }

  @Override
  public void run(Closing closing) {
    while (true) {
      boolean isClosing = closing.isUnderWay();
      if (!step(isClosing)) {
        if (isClosing) {
          return;
        }
        requests.await(pauseNanos());
      }
    }
  }

  /// Performs one iteration of [#run]. Applies at most one batch, and never waits for requests.
  ///
  /// @return false if there was nothing to do
  boolean step(boolean isClosing) {
    requests.respondToDeferred(state);
    long now = nodeState.logTimeMillis();
    boolean lingers = !isClosing && syncSchedule.isLingering(now);
    requests.setPolling(lingers);
    if (Requests.areOnlyAcknowledgements(batch)) {
      requests.gather(batch, BATCH_BYTES);
    }
    space.poll(now);
    updateNearLimit();
    reclaimer.poll(now);
    boolean isSyncDue = now >= syncSchedule.dueMillis();
    boolean isBatchDue =
        lingers && !isSyncDue ? !Requests.areOnlyAcknowledgements(batch) : !batch.isEmpty();
    if (isBatchDue || state.nextDueMillis() <= now || state.hasGarbage() || isCapacityOutdated()) {
      apply(now);
      return true;
    }
    if (isSyncDue || (isClosing && syncSchedule.isPending())) {
      sync(now);
      return true;
    }
    if (!lingers) {
      syncSchedule.endLinger();
    }
    return false;
  }

  /// Returns how long the applier may sleep before it calls [#step] again, unless a request wakes
  /// it earlier.
  long pauseNanos() {
    long dueMillis = Math.min(state.nextDueMillis(), syncSchedule.wakeMillis());
    return TimeUnit.MILLISECONDS.toNanos(
        Math.clamp(dueMillis - nodeState.logTimeMillis(), 1, IDLE_MILLIS_MAX));
  }

  private void sync(long now) {
    nodeState.commit();
    syncSchedule.onSync(now);
    requests.respond(unsynced);
  }

  private static boolean canWaitForInterval(Request request) {
    return request instanceof Submission submission && submission.cost.canWaitForInterval();
  }

  /// Applies requests until the batch is large enough for a write. The remaining requests stay for
  /// the next batch.
  private void apply(long now) {
    long before = state.position();
    state.beginBatch(nodeState.clock.millis());
    boolean awaited = nodeState.applyWhatIsDue(now);
    updateCapacity();
    List<Request> applied = new ArrayList<>(batch.size());
    // Allow twice the batch size, so that wills and delayed messages that have just been published
    // leave room for requests.
    while (!batch.isEmpty() && state.publishedBytes() <= 2 * BATCH_BYTES) {
      Request request = batch.remove();
      if (request instanceof Submission submission) {
        state.admission().begin(Admission.ROOM_IS_LOGGED);
        if (intake.admits(submission, false)) {
          submission.onApplied(state.apply(submission.command, now));
        }
      }
      awaited |= request.isAwaited() && !canWaitForInterval(request);
      if (request.isAcknowledgement()) {
        syncSchedule.onAcknowledgement();
      }
      applied.add(request);
    }
    boolean hasChanged = state.position() != before;
    if (hasChanged) {
      syncSchedule.onUnsyncedWrite();
    }
    boolean syncs = awaited || now >= syncSchedule.dueMillis();
    if (syncs) {
      sync(now);
    } else if (hasChanged) {
      state.commitLater(nodeState.clock.millis());
    }
    if (awaited && state.sizes().queuedMessages() > 0) {
      syncSchedule.beginLinger(nodeState.logTimeMillis());
      requests.setPolling(true);
    }
    updateNearLimit();
    requests.evaluate(applied, state);
    for (Request request : applied) {
      if (syncs || request instanceof Read<?> || canWaitForInterval(request)) {
        answers.add(request);
      } else {
        unsynced.add(request);
        syncSchedule.onOutcomeHeld(now);
      }
    }
    // Pass the resulting deliveries and other actions to the loops before sending responses. If a
    // client publishes again after an acknowledgement, its new message then cannot overtake the
    // deliveries that this batch has caused.
    nodeState.effects.flush();
    requests.onApplied(applied);
    requests.respond(answers);
  }

  @Override
  public void close() {}

  @Override
  public boolean isDiskFull() {
    return space.isFull();
  }

  @Override
  public DiskSpace space() {
    return space;
  }

  @Override
  public long silentMillis() {
    return 0;
  }

  @Override
  public boolean isShared() {
    return false;
  }

  @Override
  public @Nullable ClusterView cluster() {
    return null;
  }

  @Override
  public long incarnation() {
    return incarnation;
  }
}
