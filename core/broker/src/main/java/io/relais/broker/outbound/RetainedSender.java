package io.relais.broker.outbound;

import io.relais.broker.access.ByteBudget;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.loop.Loop;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import io.relais.storage.State.RetainedPage;
import io.relais.storage.StoredSubscription;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Sends a client the retained messages for its new subscriptions. It handles one subscription
/// after the other, and reads the messages in pages. With [RetainedOrder], it also keeps an older
/// retained value from replacing a newer one at the client.
///
/// Owner: the session's loop. Limits: one page of [Command#RETAINED_PAGE] messages, and one entry
/// for each waiting subscription.
public final class RetainedSender {
  /// A subscription whose retained messages have not all been sent.
  ///
  /// @param after the topic of the last message; null: none was sent
  private record Scan(
      StoredSubscription subscription,
      @Nullable String after,
      Predicate<SubscriptionFilter> isSubscribed) {}

  private final SessionStatus session;
  private final Loop loop;
  private final Outbound outbound;
  private final RemoteNodes remote;
  private final ByteBudget newerBudget;
  private final ArrayDeque<Scan> scans = new ArrayDeque<>(0);
  private boolean reading;
  private @Nullable Runnable suback; // waits for the first page

  // Topics with a newer retained message that arrived while a page was being read. There are few of
  // them, because publishers have to wait if the store is slow.
  private Set<String> overtaken = Set.of();

  private @Nullable RetainedOrder order; // null: it would be empty, as for most sessions

  RetainedSender(
      SessionStatus session, Outbound outbound, RemoteNodes remote, ByteBudget newerBudget) {
    this.session = session;
    this.loop = session.loop();
    this.outbound = outbound;
    this.remote = remote;
    this.newerBudget = newerBudget;
  }

  void end() {
    scans.clear();
    forgetBefore(Long.MAX_VALUE);
  }

  boolean isDone() {
    return scans.isEmpty();
  }

  /// The client gets a new retained message, so an older one in the current page is out of date.
  void onNewer(String topic) {
    if (reading) {
      if (overtaken.isEmpty()) {
        overtaken = new HashSet<>();
      }
      overtaken.add(topic);
    }
  }

  /// Sends the retained messages for new subscriptions.
  ///
  /// @param answer sends the SUBACK. It runs before the first page is sent, but only once newly
  ///   published messages can no longer enter that page, because they would arrive twice
  public void begin(
      List<StoredSubscription> subscriptions,
      Predicate<SubscriptionFilter> isSubscribed,
      Runnable answer) {
    boolean busy = reading || !scans.isEmpty();
    subscriptions.forEach(subscription -> scans.add(new Scan(subscription, null, isSubscribed)));
    if (busy) {
      answer.run();
    } else {
      suback = answer;
      readPage();
    }
  }

  /// Sends the pending SUBACK, if any. The store delivers a page's entries before the outcome.
  void answerNow() {
    Runnable waiting = suback;
    suback = null;
    if (waiting != null) {
      waiting.run();
    }
  }

  /// Continues with subscriptions that an earlier connection did not finish.
  public void resumeSending(Outcome.Claimed claimed, Predicate<SubscriptionFilter> isSubscribed) {
    for (StoredSubscription subscription : claimed.subscriptions()) {
      String after = claimed.owed().get(subscription.filter());
      if (after != null && subscription.filter().getsRetained()) {
        scans.add(new Scan(subscription, after.isEmpty() ? null : after, isSubscribed));
      }
    }
    resumeSending();
  }

  /// Continues after the client has read its messages.
  void resumeSending() {
    if (!reading && !scans.isEmpty()) {
      readPage();
    }
  }

  public void stop(SubscriptionFilter filter) {
    scans.removeIf(scan -> scan.subscription.filter().equals(filter));
  }

  private void readPage() {
    reading = true;
    overtaken = Set.of(); // the store already has the newer messages of these topics
    Scan scan = scans.remove();
    StoredSubscription subscription = scan.subscription;
    if (session.isPersistent() && subscription.qos() > 0) {
      loop.lane()
          .submit(
              new Command.QueueRetained(
                  session.clientId(), session.epoch(), subscription, scan.after),
              outcome -> {
                answerNow();
                if (outcome instanceof Outcome.RetainedQueued queued) {
                  onSnapshots(queued.firstSequence(), queued.endSequence());
                  onPage(scan, queued.direct(), queued.next());
                }
              });
      if (!remote.isCluster()) {
        answerNow(); // a loop turn submits its store commands before it writes to sockets
      }
    } else {
      if (scan.after == null && remote.mayBeBehind()) {
        loop.lane().catchUp();
      }
      loop.lane()
          .readRetained(
              subscription.filter().filter(),
              scan.after,
              Command.RETAINED_PAGE,
              (RetainedPage page) -> {
                answerNow();
                onPage(scan, page.messages(), page.next());
              });
    }
  }

  private void onPage(Scan scan, List<Message> messages, @Nullable String next) {
    StoredSubscription subscription = scan.subscription;
    reading = false;
    if (!session.isOpen()) {
      return;
    }
    if (scan.isSubscribed.test(subscription.filter())) {
      for (Message message : messages) {
        if (!overtaken.contains(message.topic())) {
          send(message, subscription);
        }
      }
      if (next != null) {
        scans.addFirst(new Scan(subscription, next, scan.isSubscribed));
      }
    }
    outbound.drain(); // other subscriptions may wait for their retained messages
  }

  /// Sends one retained message or `$SYS` value.
  public void send(Message message, StoredSubscription subscription) {
    if (subscription.noLocal() && session.clientId().equals(message.publisher())) {
      return;
    }
    int qos = Math.min(message.qos(), subscription.qos());
    int[] ids = subscription.id() == 0 ? QueueEntry.NO_IDS : new int[] {subscription.id()};
    long end = outbound.endOfWaiting();
    outbound.sendRetained(message, qos, ids);
    onSnapshots(end, outbound.endOfWaiting());
  }

  // ---- order of values

  private void onSnapshots(long first, long end) {
    if (end > Math.max(first, outbound.firstWaiting()) && session.isOpen()) {
      order().onSnapshots(first, end);
    }
  }

  /// A retained message leaves with QoS 0 while QoS 1 or 2 messages are waiting.
  void onOvertaking(Message message) {
    if (session.isOpen()) {
      order().onOvertaking(message, outbound.endOfWaiting());
    }
  }

  private RetainedOrder order() {
    if (order == null) {
      order = new RetainedOrder(newerBudget);
    }
    return order;
  }

  /// Whether a message that has waited must be left out, because the client has a newer value.
  boolean isOutdatedSnapshot(Message waited, long position) {
    return order != null && order.isSnapshot(position) && order.newerThan(waited, position) != null;
  }

  /// A message that has waited was sent. If a newer value has overtaken it, sends that value again,
  /// with the same flag and subscription identifiers.
  void repeatNewer(Message waited, long position, boolean retain, int[] ids) {
    Message newer = order == null ? null : order.newerThan(waited, position);
    if (newer != null && !newer.isExpired(loop.nowMillis())) {
      outbound.writer().send(outbound.deliveryOf(newer), 0, retain, false, 0, ids);
    }
  }

  /// Waiting messages may have been sent.
  void onDrained() {
    forgetBefore(outbound.firstWaiting());
  }

  private void forgetBefore(long position) {
    if (order != null) {
      order.forgetBefore(position);
      order = order.isEmpty() ? null : order;
    }
  }
}
