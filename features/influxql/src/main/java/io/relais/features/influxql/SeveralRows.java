package io.relais.features.influxql;

import static java.util.Objects.requireNonNull;

import io.relais.rules.history.Aggregate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Orders the rows that `distinct()`, `top()` or `bottom()` has chosen for one `GROUP BY` group, as
/// InfluxDB does.
final class SeveralRows {
  private static final Comparator<Row> BY_TIME = Comparator.comparingLong(row -> row.timeNanos);
  private static final Comparator<Row> BY_VALUE =
      Comparator.comparing(row -> requireNonNull(row.value()), Reducer::compare);

  private SeveralRows() {}

  /// @param chosen the selected rows, with the timestamps of their points, in any order
  /// @param starts the start times of the `GROUP BY time()` buckets
  static List<Row> arrange(
      List<Row> chosen, Aggregate selector, long[] starts, boolean isDescending) {
    NavigableMap<Long, List<Row>> buckets = new TreeMap<>();
    for (Row row : chosen) {
      buckets
          .computeIfAbsent(
              starts[InputReader.bucketOf(row.timeNanos, starts)], unused -> new ArrayList<>())
          .add(row);
    }
    List<Row> rows = new ArrayList<>();
    (isDescending ? buckets.descendingMap() : buckets)
        .forEach(
            (start, inBucket) ->
                rows.addAll(
                    selector.kind() == Aggregate.Kind.DISTINCT
                        ? distinct(inBucket, start)
                        : extremes(inBucket, selector, isDescending)));
    return rows;
  }

  /// Orders the values by their first occurrence, and gives each row the start time of the bucket.
  private static List<Row> distinct(List<Row> rows, long startNanos) {
    return rows.stream()
        .sorted(BY_TIME.thenComparing(BY_VALUE))
        .map(row -> new Row(startNanos, row.values))
        .toList();
  }

  /// Returns the most extreme rows, sorted by time. Among rows with the same time, which a subquery
  /// can produce, the most extreme value comes first.
  private static List<Row> extremes(List<Row> rows, Aggregate selector, boolean isDescending) {
    Comparator<Row> byRank = selector.kind() == Aggregate.Kind.TOP ? BY_VALUE.reversed() : BY_VALUE;
    return rows.stream()
        .sorted(byRank.thenComparing(BY_TIME))
        .limit((long) selector.argument())
        .sorted(isDescending ? BY_TIME.reversed() : BY_TIME)
        .toList();
  }
}
