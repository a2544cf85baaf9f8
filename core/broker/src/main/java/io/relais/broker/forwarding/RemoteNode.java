package io.relais.broker.forwarding;

import io.relais.broker.count.Counter;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.Handover;
import io.relais.broker.routing.RemoteSubscriber;
import io.relais.cluster.peer.Bus;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.DropReason;
import io.relais.storage.table.ByteWriter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sends another node of the cluster the messages that do not go through the Raft log. Each event
/// loop collects the messages of one iteration in a batch and sends them as one frame.
///
/// Each instance represents one link to that node.
///
/// Owner: each loop owns its batch. The link's thread updates the fields that hold what the other
/// node has reported. Limits: if the other node does not keep up, messages for it are dropped.
public final class RemoteNode implements RemoteSubscriber {
  private static final int BATCH_BYTES = 256 * 1024;
  private static final int KEPT_BYTES = 1 << 20;

  /// The messages of one loop.
  private static final class Batch {
    ByteWriter messages = new ByteWriter(4 * 1024);
    int count;
    // the highest log position that this loop has told the node to wait for (Frame.AFTER)
    long behind;
    // Details of the batch's first message. If the batch is dropped, all its messages are counted,
    // but only this one is shown to operators.
    String topic = "";
    @Nullable String publisher;
    int qos;
    int payloadBytes;
  }

  final String name;
  final UnconfirmedMessages unconfirmed = new UnconfirmedMessages();
  // the last log position that this link has waited for (Frame.AFTER); link thread only
  long awaited;
  // the timestamp of the newest Barrier request that the node has responded to; link thread only
  long answeredStamp = Long.MIN_VALUE / 2;

  private volatile long applied; // the log position that the node last reported as applied
  private volatile boolean confirms;
  private volatile boolean readsHandovers;
  // For each loop of the other node, the sequence number of the last FORWARD frame that was
  // accepted. Used only by this node's first loop.
  private final Map<Integer, Long> acceptedTurns = new HashMap<>();
  private final Bus bus;
  private final Batch[] batches;

  public RemoteNode(String name, Bus bus, int loops) {
    this.name = name;
    this.bus = bus;
    this.batches = new Batch[loops];
    for (int i = 0; i < loops; i++) {
      batches[i] = new Batch();
    }
  }

  @Override
  public String name() {
    return name;
  }

  /// Called when the node responds to a [Barrier] request.
  void onAnswer(long stamp, long position) {
    answeredStamp = Math.max(answeredStamp, stamp);
    applied = position;
  }

  @Override
  public boolean hasApplied(long position) {
    return applied >= position;
  }

  @Override
  public boolean confirms() {
    return confirms;
  }

  void setConfirms(boolean supported) {
    confirms = supported;
  }

  void onReadsHandovers() {
    readsHandovers = true;
  }

  /// Whether to deliver a [Frame#FORWARD] from the remote node. If a frame is skipped, the sender
  /// gets no confirmation and resends the messages through the Raft log. A frame is skipped if it
  /// may have timed out, because it could then arrive after these resent copies. It is also skipped
  /// if the previous frame was skipped, because it would overtake that frame's messages.
  ///
  /// @param previous the sequence number of the frame that must already have been delivered, or 0
  ///   if there is none
  /// @param isRecent whether the frame is too recent to have timed out on the sender
  boolean accepts(int loop, long turn, long previous, boolean isRecent) {
    boolean isAccepted =
        isRecent && (previous == 0 || previous == acceptedTurns.getOrDefault(loop, 0L));
    if (isAccepted) {
      acceptedTurns.put(loop, turn);
    }
    return isAccepted;
  }

  @Override
  public boolean isBehind() {
    return bus.isBehind(name);
  }

  @Override
  public void send(byte[] frame) {
    bus.send(name, frame, true);
  }

  @Override
  public boolean add(
      Loop loop,
      long behind,
      Delivery message,
      @Nullable SubscriptionFilter group,
      Handover handover) {
    Batch batch = batches[loop.index()];
    boolean isFirst = batch.count == 0;
    if (isFirst) {
      Frame.MESSAGES.begin(batch.messages).u1(loop.index());
      batch.topic = message.topic();
      batch.publisher = message.publisher();
      batch.qos = message.qos();
      batch.payloadBytes = message.payloadBytes();
    }
    batch.count++;
    if (group != null && readsHandovers && !handover.equals(Handover.NEW)) {
      Handovers.write(batch.messages, handover);
    }
    batch.messages.sized(group == null ? "" : group.text());
    message.writeForNode(batch.messages);
    if (batch.messages.length() >= BATCH_BYTES) {
      flush(loop, behind);
    }
    return isFirst;
  }

  @Override
  public void flush(Loop loop, long behind) {
    Batch batch = batches[loop.index()];
    int count = batch.count;
    if (count == 0) {
      return;
    }
    // reset before sending, so that the next message starts a new batch even if sending fails
    batch.count = 0;
    if (batch.behind < behind) {
      batch.behind = behind;
      bus.send(name, Frame.AFTER.begin().u8(batch.behind).copy(), false);
    }
    if (!bus.send(name, batch.messages.copy(), true)) {
      loop.dropped(
          DropReason.NODE_BEHIND,
          null,
          batch.topic,
          batch.publisher,
          batch.qos,
          batch.payloadBytes);
      loop.counters().add(Counter.DROPPED_NODE_BEHIND, count - 1L);
    }
    if (batch.messages.array().length > KEPT_BYTES) {
      batch.messages = new ByteWriter(4 * 1024);
    }
  }
}
