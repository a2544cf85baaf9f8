package io.relais.storage;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Knows which parts of the queues may contain expired or unreadable messages, and from when on.
/// The index is not stored, and no command depends on it, so replicas may differ in it.
///
/// New entries only extend an open range of their queue. That range is read when its first message
/// is due, and the messages that expire later get ranges of their own, at most one for each page.
///
/// Owner: the applier. Any thread may call [#dueMillis]. Limits: nothing for a queue that is empty,
/// or that is known to have no such messages. Otherwise, about one range per [#SPAN] entries.
final class SweepIndex {
  /// How long a message stays after it has expired. A connected subscriber drops it in that time.
  static final long GRACE_MILLIS = 1_000;

  static final int SPAN = 2_048;

  private static final long RETRY_MILLIS_MIN = 1_000;
  private static final long RETRY_MILLIS_MAX = 3_600_000;

  /// Reading a range again is worthwhile if it removes one in so many entries.
  private static final int WORTHWHILE_ONE_IN = 8;

  /// Consecutive entries of a queue.
  static final class Range {
    final Queue queue;
    long from;
    long below;
    private long dueMillis = Long.MAX_VALUE;
    private long number; // orders the ranges that are due at the same time
    // how long the next messages that expire may have to wait for others; doubles with each reading
    private long retryMillis = RETRY_MILLIS_MIN;

    private Range(Queue queue, long from, long below) {
      this.queue = queue;
      this.from = from;
      this.below = below;
    }

    private void cover(long otherFrom, long otherBelow) {
      from = Math.min(from, otherFrom);
      below = Math.max(below, otherBelow);
    }
  }

  /// The ranges of one queue, except those that are being read.
  static final class Ranges {
    private @Nullable Range appended;
    private @Nullable Range returned; // entries that were added at the front of a shared queue
    private @Nullable Range inFlight; // entries that must stay until the client leaves
    private @Nullable TreeMap<Long, Range> later; // entries that were read, by first sequence
  }

  private final Progress progress;
  private final NavigableSet<Range> byDue =
      new TreeSet<>(
          Comparator.<Range>comparingLong(range -> range.dueMillis)
              .thenComparingLong(range -> range.number));
  private long lastNumber;
  private volatile long dueMillis = Long.MAX_VALUE;

  SweepIndex(Progress progress) {
    this.progress = progress;
  }

  /// The time on the store's clock before which no range is due.
  long dueMillis() {
    return dueMillis;
  }

  // ---- changes of the queues

  void onAdded(Queue queue, QueueEntry entry) {
    Message message = entry.message();
    if (queue.dropsUnreadable && !queue.mayRead(message.topic())) {
      add(queue, entry.sequence(), progress.nowMillis() + GRACE_MILLIS);
    } else if (message.expiresAtMillis() != 0) {
      add(queue, entry.sequence(), message.expiresAtMillis() + GRACE_MILLIS);
    }
  }

  private void add(Queue queue, long sequence, long atMillis) {
    Ranges ranges = rangesOf(queue);
    if (sequence == queue.next() - 1) {
      ranges.appended = extend(ranges.appended, queue, sequence, atMillis);
    } else {
      ranges.returned = extend(ranges.returned, queue, sequence, atMillis);
    }
  }

  private Range extend(@Nullable Range open, Queue queue, long sequence, long atMillis) {
    Range range = open == null ? new Range(queue, sequence, sequence + 1) : open;
    range.cover(sequence, sequence + 1);
    if (atMillis < range.dueMillis) {
      schedule(range, atMillis);
    }
    return range;
  }

  /// Makes a whole queue due, after a start or because its client's rights have changed.
  void onUnknown(Queue queue) {
    forget(queue);
    if (queue.count() > 0) {
      var range = new Range(queue, queue.head(), queue.next());
      rangesOf(queue).appended = range;
      schedule(range, progress.nowMillis());
    }
  }

  /// Records that an entry must be removed, but may be in flight to a connected client.
  void onInFlight(Queue queue, long sequence) {
    Ranges ranges = rangesOf(queue);
    ranges.inFlight = extend(ranges.inFlight, queue, sequence, Long.MAX_VALUE);
  }

  void onClientLeft(Queue queue) {
    Ranges ranges = queue.sweepRanges;
    if (ranges != null && ranges.inFlight != null) {
      schedule(ranges.inFlight, progress.nowMillis());
    }
  }

  /// Called when a queue is empty or has ended.
  void forget(Queue queue) {
    Ranges ranges = queue.sweepRanges;
    if (ranges == null) {
      return;
    }
    queue.sweepRanges = null;
    unschedule(ranges.appended);
    unschedule(ranges.returned);
    unschedule(ranges.inFlight);
    if (ranges.later != null) {
      ranges.later.values().forEach(this::unschedule);
    }
  }

  // ---- reading

  /// Removes the range that is due first. Call [#onRead] for it next.
  ///
  /// @return null if no range is due
  @Nullable Range takeDue(long nowMillis) {
    if (dueMillis > nowMillis) {
      return null;
    }
    Range range = byDue.first();
    unschedule(range);
    Ranges ranges = range.queue.sweepRanges;
    if (ranges != null) {
      ranges.appended = ranges.appended == range ? null : ranges.appended;
      ranges.returned = ranges.returned == range ? null : ranges.returned;
      ranges.inFlight = ranges.inFlight == range ? null : ranges.inFlight;
      if (ranges.later != null && ranges.later.remove(range.from, range)) {
        ranges.later = ranges.later.isEmpty() ? null : ranges.later;
      }
      if (ranges.appended == null
          && ranges.returned == null
          && ranges.inFlight == null
          && ranges.later == null) {
        range.queue.sweepRanges = null;
      }
    }
    return range;
  }

  /// Schedules what is left of a range: the entries after the page that was read, and the entries
  /// of the page that expire later.
  void onRead(Range range, Queues.Page page, long nowMillis) {
    long[] dues = new long[page.entries().size()];
    int count = 0;
    Range later = null;
    for (QueueEntry entry : page.entries()) {
      long expiresAtMillis = entry.message().expiresAtMillis();
      if (expiresAtMillis != 0 && expiresAtMillis + GRACE_MILLIS > nowMillis) {
        dues[count++] = expiresAtMillis + GRACE_MILLIS;
        later = extend(later, range.queue, entry.sequence(), Long.MAX_VALUE);
      }
    }
    if (later != null) {
      Arrays.sort(dues, 0, count);
      long worthwhileMillis = dues[Math.min(count - 1, dues.length / WORTHWHILE_ONE_IN)];
      later.retryMillis = Math.min(RETRY_MILLIS_MAX, 2 * range.retryMillis);
      long atMillis = Math.max(dues[0], Math.min(worthwhileMillis, nowMillis + range.retryMillis));
      addLater(later, atMillis, nowMillis);
    }
    if (page.next() < range.below) {
      range.from = page.next();
      schedule(range, nowMillis); // behind the other due ranges, so that queues take turns
    }
  }

  private void addLater(Range range, long atMillis, long nowMillis) {
    Ranges ranges = rangesOf(range.queue);
    TreeMap<Long, Range> later = ranges.later == null ? new TreeMap<>() : ranges.later;
    ranges.later = later;
    while (!later.isEmpty() && later.firstEntry().getValue().below <= range.queue.head()) {
      unschedule(later.pollFirstEntry().getValue());
    }
    Map.Entry<Long, Range> before = later.floorEntry(range.from);
    if (before != null && canJoin(before.getValue(), range, atMillis, nowMillis)) {
      Range joined = before.getValue();
      joined.cover(range.from, range.below);
      schedule(joined, Math.min(joined.dueMillis, atMillis));
    } else {
      later.put(range.from, range);
      schedule(range, atMillis);
    }
  }

  /// Small ranges are joined to save heap, unless the earlier range would be read much sooner.
  private static boolean canJoin(Range before, Range range, long atMillis, long nowMillis) {
    return before.from == range.from
        || (range.below - before.from <= SPAN
            && before.dueMillis > nowMillis
            && 2 * (atMillis - nowMillis) >= before.dueMillis - nowMillis);
  }

  private static Ranges rangesOf(Queue queue) {
    if (queue.sweepRanges == null) {
      queue.sweepRanges = new Ranges();
    }
    return queue.sweepRanges;
  }

  private void schedule(Range range, long atMillis) {
    byDue.remove(range);
    range.dueMillis = atMillis;
    range.number = ++lastNumber;
    byDue.add(range);
    dueMillis = byDue.first().dueMillis;
  }

  private void unschedule(@Nullable Range range) {
    if (range != null && byDue.remove(range)) {
      dueMillis = byDue.isEmpty() ? Long.MAX_VALUE : byDue.first().dueMillis;
    }
  }
}
