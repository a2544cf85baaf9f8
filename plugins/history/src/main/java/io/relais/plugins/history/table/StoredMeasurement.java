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
import java.util.function.Predicate;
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

  /// A hash index of the series. Keys share long prefixes, which makes lookups in the sorted map
  /// slow.
  private final Map<String, StoredSeries> seriesByKey = new ConcurrentHashMap<>();

  /// The series of a database, by the name of their InfluxDB measurement.
  final Map<String, Set<StoredSeries>> seriesByMeasurement = new ConcurrentHashMap<>();

  private final String name;
  private volatile List<Column> columns = List.of();

  private volatile Set<Column> integers = Set.of();
  private volatile Set<Column> booleans = Set.of();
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

  void setColumns(List<Column> all, Predicate<Column> isInteger, Predicate<Column> isBoolean) {
    booleans = all.stream().filter(isBoolean).collect(Collectors.toUnmodifiableSet());
    numbers = byName(all, Column.Kind.NUMBER);
    strings = byName(all, Column.Kind.TEXT);
    integers = all.stream().filter(isInteger).collect(Collectors.toUnmodifiableSet());
    columns = List.copyOf(all);
  }

  public boolean hasOnlyBooleans(Column field) {
    return booleans.contains(field);
  }

  public ValueType typeOf(Column field) {
    if (field.kind() != Column.Kind.NUMBER) {
      return ValueType.STRING;
    }
    return integers.contains(field) ? ValueType.INTEGER : ValueType.FLOAT;
  }

  /// Returns the SQL expression for a field's value in the points table.
  public String value(Column field) {
    return tables.column(field, integers.contains(field));
  }

  /// Returns a table expression for reading the points. It has the columns `time`, `series` and
  /// `chunk`, and a column named by [Columns#sql] for at least each of the given fields.
  public String points(Collection<Column> fields) {
    return points(fields, integers::contains);
  }

  String points(Collection<Column> fields, Predicate<Column> isInteger) {
    if (!tables.isShared && !tables.hasMaps()) {
      return tables.points();
    }
    return fields.stream()
        .filter(field -> field.kind() != Column.Kind.TAG)
        .distinct()
        .map(
            field ->
                ", " + tables.column(field, isInteger.test(field)) + " AS " + Columns.sql(field))
        .collect(
            joining(
                "",
                "(SELECT time, series, chunk",
                " FROM %s WHERE %s)".formatted(tables.points(), isOwn())));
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

  /// Returns a statement that selects the points as users see them: time, tags and fields.
  public String select(List<Column> shown, String from) {
    String list =
        shown.stream()
            .sorted(Comparator.comparing(column -> column.kind() != Column.Kind.TAG))
            .map(column -> ", " + Columns.labeled(column))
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
