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

/// Notes what a destination has said about each item of a batch. If the batch fails halfway, the
/// next attempt leaves out what is stored. A server that takes only a little each time would
/// otherwise get the same beginning forever.
///
/// Owner: the thread of its sink. Any thread may report answers. Limits: one batch for each stream.
public final class Receipts<T> {
  /// Sends items, and reports each answer to the receipts.
  public interface Sender<T> {
    /// Returns when each item has its answer.
    ///
    /// @throws IOException if another attempt may succeed
    void send(List<T> items) throws IOException, InterruptedException;
  }

  private record Refusal<T>(T item, String reason) {}

  private record Unfinished(long nextOffset, Set<Object> stored) {}

  private final Function<T, Object> id;
  private final Map<Long, Unfinished> unfinished = new HashMap<>(); // by stream
  private final Queue<T> stored = new ConcurrentLinkedQueue<>();
  private final Queue<Refusal<T>> refused = new ConcurrentLinkedQueue<>();

  /// @param id gives equal values for an item at each attempt
  public Receipts(Function<T, Object> id) {
    this.id = id;
  }

  /// Sends the items that no earlier attempt has stored. If some are stored and others refused, the
  /// first refused item is sent again, and if it is stored then, the others too.
  ///
  /// @param nextOffset where the batch ends in its stream
  /// @param refusals is told only at the end, because a batch that fails comes again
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

  /// Somebody may have mended a wrong permission in the middle of the batch.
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

  public void onStored(T item) {
    stored.add(item);
  }

  /// For an item that the destination will never take.
  public void onRefused(T item, String reason) {
    refused.add(new Refusal<>(item, reason));
  }
}
