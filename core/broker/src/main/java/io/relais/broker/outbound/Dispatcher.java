package io.relais.broker.outbound;

import io.relais.broker.client.SessionStatus;
import io.relais.broker.forwarding.RefusedEntry;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBackpressure;
import io.relais.broker.loop.MessageMemory;
import io.relais.broker.loop.Outbox;
import io.relais.broker.loop.SharedBudget.Share;
import io.relais.broker.routing.RemoteMembers;
import io.relais.broker.routing.SharedGroup;
import io.relais.broker.routing.Subscription;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.Parts;
import io.relais.storage.QueueEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Distributes the messages in the queue of a shared subscription. Each queue entry goes to one
/// connected member (subscriber) that has room for it. The load-balancing policy chooses the
/// member. If no member has room, an entry goes to a member whose line has reached this queue (see
/// [Turns]).
///
/// If the member has a persistent session, a command moves the entry into that session's queue. If
/// the member leaves without acknowledging a QoS 1 message, the entry returns to the shared queue.
///
/// If the member has a non-persistent session, a QoS 1 entry stays in the shared queue until the
/// member acknowledges it. With QoS 0 and 2, the entry is removed before it is sent, so nobody can
/// receive it twice.
///
/// An entry goes only to a member that may read it and whose Maximum Packet Size allows it. If no
/// member on this node does, the entry stays in the queue, unless [RefusedEntries] drops it.
///
/// A `$queue` subscription gives stronger protection against loss. It treats QoS 2 entries for
/// non-persistent sessions like QoS 1 entries, and always keeps entries that no member accepts.
///
/// In a cluster, each node has a dispatcher for its own members, and the store decides which node
/// gets an entry. For that reason, a command moves a QoS 1 entry into the member's session even if
/// that session is not persistent. The nodes take turns claiming new entries. If an entry is still
/// queued after a delay, every node tries to claim it.
///
/// When a member leaves, its loop and the store return its entries one by one. The dispatcher
/// distributes nothing until all of them are back, so they keep their order and stay ahead of later
/// entries. The same applies, on every node, while the store returns entries in parts.
///
/// The dispatcher caches some entries in memory. Every entry with a sequence number below `next` is
/// cached, assigned to a member, or finished. While `behind` is set, the store has more entries,
/// starting at `next`. The dispatcher can therefore evict the last cached entries at any time, and
/// read them again later.
///
/// Owner: the dispatcher's loop. The methods in the section *any thread* may be called from any
/// thread. Limits: a member gets only as many entries as its [GroupMember#credit()] or its turn
/// allows. The cache holds at most [#CACHE_ENTRIES_MAX] entries and [#CACHE_BYTES_MAX] bytes, and
/// nothing if no member is connected or the node's read-ahead budget is full. The wait for a
/// leaving member's entries lasts at most [#RETURN_MILLIS_MAX].
final class Dispatcher {
  private static final long NONE = Long.MAX_VALUE;
  private static final int NOT_EVICTED = -1;
  private static final int CACHE_ENTRIES_MAX = 1_024;
  private static final long CACHE_BYTES_MAX = 1 << 20;
  private static final int PAGE_ENTRIES = 256;
  private static final long PAGE_BYTES = CACHE_BYTES_MAX / 4;
  private static final long RETURN_MILLIS_MAX = 3_000;

  /// A member that is leaving the shared subscription. The dispatcher waits until the member has
  /// returned its queue entries.
  ///
  /// @param isReleased whether the member has returned all entries except those still in transit to
  ///   it
  private record Departure(Subscription member, long deadlineMillis, boolean isReleased) {
    Departure released() {
      return new Departure(member, deadlineMillis, true);
    }

    boolean isOver(long nowMillis) {
      return (isReleased && member.inTransit == 0) || nowMillis >= deadlineMillis;
    }
  }

  private final SubscriptionTree tree;
  private final RefusedEntries refused;
  private final RemoteNodes remote;
  private final Loop loop;
  private final SubscriptionFilter filter;
  private final long queue;
  private final boolean clustered;
  private final boolean named;
  private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean woken = new AtomicBoolean();

  /// Whether queued messages are waiting because no subscriber has room for them.
  private volatile boolean starved;

  private final TreeMap<Long, QueueEntry> cache = new TreeMap<>(); // keyed by sequence
  private long cachedBytes;
  // bytes of the cache that are currently charged to the read-ahead budget
  private long chargedBytes;

  /// The payload size of the earliest entry that was evicted from the cache because the read-ahead
  /// budget was full. The dispatcher reads no more entries from the store until a member can take a
  /// payload of this size.
  private int evictedPayloadBytes = NOT_EVICTED;

  private final Set<Long> outstanding =
      // sequence numbers of the queue entries that are assigned to a subscriber, or about to be
      // removed from the queue
      new HashSet<>();
  private long next;
  private boolean behind = true;
  private boolean reading;
  private boolean isRecheckScheduled;
  private long othersFrom = NONE; // the first queue entry that was left for other nodes to deliver
  private long deniedFrom = NONE; // the first queue entry that no subscriber can receive
  // other nodes have had time to take the queue entries below this sequence number
  private long freshFrom;
  // the value of `next` when the recheck timer last fired; becomes `freshFrom` the next time
  private long nextAtLastRecheck;
  // The lowest sequence number among the new queue entries that `onOffered` has announced since the
  // last read from the store began. These entries were not cached.
  private long earliest;
  private long latest;
  // The last persistent session has left the shared subscription. Queue entries below this sequence
  // number are deleted once the subscribers in `orphanedGroup` have left too. 0 if there is nothing
  // to delete.
  private long orphanedBelow;
  private @Nullable SharedGroup orphanedGroup;
  private boolean ending;
  private boolean ended;

  /// The subscribers that have received queue entries, each with the subscription that received the
  /// latest entry.
  private final Map<GroupMember, Subscription> served = new HashMap<>();

  /// The subscribers from `served` whose sessions have ended. Each stays here until its messages
  /// have been returned to the queue.
  private final Map<GroupMember, Departure> leaving = new HashMap<>();

  /// The subscribers that had no room for a waiting entry, and whose next turn may be used.
  private final Set<GroupMember> awaitingTurn = new HashSet<>();

  private long putBackDeadlineMillis; // 0 unless more parts of a `Command.PutBack` will follow

  // The queue entries that one call of `run` has assigned to subscribers. `submit` then handles
  // them together.
  private final List<AssignedEntry> assigning = new ArrayList<>();
  private final List<AssignedEntry> removing = new ArrayList<>();
  private final List<AssignedEntry> sending = new ArrayList<>();
  private long[] done = new long[16];
  private int doneCount;

  /// @param queue the ID of the queue
  Dispatcher(
      SubscriptionTree tree,
      RefusedEntries refused,
      RemoteNodes remote,
      Loop loop,
      boolean clustered,
      SubscriptionFilter filter,
      long queue) {
    this.tree = tree;
    this.refused = refused;
    this.remote = remote;
    this.loop = loop;
    this.filter = filter;
    this.queue = queue;
    this.named = filter.kind() == SubscriptionFilter.Kind.QUEUE;
    this.clustered = clustered;
  }

  // ---- any thread

  void wake() {
    if (woken.compareAndSet(false, true)) {
      loop.eventLoop().execute(this::run);
    }
  }

  private void post(Runnable task) {
    tasks.add(task);
    wake();
  }

  /// Stops the dispatcher, because its queue has been deleted.
  void end() {
    post(() -> ended = true);
    SharedGroup group = tree.group(filter);
    if (named && group != null) {
      for (Subscription member : group.members()) {
        GroupMember.of(member).onQueueDeleted();
      }
    }
  }

  /// Called when the members of the shared subscription, or their permissions, have changed.
  void onMembers() {
    post(
        () -> {
          if (deniedFrom < next) {
            evictFrom(deniedFrom);
          }
          deniedFrom = NONE;
        });
  }

  void onRefusedElsewhere(RefusedEntry entry) {
    post(() -> refused.onRefusedElsewhere(loop, entry));
  }

  /// See [io.relais.storage.Effects#putBack].
  void onPutBack(boolean isContinued) {
    post(
        () -> {
          loop.updateTime();
          putBackDeadlineMillis = isContinued ? loop.nowMillis() + RETURN_MILLIS_MAX : 0;
        });
  }

  /// Called when the last persistent session has left the shared subscription. The queue is deleted
  /// once the currently connected subscribers have left too. Clients that subscribe later do not
  /// get the queue's old messages.
  ///
  /// @param below the sequence number after the last old message
  void onOrphaned(long below) {
    SharedGroup currentGroup = tree.group(filter);
    post(
        () -> {
          orphanedGroup = currentGroup;
          orphanedBelow = below;
        });
  }

  /// Called when the load (in-flight and waiting messages) of a client in this shared subscription
  /// has changed.
  void onLoad() {
    if (starved) {
      starved = false;
      wake();
    }
  }

  /// Passes new queue entries to the dispatcher. Blocks the caller if the dispatcher's loop is far
  /// behind.
  void onOffered(List<QueueEntry> entries, LoopBackpressure inflow) {
    tasks.add(() -> entries.forEach(this::acceptEntry));
    inflow.execute(loop, entries.stream().mapToLong(QueueEntry::heapBytes).sum(), this::run);
  }

  void onAcknowledged(long sequence) {
    post(() -> markDone(sequence));
  }

  /// Called when a subscriber gives up entries that were assigned to it and are still in the shared
  /// subscription's queue. The entries will be read again.
  void onReturned(long... sequences) {
    post(
        () -> {
          for (long sequence : sequences) {
            outstanding.remove(sequence);
            if (sequence < next) {
              evictFrom(sequence);
            }
          }
        });
  }

  /// Called when a client that is leaving the shared subscription has stopped accepting queue
  /// entries and is about to return the entries that it holds. Distribution pauses until they are
  /// back. Call [#onReleased] next.
  void onLeaving(GroupMember member) {
    post(() -> awaitEntriesOf(member));
  }

  /// Called when all queue entries that had reached a leaving subscriber have been returned, either
  /// by its session or by the store.
  void onReleased(GroupMember member) {
    post(() -> leaving.computeIfPresent(member, (unused, departure) -> departure.released()));
  }

  /// Forgets a member that cannot be chosen any more, because it has unsubscribed or its session
  /// has ended.
  void onLeft(GroupMember member) {
    post(
        () -> {
          served.remove(member);
          awaitingTurn.remove(member);
        });
  }

  // ---- on the dispatcher's loop

  private void run() {
    assert loop.inEventLoop();
    woken.set(false);
    for (Runnable task; (task = tasks.poll()) != null; ) {
      task.run();
    }
    if (ended) {
      evictAll();
    } else {
      loop.updateTime();
      handOut();
      submit();
    }
    chargeCache();
  }

  /// Charges the cached entries to the budget, evicting entries from the end until the rest fit.
  private void chargeCache() {
    Share budget = loop.budgets().readAhead();
    budget.charge(-chargedBytes);
    while (cachedBytes > 0 && !budget.tryCharge(cachedBytes)) {
      QueueEntry last = cache.lastEntry().getValue();
      evictedPayloadBytes = last.message().payload().length;
      evictFrom(last.sequence());
    }
    chargedBytes = cachedBytes;
  }

  private void awaitEntriesOf(GroupMember member) {
    Subscription subscription = served.remove(member);
    if (subscription != null) {
      loop.updateTime();
      leaving.put(member, new Departure(subscription, loop.nowMillis() + RETURN_MILLIS_MAX, false));
    }
  }

  private void endOrphanedQueue() {
    ending = true;
    long below = orphanedBelow;
    orphanedBelow = 0;
    orphanedGroup = null;
    loop.lane()
        .submit(
            new Command.EndShared(filter, queue, below),
            outcome -> {
              ending = false;
              wake();
            });
  }

  private void acceptEntry(QueueEntry entry) {
    boolean isNew = entry.sequence() >= next;
    if (isNew && behind) {
      earliest = Math.min(earliest, entry.sequence());
      latest = Math.max(latest, entry.sequence());
      return; // older entries are not cached yet, so this entry will be read from the store later
    }
    if (isNew) {
      takeNext(entry);
    } else {
      addToCache(entry);
    }
    while (cache.size() > CACHE_ENTRIES_MAX || cachedBytes > CACHE_BYTES_MAX && cache.size() > 1) {
      evictFrom(cache.lastKey());
    }
  }

  /// Advances `next` past a queue entry and caches the entry. In a cluster, a new entry that is
  /// meant for a subscriber on another node is skipped for now.
  private void takeNext(QueueEntry entry) {
    next = entry.sequence() + 1;
    if (clustered && entry.sequence() >= freshFrom && isForOthers(entry)) {
      othersFrom = Math.min(othersFrom, entry.sequence());
    } else {
      addToCache(entry);
    }
  }

  /// Whether the shared subscription's load-balancing policy assigns the queue entry to a
  /// subscriber on another node. All nodes number the subscribers in the same order, so they agree
  /// on the choice.
  private boolean isForOthers(QueueEntry entry) {
    SharedGroup group = tree.group(filter);
    int localMembers = group == null ? 0 : group.size();
    int before = 0;
    int all = localMembers;
    for (RemoteMembers members : tree.elsewhere(filter)) {
      all += members.count();
      if (members.node().name().compareTo(loop.node()) < 0) {
        before += members.count();
      }
    }
    if (all == localMembers) {
      return false;
    }
    Message message = entry.message();
    int place =
        SharedGroup.choose(
            tree.policy(), message.publisher(), message.topic(), entry.sequence(), all);
    return place < before || place >= before + localMembers;
  }

  private void takeBack(QueueEntry entry) {
    outstanding.remove(entry.sequence());
    acceptEntry(entry);
  }

  private void addToCache(QueueEntry entry) {
    if (cache.put(entry.sequence(), entry) == null) {
      cachedBytes += entry.heapBytes();
    }
  }

  /// Evicts all entries from the cache. They will be read again.
  private void evictAll() {
    long first = cache.isEmpty() ? othersFrom : Math.min(othersFrom, cache.firstKey());
    if (first != NONE) {
      evictFrom(first);
    }
  }

  private void evictFrom(long sequence) {
    Collection<QueueEntry> affectedEntries = cache.tailMap(sequence, true).values();
    affectedEntries.forEach(entry -> cachedBytes -= entry.heapBytes());
    affectedEntries.clear();
    next = sequence;
    behind = true;
    if (othersFrom >= sequence) {
      othersFrom = NONE;
    }
  }

  private void handOut() {
    if (!leaving.isEmpty()) {
      leaving.values().removeIf(departure -> departure.isOver(loop.nowMillis()));
    }
    SharedGroup group = tree.group(filter);
    if (orphanedBelow != 0
        && (group == null || group != orphanedGroup)
        && remote.isWithoutMembers(filter)) {
      endOrphanedQueue();
    }
    if (group == null || ending) { // the next subscriber to connect wakes this dispatcher
      evictAll();
      return;
    }
    if (loop.nowMillis() >= putBackDeadlineMillis) {
      putBackDeadlineMillis = 0;
    }
    if (awaitsReturns()) {
      scheduleRecheck();
      return;
    }
    // set first, so that a subscriber that gains room during the scan wakes us again
    starved = true;
    // A subscriber can gain room at any time, but once it has been skipped for a queue entry, it
    // must not get a later entry in this scan.
    Set<Subscription> skipped = new HashSet<>();
    Set<Subscription> withoutTurn = new HashSet<>();
    Iterator<QueueEntry> waiting = cache.values().iterator();
    while (waiting.hasNext()) {
      QueueEntry entry = waiting.next();
      if (entry.message().isExpired(loop.nowMillis())) { // [MQTT-3.3.2-5]
        loop.dropped(DropReason.EXPIRED, filter.text(), entry.message(), entry.qos());
        markDone(entry.sequence());
      } else {
        Message message = entry.message();
        Subscription[] all = group.members();
        int scarceBytes = scarceBytes(message.payload().length);
        Subscription[] eligible = named ? accepting(all, message) : all;
        Subscription member = choose(group, eligible, message, skipped, scarceBytes);
        if (!named && (member == null || !accepts(member, message))) {
          // Checking only the chosen member keeps the usual case independent of the group's size.
          eligible = accepting(all, message);
          member =
              eligible == all ? member : choose(group, eligible, message, skipped, scarceBytes);
        }
        if (member != null) {
          awaitingTurn.remove(GroupMember.of(member));
        } else if (scarceBytes == 0) {
          member = chooseByTurn(group, eligible, message, withoutTurn);
        }
        if (member != null) {
          give(member, entry);
        } else if (eligible.length == 0) {
          deniedFrom = Math.min(deniedFrom, entry.sequence()); // the entry stays in the store
          if (!named) {
            refused.onRefused(loop, filter, queue, entry, all);
          }
        } else if (scarceBytes > 0) {
          loop.budgets().messages().onRoomWanted(loop.nowMillis());
          // there is no memory to send this large entry, and later, smaller entries must not
          // overtake it
          break;
        } else if (group.choosesByMessage() || eligible != all) {
          continue; // later messages may go to other subscribers, which may have room
        } else {
          break;
        }
      }
      waiting.remove();
      cachedBytes -= entry.heapBytes();
    }
    if (evictedPayloadBytes != NOT_EVICTED) {
      checkEvicted(group);
    }
    if (!hasWaitingEntries()) {
      starved = false;
      if (!behind) {
        awaitingTurn.clear();
      }
    }
    chargeCache(); // before reading, so that no entries are read only to be evicted
    read();
    scheduleRecheck();
  }

  private @Nullable Subscription choose(
      SharedGroup group,
      Subscription[] eligible,
      Message message,
      Set<Subscription> skipped,
      int scarceBytes) {
    return group.choose(
        eligible, message.publisher(), message.topic(), remembering(skipped, canTake(scarceBytes)));
  }

  private boolean awaitsReturns() {
    return !leaving.isEmpty() || putBackDeadlineMillis != 0;
  }

  /// Returns the member's turn if it has room for another entry. A turn from before the entries had
  /// to wait does not count, because the member may have hung since. A turn ends when its entries
  /// reach the member, and has no more entries than the member can have in flight. Further entries
  /// would wait for this member while others become idle.
  private Turns.@Nullable Turn turnOf(Subscription member) {
    GroupMember receiver = GroupMember.of(member);
    Turns.Place place = receiver.placeOf(filter);
    if (place == null || !member.isAnswered) {
      return null;
    }
    if (awaitingTurn.add(receiver)) {
      place.discardTurn();
    }
    Turns.Turn turn = place.turn();
    return turn != null && turn.hasRoom() && member.inTransit < receiver.window() ? turn : null;
  }

  /// Chooses a member that is behind, and charges the message to its turn.
  private @Nullable Subscription chooseByTurn(
      SharedGroup group, Subscription[] eligible, Message message, Set<Subscription> skipped) {
    Subscription member =
        group.choose(
            eligible,
            message.publisher(),
            message.topic(),
            remembering(skipped, candidate -> turnOf(candidate) != null));
    Turns.Turn turn = member == null ? null : turnOf(member);
    if (turn != null) {
      // Take only this member's share, because another member may have room sooner.
      turn.take(group.size(), message.heapBytes());
    }
    return member;
  }

  private static Predicate<Subscription> remembering(
      Set<Subscription> skipped, Predicate<Subscription> canTake) {
    return member -> {
      if (!skipped.contains(member) && canTake.test(member)) {
        return true;
      }
      skipped.add(member);
      return false;
    };
  }

  private void checkEvicted(SharedGroup group) {
    int scarceBytes = scarceBytes(evictedPayloadBytes);
    if (Arrays.stream(group.members())
        .anyMatch(canTake(scarceBytes).or(member -> scarceBytes == 0 && turnOf(member) != null))) {
      evictedPayloadBytes = NOT_EVICTED;
    } else if (scarceBytes > 0) {
      loop.budgets().messages().onRoomWanted(loop.nowMillis());
    }
  }

  private boolean hasWaitingEntries() {
    return !cache.isEmpty() || evictedPayloadBytes != NOT_EVICTED;
  }

  /// Returns a predicate that tests whether a subscriber can take a queued message. While memory is
  /// scarce, a large message stays in the store unless a subscriber's socket accepts it at once.
  private Predicate<Subscription> canTake(int scarceBytes) {
    if (scarceBytes == 0) {
      return Dispatcher::hasRoom;
    }
    MessageMemory memory = loop.budgets().messages();
    return member ->
        member.inTransit == 0
            && hasRoom(member)
            && memory.hasRoomToSendBriefly(scarceBytes)
            && GroupMember.of(member).takesAtOnce(scarceBytes);
  }

  /// @return `payloadBytes` if memory for sending the payload is scarce, otherwise 0
  private int scarceBytes(int payloadBytes) {
    boolean fits =
        payloadBytes < Outbox.SLICE_BYTES || loop.budgets().messages().hasRoomToSend(payloadBytes);
    return fits ? 0 : payloadBytes;
  }

  /// Returns the shared subscription members that can receive a message. Returns the same array if
  /// all members can.
  private static Subscription[] accepting(Subscription[] members, Message message) {
    for (Subscription member : members) {
      if (!accepts(member, message)) {
        return Arrays.stream(members)
            .filter(candidate -> accepts(candidate, message))
            .toArray(Subscription[]::new);
      }
    }
    return members;
  }

  private static boolean accepts(Subscription member, Message message) {
    return member.subscriber.accepts(message, member.qos, member.ids);
  }

  /// Schedules a recheck while entries are waiting, so delivery does not depend on a single
  /// wake-up.
  private void scheduleRecheck() {
    if (!hasWaitingEntries() && othersFrom == NONE && !awaitsReturns() || isRecheckScheduled) {
      return;
    }
    isRecheckScheduled = true;
    var unused =
        loop.eventLoop()
            .schedule(
                () -> {
                  isRecheckScheduled = false;
                  freshFrom = nextAtLastRecheck;
                  nextAtLastRecheck = Math.max(nextAtLastRecheck, next);
                  if (othersFrom < freshFrom) {
                    evictFrom(othersFrom);
                  }
                  wake();
                },
                Loop.TICK_MILLIS,
                TimeUnit.MILLISECONDS);
  }

  private static boolean hasRoom(Subscription member) {
    GroupMember receiver = GroupMember.of(member);
    if (member.stored.filter().kind() == SubscriptionFilter.Kind.QUEUE
        && (!member.isAnswered || receiver.isBusy())) {
      // a `$queue` subscription skips a client that is busy or has no SUBACK yet, because another
      // client may handle the message sooner
      return false;
    }
    return member.inTransit < receiver.credit();
  }

  private void give(Subscription member, QueueEntry entry) {
    var given = new AssignedEntry(this, entry, member, AssignedEntry.NOT_MOVED);
    int qos = Math.min(entry.qos(), member.qos); // [MQTT-4.8.2-3]
    member.inTransit++;
    served.put(GroupMember.of(member), member);
    outstanding.add(entry.sequence());
    boolean canReturn = qos == 1 || named;
    if (qos > 0 && member.session().isPersistent() || canReturn && clustered) {
      assigning.add(given);
    } else if (canReturn) {
      sending.add(given);
    } else {
      removing.add(given);
    }
  }

  private void markDone(long sequence) {
    // The sequence number stays in `outstanding` until the store has removed the queue entry, so
    // that the entry is skipped if a read from the store still returns it.
    outstanding.add(sequence);
    if (doneCount == done.length) {
      done = Arrays.copyOf(done, doneCount * 2);
    }
    done[doneCount++] = sequence;
  }

  private void submit() {
    if (!sending.isEmpty()) {
      sendToMembers(List.copyOf(sending), false);
      sending.clear();
    }
    if (doneCount > 0) {
      long[] sequences = Arrays.copyOf(done, doneCount);
      doneCount = 0;
      loop.lane()
          .submitLater(
              new Command.RemoveShared(filter, queue, sequences),
              unused -> Arrays.stream(sequences).forEach(outstanding::remove));
    }
    if (!removing.isEmpty()) {
      List<AssignedEntry> removed = List.copyOf(removing);
      removing.clear();
      long[] sequences =
          removed.stream().mapToLong(assignedEntry -> assignedEntry.entry().sequence()).toArray();
      loop.lane()
          .submit(
              new Command.RemoveShared(filter, queue, sequences),
              outcome -> {
                if (outcome instanceof Outcome.SharedRemoved(List<Boolean> existed)) {
                  onRemoved(removed, existed);
                }
              });
    }
    if (!assigning.isEmpty()) {
      Parts.of(assigning, assigned -> assigned.member().session().clientId().length())
          .forEach(this::assign);
      assigning.clear();
    }
  }

  private void assign(List<AssignedEntry> assigned) {
    List<Command.Assignment> entries = new ArrayList<>(assigned.size());
    for (AssignedEntry assignedEntry : assigned) {
      SessionStatus session = assignedEntry.member().session();
      long epoch = session.isPersistent() ? 0 : session.epoch();
      entries.add(
          new Command.Assignment(assignedEntry.entry().sequence(), session.clientId(), epoch));
    }
    loop.lane()
        .submit(
            new Command.AssignShared(filter, queue, entries),
            outcome -> {
              if (outcome instanceof Outcome.SharedAssigned(List<Long> sequences)) {
                onAssigned(assigned, sequences);
              }
            });
  }

  private void onRemoved(List<AssignedEntry> entries, List<Boolean> existed) {
    assert loop.inEventLoop();
    List<AssignedEntry> removed = new ArrayList<>(entries.size());
    for (int i = 0; i < entries.size(); i++) {
      AssignedEntry assignedEntry = entries.get(i);
      if (existed.get(i)) {
        outstanding.remove(assignedEntry.entry().sequence());
        removed.add(assignedEntry);
      } else {
        onMissing(assignedEntry);
      }
    }
    sendToMembers(removed, true);
  }

  /// Handles an entry that turned out to be no longer in the queue. Other cached entries may be
  /// stale too, so the cache is cleared.
  private void onMissing(AssignedEntry assignedEntry) {
    outstanding.remove(assignedEntry.entry().sequence());
    assignedEntry.member().inTransit--;
    evictAll();
    wake();
  }

  /// Sends queue entries to the subscribers that they were assigned to, with one task per loop.
  ///
  /// @param removed whether the entries have been removed from the queue. If not, they stay there
  ///   until they are acknowledged
  private void sendToMembers(List<AssignedEntry> entries, boolean removed) {
    Map<Loop, List<AssignedEntry>> byLoop = new HashMap<>();
    for (AssignedEntry assignedEntry : entries) {
      Loop to = assignedEntry.member().session().loop();
      byLoop.computeIfAbsent(to, absent -> new ArrayList<>()).add(assignedEntry);
    }
    byLoop.forEach(
        (to, affectedEntries) -> to.eventLoop().execute(() -> offer(to, affectedEntries, removed)));
  }

  /// Offers each queue entry to the member of the shared subscription that it was assigned to. Runs
  /// on `to`, the event loop of all these members.
  private void offer(Loop to, List<AssignedEntry> entries, boolean removed) {
    assert to.inEventLoop();
    to.updateTime();
    for (AssignedEntry assignedEntry : entries) {
      GroupMember receiver = GroupMember.of(assignedEntry.member());
      if (removed) {
        receiver.offerRemoved(assignedEntry.entry().message(), assignedEntry.member());
      } else {
        receiver.offerAssigned(assignedEntry);
      }
      receiver.onAdded(filter);
    }
    // The subscribers now count these messages as in flight or waiting, so stop counting them as in
    // transit.
    post(() -> entries.forEach(transferred -> transferred.member().inTransit--));
  }

  private void onAssigned(List<AssignedEntry> assigned, List<Long> sequences) {
    assert loop.inEventLoop();
    Map<Loop, List<Subscription>> taken = new HashMap<>();
    List<AssignedEntry> moved = new ArrayList<>();
    for (int i = 0; i < assigned.size(); i++) {
      AssignedEntry assignedEntry = assigned.get(i);
      Subscription member = assignedEntry.member();
      long sequence = sequences.get(i);
      if (sequence == Outcome.NO_ENTRY) {
        onMissing(assignedEntry);
      } else if (sequence == Outcome.NO_MEMBER) {
        member.inTransit--;
        takeBack(assignedEntry.entry());
      } else {
        outstanding.remove(assignedEntry.entry().sequence());
        if (member.session().isPersistent()) {
          taken.computeIfAbsent(member.session().loop(), absent -> new ArrayList<>()).add(member);
        } else {
          moved.add(assignedEntry.movedTo(sequence));
        }
      }
    }
    sendToMembers(moved, false);
    // A subscriber counts these messages as in flight or waiting only after its loop has handled
    // the store's notification about them. So wait for a task on that loop before decrementing
    // `inTransit`.
    taken.forEach(
        (to, members) ->
            to.eventLoop()
                .execute(
                    () -> {
                      members.forEach(member -> GroupMember.of(member).onAdded(filter));
                      post(() -> members.forEach(subscription -> subscription.inTransit--));
                    }));
    wake();
  }

  private void read() {
    if (!behind
        || reading
        || evictedPayloadBytes != NOT_EVICTED
        || cache.size() > CACHE_ENTRIES_MAX - PAGE_ENTRIES
        || cachedBytes > CACHE_BYTES_MAX - PAGE_BYTES) {
      return;
    }
    reading = true;
    earliest = Long.MAX_VALUE;
    latest = -1;
    long from = next;
    loop.lane()
        .readShared(
            filter,
            from,
            PAGE_ENTRIES,
            PAGE_BYTES,
            page -> {
              reading = false;
              if (from == next) {
                onPage(page);
              }
              wake();
            });
  }

  private void onPage(List<QueueEntry> page) {
    assert loop.inEventLoop();
    long bytes = 0;
    for (QueueEntry entry : page) {
      if (outstanding.contains(entry.sequence())) {
        next = entry.sequence() + 1;
      } else {
        takeNext(entry);
      }
      bytes += entry.heapBytes();
    }
    // The store has more entries if the page is full, or if `onOffered` has already announced an
    // entry that was added after the page was read.
    behind = page.size() == PAGE_ENTRIES || bytes >= PAGE_BYTES || latest >= next;
    // an entry below `next` was added while the page was being read, so read again from there
    if (earliest < next) {
      evictFrom(earliest);
    }
  }
}
