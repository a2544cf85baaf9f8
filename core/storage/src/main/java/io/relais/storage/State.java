package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command.Due;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// All data that survives a restart. Only commands change this state, one after the other. The
/// result depends only on the commands and their timestamps, so it is the same on every node.
///
/// A batch is any number of [#apply] calls and one [#commit]. After the commit, the changes are as
/// durable as the underlying key-value store ([Tables]) allows.
///
/// Owner: the applier. Any thread may call [#hasSession], [#clientIds], [#durable], [#users],
/// [#documents], [#births], [#streams], [#replayStreams], [#setAside] and [#sizes]. Limits:
/// [StoreLimits], set by a command.
public final class State implements KeptState, AutoCloseable {
  private final Tables tables;
  private final Batch batch;
  private final Progress progress = new Progress();
  private final LogEntryRefusals refusals = new LogEntryRefusals(progress);
  private final Usage usage;
  private final MessagePool pool;
  private final Schedule schedule;
  private final Queues queues;
  private final RetainedMessages retained;
  private final Nodes nodes;
  private final Sessions sessions;
  private final WillTopics willTopics;
  private final Wills wills;
  private final DurableSubscriptions durable = new DurableSubscriptions();
  private final ExclusiveFilters exclusive;
  private final Streams streams;
  private final Streams replayStreams;
  private final Effects effects;
  private final QueueLimits queueLimits;
  private final Admission admission;
  private final Messages messages;
  private final SetAsideLists setAside;
  private final DelayedMessages delayed;
  private final SharedQueues sharedQueues;
  private final Subscriptions subscriptions;
  private final SessionLifecycle lifecycle;
  private final SessionOwners owners;
  private final QueueSweeps sweeps;
  private final Users users;
  private final Documents documents;
  private final Births births;
  private final LongestQueues longestQueues;
  private final StateSizes sizes = new StateSizes();
  private long syncedPosition; // the number of applied commands at the last completed sync to disk
  private long wallMillis;

  private State(Tables tables, Effects effects) {
    this.tables = tables;
    this.effects = effects;
    batch = new Batch(tables);
    usage = new Usage(batch);
    pool = new MessagePool(batch, progress, usage);
    schedule = new Schedule(batch);
    queues = new Queues(batch, progress, pool);
    retained = new RetainedMessages(batch, progress, usage, pool, schedule);
    nodes = new Nodes(batch, progress);
    sessions = new Sessions(batch, usage);
    willTopics = new WillTopics(batch, progress);
    wills = new Wills(batch, usage, willTopics);
    exclusive = new ExclusiveFilters(batch, usage);
    streams = new Streams(batch, progress, usage, sizes, effects, durable, refusals, false);
    replayStreams = new Streams(batch, progress, usage, sizes, effects, durable, refusals, true);
    queueLimits = new QueueLimits(progress, usage, refusals);
    var unreadable = new UnreadableMessages(progress, usage, queueLimits, sessions);
    admission =
        new Admission(usage, queueLimits, unreadable, sessions, durable, streams, replayStreams);
    messages =
        new Messages(
            progress,
            usage,
            queueLimits,
            unreadable,
            pool,
            queues,
            retained,
            sessions,
            durable,
            streams,
            replayStreams,
            willTopics,
            effects,
            this::relieveMemory);
    setAside = new SetAsideLists(batch, usage, streams, sessions, messages);
    delayed = new DelayedMessages(batch, progress, usage, schedule, sessions, messages);
    sharedQueues =
        new SharedQueues(
            batch, progress, usage, queues, sessions, durable, effects, this::relieveMemory);
    subscriptions =
        new Subscriptions(
            batch, usage, sessions, durable, sharedQueues, exclusive, retained, messages);
    lifecycle =
        new SessionLifecycle(
            progress,
            usage,
            sessions,
            wills,
            schedule,
            queues,
            sharedQueues,
            subscriptions,
            messages,
            delayed,
            effects);
    owners = new SessionOwners(sessions, lifecycle, this::relieveMemory);
    sweeps = new QueueSweeps(progress, usage, queues, sessions, sharedQueues, effects);
    users = new Users(batch, usage, effects);
    documents = new Documents(batch, effects);
    births = new Births(documents, streams, progress);
    longestQueues = new LongestQueues(sessions, sharedQueues, durable, queues);
  }

  /// Restores the state from the tables.
  ///
  /// @param progress receives periodic reports of what has been restored
  /// @throws StoreException if the tables cannot be read
  public static State open(Tables tables, Effects effects, Consumer<String> progress) {
    var state = new State(tables, effects);
    state.restore(new Restoration(tables, progress));
    state.publishSizes();
    return state;
  }

  /// Reads the number of applied commands from the key-value store, without restoring the rest of
  /// the state.
  public static long positionIn(Tables tables) {
    return metaIn(tables).position();
  }

  /// Reads the time on the store's clock ([#logTimeMillis]) from `tables`, without restoring the
  /// rest of the state.
  public static long logTimeIn(Tables tables) {
    return metaIn(tables).logTimeMillis();
  }

  /// Moves the offset of each node's history back to that of the slowest history. Call this before
  /// the tables begin a new cluster: the history files that come with them may be those of any
  /// former member, and the store must deliver all that these files lack. A history skips the
  /// messages that it already has.
  public static void rewindHistoriesIn(Tables tables) {
    var batch = new Batch(tables);
    List<StoredStream> rewound = new ArrayList<>();
    new Restoration(tables, unused -> {})
        .each(
            Keys.STREAM,
            "streams",
            (key, value) -> {
              long id = new ByteReader(key, 1).u8();
              if (id > Streams.LIMIT_ID) {
                var stream = new StoredStream(batch, StreamState.read(id, new ByteReader(value)));
                if (stream.rewindHistories()) {
                  rewound.add(stream);
                }
              }
            });
    if (!rewound.isEmpty()) {
      rewound.forEach(StoredStream::flush);
      batch.write(true, metaIn(tables).numbers());
    }
  }

  private static Meta metaIn(Tables tables) {
    byte[] stored = tables.get(Keys.first(Keys.META));
    return stored == null ? Meta.EMPTY : Meta.read(new ByteReader(stored));
  }

  private void restore(Restoration from) {
    Meta meta = metaIn(tables);
    wallMillis = meta.wallMillis();
    progress.restore(meta);
    usage.restore(
        meta, tables.get(Keys.first(Keys.LIMITS)), tables.get(Keys.diskCapacity(batch.key).copy()));
    documents.limit(usage.limits().collectionBytes());
    retained.restore(meta);
    delayed.restore(meta);
    schedule.restore();
    nodes.restore(from);
    users.restore(from);
    documents.restore(from);
    exclusive.restore(from);
    streams.restore(from);
    replayStreams.restore(from);
    setAside.restore(from);
    Map<Long, Queue> found = queues.restore(from, meta.queuedMessages());
    sessions.restore(from, found);
    willTopics.restore(from, sessions);
    sharedQueues.restore(from, found);
    subscriptions.restore(from);
    sharedQueues.onRestored();
    sweeps.onRestored(found.values());
  }

  /// Makes a store in memory use only the heap that the node's other memory budgets leave. May be
  /// called from any thread.
  ///
  /// @param reserveBytes further heap, only for sessions, subscriptions and wills
  public void limitHeap(LongSupplier bytesLeft, long reserveBytes) {
    usage.limitHeap(bytesLeft, reserveBytes);
  }

  // ---- commands

  /// Sets the arrival time for the wills and delayed messages that the following commands publish.
  /// It is recorded with these messages for data rules and `$replay` subscriptions.
  public void beginBatch(long wallClockMillis) {
    streams.beginBatch(wallClockMillis);
    replayStreams.beginBatch(wallClockMillis);
  }

  /// Makes the following commands behave as they do in the given version of the cluster protocol
  /// (see [ClusterFormats]), so that all nodes get the same results.
  public void useFormat(int clusterFormat) {
    progress.useFormat(clusterFormat);
  }

  /// Applies one command.
  ///
  /// @param logTimeMillis ignored if an earlier command had a later time
  public Outcome apply(Command command, long logTimeMillis) {
    // Check the size of the batch before every command, because a single command can add many
    // changes, for example by queueing a message for all sessions.
    relieveMemory(batch.isLong());
    progress.next(logTimeMillis);
    usage.beforeCommand();
    return switch (command) {
      case Command.BeginBatch c -> {
        refusals.onLogEntry();
        yield new Outcome.Begun(!nodes.begin(c));
      }
      case Command.NodeUp c -> {
        nodes.put(c.node(), c.incarnation());
        exclusive.freeBefore(c.node(), c.incarnation());
        yield Outcome.DONE;
      }
      case Command.NodeGone c -> {
        nodes.remove(c.node());
        exclusive.freeBefore(c.node(), Long.MAX_VALUE);
        yield Outcome.DONE;
      }
      case Command.Disown c -> lifecycle.disown(c, nodes.last(c.node()).endedMillis());
      case Command.SetLimits c -> {
        usage.limit(c.limits());
        documents.limit(c.limits().collectionBytes());
        yield Outcome.DONE;
      }
      case Command.SetDiskCapacity c -> {
        usage.setDiskCapacity(c.bytes());
        yield Outcome.DONE;
      }
      case Command.Claim c -> owners.claim(c);
      case Command.ClaimAs c -> owners.claim(c);
      case Command.ReleaseSession c -> owners.release(c);
      case Command.ReleaseSessionsOf c -> owners.release(c);
      case Command.LeaveSession c -> lifecycle.leave(c);
      case Command.EndSession c -> lifecycle.end(c);
      case Command.Subscribe c -> subscriptions.subscribe(c);
      case Command.Unsubscribe c -> subscriptions.unsubscribe(c);
      case Command.Withdraw c -> subscriptions.withdraw(c);
      case Command.SetRights c -> sweeps.setRights(c);
      case Command.SweepQueue c -> sweeps.sweep(c);
      case Command.QueueRetained c -> subscriptions.queueRetained(c);
      case Command.TakeExclusive c ->
          sessions.isElsewhere(c.clientId(), c.node())
              ? Sessions.moved(c.clientId())
              : exclusive.take(c);
      case Command.DropExclusive c -> {
        c.filters().forEach(filter -> exclusive.free(c.clientId(), c.node(), filter));
        yield Outcome.DONE;
      }
      case Command.Append c -> append(c);
      case Command.Delay c -> delayed.delay(c);
      case Command.DropDelayed c -> delayed.drop(c);
      case Command.PubrelReceived c -> messages.onPubrel(c);
      case Command.PubrecReceived c -> messages.onPubrec(c);
      case Command.Renumber c -> messages.renumber(c);
      case Command.Acknowledge c -> messages.acknowledge(c);
      case Command.AssignShared c -> sharedQueues.assign(c);
      case Command.RemoveShared c -> sharedQueues.remove(c);
      case Command.ReturnShared c -> sharedQueues.takeBack(c);
      case Command.PutBack c -> sharedQueues.putBack(c);
      case Command.EndShared c -> sharedQueues.end(c);
      case Command.OpenQueue c -> sharedQueues.open(c);
      case Command.PauseQueue c -> sharedQueues.pause(c);
      case Command.DropQueue c -> subscriptions.dropQueue(c);
      case Command.PutUser c -> users.put(c);
      case Command.ChangeUser c -> users.change(c);
      case Command.DropUser c -> {
        Outcome outcome = users.drop(c);
        owners.onUsersChanged(List.of(c), outcome);
        yield outcome;
      }
      case Command.PutDocument c -> documents.put(c);
      case Command.ReplaceDocument c -> documents.replace(c);
      case Command.DropDocument c -> documents.drop(c);
      case Command.WantStreams c -> streams.want("", c.node(), c.streams());
      case Command.WantFeatureStreams c -> streams.want(c.prefix(), c.node(), c.streams());
      case Command.DiscardBacklog c ->
          (streams.has(c.stream()) ? streams : replayStreams).discard(c);
      case Command.RecordMessage c -> {
        messages.record(c.message(), c.arrivalMillis());
        yield Outcome.DONE;
      }
      case Command.Followed c -> streams.onFollowed(c);
      case Command.SetAside c -> setAside.add(c);
      case Command.RetrySetAside c -> setAside.requestRetry(c);
      case Command.SettleSetAside c -> setAside.settle(c);
      case Command.RequeueSetAside c -> setAside.requeue(c);
      case Command.DiscardSetAside c -> setAside.discard(c);
      case Command.Republish c -> messages.republish(c);
      case Command.AddToStream c -> streams.add(c);
      case Command.KeepBirth c -> {
        births.keep(c.topic(), c.metrics());
        messages.publishBirth(c.certificate());
        yield Outcome.DONE;
      }
      case Command.TrimStreams c -> streams.trim(c);
      case Command.WantReplayStreams c -> replayStreams.want(Streams.REPLAY, c.node(), c.streams());
      case Command.TrimReplayStreams c -> replayStreams.trim(c);
      case Command.AdvanceReplay c -> subscriptions.advanceReplay(c);
      case Command.Together c -> {
        Outcome outcome = new JointChange(users, documents).apply(c.changes());
        owners.onUsersChanged(c.changes(), outcome);
        yield outcome;
      }
      case Command.Evict c -> new Eviction(sessions, queues, effects, this::relieveMemory).apply(c);
      case Command.QueueFor c -> messages.queueFor(c);
      case Command.Fire c -> new Outcome.Found(fire(c.due()));
      case Command.Sweep c -> {
        queues.sweep();
        yield Outcome.DONE;
      }
    };
  }

  private Outcome append(Command.Append c) {
    Outcome outcome = messages.append(c);
    if (c.message().retain() && outcome instanceof Outcome.Appended stored && !stored.duplicate()) {
      willTopics.onRetained(c.message(), sessions.owned(c.clientId(), c.epoch()));
    }
    return outcome;
  }

  /// Writes the batch early if it has grown too large. A command that drops or moves an unlimited
  /// number of entries calls this after each entry, when the records are consistent, so that its
  /// memory use stays bounded.
  private void relieveMemory() {
    relieveMemory(batch.isOverlong());
  }

  private void relieveMemory(boolean isLong) {
    if (effects.isFull()) {
      write(true); // sync to disk before any client sees the results of the commands
      effects.flush();
    } else if (isLong) {
      write(false);
    }
  }

  /// @return false if the event no longer applies, because the state has changed since it was
  ///   scheduled
  private boolean fire(Due event) {
    return switch (event) {
      case Due.WillDue due -> lifecycle.publishWill(due);
      case Due.SessionExpired due -> lifecycle.expire(due);
      case Due.DelayedDue due -> delayed.publish(due);
      case Due.RetainedExpired due -> retained.expire(due);
    };
  }

  /// Ends a batch. When this returns, all changes so far are on disk, if the tables store data on
  /// disk.
  ///
  /// @param wallClockMillis the system time, which is stored so that the node knows after a restart
  ///   how much time has passed
  public void commit(long wallClockMillis) {
    endBatch(wallClockMillis, true);
  }

  /// Ends a batch without a sync. A later [#commit] makes the batch durable.
  public void commitLater(long wallClockMillis) {
    endBatch(wallClockMillis, false);
  }

  private void endBatch(long wallClockMillis, boolean sync) {
    wallMillis = wallClockMillis;
    streams.endBatch();
    replayStreams.endBatch();
    write(sync);
    streams.publish(sync);
    if (replayStreams.publish(sync)) {
      effects.replayStreamsChanged();
    }
    messages.onBatchEnded();
    publishSizes();
  }

  private void write(boolean sync) {
    pool.flush();
    queues.flush();
    streams.flush();
    replayStreams.flush();
    batch.write(sync, meta().numbers());
    wills.onWritten();
    delayed.onWritten();
    pool.trim();
    retained.trim();
    if (sync) {
      syncedPosition = progress.position();
    }
  }

  private Meta meta() {
    return new Meta(
        progress.position(),
        syncedPosition,
        progress.nowMillis(),
        wallMillis,
        progress.lastNumber(),
        queues.count(),
        usage.messageBytes() + wills.spentBytes(),
        retained.count(),
        retained.bytes(),
        delayed.count());
  }

  private void publishSizes() {
    sizes.sessions = usage.persistentSessions();
    sizes.subscriptions = subscriptions.count();
    sizes.heapBytes = usage.heapBytes();
    sizes.deliveryBytes = usage.deliveryBytes();
    sizes.tablesHeapBytes = tables.heapBytes();
    sizes.tablesHeapBytesMax = usage.tablesHeapBytesMax();
    sizes.queuedMessages = queues.count();
    sizes.bytes = usage.messageBytes();
    sizes.heldBytes = usage.heldBytes();
    sizes.roomBytes = usage.roomBytes();
    sizes.physicalRoomBytes = usage.physicalRoomBytes();
    sizes.isNearLimit =
        queueLimits.mayBeFull(queues.count())
            || replayStreams.mayBeFullSoon()
            || retained.count() >= usage.limits().retainedMessages();
    sizes.retainedMessages = retained.count();
    sizes.retainedBytes = retained.bytes();
    sizes.delayedMessages = delayed.count();
  }

  // ---- for the applier

  /// The number of commands that were applied, including refused ones.
  public long position() {
    return progress.position();
  }

  /// A hash of the state's counters. Replicas that have applied the same commands have the same
  /// digest. The algorithm is part of the protocol between nodes, so do not change it.
  public long digest() {
    long digest = 0;
    for (long counter :
        new long[] {
          progress.position(),
          progress.nowMillis(),
          progress.lastNumber(),
          usage.persistentSessions(),
          subscriptions.count(),
          queues.count(),
          usage.messageBytes(),
          retained.count(),
          retained.bytes(),
          delayed.count()
        }) {
      digest = Long.rotateLeft((digest ^ counter) * 0x9E37_79B9_7F4A_7C15L, 29);
    }
    return digest;
  }

  /// The current time on the store's clock ("log time"): the highest timestamp of all commands
  /// applied so far. It never runs backwards.
  public long logTimeMillis() {
    return progress.nowMillis();
  }

  /// The system time of the last commit, or 0 if there has been none.
  public long wallMillis() {
    return wallMillis;
  }

  /// Returns the scheduled events that are due at the given time on the store's clock. Apply
  /// [Command.Fire] to process each of them. Call this at the start of a batch of commands.
  public List<Due> due(long logTimeMillis, int maxEvents) {
    return schedule.due(logTimeMillis, maxEvents);
  }

  /// Must be called if some of the events returned by [#due] were not processed. The next call of
  /// [#due] then returns them again.
  public void postpone() {
    schedule.postpone();
  }

  /// The time on the store's clock before which no scheduled event is due.
  public long nextDueMillis() {
    return schedule.nextMillis();
  }

  /// The size of the wills and delayed messages that this batch has published. They stay in memory
  /// until the batch ends, so end the batch early if the size is large.
  public long publishedBytes() {
    return messages.publishedBytes();
  }

  /// Whether deleted queues have leftover entries for a [Command.Sweep] to remove.
  public boolean hasGarbage() {
    return queues.hasGarbage();
  }

  /// Whether limits have been set. If not, [StoreLimits#defaults] apply.
  public boolean hasLimits() {
    return usage.hasLimits();
  }

  /// May be called from any thread.
  public StoreLimits limits() {
    return usage.limits();
  }

  /// The checks that a node makes before it applies or logs one of its own commands.
  public Admission admission() {
    return admission;
  }

  /// The value of the last [Command.SetDiskCapacity], or `Long.MAX_VALUE` if there was none.
  public long diskCapacityBytes() {
    return usage.diskCapacityBytes();
  }

  /// The number of a node's last known run, which increases with each restart, or 0 if there is
  /// none.
  public long incarnation(String node) {
    return nodes.last(node).incarnation();
  }

  /// Whether a node should send a batch of commands, even an empty one, to prove that it is alive.
  /// If a node dies, its clients' wills count as due at the time of its last batch. A retained will
  /// is dropped if another retained message was published on its topic after that time. So after
  /// such a message, the node must send a new batch, or its clients' wills could be dropped
  /// wrongly.
  public boolean awaitsBatchOf(String node) {
    return willTopics.lastPublishedMillis() > nodes.last(node).aliveMillis();
  }

  /// The nodes whose start is recorded in the store. This is cheaper than [#nodes], which scans all
  /// sessions.
  public Set<String> startedNodes() {
    return Set.copyOf(nodes.names());
  }

  /// All nodes that have been started, or that own a session or an exclusive filter.
  public Set<String> nodes() {
    Set<String> names = new TreeSet<>(nodes.names());
    sessions.addOwners(names);
    exclusive.addNodes(names);
    return names;
  }

  /// The clients whose sessions a node still owns from an earlier run, that is, from a run whose
  /// number is below `incarnation`. One [Command.Disown] can release up to [Command#DISOWNED_MAX]
  /// of them.
  public List<String> ownedBefore(String node, long incarnation) {
    return sessions.ownedBefore(node, incarnation);
  }

  // ---- queries

  public boolean hasSession(String clientId) {
    return sessions.isKept(clientId);
  }

  public boolean isPersistent(String clientId) {
    return sessions.isPersistent(clientId);
  }

  public @Nullable String ownerOf(String clientId) {
    return sessions.ownerOf(clientId);
  }

  /// May be called from any thread.
  public @Nullable SessionUser userOf(String clientId) {
    return sessions.userOf(clientId);
  }

  /// May be called from any thread.
  public SessionRights rightsOf(String clientId) {
    return sessions.rightsOf(clientId);
  }

  /// The time on the store's clock before which [#planSweeps] finds nothing. May be called from any
  /// thread.
  public long sweepDueMillis() {
    return queues.sweepIndex.dueMillis();
  }

  @Override
  public List<Command.SweepQueue> planSweeps(long nowMillis) {
    return sweeps.plan(nowMillis);
  }

  @Override
  public @Nullable Reader reader(String clientId) {
    return sweeps.reader(clientId);
  }

  /// The clients with a session or a will, in no particular order. The set is a live view of the
  /// state.
  public Set<String> clientIds() {
    return sessions.clientIds();
  }

  public DurableSubscriptions durable() {
    return durable;
  }

  public Users users() {
    return users;
  }

  public Documents documents() {
    return documents;
  }

  public Births births() {
    return births;
  }

  public Streams streams() {
    return streams;
  }

  public Streams replayStreams() {
    return replayStreams;
  }

  public SetAsideLists setAside() {
    return setAside;
  }

  public StateSizes sizes() {
    return sizes;
  }

  /// @return null if there is no session, or only its will is left
  @Nullable StoredSession session(String clientId) {
    StoredSession session = sessions.get(clientId);
    return session == null || session.ended ? null : session;
  }

  @Override
  public @Nullable KeptSession keptSession(String clientId) {
    StoredSession session = session(clientId);
    return session == null ? null : session.kept();
  }

  @Override
  public @Nullable StoredQueue sessionQueue(String clientId) {
    StoredSession session = session(clientId);
    return session == null ? null : StoredQueue.of(session);
  }

  @Override
  public List<QueueEntry> readQueue(String clientId, long from, int entriesMax, long bytesMax) {
    StoredSession session = session(clientId);
    return session == null ? List.of() : queues.read(session.queue, from, entriesMax, bytesMax);
  }

  /// Reads a page of a stream (a stored message log), starting with the block of messages that
  /// contains the offset `from`.
  public List<StreamBlock> readStream(long stream, long from, long bytesMax) {
    return (replayStreams.withId(stream) == null ? streams : replayStreams)
        .read(stream, from, bytesMax);
  }

  @Override
  public List<QueueEntry> readShared(
      SubscriptionFilter filter, long from, int entriesMax, long bytesMax) {
    return sharedQueues.read(filter, from, entriesMax, bytesMax);
  }

  @Override
  public RetainedPage readRetained(String filter, @Nullable String after, int limit) {
    return retained.read(filter, after, limit);
  }

  /// Reads the retained messages of several filters, until they add up to the size of one page.
  ///
  /// @param limit the maximum number of messages for all filters together
  /// @return one page per query, in order, until a limit is reached; at least one page. Only the
  ///   last page can be incomplete
  public List<RetainedPage> readRetained(List<RetainedQuery> queries, int limit) {
    return retained.read(queries, limit);
  }

  /// A page of retained messages.
  ///
  /// @param storedAtMillis when each message was stored, on the store's clock
  /// @param next the value of `after` for the next page, or null if this is the last page
  public record RetainedPage(List<Message> messages, long[] storedAtMillis, @Nullable String next) {
    public static final RetainedPage EMPTY = new RetainedPage(List.of(), new long[0], null);
  }

  @Override
  public List<DelayedMessage> readDelayed(long afterId, int limit) {
    return delayed.read(afterId, limit);
  }

  @Override
  public List<SetAsideMessage> readSetAside(String destination, long from, long below, int limit) {
    batch.makeChangesVisible();
    return setAside.read(destination, from, below, limit);
  }

  @Override
  public Message unlessOutdated(Message message) {
    return retained.unlessOutdated(message);
  }

  @Override
  public List<KeptQueue> namedQueues() {
    return sharedQueues.named();
  }

  @Override
  public List<Depth> depths(int limit) {
    return sharedQueues.depths(limit);
  }

  @Override
  public List<StoredQueue> longestQueues(ToDoubleFunction<StoredQueue> urgency) {
    return longestQueues.search(urgency);
  }

  @Override
  public @Nullable String oldestTopic(StoredQueue queue) {
    return longestQueues.oldestTopic(queue);
  }

  @Override
  public List<StoredQueue> groupQueues(String group) {
    return sharedQueues.ofGroup(group);
  }

  @Override
  public List<StoredQueue> queuesEndingWith(String clientId) {
    return sharedQueues.endingWith(clientId);
  }

  @Override
  public void countFor(Map<String, MountUsage> byPrefix) {
    var added = new MountUsages();
    added.byPrefix.putAll(byPrefix);
    usage.mounts.byPrefix.forEach(added.byPrefix::remove);
    usage.mounts.byPrefix.clear();
    usage.mounts.byPrefix.putAll(byPrefix);
    streams.onTenantsChanged();
    if (!added.byPrefix.isEmpty()) {
      sessions.countFor(added);
      sharedQueues.countFor(added);
      retained.countFor(added);
      delayed.countFor(added);
      setAside.countFor(added);
    }
  }

  @Override
  public Matching matching(String topic) {
    Map<String, List<StoredSubscription>> found = durable.matching(topic);
    List<SharedQueue> groups = durable.queues(topic);
    Predicate<String> mayRead =
        clientId -> {
          SessionRights rights = sessions.rightsOf(clientId);
          return rights.isProvisional() || rights.mayRead(topic);
        };
    return new Matching(
        found,
        groups.stream().map(group -> group.filter).toList(),
        found.keySet().stream().filter(mayRead.negate()).collect(Collectors.toSet()),
        groups.stream()
            .filter(group -> group.isNamed() || group.isOrphaned() || group.anyMember(mayRead))
            .map(group -> group.filter)
            .toList());
  }

  /// Closes the tables. Uncommitted changes are lost.
  @Override
  public void close() {
    tables.close();
  }
}
