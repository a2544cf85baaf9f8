package io.relais.features.webhooks;

import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// The events that wait for a webhook, numbered in the order of their arrival.
///
/// Owner: loops call [#offer], without a lock and without waiting. The thread of the webhook does
/// the rest. Limits: a number of events, and [#BYTES_MAX].
final class EventQueue {
  private static final long BYTES_MAX = 64L << 20;

  private final ConcurrentLinkedQueue<Occurrence> arrived = new ConcurrentLinkedQueue<>();
  private final TreeMap<Long, Occurrence> numbered = new TreeMap<>();
  private final AtomicLong size = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private long end;

  /// @return false if it does not fit
  boolean offer(Occurrence occurrence, int sizeMax) {
    long events = size.incrementAndGet();
    if (bytes.addAndGet(occurrence.message.bytes()) > BYTES_MAX || events > sizeMax) {
      release(occurrence);
      return false;
    }
    arrived.add(occurrence);
    return true;
  }

  private void release(Occurrence occurrence) {
    bytes.addAndGet(-occurrence.message.bytes());
    size.decrementAndGet();
  }

  /// Numbers what has arrived.
  void collect() {
    for (Occurrence occurrence = arrived.poll(); occurrence != null; occurrence = arrived.poll()) {
      if (occurrence.isRepetition()) {
        release(occurrence);
      } else {
        numbered.put(end++, occurrence);
      }
    }
  }

  long first() {
    return isEmpty() ? end : numbered.firstKey();
  }

  boolean isEmpty() {
    return numbered.isEmpty();
  }

  /// They have a gap if later events were taken before refused ones.
  Iterable<Long> numbers() {
    return numbered.keySet();
  }

  long end() {
    return end;
  }

  /// Any thread.
  long size() {
    return size.get();
  }

  boolean isNearlyFull(int sizeMax) {
    return size.get() >= sizeMax - sizeMax / 10 || bytes.get() >= BYTES_MAX - BYTES_MAX / 10;
  }

  List<Occurrence> range(long from, long below) {
    return List.copyOf(numbered.subMap(from, below).values());
  }

  List<Occurrence> remove(long from, long below) {
    List<Occurrence> removed = range(from, below);
    numbered.subMap(from, below).clear();
    removed.forEach(this::release);
    return removed;
  }
}
