package io.relais.plugins.history.table;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.relais.rules.history.Column;
import io.relais.rules.history.ValueType;
import io.relais.spi.Point;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads all values of a row in the points table, with the fields and types that the measurement
/// had when this object was created.
///
/// Owner: one transaction.
public final class RowFields {
  private final Map<Integer, Column> bySlot = new HashMap<>();
  private final BitSet integerSlots = new BitSet();
  private final List<Column> inColumns;
  private final boolean hasMaps;
  private final String sql;
  private final String bytesSql;

  public RowFields(StoredMeasurement measurement) {
    Tables tables = measurement.tables;
    List<Column> fields = measurement.fields();
    for (Column field : fields) {
      bySlot.put(field.slot(), field);
      integerSlots.set(field.slot(), measurement.typeOf(field) == ValueType.INTEGER);
    }
    inColumns = fields.stream().filter(field -> !tables.isMapped(field)).toList();
    hasMaps = tables.hasMaps();
    sql =
        inColumns.stream()
            .map(field -> ", " + tables.column(field, integerSlots.get(field.slot())))
            .collect(joining("", "", hasMaps ? ", " + FieldMaps.NAMES : ""));
    bytesSql = tables.valueBytes(fields);
  }

  /// Returns the columns to select, each after a comma.
  public String sql() {
    return sql;
  }

  /// Returns the SQL expression for the heap that the values of a row take.
  public String bytesSql() {
    return bytesSql;
  }

  /// @param first the index of the first column of [#sql]
  public List<Point.Field> read(ResultSet row, int first) throws SQLException {
    List<Point.Field> values = new ArrayList<>();
    Map<Integer, Object> inMaps =
        hasMaps ? FieldMaps.read(row, first + inColumns.size()) : new HashMap<>();
    for (int i = 0; i < inColumns.size(); i++) {
      Object exact = inMaps.isEmpty() ? null : inMaps.remove(inColumns.get(i).slot());
      add(values, inColumns.get(i), exact == null ? row.getObject(first + i) : exact);
    }
    inMaps.forEach((slot, value) -> add(values, requireNonNull(bySlot.get(slot)), value));
    return values;
  }

  private void add(List<Point.Field> values, Column field, @Nullable Object value) {
    if (value instanceof Number number) {
      values.add(
          number instanceof Long || integerSlots.get(field.slot())
              ? Point.Field.ofInteger(field.name(), number.longValue())
              : Point.Field.of(field.name(), number.doubleValue()));
    } else if (value != null) {
      values.add(Point.Field.of(field.name(), value.toString()));
    }
  }
}
