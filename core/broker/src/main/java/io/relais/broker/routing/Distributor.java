package io.relais.broker.routing;

import static java.util.Objects.requireNonNull;

import io.relais.broker.count.TopicMeter;
import io.relais.broker.loop.Loop;
import io.relais.broker.trace.MessageTrace;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.PublishView;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StoredSubscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Sends the message that the loop is routing to connected subscribers: directly if they are on the
/// same loop, otherwise through a [HandOff].
///
/// At the end of an iteration, each loop puts its batches of messages into the inboxes of the
/// target loops. It holds a lock that all loops share, so all loops receive batches in the same
/// order. If the iteration had retained messages, the loop also submits its store commands under
/// that lock, and its own subscribers get these messages through its inbox. Every subscriber
/// therefore sees retained messages in the order in which the store applies them, without waiting
/// for the store. [EarlyRetained] handles races with messages that do wait for the store.
///
/// Owner: the loop.
public final class Distributor implements Loop.HandOffs {
  private final Loop loop;
  private final Router router;
  private final PublishTracing tracing;
  private final RouteCache routes;
  private final Delivery delivery;
  private final PublishView handed = new PublishView();
  private final ArrayList<Subscriber> touched = new ArrayList<>();
  private final ArrayDeque<RemoteSubscriber> sentTo = new ArrayDeque<>();
  private Runnable afterFlush = () -> {};
  private final Redeliveries returned =
      new Redeliveries(
          () -> sentTo.stream().anyMatch(RemoteSubscriber::isBehind), this::afterPause);
  private final ArrayDeque<HandOff> posted = new ArrayDeque<>();
  private final Object postingLock = new Object();
  private final EarlyRetained earlyRetained = new EarlyRetained();
  private final ArrayList<Message> unpostedRetained = new ArrayList<>();
  private HandOff[] handOffs = {};
  // the first loop's distributor, whose `postingLock` and `earlyRetained` all loops share
  private Distributor first = this;
  private long unpostedBytes;
  private long logPosition;
  // a new number for each message, so that `Subscriber.merge` can tell when the next message begins
  private long stamp;

  public Distributor(Loop loop, Router router, PublishTracing tracing) {
    this.loop = loop;
    this.router = router;
    this.tracing = tracing;
    this.routes = new RouteCache(router);
    this.delivery = new Delivery(loop.counters(), loop.index());
  }

  /// Called once, before there are connections.
  public void start(List<Distributor> all) {
    handOffs = all.stream().map(to -> new HandOff(loop, to)).toArray(HandOff[]::new);
    first = all.getFirst();
    loop.start(all.stream().map(Distributor::loop).toList(), this);
  }

  public Loop loop() {
    return loop;
  }

  public Router router() {
    return router;
  }

  public PublishTracing tracing() {
    return tracing;
  }

  public RouteCache routes() {
    return routes;
  }

  /// Sets an action that runs after each [#flush], so that the code that forwards messages to other
  /// nodes can send its batches too. Call this before [#start].
  public void afterFlush(Runnable action) {
    afterFlush = action;
  }

  /// Returns the object that tracks retained messages that were delivered before the store applied
  /// them. All loops share it. May be called from any thread.
  public EarlyRetained earlyRetained() {
    return first.earlyRetained;
  }

  /// The message that the loop is handling.
  public Delivery delivery() {
    return delivery;
  }

  /// Decodes a PUBLISH that another loop has already validated.
  public PublishView frame(byte[] array, int start, int end, boolean v5) {
    PacketDecoder.publishTrusted(
        v5 ? ProtocolVersion.MQTT_5 : ProtocolVersion.MQTT_3_1_1, array, start, end, handed);
    return handed;
  }

  @Override
  public void endTurn() {
    delivery.end();
    flush();
  }

  /// Sends the collected batches of messages to the other loops and nodes. Called at the end of an
  /// event loop iteration.
  public void flush() {
    assert loop.inEventLoop();
    post();
    for (RemoteSubscriber node; (node = sentTo.poll()) != null; ) {
      node.flush(loop, logPosition);
    }
    afterFlush.run();
  }

  private void post() {
    if (unpostedBytes == 0 && unpostedRetained.isEmpty()) {
      return;
    }
    loop.budgets().ofNode().chargeHandOff(unpostedBytes);
    unpostedBytes = 0;
    synchronized (first.postingLock) {
      if (!unpostedRetained.isEmpty()) {
        unpostedRetained.forEach(first.earlyRetained::onPosted);
        unpostedRetained.clear();
        // Submit the retained messages to the store before passing them to the subscribers' loops.
        // Otherwise, a client could receive the new value, subscribe again, and read the older
        // value from the store.
        loop.lane().flush();
      }
      for (HandOff handOff : handOffs) {
        if (handOff.post()) {
          posted.add(handOff);
        }
      }
    }
    for (HandOff handOff; (handOff = posted.poll()) != null; ) {
      handOff.wake();
    }
  }

  @Override
  public void sendRetained() {
    if (!unpostedRetained.isEmpty()) {
      post();
    }
  }

  /// Called after this loop has sent retained messages that had to wait for the store. If a newer
  /// value for one of their topics was delivered in the meantime, sends that value again, so that
  /// subscribers end up with it. See [EarlyRetained].
  ///
  /// @param batch the retained messages, in the order in which the store applied them
  public void repeatNewerRetained(List<EarlyRetained.Applied> batch) {
    assert loop.inEventLoop();
    // Hold the lock, so that no other loop can send an even newer value just before the repeated
    // value.
    synchronized (first.postingLock) {
      post();
      for (Message newer : first.earlyRetained.toRepeatAfter(batch)) {
        delivery.begin(newer, loop.nowMillis());
        sendToLoops(routes.of(newer.topic(), newer.topicBytes()), true);
        delivery.end();
      }
      post();
    }
  }

  /// Delivers the messages that this loop has queued for its own subscribers. Must not be called in
  /// the middle of a delivery.
  @Override
  public void deliverOwn() {
    if (handOffs[loop.index()].hasMessages()) {
      post();
      loop.inbox().run();
    }
  }

  @Override
  public boolean isAhead() {
    return loop.budgets().ofNode().areHandOffsFull(unpostedBytes);
  }

  /// Frees the arrays that are kept for the next batches.
  public void trim() {
    for (HandOff handOff : handOffs) {
      handOff.dropSpare();
    }
  }

  /// Makes other nodes deliver the messages in the cluster's replicated log, up to `position`,
  /// before any message that this loop sends them directly from now on.
  public void sendBehind(long position) {
    logPosition = Math.max(logPosition, position);
  }

  // ---- all loops

  /// Sends a message that was published on this node to its subscribers on all nodes.
  ///
  /// @param stored whether the message goes through the store. If so, persistent sessions get it
  ///   from their queues, and other nodes get it through the cluster's replicated log
  public void distribute(Route route, ChosenMembers chosen, boolean stored) {
    assert loop.inEventLoop();
    distributeHere(route, chosen, stored, true);
    if (!stored) {
      for (RemoteSubscriber node : route.nodes()) {
        send(node, null, Handover.NEW);
      }
      sendToChosenNodes(chosen);
    }
  }

  /// Sends the current message to the subscribers on this node.
  ///
  /// @param once whether this node performs the actions that must happen only once per cluster,
  ///   such as counting the message as received
  private void distributeHere(Route route, ChosenMembers chosen, boolean stored, boolean once) {
    tap(route, once);
    TopicMeter[] meters = route.meters();
    if (meters != null && once) {
      delivery.meterIn(meters);
    }
    sendToLoops(route, stored);
    for (int i = 0; i < chosen.here().size(); i++) {
      distributeToMember(chosen.here().get(i), route, false);
    }
  }

  /// Sends the current message to its subscribers before the store gets it. The caller must submit
  /// the message to the store immediately afterwards.
  public void distributeEarly(Message message, Route route, ChosenMembers chosen) {
    distribute(route, chosen, true);
    if (message.retain()) {
      unpostedRetained.add(message);
    }
  }

  /// Sends a client's message after it was stored.
  public void distributeStored(
      Message message, Route route, ChosenMembers chosen, @Nullable MessageTrace trace) {
    delivery.begin(message, loop.nowMillis());
    delivery.follow(trace);
    distribute(route, chosen, true);
    delivery.end();
  }

  /// Sends a message that still waits for the store to the persistent sessions on this node that
  /// cannot count on their queues: those that subscribe with QoS 0, and all if the message is
  /// retained, because the store may refuse it as outdated.
  public void distributeUnqueued(Message message, Route route) {
    delivery.begin(message, loop.nowMillis());
    for (int i = 0; i < route.byLoop().length && route.hasPersistents(); i++) {
      if (handOffs.length == 1) {
        deliverUnqueued(route);
      } else if (route.byLoop()[i] != null) {
        unpostedBytes += handOffs[i].add(delivery, route, HandOff.UNQUEUED, null, true);
      }
    }
    delivery.end();
  }

  /// Sends a message from another node to the subscribers on this node.
  ///
  /// @param stored whether persistent sessions get the message only from their queues
  public void distributeFromNode(Route route, boolean stored) {
    delivery.follow(tracing.resume(delivery, route));
    tap(route, false);
    sendToLoops(route, stored);
  }

  /// Sends the current message to a member of a shared subscription on this node. If no local
  /// member can take the message, forwards it to a node that has members and has not refused it.
  public void distributeToMember(SubscriptionFilter filter, Route route, Handover handover) {
    SharedGroup group = router.group(filter);
    Subscription member =
        group == null
            ? null
            : handover.cause() == Handover.Cause.MOVED
                ? group.leastLoaded(delivery)
                : group.choose(delivery);
    if (member != null) {
      distributeToMember(member, route, handover.isReturned());
      return;
    }
    RemoteSubscriber node = otherNode(filter, route, handover.refusedBy());
    if (node != null) {
      send(node, filter, handover.refusedBy(loop.node()));
      return;
    }
    Subscription refusing = group == null ? null : group.anyMember();
    DropReason reason = refusing == null ? null : refusing.subscriber.refusal(delivery, refusing);
    if (refusing == null) {
      noMember(filter);
    } else if (reason == null) { // the member has just joined, or gained access
      distributeToMember(refusing, route, handover.isReturned());
    } else {
      delivery.countDrop(loop, reason, refusing.subscriber.clientId());
    }
  }

  private @Nullable RemoteSubscriber otherNode(
      SubscriptionFilter filter, Route route, List<String> refusedBy) {
    for (RemoteGroup remote : route.remoteGroups()) {
      if (remote.filter().equals(filter)) {
        return remote.chooseOther(refusedBy, delivery);
      }
    }
    return null;
  }

  private void tap(Route route, boolean once) {
    for (Tap tap : route.taps()) {
      if (once || !tap.isOncePerCluster()) {
        tap.offer(delivery.message(), once);
      }
    }
  }

  /// @param group the shared subscription of which one member gets the message, or null to send it
  ///   to all subscribers
  private void send(RemoteSubscriber node, @Nullable SubscriptionFilter group, Handover handover) {
    if (node.add(loop, logPosition, delivery, group, handover)) {
      sentTo.add(node);
      loop.arm();
    }
  }

  private void sendToLoops(Route route, boolean stored) {
    SubscriptionList[] @Nullable [] receivers = route.receivers(stored);
    if (receivers.length == 1) {
      deliver(route, stored);
      return;
    }
    int loops = 0;
    for (SubscriptionList[] lists : receivers) {
      loops += lists == null ? 0 : 1;
    }
    for (int i = 0; i < receivers.length; i++) {
      if (receivers[i] == null) {
        continue;
      }
      if (i == loop.index() && !delivery.retain() && mayDeliverDirectly()) {
        deliver(route, stored);
      } else {
        unpostedBytes +=
            handOffs[i].add(delivery, route, stored ? HandOff.STORED : 0, null, loops > 1);
      }
    }
  }

  /// Sends the message to the chosen member of a shared subscription.
  private void distributeToMember(Subscription member, Route route, boolean isReturned) {
    Loop owner = member.session().loop();
    if (owner == loop && (handOffs.length == 1 || mayDeliverDirectly())) {
      deliverToMember(member, isReturned);
    } else {
      unpostedBytes +=
          handOffs[owner.index()].add(
              delivery, route, isReturned ? HandOff.RETURNED : 0, member, false);
    }
  }

  /// Whether the current message may be delivered to this loop's subscribers immediately. If
  /// earlier messages are waiting in the loop's inbox, the message must queue behind them instead.
  /// Delivering the inbox first would cost more, because the acknowledgements of this loop
  /// iteration have not yet freed room in the subscribers' in-flight windows.
  private boolean mayDeliverDirectly() {
    return !handOffs[loop.index()].hasMessages() && !loop.inbox().hasEarlierMessages();
  }

  // ---- shared groups

  /// Chooses a member of each matching shared subscription. For shared subscriptions with a queue,
  /// the member is chosen later.
  public ChosenMembers choose(Route route) {
    if (route.groups().length == 0 && route.remoteGroups().length == 0) {
      countUnattended(route);
      return ChosenMembers.NOBODY;
    }
    // Use the list of shared subscriptions with a queue that `route` has cached, and do not look
    // them up again. A queue may have been created or removed since, and its subscription would
    // then get the message twice or not at all.
    return choose(route, route.queued());
  }

  /// Chooses shared subscription members for a message that is not yet loaded into the loop's
  /// [Delivery].
  public ChosenMembers choose(Message message, Route route) {
    delivery.begin(message, loop.nowMillis());
    ChosenMembers chosen = choose(route);
    delivery.end();
    return chosen;
  }

  private ChosenMembers choose(Route route, List<SubscriptionFilter> withQueue) {
    countUnattended(route);
    List<SubscriptionFilter> queued = delivery.qos() > 0 ? withQueue : List.of();
    List<ChosenMembers.Elsewhere> elsewhere = List.of();
    Set<SubscriptionFilter> done = Set.of();
    for (RemoteGroup group : route.remoteGroups()) {
      RemoteSubscriber node =
          queued.contains(group.filter())
              ? null
              : group.choose(loop.node(), delivery.publisher(), delivery.topic());
      if (node != null) {
        elsewhere = elsewhere.isEmpty() ? new ArrayList<>(2) : elsewhere;
        elsewhere.add(new ChosenMembers.Elsewhere(group.filter(), node));
        done = done.isEmpty() ? new HashSet<>() : done;
        done.add(group.filter());
      }
    }
    List<Subscription> here = new ArrayList<>(route.groups().length);
    for (SharedGroup group : route.groups()) {
      if (done.contains(group.filter) || queued.contains(group.filter)) {
        continue;
      }
      Subscription member = group.choose(delivery);
      RemoteSubscriber node = member == null ? otherNode(group.filter, route, List.of()) : null;
      if (node != null) {
        elsewhere = elsewhere.isEmpty() ? new ArrayList<>(2) : elsewhere;
        elsewhere.add(new ChosenMembers.Elsewhere(group.filter, node));
        continue;
      }
      member = member == null ? refusingMember(group) : member;
      if (member != null) {
        here.add(member);
      }
    }
    return new ChosenMembers(here, elsewhere, queued);
  }

  /// A queue stores no QoS 0 messages, so it loses them while no consumer is connected.
  private void countUnattended(Route route) {
    List<SubscriptionFilter> queues = route.unattended();
    for (int i = 0; i < queues.size() && delivery.qos() == 0; i++) {
      if (!router.isPaused(queues.get(i))) {
        noMember(queues.get(i));
      }
    }
  }

  /// @return the chosen member, or null if the shared subscription has no members left, in which
  ///   case the message is counted as dropped
  private @Nullable Subscription choose(SharedGroup group) {
    Subscription member = group.choose(delivery);
    return member == null ? refusingMember(group) : member;
  }

  /// Returns a member for a message that no local member can take. That member's loop passes the
  /// message on, or records why it is dropped.
  private @Nullable Subscription refusingMember(SharedGroup group) {
    Subscription member = group.anyMember();
    if (member == null) {
      noMember(group.filter);
    }
    return member;
  }

  private void sendToChosenNodes(ChosenMembers chosen) {
    for (int i = 0; i < chosen.elsewhere().size(); i++) {
      ChosenMembers.Elsewhere other = chosen.elsewhere().get(i);
      send(other.node(), other.group(), Handover.NEW);
    }
  }

  private void noMember(SubscriptionFilter group) {
    delivery.countDrop(loop, DropReason.NO_MEMBER, null);
    PublishTracing.noMember(delivery.trace(), group);
  }

  // ---- messages from the broker itself, and redelivered messages

  /// Publishes a message that the broker has generated and does not store, such as an event.
  public void publish(Message message) {
    Route route = begin(message, false, true);
    distribute(route, choose(route), false);
    delivery.end();
  }

  /// Publishes a message that the broker has generated, after the message has been stored.
  public void publishStored(Message message, ChosenMembers chosen) {
    distribute(begin(message, true, true), chosen, true);
    delivery.end();
  }

  /// Publishes a will or a delayed message. In a cluster, every node calls this method.
  ///
  /// @param queued the shared subscriptions that already have the message in their queue
  /// @param once whether this node performs the actions that must happen only once per cluster,
  ///   such as choosing the members of shared subscriptions
  public void publishFromState(Message message, List<SubscriptionFilter> queued, boolean once) {
    Route route = begin(message, true, once);
    ChosenMembers chosen = once ? choose(route, queued) : ChosenMembers.NOBODY;
    distributeHere(route, chosen, true, once);
    sendToChosenNodes(chosen);
    delivery.end();
  }

  /// Publishes a message that another node has stored.
  ///
  /// @param chosen the shared subscriptions for which the publishing node has chosen this node
  /// @param unknown tests whether the publishing node was unaware of a shared subscription, in
  ///   which case a subscriber on this node gets the message
  public void publishFromNode(
      Message stored, List<SubscriptionFilter> chosen, Predicate<SubscriptionFilter> unknown) {
    Route route = begin(stored, true, false);
    List<Subscription> members = new ArrayList<>(route.groups().length);
    for (SharedGroup group : route.groups()) {
      Subscription member =
          unknown.test(group.filter) && (stored.qos() < 2 || isFirst(group, route))
              ? choose(group)
              : null;
      if (member != null) {
        members.add(member);
      }
    }
    distributeHere(route, ChosenMembers.onlyHere(members), true, false);
    delivery.end();
    chosen.forEach(group -> chooseAgain(stored, group, Handover.NEW));
  }

  /// Whether this node's name sorts first among the nodes with members of a shared subscription. If
  /// the publishing node chose no node for that subscription, only this first node delivers a QoS 2
  /// message, which prevents duplicates.
  private boolean isFirst(SharedGroup group, Route route) {
    return Arrays.stream(route.remoteGroups())
        .filter(remote -> remote.filter().equals(group.filter))
        .flatMap(remote -> remote.elsewhere().stream())
        .allMatch(members -> loop.node().compareTo(members.node().name()) < 0);
  }

  /// Loads a message into the loop's [Delivery], and returns the subscribers of its topic.
  ///
  /// @param once true if this node starts the message's trace, which happens only once per cluster;
  ///   false to continue another node's trace
  private Route begin(Message message, boolean stored, boolean once) {
    assert loop.inEventLoop();
    loop.updateTime();
    Route route = routes.of(message.topic(), message.topicBytes());
    delivery.begin(message, loop.nowMillis());
    delivery.follow(
        once ? tracing.beginOwn(delivery, route, stored) : tracing.resume(delivery, route));
    return route;
  }

  /// Sends messages to other members of a shared subscription, because the chosen member did not
  /// get them. If the shared subscription has a queue, the QoS 1 and 2 messages go into that queue.
  public void passOn(List<Message> messages, SubscriptionFilter filter) {
    assert loop.inEventLoop();
    boolean hasQueue = router.hasQueue(filter);
    List<Message> forQueue = new ArrayList<>();
    for (Message message : messages) {
      if (hasQueue && message.qos() > 0) {
        forQueue.add(message); // the queue's dispatcher drops it if it has expired
      } else {
        redeliver(message, filter);
      }
    }
    List<Command.PutBack> parts = Command.PutBack.inParts(filter, forQueue);
    ArrayDeque<Message> withoutQueue = new ArrayDeque<>(0);
    for (Command.PutBack part : parts) {
      boolean isLast = !part.isContinued();
      loop.lane()
          .submit(
              part,
              outcome -> {
                if (outcome instanceof Outcome.Refused refused) {
                  part.messages()
                      .forEach(
                          message ->
                              loop.dropped(refused.cause(), filter.text(), message, message.qos()));
                } else if (!outcome.equals(new Outcome.Found(true))) {
                  part.messages().reversed().forEach(withoutQueue::addFirst);
                }
                if (isLast) {
                  withoutQueue.forEach(message -> redeliver(message, filter));
                }
              });
    }
  }

  /// Like [#chooseAgain], for a message that has waited, and may therefore have expired.
  /// [MQTT-3.3.2-5]
  public void redeliver(Message message, SubscriptionFilter filter) {
    returned.add(() -> redeliverNow(message, filter));
  }

  private void redeliverNow(Message message, SubscriptionFilter filter) {
    loop.updateTime();
    if (message.isExpired(loop.nowMillis())) {
      loop.dropped(DropReason.EXPIRED, filter.text(), message, message.qos());
    } else {
      chooseAgain(message, filter, Handover.RETURNED);
    }
  }

  /// Handles shared subscriptions that were meant to get a message through their queue, but whose
  /// queue was removed before the store received the message. Sends the message directly to a
  /// member of each such subscription.
  public void chooseWhereQueueEnded(
      Message message, ChosenMembers chosen, Outcome.Appended stored) {
    for (int i = 0; i < chosen.queued().size(); i++) {
      SubscriptionFilter group = chosen.queued().get(i);
      if (!stored.groups().contains(group)) {
        chooseAgain(message, group, Handover.NEW);
      }
    }
  }

  /// Sends a message to any member of a shared subscription.
  private void chooseAgain(Message message, SubscriptionFilter filter, Handover handover) {
    assert loop.inEventLoop();
    loop.updateTime();
    Route route = routes.of(message.topic(), message.topicBytes());
    delivery.begin(message, loop.nowMillis());
    distributeToMember(filter, route, handover);
    delivery.end();
  }

  /// Sends a message that has waited behind a busy member to an idle member.
  ///
  /// @param node the node of the idle member, or null for this node
  public void moveToIdle(
      Message message, SubscriptionFilter filter, @Nullable RemoteSubscriber node) {
    if (message.isExpired(loop.nowMillis())) { // [MQTT-3.3.2-5]
      loop.dropped(DropReason.EXPIRED, filter.text(), message, message.qos());
    } else if (node == null) {
      chooseAgain(message, filter, Handover.MOVED);
    } else {
      delivery.begin(message, loop.nowMillis());
      send(node, filter, Handover.MOVED);
      delivery.end();
    }
  }

  private void afterPause(Runnable task) {
    var unused = loop.eventLoop().schedule(task, Redeliveries.PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  // ---- this loop

  /// Sends the current message to the subscribers of this loop, once per session. Delivery must not
  /// end a session, because that would modify the subscription lists during iteration.
  void deliver(Route route, boolean stored) {
    assert loop.inEventLoop();
    SubscriptionList[] lists = route.receivers(stored)[loop.index()];
    if (lists == null) {
      return;
    }
    MessageTrace trace = delivery.trace();
    if (trace != null) {
      deliverTraced(lists, trace);
    } else if (lists.length > 1) {
      deliverMerged(lists);
    } else {
      SubscriptionList list = lists[0];
      for (int i = 0, n = list.size(); i < n; i++) {
        Subscription subscription = list.get(i);
        if (!isEcho(subscription)) {
          subscription.subscriber.offer(delivery, subscription);
        }
      }
    }
  }

  /// This loop's part of [#distributeUnqueued].
  void deliverUnqueued(Route route) {
    Map<Subscriber, Integer> highestQos = new LinkedHashMap<>();
    stamp++;
    for (SubscriptionList list : requireNonNull(route.byLoop()[loop.index()])) {
      for (int i = 0; i < list.size(); i++) {
        Subscription subscription = list.get(i);
        if (subscription.session().isPersistent() && !isEcho(subscription)) {
          subscription.subscriber.merge(stamp, subscription);
          highestQos.merge(subscription.subscriber, subscription.qos, Math::max);
        }
      }
    }
    highestQos.forEach(
        (subscriber, qos) -> {
          if (qos == 0 || delivery.retain()) {
            subscriber.offerMerged(delivery);
          }
        });
  }

  /// Delivers to overlapping subscriptions. If several subscriptions of a session match, the
  /// session gets one message with the highest QoS and all subscription identifiers. [MQTT-3.3.4-2]
  /// [MQTT-3.3.4-4]
  private void deliverMerged(SubscriptionList[] lists) {
    stamp++;
    for (SubscriptionList list : lists) {
      for (int i = 0, n = list.size(); i < n; i++) {
        Subscription subscription = list.get(i);
        if (!isEcho(subscription) && subscription.subscriber.merge(stamp, subscription)) {
          touched.add(subscription.subscriber);
        }
      }
    }
    try {
      for (int i = 0; i < touched.size(); i++) {
        touched.get(i).offerMerged(delivery);
      }
    } finally {
      // clear the list even after an error, or these subscribers would also get the next message
      touched.clear();
    }
  }

  /// Like [#deliverMerged], but also records the outcomes in the message's trace. Only the first
  /// [MessageTrace#TOLD_MAX] sessions are described individually.
  private void deliverTraced(SubscriptionList[] lists, MessageTrace trace) {
    stamp++;
    Map<Subscriber, String> filters = new HashMap<>();
    for (SubscriptionList list : lists) {
      for (int i = 0, n = list.size(); i < n; i++) {
        Subscription subscription = list.get(i);
        Subscriber to = subscription.subscriber;
        if (isEcho(subscription)) {
          trace.add(
              "deliver",
              "skipped",
              "the publisher does not want its own messages (No Local), subscription "
                  + quotedFilter(subscription));
          continue;
        }
        if (to.merge(stamp, subscription)) {
          touched.add(to);
        }
        if (touched.size() <= MessageTrace.TOLD_MAX || filters.containsKey(to)) {
          filters.merge(to, quotedFilter(subscription), (earlier, more) -> earlier + ", " + more);
        }
      }
    }
    int tracedCount = Math.min(touched.size(), MessageTrace.TOLD_MAX);
    for (int i = 0; i < touched.size(); i++) {
      Subscriber to = touched.get(i);
      int qos = to.mergedQos(delivery);
      DeliveryOutcome outcome = to.offerMerged(delivery);
      String matchedFilters = i < tracedCount ? filters.get(to) : null;
      PublishTracing.delivered(trace, to.clientId(), matchedFilters, qos, outcome, loop.lastDrop());
    }
    if (touched.size() > tracedCount) {
      trace.add("deliver", "more", (touched.size() - tracedCount) + " more subscribers");
    }
    touched.clear();
  }

  /// Sends the message to the chosen member of a shared subscription.
  void deliverToMember(Subscription member, boolean isReturned) {
    Subscriber to = member.subscriber;
    DeliveryOutcome outcome = to.offerToMember(delivery, member, isReturned);
    MessageTrace trace = delivery.trace();
    if (trace != null) {
      String filter = quotedFilter(member);
      int qos = Math.min(delivery.qos(), member.qos);
      PublishTracing.delivered(trace, to.clientId(), filter, qos, outcome, loop.lastDrop());
    }
  }

  private static String quotedFilter(Subscription subscription) {
    return "'" + subscription.stored.filter().text() + "'";
  }

  /// Whether the No Local option excludes the current message, because the subscriber published it.
  /// [MQTT-3.8.3-3]
  private boolean isEcho(Subscription subscription) {
    return subscription.noLocal && subscription.session().clientId().equals(delivery.publisher());
  }

  /// Returns this loop's subscriptions that match the topic of `route`, keyed by client ID.
  public Map<String, List<StoredSubscription>> matching(Route route) {
    assert loop.inEventLoop();
    SubscriptionList[] lists = route.byLoop()[loop.index()];
    if (lists == null) {
      return Map.of();
    }
    Map<String, List<StoredSubscription>> found = new LinkedHashMap<>();
    for (SubscriptionList list : lists) {
      for (int i = 0, n = list.size(); i < n; i++) {
        Subscription subscription = list.get(i);
        found
            .computeIfAbsent(subscription.session().clientId(), absent -> new ArrayList<>(1))
            .add(subscription.stored);
      }
    }
    return found;
  }
}
