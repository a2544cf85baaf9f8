package io.relais.telemetry.sink;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.Sink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Writes one batch in parts. If the destination refuses a part, the sieve halves it until it has
/// found the bad points.
///
/// Owner: the thread of its sink. Limits: after 64 refusals in a row, it no longer halves a part
/// whose points all have the same tags and fields. So a device that sends only bad points costs few
/// requests, and takes no points of other devices with it.
public final class Sieve {
  private static final int REFUSALS_MAX = 64;
  private static final int REASON_CHARS_MAX = 300;

  /// Sends points to a destination.
  public interface Attempt {
    Outcome send(List<Point> points) throws IOException, InterruptedException;
  }

  /// What a destination did with the points of an attempt.
  public sealed interface Outcome {}

  /// @param rejected the number of points that it did not store, or only in part
  public record Stored(int rejected, String reason) implements Outcome {
    public static final Stored ALL = new Stored(0, "");
  }

  /// It does not say which points are at fault.
  public record Refused(String reason, boolean tooLarge) implements Outcome {}

  private final Attempt attempt;
  private int refusals; // in a row
  private int rejected;
  private String reason = "";

  private Sieve(Attempt attempt) {
    this.attempt = attempt;
  }

  /// Reports rejections only at the end, because a batch that fails halfway comes again.
  ///
  /// @param partBytes the approximate size of a part
  public static void write(
      List<Point> points, int partBytes, Attempt attempt, Sink.Rejections rejections)
      throws IOException, InterruptedException {
    Sieve sieve = new Sieve(attempt);
    int from = 0;
    while (from < points.size()) {
      int below = from + 1;
      long bytes = size(points.get(from));
      for (; below < points.size(); below++) {
        bytes += size(points.get(below));
        if (bytes > partBytes) {
          break;
        }
      }
      sieve.sift(points.subList(from, below));
      from = below;
    }
    if (sieve.rejected > 0) {
      rejections.add(sieve.rejected, oneLine(sieve.reason));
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

  private void sift(List<Point> points) throws IOException, InterruptedException {
    switch (attempt.send(points)) {
      case Stored stored -> {
        refusals = 0;
        reject(Math.min(stored.rejected(), points.size()), stored.reason());
      }
      case Refused refused -> {
        refusals++;
        List<List<Point>> groups = groups(points);
        if (groups.size() > 1) {
          for (List<List<Point>> half : halves(groups)) {
            sift(half.stream().flatMap(List::stream).toList());
          }
        } else if (points.size() > 1 && (refused.tooLarge() || refusals < REFUSALS_MAX)) {
          for (List<Point> half : halves(points)) {
            sift(half);
          }
        } else {
          reject(points.size(), refused.reason());
        }
      }
    }
  }

  /// Groups the points by their tags, and by the names and types of their fields.
  private static List<List<Point>> groups(List<Point> points) {
    Map<String, List<Point>> groups = new LinkedHashMap<>();
    for (Point point : points) {
      var shape = new StringBuilder().append(point.tags());
      point.fields().forEach(field -> shape.append(field.name()).append(field.text() == null));
      groups.computeIfAbsent(shape.toString(), _ -> new ArrayList<>()).add(point);
    }
    return List.copyOf(groups.values());
  }

  private static <T> List<List<T>> halves(List<T> all) {
    return List.of(all.subList(0, all.size() / 2), all.subList(all.size() / 2, all.size()));
  }

  private void reject(int points, String why) {
    if (points > 0) {
      rejected += points;
      reason = why;
    }
  }

  /// Makes a text from outside fit for a log.
  public static String oneLine(String text) {
    String cut =
        text.length() > REASON_CHARS_MAX ? text.substring(0, REASON_CHARS_MAX) + "..." : text;
    return cut.replaceAll("[\\p{Cc}\\p{Cs} ]+", " ").strip();
  }
}
