package io.relais.broker;

import io.relais.broker.Backlog.Waiting;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.view.InFlight;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.PacketEncoder;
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
import io.relais.storage.QueueEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Sends messages to a client. New messages arrive through the *offer* methods. [QueueSender] reads
/// messages from the session's queue, and [RetainedSender] reads retained messages. All of them
/// leave through [#send]. If the window or the socket is full, they wait in the [Backlog] or in the
/// queue.
///
/// Persistent sessions get only QoS 0 messages through *offer*, because QoS 1 and 2 come from their
/// queue.
///
/// Owner: the session's loop. Any thread may call [#load()], [#isBusy()], [#accepts] and
/// [#holdsBack]. Limits: the client's receive maximum, and those of the types above.
final class Outbound {
  private static final int ALIAS_CHARS_MAX = 1_024;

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
  private final int packetBytesMax;
  private final int aliasesMax; // that the client allows
  private final int ownAliasesMax;
  private volatile @Nullable Predicate<String> readable; // topics; null: all
  private @Nullable Map<String, Integer> aliases;

  private final Window window = new Window();
  private final Backlog backlog;
  private final QueueSender queue; // of a persistent session
  private final RetainedSender retained;
  private final SendTimer timer;
  private @Nullable Runnable wakeReplays; // null: the session has none

  private volatile int load;
  private volatile boolean isBusy;
  private List<SubscriptionFilter> shared = List.of(); // groups it is a member of
  private @Nullable Map<Long, GivenEntry.Ticket> given; // in flight, by sequence

  // Subscriptions that match the current message, see [#merge].
  private long stamp;
  private int mergedQos;
  private boolean mergedRetain;
  private int[] mergedIds = QueueEntry.NO_IDS;
  private int mergedIdCount;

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
    // A bridge keeps to the limit itself, except to look past refused messages.
    this.windowMax =
        clientId.startsWith(Opening.BRIDGE_PREFIX)
            ? theirs
            : Math.min(theirs, settings.limits().maxInflight());
    this.packetBytesMax =
        (int)
            Math.min(
                connect.longValue(Property.MAXIMUM_PACKET_SIZE, Integer.MAX_VALUE),
                Integer.MAX_VALUE);
    this.aliasesMax = connect.intValue(Property.TOPIC_ALIAS_MAXIMUM, 0);
    this.ownAliasesMax = Math.min(aliasesMax, settings.limits().topicAlias());
    this.timer = new SendTimer(loop, this, slow);
    this.backlog = new Backlog(session, settings, budgets);
    this.queue = new QueueSender(session, this, out, window, timer, budgets.readingTurns());
    this.retained = new RetainedSender(session, this, remote);
  }

  void open(Outcome.Claimed claimed) {
    queue.open(claimed);
  }

  /// Releases all messages that are waiting.
  ///
  /// @return for each shared group, the messages that other members should get, in order
  Map<SubscriptionFilter, List<Message>> end() {
    queue.end();
    retained.end();
    if (given != null) { // the oldest first, so that other members get them in order
      given.values().forEach(GivenEntry.Ticket::giveBack);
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
    if (stamp != messageStamp) {
      stamp = messageStamp;
      mergedQos = subscriber.qos;
      mergedRetain = subscriber.retainAsPublished;
      mergedIds = subscriber.ids;
      mergedIdCount = mergedIds.length;
      return true;
    }
    mergedQos = Math.max(mergedQos, subscriber.qos);
    mergedRetain |= subscriber.retainAsPublished;
    if (subscriber.ids.length > 0) {
      mergedIds = QueueEntry.withId(mergedIds, mergedIdCount++, subscriber.ids[0]);
    }
    return false;
  }

  /// The QoS with which [#offerMerged] sends the message.
  int mergedQos(Delivery delivery) {
    return persistent ? 0 : Math.min(delivery.qos(), mergedQos);
  }

  /// Sends a message once for all subscriptions that [#merge] has collected.
  DeliveryOutcome offerMerged(Delivery delivery) {
    assert loop.inEventLoop();
    return offerWith(
        delivery,
        Math.min(delivery.qos(), mergedQos),
        mergedRetain && delivery.retain(),
        QueueEntry.firstIds(mergedIds, mergedIdCount));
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
        && (qos == 0 || queue.waiting() == 0 && hasRoomFor(window.next()));
  }

  /// Sends a message of a stream that does not go through the session's queue.
  void sendReplayed(Message message, int[] ids) {
    sendOrWait(deliveryOf(message), message.qos(), false, ids, null, null);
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
    if (backlog.isEmpty(qos) && !out.isBlocked()) {
      if (qos == 0) {
        return send(delivery, 0, retain, false, 0, ids);
      }
      if (hasRoomFor(window.next())) {
        return sendInWindow(delivery, qos, retain, ids, member, from, loop.nowMillis());
      }
    }
    long now = loop.nowMillis();
    if (!backlog.add(new Waiting(delivery.message(), qos, retain, ids, member, from, now))) {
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
        send(delivery, 0, next.retain(), false, 0, next.ids());
        delivery.end();
        timer.tellIfSlow(next.sinceMillis(), message.topic());
      }
    }
    while (!backlog.isEmpty(1) && hasRoomFor(window.next()) && !out.isBlocked()) {
      Waiting next = backlog.remove(1);
      Message message = next.message();
      DeliveryOutcome outcome = DeliveryOutcome.DROPPED;
      if (!mustReturn(next.given())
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
      if (outcome == DeliveryOutcome.DROPPED && next.given() != null) {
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

  /// Sets whether the access rules are checked for every message.
  void checkDelivery(boolean checks) {
    Policy policy = session.policy();
    Client client = session.client();
    readable = checks ? topic -> policy.mayReceive(client, topic) : null;
  }

  /// Whether a QoS 1 or 2 message is neither forbidden nor too large for the client. Any thread.
  ///
  /// @param ids the subscription identifiers that it would have
  boolean accepts(Message message, int[] ids) {
    return !holdsBack(message.topic()) && (!v5 || packetBytes(message, ids) <= packetBytesMax);
  }

  /// The size of an MQTT 5 PUBLISH with a packet ID, if it introduces a topic alias.
  private int packetBytes(Message message, int[] ids) {
    int properties =
        message.properties().length
            + (message.expiresAtMillis() == 0 ? 0 : 5)
            + (aliasesMax == 0 ? 0 : 3);
    for (int id : ids) {
      properties += 1 + PacketEncoder.variableSize(id);
    }
    int remaining =
        4
            + message.topicBytes().length
            + PacketEncoder.variableSize(properties)
            + properties
            + message.payload().length;
    return 1 + PacketEncoder.variableSize(remaining) + remaining;
  }

  /// Whether the access rules forbid the client to receive this topic.
  boolean holdsBack(String topic) {
    Predicate<String> allowed = readable;
    return allowed != null && !allowed.test(topic);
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
    long sequence = window.next();
    DeliveryOutcome outcome = send(delivery, qos, retain, false, Window.packetId(sequence), ids);
    if (outcome == DeliveryOutcome.SENT) {
      window.sent(sequence, qos == 1 ? Window.SENT_QOS_1 : Window.SENT_QOS_2);
      timer.onSent(sequence, sinceMillis, delivery.topic());
      if (from != null) {
        Map<Long, GivenEntry.Ticket> all = given;
        if (all == null) {
          all = new LinkedHashMap<>();
          given = all;
        }
        all.put(sequence, from.ticket());
      } else if (member != null && qos == 1) { // never QoS 2 [MQTT-4.8.2-5]
        backlog.keep(
            sequence, new Waiting(delivery.message(), qos, retain, ids, member, null, sinceMillis));
      }
      noteLoad();
    }
    return outcome;
  }

  /// Writes a message into the outbox.
  DeliveryOutcome send(
      Delivery delivery, int qos, boolean retain, boolean dup, int packetId, int[] ids) {
    assert loop.inEventLoop();
    int written;
    if (v5 && (ids.length > 0 || aliasesMax > 0)) {
      int alias = alias(delivery.topic());
      written =
          delivery.writeOwn(
              out, qos, retain, dup, packetId, ids, Math.abs(alias), alias > 0, packetBytesMax);
      if (written < 0 && alias < 0 && aliases != null) {
        aliases.remove(delivery.topic()); // the client was never told
      }
    } else {
      written = delivery.write(out, v5, qos, retain, dup, packetId, packetBytesMax);
    }
    if (written < 0) { // [MQTT-3.1.2-24] [MQTT-3.1.2-25]
      delivery.countDrop(loop, DropReason.TOO_LARGE, clientId);
      return DeliveryOutcome.DROPPED;
    }
    return DeliveryOutcome.SENT;
  }

  /// Returns the topic alias for a message: positive if the client knows it, negative if this
  /// message introduces it, 0 if there is none. The first topics get an alias, unless they are
  /// long. [MQTT-3.1.2-26]
  private int alias(String topic) {
    if (aliasesMax == 0 || topic.length() > ALIAS_CHARS_MAX) {
      return 0;
    }
    Map<String, Integer> table = aliases;
    if (table == null) {
      table = new HashMap<>();
      aliases = table;
    }
    Integer known = table.get(topic);
    if (known != null) {
      return known;
    }
    if (table.size() >= ownAliasesMax) {
      return 0;
    }
    int made = table.size() + 1;
    table.put(topic, made);
    return -made;
  }

  // ---- acknowledgements

  void onPuback(int packetId) throws MalformedPacket {
    assert loop.inEventLoop();
    long sequence = window.sequenceOf(packetId);
    if (sequence < 0) {
      return;
    }
    if (window.state(sequence) != Window.SENT_QOS_1) {
      throw wrongAck(PacketType.PUBACK, packetId, 2);
    }
    onAcknowledged(sequence); // whatever its reason says [MQTT-4.4.0-2] [MQTT-4.8.2-6]
  }

  private static MalformedPacket wrongAck(PacketType ack, int packetId, int qos) {
    return new MalformedPacket(
        ReasonCode.PROTOCOL_ERROR,
        "%s came for packet id %d, which is of a message of QoS %d".formatted(ack, packetId, qos));
  }

  void onPubrec(int packetId, int reasonCode) throws MalformedPacket {
    assert loop.inEventLoop();
    long sequence = window.sequenceOf(packetId);
    if (sequence < 0) {
      if (reasonCode < 0x80) { // an error ends the exchange [MQTT-4.3.3-4]
        int code = v5 ? ReasonCode.PACKET_IDENTIFIER_NOT_FOUND.code() : 0;
        out.writeAck(PacketType.PUBREL, packetId, code, version);
      }
      return;
    }
    if (window.state(sequence) == Window.SENT_QOS_1) {
      throw wrongAck(PacketType.PUBREC, packetId, 1);
    }
    if (window.state(sequence) == Window.RELEASED) {
      out.writeAck(PacketType.PUBREL, packetId, 0, version);
      return;
    }
    if (reasonCode >= 0x80) {
      onAcknowledged(sequence);
      return;
    }
    window.release(sequence);
    if (!persistent) {
      out.writeAck(PacketType.PUBREL, packetId, 0, version); // [MQTT-4.3.3-4]
      return;
    }
    loop.lane()
        .submit(
            new Command.PubrecReceived(clientId, session.epoch(), sequence),
            outcome -> {
              if (session.isOpen() && outcome instanceof Outcome.Found) {
                out.writeAck(PacketType.PUBREL, packetId, 0, version);
              }
            });
  }

  void onPubcomp(int packetId) {
    assert loop.inEventLoop();
    long sequence = window.sequenceOf(packetId);
    if (sequence >= 0 && window.state(sequence) == Window.RELEASED) {
      onAcknowledged(sequence);
    }
  }

  /// The client has received the message completely.
  private void onAcknowledged(long sequence) {
    window.done(sequence);
    timer.onAcknowledged(sequence);
    if (persistent) {
      queue.acknowledge(sequence);
    } else {
      window.onFreed(window.base());
      backlog.onAcknowledged(sequence);
      GivenEntry.Ticket from = given == null ? null : given.remove(sequence);
      if (from != null) {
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
    return windowMax - window.inFlight();
  }

  /// @param sequence the message to send. If entries of a queue were dropped, it can be much higher
  ///   than the last one
  boolean hasRoomFor(long sequence) {
    return window.inFlight() < windowMax && window.hasIdFor(sequence);
  }

  int inFlightMessages() {
    return window.inFlight();
  }

  /// The unacknowledged messages, oldest first.
  List<InFlight> inFlight(int most) {
    assert loop.inEventLoop();
    List<InFlight> found = new ArrayList<>();
    for (long s = window.base(); s < window.next() && found.size() < most; s++) {
      byte state = window.state(s);
      if (state != Window.NONE) {
        int qos = state == Window.SENT_QOS_1 ? 1 : 2;
        found.add(new InFlight(s, Window.packetId(s), qos, state == Window.RELEASED));
      }
    }
    return found;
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
    for (int i = 0; i < shared.size(); i++) {
      dispatchers.onLoad(shared.get(i));
    }
  }
}
