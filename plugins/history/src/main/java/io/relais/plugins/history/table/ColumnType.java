package io.relais.plugins.history.table;

import io.relais.rules.history.Series;
import io.relais.rules.rule.Rule;
import io.relais.spi.Point;
import java.util.HashMap;
import java.util.Map;

/// The types of the numbers in one column. The InfluxDB measurements of a database share the column
/// of a field name, but each has its own type.
///
/// @param widest the type in which the column is stored
/// @param narrower the measurements that have another type
/// @param isInherited whether the column is from a release that had one type for all measurements.
///   A measurement may then have been sending a narrower type than it is known to have
public record ColumnType(NumberType widest, Map<String, NumberType> narrower, boolean isInherited) {
  /// The one measurement of a data rule that is not a database.
  static final String WHOLE_RULE = "";

  static final ColumnType FLOATS = of(NumberType.FLOAT);

  static ColumnType of(NumberType type) {
    return new ColumnType(type, Map.of(), false);
  }

  /// @param byMeasurement the types of all measurements that have values in the column
  ColumnType widenedTo(Map<String, NumberType> byMeasurement) {
    NumberType next = widest;
    for (NumberType type : byMeasurement.values()) {
      next = type.compareTo(next) > 0 ? type : next;
    }
    Map<String, NumberType> others = new HashMap<>(byMeasurement);
    others.values().removeIf(next::equals);
    return new ColumnType(next, Map.copyOf(others), isInherited);
  }

  /// Whether all measurements have the type of this number.
  boolean isOnly(Point.Field number) {
    return narrower.isEmpty() && NumberType.of(number) == widest;
  }

  public NumberType in(String measurement) {
    return narrower.getOrDefault(measurement, widest);
  }

  public boolean hasLargeIntegers() {
    return widest == NumberType.LARGE_INTEGER || narrower.containsValue(NumberType.LARGE_INTEGER);
  }

  /// Whether the column holds doubles, so that some integers must also be kept in the [FieldMaps].
  boolean needsExactCopies() {
    return widest == NumberType.FLOAT && hasLargeIntegers();
  }

  public static String measurementOf(String seriesKey) {
    String name = Series.tag(seriesKey, Rule.MEASUREMENT_TAG);
    return name == null ? WHOLE_RULE : name;
  }
}
