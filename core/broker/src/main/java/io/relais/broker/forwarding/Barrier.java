package io.relais.broker.forwarding;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.peer.Bus;
import io.relais.storage.table.ByteReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Hides the propagation delay between nodes from clients. Before responding to a client, a node
/// can send a request to all other nodes and wait for their responses: [#announce], [#catchUp] and
/// [#takeOver]. Links between nodes preserve frame order, so a response proves that earlier frames
/// have arrived, in both directions.
///
/// Each response also grants a *lease*. This is a promise that, for half a second, the responding
/// node sends no SUBACK for a subscription that the requesting node does not know yet. While a node
/// holds leases from all others, it [#knowsAllSubscribers], and messages for subscribers without a
/// persistent session can bypass the Raft log. The lease that an unresponsive node holds has
/// expired after one second, so no request has to wait longer for that node.
///
/// Owner: its lock. Any thread may call it. The message path only calls [#knowsAllSubscribers] and
/// [#applied], which take no lock. Limits: a request is kept for a few seconds, and a connection
/// waits for few requests at a time.
public final class Barrier {
  /// The pause between two calls of [#tick], unless the node is idle.
  static final Duration TICK = Duration.ofMillis(100);

  private static final Duration IDLE_TICK = Duration.ofMillis(300);

  /// How long a node may assume that it knows another node's subscriptions (a lease), measured from
  /// when it sent the request that the other node responded to.
  private static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /// For this long after responding to another node, this node sends no SUBACK for a subscription
  /// that the other node does not know yet. The other node relies on that only for [#LEASE_NANOS],
  /// which is shorter to allow for clock drift.
  static final long GRANT_NANOS = TimeUnit.MILLISECONDS.toNanos(550);

  static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// The timeout for a takeover request. It is longer than [#TIMEOUT_NANOS], because the client's
  /// old connection first handles its pending input, which can be slow even on a responsive node.
  private static final long TAKE_OVER_NANOS = TimeUnit.SECONDS.toNanos(4);

  private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// The work that this node does before responding to another node. Any thread may call these
  /// methods or run `onDone`.
  public interface Duties {
    /// Forwards and stores everything that clients have sent to this node so far.
    void flush(Runnable onDone);

    /// Ends the client's connection if the client has its session on this node, and the session's
    /// user does not refuse the takeover.
    void release(Takeover takeover, Runnable onDone);
  }

  /// Another node.
  private static final class Other {
    final String name;
    @Nullable Link link;
    // When this node last responded to the other node. For a short time after each response, the
    // other node may assume that it knows this node's subscriptions.
    long answeredNanos;

    Other(String name, long answeredNanos) {
      this.name = name;
      this.answeredNanos = answeredNanos;
    }
  }

  /// State that is valid only while one link stays open.
  private static final class Link {
    long openedNanos;
    long leaseEndNanos;
    // A response that does not prove yet that this node knows the other node's subscriptions,
    // because this node must first apply the Raft log up to the position in the response.
    @Nullable Answer early;
    // The other node's CATCH_UP requests, identified by their timestamps. They get a response after
    // the next flush, which forwards and stores what this node's clients have sent.
    List<Long> catchingUp = new ArrayList<>();
    boolean flushing;
    // when this node began to forward and store its clients' messages for a CATCH_UP request
    long flushNanos;
  }

  /// A response from another node.
  ///
  /// @param stamp the time of the request, which also identifies the request
  /// @param position the Raft log position of the last command that the other node had applied
  private record Answer(long stamp, long position) {}

  /// A request that is waiting for responses.
  private static final class Request {
    final long stamp;
    final Frame kind;
    final Runnable onDone;
    final List<Other> missing = new ArrayList<>(2);
    long position; // the log position that this node must apply before the request completes
    long progressNanos; // time of the request, or of its latest response

    Request(long stamp, Frame kind, Runnable onDone) {
      this.stamp = stamp;
      this.kind = kind;
      this.onDone = onDone;
      this.progressNanos = stamp;
    }

    boolean isOverdue(long nowNanos) {
      return nowNanos - stamp >= (kind == Frame.TAKE_OVER ? TAKE_OVER_NANOS : TIMEOUT_NANOS);
    }
  }

  private final Bus bus;
  private final Duties duties;
  private final LongSupplier nanoTime;
  private final long startNanos;
  private final Map<String, Other> others = new HashMap<>();
  private final Map<Long, Request> requests = new LinkedHashMap<>();
  private final PriorityQueue<Request> waitingForLog =
      new PriorityQueue<>(Comparator.comparingLong(request -> request.position));
  private final AnswerDelays delays = new AnswerDelays();
  private long lastStamp;
  private long renewedNanos;
  // whether this node has relied on knowing all subscribers since it last asked the other nodes to
  // renew that guarantee (the leases)
  private volatile boolean isLeaseUsed;
  private volatile long applied;
  // the Raft log position that includes the latest subscription of a persistent session on this
  // node
  private long subscribedHere;
  private long subscribedElsewhere;
  private volatile long knowsAllUntilNanos;

  Barrier(Bus bus, Duties duties, LongSupplier nanoTime) {
    this.bus = bus;
    this.duties = duties;
    this.nanoTime = nanoTime;
    this.startNanos = nanoTime.getAsLong();
  }

  /// Whether this node knows every subscription that any node has confirmed to its client.
  boolean knowsAllSubscribers() {
    useLease();
    return now() < knowsAllUntilNanos;
  }

  /// Whether this node sent the request with this timestamp less than [#LEASE_NANOS] ago. If so,
  /// any frame that arrived after the response to that request is recent too, because it was sent
  /// after the request. Takes no lock.
  boolean isRecent(long stamp) {
    useLease();
    return now() - stamp < LEASE_NANOS;
  }

  private void useLease() {
    if (!isLeaseUsed) { // a volatile write for each message would be expensive
      isLeaseUsed = true;
    }
  }

  private long now() {
    return nanoTime.getAsLong() - startNanos;
  }

  // ---- requests. `onDone` runs with the lock held, so it must only pass a task to a loop.

  /// Runs `onDone` once every other node either knows this node's subscriptions or can no longer
  /// assume that it does.
  ///
  /// @param durable whether a subscription has changed in the store, in which case the other nodes
  ///   must apply that change
  synchronized void announce(boolean durable, Runnable onDone) {
    if (durable) {
      subscribedHere = applied;
    }
    var request = new Request(stamp(), Frame.ANNOUNCE, onDone);
    sendRequest(request, announcement(request.stamp));
  }

  /// Runs `onDone` once this node has received everything that clients have sent to other nodes so
  /// far.
  synchronized void catchUp(Runnable onDone) {
    var request = new Request(stamp(), Frame.CATCH_UP, onDone);
    sendRequest(request, Frame.CATCH_UP.begin().u8(request.stamp).copy());
  }

  /// Runs `onDone` once any older connection of the client on another node has released its
  /// session.
  synchronized void takeOver(Takeover takeover, Runnable onDone) {
    var request = new Request(stamp(), Frame.TAKE_OVER, onDone);
    sendRequest(request, takeover.write(Frame.TAKE_OVER.begin().u8(request.stamp)).copy());
  }

  private long stamp() {
    lastStamp = Math.max(lastStamp + 1, now());
    return lastStamp;
  }

  private byte[] announcement(long stamp) {
    return Frame.ANNOUNCE.begin().u8(stamp).u8(subscribedHere).copy();
  }

  private void sendRequest(Request request, byte[] frame) {
    bus.nodes().forEach(this::other);
    for (Other other : others.values()) {
      if (waitsFor(request, other)) {
        request.missing.add(other);
        send(other, frame);
      }
    }
    requests.put(request.stamp, request);
    if (request.missing.isEmpty()) {
      finish(request);
    }
  }

  /// Returns the entry for another node, and creates it if necessary. A new entry treats that node
  /// as still relying on a recent response from this node (a lease), because this node may have
  /// responded just before restarting.
  private Other other(String name) {
    return others.computeIfAbsent(name, absent -> new Other(name, TIMEOUT_NANOS - GRANT_NANOS));
  }

  /// Whether a request must wait for another node's response. A connected node is waited for unless
  /// it has stopped sending its periodic requests, which means that it is unhealthy. A disconnected
  /// node delays only announcements of subscriptions, and only while it may still assume that it
  /// knows this node's subscriptions.
  private boolean waitsFor(Request request, Other other) {
    long silentNanos = now() - other.answeredNanos;
    return other.link != null
        ? silentNanos < TIMEOUT_NANOS
        : request.kind == Frame.ANNOUNCE && silentNanos < GRANT_NANOS;
  }

  private void send(Other other, byte[] frame) {
    if (other.link != null) {
      bus.send(other.name, frame, false);
    }
  }

  private void onAnswer(Other other, Link link, Answer answer) {
    if (link.early == null || answer.position <= applied) {
      link.early = answer;
    }
    updateLeases();
    Request request = requests.get(answer.stamp);
    if (request != null && request.missing.remove(other)) {
      if (request.missing.isEmpty()) {
        noteDelay(request, other);
      }
      request.progressNanos = now();
      if (request.kind == Frame.CATCH_UP) {
        request.position = Math.max(request.position, answer.position);
      }
      onFewerMissing(request);
    }
  }

  /// Records how long a request had to wait for the last node to respond. Ignores takeovers, whose
  /// delay depends on the client rather than the node. Also ignores new links, because every node
  /// is slow during startup.
  private void noteDelay(Request request, Other last) {
    Link link = last.link;
    if (request.kind != Frame.TAKE_OVER
        && link != null
        && now() - link.openedNanos > WARM_UP_NANOS) {
      delays.onLastAnswer(last.name, now() - request.progressNanos, now());
    }
  }

  /// Returns the nodes that have recently been slow to respond to requests, and so have delayed
  /// this node's clients.
  synchronized Set<String> delayingNodes() {
    return delays.slowNodes(now());
  }

  private void onFewerMissing(Request request) {
    if (!request.missing.isEmpty()) {
      return;
    }
    if (request.position <= applied) {
      finish(request);
    } else {
      waitingForLog.add(request);
    }
  }

  private void finish(Request request) {
    requests.remove(request.stamp);
    request.onDone.run();
  }

  /// Called when this node has applied all commands up to this Raft log position, and has passed
  /// their messages to the loops.
  synchronized void onApplied(long position) {
    applied = position;
    updateLeases();
    while (!waitingForLog.isEmpty() && waitingForLog.element().position <= applied) {
      finish(waitingForLog.remove());
    }
  }

  /// The Raft log position of the last command that this node has applied. Takes no lock.
  long applied() {
    return applied;
  }

  /// Runs `onDone` once this node has applied the log up to a position.
  synchronized void afterApplying(long position, Runnable onDone) {
    var request = new Request(stamp(), Frame.AFTER, onDone);
    request.position = position;
    requests.put(request.stamp, request);
    onFewerMissing(request);
  }

  // ---- time

  /// Stops waiting for unresponsive nodes, and renews this node's leases. A lease is another node's
  /// short-lived guarantee that this node knows its subscriptions. If the leases have not been used
  /// since their last renewal, they are renewed only after half of their duration.
  ///
  /// @return the longest allowed pause before the next call
  synchronized Duration tick() {
    Duration pause = TICK;
    Set<String> members = bus.nodes();
    others
        .values()
        .removeIf(
            other ->
                other.link == null
                    && !members.contains(other.name)
                    && now() - other.answeredNanos > GRANT_NANOS);
    if (isLeaseUsed
        || knowsAllUntilNanos - now() < LEASE_NANOS / 2
        || now() - renewedNanos > LEASE_NANOS / 2) {
      if (!isLeaseUsed && requests.isEmpty() && now() < knowsAllUntilNanos) {
        pause = IDLE_TICK;
      }
      isLeaseUsed = false;
      renewedNanos = stamp();
      byte[] frame = announcement(renewedNanos);
      others.values().forEach(other -> send(other, frame));
    }
    updateLeases();
    stopWaiting();
    return pause;
  }

  private void stopWaiting() {
    long now = now();
    waitingForLog.removeIf(request -> request.isOverdue(now));
    for (Request request : List.copyOf(requests.values())) {
      if (request.isOverdue(now)) {
        if (request.missing.size() == 1) {
          noteDelay(request, request.missing.getFirst());
        }
        finish(request);
      } else if (request.missing.removeIf(other -> !waitsFor(request, other))) {
        onFewerMissing(request);
      }
    }
  }

  private void updateLeases() {
    long until = applied < subscribedElsewhere ? 0 : now() + LEASE_NANOS;
    for (String name : bus.nodes()) {
      Link link = other(name).link;
      if (link != null && link.early != null && link.early.position <= applied) {
        link.leaseEndNanos = Math.max(link.leaseEndNanos, link.early.stamp + LEASE_NANOS);
        link.early = null;
      }
      until = Math.min(until, link == null ? 0 : link.leaseEndNanos);
    }
    knowsAllUntilNanos = until;
  }

  // ---- links

  /// Called when a link to another node has opened. This node's topic filters must already have
  /// been sent on that link, because the other node's response counts as proof that it knows them.
  synchronized void opened(String node) {
    Other other = other(node);
    other.link = new Link();
    other.link.openedNanos = now();
    other.answeredNanos = now();
    send(other, announcement(stamp()));
    for (Request request : requests.values()) {
      if (request.missing.contains(other)) {
        send(other, announcement(request.stamp));
      }
    }
  }

  /// Called when the link to another node has closed, after which this node can no longer assume
  /// that it knows that node's subscriptions. Must be called before that node's subscribers are
  /// removed, or this node would still believe that it knows all subscribers.
  synchronized void closed(String node) {
    other(node).link = null;
    // forget its delays, because the node may have restarted by the time it reconnects
    delays.forget(node);
    updateLeases();
    stopWaiting();
  }

  /// @param frame the rest of the frame, after its first byte
  synchronized void received(String node, Frame kind, ByteReader frame) {
    Other other = other(node);
    Link link = requireNonNull(other.link);
    long stamp = frame.u8();
    switch (kind) {
      case ANSWER -> onAnswer(other, link, new Answer(stamp, frame.u8()));
      case ANNOUNCE -> {
        subscribedElsewhere = Math.max(subscribedElsewhere, frame.u8());
        updateLeases();
        answer(other, link, stamp);
      }
      case TAKE_OVER -> duties.release(Takeover.read(frame), () -> answer(other, link, stamp));
      case CATCH_UP -> {
        if (link.flushing && now() - link.flushNanos > TIMEOUT_NANOS) {
          answer(
              // Forwarding and storing the messages of this node's clients is taking too long, so
              // respond now rather than slow down the other nodes.
              other, link, stamp);
        } else {
          link.catchingUp.add(stamp);
          flush(other, link);
        }
      }
      default -> throw new IllegalArgumentException(kind + " is not a frame of the barrier");
    }
  }

  // ---- responses

  /// Forwards and stores what this node's clients have sent so far, and then responds to the other
  /// node's catch-up requests. Requests that arrive during a flush share the next flush.
  private void flush(Other other, Link link) {
    if (link.flushing || link.catchingUp.isEmpty()) {
      return;
    }
    List<Long> stamps = link.catchingUp;
    link.catchingUp = new ArrayList<>();
    link.flushing = true;
    link.flushNanos = now();
    duties.flush(() -> onFlushed(other, link, stamps));
  }

  private synchronized void onFlushed(Other other, Link link, List<Long> stamps) {
    stamps.forEach(stamp -> answer(other, link, stamp));
    link.flushing = false;
    flush(other, link);
  }

  private synchronized void answer(Other other, Link link, long stamp) {
    // Respond only on the link that carried the request. After a reconnect, the other node may have
    // restarted, and would misread the request's timestamp.
    if (other.link == link) {
      other.answeredNanos = now();
      send(other, Frame.ANSWER.begin().u8(stamp).u8(applied).copy());
    }
  }
}
