package io.relais.features.influxql;

import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Series;
import io.relais.rules.history.ValueType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The rows that subqueries have returned for one measurement. The columns of the subqueries become
/// the table's fields, and their `GROUP BY` tags become its tags.
///
/// Owner: the query thread.
final class SubqueryTable implements Measurement {
  /// A series that consists of all subquery results with the same tags.
  ///
  /// @param results one result per subquery
  private record ResultsWithTags(String key, SortedMap<String, String> tags, List<Result> results)
      implements Series {
    @Override
    public List<Value> latest() {
      throw new IllegalStateException("No query asks a subquery for its latest values");
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return this == other;
    }

    @Override
    public int hashCode() {
      return key.hashCode();
    }
  }

  /// @param indexes the index of each value in a row, by column name
  private record Result(Map<String, Integer> indexes, List<Row> rows) {}

  /// A row of a subquery's result, which the enclosing query treats as a point of a series.
  record Point(Series series, Map<String, Integer> indexes, Row row) {
    long timeNanos() {
      return row.timeNanos;
    }

    /// @return null if the row has no value of the field's type, or if the value is NaN
    @Nullable Object value(Column field) {
      Integer index = indexes.get(field.name());
      Object value = index == null ? null : row.values[index];
      if (value instanceof Boolean truth) {
        value = truth ? 1L : 0L;
      }
      boolean fits = value instanceof String == (field.kind() == Column.Kind.TEXT);
      return fits && !(value instanceof Double number && number.isNaN()) ? value : null;
    }
  }

  private final String name;
  private final NavigableMap<String, Series> series = new TreeMap<>();
  private final Map<String, Column> tags = new LinkedHashMap<>();

  /// The type of each column, or null for a column that has no value so far.
  private final Map<String, @Nullable ValueType> types = new LinkedHashMap<>();

  private final Map<String, Boolean> hasOnlyBooleans = new HashMap<>(); // by column

  SubqueryTable(String name) {
    this.name = name;
  }

  void add(ResultSeries result) {
    Map<String, Integer> indexes = new HashMap<>();
    for (int i = 0; i + 1 < result.columns().size(); i++) {
      String column = result.columns().get(i + 1); // column 0 is the time
      indexes.put(column, i);
      ValueType type = types.get(column);
      for (Row row : result.rows()) {
        type = widen(type, row.values[i]);
        if (row.values[i] != null) {
          hasOnlyBooleans.merge(column, row.values[i] instanceof Boolean, Boolean::logicalAnd);
        }
      }
      types.put(column, type);
    }
    SortedMap<String, String> values = new TreeMap<>(result.tags());
    values.keySet().forEach(key -> tags.putIfAbsent(key, new Column(0, Column.Kind.TAG, key, key)));
    values.values().removeIf(String::isEmpty);
    Series same =
        series.computeIfAbsent(
            Series.key(values), key -> new ResultsWithTags(key, values, new ArrayList<>()));
    ((ResultsWithTags) same).results.add(new Result(indexes, result.rows()));
  }

  /// Returns the type of a column after adding a value to it. Float takes precedence over integer,
  /// and integer over string, just as when a field has different types in different measurements.
  private static @Nullable ValueType widen(@Nullable ValueType type, @Nullable Object value) {
    if (value == null) {
      return type;
    }
    ValueType valueType =
        value instanceof String
            ? ValueType.STRING
            : value instanceof Long || value instanceof Boolean
                ? ValueType.INTEGER
                : ValueType.FLOAT;
    return type == null || valueType.compareTo(type) < 0 ? valueType : type;
  }

  static List<Point> pointsOf(Series series) {
    List<Point> points = new ArrayList<>();
    for (Result result : ((ResultsWithTags) series).results) {
      result.rows.forEach(row -> points.add(new Point(series, result.indexes, row)));
    }
    return points;
  }

  boolean isBoolean(String field) {
    return hasOnlyBooleans.getOrDefault(field, false);
  }

  ValueType typeOf(String field) {
    ValueType type = types.get(field);
    return type == null ? ValueType.FLOAT : type;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public NavigableMap<String, Series> series() {
    return series;
  }

  @Override
  public List<Column> columns(Column.Kind kind) {
    if (kind == Column.Kind.TAG) {
      return List.copyOf(tags.values());
    }
    return types.keySet().stream()
        .filter(field -> (typeOf(field) == ValueType.STRING) == (kind == Column.Kind.TEXT))
        .map(field -> new Column(0, kind, field, field))
        .toList();
  }
}
