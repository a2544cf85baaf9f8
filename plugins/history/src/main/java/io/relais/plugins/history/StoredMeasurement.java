package io.relais.plugins.history;

import io.relais.telemetry.history.Column;
import io.relais.telemetry.history.Measurement;
import io.relais.telemetry.history.Series;
import io.relais.telemetry.history.TagFilter;
import io.relais.telemetry.history.ValueType;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The columns and series of one rule's points. [MeasurementWriter] describes how they are stored.
///
/// Owner: the writer of the history. Any thread may read.
public final class StoredMeasurement implements Measurement {
  private static final int GROUP_SIZE = 5_000;

  final int id;
  final Tables tables;
  final NavigableMap<String, StoredSeries> series = new ConcurrentSkipListMap<>();
  private final String name;
  private volatile List<Column> columns = List.of();

  private volatile Set<Column> integers = Set.of();
  private volatile String points;
  private final AtomicReference<@Nullable Boolean> hasQuarters =
      new AtomicReference<>(); // null: unknown

  StoredMeasurement(int id, String name, Tables tables) {
    this.tables = tables;
    points = tables.points();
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
    return columns.stream().filter(one -> one.kind() == kind).toList();
  }

  List<Column> columns() {
    return columns;
  }

  /// In the order of the table.
  List<Column> fields() {
    return columns.stream().filter(one -> one.kind() != Column.Kind.TAG).toList();
  }

  @Nullable Column column(Column.Kind kind, String field) {
    return columns(kind).stream().filter(one -> one.name().equals(field)).findFirst().orElse(null);
  }

  void setColumns(List<Column> all, Predicate<Column> isInteger) {
    points = points(all, isInteger);
    integers = all.stream().filter(isInteger).collect(Collectors.toUnmodifiableSet());
    columns = List.copyOf(all);
  }

  ValueType typeOf(Column field) {
    if (field.kind() != Column.Kind.NUMBER) {
      return ValueType.STRING;
    }
    return integers.contains(field) ? ValueType.INTEGER : ValueType.FLOAT;
  }

  /// Its points, to read from. The columns are `time`, `series`, `chunk` and those of
  /// [Columns#sql].
  String points() {
    return points;
  }

  String points(List<Column> all, Predicate<Column> isInteger) {
    return own(
        tables.points(),
        all.stream()
            .filter(one -> one.kind() != Column.Kind.TAG)
            .map(one -> ", " + tables.column(one, isInteger.test(one)) + " AS " + Columns.sql(one))
            .collect(Collectors.joining("", "time, series, chunk", "")));
  }

  /// A table with the columns `series`, `time` and `v` for the values of a number field.
  String values(Column field, TimeRange range) {
    return "(SELECT series, time, %1$s::DOUBLE AS v FROM %2$s WHERE %3$s AND %1$s IS NOT NULL)"
        .formatted(Columns.sql(field), points, range.sql());
  }

  /// The number of points that meet a condition.
  long count(Database database, String condition) throws SQLException {
    return database.number("SELECT count(*) FROM " + points + " WHERE " + condition, 0);
  }

  String cache() {
    return own(tables.cache(), "*");
  }

  String quarters() {
    return own(tables.quarters(), "*");
  }

  /// Spares most queries a statement, because few measurements have [Quarters].
  boolean mayHaveQuarters(Database database) throws SQLException {
    if (hasQuarters.get() == null) {
      hasQuarters.compareAndSet(
          null, database.number("SELECT 1 FROM " + quarters() + " LIMIT 1", 0) > 0);
    }
    return Boolean.TRUE.equals(hasQuarters.get());
  }

  /// Call this before the transaction that adds quarters commits.
  void onQuartersAdded() {
    hasQuarters.set(true);
  }

  private String own(String table, String list) {
    return tables.isShared
        ? "(SELECT %s FROM %s WHERE owner = %s)".formatted(list, table, id)
        : table;
  }

  /// Ends the values of a new summary.
  String andOwner() {
    return tables.isShared ? ", " + id + " AS owner" : "";
  }

  void delete(Database database, String table, String condition) throws SQLException {
    database.delete(table, condition + " AND " + isOwn());
  }

  /// A condition for the rows of this measurement in its tables.
  String isOwn() {
    return tables.isShared ? "owner = " + id : "true";
  }

  List<StoredSeries> series(TagFilter filter) {
    return series.values().stream().filter(filter::matches).toList();
  }

  /// Follows a table with the column `series`, and adds what [Columns#sql] needs for tags.
  String withTags() {
    return " JOIN relais.series s ON s.measurement = " + id + " AND s.id = series";
  }

  /// The points as users see them: time, tags and fields.
  String select(List<Column> shown, String from) {
    String list =
        shown.stream()
            .sorted(Comparator.comparing(one -> one.kind() != Column.Kind.TAG))
            .map(one -> ", " + Columns.labeled(one))
            .collect(Collectors.joining());
    return "SELECT time" + list + " FROM " + from + withTags();
  }

  /// Divides series into groups for one statement each. A longer list needs much memory.
  static List<List<StoredSeries>> inGroups(List<StoredSeries> series) {
    List<List<StoredSeries>> groups = new ArrayList<>();
    for (int from = 0; from < series.size(); from += GROUP_SIZE) {
      groups.add(series.subList(from, Math.min(series.size(), from + GROUP_SIZE)));
    }
    return groups;
  }

  /// A condition on the column `series`.
  static String isOneOf(Collection<StoredSeries> some) {
    return "series IN " + ids(some);
  }

  static String ids(Collection<StoredSeries> some) {
    return some.isEmpty()
        ? "(NULL)"
        : some.stream()
            .map(one -> Integer.toString(one.id))
            .collect(Collectors.joining(",", "(", ")"));
  }
}
