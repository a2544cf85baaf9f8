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

/// The time ranges of a measurement in which its [SummaryCache] is up to date.
///
/// Owner: the thread that has read it.
public final class Spans {
  /// Which summaries a span has.
  ///
  /// @param millis the size of their buckets; 0: it has too few points for summaries
  /// @param withHours whether it has a second set with buckets of an hour, for long steps
  record Buckets(long millis, boolean withHours) {
    static final Buckets NONE = new Buckets(0, false);

    /// No summary has values from both sides of a multiple of this.
    private long largestMillis() {
      return withHours || millis == 0 ? TimeRange.HOUR : millis;
    }
  }

  /// A range in which a query can read summaries.
  ///
  /// @param isOfHours whether these are the second set of their span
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

  /// Adds a gap without points, for which any bucket size is right.
  void addEmpty(TimeRange gap) {
    Span after = byStart.get(gap.below());
    add(gap, after == null ? Buckets.NONE : after.buckets);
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
    long size = span.buckets.largestMillis();
    byStart.remove(span.from);
    put(span.from, TimeRange.floor(millis, size), span.buckets);
    put(TimeRange.floor(millis, size) + size, span.below, span.buckets);
    return true;
  }

  /// Removes the bucket whose summaries can have values from both sides of a time.
  ///
  /// @return whether there was one
  boolean removeBucketAcross(long millis) {
    Map.Entry<Long, Span> before = byStart.lowerEntry(millis);
    return before != null
        && !before.getValue().buckets.equals(Buckets.NONE)
        && millis % before.getValue().buckets.largestMillis() != 0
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
