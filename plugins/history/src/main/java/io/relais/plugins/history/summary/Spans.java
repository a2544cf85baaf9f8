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

/// The time ranges (spans) in which a measurement's precomputed aggregates in the [SummaryCache]
/// are up to date.
///
/// Owner: the thread that loaded it.
public final class Spans {
  /// The time buckets for which aggregates were precomputed in one time range.
  ///
  /// @param millis the bucket size, or 0 if the range has too few points to be worth aggregating
  /// @param withHours whether the range also has one-hour aggregates, for queries that group by
  ///   long intervals
  record Buckets(long millis, boolean withHours) {
    static final Buckets NONE = new Buckets(0, false);

    /// Returns the largest bucket size. No precomputed aggregate extends across a multiple of this
    /// size.
    private long largestMillis() {
      return withHours || millis == 0 ? TimeRange.HOUR : millis;
    }
  }

  /// A time range in which a query can read precomputed aggregates instead of raw points.
  ///
  /// @param isOfHours whether to read the additional one-hour aggregates instead of the finer ones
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

  boolean hasBuckets() {
    return byStart.values().stream().anyMatch(span -> span.buckets.millis > 0);
  }

  private void put(long from, long below, Buckets buckets) {
    if (from < below) {
      byStart.put(from, new Span(from, below, buckets));
    }
  }

  /// Marks the precomputed aggregates in a time range as up to date.
  ///
  /// @param range must not overlap a range that is already marked; see [#firstGap]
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

  /// Marks a time range that has no points as up to date. Any bucket size is valid there, so it
  /// takes the size of the marked range that directly follows, and the two ranges merge.
  void addEmpty(TimeRange gap) {
    Span after = byStart.get(gap.below());
    add(gap, after == null ? Buckets.NONE : after.buckets);
  }

  /// Marks the precomputed aggregates of the time bucket that contains the given time as outdated.
  /// Where there are no aggregates, the whole hour is marked.
  ///
  /// @return whether that time was marked as up to date before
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

  /// Marks a time bucket as outdated if its precomputed aggregates may contain values from both
  /// before and after the given time.
  ///
  /// @return whether there was such a bucket
  boolean removeBucketAcross(long millis) {
    Map.Entry<Long, Span> before = byStart.lowerEntry(millis);
    return before != null
        && !before.getValue().buckets.equals(Buckets.NONE)
        && millis % before.getValue().buckets.largestMillis() != 0
        && removeBucketAt(millis);
  }

  /// Returns the first range at or after the given time whose precomputed aggregates are missing or
  /// outdated. The last such range is unbounded.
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

  /// Returns the parts of a range that are covered by complete, up-to-date precomputed aggregates,
  /// in order.
  ///
  /// @param fits tests whether the query can use aggregates with the given bucket size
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
