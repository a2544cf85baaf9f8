package io.relais.features.webhooks;

import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// The events that are waiting for a webhook, numbered in order of arrival.
///
/// Owner: event loops call [#offer], which takes no lock and does not block. The webhook's thread
/// calls the other methods. Limits: the number of events passed to [#offer] as the maximum, and
/// [#BYTES_MAX].
final class EventQueue {
  private static final long BYTES_MAX = 64L << 20;

  private final ConcurrentLinkedQueue<Occurrence> arrived = new ConcurrentLinkedQueue<>();
  private final TreeMap<Long, Occurrence> numbered = new TreeMap<>();
  private final AtomicLong size = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private long end;

  /// @return false if the queue has no room for the event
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

  /// Assigns numbers to the newly arrived events, and discards duplicates.
  void collect() {
    for (Occurrence occurrence = arrived.poll(); occurrence != null; occurrence = arrived.poll()) {
      if (occurrence.isDuplicate()) {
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

  /// Returns the sequence numbers of the waiting events. The numbers have a gap if the HTTP service
  /// has accepted later events while refusing earlier ones.
  Iterable<Long> numbers() {
    return numbered.keySet();
  }

  long end() {
    return end;
  }

  /// May be called from any thread.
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
