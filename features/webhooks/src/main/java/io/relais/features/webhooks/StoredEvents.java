package io.relais.features.webhooks;

import io.relais.storage.StreamBlock;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The part of an [EventQueue] that is in the webhook's [Backlog]. It maps the queue's numbers to
/// offsets, and reads a message only when it is sent, so a long backlog needs no memory.
///
/// Owner: the webhook's thread. Limits: one page of messages, and about one run for each event that
/// the queue holds in memory.
final class StoredEvents {
  /// Messages with consecutive numbers and offsets.
  private record Run(long offset, long count) {}

  private final Backlog backlog;
  private final NavigableMap<Long, Run> runs = new TreeMap<>(); // by their first number
  private Backlog.@Nullable Waiting followed;
  private long nextOffset; // the first offset without a number
  private long finishedBelow;
  private List<StreamBlock.Entry> page = List.of();
  private long size;

  StoredEvents(Backlog backlog) {
    this.backlog = backlog;
  }

  /// Forgets the messages that this node no longer has to send, because the store has deleted them,
  /// or because another node sends them now.
  void follow(Backlog.@Nullable Waiting waiting, EventQueue.RangeListener forgotten) {
    if (waiting == null || !isFollowed(waiting)) {
      forgetBelow(Long.MAX_VALUE, forgotten);
      nextOffset = 0;
      finishedBelow = 0;
    }
    followed = waiting;
    if (waiting != null) {
      forgetBelow(waiting.from(), forgotten);
      nextOffset = Math.max(nextOffset, waiting.from());
      finishedBelow = Math.max(finishedBelow, waiting.from());
    }
  }

  private boolean isFollowed(Backlog.Waiting waiting) {
    return followed != null && followed.stream() == waiting.stream();
  }

  private void forgetBelow(long offset, EventQueue.RangeListener forgotten) {
    while (!runs.isEmpty() && runs.firstEntry().getValue().offset < offset) {
      long from = runs.firstKey();
      Run run = runs.firstEntry().getValue();
      long below = from + Math.min(run.count, offset - run.offset);
      remove(from, below);
      forgotten.accept(from, below);
    }
  }

  /// Numbers the waiting messages that have no number yet.
  ///
  /// @param number the next free number
  /// @return the next free number afterwards
  long add(Backlog.@Nullable Waiting waiting, long number) {
    if (waiting == null || !isFollowed(waiting) || waiting.below() <= nextOffset) {
      return number;
    }
    long count = waiting.below() - nextOffset;
    Map.Entry<Long, Run> last = runs.lastEntry();
    if (last != null && last.getKey() + last.getValue().count == number) {
      runs.put(last.getKey(), new Run(last.getValue().offset, last.getValue().count + count));
    } else {
      runs.put(number, new Run(nextOffset, count));
    }
    nextOffset += count;
    size += count;
    return number + count;
  }

  /// @return null if the message is not available
  @Nullable Occurrence read(long number, WebhookScope scope) throws InterruptedException {
    Map.Entry<Long, Run> run = runs.floorEntry(number);
    if (followed == null || run == null || number >= run.getKey() + run.getValue().count) {
      return null;
    }
    long offset = run.getValue().offset + number - run.getKey();
    if (page.isEmpty() || offset < page.getFirst().offset() || offset > page.getLast().offset()) {
      page = backlog.read(followed.stream(), offset);
    }
    return page.isEmpty()
        ? null
        : Occurrence.ofStored(
            followed.stream(), page.get((int) (offset - page.getFirst().offset())), scope);
  }

  void remove(long from, long below) {
    splitAt(from);
    splitAt(below);
    Map<Long, Run> removed = runs.subMap(from, below);
    size -= removed.values().stream().mapToLong(Run::count).sum();
    removed.clear();
    if (runs.isEmpty()) {
      page = List.of();
    }
  }

  private void splitAt(long number) {
    Map.Entry<Long, Run> entry = runs.lowerEntry(number);
    if (entry != null && number < entry.getKey() + entry.getValue().count) {
      Run run = entry.getValue();
      long before = number - entry.getKey();
      runs.put(entry.getKey(), new Run(run.offset, before));
      runs.put(number, new Run(run.offset + before, run.count - before));
    }
  }

  /// Lets the store delete the messages before the first one that still waits.
  void commit() {
    long offset = runs.isEmpty() ? nextOffset : runs.firstEntry().getValue().offset;
    if (followed != null && offset > finishedBelow) {
      finishedBelow = offset;
      backlog.finishBelow(followed.stream(), offset);
    }
  }

  /// Returns the first number, or `Long.MAX_VALUE` if no message waits.
  long first() {
    return runs.isEmpty() ? Long.MAX_VALUE : runs.firstKey();
  }

  void forEachRange(EventQueue.RangeListener listener) {
    runs.forEach((number, run) -> listener.accept(number, number + run.count));
  }

  long size() {
    return size;
  }
}
