package io.relais.spi.toolkit;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Helps a [io.relais.spi.Sink] to track which items of a batch the destination has stored or
/// refused, for destinations that acknowledge each item separately. If the destination accepts or
/// refuses a request as a whole, use a [Bisector] instead.
///
/// If a batch fails partway, the retry skips the items that are already stored. Without this, a
/// destination that accepts only a few items per attempt would receive the start of the batch
/// forever. Keep one instance for the lifetime of a sink. It remembers, in memory, one unfinished
/// batch for each [stream][io.relais.spi.Batch#stream] of messages that the sink receives.
///
/// [#onStored] and [#onRefused] are thread-safe, so the callbacks of a client library can call
/// them. [#write] is not thread-safe, and must be called only from the sink's `write` method.
///
/// @param <T> The type of the items.
public final class Receipts<T> {
  /// Sends items to the destination. Each call of [Receipts#write] invokes the sender up to three
  /// times, on the calling thread: once with the items that are not stored yet, and at most twice
  /// more to retry refused items.
  ///
  /// @param <T> The type of the items.
  public interface Sender<T> {
    /// Sends items, and blocks until the result for each item has been reported to
    /// [Receipts#onStored] or [Receipts#onRefused].
    ///
    /// @param items The items to send. The list is never empty.
    /// @throws IOException If another attempt may succeed. The retry skips the items that were
    ///   reported as stored before the exception.
    /// @throws InterruptedException If the thread is interrupted.
    void send(List<T> items) throws IOException, InterruptedException;
  }

  private record Refusal<T>(T item, String reason) {}

  private record Unfinished(long nextOffset, Set<Object> stored) {}

  private final Function<T, Object> id;
  private final Map<Long, Unfinished> unfinished = new HashMap<>(); // by Batch.stream()
  private final Queue<T> stored = new ConcurrentLinkedQueue<>();
  private final Queue<Refusal<T>> refused = new ConcurrentLinkedQueue<>();

  /// Creates an instance that has not recorded any item as stored or refused yet.
  ///
  /// @param id Returns the identity of an item, such as [SinkRecord#id]. The value must be equal
  ///   for the same item in every attempt.
  public Receipts(Function<T, Object> id) {
    this.id = id;
  }

  /// Sends the items of a batch that no earlier attempt has stored.
  ///
  /// If the destination stores some items and refuses others, this method sends the first refused
  /// item again, in case the cause was fixed in the middle of the batch. If that item is now
  /// stored, the other refused items are sent again too.
  ///
  /// @param stream The batch's [io.relais.spi.Batch#stream].
  /// @param nextOffset The batch's [io.relais.spi.Batch#nextOffset].
  /// @param items All items of the batch.
  /// @param sender Sends the items.
  /// @param refusals Receives each refused item with the reason. It is called only at the end of a
  ///   successful attempt, because a failed batch is retried.
  /// @throws IOException If the sender fails. Let it propagate, so that Relais retries the batch.
  /// @throws InterruptedException If the thread is interrupted.
  public void write(
      long stream, long nextOffset, List<T> items, Sender<T> sender, BiConsumer<T, String> refusals)
      throws IOException, InterruptedException {
    Unfinished before = unfinished.get(stream);
    List<T> left =
        before == null
            ? items
            : items.stream().filter(item -> !before.stored.contains(id.apply(item))).toList();
    try {
      if (!left.isEmpty()) {
        sender.send(left);
        confirmRefusals(sender);
      }
      refused.forEach(refusal -> refusals.accept(refusal.item, Toolkit.oneLine(refusal.reason)));
      if (before != null && nextOffset >= before.nextOffset) {
        unfinished.remove(stream);
      }
    } catch (IOException e) {
      Set<Object> all = before == null ? new HashSet<>() : before.stored;
      if (before != null && nextOffset > before.nextOffset) {
        all.retainAll(items.stream().map(id).collect(Collectors.toSet()));
      }
      stored.forEach(item -> all.add(id.apply(item)));
      unfinished.put(
          stream,
          new Unfinished(
              before == null ? nextOffset : Math.max(nextOffset, before.nextOffset), all));
      throw e;
    } finally {
      stored.clear();
      refused.clear();
    }
  }

  /// Retries refused items, because an operator may have fixed a permission in the middle of the
  /// batch.
  private void confirmRefusals(Sender<T> sender) throws IOException, InterruptedException {
    if (stored.isEmpty() || refused.isEmpty()) {
      return;
    }
    T first = refused.remove().item;
    List<Refusal<T>> others = List.copyOf(refused);
    refused.clear();
    sender.send(List.of(first));
    if (refused.isEmpty() && !others.isEmpty()) {
      sender.send(others.stream().map(Refusal::item).toList());
    } else {
      refused.addAll(others);
    }
  }

  /// Records that the destination has stored an item. Any thread may call this method while
  /// [Sender#send] is running.
  public void onStored(T item) {
    stored.add(item);
  }

  /// Records that the destination will never accept an item. Any thread may call this method while
  /// [Sender#send] is running.
  ///
  /// @param item The refused item.
  /// @param reason A short sentence for operators, without secrets.
  public void onRefused(T item, String reason) {
    refused.add(new Refusal<>(item, reason));
  }
}
