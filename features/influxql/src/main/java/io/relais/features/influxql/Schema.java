package io.relais.features.influxql;

import static java.util.stream.Collectors.toSet;

import io.relais.features.influxql.Expression.Cast;
import io.relais.features.influxql.Expression.Reference;
import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Scan;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.ValueBudget;
import io.relais.rules.history.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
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
  record Table(Measurement measurement, SortedMap<String, Column> fields, boolean isInDatabase) {
    List<Series> series() {
      return List.copyOf(measurement.series().values());
    }

    /// Returns the numbers or the strings that were written under a name, or null if there are
    /// none.
    @Nullable Column written(Column.Kind kind, String name) {
      return fields.values().stream()
          .filter(column -> column.kind() == kind && column.name().equals(name))
          .findAny()
          .orElse(null);
    }
  }

  /// @param toNanos the inclusive end
  record Range(long fromNanos, long toNanos) {}

  final List<Table> tables = new ArrayList<>();
  final NavigableSet<String> tagKeys = new TreeSet<>(ORDER);

  /// The type of each field. If the type differs between measurements, float takes precedence over
  /// integer, and integer over string.
  final SortedMap<String, ValueType> fieldTypes = new TreeMap<>(ORDER);

  private final Map<String, Boolean> hasOnlyBooleans = new HashMap<>(); // by field
  // the names for which `chooseMeanings` has overruled the field of that name
  private final Set<String> meansStrings = new HashSet<>();
  private final Set<String> meansTag = new HashSet<>();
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
              add(measurement, !database.isEmpty());
            }
          }
        });
    tables.sort(Comparator.comparing(table -> table.measurement.name(), ORDER));
  }

  /// Adds a measurement. An InfluxDB field has a single type. So if a field has both numbers and
  /// strings, the strings become a separate field with the suffix `_text`, which is also what
  /// Relais does for SQL queries and sinks.
  private void add(Measurement measurement, boolean isInDatabase) {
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
    tables.add(new Table(measurement, fields, isInDatabase));
    measurement.columns(Column.Kind.TAG).forEach(column -> tagKeys.add(column.name()));
    fields.forEach(
        (name, column) ->
            fieldTypes.merge(
                name, snapshot.typeOf(measurement, column), (a, b) -> a.compareTo(b) < 0 ? a : b));
  }

  private static String nameOf(Column field) {
    return field.name().equals("time") ? field.label() : field.name();
  }

  /// Decides what the names in a statement mean, where a database has used a name both for numbers
  /// and for strings, or both for a field and for a tag. InfluxDB knows only the meanings in the
  /// shards that a statement reads. So a name that has no numbers in the time range means its
  /// strings, and one that has no values at all means its tag, provided that these have points in
  /// the range.
  ///
  /// @param expressions the parts of the statement that can name a field
  void chooseMeanings(Stream<Expression> expressions, long fromNanos, long toNanos) {
    if (!tables.stream().allMatch(Table::isInDatabase)) {
      return;
    }
    Set<String> names =
        expressions.flatMap(Expression::references).map(Reference::name).collect(toSet());
    var range = new Range(fromNanos, toNanos);
    for (String name : names) {
      boolean mayBeStrings =
          fieldTypes.getOrDefault(name, ValueType.STRING) != ValueType.STRING
              && tables.stream().anyMatch(table -> table.written(Column.Kind.TEXT, name) != null);
      boolean mayBeTag = fieldTypes.containsKey(name) && tagKeys.contains(name);
      if (!(mayBeStrings || mayBeTag)
          || namesStringsWithSuffix(name, names)
          || hasField(Column.Kind.NUMBER, name, range)) {
        continue;
      }
      if (hasField(Column.Kind.TEXT, name, range)) {
        meansStrings.add(name);
      } else if (mayBeTag && hasTag(name, range)) {
        meansTag.add(name);
      }
    }
  }

  /// Whether the statement tells the numbers and the strings of a name apart, as with `state_text`.
  private boolean namesStringsWithSuffix(String name, Set<String> names) {
    return tables.stream()
        .flatMap(table -> table.fields.entrySet().stream())
        .anyMatch(
            field ->
                field.getValue().name().equals(name)
                    && !field.getKey().equals(name)
                    && names.contains(field.getKey()));
  }

  private boolean hasField(Column.Kind kind, String name, Range range) {
    return tables.stream()
        .anyMatch(
            table -> {
              Column column = table.written(kind, name);
              return column != null && hasValues(table, table.series(), List.of(column), range);
            });
  }

  private boolean hasTag(String name, Range range) {
    return tables.stream()
        .anyMatch(
            table ->
                hasPoints(
                    table,
                    table.series().stream()
                        .filter(series -> Series.tag(series.key(), name) != null)
                        .toList(),
                    range));
  }

  boolean hasPoints(Table table, List<Series> series, Range range) {
    return hasValues(table, series, List.copyOf(table.fields.values()), range);
  }

  private boolean hasValues(Table table, List<Series> series, List<Column> fields, Range range) {
    return snapshot.hasValues(
        new Scan(
            table.measurement,
            List.of(series),
            range.fromNanos,
            range.toNanos,
            null,
            new ValueBudget(0)),
        fields);
  }

  boolean matches(NameFilter filter, String name) {
    snapshot.checkTimeout();
    return filter.matches(name);
  }

  /// Whether the reference is a field. A name without `::field` or `::tag` is a field if any of the
  /// measurements has a field of that name, but see [#chooseMeanings].
  boolean isField(Reference reference) {
    return reference.cast() == Cast.NONE
        ? fieldTypes.containsKey(reference.name()) && !meansTag.contains(reference.name())
        : reference.cast() != Cast.TAG;
  }

  private boolean meansStrings(Reference field) {
    return field.cast() != Cast.LISTED_FIELD && meansStrings.contains(field.name());
  }

  /// Whether the reference is a field that contains only booleans. Booleans are handled as integers
  /// until they are written to a result.
  boolean isBoolean(Reference reference) {
    return isField(reference)
        && !meansStrings(reference)
        && hasOnlyBooleans.getOrDefault(reference.name(), false);
  }

  /// Like [#isBoolean(Reference)], for one measurement.
  boolean isBoolean(Table table, Reference reference) {
    Column column = column(table, reference);
    return column == null ? isBoolean(reference) : snapshot.isBoolean(table.measurement, column);
  }

  /// @return null if no measurement has this field or tag
  @Nullable ValueType typeOf(Reference reference) {
    if (isField(reference)) {
      return meansStrings(reference) ? ValueType.STRING : fieldTypes.get(reference.name());
    }
    return tagKeys.contains(reference.name()) ? ValueType.STRING : null;
  }

  /// @return null for a tag, and for a field that this measurement lacks
  @Nullable Column column(Table table, Reference reference) {
    if (!isField(reference)) {
      return null;
    }
    return meansStrings(reference)
        ? table.written(Column.Kind.TEXT, reference.name())
        : table.fields.get(reference.name());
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
