package io.relais.broker.forwarding;

import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBackpressure;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.Handover;
import io.relais.broker.routing.Route;
import io.relais.cluster.peer.Bus;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.PublishView;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Receives messages from other nodes and passes them to this node's event loops.
///
/// Owner: the threads that read the connections to other nodes. Calls for the same remote node are
/// sequential. Limits: these threads block and stop reading while the [LoopBackpressure] is full.
final class PeerMessageReceiver {
  private final List<Distributor> distributors;
  private final List<DirectForwarder> forwarders; // indexed by loop
  private final Barrier barrier;
  private final Bus bus;
  private final LoopBackpressure inflow;

  PeerMessageReceiver(
      List<Distributor> distributors, List<DirectForwarder> forwarders, Barrier barrier, Bus bus) {
    this.distributors = distributors;
    this.forwarders = forwarders;
    this.barrier = barrier;
    this.bus = bus;
    this.inflow = new LoopBackpressure(distributors.getFirst().loop().budgets().ofNode());
  }

  /// Blocks the reading of the link from another node for up to one second, until the messages in
  /// the Raft log up to `position` are delivered, so that later messages on the link do not
  /// overtake them. Does not block if this node has not even reached the log position that the link
  /// last waited for.
  void awaitLog(RemoteNode from, long position) {
    if (position > from.awaited && barrier.applied() >= from.awaited) {
      from.awaited = position;
      var delivered = new CompletableFuture<Boolean>();
      barrier.afterApplying(
          position, () -> distributors.getFirst().loop().afterTurn(() -> delivered.complete(true)));
      delivered.completeOnTimeout(false, 1, TimeUnit.SECONDS).join();
    }
  }

  /// Passes a frame of messages to a loop. All messages from one loop of another node go to the
  /// same local loop, so they stay in order.
  void onMessages(byte[] frame) {
    Distributor to = distributors.get((frame[1] & 0xFF) % distributors.size());
    inflow.execute(to.loop(), frame.length, () -> deliver(frame, to));
  }

  private static void deliver(byte[] frame, Distributor to) {
    to.loop().updateTime();
    var reader = new ByteReader(frame, 2);
    while (!reader.isAtEnd()) {
      String group = reader.string();
      Handover handover = Handover.NEW;
      if (group.equals(Handovers.MARKER)) {
        handover = Handovers.read(reader);
        group = reader.string();
      }
      Route route = begin(frame, reader, to);
      if (group.isEmpty()) {
        to.distributeFromNode(route, false);
      } else {
        to.distributeToMember(group(group), route, handover);
      }
      to.delivery().end();
    }
  }

  /// Routes QoS 1 messages that another node has forwarded directly. This runs on the first loop,
  /// to keep them in order with the messages from the Raft log ([AppliedMessages]).
  void onForwarded(RemoteNode from, byte[] frame) {
    Distributor to = distributors.getFirst();
    long stamp = from.answeredStamp;
    inflow.execute(to.loop(), frame.length, () -> deliverAndConfirm(from, frame, stamp, to));
  }

  private void deliverAndConfirm(RemoteNode from, byte[] frame, long stamp, Distributor to) {
    var reader = new ByteReader(frame, 1);
    int loop = reader.variableInt();
    long turn = reader.u8();
    if (!from.accepts(loop, turn, reader.u8(), barrier.isRecent(stamp))) {
      return;
    }
    to.loop().updateTime();
    while (!reader.isAtEnd()) {
      to.distributeFromNode(begin(frame, reader, to), true);
      to.delivery().end();
    }
    // Confirm only after this event loop iteration has passed the messages on. The confirmation
    // lets the other node send PUBACK, and nothing published after PUBACK may overtake these
    // messages.
    byte[] confirmation = Frame.FORWARD_CONFIRMED.begin().variable(loop).u8(turn).copy();
    to.loop().eventLoop().execute(() -> bus.send(from.name, confirmation, false));
  }

  void onForwardConfirmed(RemoteNode from, int loop, long turn) {
    Distributor to = distributors.get(loop % distributors.size());
    to.loop().eventLoop().execute(() -> forwarders.get(to.loop().index()).onConfirmed(from, turn));
  }

  /// Decodes the next message of a frame into the loop's reusable `Delivery` object, and returns
  /// the subscribers of its topic.
  private static Route begin(byte[] frame, ByteReader reader, Distributor to) {
    String publisher = reader.string();
    int length = reader.variableInt();
    int start = frame.length - reader.left();
    reader.skip(length);
    PublishView view = to.frame(frame, start, start + length, true);
    Loop loop = to.loop();
    byte[] array = view.array();
    Route route = to.routes().find(array, view.topicStart(), view.topicEnd());
    if (route == null) {
      byte[] topic = Arrays.copyOfRange(array, view.topicStart(), view.topicEnd());
      route = to.routes().of(new String(topic, StandardCharsets.UTF_8), topic);
    }
    long seconds = view.messageExpirySeconds();
    long expiresAt = seconds < 0 ? 0 : loop.nowMillis() + seconds * 1000;
    @Nullable String from = publisher.isEmpty() ? null : publisher;
    to.delivery().begin(view, true, route, from, expiresAt, loop.nowMillis());
    return route;
  }

  static SubscriptionFilter group(String text) {
    try {
      return SubscriptionFilter.parse(text);
    } catch (MalformedPacket e) {
      throw new IllegalArgumentException("Another node sent the invalid filter '" + text + "'", e);
    }
  }
}
