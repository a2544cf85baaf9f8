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
            "messages were dropped or refused, because a queue is full; find its client among the"
                + " dropped messages, or raise this setting and limits.queue-bytes. If the queue"
                + " is below both limits, the memory for waiting messages is full, and the node needs"
                + " a larger heap"),
        new LimitCount(
            "limits.store-bytes",
            counts.applyAsLong(Counter.DROPPED_STORE_FULL),
            "messages were dropped or refused, because the store is full"),
        new LimitCount(
            "limits.disk-reserve-bytes",
            counts.applyAsLong(Counter.DROPPED_DISK_FULL),
            "messages were refused, because the disk is nearly full"),
        new LimitCount(
            "not-recorded",
            counts.applyAsLong(Counter.DROPPED_NOT_RECORDED),
            "QoS 0 messages arrived faster than data rules could record them; use QoS 1, or narrow the rules"),
        new LimitCount(
            "events",
            counts.applyAsLong(Counter.DROPPED_EVENTS),
            "client events occurred faster than they could be published, and some were dropped"));
  }
}
