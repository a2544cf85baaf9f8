package io.relais.spi.toolkit;

import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.Sink;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Helps a [Sink] to write the items of a batch, such as points, in several requests (*parts*), and
/// isolates the invalid items if the destination refuses a part as a whole. The bisector repeatedly
/// splits a refused part in half, so that the valid items are still stored. If the destination
/// acknowledges each item separately, use [Receipts] instead.
///
/// Keep one bisector for the lifetime of a sink, because it remembers its progress. When Relais
/// retries a failed batch, the bisector skips the stored items and resumes the search for the
/// invalid ones. The search therefore finishes even if the destination's rate limit keeps
/// interrupting it.
///
/// Items have the same *shape* if the destination will probably treat them alike, such as the
/// points of one device. The bisector first separates items with different shapes. After 64
/// consecutive refusals, it stops splitting a part whose items all have the same shape, and reports
/// the whole part as refused. A device that sends only invalid points therefore causes few
/// requests, and other devices lose no points.
///
/// This class is not thread-safe. Use it only within the calls of one sink.
///
/// @param <T> The type of the items. An item must be equal to its counterpart in a retried batch.
public final class Bisector<T> {
  private static final int REFUSALS_MAX = 64;

  /// Sends one request to the destination. The bisector calls this callback on the thread that
  /// called [Bisector#write], one request at a time. The callback may block.
  ///
  /// @param <T> The type of the items.
  public interface Attempt<T> {
    /// Sends items in one request, and waits for the response.
    ///
    /// @param items The items to send. After a [Fault#PERMISSION] refusal, the bisector passes an
    ///   empty list to find out whether the credentials are refused regardless of the items.
    /// @return Whether the destination stored or refused the items.
    /// @throws IOException If another attempt may succeed. The bisector keeps its progress and
    ///   rethrows the exception, so that Relais retries the batch.
    /// @throws InterruptedException If the thread is interrupted.
    Outcome send(List<T> items) throws IOException, InterruptedException;
  }

  /// The destination's response to one request: [Stored] or [Refused].
  public sealed interface Outcome {}

  /// The destination has accepted the request. The bisector does not send these items again.
  ///
  /// @param rejected The number of items that the destination nevertheless did not store, or stored
  ///   only in part.
  /// @param reason Why those items were rejected, for operators. Empty if there are none.
  public record Stored(int rejected, String reason) implements Outcome {
    /// The destination has stored every item of the request.
    public static final Stored ALL = new Stored(0, "");

    private Stored plus(Stored later) {
      return new Stored(rejected + later.rejected, later.reason);
    }
  }

  /// The destination has refused the request, and will never accept these items together.
  ///
  /// @param reason Why the request was refused, for operators. It must not contain secrets.
  /// @param fault The kind of refusal, which determines whether the bisector splits the request.
  public record Refused(String reason, Fault fault) implements Outcome {}

  /// The cause of a refusal.
  public enum Fault {
    /// Some items are invalid, but the destination does not say which. The bisector splits the
    /// request.
    SOME_ITEMS,
    /// All items are invalid, so splitting would not help. The bisector reports all of them as
    /// refused.
    EVERY_ITEM,
    /// The request is too large. The bisector splits it, down to single items if necessary.
    SIZE,
    /// Either some items are forbidden, or the credentials lack a permission. To tell these cases
    /// apart, the bisector sends a request without items. If that request gets the same fault, the
    /// credentials are the cause, and the bisector throws an [IOException], so that Relais keeps
    /// all items and retries them later. Otherwise, the bisector splits the refused request.
    PERMISSION
  }

  /// An item that the destination has refused, with the reason.
  ///
  /// @param isEarly Whether the item was refused before the destination had stored any item of the
  ///   batch. The destination itself may have been at fault then, so a resumed search sends the
  ///   item again once another item has been stored.
  private record Refusal<T>(T item, String reason, boolean isEarly) {}

  /// The progress of the search for the invalid items of one batch. It is kept after a failed
  /// attempt to write the batch, so that the retry can resume the search.
  private static final class Search<T> {
    final Deque<List<T>> unsent = new ArrayDeque<>(); // halves of refused requests, to send next
    final List<Refusal<T>> refused = new ArrayList<>();
    Stored rejected = Stored.ALL;
    int refusalsInRow;
    boolean hasStored;
  }

  private final int partBytes;
  private final ToLongFunction<T> size;
  private final Function<T, Object> shape;
  private final Receipts<T> receipts = new Receipts<>(item -> item);
  private final Map<Long, Search<T>> searches = new HashMap<>(); // by Batch.stream()
  private Search<T> search = new Search<>(); // this and the next two fields: reset by write()
  private boolean hasBegun;
  private boolean isLoginChecked;

  /// Creates a bisector for any type of item. For points, use [#ofPoints].
  ///
  /// @param partBytes The approximate maximum size of a request, in bytes. A larger item is sent on
  ///   its own.
  /// @param size Estimates the size of an item, in bytes.
  /// @param shape Returns a grouping key that is equal for items that the destination will probably
  ///   treat alike, such as the items of one device. A refused request is split between these
  ///   groups first.
  public Bisector(int partBytes, ToLongFunction<T> size, Function<T, Object> shape) {
    this.partBytes = partBytes;
    this.size = size;
    this.shape = shape;
  }

  /// Creates a bisector for [#writePoints]. When it splits a refused request, it first separates
  /// points that differ in their tags, or in the names or types (string or number) of their fields.
  ///
  /// @param partBytes The approximate maximum size of a request in bytes, such as
  ///   [HttpSender#BODY_BYTES].
  public static Bisector<Point> ofPoints(int partBytes) {
    return new Bisector<>(partBytes, Bisector::size, Bisector::shape);
  }

  /// Implements [Sink#write] for a sink that writes points. It sends the points of a batch, and
  /// reports to `rejections` the points that the destination did not store.
  ///
  /// If the destination refuses a request ([Refused]), the bisector splits the request to find the
  /// invalid points, and reports each of them. If the destination accepts a request but rejects
  /// some of its points, only the number of those points is reported.
  ///
  /// @param bisector The sink's bisector, from [#ofPoints].
  /// @param batch The batch that was passed to the sink.
  /// @param attempt Sends one request.
  /// @param rejections The `rejections` argument of [Sink#write].
  /// @throws IOException If a request fails. Let it propagate, so that Relais retries the batch.
  /// @throws InterruptedException If the thread is interrupted.
  public static void writePoints(
      Bisector<Point> bisector, Batch batch, Attempt<Point> attempt, Sink.Rejections rejections)
      throws IOException, InterruptedException {
    Stored stored =
        bisector.write(
            batch.stream(), batch.nextOffset(), batch.points(), attempt, rejections::refuse);
    if (stored.rejected > 0) {
      rejections.add(stored.rejected, Toolkit.oneLine(stored.reason));
    }
  }

  /// Sends the items of a batch that no earlier attempt has stored, and isolates the items that the
  /// destination refuses. If other items were stored, refused items are sent again as described for
  /// [Receipts#write], in case the cause was fixed in the middle of the batch.
  ///
  /// @param stream The batch's [Batch#stream].
  /// @param nextOffset The batch's [Batch#nextOffset].
  /// @param items All items of the batch.
  /// @param attempt Sends one request.
  /// @param refused Receives each refused item with the reason, after all requests have completed.
  /// @return The sum of the `rejected` counts of all [Stored] responses for this batch, together
  ///   with the most recent reason. The sum includes earlier attempts that failed partway, but not
  ///   the items that are passed to `refused`.
  /// @throws IOException If a request fails. Let it propagate, so that Relais retries the batch.
  /// @throws InterruptedException If the thread is interrupted.
  public Stored write(
      long stream,
      long nextOffset,
      List<T> items,
      Attempt<T> attempt,
      BiConsumer<T, String> refused)
      throws IOException, InterruptedException {
    search = searches.computeIfAbsent(stream, unused -> new Search<>());
    hasBegun = false;
    isLoginChecked = false;
    receipts.write(stream, nextOffset, items, pendingItems -> send(pendingItems, attempt), refused);
    searches.remove(stream);
    return search.rejected;
  }

  /// Sends items on behalf of [Receipts#write], and reports the result for each item to `receipts`.
  /// Within one call of [#write], the first call of this method gets all items that are not stored
  /// yet. Later calls get refused items, which are sent again in case the cause has been fixed.
  private void send(List<T> items, Attempt<T> attempt) throws IOException, InterruptedException {
    boolean isResumed = !hasBegun && !(search.unsent.isEmpty() && search.refused.isEmpty());
    hasBegun = true;
    if (isResumed) {
      resume(items, attempt);
    } else {
      forgetRefusalsOf(items);
      sendInParts(items, attempt);
    }
    Set<T> requestedItems = search.refused.isEmpty() ? Set.of() : new HashSet<>(items);
    search.refused.stream()
        .filter(refusal -> requestedItems.contains(refusal.item))
        .forEach(refusal -> receipts.onRefused(refusal.item, refusal.reason));
  }

  private void forgetRefusalsOf(List<T> items) {
    if (!search.refused.isEmpty()) {
      Set<T> repeated = new HashSet<>(items);
      search.refused.removeIf(refusal -> repeated.contains(refusal.item));
    }
  }

  /// Continues the search for invalid items where a failed attempt to write the batch left off. The
  /// retried batch may contain different items, so items that are no longer in it are forgotten,
  /// and new items are sent as usual.
  private void resume(List<T> items, Attempt<T> attempt) throws IOException, InterruptedException {
    // A retried batch consists of equal but new objects. Replace the remembered items with the new
    // objects, because Sink.Rejections recognizes a refused point by its identity.
    Map<T, T> retried = new HashMap<>();
    items.forEach(item -> retried.putIfAbsent(item, item));
    UnaryOperator<T> current = item -> retried.getOrDefault(item, item);
    search.refused.removeIf(refusal -> !retried.containsKey(refusal.item));
    search.refused.replaceAll(
        refusal -> new Refusal<>(current.apply(refusal.item), refusal.reason, refusal.isEarly));
    for (List<T> half : search.unsent) {
      half.retainAll(retried.keySet());
      half.replaceAll(current);
    }
    search.unsent.removeIf(List::isEmpty);
    Set<T> known = new HashSet<>();
    search.refused.forEach(refusal -> known.add(refusal.item));
    search.unsent.forEach(known::addAll);

    sendHalves(attempt);
    sendInParts(items.stream().filter(item -> !known.contains(item)).toList(), attempt);
    if (search.hasStored) { // the destination works now, so retry the early refusals
      List<T> early = search.refused.stream().filter(Refusal::isEarly).map(Refusal::item).toList();
      forgetRefusalsOf(early);
      sendInParts(early, attempt);
    }
  }

  private void sendInParts(List<T> items, Attempt<T> attempt)
      throws IOException, InterruptedException {
    int from = 0;
    while (from < items.size()) {
      int below = from + 1;
      long bytes = size.applyAsLong(items.get(from));
      for (; below < items.size(); below++) {
        bytes += size.applyAsLong(items.get(below));
        if (bytes > partBytes) {
          break;
        }
      }
      List<T> part = items.subList(from, below);
      onOutcome(part, outcome(part, attempt));
      sendHalves(attempt);
      from = below;
    }
  }

  private void sendHalves(Attempt<T> attempt) throws IOException, InterruptedException {
    while (!search.unsent.isEmpty()) {
      Outcome outcome = outcome(search.unsent.getFirst(), attempt);
      onOutcome(search.unsent.removeFirst(), outcome);
    }
  }

  private Outcome outcome(List<T> items, Attempt<T> attempt)
      throws IOException, InterruptedException {
    Outcome outcome = attempt.send(items);
    if (!isLoginChecked && outcome instanceof Refused first && first.fault == Fault.PERMISSION) {
      if (attempt.send(List.of()) instanceof Refused empty && empty.fault == Fault.PERMISSION) {
        throw new IOException(empty.reason);
      }
      isLoginChecked = true;
    }
    return outcome;
  }

  private static long size(Point point) {
    long bytes = 90; // estimate for the timestamp, measurement name and punctuation
    for (var tag : point.tags().entrySet()) {
      bytes += tag.getKey().length() + tag.getValue().length() + 6;
    }
    for (Field field : point.fields()) {
      bytes += field.name().length() + (field.text() == null ? 24 : field.text().length() + 6);
    }
    return bytes;
  }

  private void onOutcome(List<T> items, Outcome outcome) {
    switch (outcome) {
      case Stored stored -> {
        search.refusalsInRow = 0;
        search.hasStored = true;
        items.forEach(receipts::onStored);
        if (stored.rejected > 0) {
          int rejected = Math.min(stored.rejected, items.size());
          search.rejected = search.rejected.plus(new Stored(rejected, stored.reason));
        }
      }
      case Refused(String reason, Fault fault) -> {
        List<List<T>> halves = fault == Fault.EVERY_ITEM ? List.of() : split(items, fault);
        halves.reversed().forEach(half -> search.unsent.addFirst(new ArrayList<>(half)));
        if (halves.isEmpty()) {
          items.forEach(item -> search.refused.add(new Refusal<>(item, reason, !search.hasStored)));
        }
      }
    }
  }

  /// Counts a refusal, and splits the refused items in two. If `shape` puts the items into several
  /// groups, each half gets whole groups. Otherwise, the list is split in the middle.
  ///
  /// @return The two halves, or an empty list if the items are not split any further.
  private List<List<T>> split(List<T> items, Fault fault) {
    search.refusalsInRow++;
    List<List<T>> groups =
        List.copyOf(
            items.stream()
                .collect(Collectors.groupingBy(shape, LinkedHashMap::new, Collectors.toList()))
                .values());
    if (groups.size() > 1) {
      return halves(groups).stream()
          .map(half -> half.stream().flatMap(List::stream).toList())
          .toList();
    }
    boolean isWorthIt = fault == Fault.SIZE || search.refusalsInRow < REFUSALS_MAX;
    return items.size() > 1 && isWorthIt ? halves(items) : List.of();
  }

  /// Returns a string made of the point's tags, and the names and types of its fields.
  private static String shape(Point point) {
    var shape = new StringBuilder().append(point.tags());
    point.fields().forEach(field -> shape.append(field.name()).append(field.text() == null));
    return shape.toString();
  }

  private static <T> List<List<T>> halves(List<T> all) {
    return List.of(all.subList(0, all.size() / 2), all.subList(all.size() / 2, all.size()));
  }
}
