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
/// logs for data rules and `$replay` subscriptions, and as retained messages. If a limit is
/// reached, it drops older messages. Also removes messages after clients have acknowledged them.
///
/// Owner: the applier.
final class Messages {
  /// How many messages fit into a queue whose bytes are taken by spared entries.
  private static final int RESERVE_MESSAGES = 64;

  private final Progress progress;
  private final Usage usage;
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
    if (publisher == null || c.receivedId() == 0) {
      return keep(c.message(), c.served(), c.arrivalMillis());
    }
    if (publisher.hasReceived(c.receivedId())) {
      return Outcome.Appended.DUPLICATE; // [MQTT-4.3.3-10]
    }
    Outcome outcome = keep(c.message(), c.served(), c.arrivalMillis());
    if (outcome instanceof Outcome.Appended) {
      sessions.receive(publisher, c.receivedId());
    }
    return outcome;
  }

  /// Publishes a delayed message. It is stored like any other message, and the node sends it to the
  /// subscribers that do not get it from the store.
  void publish(Message message) {
    publishedBytes += message.heapBytes();
    publishGiven(message);
  }

  /// Like [#publish], but for a will. A retained will is not recorded in [WillTopics], so it never
  /// causes another client's will on the same topic to be dropped as outdated.
  void publishWill(Message will) {
    publishedBytes += will.heapBytes();
    var unused = keepAndSend(will);
  }

  Outcome republish(Command.Republish c) {
    if (!streams.isAt(c.followed().stream(), c.followed().follower(), c.from())) {
      return new Outcome.Found(false);
    }
    for (Message message : c.messages()) {
      memoryRelief.run();
      publishGiven(message);
    }
    streams.move(c.followed());
    return new Outcome.Found(true);
  }

  /// Publishes a message without adding its size to [#publishedBytes]. Use this for a message that
  /// a command contains, because its size already counts towards the size of the command batch.
  void publishGiven(Message message) {
    if (keepAndSend(message) && message.retain()) {
      willTopics.onRetained(message, null);
    }
  }

  /// @return false if the store refused the message
  private boolean keepAndSend(Message message) {
    Outcome outcome = keep(message, List.of(), 0);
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

  /// @param served how each shared subscription gets the message. If one of its subscribers has
  ///   already been chosen, the message is not added to the shared subscription's queue
  private Outcome keep(Message message, List<Command.Served> served, long arrivalMillis) {
    List<Match> matches = subscriptions.match(message, sessions);
    List<SharedQueue> groups =
        message.qos() == 0 ? List.of() : without(served, subscriptions.queues(message.topic()));
    if (usage.areTablesFull() && needsRoom(message, matches, groups)) {
      return Usage.TABLES_FULL;
    }
    if (!usage.hasRoomFor(message)) {
      // The store is full, so the first queues in each list will drop messages to make room. Sort
      // the lists, so that every node drops the same messages.
      matches = sorted(matches, match -> match.clientId);
      groups = sorted(groups, group -> group.filter.text());
    }
    if (usage.limits().rejectWhenFull()) {
      String full = firstFull(message, matches, groups);
      if (full != null) {
        return new Outcome.Refused(ReasonCode.QUOTA_EXCEEDED, DropReason.QUEUE_FULL, full);
      }
    }
    RetainedMessages.Held before =
        message.retain() ? retained.held(message.topic(), message.topicBytes()) : null;
    boolean isRetained = message.retain() && message.payload().length > 0;
    if (isRetained && !retained.hasRoomFor(message, before)) {
      return new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.STORE_FULL,
          "The limit of "
              + usage.limits().retainedMessages()
              + " retained messages, or the byte limit, is reached");
    }
    // First make room in all queues, to learn how many will take the message. The message goes into
    // the shared message pool only if more than one record will use it.
    int queued = makeRoom(matches, message);
    List<SharedQueue> groupsWithRoom = withRoom(groups, message);
    queued += groupsWithRoom.size();
    long pooledId = queued + (isRetained ? 1 : 0) > 1 ? pool.add(message) : 0;
    if (message.retain()) {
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
      queues.add(group.queue, entry, pooledId);
      effects.offered(group.filter, entry);
    }
    record(message, arrivalMillis);
    return new Outcome.Appended(queued, false, filters(groups));
  }

  /// Whether full tables must refuse a message. The deletion of a retained message may use their
  /// reserve.
  private boolean needsRoom(Message message, List<Match> matches, List<SharedQueue> groups) {
    if (message.retain() && message.payload().length > 0) {
      return true;
    }
    boolean isQueued =
        !groups.isEmpty()
            || (message.qos() > 0 && matches.stream().anyMatch(match -> match.qos > 0));
    return isQueued && !(message.retain() && usage.haveTablesReserve());
  }

  /// Adds a message to the matching streams, the message logs for data rules and `$replay`
  /// subscriptions.
  void record(Message message, long arrivalMillis) {
    streams.add(message, arrivalMillis);
    replayStreams.add(message, arrivalMillis);
  }

  private static List<SharedQueue> without(List<Command.Served> served, List<SharedQueue> groups) {
    return served.isEmpty() || groups.isEmpty()
        ? groups
        : groups.stream()
            .filter(group -> served.stream().noneMatch(choice -> choice.isChosenFor(group.filter)))
            .toList();
  }

  private static <T> List<T> sorted(List<T> all, Function<T, String> sortKey) {
    return all.stream().sorted(Comparator.comparing(sortKey)).toList();
  }

  private static List<SubscriptionFilter> filters(List<SharedQueue> groups) {
    return groups.isEmpty() ? List.of() : groups.stream().map(group -> group.filter).toList();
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
    boolean maySpare =
        sparesEntries()
            && (progress.format() < ClusterFormats.NINTH || sessions.hasHeapForOrigins())
            && usage.hasRoomFor(message)
            && session.handedOut().size() < session.window + 2 * Command.RETAINED_PAGE
            && (session.queue.bytes() + message.bytes()) / 2 <= usage.limits().queueBytes()
            && fitsEmptyQueue(message);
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
        || isFull(session.queue, message)) {
      sessions.setOrigin(session, session.queue.next(), origin);
    }
  }

  /// Adds a replayed message to a session's queue. A message that is too large even for an empty
  /// queue is dropped.
  ///
  /// @return false if there is no room now, so the replay must try this message again later
  boolean queueReplayed(
      StoredSession session, SubscriptionFilter replay, Message message, int[] ids) {
    boolean isFull = isFull(session.queue, message);
    // The message is too large even for an empty queue, so drop it.
    if (isFull && session.queue.count() == 0) {
      effects.dropped(session.clientId, message, DropReason.QUEUE_FULL);
      return true;
    }
    // Other subscriptions can keep the queue full for ever, so one entry may exceed the limits.
    boolean mayExceed =
        isFull
            && sparesEntries()
            && fitsEmptyQueue(message)
            && !session.handedOut().containsValue(replay);
    if ((isFull && !mayExceed) || !usage.hasRoomFor(message) || usage.areTablesFull()) {
      return false;
    }
    if (sparesEntries()) {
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
    if (isFull(session.queue, sparedIn(session).size(), c.message())
        || !usage.hasRoomFor(c.message())
        || usage.areTablesFull()) {
      return new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.QUEUE_FULL,
          "the queue of this client, or the store, is full");
    }
    enqueue(session, c.message(), 0, match.qos(), false, match.ids());
    return new Outcome.Found(true);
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

  /// @return a description of the first full queue or exceeded limit, or null if there is none
  private @Nullable String firstFull(
      Message message, List<Match> matches, List<SharedQueue> groups) {
    if (!usage.hasRoomFor(message)) {
      return "The limit of " + usage.limits().totalBytes() + " bytes in total is reached";
    }
    for (Match match : matches) {
      StoredSession session = sessions.get(match.clientId);
      if (session != null
          && Math.min(message.qos(), match.qos) > 0
          && isFull(session.queue, sparedIn(session).size(), message)) {
        return "The queue of client '" + match.clientId + "' is full";
      }
    }
    for (SharedQueue group : groups) {
      if (isFull(group.queue, message)) {
        return "The queue of " + group.filter.text() + " is full";
      }
    }
    return null;
  }

  private boolean isFull(Queue queue, Message message) {
    return isFull(queue, 0, message);
  }

  /// Whether a queue is full for a message that is not spared. Spared entries do not count towards
  /// the limit on messages. Their size is not known, so a few small messages always fit beside
  /// them.
  private boolean isFull(Queue queue, int spared, Message message) {
    StoreLimits limits = usage.limits();
    long others = (long) queue.count() - spared;
    boolean fitsReserve =
        spared > 0
            && others < RESERVE_MESSAGES
            && message.bytes() <= limits.queueBytes() / RESERVE_MESSAGES;
    return others >= limits.queueMessages() || !(fitsReserve || fitsBeside(queue.bytes(), message));
  }

  private boolean fitsEmptyQueue(Message message) {
    return fitsBeside(0, message);
  }

  private boolean fitsBeside(long queueBytes, Message message) {
    return queueBytes + message.bytes() + QueueEntry.OVERHEAD_BYTES <= usage.limits().queueBytes();
  }

  /// Finds the session of each match, and makes room in its queue.
  ///
  /// @return how many queues have room
  private int makeRoom(List<Match> matches, Message message) {
    int count = 0;
    for (Match match : matches) {
      StoredSession session = sessions.get(match.clientId);
      match.session = session;
      if (session != null && Math.min(message.qos(), match.qos) > 0) {
        match.hasRoom = makeRoom(session, message);
        count += match.hasRoom ? 1 : 0;
      }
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

  private Set<Long> sparedIn(@Nullable StoredSession session) {
    return session != null && sparesEntries() ? session.handedOut().keySet() : Set.of();
  }

  /// Whether a full queue keeps the entries that have an origin. They were safe in a shared queue,
  /// in a stream or as retained messages, and other subscriptions must not push them out.
  private boolean sparesEntries() {
    return progress.format() >= ClusterFormats.SEVENTH;
  }

  /// Drops the oldest entries that are neither in flight nor spared, until there is room for a
  /// message.
  ///
  /// @param owner the owner of the queue, for reports about dropped messages
  /// @param session the session of the queue, or null if the queue belongs to a shared subscription
  /// @return false if there is no room, and nothing more can be dropped
  private boolean makeRoom(
      String owner, Queue queue, int window, Message message, @Nullable StoredSession session) {
    // Queue entries below this sequence number have been sent, so they must not be dropped. There
    // can be more of them than the client's in-flight limit (`window`), because an earlier
    // connection may have had a higher limit.
    long sentBelow = session == null ? 0 : session.sentBelow;
    Set<Long> spared = sparedIn(session);
    while (true) {
      boolean isFull = isFull(queue, spared.size(), message);
      if (!isFull && usage.hasRoomFor(message)) {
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
