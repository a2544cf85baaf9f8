package io.relais.broker.outbound;

import static java.util.Objects.requireNonNull;

import io.relais.broker.client.ConnectionControl;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBudgets;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.DeliveryOutcome;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.Subscription;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A session in its role as a member of shared subscriptions. It receives their messages, and
/// returns the messages that the client does not acknowledge. It also reports its load (in-flight
/// and waiting messages) to the [Dispatcher] of each shared subscription.
///
/// Owner: the session's loop. Any thread may call [#load()], [#credit()], [#window()], [#isBusy()],
/// [#takesAtOnce], [#placeOf] and [#onQueueDeleted]. Limits: [#WAITING_MAX] and
/// [#WAITING_BYTES_MAX]. While the node is short of memory, messages wait in the shared
/// subscription's queue instead.
public final class GroupMember {
  /// This many messages from the queues of shared subscriptions may wait for one client, in
  /// addition to those in flight.
  private static final int WAITING_MAX = 256;

  private static final long WAITING_BYTES_MAX = 1 << 20;

  /// A shared subscription of the session.
  private static final class Group {
    final SubscriptionFilter filter;
    final Turns.Place place; // the place of the group's queue in this client's line
    int index; // in `groups`

    Group(SubscriptionFilter filter, Turns.Place place, int index) {
      this.filter = filter;
      this.place = place;
      this.index = index;
    }
  }

  private final Outbound outbound;
  private final ConnectionControl connection;
  private final Loop loop;
  private final Distributor distributor;
  private final Dispatchers dispatchers;
  private final LoopBudgets budgets;
  private final QueueSender queue;

  private volatile int load;
  private volatile int credit;
  private volatile int window;
  private volatile boolean isBusy;
  private List<Group> groups = List.of();
  private volatile Map<SubscriptionFilter, Group> byFilter = Map.of(); // `groups`, for other loops
  private boolean hasJoined;
  private boolean hasEnded;
  private int pendingPutBacks;
  private @Nullable Runnable afterPutBacks;

  // Messages and queue entries of shared subscriptions that this client cannot take, collected
  // until a task returns them together. The store puts each returned batch at the front of the
  // queue, so returning them one by one would reverse their order.
  private @Nullable Map<SubscriptionFilter, List<Message>> passing;
  private @Nullable Map<Dispatcher, List<AssignedEntry>> returning;

  /// The entries from shared subscription queues that were sent to this client and are not
  /// acknowledged yet, keyed by their sequence number in the in-flight window.
  private @Nullable Map<Long, AssignedEntry.Ticket> tickets;

  GroupMember(
      Outbound outbound,
      ConnectionControl connection,
      Distributor distributor,
      Dispatchers dispatchers,
      LoopBudgets budgets,
      QueueSender queue) {
    this.outbound = outbound;
    this.connection = connection;
    this.loop = outbound.session().loop();
    this.distributor = distributor;
    this.dispatchers = dispatchers;
    this.budgets = budgets;
    this.queue = queue;
  }

  /// Returns the member that owns a subscription. The cast is safe: routing knows only the
  /// `Subscriber` interface, but [Outbound] is its only implementation.
  static GroupMember of(Subscription subscription) {
    return ((Outbound) subscription.subscriber).groupMember();
  }

  // ---- messages

  /// Sends a message to this session as the chosen member of a shared subscription. If the session
  /// has ended, another member is chosen. If the session is persistent and would receive the
  /// message at QoS 1 or 2, the message goes into the shared subscription's queue instead. That
  /// queue exists by now, because every shared subscription with a persistent session has one.
  ///
  /// @param isSpared see [Backlog.Waiting#isSpared]
  DeliveryOutcome offer(Delivery delivery, Subscription member, boolean isSpared) {
    assert loop.inEventLoop();
    boolean persistent = outbound.session().isPersistent();
    if (!outbound.session().isOpen() || persistent && member.qos > 0 && delivery.qos() > 0) {
      // Pass the message to another subscriber in a later task, because that needs the loop's
      // reusable `Delivery` object, which is in use now.
      passOnLater(delivery.message(), member.stored.filter());
      return DeliveryOutcome.QUEUED;
    }
    DropReason refusal = outbound.refusal(delivery, member);
    if (refusal != null) {
      return refuse(delivery, member, refusal);
    }
    int qos = Math.min(delivery.qos(), member.qos);
    boolean retain = member.retainAsPublished && delivery.retain();
    return outbound.sendOrWait(
        delivery, persistent ? 0 : qos, retain, member.ids, member, null, isSpared);
  }

  /// Like [#offer], for a message that was just removed from the queue.
  void offerRemoved(Message message, Subscription member) {
    offer(outbound.deliveryOf(message), member, true);
  }

  /// Passes on a message that this client cannot take, or drops it if no other member can.
  DeliveryOutcome refuse(Delivery delivery, Subscription member, DropReason reason) {
    if (distributor.router().hasTaker(member.stored.filter(), delivery)) {
      passOnLater(delivery.message(), member.stored.filter());
      return DeliveryOutcome.QUEUED;
    }
    delivery.countDrop(loop, reason, outbound.clientId());
    return DeliveryOutcome.DROPPED;
  }

  void passOnLater(Message message, SubscriptionFilter filter) {
    if (passing == null) {
      passing = new LinkedHashMap<>();
      loop.eventLoop().execute(this::passOn);
    }
    passing.computeIfAbsent(filter, absent -> new ArrayList<>()).add(message);
  }

  private void passOn() {
    Map<SubscriptionFilter, List<Message>> collected = requireNonNull(passing);
    passing = null;
    collected.forEach((filter, messages) -> distributor.passOn(messages, filter));
  }

  /// Sends a QoS 1 or 2 message from the queue of a shared subscription to this non-persistent
  /// session.
  void offerAssigned(AssignedEntry assigned) {
    assert loop.inEventLoop();
    if (!outbound.session().isOpen()) {
      assigned.ticket().giveBack();
      return;
    }
    QueueEntry entry = assigned.entry();
    Subscription member = assigned.member();
    boolean retain = member.retainAsPublished && entry.retain();
    Delivery delivery = outbound.deliveryOf(entry.message());
    int qos = Math.min(entry.qos(), member.qos);
    if (mustReturn(assigned)
        || outbound.sendOrWait(delivery, qos, retain, member.ids, member, assigned, true)
            == DeliveryOutcome.DROPPED) {
      // Update this client's load before returning the message to the queue, so that the message is
      // not immediately assigned to this client again.
      updateLoad();
      returnLater(assigned);
    }
  }

  /// Whether a message must return to the queue of its shared subscription, because the access
  /// rules have changed or the message has expired. The queue's [Dispatcher] then decides what to
  /// do with it.
  boolean mustReturn(@Nullable AssignedEntry assigned) {
    if (assigned == null) {
      return false;
    }
    Message message = assigned.entry().message();
    return !mayRead(message.topic()) || message.isExpired(loop.nowMillis());
  }

  /// May be called from any thread.
  boolean mayRead(String topic) {
    return !outbound.holdsBack(topic);
  }

  /// Whether the payload alone is within the client's Maximum Packet Size. May be called from any
  /// thread.
  boolean mayFit(int payloadBytes) {
    return payloadBytes < outbound.writer().packetBytesMax();
  }

  /// Whether a waiting message can wait in the queue of its shared subscription instead.
  boolean hasQueueFor(Backlog.Waiting waiting) {
    Subscription member = waiting.member();
    return waiting.given() != null
        || (member != null
            && waiting.isSpared()
            && distributor.router().hasQueue(member.stored.filter()));
  }

  void returnToQueue(Backlog.Waiting waiting) {
    if (waiting.given() != null) {
      returnLater(waiting.given());
    } else {
      passOnLater(waiting.message(), requireNonNull(waiting.member()).stored.filter());
    }
  }

  /// Schedules the return of an unsent message to the queue of its shared subscription.
  void returnLater(AssignedEntry entry) {
    if (returning == null) {
      returning = new LinkedHashMap<>();
      loop.eventLoop().execute(this::returnCollected);
    }
    returning.computeIfAbsent(entry.dispatcher(), absent -> new ArrayList<>()).add(entry);
  }

  private void returnCollected() {
    if (returning != null) {
      updateLoad();
      returning.values().forEach(AssignedEntry::returnTogether);
      returning = null;
    }
  }

  /// Submits a command that copies entries of the session's queue back to their shared queue.
  void putBack(Command.PutBack command, Consumer<Outcome> done) {
    pendingPutBacks++;
    loop.lane()
        .submit(
            command,
            outcome -> {
              done.accept(outcome);
              if (--pendingPutBacks == 0 && afterPutBacks != null) {
                queue.flush();
                afterPutBacks.run();
              }
            });
  }

  /// Runs the release of an ended session once the originals of all copied entries are deleted.
  /// Otherwise, the store would return these entries a second time.
  public void afterPutBacks(Runnable release) {
    if (pendingPutBacks == 0) {
      release.run();
    } else {
      afterPutBacks = release;
    }
  }

  void onSent(long sequence, AssignedEntry entry) {
    if (tickets == null) {
      tickets = new LinkedHashMap<>();
    }
    AssignedEntry.Ticket ticket = entry.ticket();
    tickets.put(sequence, ticket);
    budgets.chargeWindow(ticket.heldBytes());
  }

  void onAcknowledged(long sequence) {
    AssignedEntry.Ticket ticket = tickets == null ? null : tickets.remove(sequence);
    if (ticket != null) {
      budgets.chargeWindow(-ticket.heldBytes());
      ticket.acknowledge();
    }
  }

  /// Stops accepting messages from the queues of shared subscriptions, and returns the
  /// unacknowledged messages to these queues. Delivery from the queues then pauses until
  /// [#onReleased] is called.
  void end() {
    hasEnded = true;
    // Set `credit` to 0 first, because a dispatcher on another loop can still find this client in
    // the shared subscription, and must not assign it more messages.
    credit = 0;
    groups.forEach(group -> dispatchers.onLeaving(group.filter, this));
    if (returning != null) {
      returning
          .values()
          .forEach(entries -> entries.forEach(assigned -> assigned.ticket().giveBack()));
      returning = null;
    }
    if (tickets != null) {
      for (AssignedEntry.Ticket ticket : tickets.values()) {
        budgets.chargeWindow(-ticket.heldBytes());
        ticket.giveBack();
      }
      tickets = null;
    }
  }

  /// Called when the session has ended and the store has returned the session's messages to the
  /// queues of their shared subscriptions.
  public void onReleased() {
    groups.forEach(group -> dispatchers.onReleased(group.filter, this));
    groups = List.of();
    byFilter = Map.of();
  }

  /// Gives a message to another member of a shared subscription, if that subscription no longer has
  /// a queue that the message could return to.
  void passOnWithoutQueue(Message message, SubscriptionFilter filter) {
    if (!distributor.router().hasQueue(filter)) {
      loop.eventLoop().execute(() -> distributor.redeliver(message, filter));
    }
  }

  /// Acknowledges a message that was moved from a shared subscription's queue into the queue of
  /// this non-persistent session.
  void acknowledgeMoved(long sequence) {
    assert loop.inEventLoop();
    queue.acknowledge(sequence);
  }

  /// Disconnects the client, because MQTT has no other way to notify a consumer that its queue was
  /// deleted. May be called from any thread.
  public void onQueueDeleted() {
    loop.eventLoop()
        .execute(
            () -> {
              if (outbound.session().isOpen()) {
                connection.disconnect(
                    ReasonCode.ADMINISTRATIVE_ACTION, "an operator has deleted the queue");
              }
            });
  }

  // ---- load

  /// Returns the number of messages that are in flight or waiting for this client. May be called
  /// from any thread.
  int load() {
    return load;
  }

  /// Returns how many more messages this client can take from the queues of shared subscriptions.
  /// May be called from any thread.
  int credit() {
    return credit;
  }

  /// Returns how many messages this client can have in flight. May be called from any thread.
  int window() {
    return window;
  }

  /// Whether a QoS 1 or 2 message would have to wait. Kept up to date only for clients with a
  /// shared subscription. May be called from any thread.
  boolean isBusy() {
    return isBusy;
  }

  /// Whether the client's socket would accept a payload of this size at once. May be called from
  /// any thread.
  boolean takesAtOnce(int payloadBytes) {
    return !isBusy && connection.outbox().socketRoomBytes() >= payloadBytes;
  }

  /// Whether the session has had a shared subscription during this connection.
  boolean hasJoined() {
    return hasJoined;
  }

  /// Called when the session subscribes to a shared subscription. [#load()] is up to date while the
  /// session has one.
  public void join(SubscriptionFilter filter) {
    hasJoined = true;
    if (groups.isEmpty()) {
      groups = new ArrayList<>(1);
      byFilter = new ConcurrentHashMap<>(1);
    }
    Group group = byFilter.get(filter);
    if (group == null) {
      group = new Group(filter, outbound.turns().newPlace(), groups.size());
      groups.add(group);
      byFilter.put(filter, group);
    }
    measureLoad();
    reportLoad(group);
  }

  /// Called after the session's subscription has left its `SharedGroup` for good. The client can
  /// still acknowledge the messages that it has received.
  public void leave(SubscriptionFilter filter) {
    dispatchers.onLeft(filter, this);
    if (!hasEnded) { // otherwise, `onReleased` still needs the filter
      Group left = requireNonNull(byFilter.remove(filter));
      left.place.close();
      Group last = groups.removeLast();
      if (last != left) {
        last.index = left.index;
        groups.set(last.index, last);
      }
    }
  }

  /// Returns the place of a shared subscription, or null if the session has left it. May be called
  /// from any thread.
  Turns.@Nullable Place placeOf(SubscriptionFilter filter) {
    Group group = byFilter.get(filter);
    return group == null ? null : group.place;
  }

  /// Moves the place of a shared subscription's queue behind the messages that it has just added.
  void onAdded(SubscriptionFilter filter) {
    Turns.Place place = placeOf(filter);
    if (place != null) {
      place.leave();
      if (isBusy) {
        place.await(1);
      }
    }
  }

  void updateLoad() {
    if (groups.isEmpty() || hasEnded) {
      return;
    }
    measureLoad();
    for (int i = 0; i < groups.size(); i++) {
      reportLoad(groups.get(i));
    }
  }

  private void measureLoad() {
    int inFlight = outbound.flow().inFlightMessages();
    isBusy = !outbound.isReadyFor(1);
    load = (int) Math.min(Integer.MAX_VALUE, inFlight + outbound.laggingMessages());
    int slots = Math.max(1, inFlight + outbound.flow().roomInWindow());
    if (slots != window) { // a volatile write costs more than a read
      window = slots;
    }
    int waiting = budgets.hasWindowRoom() ? load - inFlight : load;
    long waitingBytesMax = budgets.messages().hasPlenty() ? WAITING_BYTES_MAX : 0;
    credit =
        isBusy && (outbound.waitingBytes() >= waitingBytesMax || outbound.hasOverflowed())
            ? 0
            : Math.min(outbound.flow().windowMax() - load, WAITING_MAX - waiting);
  }

  private void reportLoad(Group group) {
    if (isBusy) {
      group.place.await(1);
    }
    dispatchers.onLoad(group.filter);
  }
}
