package io.relais.plugins.history.query;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.DatabaseMeasurement;
import io.relais.plugins.history.table.NumberType;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.rules.history.Column;
import io.relais.rules.history.PointFilter;
import io.relais.rules.history.Scan;
import io.relais.rules.history.Series;
import io.relais.rules.history.ValueType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Translates a [Scan] to the parts of one SQL statement. The SQL text contains only numbers and
/// generated column names. Strings become [#parameters].
///
/// Owner: the query thread.
final class ScanSql {
  /// The maximum number of series IDs in an `IN` list. DuckDB needs a lot of time and memory to
  /// plan longer lists of literals.
  private static final int LITERALS_MAX = 100;

  /// A scan gains from sorted chunks if it selects at most one in this many series, and covers at
  /// least [#LONG_RANGE_NANOS].
  private static final int FEW_SERIES_SHARE = 10;

  private static final long LONG_RANGE_NANOS = TimeUnit.DAYS.toNanos(6);

  final Scan scan;
  final StoredMeasurement measurement;

  /// Whether each `GROUP BY` group of the query has at most one series.
  final boolean isGroupedBySeries;

  private record Member(StoredSeries series, int group) {}

  private final Map<Integer, Member> members = new LinkedHashMap<>(); // by series ID
  private final List<String> parameters = new ArrayList<>();

  ScanSql(Scan scan) {
    this.scan = scan;
    measurement = DatabaseMeasurement.stored(scan.measurement());
    for (int group = 0; group < scan.groups().size(); group++) {
      for (Series series : scan.groups().get(group)) {
        var stored = (StoredSeries) series;
        members.put(stored.id, new Member(stored, group));
      }
    }
    isGroupedBySeries = scan.groups().stream().allMatch(group -> group.size() <= 1);
  }

  boolean isEmpty() {
    return members.isEmpty() || scan.fromNanos() > scan.toNanos() || scan.toNanos() < 0;
  }

  NumberType numberType(Column field) {
    return DatabaseMeasurement.numberType(scan.measurement(), field);
  }

  ValueType typeOf(Column field) {
    return numberType(field).valueType(field);
  }

  /// Returns the SQL expression for a field's value in the points table.
  String value(Column field) {
    return measurement.value(field, numberType(field));
  }

  /// The values for the placeholders in the SQL that this object has returned so far.
  Object[] parameters() {
    return parameters.toArray();
  }

  /// Returns a table expression with the selected points that have a value in at least one of the
  /// fields.
  String points(List<Column> fields) {
    return points(fields, List.of());
  }

  /// @param others additional fields to include in the table
  String points(List<Column> fields, List<Column> others) {
    return "(SELECT series, time%s FROM %s WHERE %s)"
        .formatted(
            Stream.concat(fields.stream(), others.stream())
                .distinct()
                .map(field -> ", " + value(field) + " AS " + Columns.sql(field))
                .collect(joining()),
            measurement.tables.points(),
            selects(fields));
  }

  /// Returns a condition on the points table for the selected points that have a value in at least
  /// one of the fields.
  String selects(List<Column> fields) {
    if (gainsFromSorting()) {
      measurement.needsSorting = true;
    }
    PointFilter filter = scan.filter();
    var all = new StringJoiner(" AND ").add(inRange()).add(inSeries());
    if (measurement.tables.isShared) {
      all.add(measurement.isOwn());
    }
    String hasValue =
        fields.stream()
            .distinct()
            .map(field -> value(field) + " IS NOT NULL")
            .collect(joining(" OR "));
    all.add(fields.size() == 1 ? hasValue : "(" + hasValue + ")");
    return (filter == null ? all : all.add(condition(filter))).toString();
  }

  private boolean gainsFromSorting() {
    return scan.measurement() instanceof DatabaseMeasurement
        && clamp(scan.toNanos()) - clamp(scan.fromNanos()) >= LONG_RANGE_NANOS
        && members.size() <= measurement.seriesCount() / FEW_SERIES_SHARE;
  }

  /// Returns a table expression with the 15-minute aggregates that remain of expired points, for
  /// the scan's series and time range.
  String quarters(List<Column> fields) {
    return "(FROM %s WHERE %s AND %s AND slot IN (%s))"
        .formatted(
            measurement.quarters(),
            inRange(),
            inSeries(),
            commaSeparated(fields.stream().map(Column::slot)));
  }

  /// Like [#quarters], but includes an aggregate that ends after the scan's time range.
  String overlappingQuarters(List<Column> fields) {
    return "(FROM %s WHERE time >= make_timestamp_ns(%s) AND since <= make_timestamp_ns(%s) AND %s AND slot IN (%s))"
        .formatted(
            measurement.quarters(),
            clamp(scan.fromNanos()),
            clamp(scan.toNanos()),
            inSeries(),
            commaSeparated(fields.stream().map(Column::slot)));
  }

  String inRange() {
    return "time BETWEEN make_timestamp_ns(%s) AND make_timestamp_ns(%s)"
        .formatted(clamp(scan.fromNanos()), clamp(scan.toNanos()));
  }

  /// Returns the scan's range, narrowed to whole milliseconds.
  TimeRange wholeMillis() {
    return new TimeRange(
        Math.ceilDiv(clamp(scan.fromNanos()), 1_000_000), (clamp(scan.toNanos()) + 1) / 1_000_000);
  }

  private static long clamp(long nanos) {
    return Math.clamp(nanos, 0, TimeUnit.MILLISECONDS.toNanos(TimeRange.ALL.below() - 2));
  }

  String inSeries() {
    return inSeries(members.keySet());
  }

  private static String inSeries(Collection<Integer> ids) {
    if (ids.size() == 1) {
      return "series = " + ids.iterator().next();
    }
    IntSummaryStatistics bounds = ids.stream().mapToInt(id -> id).summaryStatistics();
    if (bounds.getMax() - bounds.getMin() + 1 == ids.size()) {
      return "series BETWEEN " + bounds.getMin() + " AND " + bounds.getMax();
    }
    return "series IN (%s)"
        .formatted(
            ids.size() <= LITERALS_MAX
                ? commaSeparated(ids.stream())
                : "SELECT " + unnest(ids.stream()));
  }

  private static String unnest(Stream<Integer> numbers) {
    return "unnest('[" + commaSeparated(numbers) + "]'::INTEGER[])";
  }

  private static String commaSeparated(Stream<Integer> numbers) {
    return numbers.map(String::valueOf).collect(joining(","));
  }

  // ---- groups

  /// Adds a `group_key` column to a table that has a `series` column.
  String withGroupKey(String table) {
    return "(SELECT *%s FROM %s)"
        .formatted(needsJoin() ? "" : ", " + groupKey() + " AS group_key", withGroups(table));
  }

  /// Returns the expression that identifies the group of a row in a table from [#withGroups].
  String groupKey() {
    return needsJoin() ? "group_key" : scan.groups().size() == 1 ? "0" : "series";
  }

  /// Joins a table that has a `series` column with the groups, if [#groupKey] needs them.
  String withGroups(String table) {
    return needsJoin()
        ? "%s JOIN (SELECT %s AS series, %s AS group_key) USING (series)"
            .formatted(
                table,
                unnest(members.keySet().stream()),
                unnest(members.values().stream().map(Member::group)))
        : table;
  }

  private boolean needsJoin() {
    return !isGroupedBySeries && scan.groups().size() > 1;
  }

  int groupOfKey(int groupKey) {
    return isGroupedBySeries && scan.groups().size() > 1 ? groupOfSeries(groupKey) : groupKey;
  }

  /// Returns an expression for the index of the time bucket that contains `time`.
  String bucketIndex(long[] starts) {
    return AggregateSql.bucketIndex(starts, scan.toNanos());
  }

  int groupOfSeries(int id) {
    return requireNonNull(members.get(id)).group;
  }

  Series series(int id) {
    return requireNonNull(members.get(id)).series;
  }

  // ---- conditions on fields

  private String condition(PointFilter filter) {
    return switch (filter) {
      case PointFilter.AllOf all -> conditions(all.filters(), " AND ");
      case PointFilter.AnyOf any -> conditions(any.filters(), " OR ");
      case PointFilter.InSeries in ->
          inSeries(in.series().stream().map(series -> ((StoredSeries) series).id).toList());
      case PointFilter.Comparison(var left, var operator, var right) ->
          template(operator).formatted(operand(left), operand(right));
    };
  }

  private String conditions(List<PointFilter> filters, String separator) {
    return filters.stream().map(this::condition).collect(joining(separator, "(", ")"));
  }

  private String operand(PointFilter.Operand operand) {
    return switch (operand) {
      case PointFilter.Field field -> value(field.column());
      case PointFilter.Constant(Long integer) -> "'" + integer + "'::BIGINT";
      case PointFilter.Constant(Double number) -> "'" + number + "'::DOUBLE";
      case PointFilter.Constant(Object string) -> {
        parameters.add((String) string);
        yield "$" + parameters.size();
      }
      case PointFilter.Arithmetic(var left, var operator, var right) ->
          template(operator).formatted(operand(left), operand(right));
    };
  }

  /// Returns the SQL format string for an operator. Each operand appears only once in it, because
  /// nested expressions would otherwise grow exponentially.
  private static String template(PointFilter.Operator operator) {
    return switch (operator) {
      case ADD -> "(%s + %s)";
      case SUBTRACT -> "(%s - %s)";
      case MULTIPLY -> "(%s * %s)";
      case DIVIDE ->
          "(%s / list_transform([%s::DOUBLE], lambda d: if(d = 0, 'infinity'::DOUBLE, d))[1])";
      case MODULO -> "(%s %% list_filter([%s], lambda d: d <> 0)[1])";
      case EQUAL -> "%s = %s";
      case NOT_EQUAL -> "%s <> %s";
      case LESS -> "%s < %s";
      case LESS_OR_EQUAL -> "%s <= %s";
      case GREATER -> "%s > %s";
      case GREATER_OR_EQUAL -> "%s >= %s";
      case MATCHES -> "regexp_matches(%s, %s)";
      case NOT_MATCHES -> "NOT regexp_matches(%s, %s)";
    };
  }
}
