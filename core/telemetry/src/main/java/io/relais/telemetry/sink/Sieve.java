package io.relais.telemetry.sink;

import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.Sink;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// Writes batches in parts. If the destination refuses a part, the sieve halves it until it has
/// found the bad items.
///
/// Owner: the thread of its sink. Limits: after 64 refusals in a row, it no longer halves a part
/// whose items all have the same shape. So a device that sends only bad points costs few requests,
/// and takes no points of other devices with it.
public final class Sieve<T> {
  private static final int REFUSALS_MAX = 64;
  private static final int REASON_CHARS_MAX = 300;

  /// Sends items to a destination.
  public interface Attempt<T> {
    Outcome send(List<T> items) throws IOException, InterruptedException;
  }

  /// What a destination did with the items of an attempt.
  public sealed interface Outcome {}

  /// @param rejected the number of points that it did not store, or only in part
  public record Stored(int rejected, String reason) implements Outcome {
    public static final Stored ALL = new Stored(0, "");
  }

  /// It does not say which items are at fault.
  public record Refused(String reason, boolean tooLarge) implements Outcome {}

  /// It says that every item is at fault.
  public record RefusedEach(String reason) implements Outcome {}

  private final int partBytes;
  private final ToLongFunction<T> size;
  private final Function<T, Object> shape;
  private final Receipts<T> receipts = new Receipts<>(item -> item);
  private int refusals; // in a row
  private Stored incomplete = Stored.ALL;

  /// @param partBytes the approximate size of a part
  /// @param shape is equal for items that will probably get the same answer
  public Sieve(int partBytes, ToLongFunction<T> size, Function<T, Object> shape) {
    this.partBytes = partBytes;
    this.size = size;
    this.shape = shape;
  }

  public static Sieve<Point> ofPoints(int partBytes) {
    return new Sieve<>(partBytes, Sieve::size, Sieve::shape);
  }

  /// Writes the points of a batch.
  public static void write(
      Sieve<Point> sieve, Batch batch, Attempt<Point> attempt, Sink.Rejections rejections)
      throws IOException, InterruptedException {
    sieve.write(batch.stream(), batch.nextOffset(), batch.points(), attempt, rejections::refuse);
    if (sieve.incomplete.rejected > 0) {
      rejections.add(sieve.incomplete.rejected, oneLine(sieve.incomplete.reason));
    }
  }

  /// See [Receipts#write].
  public void write(
      long stream,
      long nextOffset,
      List<T> items,
      Attempt<T> attempt,
      BiConsumer<T, String> refused)
      throws IOException, InterruptedException {
    refusals = 0;
    incomplete = Stored.ALL;
    receipts.write(stream, nextOffset, items, some -> sendInParts(some, attempt), refused);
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
      sift(items.subList(from, below), attempt);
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

  private void sift(List<T> items, Attempt<T> attempt) throws IOException, InterruptedException {
    switch (attempt.send(items)) {
      case Stored stored -> {
        refusals = 0;
        items.forEach(receipts::onStored);
        if (stored.rejected > 0) {
          incomplete =
              new Stored(
                  incomplete.rejected + Math.min(stored.rejected, items.size()), stored.reason);
        }
      }
      case RefusedEach(String reason) -> items.forEach(one -> receipts.onRefused(one, reason));
      case Refused refused -> {
        refusals++;
        List<List<T>> groups =
            List.copyOf(
                items.stream()
                    .collect(Collectors.groupingBy(shape, LinkedHashMap::new, Collectors.toList()))
                    .values());
        if (groups.size() > 1) {
          for (List<List<T>> half : halves(groups)) {
            sift(half.stream().flatMap(List::stream).toList(), attempt);
          }
        } else if (items.size() > 1 && (refused.tooLarge || refusals < REFUSALS_MAX)) {
          for (List<T> half : halves(items)) {
            sift(half, attempt);
          }
        } else {
          items.forEach(one -> receipts.onRefused(one, refused.reason));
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

  /// Makes a text from outside fit for a log.
  public static String oneLine(String text) {
    String cut =
        text.length() > REASON_CHARS_MAX ? text.substring(0, REASON_CHARS_MAX) + "..." : text;
    return cut.replaceAll("[\\p{Cc}\\p{Cs} ]+", " ").strip();
  }
}
