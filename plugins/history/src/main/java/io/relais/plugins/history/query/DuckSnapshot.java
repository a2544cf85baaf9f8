package io.relais.plugins.history.query;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.summary.Quarters;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.DatabaseMeasurement;
import io.relais.plugins.history.table.NumberType;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.plugins.history.write.Catalog;
import io.relais.plugins.history.write.MeasurementWriter;
import io.relais.rules.history.Aggregate;
import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.Scan;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.ValueBudget;
import io.relais.rules.history.ValueType;
import io.relais.spi.Point;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Executes each [Scan] of an InfluxQL query in DuckDB. It reads precomputed summaries instead of
/// points wherever they give the same result.
///
/// Owner: the query thread, within its transaction. Limits: the number of values that the budget of
/// each [Scan] allows.
final class DuckSnapshot implements Snapshot {
  static final String OUT_OF_MEMORY =
      "the running queries need more memory than telemetry.history.memory-bytes allows; select a shorter time range or fewer series, or raise that setting";

  /// The maximum number of aggregates of different fields in one statement. Each needs memory in
  /// every time bucket.
  private static final int TOGETHER_MAX = 16;

  /// Wraps a DuckDB error so that it can pass through code that does not declare `SQLException`.
  private static final class UncheckedSqlException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UncheckedSqlException(SQLException cause) {
      super(cause);
    }
  }

  private final Catalog catalog;
  private final Database database;
  private final Predicate<String> isDatabase;

  private DuckSnapshot(Catalog catalog, Database database, Predicate<String> isDatabase) {
    this.isDatabase = isDatabase;
    this.catalog = catalog;
    this.database = database;
  }

  /// @param isDatabase tests whether the data rule with the given name is a database rule, which
  ///   gets its points from InfluxDB clients instead of from messages
  static <T> T read(
      Catalog catalog, Database database, Predicate<String> isDatabase, Function<Snapshot, T> query)
      throws SQLException {
    try {
      return query.apply(new DuckSnapshot(catalog, database, isDatabase));
    } catch (UncheckedSqlException e) {
      var failure = (SQLException) requireNonNull(e.getCause());
      if (Database.problem(failure).startsWith("Out of Memory")) {
        throw new QueryException(OUT_OF_MEMORY);
      }
      throw failure;
    }
  }

  @Override
  public List<Measurement> measurements() {
    return catalog.measurements().stream()
        .filter(measurement -> !isDatabase.test(measurement.name()))
        .map(Measurement.class::cast)
        .toList();
  }

  @Override
  public List<Measurement> measurementsOf(String name) {
    MeasurementWriter writer = catalog.find(name);
    return writer == null ? List.of() : DatabaseMeasurement.allIn(writer.measurement);
  }

  @Override
  public ValueType typeOf(Measurement measurement, Column field) {
    return DatabaseMeasurement.numberType(measurement, field).valueType(field);
  }

  @Override
  public boolean isBoolean(Measurement measurement, Column field) {
    return DatabaseMeasurement.numberType(measurement, field) == NumberType.BOOLEAN;
  }

  @Override
  public void checkTimeout() {
    if (database.isCancelled()) {
      throw new UncheckedSqlException(new SQLException("The query was cancelled"));
    }
  }

  // ---- points

  @Override
  public void points(
      Scan scan,
      List<Column> fields,
      long offset,
      long end,
      boolean newest,
      PointConsumer consumer) {
    var sql = new ScanSql(scan);
    if (sql.isEmpty()) {
      return;
    }
    String order = newest ? "ORDER BY time DESC, series DESC" : "ORDER BY time, series";
    String points = sql.points(fields);
    if (offset > 0 || end < scan.budget().remaining()) {
      points =
          scan.groups().size() == 1
              ? "%s %s LIMIT %s OFFSET %s"
                  .formatted(
                      points, order, Math.min(end - offset, scan.budget().remaining() + 1), offset)
              : "%s QUALIFY row_number() OVER (PARTITION BY group_key %s) BETWEEN %s + 1 AND %s"
                  .formatted(sql.withGroupKey(points), order, offset, end);
    }
    readPoints(sql, points, fields, consumer);
  }

  private void readPoints(ScanSql sql, String table, List<Column> fields, PointConsumer consumer) {
    readRows(
        sql,
        "SELECT series, epoch_ns(time), %s FROM %s"
            .formatted(named(fields.stream().map(Columns::sql).toList()), table),
        fields.stream().map(sql::typeOf).toList(),
        (series, time, values) ->
            consumer.accept(sql.groupOfSeries(series), sql.series(series), time, values));
  }

  @Override
  public boolean hasValues(Scan scan, List<Column> fields) {
    // The latest values decide this for a range that reaches the present, without a statement.
    List<Series> undecided = new ArrayList<>();
    for (Series series : scan.groups().stream().flatMap(List::stream).toList()) {
      boolean hasLater = false;
      for (Column field : fields) {
        Series.Value latest = ((StoredSeries) series).latest(field);
        if (latest != null && latest.timeNanos() >= scan.fromNanos()) {
          if (latest.timeNanos() <= scan.toNanos() && scan.filter() == null) {
            return true;
          }
          hasLater = true;
        }
      }
      if (hasLater) {
        undecided.add(series);
      }
    }
    var sql = new ScanSql(scan.withGroups(List.of(undecided)));
    try {
      return !sql.isEmpty()
          && (hasRows(sql.points(fields), sql.parameters())
              || (sql.measurement.mayHaveQuarters(database)
                  && hasRows(sql.overlappingQuarters(fields))));
    } catch (SQLException e) {
      throw new UncheckedSqlException(e);
    }
  }

  private boolean hasRows(String table, Object... parameters) throws SQLException {
    boolean[] isFound = {false};
    database.each("SELECT 1 FROM " + table + " LIMIT 1", row -> isFound[0] = true, parameters);
    return isFound[0];
  }

  @Override
  public void requirePoints(Scan scan, List<Column> fields, String purpose) {
    var sql = new ScanSql(scan);
    if (!sql.isEmpty()) {
      var unused = hasExpiredPoints(sql, fields, purpose);
    }
  }

  @Override
  public boolean splitsSummary(Scan scan, long[] bucketStarts, Column field) {
    var sql = new ScanSql(scan);
    if (sql.isEmpty() || AggregateSql.fitsBuckets(bucketStarts, TimeRange.QUARTER)) {
      return false;
    }
    String bucket = sql.bucketIndex(bucketStarts);
    String statement =
"""
SELECT 1 FROM (SELECT %1$s AS last_bucket, greatest(since, make_timestamp_ns(%2$s)) AS time FROM (SELECT time, since FROM %3$s))
WHERE %1$s < last_bucket LIMIT 1
"""
            .formatted(bucket, Math.max(0, bucketStarts[0]), sql.quarters(List.of(field)));
    try {
      return sql.measurement.mayHaveQuarters(database) && database.number(statement, 0) > 0;
    } catch (SQLException e) {
      throw new UncheckedSqlException(e);
    }
  }

  @Override
  public BitSet findSummarized(String measurement, List<Point> points) {
    MeasurementWriter writer = catalog.find(measurement);
    try {
      return writer != null && writer.measurement.mayHaveQuarters(database)
          ? Quarters.findCovered(database, writer.measurement, points)
          : new BitSet();
    } catch (SQLException e) {
      throw new UncheckedSqlException(e);
    }
  }

  /// Whether some raw points in the range have expired, so that only their 15-minute aggregates
  /// (summaries) remain.
  ///
  /// @param needsPoints names the part of the query that needs raw points, such as `median()`, or
  ///   is null if summaries are sufficient. If it is not null and points have expired, this method
  ///   throws an error with that name
  private boolean hasExpiredPoints(ScanSql sql, List<Column> fields, @Nullable String needsPoints) {
    long newestNanos;
    try {
      newestNanos =
          sql.measurement.mayHaveQuarters(database)
              ? database.number("SELECT epoch_ns(max(time)) FROM " + sql.quarters(fields), -1)
              : -1;
    } catch (SQLException e) {
      throw new UncheckedSqlException(e);
    }
    if (newestNanos >= 0 && needsPoints != null) {
      throw new QueryException(
          "%s needs raw points, but \"%s\" has only 15-minute summaries up to %s; start the time range later, or select only count, sum, mean, min, max, first, last or spread, without further fields and without conditions on fields"
              .formatted(
                  needsPoints,
                  sql.scan.measurement().name(),
                  Instant.EPOCH.plusNanos(newestNanos)));
    }
    return newestNanos >= 0;
  }

  /// @return a description of the part of the query that needs raw points, or null if precomputed
  ///   aggregates are sufficient
  private static @Nullable String needsPoints(Scan scan, List<Aggregate> aggregates) {
    return aggregates.stream()
        .filter(aggregate -> !AggregateSql.isInSummaries(aggregate))
        .map(aggregate -> aggregate.kind().functionName() + "()")
        .findFirst()
        .orElse(scan.filter() == null ? null : "a condition on a field");
  }

  // ---- aggregates

  @Override
  public void aggregate(
      Scan scan,
      long[] bucketStarts,
      Column field,
      List<Aggregate> aggregates,
      BucketConsumer consumer) {
    Scan rest = withField(scan, field);
    if (bucketStarts.length == 1 && aggregates.stream().allMatch(DuckSnapshot::isLast)) {
      rest =
          LastValues.read(
              rest,
              field,
              (group, series, time, values) ->
                  consumer.accept(
                      group, 0, Collections.nCopies(aggregates.size(), values[0]).toArray()));
    }
    var sql = new ScanSql(rest);
    if (sql.isEmpty()) {
      return;
    }
    boolean hasExpired = hasExpiredPoints(sql, List.of(field), needsPoints(scan, aggregates));
    readRows(
        sql,
        aggregation(sql, bucketStarts, field, aggregates, hasExpired),
        aggregates.stream().map(aggregate -> sql.typeOf(field).after(aggregate)).toList(),
        (key, bucket, values) -> consumer.accept(sql.groupOfKey(key), (int) bucket, values));
  }

  @Override
  public boolean aggregateTogether(
      Scan scan,
      long[] bucketStarts,
      List<Column> fields,
      List<Aggregate> aggregates,
      BucketConsumer consumer) {
    var sql = new ScanSql(scan);
    if (sql.isEmpty()
        || aggregates.size() > TOGETHER_MAX
        || !aggregates.stream().allMatch(AggregateSql::isInSummaries)
        || (bucketStarts.length == 1 && aggregates.stream().anyMatch(DuckSnapshot::isLast))
        || hasExpiredPoints(sql, fields, null)
        || summaries(sql, bucketStarts, fields.getFirst(), false) != null) {
      return false;
    }
    readRows(
        sql,
        ofPoints(sql, bucketStarts, fields, aggregates),
        IntStream.range(0, fields.size())
            .mapToObj(i -> sql.typeOf(fields.get(i)).after(aggregates.get(i)))
            .toList(),
        (key, bucket, values) -> consumer.accept(sql.groupOfKey(key), (int) bucket, values));
    return true;
  }

  private static boolean isLast(Aggregate aggregate) {
    return aggregate.kind() == Aggregate.Kind.LAST;
  }

  /// Returns a statement with the columns `group_key` and `bucket`, followed by `v0`, `v1` and so
  /// on for the aggregates.
  private String aggregation(
      ScanSql sql,
      long[] bucketStarts,
      Column field,
      List<Aggregate> aggregates,
      boolean hasExpired) {
    String summaries =
        field.kind() == Column.Kind.NUMBER && needsPoints(sql.scan, aggregates) == null
            ? summaries(sql, bucketStarts, field, hasExpired)
            : null;
    return summaries == null
        ? ofPoints(sql, bucketStarts, Collections.nCopies(aggregates.size(), field), aggregates)
        : grouped(
            sql,
            bucketStarts,
            aggregates.stream()
                .map(aggregate -> AggregateSql.ofSummaries(aggregate, sql.isGroupedBySeries))
                .toList(),
            sql.withGroups(summaries));
  }

  /// Returns an [#aggregation] of raw points. It has no subquery, because DuckDB spends more time
  /// planning a short query than running it.
  ///
  /// @param fields the field of each aggregate
  private static String ofPoints(
      ScanSql sql, long[] bucketStarts, List<Column> fields, List<Aggregate> aggregates) {
    return grouped(
        sql,
        bucketStarts,
        IntStream.range(0, fields.size())
            .mapToObj(
                i ->
                    AggregateSql.ofPoints(
                        aggregates.get(i), sql.value(fields.get(i)), sql.isGroupedBySeries))
            .toList(),
        sql.withGroups(sql.measurement.tables.points()) + " WHERE " + sql.selects(fields));
  }

  private static String grouped(
      ScanSql sql, long[] bucketStarts, List<String> columns, String from) {
    return "SELECT %s AS group_key, %s AS bucket, %s FROM %s GROUP BY 1, 2"
        .formatted(sql.groupKey(), sql.bucketIndex(bucketStarts), named(columns), from);
  }

  /// Returns a table expression with the usable summaries (precomputed aggregates) and the raw
  /// points that they do not cover.
  ///
  /// @return null if no summary is usable. A plain scan of the points is then faster
  private @Nullable String summaries(
      ScanSql sql, long[] bucketStarts, Column field, boolean hasExpired) {
    if (!hasExpired && sql.numberType(field) == NumberType.LARGE_INTEGER) {
      return null; // summaries hold doubles
    }
    Readings readings;
    try {
      readings = new Readings(database, sql.measurement, field);
    } catch (SQLException e) {
      throw new UncheckedSqlException(e);
    }
    Map<Long, Boolean> fitting = new HashMap<>();
    LongPredicate fits =
        millis ->
            fitting.computeIfAbsent(
                millis, unused -> AggregateSql.fitsBuckets(bucketStarts, millis));
    return hasExpired || readings.hasCachedSummaries(sql.wholeMillis(), fits)
        ? "(FROM %s WHERE %s)"
            .formatted(
                readings.totalsWithFirst(sql.wholeMillis(), sql.inSeries(), fits, hasExpired),
                sql.inRange())
        : null;
  }

  @Override
  public void areas(Scan scan, long[] bucketStarts, Column field, AreaConsumer consumer) {
    var sql = new ScanSql(scan);
    if (sql.isEmpty()) {
      return;
    }
    var unused = hasExpiredPoints(sql, List.of(field), "integral()");
    String statement =
"""
SELECT group_key, bucket, min(t), min(v) FILTER (t0 IS NULL), max(t), min(v) FILTER (is_last), coalesce(sum((v + v0) / 2 * (t - t0)), 0)
FROM (
  SELECT *, lag(t) OVER w AS t0, lag(v) OVER w AS v0, lead(t) OVER w IS NULL AS is_last
  FROM (SELECT group_key, series, %s AS bucket, epoch_ns(time) AS t, %s::DOUBLE AS v FROM %s)
  WINDOW w AS (PARTITION BY group_key, bucket ORDER BY t, series))
GROUP BY 1, 2
"""
            .formatted(
                sql.bucketIndex(bucketStarts),
                Columns.sql(field),
                sql.withGroupKey(sql.points(List.of(field))));
    readRows(
        sql,
        statement,
        List.of(
            ValueType.INTEGER,
            ValueType.FLOAT,
            ValueType.INTEGER,
            ValueType.FLOAT,
            ValueType.FLOAT),
        (key, bucket, values) ->
            consumer.accept(
                sql.groupOfKey(key),
                new Area(
                    (int) bucket,
                    (Long) requireNonNull(values[0]),
                    (Double) requireNonNull(values[1]),
                    (Long) requireNonNull(values[2]),
                    (Double) requireNonNull(values[3]),
                    (Double) requireNonNull(values[4]))));
  }

  // ---- selectors

  @Override
  public void select(
      Scan scan,
      long[] bucketStarts,
      Aggregate selector,
      List<Column> fields,
      PointConsumer consumer) {
    Column field = fields.getFirst();
    Scan rest = withField(scan, field);
    if (selector.kind() == Aggregate.Kind.LAST && bucketStarts.length == 1 && fields.size() == 1) {
      rest = LastValues.read(rest, field, consumer);
    }
    List<List<Series>> pending = new ArrayList<>(rest.groups());
    // The last value is usually recent, so first scan only a short, recent time range. That finds
    // the value for most `GROUP BY` groups.
    long recentNanos = recentNanos(rest, field);
    if (selector.kind() == Aggregate.Kind.LAST
        && bucketStarts.length == 1
        && recentNanos > scan.fromNanos()) {
      selectInRange(
          rest.withRange(recentNanos, scan.toNanos()),
          bucketStarts,
          selector,
          fields,
          (group, series, time, values) -> {
            pending.set(group, List.of());
            consumer.accept(group, series, time, values);
          });
    }
    selectInRange(scan.withGroups(pending), bucketStarts, selector, fields, consumer);
  }

  /// Removes the series that lack the field from the scan. A data rule that InfluxDB clients write
  /// to has many fields that most series lack, so often no series is left and no statement has to
  /// run.
  private static Scan withField(Scan scan, Column field) {
    return scan.withGroups(
        scan.groups().stream()
            .map(
                group ->
                    group.stream().filter(series -> ((StoredSeries) series).has(field)).toList())
            .toList());
  }

  /// Returns the time one hour before the newest value that the scan can find.
  private static long recentNanos(Scan scan, Column field) {
    long newest =
        scan.groups().stream()
            .flatMap(List::stream)
            .flatMap(series -> ((StoredSeries) series).values().stream())
            .filter(value -> value.column().slot() == field.slot())
            .mapToLong(Series.Value::timeNanos)
            .max()
            .orElse(0);
    return Math.clamp(scan.toNanos(), 0, newest) - TimeUnit.HOURS.toNanos(1);
  }

  private void selectInRange(
      Scan scan,
      long[] bucketStarts,
      Aggregate selector,
      List<Column> fields,
      PointConsumer consumer) {
    var sql = new ScanSql(scan);
    if (sql.isEmpty()) {
      return;
    }
    Column field = fields.getFirst();
    boolean hasExpired =
        hasExpiredPoints(
            sql,
            List.of(field),
            fields.size() > 1
                ? "a field next to a selector"
                : needsPoints(scan, List.of(selector)));
    if (selector.kind().choosesSeveral()) {
      readPoints(sql, selectSeveral(sql, bucketStarts, selector, fields), fields, consumer);
      return;
    }
    boolean isLast = selector.kind() == Aggregate.Kind.LAST;
    String byTime = isLast ? "ORDER BY time DESC" : "ORDER BY time";
    if ((isLast || selector.kind() == Aggregate.Kind.FIRST)
        && !hasExpired
        && scan.groups().size() == 1
        && bucketStarts.length == 1) {
      readPoints(
          sql,
          "%s %s, %s DESC LIMIT 1"
              .formatted(sql.points(List.of(field), fields), byTime, Columns.sql(field)),
          fields,
          consumer);
      return;
    }

    // Computes the selected value first, and then looks for a point that has this value.
    String candidates =
        "SELECT %s AS bucket, series, time, %s FROM %s"
            .formatted(
                sql.bucketIndex(bucketStarts),
                fields.stream().map(Columns::sql).distinct().collect(joining(", ")),
                sql.points(List.of(field), fields));
    if (hasExpired) {
      candidates +=
          " UNION ALL SELECT %s, series, %s FROM %s"
              .formatted(
                  sql.bucketIndex(bucketStarts),
                  AggregateSql.pointOfSummary(selector),
                  sql.quarters(List.of(field)));
    }
    String selected =
"""
%s p SEMI JOIN (%s) a ON p.group_key = a.group_key AND p.bucket = a.bucket AND p.%s = a.v0
QUALIFY row_number() OVER (PARTITION BY group_key, bucket %s) = 1
"""
            .formatted(
                sql.withGroupKey("(" + candidates + ")"),
                aggregation(sql, bucketStarts, field, List.of(selector), hasExpired),
                Columns.sql(field),
                byTime);
    readPoints(sql, selected, fields, consumer);
  }

  /// Returns a table expression with the points that `top()`, `bottom()` or `distinct()` selects.
  /// These InfluxQL functions can pick several points per time bucket.
  private static String selectSeveral(
      ScanSql sql, long[] bucketStarts, Aggregate selector, List<Column> fields) {
    String value = Columns.sql(fields.getFirst());
    String window =
        selector.kind() == Aggregate.Kind.DISTINCT
            ? ", %s ORDER BY time) = 1".formatted(value)
            : " ORDER BY %s %s, time, series) <= %s"
                .formatted(
                    value,
                    selector.kind() == Aggregate.Kind.TOP ? "DESC" : "ASC",
                    (long) selector.argument());
    return "(SELECT *, %s AS bucket FROM %s) QUALIFY row_number() OVER (PARTITION BY group_key, bucket%s"
        .formatted(
            sql.bucketIndex(bucketStarts),
            sql.withGroupKey(sql.points(List.of(fields.getFirst()), fields)),
            window);
  }

  // ---- results

  private interface RowConsumer {
    void accept(int key, long position, @Nullable Object[] values);
  }

  private static String named(List<String> columns) {
    return IntStream.range(0, columns.size())
        .mapToObj(i -> columns.get(i) + " AS v" + i)
        .collect(joining(", "));
  }

  /// @param statement a statement that returns two integer columns, followed by the values
  private void readRows(
      ScanSql sql, String statement, List<ValueType> types, RowConsumer consumer) {
    checkTimeout();
    ValueBudget budget = sql.scan.budget();
    try {
      database.each(
          limited(statement, types, budget),
          row -> {
            checkTimeout();
            @Nullable Object[] values = new Object[types.size()];
            for (int i = 0; i < values.length; i++) {
              values[i] = types.get(i).convert(row.getObject(3 + i));
            }
            budget.chargeRow(values);
            consumer.accept(row.getInt(1), row.getLong(2), values);
          },
          sql.parameters());
    } catch (SQLException e) {
      throw new UncheckedSqlException(e);
    }
  }

  /// Wraps a statement so that it stops just after its rows exceed the query's limit on result
  /// values (`budget`), because DuckDB holds the whole result off-heap. The row that exceeds the
  /// limit is still returned and makes the query fail, so a result is never silently truncated.
  private static String limited(String statement, List<ValueType> types, ValueBudget budget) {
    String rows =
        "FROM (%s) LIMIT %s".formatted(statement, budget.remaining() / (types.size() + 1) + 1);
    String chars =
        IntStream.range(0, types.size())
            .filter(i -> types.get(i) == ValueType.STRING)
            .mapToObj(i -> "coalesce(length(v" + i + "), 0)")
            .collect(joining(" + "));
    return chars.isEmpty()
        ? rows
        : "FROM (%1$s) QUALIFY sum(%2$s) OVER (ROWS UNBOUNDED PRECEDING) - (%2$s) <= %3$s"
            .formatted(rows, chars, budget.remaining() * ValueBudget.CHARS_PER_VALUE);
  }
}
