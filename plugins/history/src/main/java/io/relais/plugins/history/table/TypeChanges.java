package io.relais.plugins.history.table;

import static java.util.Objects.requireNonNull;

import io.relais.rules.history.Column;
import io.relais.rules.history.Series;
import io.relais.spi.Point;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Follows the types of some number columns through the points of a batch.
///
/// Owner: the history's writer, for one batch.
final class TypeChanges {
  private final boolean isDatabase;
  private final Map<String, Map<String, NumberType>> byField = new HashMap<>();
  // the fields in which booleans and numbers conflict
  private final Set<String> typed = new HashSet<>();

  TypeChanges(boolean isDatabase) {
    this.isDatabase = isDatabase;
  }

  /// Follows a column, beginning with the types of the measurements that have values in it.
  void follow(Column column, ColumnType type, StoredMeasurement stored) {
    Map<String, NumberType> types = new HashMap<>();
    if (isDatabase) {
      stored.seriesByMeasurement.keySet().stream()
          .filter(name -> stored.fieldsInUse.has(name, column))
          .forEach(name -> types.put(name, type.in(name)));
    } else {
      types.put(ColumnType.WHOLE_RULE, type.widest());
    }
    byField.put(column.name(), types);
    if (isDatabase && !type.isInherited()) {
      typed.add(column.name());
    }
  }

  /// Returns the point, with a string in place of each number that its field cannot take exactly.
  Point apply(Point point) {
    List<Point.Field> fields = point.fields();
    String measurement = null;
    for (int i = 0; i < fields.size(); i++) {
      Point.Field field = fields.get(i);
      Map<String, NumberType> types = field.text() == null ? byField.get(field.name()) : null;
      if (types == null) {
        continue;
      }
      if (measurement == null) {
        measurement =
            isDatabase ? ColumnType.measurementOf(Series.key(point.tags())) : ColumnType.WHOLE_RULE;
      }
      NumberType type = types.getOrDefault(measurement, NumberType.of(field));
      boolean conflicts =
          (type == NumberType.BOOLEAN) != field.isBoolean() && typed.contains(field.name());
      if (type.takesExactly(field) && !conflicts) {
        types.put(measurement, type.with(field, isDatabase));
      } else {
        fields = new ArrayList<>(fields);
        fields.set(i, Point.Field.of(field.name(), text(field)));
      }
    }
    return measurement == null ? point : new Point(point.timeNanos(), point.tags(), fields);
  }

  private static String text(Point.Field number) {
    if (number.isBoolean()) {
      return Boolean.toString(number.number() != 0);
    }
    Long integer = number.integer();
    return integer == null ? Double.toString(number.number()) : integer.toString();
  }

  ColumnType typeOf(Column column, ColumnType before) {
    return before.widenedTo(requireNonNull(byField.get(column.name())));
  }
}
