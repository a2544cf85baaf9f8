package io.relais.plugins.history;

import io.relais.telemetry.history.Column;
import io.relais.telemetry.history.Measurement;
import io.relais.telemetry.history.Series;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The columns and series of one rule's points. [MeasurementWriter] describes how they are stored.
///
/// Owner: the writer of the history. Any thread may read.
public final class StoredMeasurement implements Measurement {
  final int id;
  final NavigableMap<String, StoredSeries> series = new ConcurrentSkipListMap<>();
  private final String name;
  private volatile List<Column> columns = List.of();

  StoredMeasurement(int id, String name) {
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

  void setColumns(List<Column> all) {
    columns = List.copyOf(all);
  }

  String points() {
    return "relais.points_" + id;
  }

  String minutes() {
    return "relais.minutes_" + id;
  }

  String quarters() {
    return "relais.quarters_" + id;
  }

  /// Follows a table with the column `series`, and adds what [Columns#sql] needs for tags.
  String withTags() {
    return " JOIN relais.series s ON s.measurement = " + id + " AND s.id = series";
  }

  /// The points as users see them: time, tags and fields.
  String select(List<Column> shown) {
    String list =
        shown.stream()
            .sorted(Comparator.comparing(one -> one.kind() != Column.Kind.TAG))
            .map(one -> ", " + Columns.labeled(one))
            .collect(Collectors.joining());
    return "SELECT time" + list + " FROM " + points() + withTags();
  }

  static String ids(List<StoredSeries> some) {
    return some.isEmpty()
        ? "(NULL)"
        : some.stream()
            .map(one -> Integer.toString(one.id))
            .collect(Collectors.joining(",", "(", ")"));
  }
}
