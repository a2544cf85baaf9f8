package io.relais.plugins.history.write;

import static java.util.Objects.requireNonNull;

import io.relais.plugins.history.table.CardinalityBudget;
import io.relais.plugins.history.table.Columns;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.StoredSeries;
import io.relais.rules.history.Column;
import io.relais.rules.history.Series;
import io.relais.rules.history.WriteCheck;
import io.relais.rules.rule.Rule;
import io.relais.spi.Point;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks the points that an InfluxDB client writes against the limits of [MeasurementWriter] and
/// [Columns], before they are queued for writing. It reads the catalog without a lock, so the
/// writer can still reject a point that passes this check.
///
/// Owner: the request's thread. Limits: it remembers new series and fields only as far as they fit
/// in the database's share of the heap.
public final class DatabaseWriteCheck implements WriteCheck {
  private record Name(Column.Kind kind, String name) {}

  private final @Nullable StoredMeasurement stored;
  private final Supplier<CardinalityBudget> budget;
  private final boolean allowsMixedTypes;
  private final NumberConflicts numbers;
  private @Nullable Growth growth;

  /// @param stored the stored data of the data rule that the InfluxDB client writes to, or null if
  ///   it has no points yet
  /// @param budget supplies the remaining capacity for series and heap, and is called only if a
  ///   point adds a series or a field
  public DatabaseWriteCheck(
      @Nullable StoredMeasurement stored,
      Supplier<CardinalityBudget> budget,
      boolean allowsMixedTypes) {
    this.stored = stored;
    numbers = new NumberConflicts(stored);
    this.budget = budget;
    this.allowsMixedTypes = allowsMixedTypes;
  }

  @Override
  public @Nullable String check(Point point) {
    String key = Series.key(point.tags());
    StoredSeries series = stored == null ? null : stored.find(key);
    String conflict = allowsMixedTypes ? null : numbers.check(key, point);
    if (conflict != null) {
      return conflict;
    }
    for (Point.Field field : point.fields()) {
      if (!has(series, field)) {
        if (growth == null) {
          growth = new Growth(budget.get());
        }
        return growth.add(key, series, point);
      }
    }
    return null;
  }

  @Override
  public boolean hasGrown() {
    return growth != null && !growth.addedToSeries.isEmpty();
  }

  private boolean has(@Nullable StoredSeries series, Point.Field field) {
    return stored != null
        && series != null
        && series.has(stored.column(Columns.kind(field), field.name()));
  }

  private static Name nameOf(Point.Field field) {
    return new Name(Columns.kind(field), field.name());
  }

  /// The series, tags and fields that the data rule will have once the points accepted so far are
  /// written.
  private final class Growth {
    final Map<String, Set<Name>> addedToSeries = new HashMap<>(); // by series key

    private final CardinalityBudget room;
    private final Set<String> tags = new HashSet<>();
    private final Set<Name> fields = new HashSet<>();
    // the types of the added fields, by measurement
    private final Map<String, Map<Name, String>> addedTypes = new HashMap<>();

    Growth(CardinalityBudget room) {
      this.room = room;
      if (stored != null) {
        stored.columns(Column.Kind.TAG).forEach(tag -> tags.add(tag.name()));
        stored.fields().forEach(field -> fields.add(new Name(field.kind(), field.name())));
      }
    }

    @Nullable String add(String key, @Nullable StoredSeries series, Point point) {
      Set<Name> added = addedToSeries.getOrDefault(key, Set.of());
      List<Point.Field> fresh = new ArrayList<>();
      for (Point.Field field : point.fields()) {
        if (!added.contains(nameOf(field)) && !has(series, field)) {
          fresh.add(field);
        }
      }
      if (fresh.isEmpty()) {
        return null;
      }
      String measurement = requireNonNull(point.tags().get(Rule.MEASUREMENT_TAG));
      String problem = allowsMixedTypes ? null : typeConflict(measurement, fresh);
      if (problem != null) {
        return problem;
      }
      boolean isNewSeries = series == null && added.isEmpty();
      // A series keeps its latest values in an array, which takes 4 bytes for each tag and field of
      // the data rule.
      long heapBytes = added.isEmpty() ? 4L * (tags.size() + fields.size() + fresh.size()) : 0;
      heapBytes +=
          isNewSeries ? new StoredSeries(0, key).heapBytes() + 4L * point.tags().size() : 0;
      heapBytes +=
          fresh.stream().mapToLong(field -> StoredSeries.heapBytes(Columns.kind(field))).sum();
      problem = exceededLimit(point, fresh, isNewSeries, heapBytes);
      if (problem != null) {
        return problem;
      }
      room.series -= isNewSeries ? 1 : 0;
      room.heapBytes -= heapBytes;
      tags.addAll(point.tags().keySet());
      for (Point.Field field : fresh) {
        fields.add(nameOf(field));
        addedTypes
            .computeIfAbsent(measurement, unused -> new HashMap<>())
            .putIfAbsent(nameOf(field), NumberConflicts.typeName(field));
        addedToSeries.computeIfAbsent(key, unused -> new HashSet<>()).add(nameOf(field));
      }
      return null;
    }

    private @Nullable String exceededLimit(
        Point point, List<Point.Field> fresh, boolean isNewSeries, long heapBytes) {
      if (isNewSeries && room.series <= 0) {
        return "max-series-per-database limit exceeded: raise telemetry.history.series, or store changing values as fields instead of tags";
      }
      if (tags.size() + point.tags().keySet().stream().filter(tag -> !tags.contains(tag)).count()
          > Columns.DATABASE_TAGS_MAX) {
        return "a database can have at most %d tag keys; write to another database"
            .formatted(Columns.DATABASE_TAGS_MAX);
      }
      if (fields.size() + fresh.stream().filter(field -> !fields.contains(nameOf(field))).count()
          > Columns.DATABASE_FIELDS_MAX) {
        return "a database can have at most %d field keys; write to another database"
            .formatted(Columns.DATABASE_FIELDS_MAX);
      }
      return heapBytes > room.heapBytes
          ? "the heap is too small for more series; raise -Xmx in RELAIS_JVM_OPTIONS"
          : null;
    }

    /// Returns an error if a field would have both numbers and strings, or null if there is no
    /// conflict. A second type would rename the field's strings in queries, and break the dashboard
    /// panels that read them.
    private @Nullable String typeConflict(String measurement, List<Point.Field> fresh) {
      for (Point.Field field : fresh) {
        String other =
            typeIn(
                measurement,
                new Name(
                    field.text() == null ? Column.Kind.TEXT : Column.Kind.NUMBER, field.name()));
        if (other != null && typeIn(measurement, nameOf(field)) == null) {
          return NumberConflicts.describe(field, measurement, other);
        }
      }
      return null;
    }

    /// @return null if the measurement has no such field
    private @Nullable String typeIn(String measurement, Name field) {
      Column column = stored == null ? null : stored.column(field.kind, field.name);
      return stored != null && column != null && stored.fieldsInUse.has(measurement, column)
          ? (column.kind() == Column.Kind.TEXT
              ? "string"
              : stored.numberTypes(column).in(measurement).influxName())
          : addedTypes.getOrDefault(measurement, Map.of()).get(field);
    }
  }
}
