package io.relais.features.influxql;

import io.relais.features.influxql.Expression.Cast;
import io.relais.features.influxql.Expression.Reference;
import io.relais.telemetry.history.Column;
import io.relais.telemetry.history.Measurement;
import io.relais.telemetry.history.Snapshot;
import io.relais.telemetry.history.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The measurements that a statement reads, with their tags and fields as InfluxQL sees them.
///
/// Owner: the query thread.
final class Schema {
  /// Sorts strings by their UTF-8 bytes, as InfluxDB does. Java's natural order differs for
  /// characters beyond U+FFFF.
  static final Comparator<String> ORDER = Schema::compareCodePoints;

  /// One measurement.
  ///
  /// @param fields the measurement's fields, by name
  record Table(Measurement measurement, SortedMap<String, Column> fields) {}

  final List<Table> tables = new ArrayList<>();
  final NavigableSet<String> tagKeys = new TreeSet<>(ORDER);

  /// The type of each field. If the type differs between measurements, float takes precedence over
  /// integer, and integer over string.
  final SortedMap<String, ValueType> fieldTypes = new TreeMap<>(ORDER);

  private final Map<String, Boolean> hasOnlyBooleans = new HashMap<>(); // by field
  private final Snapshot snapshot;

  Schema(Snapshot snapshot, List<Statement.Source> sources) {
    this.snapshot = snapshot;
    Map<String, List<Statement.Source>> byDatabase = new TreeMap<>();
    for (Statement.Source source : sources) {
      Namespace namespace = source.namespace();
      byDatabase
          .computeIfAbsent(
              namespace.isDatabase() ? namespace.database() : "", unused -> new ArrayList<>())
          .add(source);
    }
    byDatabase.forEach(
        (database, inDatabase) -> {
          for (Measurement measurement :
              database.isEmpty() ? snapshot.measurements() : snapshot.measurementsOf(database)) {
            if (inDatabase.stream()
                    .anyMatch(source -> matches(source.measurements(), measurement.name()))
                && !measurement.series().isEmpty()) {
              add(measurement);
            }
          }
        });
    tables.sort(Comparator.comparing(table -> table.measurement.name(), ORDER));
  }

  /// Adds a measurement. An InfluxDB field has a single type. So if a field has both numbers and
  /// strings, the strings become a separate field with the suffix `_text`, which is also what
  /// Relais does for SQL queries and sinks.
  private void add(Measurement measurement) {
    SortedMap<String, Column> fields = new TreeMap<>(ORDER);
    measurement.columns(Column.Kind.NUMBER).forEach(column -> fields.put(nameOf(column), column));
    List<Column> mixed = new ArrayList<>();
    for (Column column : measurement.columns(Column.Kind.TEXT)) {
      if (fields.putIfAbsent(nameOf(column), column) != null) {
        mixed.add(column);
      }
    }
    for (Column column : mixed) {
      String name = column.name();
      while (fields.putIfAbsent(name, column) != null) {
        name += "_text";
      }
    }
    fields.forEach(
        (name, column) ->
            hasOnlyBooleans.merge(
                name, snapshot.isBoolean(measurement, column), Boolean::logicalAnd));
    tables.add(new Table(measurement, fields));
    measurement.columns(Column.Kind.TAG).forEach(column -> tagKeys.add(column.name()));
    fields.forEach(
        (name, column) ->
            fieldTypes.merge(
                name, snapshot.typeOf(measurement, column), (a, b) -> a.compareTo(b) < 0 ? a : b));
  }

  private static String nameOf(Column field) {
    return field.name().equals("time") ? field.label() : field.name();
  }

  boolean matches(NameFilter filter, String name) {
    snapshot.checkTimeout();
    return filter.matches(name);
  }

  /// Whether the reference is a field. A name without `::field` or `::tag` is a field if any of the
  /// measurements has a field of that name.
  boolean isField(Reference reference) {
    return reference.cast() == Cast.FIELD
        || (reference.cast() == Cast.NONE && fieldTypes.containsKey(reference.name()));
  }

  /// Whether the reference is a field that contains only booleans. Booleans are handled as integers
  /// until they are written to a result.
  boolean isBoolean(Reference reference) {
    return isField(reference) && hasOnlyBooleans.getOrDefault(reference.name(), false);
  }

  /// @return null if no measurement has this field or tag
  @Nullable ValueType typeOf(Reference reference) {
    if (isField(reference)) {
      return fieldTypes.get(reference.name());
    }
    return tagKeys.contains(reference.name()) ? ValueType.STRING : null;
  }

  /// @return null for a tag, and for a field that this measurement lacks
  @Nullable Column column(Table table, Reference reference) {
    return isField(reference) ? table.fields.get(reference.name()) : null;
  }

  private static int compareCodePoints(String a, String b) {
    for (int i = 0; i < Math.min(a.length(), b.length()); i++) {
      if (a.charAt(i) != b.charAt(i)) {
        return Integer.compare(a.codePointAt(i), b.codePointAt(i));
      }
    }
    return Integer.compare(a.length(), b.length());
  }
}
