package io.relais.plugins.history.table;

import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Series;
import io.relais.rules.rule.Rule;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One InfluxDB measurement within a database rule (a data rule that InfluxDB clients write to).
/// Such a rule stores all its points in one [StoredMeasurement]. This class selects the series,
/// tags and fields that belong to one InfluxDB measurement.
///
/// Owner: one query.
public final class DatabaseMeasurement implements Measurement {
  private final StoredMeasurement database;
  private final String name;
  private final Set<StoredSeries> members; // changes while the writer adds and removes series
  private @Nullable NavigableMap<String, Series> series;
  private @Nullable List<Column> columns;

  private DatabaseMeasurement(StoredMeasurement database, String name, Set<StoredSeries> members) {
    this.members = members;
    this.database = database;
    this.name = name;
  }

  /// Returns the InfluxDB measurements of a data rule that InfluxDB clients write to.
  public static List<Measurement> allIn(StoredMeasurement database) {
    List<Measurement> found = new ArrayList<>();
    database.seriesByMeasurement.forEach(
        (name, members) -> found.add(new DatabaseMeasurement(database, name, members)));
    return found;
  }

  /// Returns the [StoredMeasurement] that holds a measurement's points. For a
  /// [DatabaseMeasurement], this is the one that contains it. Any other measurement is returned as
  /// it is.
  public static StoredMeasurement stored(Measurement measurement) {
    return measurement instanceof DatabaseMeasurement part
        ? part.database
        : (StoredMeasurement) measurement;
  }

  /// Returns the type of a field's numbers in a measurement, which may be part of a database.
  public static NumberType numberType(Measurement measurement, Column field) {
    ColumnType types = stored(measurement).numberTypes(field);
    return measurement instanceof DatabaseMeasurement part ? types.in(part.name) : types.widest();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public NavigableMap<String, Series> series() {
    if (series == null) {
      series = new TreeMap<>();
      for (StoredSeries member : members) {
        series.put(member.key(), member);
      }
    }
    return series;
  }

  @Override
  public List<Column> columns(Column.Kind kind) {
    if (columns == null) {
      Set<String> tags = new HashSet<>();
      var slots = new BitSet();
      for (Series member : series().values()) {
        tags.addAll(member.tags().keySet());
        ((StoredSeries) member).values().forEach(value -> slots.set(value.column().slot()));
      }
      tags.remove(Rule.MEASUREMENT_TAG);
      columns =
          database.columns().stream()
              .filter(
                  column ->
                      column.kind() == Column.Kind.TAG
                          ? tags.contains(column.name())
                          : slots.get(column.slot()))
              .toList();
    }
    return columns.stream().filter(column -> column.kind() == kind).toList();
  }
}
