package io.relais.broker;

import io.relais.broker.Backlog.Waiting;
import io.relais.broker.Window.Sent;
import io.relais.broker.Window.State;
import io.relais.broker.trace.Timeline;
import io.relais.broker.view.InFlight;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.OwnMatch;
import io.relais.storage.QueueEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Sends messages to a client. New messages arrive through the *offer* methods. [QueueSender] reads
/// messages from the session's queue, and [RetainedSender] reads retained messages. All of them
/// leave through the [PublishWriter]. If the window or the socket is full, they wait in the
/// [Backlog] or in the queue.
///
/// Persistent sessions get only QoS 0 messages through *offer*, because QoS 1 and 2 come from their
/// queue.
///
/// Owner: the session's loop. Any thread may call [#load()], [#credit()], [#isBusy()], [#accepts]
/// and [#holdsBack]. Limits: the client's receive maximum, and those of the types above.
final class Outbound {
  /// A message counts as stuck after this time, or when so many later ones were acknowledged.
  private static final long STUCK_MILLIS = 30_000;

  private static final int STUCK_MESSAGES = 100;

  /// So many messages from shared queues may wait for one member, in addition to those in flight.
  private static final int MEMBER_WAITING_MAX = 256;

  private final SessionStatus session;
  private final ConnectionControl connection;
  private final Distributor distributor;
  private final Dispatchers dispatchers;
  private final Loop loop;
  private final Outbox out;
  private final String clientId;
  private final ProtocolVersion version;
  private final boolean v5;
  private final boolean persistent;
  private final int windowMax;
  private final PublishWriter writer;
  private final boolean isPaced;
  private final boolean separateCopies;
  private final ReadRights rights;
  private final LoopBudgets budgets;

  private final Window window;
  private final Pace pace = new Pace();
  private boolean waitsForPace;
  private long nextSequence; // of a transient session

  private final Backlog backlog;
  private final QueueSender queue; // of a persistent session
  private final RetainedSender retained;
  private final SendTimer timer;
  private @Nullable Runnable wakeReplays; // null: the session has none

  private volatile int load;
  private volatile int credit;
  private volatile boolean isBusy;
  private List<SubscriptionFilter> shared = List.of(); // groups it is a member of
  private @Nullable Map<Long, GivenEntry.Ticket> given; // in flight, by sequence

  // Subscriptions that match the current message, see [#merge].
  private long stamp;
  private final Overlap merged = new Overlap();
  private final Map<Integer, Overlap> mergedById; // only for separate copies

  /// @param connect the properties of the client's CONNECT
  Outbound(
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
    this.distributor = distributor;
    this.dispatchers = dispatchers;
    this.loop = session.loop();
    this.out = connection.outbox();
    this.clientId = session.clientId();
    this.version = session.client().version();
    this.v5 = version.isV5();
    this.persistent = session.isPersistent();
    int theirs = connect.intValue(Property.RECEIVE_MAXIMUM, 65_535);
    boolean isBridge = clientId.startsWith(Opening.BRIDGE_PREFIX);
    // A bridge keeps to the limit itself, except to look past refused messages.
    this.windowMax = isBridge ? theirs : Math.min(theirs, settings.limits().maxInflight());
    this.isPaced =
        settings.limits().inflightPacing() && !isBridge && !connect.has(Property.RECEIVE_MAXIMUM);
    this.separateCopies =
        v5
            && !isBridge
            && settings.mqtt().subscriptionIdentifiers().separatesFor(clientId, connect);
    this.mergedById = separateCopies ? new LinkedHashMap<>() : Map.of();
    this.writer = new PublishWriter(session, connection, connect, settings, separateCopies);
    this.rights = new ReadRights(session, connection);
    this.budgets = budgets;
    this.window = new Window(budgets);
    this.timer = new SendTimer(loop, this, slow);
    this.backlog = new Backlog(session, settings, budgets);
    this.queue =
        new QueueSender(
            session, this, out, window, timer, budgets.readingTurns(), settings.limits());
    this.retained = new RetainedSender(session, this, remote, budgets.newerRetained());
  }

  void open(Outcome.Claimed claimed) {
    queue.open(claimed);
    if (separateCopies) {
      connection
          .trace()
          .note(
              "gets a copy of a message for each Subscription Identifier, as Node-RED needs it. If it acts twice, set mqtt.subscription-identifiers to together");
    }
  }

  /// Releases all messages that are waiting.
  ///
  /// @return for each shared group, the messages that other members should get, in order
  Map<SubscriptionFilter, List<Message>> end() {
    queue.end();
    retained.end();
    rights.end();
    window.end();
    if (given != null) { // the oldest first, so that other members get them in order
      for (GivenEntry.Ticket ticket : given.values()) {
        budgets.chargeWindow(-ticket.heldBytes());
        ticket.giveBack();
      }
      given = null;
    }
    return backlog.end();
  }

  /// Ends the connection, because MQTT has no other way to tell a consumer. Any thread.
  void onQueueDeleted() {
    loop.eventLoop()
        .execute(
            () -> {
              if (session.isOpen()) {
                connection.disconnect(
                    ReasonCode.ADMINISTRATIVE_ACTION, "an operator has deleted the queue");
              }
            });
  }

  SessionStatus session() {
    return session;
  }

  String clientId() {
    return clientId;
  }

  /// Entries of the queue below this sequence have been sent before.
  long sentBelow() {
    return queue.sentBelow();
  }

  boolean wantsSeparateCopies() {
    return separateCopies;
  }

  PublishWriter writer() {
    return writer;
  }

  ReadRights rights() {
    return rights;
  }

  RetainedSender retained() {
    return retained;
  }

  // ---- new messages

  /// Sends a message that matches one subscription.
  DeliveryOutcome offer(Delivery delivery, Subscription subscriber) {
    assert loop.inEventLoop();
    return offerWith(
        delivery,
        Math.min(delivery.qos(), subscriber.qos),
        subscriber.retainAsPublished && delivery.retain(), // [MQTT-3.3.1-12] [MQTT-3.3.1-13]
        subscriber.ids);
  }

  /// Collects the subscriptions that match a message, for [#offerMerged].
  ///
  /// @param messageStamp identifies the message
  /// @return whether this is the first subscription for this message
  boolean merge(long messageStamp, Subscription subscriber) {
    assert loop.inEventLoop();
    boolean isFirst = stamp != messageStamp;
    stamp = messageStamp;
    if (isFirst) {
      merged.beginWith(subscriber);
    } else {
      merged.add(subscriber);
    }
    if (separateCopies) {
      if (isFirst) {
        mergedById.clear();
      }
      mergedById
          .computeIfAbsent(
              subscriber.subscription.id(), unused -> new Overlap().beginWith(subscriber))
          .addOptions(subscriber);
    }
    return isFirst;
  }

  /// The QoS with which [#offerMerged] sends the message.
  int mergedQos(Delivery delivery) {
    return persistent ? 0 : merged.qos(delivery);
  }

  /// Sends a message for all subscriptions that [#merge] has collected.
  DeliveryOutcome offerMerged(Delivery delivery) {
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

  /// Makes a message the current one of the loop.
  Delivery deliveryOf(Message message) {
    return distributor.delivery().of(message, loop.nowMillis());
  }

  private DeliveryOutcome offerWith(Delivery delivery, int qos, boolean retain, int[] ids) {
    if (delivery.retain()) {
      retained.onNewer(delivery.topic());
    }
    return sendOrWait(delivery, persistent ? 0 : qos, retain, ids, null, null);
  }

  /// Sends a message to this session as the chosen member of a shared group. If the session has
  /// ended, another member is chosen. If the session gets such messages from its queue, the group
  /// now has a queue too, and the message goes there.
  DeliveryOutcome offerToMember(Delivery delivery, Subscription member) {
    assert loop.inEventLoop();
    if (!session.isOpen() || persistent && member.qos > 0 && delivery.qos() > 0) {
      List<Message> copy = List.of(delivery.message());
      SubscriptionFilter filter = member.subscription.filter();
      // Later, because the current message is still in use.
      loop.eventLoop().execute(() -> distributor.passOn(copy, filter));
      return DeliveryOutcome.QUEUED;
    }
    int qos = Math.min(delivery.qos(), member.qos);
    boolean retain = member.retainAsPublished && delivery.retain();
    return sendOrWait(delivery, persistent ? 0 : qos, retain, member.ids, member, null);
  }

  /// Sends a QoS 1 or 2 entry of a shared queue to this transient session.
  void offerGiven(GivenEntry one) {
    assert loop.inEventLoop();
    if (!session.isOpen()) {
      one.ticket().giveBack();
      return;
    }
    QueueEntry entry = one.entry();
    Subscription member = one.member();
    boolean retain = member.retainAsPublished && entry.retain();
    Delivery delivery = deliveryOf(entry.message());
    int qos = Math.min(entry.qos(), member.qos);
    if (mustReturn(one)
        || sendOrWait(delivery, qos, retain, member.ids, member, one) == DeliveryOutcome.DROPPED) {
      noteLoad(); // first, so that the entry does not come here again at once
      one.onNotSent();
    }
  }

  /// Whether an entry of a named queue must go back, because the access rules have changed, or
  /// because it has expired. The dispatcher then decides about it.
  private boolean mustReturn(@Nullable GivenEntry one) {
    if (one == null || !one.isNamed()) {
      return false;
    }
    Message message = one.entry().message();
    return holdsBack(message.topic()) || message.isExpired(loop.nowMillis());
  }

  /// Gives a message of a shared group to another member, if the group no longer has a queue that
  /// it could return to.
  void passOnWithoutQueue(Message message, SubscriptionFilter filter) {
    if (!distributor.router().hasQueue(filter)) {
      loop.eventLoop().execute(() -> distributor.chooseAgain(message, filter));
    }
  }

  /// This transient session has finished with an entry that came through its queue.
  void acknowledgeMoved(long sequence) {
    assert loop.inEventLoop();
    queue.acknowledge(sequence);
  }

  /// The store has added an entry to the session's queue, or passes on a QoS 0 message.
  void onQueued(long epoch, QueueEntry entry) {
    assert loop.inEventLoop();
    if (entry.retain()) {
      retained.answerNow();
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
      sendOrWait(delivery, 0, entry.retain(), entry.subscriptionIds(), null, null);
    }
  }

  /// Sends a retained message or a `$SYS` value for a new subscription.
  void sendRetained(Message message, int qos, int[] ids) {
    Delivery delivery = distributor.delivery();
    delivery.begin(message, loop.nowMillis());
    sendOrWait(delivery, persistent ? 0 : qos, true, ids, null, null);
    delivery.end();
  }

  /// @param wake runs whenever there may be room again; null: the session has no replays
  void onReplays(@Nullable Runnable wake) {
    wakeReplays = wake;
  }

  /// Whether a replay with this QoS may continue.
  boolean isReadyForReplay(int qos) {
    return isReadyFor(qos) && (qos == 0 || !queue.isFarAhead());
  }

  /// Whether a message of this QoS would be sent at once.
  private boolean isReadyFor(int qos) {
    return !out.isBlocked()
        && backlog.isEmpty(qos)
        && (qos == 0 || queue.waiting() == 0 && hasRoom());
  }

  /// Sends a message of a stream that does not go through the session's queue.
  void sendReplayed(Message message, int[] ids) {
    sendOrWait(deliveryOf(message), message.qos(), false, ids, null, null);
  }

  /// Sends a message that is only for this session, and does not go through its queue.
  DeliveryOutcome sendOwn(Message message, OwnMatch match) {
    Delivery delivery = distributor.delivery();
    delivery.begin(message, loop.nowMillis());
    DeliveryOutcome outcome = offerWith(delivery, match.qos(), false, match.ids());
    delivery.end();
    return outcome;
  }

  // ---- sending or waiting

  /// @param member the chosen member of a shared group, or null
  /// @param from the entry of a shared queue, or null
  private DeliveryOutcome sendOrWait(
      Delivery delivery,
      int qos,
      boolean retain,
      int[] ids,
      @Nullable Subscription member,
      @Nullable GivenEntry from) {
    if (holdsBack(delivery.topic())) {
      delivery.countDrop(loop, DropReason.NOT_AUTHORIZED, clientId);
      return DeliveryOutcome.DROPPED;
    }
    if (qos == 0 && delivery.retain() && firstWaiting() < endOfWaiting()) {
      retained.onOvertaking(delivery.message());
    }
    if (backlog.isEmpty(0) && !out.isBlocked()) {
      if (qos == 0) {
        return writer.send(delivery, 0, retain, false, 0, ids);
      }
      if (backlog.isEmpty(1) && hasRoom()) {
        return sendInWindow(delivery, qos, retain, ids, member, from, loop.nowMillis());
      }
    }
    long now = loop.nowMillis();
    // What waits only for the pace must not be dropped for that.
    int besidesLimit =
        persistent || out.isBlocked() || pace.hasMeasuredRoom() ? 0 : windowMax - window.inFlight();
    if (!backlog.add(
        new Waiting(delivery.message(), qos, retain, ids, member, from, now), besidesLimit)) {
      return DeliveryOutcome.DROPPED;
    }
    timer.onLag();
    noteLoad();
    return DeliveryOutcome.QUEUED;
  }

  /// Sends waiting messages, as long as the window and the socket have room.
  void drain() {
    assert loop.inEventLoop();
    if (!session.isOpen()) {
      return;
    }
    if (backlog.size() > 0) {
      drainBacklog();
    }
    queue.drain();
    retained.onDrained();
    if (!out.isBlocked() && backlog.isEmpty(1) && queue.waiting() == 0) {
      retained.goOn();
    }
    if (wakeReplays != null) {
      wakeReplays.run();
    }
    noteLoad();
  }

  private void drainBacklog() {
    Delivery delivery = distributor.delivery();
    while (!backlog.isEmpty(0) && !out.isBlocked()) {
      Waiting next = backlog.remove(0);
      Message message = next.message();
      if (!dropIfExpired(message) && !dropIfHeldBack(message, 0)) {
        delivery.begin(message, loop.nowMillis());
        writer.send(delivery, 0, next.retain(), false, 0, next.ids());
        delivery.end();
        timer.tellIfSlow(next.sinceMillis(), message.topic());
      }
    }
    while (!backlog.isEmpty(1) && hasRoom() && !out.isBlocked()) {
      long position = backlog.firstPosition();
      Waiting next = backlog.remove(1);
      Message message = next.message();
      DeliveryOutcome outcome = DeliveryOutcome.DROPPED;
      if (!mustReturn(next.given())
          && !retained.isOutdatedSnapshot(message, position)
          && !dropIfExpired(message)
          && !dropIfHeldBack(message, next.qos())) {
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
        next.given().onNotSent();
      }
    }
  }

  /// [MQTT-3.3.2-5]
  boolean dropIfExpired(Message message) {
    if (message.isExpired(loop.nowMillis())) {
      loop.dropped(DropReason.EXPIRED, clientId, message, message.qos());
      return true;
    }
    return false;
  }

  /// The access rules may have changed while the message was waiting.
  boolean dropIfHeldBack(Message message, int qos) {
    if (holdsBack(message.topic())) {
      loop.dropped(DropReason.NOT_AUTHORIZED, clientId, message, qos);
      return true;
    }
    return false;
  }

  /// Whether a QoS 1 or 2 message is neither forbidden nor too large for the client. Any thread.
  ///
  /// @param ids the subscription identifiers that it would have
  boolean accepts(Message message, int[] ids) {
    return !holdsBack(message.topic()) && writer.fits(message, ids);
  }

  /// Whether the access rules forbid the client to receive this topic.
  boolean holdsBack(String topic) {
    return rights.holdsBack(topic);
  }

  // ---- writing

  /// Sends a QoS 1 or 2 message to a transient session, and assigns its packet ID.
  private DeliveryOutcome sendInWindow(
      Delivery delivery,
      int qos,
      boolean retain,
      int[] ids,
      @Nullable Subscription member,
      @Nullable GivenEntry from,
      long sinceMillis) {
    long sequence = window.firstFree(nextSequence);
    int packetId = Window.usualId(sequence);
    DeliveryOutcome outcome = writer.send(delivery, qos, retain, false, packetId, ids);
    if (outcome == DeliveryOutcome.SENT) {
      nextSequence = sequence + 1;
      String topic = budgets.hasWindowRoom() ? Timeline.shortened(delivery.topic()) : null;
      onSent(
          sequence,
          packetId,
          qos == 1 ? State.SENT_QOS_1 : State.SENT_QOS_2,
          delivery.payloadBytes(),
          topic);
      timer.onSent(sequence, sinceMillis, delivery.topic());
      if (from != null) {
        Map<Long, GivenEntry.Ticket> all = given;
        if (all == null) {
          all = new LinkedHashMap<>();
          given = all;
        }
        GivenEntry.Ticket ticket = from.ticket();
        all.put(sequence, ticket);
        budgets.chargeWindow(ticket.heldBytes());
      } else if (member != null && qos == 1) { // never QoS 2 [MQTT-4.8.2-5]
        backlog.keep(
            sequence, new Waiting(delivery.message(), qos, retain, ids, member, null, sinceMillis));
      }
      noteLoad();
    }
    return outcome;
  }

  /// Adds a message to the window.
  Sent onSent(long sequence, int packetId, State state, int payloadBytes, @Nullable String topic) {
    Sent sent = window.add(sequence, packetId, state, loop.nowMillis(), payloadBytes, topic);
    pace.onSent(sent);
    return sent;
  }

  // ---- acknowledgements

  void onPuback(int packetId) throws MalformedPacket {
    assert loop.inEventLoop();
    Sent sent = unacknowledged(packetId);
    if (sent == null) {
      return;
    }
    if (sent.state != State.SENT_QOS_1) {
      throw wrongAck(PacketType.PUBACK, packetId, 2);
    }
    onAcknowledged(sent); // whatever its reason says [MQTT-4.4.0-2] [MQTT-4.8.2-6]
  }

  private @Nullable Sent unacknowledged(int packetId) {
    Sent sent = window.get(packetId);
    return sent == null || sent.state == State.DONE ? null : sent;
  }

  private static MalformedPacket wrongAck(PacketType ack, int packetId, int qos) {
    return new MalformedPacket(
        ReasonCode.PROTOCOL_ERROR,
        "%s came for packet id %d, which is of a message of QoS %d".formatted(ack, packetId, qos));
  }

  void onPubrec(int packetId, int reasonCode) throws MalformedPacket {
    assert loop.inEventLoop();
    Sent sent = unacknowledged(packetId);
    if (sent == null) {
      // An error ends the exchange [MQTT-4.3.3-4]. Some clients repeat PUBREC after a reconnect. If
      // they got PUBREL before the message comes again, they would take that for a new one.
      if (reasonCode < 0x80 && !queue.sendsAgain()) {
        int code = v5 ? ReasonCode.PACKET_IDENTIFIER_NOT_FOUND.code() : 0;
        out.writeAck(PacketType.PUBREL, packetId, code, version);
      }
      return;
    }
    if (sent.state == State.SENT_QOS_1) {
      throw wrongAck(PacketType.PUBREC, packetId, 1);
    }
    if (sent.state == State.RELEASED) {
      out.writeAck(PacketType.PUBREL, packetId, 0, version);
      return;
    }
    if (reasonCode >= 0x80) {
      onAcknowledged(sent);
      return;
    }
    sent.state = State.RELEASED;
    if (!persistent) {
      out.writeAck(PacketType.PUBREL, packetId, 0, version); // [MQTT-4.3.3-4]
      return;
    }
    loop.lane()
        .submit(
            new Command.PubrecReceived(clientId, session.epoch(), sent.sequence),
            outcome -> {
              if (session.isOpen() && outcome instanceof Outcome.Found) {
                out.writeAck(PacketType.PUBREL, packetId, 0, version);
              }
            });
  }

  void onPubcomp(int packetId) {
    assert loop.inEventLoop();
    Sent sent = unacknowledged(packetId);
    if (sent != null && sent.state == State.RELEASED) {
      onAcknowledged(sent);
    }
  }

  /// The client has received the message completely.
  private void onAcknowledged(Sent sent) {
    long sequence = sent.sequence;
    pace.onAnswer(sent, loop.nowMillis());
    window.finish(sent);
    timer.onAcknowledged(sequence);
    if (persistent) {
      queue.onAcknowledged(sent);
    } else {
      window.free(sent);
      backlog.onAcknowledged(sequence);
      GivenEntry.Ticket from = given == null ? null : given.remove(sequence);
      if (from != null) {
        budgets.chargeWindow(-from.heldBytes());
        from.acknowledge();
      }
    }
    noteLoad();
    if (backlog.size() > 0 || queue.waiting() > 0 || !retained.isDone() || wakeReplays != null) {
      drain();
    }
  }

  // ---- waiting and unacknowledged messages

  int windowMax() {
    return windowMax;
  }

  int roomInWindow() {
    int room = windowMax - window.inFlight();
    return isPaced ? Math.min(room, pace.room()) : room;
  }

  /// Whether a QoS 1 or 2 message may be sent. If only the pace forbids it, [#drain] runs later.
  boolean hasRoom() {
    if (window.inFlight() >= windowMax || !window.hasFreeId()) {
      return false;
    }
    if (pace.hasMeasuredRoom() || budgets.hasWindowRoom() && (!isPaced || pace.room() > 0)) {
      return true;
    }
    if (!waitsForPace) {
      waitsForPace = true;
      var unused =
          loop.eventLoop().schedule(this::onWaited, Pace.SILENCE_MILLIS, TimeUnit.MILLISECONDS);
    }
    return false;
  }

  private void onWaited() {
    waitsForPace = false;
    loop.updateTime();
    if (out.isAllTaken()) {
      pace.onWaited(loop.nowMillis());
    }
    drain();
  }

  int inFlightMessages() {
    return window.inFlight();
  }

  /// The unacknowledged messages, oldest first.
  List<InFlight> inFlight(int most) {
    assert loop.inEventLoop();
    return window.unacknowledged().stream().limit(most).map(this::described).toList();
  }

  /// Whether stuck messages fill the window.
  boolean isStalled() {
    return window.inFlight() >= windowMax && described(window.unacknowledged().getLast()).stuck();
  }

  private InFlight described(Sent sent) {
    boolean released = sent.state == State.RELEASED;
    boolean stuck =
        loop.nowMillis() - sent.millis >= STUCK_MILLIS
            || !released && pace.readSince(sent) >= STUCK_MESSAGES;
    return new InFlight(
        sent.sequence,
        sent.packetId,
        sent.state == State.SENT_QOS_1 ? 1 : 2,
        released,
        sent.topic,
        sent.payloadBytes,
        stuck);
  }

  /// The position of the first waiting QoS 1 or 2 message, see [RetainedOrder].
  long firstWaiting() {
    return persistent ? queue.next() : backlog.firstPosition();
  }

  /// One past the position of the last waiting QoS 1 or 2 message.
  long endOfWaiting() {
    return persistent ? queue.next() + queue.waiting() : backlog.endPosition();
  }

  /// Whether QoS 0 messages wait for the socket. Later messages must not overtake them.
  boolean hasWaitingQos0() {
    return !backlog.isEmpty(0);
  }

  /// The number of messages that wait in memory. Does not include the queue in the store.
  int waitingMessages() {
    return backlog.size();
  }

  /// The number of messages that wait in memory and in the store.
  long laggingMessages() {
    return backlog.size() + queue.waiting();
  }

  /// [SlowSubscribers] has removed this client from its list.
  void onLagForgotten() {
    timer.onLagForgotten();
  }

  /// Reports the oldest waiting message to [SlowSubscribers].
  void tellOldest() {
    for (int qos = 0; qos <= 1; qos++) {
      Waiting oldest = backlog.oldest(qos);
      if (oldest != null) {
        timer.tellIfSlow(oldest.sinceMillis(), oldest.message().topic());
      }
    }
    timer.tellIfSlow();
  }

  /// The number of messages on the way to this client. Any thread.
  int load() {
    return load;
  }

  /// How many more entries of shared queues this client can take. Any thread.
  int credit() {
    return credit;
  }

  /// Whether a QoS 1 or 2 message would have to wait, for members of shared groups. Any thread.
  boolean isBusy() {
    return isBusy;
  }

  /// Keeps [#load()] up to date from now on, because the session is a member of a shared group.
  void tellLoad(SubscriptionFilter filter) {
    if (shared.isEmpty()) {
      shared = new ArrayList<>(1);
    }
    if (!shared.contains(filter)) {
      shared.add(filter);
    }
    noteLoad();
  }

  void noteLoad() {
    if (shared.isEmpty()) {
      return;
    }
    isBusy = !isReadyFor(1);
    load = (int) Math.min(Integer.MAX_VALUE, window.inFlight() + laggingMessages());
    int waiting = budgets.hasWindowRoom() ? load - window.inFlight() : load;
    credit = Math.min(windowMax - load, MEMBER_WAITING_MAX - waiting);
    for (int i = 0; i < shared.size(); i++) {
      dispatchers.onLoad(shared.get(i));
    }
  }
}
