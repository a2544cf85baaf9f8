package io.relais.plugins.history;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/// The time ranges of a measurement in which its [SummaryCache] is up to date.
///
/// Owner: the thread that has read it.
final class Spans {
  /// The bucket size of a span that has too few points for summaries.
  static final long NO_SUMMARIES = 0;

  private record Span(long from, long below, long bucketMillis) {}

  private final TreeMap<Long, Span> byStart = new TreeMap<>();

  static Spans read(Database database, int measurement) throws SQLException {
    var spans = new Spans();
    database.each(
        "SELECT from_millis, below_millis, bucket_millis FROM relais.spans WHERE measurement = ?",
        row -> spans.put(row.getLong(1), row.getLong(2), row.getLong(3)),
        measurement);
    return spans;
  }

  void write(Database database, int measurement) throws SQLException {
    database.run("DELETE FROM relais.spans WHERE measurement = ?", measurement);
    try (var to = database.appender("spans")) {
      for (Span span : byStart.values()) {
        to.beginRow().append(measurement).append(span.from).append(span.below);
        to.append(span.bucketMillis).endRow();
      }
      to.flush();
    }
  }

  private void put(long from, long below, long bucketMillis) {
    if (from < below) {
      byStart.put(from, new Span(from, below, bucketMillis));
    }
  }

  /// @param range must lie within a [gap][#firstGap]
  void add(TimeRange range, long bucketMillis) {
    long from = range.from();
    long below = range.below();
    Map.Entry<Long, Span> before = byStart.lowerEntry(from);
    if (before != null
        && before.getValue().below == from
        && before.getValue().bucketMillis == bucketMillis) {
      from = before.getKey();
    }
    Span after = byStart.get(below);
    if (after != null && after.bucketMillis == bucketMillis) {
      byStart.remove(below);
      below = after.below;
    }
    put(from, below, bucketMillis);
  }

  /// Adds a gap without points, for which any bucket size is right.
  void addEmpty(TimeRange gap) {
    Span after = byStart.get(gap.below());
    add(gap, after == null ? NO_SUMMARIES : after.bucketMillis);
  }

  /// Removes the bucket that contains a time, or a whole hour where there are no summaries.
  ///
  /// @return whether a span had this time
  boolean removeBucketAt(long millis) {
    Map.Entry<Long, Span> floor = byStart.floorEntry(millis);
    if (floor == null || floor.getValue().below <= millis) {
      return false;
    }
    Span span = floor.getValue();
    long size = span.bucketMillis == NO_SUMMARIES ? TimeRange.HOUR : span.bucketMillis;
    byStart.remove(span.from);
    put(span.from, TimeRange.floor(millis, size), span.bucketMillis);
    put(TimeRange.floor(millis, size) + size, span.below, span.bucketMillis);
    return true;
  }

  /// Removes the bucket whose summaries can have values from both sides of a time.
  ///
  /// @return whether there was one
  boolean removeBucketAcross(long millis) {
    Map.Entry<Long, Span> before = byStart.lowerEntry(millis);
    return before != null
        && before.getValue().bucketMillis != NO_SUMMARIES
        && millis % before.getValue().bucketMillis != 0
        && removeBucketAt(millis);
  }

  /// The first range at or after a time that no span covers. The last one has no end.
  TimeRange firstGap(long millis) {
    long from = millis;
    for (Span span : from(millis)) {
      if (span.from > from) {
        return new TimeRange(from, span.from);
      }
      from = Math.max(from, span.below);
    }
    return new TimeRange(from, TimeRange.ALL.below());
  }

  /// The parts of a range that whole summaries cover, in order.
  ///
  /// @param fits says whether summaries with a bucket size are of use
  List<TimeRange> summarized(TimeRange range, LongPredicate fits) {
    List<TimeRange> parts = new ArrayList<>();
    for (Span span : from(range.from())) {
      long size = span.bucketMillis;
      if (size != NO_SUMMARIES && fits.test(size)) {
        var part =
            new TimeRange(
                span.from >= range.from() ? span.from : TimeRange.ceil(range.from(), size),
                span.below <= range.below() ? span.below : TimeRange.floor(range.below(), size));
        if (!part.isEmpty()) {
          parts.add(part);
        }
      }
    }
    return parts;
  }

  private Collection<Span> from(long millis) {
    Long start = byStart.floorKey(millis);
    return byStart.tailMap(start == null ? millis : start).values();
  }
}
