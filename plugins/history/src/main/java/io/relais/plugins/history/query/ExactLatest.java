package io.relais.plugins.history.query;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.rules.history.Column;
import io.relais.rules.history.Series;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

/// Reads the points behind the latest values that memory holds only in part: long strings, and
/// integers that a double may have rounded. Most series have none, and need no statement.
///
/// Owner: one query.
final class ExactLatest {
  /// The approximate value at `index` of a series' `values`.
  private record Wanted(List<Series.Exact> values, int index, long timeNanos) {}

  private final StoredMeasurement measurement;
  private final Map<Column, Map<Integer, Wanted>> wanted = new HashMap<>(); // by series ID
  private final List<List<Series.Exact>> found = new ArrayList<>();
  private long charsLeft;

  ExactLatest(StoredMeasurement measurement, List<Series> series, long charsMax) {
    this.measurement = measurement;
    charsLeft = charsMax;
    for (Series member : series) {
      List<Series.Exact> values = new ArrayList<>();
      found.add(values);
      for (Series.Value value : member.latest()) {
        if (StoredSeries.mayBeApproximate(value)
            && (value.text() != null || measurement.hasExactIntegers(value.column()))) {
          wanted
              .computeIfAbsent(value.column(), unused -> new HashMap<>())
              .put(
                  ((StoredSeries) member).id, new Wanted(values, values.size(), value.timeNanos()));
        }
        values.add(Series.Exact.of(value));
      }
    }
  }

  boolean isEmpty() {
    return wanted.isEmpty();
  }

  /// @return false if the strings have too many characters
  boolean read(Database database) throws SQLException {
    for (Map.Entry<Column, Map<Integer, Wanted>> field : wanted.entrySet()) {
      if (charsLeft >= 0) {
        read(database, field.getKey(), field.getValue());
      }
    }
    return charsLeft >= 0;
  }

  private void read(Database database, Column field, Map<Integer, Wanted> byId)
      throws SQLException {
    boolean isText = field.kind() == Column.Kind.TEXT;
    LongSummaryStatistics times =
        byId.values().stream().mapToLong(Wanted::timeNanos).summaryStatistics();
    // DuckDB holds the whole result in memory, so it ends with the first row beyond the limit.
    database.each(
        """
        SELECT series, v FROM (
          SELECT series, %s AS v FROM %s SEMI JOIN (VALUES %s) w(id, nanos) ON series = id AND epoch_ns(time) = nanos
          WHERE time BETWEEN make_timestamp_ns(%s) AND make_timestamp_ns(%s) AND v IS NOT NULL)
        QUALIFY sum(length(v)) OVER (ROWS UNBOUNDED PRECEDING) - length(v) <= %s
        """
            .formatted(
                isText ? Columns.sql(field) : "exact",
                isText
                    ? measurement.points(List.of(field))
                    : measurement.pointsWithExactIntegers(field, null),
                byId.entrySet().stream()
                    .map(point -> "(%s, %s)".formatted(point.getKey(), point.getValue().timeNanos))
                    .collect(joining(",")),
                times.getMin(),
                times.getMax(),
                charsLeft),
        row -> {
          String value = row.getString(2);
          charsLeft -= value.length();
          Wanted point = requireNonNull(byId.get(row.getInt(1)));
          point.values.set(
              point.index,
              new Series.Exact(
                  field.name(), point.timeNanos, isText ? value : Long.valueOf(value)));
        });
  }

  /// Returns the values of each series. A number that remains only in a summary is a double.
  List<List<Series.Exact>> found() {
    return found;
  }
}
