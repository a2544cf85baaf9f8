package io.relais.broker.outbound;

import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBudgets;
import io.relais.broker.loop.MessageMemory;
import io.relais.broker.loop.Outbox;
import io.relais.broker.outbound.Backlog.Waiting;
import io.relais.broker.outbound.Window.Sent;
import io.relais.broker.outbound.Window.State;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.DeliveryOutcome;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.RemoteSubscriber;
import io.relais.broker.routing.Subscriber;
import io.relais.broker.routing.Subscription;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.trace.Timeline;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.ClusterFormats;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.OwnMatch;
import io.relais.storage.QueueEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sends messages to a client. New messages arrive through the *offer* methods. [QueueSender] reads
/// messages from the session's queue, and [RetainedSender] reads retained messages. All messages
/// are written by the [PublishWriter]. If the in-flight window or the socket is full, messages wait
/// in the [Backlog] or in the queue.
///
/// Persistent sessions get only QoS 0 messages through *offer*, because their QoS 1 and 2 messages
/// come from their queue.
///
/// [Turns] decides which waiting message is next, [FlowControl] decides whether the window has
/// room, [SubscriberAcks] frees window slots, and [GroupMember] handles shared subscriptions.
/// [Overflow] ends a non-persistent session that would otherwise miss messages without knowing.
///
/// Owner: the session's loop. Any thread may call [#holdsBack], and the methods of [Subscriber]
/// that say so. Limits: the client's Receive Maximum, and the limits of the types named above.
public final class Outbound implements Subscriber, MessageMemory.Sender, Turns.Line {

  private final SessionStatus session;
  private final ConnectionControl connection;
  private final Distributor distributor;
  private final Loop loop;
  private final Outbox out;
  private final String clientId;
  private final boolean persistent;
  private final PublishWriter writer;
  private final boolean separateCopies;
  private final ReadRights rights;
  private final LoopBudgets budgets;

  private final Window window;
  private final FlowControl flow;
  private final SubscriberAcks acks;
  private long nextSequence; // non-persistent sessions only

  private final Backlog backlog;
  private final Turns turns = new Turns(this);
  private final BrokerSettings settings;
  private final RemoteNodes remote;
  private final QueueSender queue; // persistent sessions only
  private final RetainedSender retained;
  private final SendTimer timer;
  private final GroupMember groupMember;
  private @Nullable Runnable wakeReplays; // null if the session has no `$replay` subscriptions

  private volatile @Nullable Overflow overflow; // once set, the session gets no further messages
  private @Nullable WorkSharing sharing; // created when it is first needed
  private boolean waitsForMemory; // waiting for memory to send a large payload

  // `merge` collects the subscriptions that match one message in `merged`. `stamp` identifies that
  // message.
  private long stamp;
  private final Overlap merged = new Overlap();
  // like `merged`, but per subscription identifier; used only if the client gets one copy per
  // identifier
  private final Map<Integer, Overlap> mergedById;

  /// @param connect the properties of the client's CONNECT
  public Outbound(
      SessionStatus session,
      ConnectionControl connection,
      Properties connect,
      BrokerSettings settings,
      Distributor distributor,
      Dispatchers dispatchers,
      RemoteNodes remote,
      LoopBudgets budgets,
      SlowSubscribers slow) {
    this.session = session;
    this.connection = connection;
    this.settings = settings;
    this.remote = remote;
    this.distributor = distributor;
    this.loop = session.loop();
    this.out = connection.outbox();
    this.clientId = session.clientId();
    this.persistent = session.isPersistent();
    int receiveMaximum = connect.intValue(Property.RECEIVE_MAXIMUM, 65_535);
    boolean isBridge = clientId.startsWith(ConnectionControl.BRIDGE_PREFIX);
    // A bridge gets its full Receive Maximum, because it limits its in-flight messages itself. It
    // needs the larger window only to read later messages while it holds messages that the remote
    // broker has refused.
    int windowMax =
        isBridge ? receiveMaximum : Math.min(receiveMaximum, settings.limits().maxInflight());
    boolean isPaced =
        settings.limits().inflightPacing() && !isBridge && !connect.has(Property.RECEIVE_MAXIMUM);
    this.separateCopies =
        session.client().version().isV5()
            && !isBridge
            && settings.mqtt().subscriptionIdentifiers().separatesFor(clientId, connect);
    this.mergedById = separateCopies ? new LinkedHashMap<>() : Map.of();
    this.writer = new PublishWriter(session, connection, connect, settings, separateCopies);
    this.rights = new ReadRights(session, connection);
    this.budgets = budgets;
    this.window = new Window(budgets);
    this.flow = new FlowControl(this, out, budgets, window, windowMax, isPaced, isBridge);
    this.timer = new SendTimer(loop, this, slow);
    this.backlog = new Backlog(this, settings, budgets.messages());
    this.queue = new QueueSender(session, this, out, window, timer, settings.limits());
    this.retained = new RetainedSender(session, this, remote, budgets.newerRetained());
    this.acks = new SubscriberAcks(this, out, window, queue);
    this.groupMember = new GroupMember(this, connection, distributor, dispatchers, budgets, queue);
  }

  public void open(Outcome.Claimed claimed) {
    queue.open(claimed);
    if (separateCopies) {
      connection
          .trace()
          .note(
              "gets a copy of a message for each Subscription Identifier, as Node-RED requires. If it"
                  + " handles messages twice, set mqtt.subscription-identifiers to together");
    }
  }

  /// Releases all messages that are waiting. Call [GroupMember#onReleased] when the store has
  /// released the session.
  ///
  /// @return for each shared subscription, the messages that its other members should get, in order
  public Map<SubscriptionFilter, List<Message>> end() {
    budgets.messages().forget(this);
    Overflow ending = overflow;
    if (ending != null) {
      ending.end();
    }
    if (sharing != null) {
      sharing.end();
    }
    groupMember.end();
    queue.end();
    retained.end();
    rights.end();
    window.end();
    return backlog.end();
  }

  @Override
  public SessionStatus session() {
    return session;
  }

  @Override
  public String clientId() {
    return clientId;
  }

  /// Returns the queue sequence below which every entry has already been sent to the client, on
  /// this connection or an earlier one.
  public long sentBelow() {
    return queue.sentBelow();
  }

  public boolean wantsSeparateCopies() {
    return separateCopies;
  }

  PublishWriter writer() {
    return writer;
  }

  Turns turns() {
    return turns;
  }

  public ReadRights rights() {
    return rights;
  }

  public RetainedSender retained() {
    return retained;
  }

  public FlowControl flow() {
    return flow;
  }

  public SubscriberAcks acks() {
    return acks;
  }

  public GroupMember groupMember() {
    return groupMember;
  }

  @Override
  public int load() {
    return groupMember.load();
  }

  /// See [PublishWriter#mountedPacketBytesMax].
  public int packetBytesMax() {
    return writer.mountedPacketBytesMax();
  }

  // ---- new messages

  @Override
  public DeliveryOutcome offer(Delivery delivery, Subscription subscription) {
    assert loop.inEventLoop();
    return offerWith(
        delivery,
        Math.min(delivery.qos(), subscription.qos),
        subscription.retainAsPublished && delivery.retain(), // [MQTT-3.3.1-12] [MQTT-3.3.1-13]
        subscription.ids);
  }

  @Override
  public boolean merge(long messageStamp, Subscription subscription) {
    assert loop.inEventLoop();
    boolean isFirst = stamp != messageStamp;
    stamp = messageStamp;
    if (isFirst) {
      merged.beginWith(subscription);
    } else {
      merged.add(subscription);
    }
    if (separateCopies) {
      if (isFirst) {
        mergedById.clear();
      }
      mergedById
          .computeIfAbsent(
              subscription.stored.id(), unused -> new Overlap().beginWith(subscription))
          .addOptions(subscription);
    }
    return isFirst;
  }

  @Override
  public int mergedQos(Delivery delivery) {
    return persistent ? 0 : merged.qos(delivery);
  }

  @Override
  public DeliveryOutcome offerMerged(Delivery delivery) {
    assert loop.inEventLoop();
    if (!separateCopies) {
      return offerCopy(delivery, merged);
    }
    DeliveryOutcome worst = DeliveryOutcome.SENT;
    for (Overlap copy : mergedById.values()) {
      DeliveryOutcome outcome = offerCopy(delivery, copy);
      worst = outcome.compareTo(worst) > 0 ? outcome : worst;
    }
    return worst;
  }

  private DeliveryOutcome offerCopy(Delivery delivery, Overlap copy) {
    return offerWith(delivery, copy.qos(delivery), copy.retain(delivery), copy.ids());
  }

  /// Loads a message into the loop's reusable [Delivery].
  Delivery deliveryOf(Message message) {
    return distributor.delivery().of(message, loop.nowMillis());
  }

  private DeliveryOutcome offerWith(Delivery delivery, int qos, boolean retain, int[] ids) {
    if (delivery.retain()) {
      retained.onNewer(delivery.topic());
    }
    return sendOrWait(delivery, persistent ? 0 : qos, retain, ids, null, null, false);
  }

  @Override
  public DeliveryOutcome offerToMember(Delivery delivery, Subscription member, boolean isReturned) {
    return groupMember.offer(
        delivery,
        member,
        isReturned && delivery.qos() > 0 && member.qos > 0 && !backlog.dropsOldest());
  }

  /// Called when the store has added an entry to the session's queue, or forwards a QoS 0 message
  /// without queuing it.
  public void onQueued(long epoch, QueueEntry entry) {
    assert loop.inEventLoop();
    if (entry.retain()) {
      retained.sendPendingSuback();
    }
    boolean isQueued = entry.sequence() != QueueEntry.NOT_QUEUED;
    if (!session.isOpen()) {
      if (isQueued) {
        queue.onEarlyWake(epoch, entry.sequence());
      }
      return;
    }
    if (epoch != session.epoch()) {
      return;
    }
    Message message = entry.message();
    if (message.retain()) {
      retained.onNewer(message.topic());
    }
    if (isQueued) {
      queue.onQueued(entry);
    } else {
      Delivery delivery = deliveryOf(message);
      sendOrWait(delivery, 0, entry.retain(), entry.subscriptionIds(), null, null, false);
    }
  }

  /// Sends a retained message or a `$SYS` value for a new subscription.
  void sendRetained(Message message, int qos, int[] ids, boolean isSpared) {
    Delivery delivery = distributor.delivery();
    delivery.begin(message, loop.nowMillis());
    sendOrWait(delivery, persistent ? 0 : qos, true, ids, null, null, isSpared);
    delivery.end();
  }

  /// Sets the callback that resumes the session's `$replay` subscriptions, which read stored
  /// messages.
  ///
  /// @param wake runs whenever there may be room to send again. Null if the session has no such
  ///   subscriptions
  public void onReplays(@Nullable Runnable wake) {
    wakeReplays = wake;
  }

  /// See [QueueSender#isFarAhead].
  boolean isFarAhead(long addedBelow) {
    return queue.isFarAhead(addedBelow);
  }

  /// Whether a message of this QoS would be sent at once.
  boolean isReadyFor(int qos) {
    return !isBlocked() && isNext(qos) && (qos == 0 || queue.waiting() == 0);
  }

  /// Whether a new message with this QoS would wait neither for the window nor for other messages.
  private boolean isNext(int qos) {
    if (backlog.bytes() == 0 && (!persistent || queue.waiting() == 0)) {
      return qos == 0 || flow.hasRoom(); // the client keeps up, so there is no line to ask
    }
    return backlog.isEmpty(0)
        && (qos == 0 ? !turns.mustWait(endOfWaiting(1)) : backlog.isEmpty(qos) && flow.hasRoom());
  }

  /// Whether sending is blocked by the socket, a lack of memory or an [Overflow], so that reading
  /// messages from the store would be useless.
  boolean isBlocked() {
    return waitsForMemory || hasOverflowed() || out.isBlocked();
  }

  /// Whether the node has memory for sending this message. If not, [#isBlocked] returns true until
  /// memory is available for this session.
  boolean hasMemoryFor(Message message) {
    byte[] payload = message.payload();
    if (!out.needsSlicing(payload.length) || budgets.messages().requestToSend(payload, this)) {
      return true;
    }
    waitsForMemory = true;
    return false;
  }

  /// Like [#hasMemoryFor(Message)], but avoids copying the delivery into a `Message` unless memory
  /// is short.
  private boolean hasMemoryFor(Delivery delivery) {
    return !out.needsSlicing(delivery.payloadBytes())
        || budgets.messages().hasRoomToSend(delivery.payloadBytes())
        || hasMemoryFor(delivery.message());
  }

  @Override
  public boolean socketTakes(int bytes) {
    return out.socketTakes(bytes);
  }

  @Override
  public void onRoomToSend() {
    waitsForMemory = false;
    drain();
  }

  /// Sends a stored message for a `$replay` subscription directly, bypassing the session's queue.
  void sendReplayed(Message message, int[] ids) {
    sendOrWait(deliveryOf(message), message.qos(), false, ids, null, null, true);
  }

  /// Sends a message that is meant only for this session, bypassing the session's queue.
  public DeliveryOutcome sendOwn(Message message, OwnMatch match) {
    Delivery delivery = distributor.delivery();
    delivery.begin(message, loop.nowMillis());
    DeliveryOutcome outcome = offerWith(delivery, match.qos(), false, match.ids());
    delivery.end();
    return outcome;
  }

  // ---- sending or waiting

  /// Sends a message now if possible, and otherwise adds it to the backlog.
  ///
  /// @param member the shared subscription member that was chosen for the message, or null
  /// @param from the entry in a shared subscription's queue that the message came from, or null
  /// @param isSpared see [Waiting#isSpared]
  DeliveryOutcome sendOrWait(
      Delivery delivery,
      int qos,
      boolean retain,
      int[] ids,
      @Nullable Subscription member,
      @Nullable AssignedEntry from,
      boolean isSpared) {
    // `GroupMember` has checked the messages of shared subscriptions.
    if (member == null && holdsBack(delivery.topic())) {
      delivery.countDrop(loop, DropReason.NOT_AUTHORIZED, clientId);
      return DeliveryOutcome.DROPPED;
    }
    if (hasOverflowed()) {
      return onNoRoom(delivery, member, from);
    }
    if (isNext(qos) && !out.isBlocked() && hasMemoryFor(delivery)) {
      if (qos > 0) {
        return sendInWindow(delivery, qos, retain, ids, member, from, loop.nowMillis());
      }
      return sendQos0(delivery, retain, ids, endOfWaiting(1));
    }
    long now = loop.nowMillis();
    // `InFlightPacer` may leave slots of the in-flight window unused. That alone must not cause
    // drops, so the backlog limit is raised by the number of these slots.
    int extraSlots =
        !backlog.isAtLimit() || persistent || out.isBlocked() ? 0 : flow.slotsWithheldByPace();
    Overflow.Limit reached =
        backlog.add(
            new Waiting(
                delivery.message(),
                qos,
                retain,
                ids,
                member,
                from,
                now,
                endOfWaiting(1),
                backlog.endPosition(qos),
                isSpared),
            extraSlots);
    if (reached != null) {
      if (qos > 0 && from == null && !backlog.dropsOldest()) {
        onOverflow(reached);
      }
      return onNoRoom(delivery, member, from);
    }
    if (member != null && from == null && qos > 0) {
      if (sharing == null) {
        sharing = new WorkSharing(this, backlog, distributor, remote);
      }
      sharing.onWaiting();
    }
    timer.onLag();
    groupMember.updateLoad();
    return DeliveryOutcome.QUEUED;
  }

  private DeliveryOutcome onNoRoom(
      Delivery delivery, @Nullable Subscription member, @Nullable AssignedEntry from) {
    if (from != null) {
      return DeliveryOutcome.DROPPED; // the caller returns the message to its queue
    }
    if (member != null && hasOverflowed()) {
      return groupMember.refuse(delivery, member, DropReason.QUEUE_FULL);
    }
    delivery.countDrop(loop, DropReason.QUEUE_FULL, clientId);
    return DeliveryOutcome.DROPPED;
  }

  /// Called when the client misses a QoS 1 or 2 message for lack of room.
  void onOverflow(Overflow.Limit limit) {
    if (!hasOverflowed()) {
      overflow = new Overflow(this, connection, limit);
      groupMember.updateLoad();
    }
  }

  boolean hasOverflowed() {
    return overflow != null;
  }

  /// @param behind see [Waiting#behind]
  private DeliveryOutcome sendQos0(Delivery delivery, boolean retain, int[] ids, long behind) {
    if (delivery.retain() && firstWaiting(1) < behind) {
      retained.onOvertaking(delivery.message(), behind);
    }
    return writer.send(delivery, 0, retain, false, 0, ids);
  }

  /// Sends waiting messages, as long as the window and the socket have room.
  public void drain() {
    assert loop.inEventLoop();
    if (!session.isOpen()) {
      return;
    }
    turns.grant();
    drainQos0();
    while (canSendOldest()) {
      sendOldest();
      drainQos0();
    }
    queue.drain();
    retained.onDrained();
    Overflow ending = overflow;
    if (ending != null) {
      ending.onDrained();
    }
    retained.resumeSending();
    if (wakeReplays != null) {
      wakeReplays.run();
    }
    groupMember.updateLoad();
  }

  /// Sends the QoS 0 messages that are next in the line.
  void drainQos0() {
    for (Waiting next;
        (next = backlog.oldest(0)) != null
            && !out.isBlocked()
            && !turns.mustWait(next.behind())
            && hasMemoryFor(next.message()); ) {
      Message message = backlog.remove(0).message();
      if (!dropIfExpired(message) && !withholds(next)) {
        Delivery delivery = distributor.delivery();
        delivery.begin(message, loop.nowMillis());
        sendQos0(delivery, next.retain(), next.ids(), next.behind());
        delivery.end();
        timer.reportIfSlow(next.sinceMillis(), message.topic());
      }
    }
  }

  /// Whether the oldest QoS 1 or 2 message of the backlog can be sent.
  private boolean canSendOldest() {
    return !backlog.isEmpty(1) && !hasQos0Ahead() && !out.isBlocked() && canAdvance();
  }

  private void sendOldest() {
    long position = backlog.firstPosition(1);
    Waiting next = backlog.remove(1);
    Message message = next.message();
    DeliveryOutcome outcome = DeliveryOutcome.DROPPED;
    if (!groupMember.mustReturn(next.given())
        && !retained.isOutdatedSnapshot(message, position)
        && !dropIfExpired(message)
        && !withholds(next)) {
      Delivery delivery = distributor.delivery();
      delivery.begin(message, loop.nowMillis());
      outcome =
          sendInWindow(
              delivery,
              next.qos(),
              next.retain(),
              next.ids(),
              next.member(),
              next.given(),
              next.sinceMillis());
      delivery.end();
    }
    if (outcome == DeliveryOutcome.SENT) {
      retained.repeatNewer(message, position, next.retain(), next.ids());
    } else if (next.given() != null) {
      groupMember.returnLater(next.given());
    }
  }

  /// Whether the client may no longer read a message that has waited. If so, the message is passed
  /// to another member of its shared subscription, or dropped.
  private boolean withholds(Waiting waited) {
    Subscription member = waited.member();
    if (member == null) {
      return dropIfHeldBack(waited.message(), waited.qos());
    }
    if (!holdsBack(waited.message().topic())) {
      return false;
    }
    groupMember.passOnLater(waited.message(), member.stored.filter());
    return true;
  }

  /// Counts the message as dropped and returns true if it has expired. [MQTT-3.3.2-5]
  boolean dropIfExpired(Message message) {
    if (message.isExpired(loop.nowMillis())) {
      loop.dropped(DropReason.EXPIRED, clientId, message, message.qos());
      return true;
    }
    return false;
  }

  /// Counts the message as dropped and returns true if the client may not receive it. The access
  /// rules may have changed while the message was waiting.
  boolean dropIfHeldBack(Message message, int qos) {
    if (holdsBack(message.topic())) {
      loop.dropped(DropReason.NOT_AUTHORIZED, clientId, message, qos);
      return true;
    }
    return false;
  }

  /// Whether the client may not receive messages on this topic, for example because of the access
  /// rules.
  public boolean holdsBack(String topic) {
    return rights.holdsBack(topic);
  }

  @Override
  public boolean accepts(Message message, int qos, int[] ids) {
    return !holdsBack(message.topic()) && writer.fits(message, qos, ids);
  }

  @Override
  public @Nullable DropReason refusal(Delivery delivery, Subscription member) {
    if (holdsBack(delivery.topic())) {
      return DropReason.NOT_AUTHORIZED;
    }
    if (hasOverflowed()) {
      return DropReason.QUEUE_FULL;
    }
    boolean fits =
        writer.fitsEasily(delivery.contentBytes())
            || writer.fits(delivery.message(), Math.min(delivery.qos(), member.qos), member.ids);
    return fits ? null : DropReason.TOO_LARGE;
  }

  @Override
  public boolean isIdleFor(String topic, int contentBytes) {
    return load() == 0 && !hasOverflowed() && writer.fitsEasily(contentBytes) && !holdsBack(topic);
  }

  @Override
  public void onIdleMember(SubscriptionFilter group, RemoteSubscriber node) {
    loop.eventLoop()
        .execute(
            () -> {
              if (sharing != null && session.isOpen()) {
                sharing.moveHalf(group, node);
              }
            });
  }

  // ---- messages in flight

  /// Sends a QoS 1 or 2 message to a non-persistent session, and assigns its packet ID.
  private DeliveryOutcome sendInWindow(
      Delivery delivery,
      int qos,
      boolean retain,
      int[] ids,
      @Nullable Subscription member,
      @Nullable AssignedEntry from,
      long sinceMillis) {
    long sequence = window.firstFree(nextSequence);
    int packetId = Window.usualId(sequence);
    DeliveryOutcome outcome = writer.send(delivery, qos, retain, false, packetId, ids);
    if (outcome == DeliveryOutcome.SENT) {
      nextSequence = sequence + 1;
      String topic = budgets.hasWindowRoom() ? Timeline.shortened(delivery.topic()) : null;
      flow.onSent(
          sequence,
          packetId,
          qos == 1 ? State.SENT_QOS_1 : State.SENT_QOS_2,
          delivery.payloadBytes(),
          topic);
      timer.onSent(sequence, sinceMillis, delivery.topic());
      if (from != null) {
        groupMember.onSent(sequence, from);
      } else if (member != null && qos == 1) {
        // keep a copy for another member of the shared subscription, except at QoS 2, where
        // redelivery to another member is forbidden [MQTT-4.8.2-5]
        backlog.keep(
            sequence,
            new Waiting(
                delivery.message(), qos, retain, ids, member, null, sinceMillis, 0, 0, false));
      }
      groupMember.updateLoad();
    }
    return outcome;
  }

  /// Called when the client has sent the final acknowledgement for a message.
  void onAcknowledged(Sent sent) {
    long sequence = sent.sequence;
    flow.onAcknowledged(sent);
    timer.onAcknowledged(sequence);
    if (persistent) {
      queue.onAcknowledged(sent);
    } else {
      window.free(sent);
      backlog.onAcknowledged(sequence);
      groupMember.onAcknowledged(sequence);
    }
    turns.grant();
    groupMember.updateLoad();
    Overflow ending = overflow;
    if (ending != null) {
      ending.onAcknowledged();
      drain();
    } else if (backlog.size() > 0
        || queue.waiting() > 0
        || !retained.isDone()
        || wakeReplays != null) {
      drain();
    }
  }

  // ---- waiting messages

  /// The position of a persistent session's QoS 1 or 2 message is its sequence in the queue.
  @Override
  public long firstWaiting(int qos) {
    return persistent && qos > 0 ? queue.next() : backlog.firstPosition(qos);
  }

  @Override
  public long endOfWaiting(int qos) {
    return persistent && qos > 0 ? queue.next() + queue.waiting() : backlog.endPosition(qos);
  }

  @Override
  public boolean canTake(int qos) {
    // Older nodes would drop the messages of a turn from a persistent session's full queue.
    boolean isSafe = !persistent || remote.clusterFormat() >= ClusterFormats.SEVENTH;
    return !isBlocked() && !budgets.messages().isFull() && (qos == 0 || (flow.hasRoom() && isSafe));
  }

  @Override
  public boolean canAdvance() {
    if (persistent) {
      return !waitsForMemory && queue.canAdvance();
    }
    Waiting oldest = backlog.oldest(1);
    return oldest != null && flow.hasRoom() && hasMemoryFor(oldest.message());
  }

  @Override
  public int messagesMax() {
    return settings.limits().queueMessages();
  }

  @Override
  public long bytesMax() {
    return budgets.messages().hasPlenty() ? settings.limits().queueBytes() : 0;
  }

  /// Whether a waiting QoS 0 message has arrived before the first waiting QoS 1 or 2 message.
  boolean hasQos0Ahead() {
    Waiting oldest = backlog.oldest(0);
    return oldest != null && oldest.behind() <= firstWaiting(1);
  }

  /// The number of messages that wait in memory. Does not include the queue in the store.
  public int waitingMessages() {
    return backlog.size();
  }

  long waitingBytes() {
    return backlog.bytes();
  }

  /// The number of messages that wait in memory and in the store.
  long laggingMessages() {
    return backlog.size() + queue.waiting();
  }

  /// Called when [SlowSubscribers] has removed this client from its list of lagging sessions.
  void onLagForgotten() {
    timer.onLagForgotten();
  }

  /// Reports the oldest waiting message to [SlowSubscribers].
  void reportOldest() {
    for (int qos = 0; qos <= 1; qos++) {
      Waiting oldest = backlog.oldest(qos);
      if (oldest != null) {
        timer.reportIfSlow(oldest.sinceMillis(), oldest.message().topic());
      }
    }
    timer.reportIfSlow();
  }
}
