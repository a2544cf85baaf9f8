package io.relais.broker.session;

import static java.util.Objects.requireNonNull;

import io.relais.broker.access.Policy;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.count.Counter;
import io.relais.broker.loop.Loop;
import io.relais.broker.outbound.Dispatchers;
import io.relais.broker.outbound.Outbound;
import io.relais.broker.outbound.Replay;
import io.relais.broker.outbound.Replays;
import io.relais.broker.routing.Subscription;
import io.relais.broker.routing.SubscriptionList;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.cluster.Store;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Outcome;
import io.relais.storage.ReplayPosition;
import io.relais.storage.StoredSubscription;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Connects a session's subscriptions to their message sources: the [SubscriptionTree], shared
/// subscriptions, and the stored messages that `$replay` subscriptions read. Also applies changed
/// permissions to existing subscriptions.
///
/// Owner: the session's loop. Limits: see [SessionSubscriptions].
final class ActiveSubscriptions {
  private final Outbound outbound;
  private final Store store;
  private final SubscriptionTree tree;
  private final Dispatchers dispatchers;
  private final Replays replaysOfLoop;
  private final SessionStatus session;
  private final Loop loop;
  private final SubscriptionMemory memory;
  private final Map<SubscriptionFilter, Subscription> byFilter = new LinkedHashMap<>();
  private Map<SubscriptionFilter, Replay> replays = Map.of();

  ActiveSubscriptions(
      Outbound outbound,
      Store store,
      SubscriptionTree tree,
      Dispatchers dispatchers,
      Replays replaysOfLoop) {
    this.outbound = outbound;
    this.store = store;
    this.tree = tree;
    this.dispatchers = dispatchers;
    this.replaysOfLoop = replaysOfLoop;
    this.session = outbound.session();
    this.loop = session.loop();
    this.memory = new SubscriptionMemory(session);
  }

  SubscriptionMemory memory() {
    return memory;
  }

  int count() {
    return byFilter.size();
  }

  boolean has(SubscriptionFilter filter) {
    return byFilter.containsKey(filter);
  }

  /// Returns all subscriptions, in creation order.
  List<StoredSubscription> all() {
    assert loop.inEventLoop();
    return byFilter.values().stream().map(subscription -> subscription.stored).toList();
  }

  int replayCount() {
    return replays.size();
  }

  boolean areUnchanged(List<StoredSubscription> requested) {
    for (StoredSubscription subscription : requested) {
      Subscription existing = byFilter.get(subscription.filter());
      if (existing == null
          || !existing.stored.equals(subscription)
          || subscription.filter().kind() != SubscriptionFilter.Kind.PLAIN) {
        return false;
      }
    }
    return true;
  }

  // ---- attaching and detaching

  void open(Outcome.Claimed claimed) {
    for (StoredSubscription subscription : claimed.subscriptions()) {
      SubscriptionFilter filter = subscription.filter();
      attach(subscription);
      checkExisting(filter);
      Replay replay = replays.get(filter);
      String position = claimed.owed().get(filter);
      if (replay != null && position != null) {
        replay.continueAt(ReplayPosition.parse(position));
      }
      begin(subscription);
    }
  }

  void attach(StoredSubscription subscription) {
    Subscription before = byFilter.get(subscription.filter());
    var subscriber =
        new Subscription(outbound, subscription.replacing(before == null ? null : before.stored));
    SubscriptionFilter filter = subscriber.stored.filter();
    byFilter.put(filter, subscriber);
    boolean shared = filter.isShared();
    if (before == null) {
      memory.onAttached(filter, byFilter.size());
      loop.counters().increment(Counter.SUBSCRIPTIONS_MADE);
      if (shared) {
        loop.counters().increment(Counter.SHARED_SUBSCRIPTIONS_MADE);
      }
    }
    if (filter.kind() == SubscriptionFilter.Kind.REPLAY) {
      if (replays.isEmpty()) {
        replays = new HashMap<>();
        outbound.onReplays(this::wakeReplays);
      }
      Replay replay =
          replays.computeIfAbsent(
              filter,
              unused -> new Replay(outbound, replaysOfLoop, store.replayStreams(), subscriber));
      replay.renew(subscriber);
      replaysOfLoop.add(replay);
      return;
    }
    if (shared) {
      outbound.groupMember().join(filter);
      joinOrLeave(subscriber);
      if (before != null) {
        tree.leave(before);
      }
      dispatchers.onMembers(filter);
      return;
    }
    SubscriptionList list = tree.attach(filter.filter(), loop.index(), session.isPersistent());
    list.add(subscriber);
    if (before != null) {
      list.remove(before);
    }
  }

  /// Determines where each new `$replay` subscription starts reading stored messages, one
  /// subscription at a time.
  void placeReplays(Runnable onPlaced) {
    for (Replay replay : replays.values()) {
      if (replay.place(() -> placeReplays(onPlaced))) {
        return;
      }
    }
    onPlaced.run();
  }

  /// Starts delivery for a `$queue` or `$replay` subscription, now that the client has its SUBACK
  /// or CONNACK.
  void begin(StoredSubscription subscription) {
    SubscriptionFilter filter = subscription.filter();
    Subscription subscriber = byFilter.get(filter);
    if (subscriber == null) {
      return;
    }
    subscriber.isAnswered = true;
    if (filter.kind() == SubscriptionFilter.Kind.REPLAY) {
      wakeReplays();
    } else if (filter.kind() == SubscriptionFilter.Kind.QUEUE) {
      dispatchers.onMembers(filter);
      if (!store.durable().hasQueue(filter)) {
        outbound.groupMember().onQueueDeleted();
      }
    }
  }

  /// Wakes the `$replay` subscriptions, because the client may have room for more messages.
  private void wakeReplays() {
    if (!replays.isEmpty()) {
      replays.values().forEach(replaysOfLoop::wake);
    }
  }

  /// @return the removed subscription, or null if none has this filter
  @Nullable Subscription remove(SubscriptionFilter filter) {
    Subscription subscriber = byFilter.remove(filter);
    if (subscriber != null) {
      detach(subscriber);
    }
    return subscriber;
  }

  void end() {
    byFilter.values().forEach(this::detach);
    byFilter.clear();
  }

  private void detach(Subscription subscriber) {
    SubscriptionFilter filter = subscriber.stored.filter();
    memory.onDetached(filter);
    loop.counters().increment(Counter.SUBSCRIPTIONS_ENDED);
    if (filter.kind() == SubscriptionFilter.Kind.REPLAY) {
      replaysOfLoop.remove(requireNonNull(replays.remove(filter)));
      if (replays.isEmpty()) {
        outbound.onReplays(null);
      }
      return;
    }
    if (filter.isShared()) {
      loop.counters().increment(Counter.SHARED_SUBSCRIPTIONS_ENDED);
      tree.leave(subscriber);
      outbound.groupMember().leave(filter);
      dispatchers.onMembers(filter);
      return;
    }
    SubscriptionList list = tree.attach(filter.filter(), loop.index(), session.isPersistent());
    list.remove(subscriber);
    if (list.size() == 0) {
      tree.detach(filter.filter(), loop.index(), session.isPersistent());
    }
  }

  // ---- permissions

  /// Called when the access rules may have changed.
  void onPolicy() {
    outbound.rights().checkDelivery(byFilter.keySet().stream().anyMatch(this::needsChecks));
    outbound.rights().onPolicy();
    updateGroups();
  }

  /// Joins or leaves shared subscriptions, according to the current permissions.
  void updateGroups() {
    byFilter.values().forEach(this::joinOrLeave);
  }

  /// Joins or leaves a shared subscription, according to the current permissions. An unauthorized
  /// client must leave, because it would otherwise take messages away from the other subscribers
  /// and then drop them.
  private void joinOrLeave(Subscription member) {
    SubscriptionFilter filter = member.stored.filter();
    if (!filter.isShared()) {
      return;
    }
    // The access rules need no check for a `$queue` subscription, which gives each client only the
    // messages that it may read.
    boolean joins =
        !outbound.rights().refuses(filter)
            && (filter.kind() == SubscriptionFilter.Kind.QUEUE || rulesAllow(filter));
    if (joins && !member.hasJoined) {
      tree.join(member);
    } else if (!joins && member.hasJoined) {
      tree.leave(member);
    }
    member.hasJoined = joins;
    dispatchers.onMembers(filter);
  }

  /// Checks an existing subscription against the current access rules. A subscription that is no
  /// longer allowed is kept, but each message is then checked, and is delivered only if the client
  /// may read its topic.
  void checkExisting(SubscriptionFilter filter) {
    if (needsChecks(filter)) {
      outbound.rights().checkDelivery(true);
    }
  }

  private boolean needsChecks(SubscriptionFilter filter) {
    Policy policy = session.policy();
    return !policy.isOpen()
        && (!rulesAllow(filter) || policy.checksDelivery(session.client(), filter.filter()));
  }

  private boolean rulesAllow(SubscriptionFilter filter) {
    return session.rulesAlone().maySubscribe(session.client(), filter.filter(), 0, later -> {})
        == Policy.Verdict.ALLOW;
  }
}
