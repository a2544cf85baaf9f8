package io.relais.storage;

import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.DurableSubscriptions.Match;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Stores messages in the queues of all matching sessions and shared subscriptions, in the message
/// logs for data rules and `$replay` subscriptions, and as retained messages. At a limit, it
/// refuses a new message, or drops older messages if `drop-oldest` is configured. Also removes
/// messages after clients have acknowledged them.
///
/// Owner: the applier.
final class Messages {
  /// Whether a message can still be refused. Before [ClusterFormats#NINTH], any message can.
  private enum Standing {
    /// The publisher learns of a refusal.
    NEW,
    /// The publisher has its acknowledgement, or the CONNACK for its will, so the message exceeds
    /// the limits.
    ACCEPTED,
    /// Like [#ACCEPTED], for a message that the broker derives from another. Nothing has checked
    /// the number of retained messages for it.
    DERIVED
  }

  private final Progress progress;
  private final Usage usage;
  private final QueueLimits limits;
  private final UnreadableMessages unreadable;
  private final StoreOverflow overflow;
  private final MessagePool pool;
  private final Queues queues;
  private final RetainedMessages retained;
  private final Sessions sessions;
  private final DurableSubscriptions subscriptions;
  private final Streams streams;
  private final Streams replayStreams;
  private final WillTopics willTopics;
  private final Effects effects;
  private final Runnable memoryRelief;
  private long publishedBytes;

  /// @param memoryRelief runs after each removed entry, to limit the memory that one command uses
  Messages(
      Progress progress,
      Usage usage,
      QueueLimits limits,
      UnreadableMessages unreadable,
      MessagePool pool,
      Queues queues,
      RetainedMessages retained,
      Sessions sessions,
      DurableSubscriptions subscriptions,
      Streams streams,
      Streams replayStreams,
      WillTopics willTopics,
      Effects effects,
      Runnable memoryRelief) {
    this.progress = progress;
    this.usage = usage;
    this.limits = limits;
    this.unreadable = unreadable;
    this.overflow =
        new StoreOverflow(
            usage, limits, pool, queues, retained, sessions, subscriptions, effects, memoryRelief);
    this.pool = pool;
    this.queues = queues;
    this.retained = retained;
    this.sessions = sessions;
    this.subscriptions = subscriptions;
    this.streams = streams;
    this.replayStreams = replayStreams;
    this.willTopics = willTopics;
    this.effects = effects;
    this.memoryRelief = memoryRelief;
  }

  Outcome append(Command.Append c) {
    StoredSession publisher = sessions.owned(c.clientId(), c.epoch());
    if (publisher == null && c.epoch() != 0) {
      // Another connection has taken over the session, so refuse the message; the client will
      // resend it there. Storing it now could overwrite a newer retained message that the client
      // has published on the new connection.
      return Sessions.moved(c.clientId());
    }
    Standing standing = c.isAcknowledged() ? Standing.ACCEPTED : Standing.NEW;
    if (publisher == null || c.receivedId() == 0) {
      return keep(c.message(), c.served(), c.arrivalMillis(), standing);
    }
    if (publisher.hasReceived(c.receivedId())) {
      return Outcome.Appended.DUPLICATE; // [MQTT-4.3.3-10]
    }
    Outcome outcome = keep(c.message(), c.served(), c.arrivalMillis(), standing);
    if (outcome instanceof Outcome.Appended) {
      sessions.receive(publisher, c.receivedId());
    }
    return outcome;
  }

  /// Publishes a delayed message. It is stored like any other message, and the node sends it to the
  /// subscribers that do not get it from the store.
  void publish(Message message) {
    publishedBytes += message.heapBytes();
    publishGiven(message, Standing.ACCEPTED);
  }

  /// Like [#publish], but for a will. A retained will is not recorded in [WillTopics], so it never
  /// causes another client's will on the same topic to be dropped as outdated.
  void publishWill(Message will) {
    publishedBytes += will.heapBytes();
    var unused = keepAndSend(will, Standing.ACCEPTED);
  }

  Outcome republish(Command.Republish c) {
    if (!streams.isAt(c.followed().stream(), c.followed().follower(), c.from())) {
      return new Outcome.Found(false);
    }
    if (isNinth()) {
      for (Message message : c.messages()) {
        Outcome refusal = republishRefusal(message);
        if (refusal != null) {
          return refusal;
        }
      }
    }
    for (Message message : c.messages()) {
      memoryRelief.run();
      publishGiven(message, Standing.DERIVED);
    }
    streams.move(c.followed());
    return new Outcome.Found(true);
  }

  /// A data rule waits for room. It does not wait at the limit on the number of retained messages,
  /// which would stop its other topics too, and does not clear by itself.
  private @Nullable Outcome republishRefusal(Message message) {
    Targets targets = targetsOf(message, List.of());
    Outcome refusal = roomRefusal(message, targets, heldBefore(message));
    return refusal == null && isRetained(message) && !usage.hasRoomFor(message)
        ? storeFull()
        : refusal;
  }

  /// Publishes the retained copy of a Sparkplug birth message, which may exceed limits like a will.
  void publishBirth(Message certificate) {
    publishGiven(
        certificate, usage.hasRoomForWill(certificate, 0) ? Standing.DERIVED : Standing.NEW);
  }

  /// Publishes a message without adding its size to [#publishedBytes]. Use this for a message that
  /// a command contains, because its size already counts towards the size of the command batch.
  private void publishGiven(Message message, Standing standing) {
    if (keepAndSend(message, standing) && message.retain()) {
      willTopics.onRetained(message, null);
    }
  }

  /// @return false if the store refused the message
  private boolean keepAndSend(Message message, Standing standing) {
    Outcome outcome = keep(message, List.of(), 0, standing);
    if (outcome instanceof Outcome.Refused refused) {
      effects.dropped("", message, refused.cause());
    }
    effects.published(
        message,
        outcome instanceof Outcome.Appended appended
            ? appended.groups()
            : filters(subscriptions.queues(message.topic())));
    return outcome instanceof Outcome.Appended;
  }

  /// The size of the wills and delayed messages that the current batch has published. They stay in
  /// memory until the batch ends.
  long publishedBytes() {
    return publishedBytes;
  }

  void onBatchEnded() {
    publishedBytes = 0;
  }

  // ---- storing a single message

  private boolean isNinth() {
    return progress.format() >= ClusterFormats.NINTH;
  }

  /// @param served see [Targets#of]
  private Outcome keep(
      Message message, List<Command.Served> served, long arrivalMillis, Standing standing) {
    Targets targets = targetsOf(message, served);
    RetainedMessages.Held before = heldBefore(message);
    Outcome refusal;
    if (isNinth()) {
      refusal = admit(message, targets, before, standing);
    } else {
      targets = usage.hasRoomFor(message) ? targets : sorted(targets);
      refusal = refusalBeforeNinth(message, targets, before);
    }
    if (refusal != null) {
      return refusal;
    }
    boolean isRetained = isRetained(message);
    if (isRetained && (standing == Standing.DERIVED || retainsNothing()) && !mayRetain(before)) {
      isRetained = false; // the subscribers still get it
      effects.dropped("", message, DropReason.STORE_FULL);
    }
    List<Match> matches = targets.matches();
    List<SharedQueue> groups = targets.groups();
    // First make room in all queues, to learn how many will take the message. The message goes into
    // the shared message pool only if more than one record will use it.
    int queued = makeRoom(matches, message);
    List<SharedQueue> groupsWithRoom = withRoom(groups, message);
    queued += groupsWithRoom.size();
    long pooledId = queued + (isRetained ? 1 : 0) > 1 ? pool.add(message) : 0;
    if (isRetained || before != null) {
      retained.put(message, pooledId, before);
    }
    for (Match match : matches) {
      deliver(message, pooledId, match);
    }
    for (SharedQueue group : groupsWithRoom) {
      var entry =
          new QueueEntry(
              group.queue.next(),
              message,
              message.qos(),
              message.retain(),
              QueueEntry.NO_IDS,
              false);
      // Only persistent sessions take the entries in order. Version 1 cannot put one before a run.
      if (isNinth() && !group.members.isEmpty()) {
        queues.append(group.queue, entry, pooledId);
      } else {
        queues.add(group.queue, entry, pooledId);
      }
      effects.offered(group.filter, entry);
    }
    record(message, arrivalMillis);
    return new Outcome.Appended(queued, false, filters(groups));
  }

  private Targets targetsOf(Message message, List<Command.Served> served) {
    return unreadable.withoutPassedGroups(
        Targets.of(message, served, subscriptions, sessions), message);
  }

  private RetainedMessages.@Nullable Held heldBefore(Message message) {
    return message.retain() ? retained.held(message.topic(), message.topicBytes()) : null;
  }

  private static boolean isRetained(Message message) {
    return message.retain() && message.payload().length > 0;
  }

  /// Checks the limits, and with `drop-oldest` makes room in the store.
  ///
  /// @return the refusal, or null if the message can be stored
  private @Nullable Outcome admit(
      Message message, Targets targets, RetainedMessages.@Nullable Held before, Standing standing) {
    if (standing == Standing.ACCEPTED) {
      limits.noteIfAtLimit(message, targets);
    }
    if (standing == Standing.NEW) {
      Outcome refusal = refusal(message, targets, before);
      if (refusal != null) {
        return refusal;
      }
    } else if ((targets.isQueued() || isRetained(message)) && !usage.haveTablesReserve()) {
      return Usage.TABLES_FULL; // exceeding the heap would lose all messages
    }
    if (usage.limits().rejectWhenFull() || !targets.isQueued() || usage.hasRoomFor(message)) {
      return null;
    }
    boolean fits = isDeletion(message, before) || overflow.makeRoom(message);
    return fits || standing != Standing.NEW ? null : storeFull();
  }

  /// Returns the refusal that a new message would get now, or null. Changes nothing.
  @Nullable Outcome refusal(Message message) {
    return refusal(message, targetsOf(message, List.of()), heldBefore(message));
  }

  private @Nullable Outcome refusal(
      Message message, Targets targets, RetainedMessages.@Nullable Held before) {
    Outcome refusal = roomRefusal(message, targets, before);
    return refusal != null ? refusal : retainedRefusal(message, before);
  }

  /// Whether the limit on the number of retained messages lets a client connect with this will.
  boolean hasRetainedRoomFor(Message will) {
    return !isRetained(will)
        || retainsNothing()
        || retained.hasReserve()
        || heldBefore(will) != null;
  }

  private boolean mayRetain(RetainedMessages.@Nullable Held before) {
    return before != null || retained.hasReserve();
  }

  private boolean retainsNothing() {
    return usage.limits().retainedMessages() == 0;
  }

  private @Nullable Outcome roomRefusal(
      Message message, Targets targets, RetainedMessages.@Nullable Held before) {
    if (targets.isQueued()) {
      boolean isDeletion = isDeletion(message, before);
      Outcome full =
          limits.refusal(message, targets, isDeletion ? Long.MAX_VALUE : limits.roomBytes());
      if (full != null) {
        return full;
      }
      if (usage.limits().rejectWhenFull() && !isDeletion && !usage.hasRoomFor(message)) {
        return storeFull();
      }
    }
    if (usage.areTablesFull() && needsTables(message, targets)) {
      return Usage.TABLES_FULL;
    }
    Outcome full = streams.refusal(message);
    return full != null ? full : replayStreams.refusal(message);
  }

  /// Whether a message deletes a retained message. That frees room, so it may exceed the room like
  /// a will.
  private boolean isDeletion(Message message, RetainedMessages.@Nullable Held before) {
    return before != null
        && message.payload().length == 0
        && usage.hasRoomForWill(message, before.bytes());
  }

  private Outcome storeFull() {
    return new Outcome.Refused(
        ReasonCode.QUOTA_EXCEEDED,
        DropReason.STORE_FULL,
        "The limit of " + usage.limits().totalBytes() + " bytes is reached (limits.store-bytes)");
  }

  private @Nullable Outcome retainedRefusal(
      Message message, RetainedMessages.@Nullable Held before) {
    return isRetained(message) && !retained.hasRoomFor(message, before)
        ? new Outcome.Refused(
            ReasonCode.QUOTA_EXCEEDED,
            DropReason.STORE_FULL,
            "The limit of "
                + usage.limits().retainedMessages()
                + " retained messages, or the byte limit, is reached")
        : null;
  }

  /// Whether full tables must refuse a message. The deletion of a retained message may use their
  /// reserve.
  private boolean needsTables(Message message, Targets targets) {
    return isRetained(message)
        || targets.isQueued() && !(message.retain() && usage.haveTablesReserve());
  }

  private @Nullable Outcome refusalBeforeNinth(
      Message message, Targets targets, RetainedMessages.@Nullable Held before) {
    if (usage.areTablesFull() && needsTables(message, targets)) {
      return Usage.TABLES_FULL;
    }
    if (usage.limits().rejectWhenFull() && !usage.hasRoomFor(message)) {
      return storeFull();
    }
    Outcome full = limits.refusal(message, targets, Long.MAX_VALUE);
    return full != null ? full : retainedRefusal(message, before);
  }

  /// Before [ClusterFormats#NINTH], the first queues in each list drop messages to make room in a
  /// full store. The lists are sorted, so that every node drops the same messages.
  private static Targets sorted(Targets targets) {
    return new Targets(
        sorted(targets.matches(), match -> match.clientId),
        sorted(targets.groups(), group -> group.filter.text()),
        targets.isQueued());
  }

  /// Adds a message to the matching streams, the message logs for data rules and `$replay`
  /// subscriptions.
  void record(Message message, long arrivalMillis) {
    streams.add(message, arrivalMillis);
    replayStreams.add(message, arrivalMillis);
  }

  private static <T> List<T> sorted(List<T> all, Function<T, String> sortKey) {
    return all.stream().sorted(Comparator.comparing(sortKey)).toList();
  }

  private static List<SubscriptionFilter> filters(List<SharedQueue> groups) {
    return switch (groups.size()) {
      case 0 -> List.of();
      case 1 -> List.of(groups.getFirst().filter);
      default -> groups.stream().map(group -> group.filter).toList();
    };
  }

  private void deliver(Message message, long pooledId, Match match) {
    StoredSession session = match.session;
    if (session == null) {
      return;
    }
    int qos = Math.min(message.qos(), match.qos);
    boolean retain = match.retainAsPublished && message.retain();
    if (match.hasRoom) {
      enqueue(session, message, pooledId, qos, retain, match.ids());
    } else if (qos == 0 && session.owner != null) {
      effects.queued(
          session.clientId,
          session.epoch,
          new QueueEntry(QueueEntry.NOT_QUEUED, message, 0, retain, match.ids(), false));
    }
  }

  private void enqueue(
      StoredSession session, Message message, long pooledId, int qos, boolean retain, int[] ids) {
    var entry = new QueueEntry(session.queue.next(), message, qos, retain, ids, false);
    queues.append(session.queue, entry, pooledId);
    effects.queued(session.clientId, session.epoch, entry);
  }

  /// Adds a retained message to a session's queue. The node asks for the next page only when it has
  /// sent this one, so a page may exceed the limits of the queue. A client that keeps subscribing
  /// without reading cannot exceed them further.
  void queueRetained(
      StoredSession session,
      SubscriptionFilter filter,
      RetainedMessages.Found found,
      int qos,
      int[] ids) {
    Message message = found.message();
    if (!usage.haveTablesReserve()) {
      effects.dropped(session.clientId, message, DropReason.STORE_FULL);
      return;
    }
    // The entry shares the retained message, so it needs no room in the store.
    boolean maySpare =
        limits.sparesEntries()
            && (isNinth() ? sessions.hasHeapForOrigins() : usage.hasRoomFor(message))
            && session.handedOut().size() < session.window + 2 * Command.RETAINED_PAGE
            && (dropsNothing()
                || (session.queue.bytes() + message.bytes()) / 2 <= usage.limits().queueBytes()
                    && limits.fitsEmptyQueue(message));
    if (!maySpare && dropsNothing() && isFull(session, message)) {
      effects.dropped(session.clientId, message, fullReason(session));
      return;
    }
    if (maySpare) {
      spareIfNeeded(session, filter, message);
    }
    if (maySpare || makeRoom(session, message)) {
      enqueue(session, message, retained.pooled(found), qos, true, ids); // [v3:MQTT-3.3.1-8]
    }
  }

  /// Spares the next entry of a session's queue, unless it is safe as an entry in flight, and
  /// leaves room for others. That saves a record for a client that keeps up.
  private void spareIfNeeded(StoredSession session, SubscriptionFilter origin, Message message) {
    if (session.queue.count() >= Math.min(session.window, usage.limits().queueMessages() / 2)
        || limits.isAtLimit(session.queue, 0, message)) {
      sessions.setOrigin(session, session.queue.next(), origin);
    }
  }

  /// Adds a replayed message to a session's queue. A message that is too large even for an empty
  /// queue is dropped.
  ///
  /// @return false if there is no room now, so the replay must try this message again later
  boolean queueReplayed(
      StoredSession session, SubscriptionFilter replay, Message message, int[] ids) {
    boolean isFull = limits.isAtLimit(session.queue, 0, message) || limits.lacksRoom(session.queue);
    // The message is too large even for an empty queue, so drop it.
    if (isFull && session.queue.count() == 0) {
      effects.dropped(session.clientId, message, DropReason.QUEUE_FULL);
      return true;
    }
    // Other subscriptions can keep the queue full for ever, so one entry may exceed the limits.
    boolean mayExceed =
        isFull
            && limits.sparesEntries()
            && limits.fitsEmptyQueue(message)
            && !session.handedOut().containsValue(replay);
    if ((isFull && !mayExceed) || !usage.hasRoomFor(message) || usage.areTablesFull()) {
      return false;
    }
    if (limits.sparesEntries()) {
      spareIfNeeded(session, replay, message);
    }
    enqueue(session, message, 0, message.qos(), false, ids);
    return true;
  }

  Outcome queueFor(Command.QueueFor c) {
    StoredSession session = sessions.get(c.clientId());
    OwnMatch match =
        session == null || session.ended || !session.persistent
            ? null
            : OwnMatch.of(session.subscriptions().values(), c.message());
    if (session == null || match == null || match.qos() == 0) {
      return new Outcome.Found(false);
    }
    if (isFull(session, c.message()) || !usage.hasRoomFor(c.message()) || usage.areTablesFull()) {
      return new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          fullReason(session),
          "the queue of this client, or the store, is full");
    }
    enqueue(session, c.message(), 0, match.qos(), false, match.ids());
    return new Outcome.Found(true);
  }

  /// Returns a message to the end of a queue that it has left. Such messages fill at most half of a
  /// limited queue, so that new messages neither displace them nor are refused.
  ///
  /// @return false if there is no room
  boolean queueAgain(StoredSession session, Message message, int[] ids) {
    Queue queue = session.queue;
    boolean hasRoom =
        queue.count() == 0
            || (queue.count() < usage.limits().queueMessages() / 2
                && queue.bytes() + message.bytes() < usage.limits().queueBytes() / 2);
    if (hasRoom) {
      enqueue(session, message, 0, Math.max(1, message.qos()), message.retain(), ids);
    }
    return hasRoom;
  }

  // ---- acknowledgements

  /// The client has sent PUBREL, so its packet ID is free for a new message.
  Outcome onPubrel(Command.PubrelReceived c) {
    StoredSession session = sessions.owned(c.clientId(), c.epoch());
    if (session == null) {
      return Sessions.moved(c.clientId());
    }
    boolean wasReceived = session.hasReceived(c.receivedId());
    if (wasReceived) {
      sessions.forgetReceived(session, c.receivedId());
    }
    return new Outcome.Found(wasReceived);
  }

  /// The client has sent PUBREC for a queued message, so from now on PUBREL is resent instead of
  /// the message.
  Outcome onPubrec(Command.PubrecReceived c) {
    StoredSession session = sessions.owned(c.clientId(), c.epoch());
    return session == null
        ? Sessions.moved(c.clientId())
        : new Outcome.Found(queues.release(session.queue, c.sequence()));
  }

  Outcome renumber(Command.Renumber c) {
    StoredSession session = sessions.owned(c.clientId(), c.epoch());
    return session == null
        ? Sessions.moved(c.clientId())
        : new Outcome.Found(queues.renumber(session.queue, c.sequence(), c.packetId()));
  }

  /// Removes entries that the client has acknowledged or will not get.
  Outcome acknowledge(Command.Acknowledge c) {
    StoredSession session = sessions.owned(c.clientId(), c.epoch());
    if (session == null) {
      return Sessions.moved(c.clientId());
    }
    for (long sequence : c.sequences()) {
      sessions.forgetOrigin(session, sequence);
      queues.remove(session.queue, sequence);
      memoryRelief.run(); // An acknowledgement out of order splits a run.
    }
    return Outcome.DONE;
  }

  // ---- making room

  private boolean isFull(StoredSession session, Message message) {
    return limits.isAtLimit(session.queue, limits.sparedIn(session).size(), message)
        || limits.lacksRoom(session.queue);
  }

  private DropReason fullReason(StoredSession session) {
    return limits.lacksRoom(session.queue) ? DropReason.NO_ROOM : DropReason.QUEUE_FULL;
  }

  /// Whether queues keep all their entries, so that a message that was not refused exceeds the
  /// limits.
  private boolean dropsNothing() {
    return isNinth() && usage.limits().rejectWhenFull();
  }

  /// Makes room in the queue of each match.
  ///
  /// @return how many queues have room
  private int makeRoom(List<Match> matches, Message message) {
    boolean dropsNothing = dropsNothing();
    int count = 0;
    for (Match match : matches) {
      StoredSession session = Targets.queueing(match, message);
      if (session != null) {
        match.hasRoom = dropsNothing || makeRoom(session, message);
      } else if (match.isUnreadable && match.session != null) {
        match.hasRoom = unreadable.isTakenBy(match.session, message);
        if (!match.hasRoom) {
          effects.dropped(match.clientId, message, DropReason.NOT_AUTHORIZED);
        }
      }
      count += match.hasRoom ? 1 : 0;
    }
    return count;
  }

  private List<SharedQueue> withRoom(List<SharedQueue> groups, Message message) {
    if (groups.isEmpty()) {
      return groups;
    }
    List<SharedQueue> found = new ArrayList<>();
    for (SharedQueue group : groups) {
      if (makeRoom(group.filter.text(), group.queue, 0, message, null)) {
        found.add(group);
      }
    }
    return found;
  }

  private boolean makeRoom(StoredSession session, Message message) {
    return makeRoom(session.clientId, session.queue, session.window, message, session);
  }

  /// With `drop-oldest`, drops the oldest entries that are neither in flight nor spared, until
  /// there is room for a message.
  ///
  /// @param owner the owner of the queue, for reports about dropped messages
  /// @param session the session of the queue, or null if the queue belongs to a shared subscription
  /// @return false if there is no room, and nothing more can be dropped
  private boolean makeRoom(
      String owner, Queue queue, int window, Message message, @Nullable StoredSession session) {
    if (dropsNothing()) {
      return true;
    }
    // Queue entries below this sequence number have been sent, so they must not be dropped. There
    // can be more of them than the client's in-flight limit (`window`), because an earlier
    // connection may have had a higher limit.
    long sentBelow = session == null ? 0 : session.sentBelow;
    Set<Long> spared = limits.sparedIn(session);
    while (true) {
      boolean isFull = limits.isAtLimit(queue, spared.size(), message);
      if (!isFull && (isNinth() || usage.hasRoomFor(message))) {
        return true;
      }
      DropReason reason = isFull ? DropReason.QUEUE_FULL : DropReason.STORE_FULL;
      QueueEntry oldest = queues.dropOldest(queue, window, sentBelow, spared);
      if (oldest == null) {
        effects.dropped(owner, message, reason);
        return false;
      }
      if (session != null) {
        sessions.forgetOrigin(session, oldest.sequence());
      }
      effects.dropped(owner, oldest.message(), reason);
      memoryRelief.run();
    }
  }
}
