package io.relais.plugins.history.table;

import static java.util.stream.Collectors.joining;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Series;
import io.relais.rules.history.TagFilter;
import io.relais.rules.history.ValueType;
import io.relais.rules.rule.Rule;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The columns and series of one data rule's points. `MeasurementWriter` describes how they are
/// stored.
///
/// Owner: the history's writer. Any thread may read.
public final class StoredMeasurement implements Measurement {
  private static final int GROUP_SIZE = 5_000;

  public final int id;
  public final Tables tables;

  /// The estimated heap usage of the series. Other threads may read an outdated value.
  public long heapBytes;

  /// The series, sorted by key. Only [#add] and [#remove] may change this map.
  public final NavigableMap<String, StoredSeries> series = new ConcurrentSkipListMap<>();

  public final FieldsInUse fieldsInUse = new FieldsInUse();

  /// Whether the `SummaryCache` may have summaries. Slow sensors have none, and their queries need
  /// no statement to find that out.
  public volatile boolean mayHaveSummaries;

  /// Whether a query has read a few of the series over a long time range. Any thread may set this.
  public volatile boolean needsSorting;

  /// Whether a point has been older than its message, as with SenML or an import.
  public volatile boolean hasOwnTimes;

  /// A hash index of the series. Keys share long prefixes, which makes lookups in the sorted map
  /// slow.
  private final Map<String, StoredSeries> seriesByKey = new ConcurrentHashMap<>();

  /// The series of a database, by the name of their InfluxDB measurement.
  final Map<String, Set<StoredSeries>> seriesByMeasurement = new ConcurrentHashMap<>();

  private final String name;
  private volatile List<Column> columns = List.of();

  private volatile Map<Column, ColumnType> types = Map.of();
  private volatile Map<String, Column> numbers = Map.of();
  private volatile Map<String, Column> strings = Map.of();
  private final AtomicReference<@Nullable Boolean> hasQuarters =
      new AtomicReference<>(); // null until it has been checked

  public StoredMeasurement(int id, String name, Tables tables) {
    this.tables = tables;
    this.id = id;
    this.name = name;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public NavigableMap<String, Series> series() {
    return Collections.unmodifiableNavigableMap(series);
  }

  @Override
  public List<Column> columns(Column.Kind kind) {
    return columns.stream().filter(column -> column.kind() == kind).toList();
  }

  public @Nullable StoredSeries find(String key) {
    return seriesByKey.get(key);
  }

  public int seriesCount() {
    return seriesByKey.size();
  }

  public void add(StoredSeries added) {
    series.put(added.key(), added);
    seriesByKey.put(added.key(), added);
    String measurement = Series.tag(added.key(), Rule.MEASUREMENT_TAG);
    if (measurement != null) {
      seriesByMeasurement
          .computeIfAbsent(measurement, unused -> ConcurrentHashMap.newKeySet(1))
          .add(added);
    }
  }

  public void remove(StoredSeries ended) {
    series.remove(ended.key());
    seriesByKey.remove(ended.key());
    String measurement = Series.tag(ended.key(), Rule.MEASUREMENT_TAG);
    if (measurement != null) {
      seriesByMeasurement.computeIfPresent(
          measurement,
          (unused, members) -> members.remove(ended) && members.isEmpty() ? null : members);
    }
  }

  public List<Column> columns() {
    return columns;
  }

  /// Returns the field columns, in table order.
  public List<Column> fields() {
    return columns.stream().filter(column -> column.kind() != Column.Kind.TAG).toList();
  }

  /// @param kind the kind of the field, either `NUMBER` or `TEXT`
  public @Nullable Column column(Column.Kind kind, String field) {
    return (kind == Column.Kind.NUMBER ? numbers : strings).get(field);
  }

  private static Map<String, Column> byName(List<Column> all, Column.Kind kind) {
    return all.stream()
        .filter(column -> column.kind() == kind)
        .collect(Collectors.toMap(Column::name, column -> column));
  }

  /// Returns how many of this measurement's columns count toward the column limit that all
  /// measurements share ([CardinalityBudget]).
  int budgetedColumns() {
    if (tables.isShared) {
      return 0;
    }
    return tables.hasMaps() ? tables.fieldColumns() : columns.size();
  }

  void setColumns(List<Column> all, Function<Column, ColumnType> typeOf) {
    numbers = byName(all, Column.Kind.NUMBER);
    strings = byName(all, Column.Kind.TEXT);
    types = numbers.values().stream().collect(Collectors.toMap(column -> column, typeOf));
    columns = List.copyOf(all);
  }

  /// Returns the types of a number field. Any other field has `FLOAT`.
  public ColumnType numberTypes(Column field) {
    return types.getOrDefault(field, ColumnType.FLOATS);
  }

  private boolean isInteger(Column field) {
    return numberTypes(field).widest() != NumberType.FLOAT;
  }

  /// Returns the type in which a field is stored.
  public ValueType typeOf(Column field) {
    return numberTypes(field).widest().valueType(field);
  }

  /// Returns the SQL expression for a field's value in the points table.
  public String value(Column field) {
    return tables.column(field, isInteger(field));
  }

  /// Like [#value(Column)], for the rows of a measurement in which the field has the given type.
  public String value(Column field, NumberType type) {
    return type == NumberType.FLOAT || isInteger(field)
        ? value(field)
        : tables.integersAmongFloats(field);
  }

  /// Returns a table expression for reading the points. It has the columns `time`, `series` and
  /// `chunk`, and a column named by [Columns#sql] for at least each of the given fields.
  public String points(Collection<Column> fields) {
    return points(fields, this::numberTypes);
  }

  /// Whether [#pointsWithExactIntegers] applies to a number field.
  public boolean hasExactIntegers(Column number) {
    return isInteger(number) || (tables.hasMaps() && numberTypes(number).hasLargeIntegers());
  }

  /// Like [#points(Collection)], with a further column `exact`: the digits of an integer that a
  /// double may not hold, and otherwise NULL.
  public String pointsWithExactIntegers(Column number, @Nullable Column text) {
    String integer = isInteger(number) ? value(number) : FieldMaps.exactInteger(number);
    return "(SELECT time, series, %s AS %s, %sif(%s, %s::VARCHAR, NULL) AS exact FROM %s WHERE %s)"
        .formatted(
            value(number),
            Columns.sql(number),
            text == null ? "" : value(text) + " AS " + Columns.sql(text) + ", ",
            FieldMaps.isLarge(integer),
            integer,
            tables.points(),
            isOwn());
  }

  String points(Collection<Column> fields, Function<Column, ColumnType> typeOf) {
    if (!tables.isShared && !tables.hasMaps()) {
      return tables.points();
    }
    return fields.stream()
        .filter(field -> field.kind() != Column.Kind.TAG)
        .distinct()
        .map(field -> columnsOf(field, typeOf.apply(field)))
        .collect(
            joining(
                "",
                "(SELECT time, series, chunk",
                " FROM %s WHERE %s)".formatted(tables.points(), isOwn())));
  }

  private String columnsOf(Column field, ColumnType type) {
    String value = tables.column(field, type.widest() != NumberType.FLOAT);
    return ", %s AS %s".formatted(value, Columns.sql(field))
        + (hasExactCopies(type)
            ? ", %s AS %s".formatted(FieldMaps.exactInteger(field), Columns.exactCopy(field))
            : "");
  }

  /// Whether [#points] has the column [Columns#exactCopy] for a field of this type.
  boolean hasExactCopies(ColumnType type) {
    return tables.hasMaps() && type.needsExactCopies();
  }

  /// Returns table expressions with the columns `slot` (the field's number), `series`, `time` and
  /// `v`, which together contain all numeric values in a range. If some fields are stored in map
  /// columns ([FieldMaps]), the last table contains those fields.
  public List<String> numbers(TimeRange range) {
    List<String> found = new ArrayList<>();
    for (Column field : columns(Column.Kind.NUMBER)) {
      if (!tables.isMapped(field)) {
        found.add(
            "(SELECT %1$s AS slot, series, time, %2$s::DOUBLE AS v FROM %3$s WHERE %4$s AND %2$s IS NOT NULL)"
                .formatted(field.slot(), Columns.sql(field), points(List.of(field)), range.sql()));
      }
    }
    if (tables.hasMaps()) {
      found.add(
          "(SELECT series, time, %s FROM %s WHERE %s)"
              .formatted(FieldMaps.entries(FieldMaps.NUMBERS), tables.points(), range.sql()));
    }
    return found;
  }

  /// Counts the points that meet an SQL condition on the points table.
  public long count(Database database, String condition) throws SQLException {
    return database.number(
        "SELECT count(*) FROM %s WHERE %s AND %s".formatted(tables.points(), isOwn(), condition),
        0);
  }

  /// Estimates how many field values the points in a range have, so that the caller can limit the
  /// size of a transaction.
  long countValues(Database database, TimeRange range, long points) throws SQLException {
    if (!tables.hasMaps()) {
      return points * Math.max(1, fields().size());
    }
    return points * Math.max(1, tables.fieldColumns())
        + database.number(
            "SELECT sum(cardinality(%s))::BIGINT FROM %s WHERE %s"
                .formatted(FieldMaps.NUMBERS, tables.points(), range.sql()),
            0);
  }

  public String cache() {
    return own(tables.cache());
  }

  public String quarters() {
    return own(tables.quarters());
  }

  /// Whether the measurement may have 15-minute aggregates of expired points (`Quarters`). Few
  /// measurements have any, and the answer is cached, so most queries need no statement to look for
  /// them.
  public boolean mayHaveQuarters(Database database) throws SQLException {
    if (hasQuarters.get() == null) {
      hasQuarters.compareAndSet(
          null, database.number("SELECT 1 FROM " + quarters() + " LIMIT 1", 0) > 0);
    }
    return Boolean.TRUE.equals(hasQuarters.get());
  }

  /// Records that the measurement has 15-minute summaries of expired points. Must be called before
  /// the transaction that adds them commits.
  public void onQuartersAdded() {
    hasQuarters.set(true);
  }

  private String own(String table) {
    return tables.isShared ? "(SELECT * FROM %s WHERE owner = %s)".formatted(table, id) : table;
  }

  /// Returns the SQL to append to the select list when aggregate rows are inserted. If several
  /// measurements share the tables, this is the measurement's ID as the `owner` column. Otherwise
  /// it is empty.
  String andOwner() {
    return tables.isShared ? ", " + id + " AS owner" : "";
  }

  public void delete(Database database, String table, String condition) throws SQLException {
    database.delete(table, condition + " AND " + isOwn());
  }

  /// Returns an SQL condition that selects this measurement's rows in its tables, which may be
  /// shared.
  public String isOwn() {
    return tables.isShared ? "owner = " + id : "true";
  }

  public List<StoredSeries> series(TagFilter filter) {
    return series.values().stream().filter(filter::matches).toList();
  }

  /// Returns a JOIN clause to append to a table with a `series` column. It adds the series table
  /// that [Columns#sql] needs for tags.
  public String withTags() {
    return " JOIN relais.series s ON s.measurement = " + id + " AND s.id = series";
  }

  /// Returns a statement that selects the points for an export. A field with both floats and large
  /// integers is exported as text, because no type of number holds both.
  public String selectForExport() {
    return select(
        columns,
        points(fields()),
        column ->
            hasExactCopies(numberTypes(column))
                ? "coalesce(%s::VARCHAR, %s::VARCHAR) AS %s"
                    .formatted(
                        Columns.exactCopy(column),
                        Columns.sql(column),
                        Database.name(column.label()))
                : Columns.labeled(column));
  }

  /// Returns a statement that selects the points as users see them: time, tags and fields.
  String select(List<Column> shown, String from, Function<Column, String> expression) {
    String list =
        shown.stream()
            .sorted(Comparator.comparing(column -> column.kind() != Column.Kind.TAG))
            .map(column -> ", " + expression.apply(column))
            .collect(Collectors.joining());
    return "SELECT time" + list + " FROM " + from + withTags();
  }

  /// Splits series or moments into groups, each small enough for one statement. A longer list needs
  /// a lot of memory.
  public static <T> List<List<T>> inGroups(List<T> all) {
    List<List<T>> groups = new ArrayList<>();
    for (int from = 0; from < all.size(); from += GROUP_SIZE) {
      groups.add(all.subList(from, Math.min(all.size(), from + GROUP_SIZE)));
    }
    return groups;
  }

  /// Returns an SQL condition that limits the `series` column to the given series.
  public static String isOneOf(Collection<StoredSeries> selected) {
    return "series IN " + ids(selected);
  }

  public static String ids(Collection<StoredSeries> selected) {
    return selected.isEmpty()
        ? "(NULL)"
        : selected.stream()
            .map(member -> Integer.toString(member.id))
            .collect(Collectors.joining(",", "(", ")"));
  }
}
