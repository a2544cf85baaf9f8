package io.relais.features.webhooks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The events that are waiting for a webhook, numbered in order of arrival. QoS 1 and 2 messages
/// are in the [Backlog], and all other events are in memory.
///
/// Owner: event loops call [#offer], which takes no lock and does not block. The webhook's thread
/// calls the other methods. Limits: in memory, the number of events passed to [#offer] as the
/// maximum, and [#BYTES_MAX].
final class EventQueue {
  private static final long BYTES_MAX = 64L << 20;

  /// The size of the stored messages at which [#range] stops reading.
  private static final long READ_BYTES = 1 << 20;

  interface RangeListener {
    void accept(long from, long below);
  }

  /// @param earlier the stored messages that arrived before the event
  private record Arrival(Occurrence event, Backlog.@Nullable Waiting earlier) {}

  private final Backlog backlog;
  private final StoredEvents stored;
  private final ConcurrentLinkedQueue<Arrival> arrived = new ConcurrentLinkedQueue<>();
  private final NavigableMap<Long, Occurrence> numbered = new TreeMap<>();
  private final AtomicLong inMemory = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private long end;

  EventQueue(Backlog backlog) {
    this.backlog = backlog;
    stored = new StoredEvents(backlog);
  }

  /// @return false if the queue has no room for the event
  boolean offer(Occurrence occurrence, int sizeMax) {
    long events = inMemory.incrementAndGet();
    if (bytes.addAndGet(occurrence.message.bytes()) > BYTES_MAX || events > sizeMax) {
      release(occurrence);
      return false;
    }
    arrived.add(new Arrival(occurrence, backlog.waiting()));
    return true;
  }

  private void release(Occurrence occurrence) {
    bytes.addAndGet(-occurrence.message.bytes());
    inMemory.decrementAndGet();
  }

  /// Assigns numbers to the newly arrived events and stored messages, and discards duplicates.
  ///
  /// @param forgotten receives the numbers of stored messages that are no longer to be sent
  void collect(RangeListener forgotten) {
    // Look at the backlog first, so that the loop finds all events that precede its messages.
    Backlog.Waiting waiting = backlog.waiting();
    stored.follow(waiting, forgotten);
    for (Arrival arrival = arrived.poll(); arrival != null; arrival = arrived.poll()) {
      if (arrival.event.isDuplicate()) {
        release(arrival.event);
      } else {
        end = stored.add(arrival.earlier, end);
        numbered.put(end++, arrival.event);
      }
    }
    end = stored.add(waiting, end);
  }

  long first() {
    return Math.min(stored.first(), firstInMemory());
  }

  /// Returns [#end] if no numbered event is in memory.
  long firstInMemory() {
    return numbered.isEmpty() ? end : numbered.firstKey();
  }

  boolean isEmpty() {
    return first() == end;
  }

  /// Reports the numbers of the waiting events, in ascending order. The numbers have a gap if the
  /// HTTP service has accepted later events while refusing earlier ones.
  void forEachRange(RangeListener listener) {
    Map<Long, Long> ranges = new TreeMap<>();
    stored.forEachRange(ranges::put);
    numbered.keySet().forEach(number -> ranges.put(number, number + 1));
    ranges.forEach(listener::accept);
  }

  long end() {
    return end;
  }

  long size() {
    return inMemory.get() + stored.size();
  }

  /// May be called from any thread.
  long sizeInMemory() {
    return inMemory.get();
  }

  boolean isNearlyFull(int sizeMax) {
    return inMemory.get() >= sizeMax - sizeMax / 10 || bytes.get() >= BYTES_MAX - BYTES_MAX / 10;
  }

  /// Returns the events of a range without gaps. The list ends early if stored messages are large
  /// or not available.
  List<Occurrence> range(long from, long below, WebhookScope scope) throws InterruptedException {
    List<Occurrence> events = new ArrayList<>();
    long readBytes = 0;
    for (long number = from; number < below && readBytes < READ_BYTES; number++) {
      Occurrence event = numbered.get(number);
      if (event == null) {
        event = stored.read(number, scope);
        if (event == null) {
          break;
        }
        readBytes += event.message.bytes();
      }
      events.add(event);
    }
    return events;
  }

  void remove(long from, long below) {
    Map<Long, Occurrence> removed = numbered.subMap(from, below);
    removed.values().forEach(this::release);
    removed.clear();
    stored.remove(from, below);
  }

  /// Lets the store delete the messages that have been removed.
  void commit() {
    stored.commit();
  }
}
