package io.relais.plugins.history.summary;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/// The time ranges (spans) of a measurement in which its [SummaryCache] is up to date.
///
/// Owner: the thread that loaded it.
public final class Spans {
  /// Describes the summaries of a span.
  ///
  /// @param millis the bucket size, or 0 if the span has too few points for summaries
  /// @param withHours whether the span has a second set of summaries with one-hour buckets, for
  ///   queries with long steps
  record Buckets(long millis, boolean withHours) {
    static final Buckets NONE = new Buckets(0, false);

    /// Returns the largest bucket size. No summary crosses a multiple of this size.
    private long largestMillis() {
      return withHours || millis == 0 ? TimeRange.HOUR : millis;
    }
  }

  /// A range in which a query can read summaries.
  ///
  /// @param isOfHours whether to read the span's second set of summaries, with one-hour buckets
  public record Part(TimeRange range, boolean isOfHours) {}

  private record Span(long from, long below, Buckets buckets) {}

  private final TreeMap<Long, Span> byStart = new TreeMap<>();

  public static Spans read(Database database, int measurement) throws SQLException {
    var spans = new Spans();
    database.each(
        "SELECT from_millis, below_millis, bucket_millis, with_hours FROM relais.spans WHERE measurement = "
            + measurement,
        row ->
            spans.put(
                row.getLong(1), row.getLong(2), new Buckets(row.getLong(3), row.getBoolean(4))));
    return spans;
  }

  public void write(Database database, int measurement) throws SQLException {
    database.run("DELETE FROM relais.spans WHERE measurement = ?", measurement);
    try (var to = database.appender("spans")) {
      for (Span span : byStart.values()) {
        to.beginRow().append(measurement).append(span.from).append(span.below);
        to.append(span.buckets.millis).append(span.buckets.withHours).endRow();
      }
      to.flush();
    }
  }

  private void put(long from, long below, Buckets buckets) {
    if (from < below) {
      byStart.put(from, new Span(from, below, buckets));
    }
  }

  /// @param range must lie within a [gap][#firstGap]
  void add(TimeRange range, Buckets buckets) {
    long from = range.from();
    long below = range.below();
    Map.Entry<Long, Span> before = byStart.lowerEntry(from);
    if (before != null
        && before.getValue().below == from
        && before.getValue().buckets.equals(buckets)) {
      from = before.getKey();
    }
    Span after = byStart.get(below);
    if (after != null && after.buckets.equals(buckets)) {
      byStart.remove(below);
      below = after.below;
    }
    put(from, below, buckets);
  }

  /// Adds a span for a time range that has no points. Any bucket size is valid there, so it takes
  /// the size of the span that directly follows, and the two spans merge.
  void addEmpty(TimeRange gap) {
    Span after = byStart.get(gap.below());
    add(gap, after == null ? Buckets.NONE : after.buckets);
  }

  /// Invalidates the bucket that contains the given time, or the whole hour if the span has no
  /// summaries.
  ///
  /// @return whether a span contained the time
  boolean removeBucketAt(long millis) {
    Map.Entry<Long, Span> floor = byStart.floorEntry(millis);
    if (floor == null || floor.getValue().below <= millis) {
      return false;
    }
    Span span = floor.getValue();
    long size = span.buckets.largestMillis();
    byStart.remove(span.from);
    put(span.from, TimeRange.floor(millis, size), span.buckets);
    put(TimeRange.floor(millis, size) + size, span.below, span.buckets);
    return true;
  }

  /// Invalidates the bucket whose summaries may contain values from both before and after the given
  /// time.
  ///
  /// @return whether there was such a bucket
  boolean removeBucketAcross(long millis) {
    Map.Entry<Long, Span> before = byStart.lowerEntry(millis);
    return before != null
        && !before.getValue().buckets.equals(Buckets.NONE)
        && millis % before.getValue().buckets.largestMillis() != 0
        && removeBucketAt(millis);
  }

  /// Returns the first range at or after the given time that no span covers. The last gap is
  /// unbounded.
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

  /// Returns the parts of a range that are covered by complete summaries, in order.
  ///
  /// @param fits tests whether summaries with the given bucket size are usable
  public List<Part> summarized(TimeRange range, LongPredicate fits) {
    List<Part> parts = new ArrayList<>();
    for (Span span : from(range.from())) {
      boolean isOfHours = span.buckets.withHours && fits.test(TimeRange.HOUR);
      long size = isOfHours ? TimeRange.HOUR : span.buckets.millis;
      if (size > 0 && fits.test(size)) {
        var part =
            new TimeRange(
                span.from >= range.from() ? span.from : TimeRange.ceil(range.from(), size),
                span.below <= range.below() ? span.below : TimeRange.floor(range.below(), size));
        if (!part.isEmpty()) {
          parts.add(new Part(part, isOfHours));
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
