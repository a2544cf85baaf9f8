package io.relais.broker.forwarding;

import io.relais.broker.loop.Loop;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.RemoteSubscriber;
import io.relais.storage.table.ByteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Forwards one loop's QoS 1 messages directly to other nodes, bypassing the Raft log, when the
/// store does not have to keep them for a persistent session or a message stream. Each receiving
/// node gets one frame per event loop iteration (turn) and confirms it. Messages that are not
/// confirmed in time are sent again through the log. If their frame arrives after that timeout, the
/// receiving node ignores it, see [RemoteNode#accepts].
///
/// Owner: the loop. Limits: at most [#BYTES_MAX] bytes and the frames of [#TURNS_MAX] iterations
/// may await confirmation.
public final class DirectForwarder {
  private static final Logger LOG = LoggerFactory.getLogger(DirectForwarder.class);

  private static final long BYTES_MAX = 8 << 20;
  private static final int TURNS_MAX = 1_024;

  /// The largest payload that is forwarded directly. On a slow network, a larger message would not
  /// arrive in time.
  private static final int PAYLOAD_BYTES_MAX = 64 * 1024;

  private static final long CHECK_INTERVAL_MILLIS = 50;

  /// Receives the outcome of each forwarded message, in message order.
  public interface Sender {
    /// @param isConfirmed whether all target nodes have passed the message to their subscribers
    void onSettled(boolean isConfirmed);
  }

  private record PendingForward(RemoteSubscriber[] nodes, Sender sender) {}

  /// The messages that were forwarded in one event loop iteration.
  private static final class Turn {
    final long number;
    final List<PendingForward> messages = new ArrayList<>();
    final Map<String, RemoteSubscriber> missing = new HashMap<>(); // nodes yet to confirm
    long bytes;
    long sentNanos;

    Turn(long number) {
      this.number = number;
    }

    boolean isOverdue() {
      boolean mayAnswer = missing.values().stream().anyMatch(RemoteSubscriber::confirms);
      return System.nanoTime() - sentNanos
          > (mayAnswer ? Barrier.TIMEOUT_NANOS : Barrier.GRANT_NANOS);
    }

    boolean isConfirmedBy(RemoteSubscriber[] nodes) {
      for (RemoteSubscriber node : nodes) {
        if (missing.containsKey(node.name())) {
          return false;
        }
      }
      return true;
    }
  }

  private final Loop loop;
  private final ArrayDeque<Turn> sent = new ArrayDeque<>(0);
  // the frame for each target node, with the messages of the current event loop iteration
  private final Map<RemoteSubscriber, ByteWriter> frames = new HashMap<>();
  private @Nullable Turn current;
  // The sequence number for the frames of one event loop iteration. It starts from the clock, so
  // that a confirmation of a frame from before a restart does not match a new frame.
  private long number = System.nanoTime();
  private long bytes;
  // Set after a confirmation has timed out, because the receiving node then also ignores the later
  // frames. Forwarding stops until all pending frames are confirmed or have timed out.
  private boolean hasFailed;
  private boolean isCheckScheduled;

  DirectForwarder(Loop loop) {
    this.loop = loop;
  }

  public boolean hasRoomFor(Delivery message) {
    return !hasFailed
        && bytes < BYTES_MAX
        && sent.size() < TURNS_MAX
        && message.payloadBytes() <= PAYLOAD_BYTES_MAX;
  }

  /// Adds the message that the loop is currently delivering to the frames for these nodes. The
  /// frames are sent at the end of the event loop iteration.
  public void add(Delivery message, RemoteSubscriber[] nodes, Sender sender) {
    Turn turn = current;
    if (turn == null) {
      turn = new Turn(++number);
      current = turn;
      loop.arm();
    }
    for (RemoteSubscriber node : nodes) {
      ByteWriter frame = frames.get(node);
      if (frame == null) {
        frame = Frame.FORWARD.begin().variable(loop.index()).u8(number).u8(unconfirmedBy(node));
        frames.put(node, frame);
        turn.missing.put(node.name(), node);
      }
      message.writeForNode(frame);
    }
    turn.messages.add(new PendingForward(nodes, sender));
    int size = message.message().heapBytes();
    turn.bytes += size;
    bytes += size;
  }

  /// Returns the sequence number of the last frame that the node has not confirmed, or 0 if there
  /// is none.
  private long unconfirmedBy(RemoteSubscriber node) {
    if (current != null && current.missing.containsKey(node.name())) {
      // this loop iteration already has a frame for the node, on a link that has since broken
      return number;
    }
    for (Turn turn : sent.reversed()) {
      if (turn.missing.containsKey(node.name())) {
        return turn.number;
      }
    }
    return 0;
  }

  /// Sends the collected frames. Called at the end of an event loop iteration.
  void flush() {
    Turn turn = current;
    if (turn == null) {
      return;
    }
    current = null;
    frames.forEach((node, frame) -> node.send(frame.copy()));
    frames.clear();
    turn.sentNanos = System.nanoTime();
    sent.add(turn);
    scheduleTimeoutCheck();
  }

  void onConfirmed(RemoteSubscriber node, long confirmed) {
    for (Turn turn : sent) {
      if (turn.number == confirmed) {
        turn.missing.remove(node.name(), node);
        break;
      }
    }
    settle();
  }

  private void settle() {
    loop.updateTime();
    while (!sent.isEmpty() && (sent.element().missing.isEmpty() || sent.element().isOverdue())) {
      Turn turn = sent.remove();
      bytes -= turn.bytes;
      hasFailed |= !turn.missing.isEmpty();
      for (var forward : turn.messages) {
        try {
          forward.sender.onSettled(turn.isConfirmedBy(forward.nodes));
        } catch (RuntimeException e) { // one failure must not block the other publishers
          LOG.error("A message is not acknowledged because of an internal error", e);
        }
      }
    }
    hasFailed &= bytes > 0;
  }

  private void scheduleTimeoutCheck() {
    if (!isCheckScheduled && !sent.isEmpty()) {
      isCheckScheduled = true;
      var unused =
          loop.eventLoop()
              .schedule(this::checkTimeouts, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void checkTimeouts() {
    isCheckScheduled = false;
    scheduleTimeoutCheck();
    settle();
  }
}
