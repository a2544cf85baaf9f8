package io.relais.spi.toolkit;

import static java.util.Objects.requireNonNullElse;

import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.Sink;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// Writes batches in parts. If the destination refuses a part, the bisector halves it until it has
/// found the bad items.
///
/// Owner: the thread of its sink. Limits: after 64 refusals in a row, it no longer halves a part
/// whose items all have the same shape. So a device that sends only bad points costs few requests,
/// and takes no points of other devices with it.
public final class Bisector<T> {
  private static final int REFUSALS_MAX = 64;

  /// Sends items to a destination.
  public interface Attempt<T> {
    /// @throws IOException if another attempt may succeed
    Outcome send(List<T> items) throws IOException, InterruptedException;
  }

  /// What a destination did with the items of an attempt.
  public sealed interface Outcome {}

  /// @param rejected the number of items that it did not store, or only in part
  public record Stored(int rejected, String reason) implements Outcome {
    public static final Stored ALL = new Stored(0, "");

    private Stored plus(Stored later) {
      return new Stored(rejected + later.rejected, later.reason);
    }
  }

  /// It will not take these items together.
  public record Refused(String reason, Fault fault) implements Outcome {}

  /// What a refusal is about.
  public enum Fault {
    /// The destination does not say which.
    SOME_ITEMS,
    /// So halving would not help.
    EVERY_ITEM,
    /// The request is too large.
    SIZE
  }

  private final int partBytes;
  private final ToLongFunction<T> size;
  private final Function<T, Object> shape;
  private final Receipts<T> receipts = new Receipts<>(item -> item);
  private final Map<Long, Stored> unreported = new HashMap<>(); // by stream
  private int refusals; // in a row
  private long stream; // of the current batch

  /// @param partBytes the approximate size of a part
  /// @param shape is equal for items that will probably get the same answer
  public Bisector(int partBytes, ToLongFunction<T> size, Function<T, Object> shape) {
    this.partBytes = partBytes;
    this.size = size;
    this.shape = shape;
  }

  /// For [#writePoints].
  public static Bisector<Point> ofPoints(int partBytes) {
    return new Bisector<>(partBytes, Bisector::size, Bisector::shape);
  }

  /// Does [Sink#write] with the points of a batch.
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

  /// See [Receipts#write]. An item must be equal at each attempt.
  ///
  /// @return the sum of all [Stored], also from attempts that failed halfway
  public Stored write(
      long stream,
      long nextOffset,
      List<T> items,
      Attempt<T> attempt,
      BiConsumer<T, String> refused)
      throws IOException, InterruptedException {
    refusals = 0;
    this.stream = stream;
    receipts.write(stream, nextOffset, items, some -> sendInParts(some, attempt), refused);
    return requireNonNullElse(unreported.remove(stream), Stored.ALL);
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
      bisect(items.subList(from, below), attempt);
      from = below;
    }
  }

  private static long size(Point point) {
    long bytes = 90; // the time, the measurement and punctuation
    for (var tag : point.tags().entrySet()) {
      bytes += tag.getKey().length() + tag.getValue().length() + 6;
    }
    for (Field field : point.fields()) {
      bytes += field.name().length() + (field.text() == null ? 24 : field.text().length() + 6);
    }
    return bytes;
  }

  private void bisect(List<T> items, Attempt<T> attempt) throws IOException, InterruptedException {
    switch (attempt.send(items)) {
      case Stored stored -> {
        refusals = 0;
        items.forEach(receipts::onStored);
        if (stored.rejected > 0) {
          var counted = new Stored(Math.min(stored.rejected, items.size()), stored.reason);
          unreported.merge(stream, counted, Stored::plus);
        }
      }
      case Refused(String reason, Fault fault) when fault == Fault.EVERY_ITEM ->
          items.forEach(item -> receipts.onRefused(item, reason));
      case Refused refused -> {
        refusals++;
        List<List<T>> groups =
            List.copyOf(
                items.stream()
                    .collect(Collectors.groupingBy(shape, LinkedHashMap::new, Collectors.toList()))
                    .values());
        if (groups.size() > 1) {
          for (List<List<T>> half : halves(groups)) {
            bisect(half.stream().flatMap(List::stream).toList(), attempt);
          }
        } else if (items.size() > 1 && (refused.fault == Fault.SIZE || refusals < REFUSALS_MAX)) {
          for (List<T> half : halves(items)) {
            bisect(half, attempt);
          }
        } else {
          items.forEach(item -> receipts.onRefused(item, refused.reason));
        }
      }
    }
  }

  /// The tags, and the names and types of the fields.
  private static String shape(Point point) {
    var shape = new StringBuilder().append(point.tags());
    point.fields().forEach(field -> shape.append(field.name()).append(field.text() == null));
    return shape.toString();
  }

  private static <T> List<List<T>> halves(List<T> all) {
    return List.of(all.subList(0, all.size() / 2), all.subList(all.size() / 2, all.size()));
  }
}
