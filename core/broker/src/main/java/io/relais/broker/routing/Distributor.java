package io.relais.broker.routing;

import io.relais.broker.Tap;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Sends the current message of its loop to connected subscribers: directly if they are on the same
/// loop, otherwise with a [HandOff].
///
/// Loops post the batches of a turn under one lock, so all loops get batches in the same order. A
/// turn with retained messages also flushes its lane under that lock, and the loop's own
/// subscribers get these messages through its inbox. Every subscriber then sees retained messages
/// in the order in which the store applies them, without waiting for the store. [EarlyRetained]
/// handles races with messages that do wait for it.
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
  private final ArrayDeque<HandOff> posted = new ArrayDeque<>();
  private final Object postingLock = new Object();
  private final EarlyRetained earlyRetained = new EarlyRetained();
  private final ArrayList<Message> unpostedRetained = new ArrayList<>();
  private HandOff[] handOffs = {};
  private Distributor first = this; // all loops use its lock and its early retained messages
  private long unpostedBytes;
  private long behind;
  private long stamp; // tells messages apart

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

  /// Lets cluster forwarding send its own batches with each [#flush]. Call this before [#start].
  public void afterFlush(Runnable action) {
    afterFlush = action;
  }

  /// The same object for all loops. Any thread.
  public EarlyRetained earlyRetained() {
    return first.earlyRetained;
  }

  /// The message that the loop is handling.
  public Delivery delivery() {
    return delivery;
  }

  /// Reads a PUBLISH that another loop has already checked.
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

  /// Called at the end of a turn.
  public void flush() {
    assert loop.inEventLoop();
    post();
    for (RemoteSubscriber node; (node = sentTo.poll()) != null; ) {
      node.flush(loop, behind);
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
        loop.lane().flush(); // first, so that a subscriber cannot read an older value afterwards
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

  /// Repeats the newer values of retained topics whose late messages this loop has just sent.
  ///
  /// @param batch in the order of the store
  public void repeatNewerRetained(List<EarlyRetained.Applied> batch) {
    assert loop.inEventLoop();
    synchronized (first.postingLock) { // so that no loop posts a newer value before the repeat
      post();
      for (Message newer : first.earlyRetained.toRepeatAfter(batch)) {
        delivery.begin(newer, loop.nowMillis());
        sendToLoops(routes.of(newer.topic(), newer.topicBytes()), true);
        delivery.end();
      }
      post();
    }
  }

  /// The loop must not be in the middle of a delivery.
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

  /// Makes other nodes deliver the log's messages up to `position` before any message that this
  /// loop sends them from now on.
  public void sendBehind(long position) {
    behind = Math.max(behind, position);
  }

  // ---- all loops

  /// Sends a message that was published on this node to its subscribers on all nodes.
  ///
  /// @param stored persistent sessions get the message from their queues, and other nodes through
  ///   the log
  public void distribute(Route route, ChosenMembers chosen, boolean stored) {
    assert loop.inEventLoop();
    distributeHere(route, chosen, stored, true);
    if (!stored) {
      for (RemoteSubscriber node : route.nodes()) {
        send(node, null);
      }
      sendToChosenNodes(chosen);
    }
  }

  /// @param once whether this node does what must happen only once in a cluster
  private void distributeHere(Route route, ChosenMembers chosen, boolean stored, boolean once) {
    tap(route, once);
    TopicMeter[] meters = route.meters();
    if (meters != null && once) {
      delivery.meterIn(meters);
    }
    sendToLoops(route, stored);
    for (int i = 0; i < chosen.here().size(); i++) {
      distributeToMember(chosen.here().get(i), route);
    }
  }

  /// Sends the current message before the store gets it. The caller must submit it at once.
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

  /// Sends a message of another node to the subscribers on this one.
  ///
  /// @param stored persistent sessions get such a message only from their queues
  public void distributeFromNode(Route route, boolean stored) {
    delivery.follow(tracing.resume(delivery, route));
    tap(route, false);
    sendToLoops(route, stored);
  }

  /// Sends the message to a member of a shared group on this node. If there is none any more,
  /// another node gets the message for one of its members.
  public void distributeToMember(SubscriptionFilter filter, Route route) {
    SharedGroup group = router.group(filter);
    Subscription member =
        group == null ? null : group.choose(delivery.publisher(), delivery.topic());
    if (member != null) {
      distributeToMember(member, route);
      return;
    }
    for (RemoteGroup remote : route.remoteGroups()) {
      RemoteSubscriber node =
          remote.filter().equals(filter)
              ? remote.choose(loop.node(), delivery.publisher(), delivery.topic())
              : null;
      if (node != null) {
        send(node, filter);
        return;
      }
    }
    noMember(filter);
  }

  private void tap(Route route, boolean once) {
    for (Tap tap : route.taps()) {
      if (once || !tap.isOncePerCluster()) {
        tap.offer(delivery.message());
      }
    }
  }

  /// @param group the shared group of which one member gets the message; null: all subscribers
  private void send(RemoteSubscriber node, @Nullable SubscriptionFilter group) {
    if (node.add(loop, behind, delivery, group)) {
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
        unpostedBytes += handOffs[i].add(delivery, route, stored, null, loops > 1);
      }
    }
  }

  /// Sends the message to the chosen member of a shared group.
  void distributeToMember(Subscription member, Route route) {
    Loop owner = member.session().loop();
    if (owner == loop && (handOffs.length == 1 || mayDeliverDirectly())) {
      deliverToMember(member);
    } else {
      unpostedBytes += handOffs[owner.index()].add(delivery, route, false, member, false);
    }
  }

  /// If not, a message for this loop's subscribers queues behind the earlier ones in its inbox.
  /// Emptying the inbox first would cost more, because the acknowledgements of this turn have not
  /// freed the subscribers' windows yet.
  private boolean mayDeliverDirectly() {
    return !handOffs[loop.index()].hasMessages() && !loop.inbox().hasEarlierMessages();
  }

  // ---- shared groups

  /// Chooses a member of each shared group. Groups with a queue choose later.
  public ChosenMembers choose(Route route) {
    if (route.groups().length == 0 && route.remoteGroups().length == 0) {
      return ChosenMembers.NOBODY;
    }
    // Rely only on the route for which groups have a queue. A second lookup could give a different
    // result, and a group would get the message twice or not at all.
    return choose(route, route.queued());
  }

  /// Chooses shared group members for a message that is not yet the loop's current message.
  public ChosenMembers choose(Message message, Route route) {
    delivery.begin(message, loop.nowMillis());
    ChosenMembers chosen = choose(route);
    delivery.end();
    return chosen;
  }

  private ChosenMembers choose(Route route, List<SubscriptionFilter> withQueue) {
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
      if (!done.contains(group.filter) && !queued.contains(group.filter)) {
        Subscription member = choose(group);
        if (member != null) {
          here.add(member);
        }
      }
    }
    return new ChosenMembers(here, elsewhere, queued);
  }

  /// @return null if the group has no members left. This counts as a drop
  private @Nullable Subscription choose(SharedGroup group) {
    Subscription member = group.choose(delivery.publisher(), delivery.topic());
    if (member == null) {
      noMember(group.filter);
    }
    return member;
  }

  private void sendToChosenNodes(ChosenMembers chosen) {
    for (int i = 0; i < chosen.elsewhere().size(); i++) {
      ChosenMembers.Elsewhere other = chosen.elsewhere().get(i);
      send(other.node(), other.group());
    }
  }

  private void noMember(SubscriptionFilter group) {
    delivery.countDrop(loop, DropReason.NO_MEMBER, null);
    PublishTracing.noMember(delivery.trace(), group);
  }

  // ---- messages of the broker, and messages that are sent again

  /// Publishes a message of the broker that is not stored, such as an event.
  public void publish(Message message) {
    Route route = begin(message, false, true);
    distribute(route, choose(route), false);
    delivery.end();
  }

  /// Publishes a message of the broker after it was stored.
  public void publishStored(Message message, ChosenMembers chosen) {
    distribute(begin(message, true, true), chosen, true);
    delivery.end();
  }

  /// Publishes a will or a delayed message. In a cluster, all nodes do that.
  ///
  /// @param queued shared groups that already have it in their queue
  /// @param once whether this node does what must happen only once
  public void publishFromState(Message message, List<SubscriptionFilter> queued, boolean once) {
    Route route = begin(message, true, once);
    ChosenMembers chosen = once ? choose(route, queued) : ChosenMembers.NOBODY;
    distributeHere(route, chosen, true, once);
    sendToChosenNodes(chosen);
    delivery.end();
  }

  /// Publishes a message that another node has stored.
  ///
  /// @param chosen the shared groups for which the publishing node has chosen this node
  /// @param unknown whether the publishing node was unaware of a group, in which case a local
  ///   member gets the message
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
    chosen.forEach(group -> chooseAgain(stored, group));
  }

  /// Whether this node's name sorts first among the nodes with members of a group. This tie-break
  /// prevents duplicate delivery of a QoS 2 message for which no node was chosen.
  private boolean isFirst(SharedGroup group, Route route) {
    return Arrays.stream(route.remoteGroups())
        .filter(remote -> remote.filter().equals(group.filter))
        .flatMap(remote -> remote.elsewhere().stream())
        .allMatch(members -> loop.node().compareTo(members.node().name()) < 0);
  }

  /// Makes a message the loop's current one.
  ///
  /// @param once whether this node does what must happen only once in a cluster
  private Route begin(Message message, boolean stored, boolean once) {
    assert loop.inEventLoop();
    loop.updateTime();
    Route route = routes.of(message.topic(), message.topicBytes());
    delivery.begin(message, loop.nowMillis());
    delivery.follow(
        once ? tracing.beginOwn(delivery, route, stored) : tracing.resume(delivery, route));
    return route;
  }

  /// Sends messages to other members of a shared group, because the chosen member did not get them.
  /// If the group has a queue, they go there.
  public void passOn(List<Message> messages, SubscriptionFilter filter) {
    assert loop.inEventLoop();
    if (!router.hasQueue(filter)) {
      messages.forEach(message -> chooseAgain(message, filter));
      return;
    }
    List<Message> forQueue = messages.stream().filter(message -> message.qos() > 0).toList();
    messages.stream()
        .filter(message -> message.qos() == 0)
        .forEach(message -> chooseAgain(message, filter));
    if (!forQueue.isEmpty()) {
      loop.lane()
          .submit(
              new Command.PutBack(filter, forQueue),
              outcome -> {
                if (!(outcome instanceof Outcome.Found(boolean found)) || !found) {
                  forQueue.forEach(message -> chooseAgain(message, filter));
                }
              });
    }
  }

  /// Sends a stored message to groups whose queue ended before the store received it.
  public void chooseWhereQueueEnded(
      Message message, ChosenMembers chosen, Outcome.Appended stored) {
    for (int i = 0; i < chosen.queued().size(); i++) {
      SubscriptionFilter group = chosen.queued().get(i);
      if (!stored.groups().contains(group)) {
        chooseAgain(message, group);
      }
    }
  }

  /// Sends a message to any member of a shared group.
  public void chooseAgain(Message message, SubscriptionFilter filter) {
    assert loop.inEventLoop();
    loop.updateTime();
    Route route = routes.of(message.topic(), message.topicBytes());
    delivery.begin(message, loop.nowMillis());
    distributeToMember(filter, route);
    delivery.end();
  }

  // ---- this loop

  /// Sends the message to the subscribers of this loop, once to each session. This must not end a
  /// session, because it would change the lists.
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

  /// If several subscriptions of a session match, it gets one message with the highest QoS and all
  /// identifiers. [MQTT-3.3.4-2] [MQTT-3.3.4-4]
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
    } finally { // they must not get the next message
      touched.clear();
    }
  }

  /// Like [#deliverMerged], but also traces the outcome for the first sessions.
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

  /// Sends the message to the chosen member of a shared group.
  void deliverToMember(Subscription member) {
    Subscriber to = member.subscriber;
    DeliveryOutcome outcome = to.offerToMember(delivery, member);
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

  /// [MQTT-3.8.3-3]
  private boolean isEcho(Subscription subscription) {
    return subscription.noLocal && subscription.session().clientId().equals(delivery.publisher());
  }

  /// The sessions of this loop that match a route, with their subscriptions.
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
