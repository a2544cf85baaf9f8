package io.relais.plugins.history.query;

import io.relais.rules.history.Aggregate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Builds the SQL that aggregates one field for each `GROUP BY` group of series and each time
/// bucket.
final class AggregateSql {
  private AggregateSql() {}

  /// Whether an aggregate can be computed from summaries (precomputed totals per time bucket),
  /// without reading the raw points.
  static boolean isInSummaries(Aggregate aggregate) {
    return switch (aggregate.kind()) {
      case COUNT, SUM, MEAN, MIN, MAX, FIRST, LAST, SPREAD -> true;
      case MEDIAN, STDDEV, PERCENTILE, MODE, INTEGRAL, COUNT_DISTINCT, DISTINCT, TOP, BOTTOM ->
          false;
    };
  }

  /// @param value the expression for the field. It may be NULL in some points only if the aggregate
  ///   [#isInSummaries]
  /// @param isOneSeries whether all values of each result row come from the same series
  static String ofPoints(Aggregate aggregate, String value, boolean isOneSeries) {
    return switch (aggregate.kind()) {
      case COUNT -> "nullif(count(%s), 0)".formatted(value);
      case COUNT_DISTINCT -> "count(DISTINCT %s)".formatted(value);
      case SUM -> "sum(%s)".formatted(value);
      case MEAN -> "avg(%s::DOUBLE)".formatted(value);
      case MEDIAN -> "median(%s::DOUBLE)".formatted(value);
      case MIN -> "min(%s)".formatted(value);
      case MAX -> "max(%s)".formatted(value);
      case FIRST -> valueAtMaximum(value, "-epoch_ns(time)", isOneSeries);
      case LAST -> valueAtMaximum(value, "time", isOneSeries);
      case SPREAD -> "max(%1$s) - min(%1$s)".formatted(value);
      case STDDEV -> "coalesce(stddev_samp(%s), 'NaN'::DOUBLE)".formatted(value);
      case PERCENTILE ->
          "list_sort(list(%s))[floor(count(*) * '%s'::DOUBLE / 100 + 0.5)::BIGINT]"
              .formatted(value, aggregate.argument());
      case MODE ->
          "if(count(DISTINCT %1$s) = count(*), min(%1$s), mode(%1$s ORDER BY time, %1$s))"
              .formatted(value);
      case INTEGRAL, DISTINCT, TOP, BOTTOM ->
          throw new IllegalStateException(aggregate + " is not an aggregate of SQL");
    };
  }

  /// Returns the SQL that computes an aggregate from summaries (precomputed totals per time
  /// bucket), as returned by [Readings#totalsWithFirst]. [#ofPoints] does the same for raw points.
  static String ofSummaries(Aggregate aggregate, boolean isOneSeries) {
    return switch (aggregate.kind()) {
      case COUNT -> "sum(n)::BIGINT";
      case SUM -> "sum(total)";
      case MEAN -> "sum(total) / sum(n)";
      case MIN -> "min(low)";
      case MAX -> "max(high)";
      case FIRST -> valueAtMaximum("oldest", "-epoch_ns(since)", isOneSeries);
      case LAST -> valueAtMaximum("newest", "time", isOneSeries);
      case SPREAD -> "max(high) - min(low)";
      case MEDIAN, STDDEV, PERCENTILE, MODE, INTEGRAL, COUNT_DISTINCT, DISTINCT, TOP, BOTTOM ->
          throw new IllegalStateException("Summaries do not contain " + aggregate);
    };
  }

  /// Returns SQL for the value at the largest key. Ties are broken only when there are several
  /// series, because tie-breaking is several times slower and ties within one series are rare.
  private static String valueAtMaximum(String value, String key, boolean isOneSeries) {
    return (isOneSeries
            ? "arg_max(%s, %s)"
            : "(max({k: %2$s, v: %1$s}) FILTER (%1$s IS NOT NULL)).v")
        .formatted(value, key);
  }

  /// Returns the columns with the time and value that a selector, such as `min()` or `first()`,
  /// picks from one summary (a precomputed row for many points). A summary does not store the times
  /// of its minimum and maximum, so for those, the time of its last value is used.
  static String pointOfSummary(Aggregate selector) {
    return switch (selector.kind()) {
      case MIN -> "time, low";
      case MAX -> "time, high";
      case FIRST -> "since, oldest";
      case LAST -> "time, newest";
      case COUNT,
          SUM,
          MEAN,
          MEDIAN,
          SPREAD,
          STDDEV,
          PERCENTILE,
          MODE,
          INTEGRAL,
          COUNT_DISTINCT,
          DISTINCT,
          TOP,
          BOTTOM ->
          throw new IllegalStateException("Summaries have no point for " + selector);
    };
  }

  /// Whether aggregates that were precomputed for intervals of `summaryMillis` are usable: each
  /// interval must lie entirely within one of the query's time buckets, which begin at `starts`.
  static boolean fitsBuckets(long[] starts, long summaryMillis) {
    long nanos = TimeUnit.MILLISECONDS.toNanos(summaryMillis);
    return Arrays.stream(starts, 1, starts.length).allMatch(start -> start % nanos == 0);
  }

  /// Returns an SQL expression for the index of the bucket that contains `time`. Buckets have equal
  /// lengths except where a time zone changes its offset. So the expression needs only a few cases,
  /// each of which divides the time by one bucket length.
  ///
  /// @param toNanos the latest value of `time`
  static String bucketIndex(long[] starts, long toNanos) {
    List<Integer> runs =
        new ArrayList<>(List.of(0)); // the first bucket of each run of equal lengths
    for (int i = 1; i < starts.length; i++) {
      long before = starts[i] - starts[i - 1];
      if (i == starts.length - 1
          ? toNanos - before >= starts[i]
          : starts[i + 1] - starts[i] != before) {
        runs.add(i);
      }
    }
    return bucketIndex(starts, runs);
  }

  private static String bucketIndex(long[] starts, List<Integer> runs) {
    if (runs.size() == 1) {
      int first = runs.getFirst();
      return first == starts.length - 1
          ? Integer.toString(first)
          : "(epoch_ns(time) - %s) // %s%s"
              .formatted(
                  starts[first],
                  starts[first + 1] - starts[first],
                  first == 0 ? "" : " + " + first);
    }
    int middle = runs.size() / 2;
    return "CASE WHEN time < make_timestamp_ns(%s) THEN %s ELSE %s END"
        .formatted(
            starts[runs.get(middle)],
            bucketIndex(starts, runs.subList(0, middle)),
            bucketIndex(starts, runs.subList(middle, runs.size())));
  }
}
