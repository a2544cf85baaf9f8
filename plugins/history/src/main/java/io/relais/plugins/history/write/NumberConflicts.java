package io.relais.plugins.history.write;

import io.relais.plugins.history.table.ColumnType;
import io.relais.plugins.history.table.NumberType;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.rules.history.Column;
import io.relais.spi.Point;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Refuses a number that would change a value of its field, or would itself be changed: a number
/// among booleans, a boolean among numbers, and a mix of fractions with integers beyond 2^53.
///
/// Owner: the thread of one write request.
final class NumberConflicts {
  private final @Nullable StoredMeasurement stored;

  /// The types with the points of this request, by measurement and field.
  private final Map<String, Map<String, NumberType>> types = new HashMap<>();

  NumberConflicts(@Nullable StoredMeasurement stored) {
    this.stored = stored;
  }

  /// @return null if the point is accepted
  @Nullable String check(String seriesKey, Point point) {
    String measurement = ColumnType.measurementOf(seriesKey);
    Map<String, NumberType> known = types.computeIfAbsent(measurement, unused -> new HashMap<>());
    Map<String, NumberType> changed = null;
    for (Point.Field field : point.fields()) {
      NumberType before = field.text() == null ? known.get(field.name()) : null;
      if (field.text() != null || before == NumberType.of(field)) {
        continue;
      }
      NumberType type = before == null ? storedType(measurement, field) : before;
      if (!type.takesExactly(field) || (type == NumberType.BOOLEAN) != field.isBoolean()) {
        if (mayHaveSentBefore(measurement, field)) {
          continue;
        }
        return describe(field, measurement, type.influxName());
      }
      changed = changed == null ? new HashMap<>() : changed;
      changed.put(field.name(), type.with(field, true));
    }
    if (changed != null) {
      known.putAll(changed);
    }
    return null;
  }

  /// Whether the stored type may be that of another measurement, so that clients which have always
  /// sent this type must not be refused.
  private boolean mayHaveSentBefore(String measurement, Point.Field field) {
    Column column = stored == null ? null : stored.column(Column.Kind.NUMBER, field.name());
    if (stored == null || column == null || !stored.fieldsInUse.has(measurement, column)) {
      return false;
    }
    ColumnType type = stored.numberTypes(column);
    return type.isInherited() && NumberType.of(field).compareTo(type.in(measurement)) < 0;
  }

  /// @return the type of `field` itself if the measurement has no such numbers yet
  private NumberType storedType(String measurement, Point.Field field) {
    Column column = stored == null ? null : stored.column(Column.Kind.NUMBER, field.name());
    return stored != null && column != null && stored.fieldsInUse.has(measurement, column)
        ? stored.numberTypes(column).in(measurement)
        : NumberType.of(field);
  }

  /// Returns the error message of InfluxDB, which clients recognize.
  static String describe(Point.Field field, String measurement, String existingType) {
    return "field type conflict: input field \"%s\" on measurement \"%s\" is type %s, already exists as type %s"
        .formatted(field.name(), measurement, typeName(field), existingType);
  }

  static String typeName(Point.Field field) {
    return field.text() == null ? NumberType.of(field).influxName() : "string";
  }
}
