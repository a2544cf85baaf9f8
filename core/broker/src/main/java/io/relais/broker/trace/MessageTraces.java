package io.relais.broker.trace;

import io.relais.broker.trace.TimelineEntry.Direction;
import io.relais.protocol.PacketType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// The recent messages of a loop, and what happened to them. Only a limited number of messages is
/// recorded per second, so the cost does not grow with the load. Refused messages have a separate
/// quota of the same size. A message is always recorded if an operator has requested a trace of its
/// topic (a [Watch]).
///
/// Owner: the loop. Limits: the number of messages in [TracesConfiguration]. A message is not
/// recorded if its topic and client ID together have more than [#NAMES_CHARS_MAX] characters.
public final class MessageTraces {
  static final int NAMES_CHARS_MAX = 2_048;
  private final Timeline timeline;
  private final ArrayDeque<MessageTrace> ring = new ArrayDeque<>(0);
  private final int capacity;
  private final int perTick;
  private int quotaLeft;
  private int refusedQuotaLeft;

  /// @param capacity the number of messages to keep, or 0 for none
  /// @param perTick how many messages to record between two calls of [#onTick]
  public MessageTraces(Timeline timeline, int capacity, int perTick) {
    this.timeline = timeline;
    this.capacity = capacity;
    this.perTick = capacity == 0 ? 0 : perTick;
    onTick();
  }

  public void onTick() {
    quotaLeft = perTick;
    refusedQuotaLeft = perTick;
  }

  /// Whether the next message should be recorded.
  ///
  /// @param watches the operators' trace requests that match the message's topic
  public boolean wants(Watch[] watches) {
    return quotaLeft > 0 || watches.length > 0;
  }

  /// Like [#wants], but for a message that its client may not publish.
  public boolean wantsRefused(Watch[] watches) {
    return refusedQuotaLeft > 0 || watches.length > 0;
  }

  /// @param payload the array that contains the payload, starting at `payloadStart`
  public MessageTrace begin(
      TracedPublish publish, Watch[] watches, byte[] payload, int payloadStart) {
    quotaLeft = Math.max(0, quotaLeft - 1);
    var trace = new MessageTrace(timeline, publish, watches);
    for (Watch watch : watches) {
      notifyWatch(watch, trace, payload, payloadStart);
    }
    keep(trace);
    return trace;
  }

  /// Creates a trace for a message that was published on another node. That node keeps the trace,
  /// so this node keeps nothing, and only reports what happens to the operators' trace requests in
  /// `watches`.
  public MessageTrace resume(TracedPublish publish, Watch[] watches) {
    return new MessageTrace(timeline, publish, watches);
  }

  public MessageTrace refused(TracedPublish publish, Watch[] watches) {
    refusedQuotaLeft = Math.max(0, refusedQuotaLeft - 1);
    var trace = new MessageTrace(timeline, publish, watches);
    keep(trace);
    return trace;
  }

  private void keep(MessageTrace trace) {
    String publisher = trace.clientId();
    int names = trace.topic().length() + (publisher == null ? 0 : publisher.length());
    if (capacity == 0 || names > NAMES_CHARS_MAX) {
      return;
    }
    if (ring.size() >= capacity) {
      ring.removeFirst();
    }
    ring.addLast(trace);
  }

  private static void notifyWatch(Watch watch, MessageTrace trace, byte[] from, int payloadStart) {
    int copied = Math.min(watch.payloadBytesMax(), trace.payloadBytes());
    byte[] payload =
        watch.payloadBytesMax() == 0
            ? null
            : Arrays.copyOfRange(from, payloadStart, payloadStart + copied);
    String publisher = trace.clientId();
    watch
        .told()
        .accept(
            new TimelineEntry(
                trace.micros(),
                trace.loop(),
                publisher == null ? "" : publisher,
                null,
                "",
                Direction.IN,
                PacketType.PUBLISH,
                0,
                trace.packetId(),
                trace.topic(),
                "PUBLISH q%d%s %s (%d bytes)%s"
                    .formatted(
                        trace.qos(),
                        trace.retain() ? " retain" : "",
                        trace.topic(),
                        trace.payloadBytes(),
                        publisher == null ? " from the broker itself" : ""),
                payload));
  }

  /// Returns up to `limit` matching traces, newest first.
  public List<MessageTrace> newest(Predicate<MessageTrace> filter, int limit) {
    List<MessageTrace> found = new ArrayList<>();
    for (var all = ring.descendingIterator(); all.hasNext() && found.size() < limit; ) {
      MessageTrace trace = all.next();
      if (filter.test(trace)) {
        found.add(trace);
      }
    }
    return found;
  }
}
