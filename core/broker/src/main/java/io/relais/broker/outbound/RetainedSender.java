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
import io.relais.storage.RetainedQuery;
import io.relais.storage.State.RetainedPage;
import io.relais.storage.StoredSubscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Sends a client the retained messages for its new subscriptions, one subscription after another.
/// The messages are read in pages, and a page can cover many subscriptions. Together with
/// [RetainedOrder], this class also keeps an older retained value from replacing a newer value at
/// the client.
///
/// While the node has plenty of memory, a page for a slow client waits in the [Backlog]. Otherwise,
/// the rest of the page is discarded, and read again when the client is ready or at the next turn
/// (see [Turns]).
///
/// Owner: the session's loop. Limits: one page of [Command#RETAINED_PAGE] messages, and one entry
/// for each waiting subscription, however often the client repeats its SUBSCRIBE.
public final class RetainedSender {
  // the maximum number of subscription filters in one read of retained messages
  private static final int FILTERS_MAX = 1_000;

  /// Which of a subscription's retained messages a [Scan] sends. For a persistent session, the
  /// store puts the QoS 1 and 2 messages into the session's queue, while QoS 0 messages are sent
  /// directly. If the client is not ready for the QoS 0 messages, the `ALL` scan splits into a
  /// `QUEUED` scan and a `QOS_0` scan.
  private enum Part {
    ALL,
    QUEUED,
    QOS_0
  }

  /// A subscription whose retained messages have not all been sent.
  ///
  /// @param after the topic of the last message that was sent, or null if none has been sent
  private record Scan(
      StoredSubscription subscription,
      @Nullable String after,
      Part part,
      Predicate<SubscriptionFilter> isSubscribed) {

    Scan from(@Nullable String lastTopic, Part rest) {
      return new Scan(subscription, lastTopic, rest, isSubscribed);
    }

    boolean isWanted() {
      return isSubscribed.test(subscription.filter());
    }

    RetainedQuery query() {
      return new RetainedQuery(subscription.filter().filter(), after);
    }
  }

  /// A scan that has not begun.
  ///
  /// @param times how many SUBSCRIBEs the scan stands for. Each gets the retained messages again
  ///   [MQTT-3.8.4-4]
  private record Requested(Scan scan, long times) {}

  private final SessionStatus session;
  private final Loop loop;
  private final Outbound outbound;
  private final RemoteNodes remote;
  private final ByteBudget newerBudget;
  private final ArrayDeque<Scan> scans = new ArrayDeque<>(0);
  // the scans that follow `scans`, oldest first; null if there are none
  private @Nullable Map<SubscriptionFilter, Requested> requested;
  private boolean reading;
  // The number of retained messages per read. Reduced for a client that accepts only a few at a
  // time.
  private int pageMessages = Command.RETAINED_PAGE;
  private int awaitedQos = -1; // QoS of the message that the client was not ready for; -1 if none
  // the callback that sends the SUBACK, which waits for the first page of retained messages
  private @Nullable Runnable suback;

  // Topics with a newer retained message that arrived while a page was being read. The set stays
  // small, because publishers have to wait if the store is slow.
  private Set<String> overtaken = Set.of();

  private @Nullable RetainedOrder order; // null while empty, as it is for most sessions
  private Turns.@Nullable Place place; // null unless a page has waited for the client
  private Turns.@Nullable Turn turn; // the turn in which the current page is read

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
    requested = null;
    forgetBefore(Long.MAX_VALUE);
  }

  boolean isDone() {
    return scans.isEmpty() && requested == null;
  }

  /// Called when the client gets a new retained message. An older message for this topic in the
  /// page that is being read is then outdated.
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
  /// @param sendSuback sends the SUBACK. It runs before the first page of retained messages is
  ///   sent, but only once the contents of that page are fixed. Otherwise, a message published
  ///   after the SUBACK could reach the client twice: live, and in the page
  public void begin(
      List<StoredSubscription> subscriptions,
      Predicate<SubscriptionFilter> isSubscribed,
      Runnable sendSuback) {
    boolean busy = reading || !isDone();
    subscriptions.forEach(
        subscription -> request(new Scan(subscription, null, Part.ALL, isSubscribed), 1));
    if (busy) {
      sendSuback.run();
    } else {
      suback = sendSuback;
      beginRequested();
      readPage();
    }
  }

  private void request(Scan scan, long times) {
    if (requested == null) {
      requested = new LinkedHashMap<>();
    }
    requested.merge(
        scan.subscription.filter(),
        new Requested(scan, times),
        (earlier, later) -> new Requested(later.scan, earlier.times + later.times));
  }

  /// Begins one scan for each requested subscription, once all earlier scans have finished.
  private void beginRequested() {
    Map<SubscriptionFilter, Requested> next = requested;
    if (next == null || reading || !scans.isEmpty()) {
      return;
    }
    requested = null;
    for (Requested first : next.values()) {
      scans.add(first.scan);
      if (first.times > 1) {
        request(first.scan, first.times - 1);
      }
    }
  }

  /// Sends the pending SUBACK, if any. Must also be called when a retained queue entry arrives,
  /// because the store announces such entries before it responds to `Command.QueueRetained`, and
  /// the SUBACK must be sent first.
  void sendPendingSuback() {
    Runnable waiting = suback;
    suback = null;
    if (waiting != null) {
      waiting.run();
    }
  }

  /// Resumes sending the retained messages that an earlier connection of this session did not
  /// finish.
  public void resumeSending(Outcome.Claimed claimed, Predicate<SubscriptionFilter> isSubscribed) {
    for (StoredSubscription subscription : claimed.subscriptions()) {
      String after = claimed.owed().get(subscription.filter());
      if (after != null && subscription.filter().getsRetained()) {
        scans.add(new Scan(subscription, after.isEmpty() ? null : after, Part.ALL, isSubscribed));
      }
    }
    if (!reading && !scans.isEmpty()) {
      readPage();
    }
  }

  /// Resumes sending once the client has caught up, or at this source's turn.
  void resumeSending() {
    beginRequested();
    if (scans.isEmpty() && place != null) {
      place.close();
      place = null;
    }
    if (reading || scans.isEmpty()) {
      return;
    }
    turn = place == null ? null : place.turn();
    boolean hasCaughtUp =
        outbound.isReadyFor(0)
            && outbound.laggingMessages() == 0
            && (awaitedQos < 0 || outbound.isReadyFor(awaitedQos));
    if (hasCaughtUp || turn != null) {
      readPage();
      return;
    }
    if (place == null) {
      place = outbound.turns().newPlace();
    }
    Scan next = scans.element();
    place.await(next.part == Part.QOS_0 ? 0 : next.subscription.qos());
  }

  public void stop(SubscriptionFilter filter) {
    scans.removeIf(scan -> scan.subscription.filter().equals(filter));
    if (requested != null && requested.remove(filter) != null && requested.isEmpty()) {
      requested = null;
    }
  }

  private void readPage() {
    reading = true;
    awaitedQos = -1;
    if (place != null) {
      place.leave();
    }
    // clear the set, because this read will already return the newer messages of these topics
    overtaken = Set.of();
    boolean isQueued = isQueued(scans.element());
    List<Scan> batch = new ArrayList<>();
    while (batch.size() < Math.min(FILTERS_MAX, pageMessages)
        && !scans.isEmpty()
        && isQueued(scans.element()) == isQueued) {
      batch.add(scans.remove());
    }
    if (isQueued && batch.size() == 1) {
      queue(batch);
      return;
    }
    if (!isQueued && remote.mayBeBehind() && batch.stream().anyMatch(scan -> scan.after == null)) {
      loop.lane().catchUp();
    }
    loop.lane()
        .readRetained(
            batch.stream().map(Scan::query).toList(),
            pageMessages,
            pages -> {
              if (!session.isOpen()) {
                sendPendingSuback();
              } else if (isQueued) {
                // these messages go through the session's queue, so the read only determines how
                // many filters fit in one page
                putBack(batch.subList(pages.size(), batch.size()));
                queue(batch.subList(0, pages.size()).stream().filter(Scan::isWanted).toList());
              } else {
                sendPendingSuback();
                onPages(batch, pages);
              }
            });
  }

  /// Whether the retained messages for this subscription go through the session's queue.
  private boolean isQueued(Scan scan) {
    return session.isPersistent() && scan.subscription.qos() > 0 && scan.part != Part.QOS_0;
  }

  private void putBack(List<Scan> unfinished) {
    unfinished.reversed().stream().filter(Scan::isWanted).forEachOrdered(scans::addFirst);
  }

  /// Sends the retained messages that were read for the subscriptions in `batch`.
  ///
  /// @param pages the results in the order of `batch`. There may be fewer results than
  ///   subscriptions, and only the last result can be incomplete
  private void onPages(List<Scan> batch, List<RetainedPage> pages) {
    if (!session.isOpen()) { // the client may have sent DISCONNECT after SUBSCRIBE
      return;
    }
    pageMessages = Math.min(Command.RETAINED_PAGE, 2 * pageMessages);
    int done = 0;
    Scan rest = null;
    for (; done < pages.size() && rest == null; done++) {
      Scan scan = batch.get(done);
      RetainedPage page = pages.get(done);
      rest = sendAll(scan, page.messages());
      if (rest == null && page.next() != null) {
        rest = scan.from(page.next(), scan.part);
      }
    }
    putBack(batch.subList(done, batch.size()));
    continueWith(rest == null ? List.of() : List.of(rest));
  }

  private void queue(List<Scan> batch) {
    if (batch.isEmpty()) { // the client has unsubscribed
      sendPendingSuback();
      continueWith(List.of());
      return;
    }
    List<Scan> unfinished = new ArrayList<>(0);
    for (Scan scan : batch) {
      boolean isLast = scan == batch.getLast();
      loop.lane()
          .submit(
              new Command.QueueRetained(
                  session.clientId(), session.epoch(), scan.subscription, scan.after),
              outcome -> {
                sendPendingSuback();
                if (session.isOpen() && outcome instanceof Outcome.RetainedQueued queued) {
                  onQueued(scan, queued, unfinished);
                  if (isLast) {
                    continueWith(unfinished);
                  }
                }
              });
    }
    if (!remote.isCluster()) {
      // On a single node, the SUBACK need not wait for the store's response. The loop submits its
      // commands before it writes to sockets, so a message published after the SUBACK is stored
      // after these commands.
      sendPendingSuback();
    }
  }

  private void onQueued(Scan scan, Outcome.RetainedQueued queued, List<Scan> unfinished) {
    onSnapshots(queued.firstSequence(), queued.endSequence());
    Scan unsent = null;
    if (scan.part == Part.ALL) {
      unsent = queued.omitsDirect() ? scan : sendAll(scan, queued.direct());
    }
    if (unsent != null) {
      unfinished.add(scan.from(unsent.after, Part.QOS_0));
    }
    if (queued.next() != null) {
      unfinished.add(scan.from(queued.next(), unsent == null ? scan.part : Part.QUEUED));
    }
  }

  private void continueWith(List<Scan> unfinished) {
    reading = false;
    turn = null;
    putBack(unfinished);
    outbound.drain(); // other subscriptions may be waiting for their retained messages
  }

  /// Sends a page of retained messages for one subscription, as far as the client and the memory
  /// budget allow.
  ///
  /// @return a [Scan] that resumes at the first unsent message, or null if no messages remain
  private @Nullable Scan sendAll(Scan scan, List<Message> messages) {
    if (!scan.isWanted()) {
      return null;
    }
    for (int i = 0; i < messages.size(); i++) {
      Message message = messages.get(i);
      int qos = Math.min(message.qos(), scan.subscription.qos());
      if (overtaken.contains(message.topic()) || scan.part == Part.QOS_0 && qos > 0) {
        continue;
      }
      if (!maySend(message, qos)) {
        awaitedQos = qos;
        pageMessages = Math.min(Command.RETAINED_PAGE, 2 * i + 2);
        return i == 0 ? scan : scan.from(messages.get(i - 1).topic(), scan.part);
      }
      send(message, scan.subscription, true);
    }
    return null;
  }

  private boolean maySend(Message message, int qos) {
    if (outbound.waitingBytes() < outbound.bytesMax() / 2
        && !outbound.turns().isNearLimit(outbound.waitingMessages())) {
      return true;
    }
    if (outbound.isReadyFor(qos)) {
      turn = null; // no other source is in the way
      return outbound.hasMemoryFor(message);
    }
    if (turn == null || !turn.hasRoom() || !outbound.hasMemoryFor(message)) {
      return false;
    }
    turn.take(1, message.bytes());
    return true;
  }

  /// Sends one `$SYS` value, or another retained message that is not read from the store.
  public void send(Message message, StoredSubscription subscription) {
    send(message, subscription, false);
  }

  private void send(Message message, StoredSubscription subscription, boolean isSpared) {
    if (subscription.noLocal() && session.clientId().equals(message.publisher())) {
      return;
    }
    int qos = Math.min(message.qos(), subscription.qos());
    int[] ids = subscription.id() == 0 ? QueueEntry.NO_IDS : new int[] {subscription.id()};
    long end = outbound.endOfWaiting(1);
    outbound.sendRetained(message, qos, ids, isSpared);
    onSnapshots(end, outbound.endOfWaiting(1));
  }

  // ---- ordering of retained values

  private void onSnapshots(long first, long end) {
    if (end > Math.max(first, outbound.firstWaiting(1)) && session.isOpen()) {
      order().onSnapshots(first, end);
    }
  }

  /// Called when a retained message is sent with QoS 0 while earlier QoS 1 or 2 messages are
  /// waiting.
  ///
  /// @param end one past the position of the last of these messages
  void onOvertaking(Message message, long end) {
    if (session.isOpen()) {
      order().onOvertaking(message, end);
    }
  }

  private RetainedOrder order() {
    if (order == null) {
      order = new RetainedOrder(newerBudget);
    }
    return order;
  }

  /// Whether a waiting message must be skipped, because it is a retained message for a new
  /// subscription and the client has since received a newer value for its topic.
  boolean isOutdatedSnapshot(Message waited, long position) {
    return order != null && order.isSnapshot(position) && order.newerThan(waited, position) != null;
  }

  /// Called after a waiting message has been sent. If a newer retained value has overtaken that
  /// message, sends the newer value again, with the same retain flag and subscription identifiers.
  void repeatNewer(Message waited, long position, boolean retain, int[] ids) {
    Message newer = order == null ? null : order.newerThan(waited, position);
    if (newer != null && !newer.isExpired(loop.nowMillis())) {
      outbound.writer().send(outbound.deliveryOf(newer), 0, retain, false, 0, ids);
    }
  }

  /// Called after waiting messages may have been sent. Discards what [RetainedOrder] remembers
  /// about messages that are no longer waiting.
  void onDrained() {
    forgetBefore(outbound.firstWaiting(1));
  }

  private void forgetBefore(long position) {
    if (order != null) {
      order.forgetBefore(position);
      order = order.isEmpty() ? null : order;
    }
  }
}
