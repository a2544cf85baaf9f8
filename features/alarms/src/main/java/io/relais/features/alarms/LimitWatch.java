package io.relais.features.alarms;

import io.relais.broker.count.Counter;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.LimitCount;
import io.relais.node.feature.Trouble;
import io.relais.runtime.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/// Raises an alarm for each limit that has caused data or work to be dropped or refused in the last
/// five minutes.
///
/// Owner: the `relais-alarms` thread.
final class LimitWatch {
  static final AlarmKind REACHED = AlarmKind.warning("limit-reached");
  private static final long HELD_NANOS = TimeUnit.MINUTES.toNanos(5);

  private record Seen(long count, long sinceNanos) {}

  private final Clock clock;
  private Map<String, Seen> seen = Map.of();

  LimitWatch(Clock clock) {
    this.clock = clock;
  }

  List<Trouble> troubles(List<LimitCount> limits) {
    long now = clock.nanos();
    Map<String, Seen> next = new HashMap<>();
    List<Trouble> found = new ArrayList<>();
    for (LimitCount limit : limits) {
      Seen before = seen.get(limit.key());
      Seen last =
          before != null && before.count == limit.count() ? before : new Seen(limit.count(), now);
      next.put(limit.key(), last);
      if (limit.count() > 0 && now - last.sinceNanos < HELD_NANOS) {
        found.add(new Trouble(REACHED, limit.key(), (double) limit.count(), 0, limit.effect()));
      }
    }
    seen = next;
    return found;
  }

  static List<LimitCount> ofKernel(ToLongFunction<Counter> counts) {
    return List.of(
        new LimitCount(
            "limits.queue-messages",
            counts.applyAsLong(Counter.DROPPED_QUEUE_FULL)
                + counts.applyAsLong(Counter.DROPPED_SLOW_CONSUMER),
            "messages were dropped or refused, because the queue of a clean session is full, or a"
                + " stored queue with limits.queue-full. Drain or delete the queue, or raise this"
                + " setting and limits.queue-bytes. If no queue is that long, the memory for waiting"
                + " messages is full, and the node needs a larger heap"),
        new LimitCount(
            "no-room",
            counts.applyAsLong(Counter.DROPPED_NO_ROOM),
            "messages were refused, because a queue, a backlog or a stream holds four times the room"
                + " that is left; the queue-full or backlog-full alarm names it. Drain or delete it,"
                + " or make room on the disk or in limits.store-bytes"),
        new LimitCount(
            "limits.store-bytes",
            counts.applyAsLong(Counter.DROPPED_STORE_FULL),
            "messages were dropped or refused, because the store is full, or has reached limits.retained-messages or limits.delayed-messages"),
        new LimitCount(
            "limits.disk-reserve-bytes",
            counts.applyAsLong(Counter.DROPPED_DISK_FULL),
            "messages were refused, because the disk is nearly full"),
        new LimitCount(
            "not-recorded",
            counts.applyAsLong(Counter.DROPPED_NOT_RECORDED),
            "QoS 0 messages were not recorded, because a backlog or a stream is full (see backlog-full) or they arrived too fast; use QoS 1, or narrow the rules"),
        new LimitCount(
            "events",
            counts.applyAsLong(Counter.DROPPED_EVENTS),
            "client events occurred faster than they could be published, and some were dropped"));
  }
}
