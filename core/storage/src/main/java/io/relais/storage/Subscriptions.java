package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.SubscriptionFilter.Kind;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds and removes the subscriptions of persistent sessions, and puts retained messages for new
/// subscriptions into their queues. [DurableSubscriptions] finds the subscriptions that match a
/// message.
///
/// Owner: the applier.
final class Subscriptions {
  private final Batch batch;
  private final Usage usage;
  private final Sessions sessions;
  private final DurableSubscriptions durable;
  private final SharedQueues sharedQueues;
  private final ExclusiveFilters exclusive;
  private final RetainedMessages retained;
  private final Messages messages;
  private int count;

  Subscriptions(
      Batch batch,
      Usage usage,
      Sessions sessions,
      DurableSubscriptions durable,
      SharedQueues sharedQueues,
      ExclusiveFilters exclusive,
      RetainedMessages retained,
      Messages messages) {
    this.batch = batch;
    this.usage = usage;
    this.sessions = sessions;
    this.durable = durable;
    this.sharedQueues = sharedQueues;
    this.exclusive = exclusive;
    this.retained = retained;
    this.messages = messages;
  }

  void restore(Restoration tables) {
    tables.each(
        Keys.SUBSCRIPTION,
        "subscriptions",
        (key, value) -> {
          var parts = new ByteReader(key, 1);
          String clientId = parts.string();
          String filter = new String(parts.rest(), UTF_8);
          StoredSession session = sessions.get(clientId);
          if (session == null) {
            throw new StoreException(
                "Client '%s' has the subscription '%s' but no session".formatted(clientId, filter));
          }
          restore(
              session,
              Records.readSubscription(filter, new ByteReader(value)),
              Records.readOwed(value));
        });
  }

  private void restore(
      StoredSession session, StoredSubscription subscription, @Nullable String owed) {
    SubscriptionFilter filter = subscription.filter();
    session.put(subscription);
    session.owe(filter, owed);
    usage.recount(session);
    count++;
    usage.addSubscription(filter);
    if (filter.isShared()) {
      sharedQueues.rejoin(session.clientId, subscription);
    } else if (filter.kind() != Kind.REPLAY) {
      durable.put(session.clientId, subscription);
    }
  }

  int count() {
    return count;
  }

  // ---- subscribe

  Outcome subscribe(Command.Subscribe c) {
    StoredSession session = sessions.owned(c.clientId(), c.epoch());
    if (session == null) {
      return Sessions.moved(c.clientId());
    }
    List<ReasonCode> reasons = new ArrayList<>(c.subscriptions().size());
    List<Boolean> existed = new ArrayList<>(c.subscriptions().size());
    for (StoredSubscription subscription : c.subscriptions()) {
      StoredSubscription before = session.subscriptions().get(subscription.filter());
      boolean isNew = before == null;
      boolean isGranted = hasRoomFor(session, subscription.filter(), isNew);
      if (isGranted) {
        put(session, subscription.replacing(before), isNew);
      }
      reasons.add(isGranted ? ReasonCode.granted(subscription.qos()) : ReasonCode.QUOTA_EXCEEDED);
      existed.add(isGranted && !isNew);
    }
    return new Outcome.Subscribed(reasons, existed);
  }

  /// Whether the subscription can be granted. As a side effect, reserves an `$exclusive` filter for
  /// this client if no other client holds it.
  private boolean hasRoomFor(StoredSession session, SubscriptionFilter filter, boolean isNew) {
    if (isNew && !usage.hasHeapForSubscription(filter)) {
      return false;
    }
    if (filter.kind() == Kind.QUEUE) {
      return durable.hasQueue(filter);
    }
    return filter.kind() != Kind.EXCLUSIVE
        || exclusive.take(filter.filter(), new ExclusiveHolder(session.clientId, null, 0));
  }

  private void put(StoredSession session, StoredSubscription subscription, boolean isNew) {
    SubscriptionFilter filter = subscription.filter();
    session.put(subscription);
    if (isNew) {
      count++;
      usage.addSubscription(filter);
    }
    // For a `$replay` subscription, `owe` stores how far the client has read the stored messages,
    // instead of which retained messages it still needs. A repeated SUBSCRIBE must not reset that
    // position.
    if (filter.kind() != Kind.REPLAY) {
      session.owe(filter, isOwedRetained(subscription, isNew) ? "" : null);
    }
    write(session, subscription);
    if (filter.isShared()) {
      sharedQueues.join(session.clientId, subscription);
    } else if (filter.kind() != Kind.REPLAY) {
      durable.put(session.clientId, subscription);
    }
  }

  private static boolean isOwedRetained(StoredSubscription subscription, boolean isNew) {
    return subscription.qos() > 0
        && subscription.filter().getsRetained()
        && (subscription.retainHandling() == 0 || subscription.retainHandling() == 1 && isNew);
  }

  private void write(StoredSession session, StoredSubscription subscription) {
    SubscriptionFilter filter = subscription.filter();
    usage.recount(session);
    Keys.subscription(batch.key, session.clientId, filter.text());
    Records.writeSubscription(batch.value.clear(), subscription, session.owed(filter));
    batch.put();
  }

  /// Adds the next page of matching retained messages to a session's queue.
  Outcome queueRetained(Command.QueueRetained c) {
    StoredSession session = sessions.owned(c.clientId(), c.epoch());
    if (session == null) {
      return Sessions.moved(c.clientId());
    }
    // Let the search below see retained messages that were stored in the current batch.
    batch.makeChangesVisible();
    StoredSubscription subscription = c.subscription();
    SubscriptionFilter filter = subscription.filter();
    RetainedMessages.Page page = retained.match(filter.filter(), c.after(), Command.RETAINED_PAGE);
    List<Message> direct = new ArrayList<>();
    long firstSequence = session.queue.next();
    int[] ids = subscription.id() == 0 ? QueueEntry.NO_IDS : new int[] {subscription.id()};
    for (RetainedMessages.Found found : page.messages()) {
      Message message = found.message();
      if (subscription.noLocal() && c.clientId().equals(message.publisher())) {
        continue;
      }
      int qos = Math.min(message.qos(), subscription.qos());
      if (qos == 0) {
        direct.add(message);
      } else {
        messages.queueRetained(session, filter, found, qos, ids);
      }
    }
    StoredSubscription current = session.subscriptions().get(filter);
    if (current != null && session.owed(filter) != null) {
      session.owe(filter, page.next());
      write(session, current);
    }
    return new Outcome.RetainedQueued(direct, page.next(), firstSequence, session.queue.next());
  }

  Outcome advanceReplay(Command.AdvanceReplay c) {
    StoredSession session = sessions.owned(c.clientId(), c.epoch());
    if (session == null) {
      return Sessions.moved(c.clientId());
    }
    StoredSubscription subscription = session.subscriptions().get(c.filter());
    if (subscription == null) {
      return new Outcome.Found(false);
    }
    int[] ids = subscription.id() == 0 ? QueueEntry.NO_IDS : new int[] {subscription.id()};
    ReplayPosition next = c.next();
    for (Command.Replayed replayed : c.messages()) {
      if (!messages.queueReplayed(session, c.filter(), replayed.message(), ids)) {
        next = next.at(replayed.offset());
        break;
      }
    }
    session.owe(c.filter(), next.text());
    write(session, subscription);
    return new Outcome.ReplayAdvanced(next);
  }

  // ---- unsubscribe

  Outcome dropQueue(Command.DropQueue c) {
    SharedQueue group = durable.queue(c.filter());
    if (group == null) {
      return new Outcome.Found(false);
    }
    List<String> members = group.members.clientIds().stream().sorted().toList();
    // Only the consumers of a `$queue` filter learn that their subscription has ended.
    if (!group.isNamed() && members.stream().anyMatch(id -> sessions.ownerOf(id) != null)) {
      return new Outcome.Refused(
          ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
          DropReason.SESSION_ENDED,
          "A member of the group is connected; remove its subscription first");
    }
    for (String clientId : members) {
      remove(requireNonNull(sessions.get(clientId)), c.filter());
    }
    return sharedQueues.drop(group);
  }

  Outcome unsubscribe(Command.Unsubscribe c) {
    StoredSession session = sessions.owned(c.clientId(), c.epoch());
    return session == null ? Sessions.moved(c.clientId()) : unsubscribe(session, c.filters());
  }

  Outcome withdraw(Command.Withdraw c) {
    StoredSession session = sessions.get(c.clientId());
    if (session == null || session.ended) {
      return new Outcome.Unsubscribed(Collections.nCopies(c.filters().size(), false));
    }
    return session.owner == null ? unsubscribe(session, c.filters()) : Sessions.moved(c.clientId());
  }

  private Outcome unsubscribe(StoredSession session, List<SubscriptionFilter> filters) {
    List<Boolean> existed = new ArrayList<>(filters.size());
    for (SubscriptionFilter filter : filters) {
      existed.add(remove(session, filter));
    }
    return new Outcome.Unsubscribed(existed);
  }

  void removeAll(StoredSession session) {
    List<SubscriptionFilter> filters = new ArrayList<>(session.subscriptions().keySet());
    // Sort, so that every node removes the subscriptions in the same order.
    filters.sort(Comparator.comparing(SubscriptionFilter::text));
    filters.forEach(filter -> remove(session, filter));
  }

  /// @return false if the subscription does not exist
  private boolean remove(StoredSession session, SubscriptionFilter filter) {
    if (!session.remove(filter)) {
      return false;
    }
    count--;
    usage.removeSubscription(filter);
    usage.recount(session);
    Keys.subscription(batch.key, session.clientId, filter.text());
    batch.delete();
    switch (filter.kind()) {
      case PLAIN -> durable.remove(session.clientId, filter);
      case EXCLUSIVE -> {
        durable.remove(session.clientId, filter);
        exclusive.free(session.clientId, null, filter.filter());
      }
      case REPLAY -> {}
      case SHARED, QUEUE -> sharedQueues.leave(session.clientId, filter);
    }
    return true;
  }
}
