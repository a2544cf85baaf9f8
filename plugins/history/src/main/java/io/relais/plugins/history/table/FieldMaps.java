package io.relais.plugins.history.table;

import static io.relais.rules.rule.PlainValue.EXACT_MAX;
import static java.util.stream.Collectors.joining;

import io.relais.plugins.history.duckdb.Database;
import io.relais.rules.history.Column;
import io.relais.rules.history.PointSize;
import io.relais.spi.Point;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.duckdb.DuckDBAppender;

/// Builds SQL for the three map columns in which a database rule (a data rule that InfluxDB clients
/// write to) stores most of its fields. The map key is the field's number, `Column.slot`.
///
/// Such a rule has hundreds of fields, but each point has only a few. With one column per field,
/// DuckDB would process and log every missing value, which costs kilobytes per point.
///
/// `numbers` contains every number, so a field can change from integer to float without a rewrite.
/// `integers` contains only the integers that a double cannot hold exactly, including those of a
/// field whose own column holds doubles. `texts` contains the strings. An empty map is stored as
/// NULL.
///
/// Owner: an instance collects the values of one row, and belongs to the history's writer.
public final class FieldMaps {
  static final String NUMBERS = "numbers";
  static final String TEXTS = "texts";
  static final String NAMES = "numbers, integers, texts";

  /// The SQL expression that computes [PointSize#ofValues] for the maps of a row.
  static final String VALUE_BYTES =
      "coalesce(%1$s * cardinality(numbers)::BIGINT, 0) + coalesce(list_sum(list_transform(map_values(texts), lambda v: %1$s + strlen(v)))::BIGINT, 0)"
          .formatted(PointSize.OBJECT_BYTES);

  private final Map<Short, Double> numbers = new LinkedHashMap<>();
  private final Map<Short, Long> integers = new LinkedHashMap<>();
  private final Map<Short, String> strings = new LinkedHashMap<>();

  /// Adds a value to the current row.
  public void put(Column column, Point.Field field, boolean isInteger) {
    short slot = (short) column.slot();
    if (field.text() != null) {
      strings.put(slot, field.text());
      return;
    }
    numbers.put(slot, field.number());
    if (isInteger || field.integer() != null) {
      putExact(column, field);
    }
  }

  /// Adds an integer to the current row if its double may differ from it.
  public void putExact(Column column, Point.Field field) {
    if (Math.abs(field.number()) >= (double) EXACT_MAX) {
      integers.put((short) column.slot(), Columns.integer(field));
    }
  }

  /// Makes the current row one of the [Spacers]. It needs an entry, which belongs to no field,
  /// because DuckDB rewrites the entries of a map column 2,048 at a time too.
  public void putSpacer() {
    strings.put((short) -1, "");
  }

  /// Appends the maps of the current row, and begins the next row.
  public void appendTo(DuckDBAppender to) throws SQLException {
    append(to, numbers);
    append(to, integers);
    append(to, strings);
  }

  private static void append(DuckDBAppender to, Map<Short, ?> values) throws SQLException {
    if (values.isEmpty()) {
      to.appendNull();
    } else {
      to.append(values);
      values.clear();
    }
  }

  static void addTo(Database database, String table) throws SQLException {
    for (String column :
        List.of(
            "numbers MAP(SMALLINT, DOUBLE)",
            "integers MAP(SMALLINT, BIGINT)",
            "texts MAP(SMALLINT, VARCHAR)")) {
      database.run("ALTER TABLE " + table + " ADD COLUMN " + column);
    }
  }

  /// Returns the SQL expression for a field's value, which is NULL in rows without that field.
  static String value(Column field, boolean isInteger) {
    String key = "[" + field.slot() + "::SMALLINT]";
    if (field.kind() == Column.Kind.TEXT) {
      return TEXTS + key;
    }
    return isInteger
        ? "coalesce(integers%1$s, try_cast(numbers%1$s AS BIGINT))".formatted(key)
        : NUMBERS + key;
  }

  static String exactInteger(Column field) {
    return "integers[" + field.slot() + "::SMALLINT]";
  }

  /// Returns an SQL condition for the integers that a double may not hold.
  static String isLarge(String column) {
    return "%1$s NOT BETWEEN -%2$s AND %2$s".formatted(column, EXACT_MAX);
  }

  /// Returns the end of an ALTER TABLE statement that copies the large integers of a column into
  /// `integers`. Unlike an UPDATE, it leaves the rows in their places. It builds the map as text,
  /// because DuckDB has no map functions while it replays the statement from its write-ahead log.
  static String copyIntegers(Column field, String column) {
    String others =
        "CASE WHEN integers::VARCHAR <> '{}' THEN ', ' || substring(integers::VARCHAR, 2) ELSE '}' END";
    return " ALTER integers TYPE MAP(SMALLINT, BIGINT) USING CASE WHEN %s THEN ('{%s=' || %s::VARCHAR || %s)::MAP(SMALLINT, BIGINT) ELSE integers END"
        .formatted(isLarge(column), field.slot(), column, others);
  }

  /// Returns the column expressions `slot` and `v`, which produce one row per map entry.
  static String entries(String map) {
    return "unnest(map_keys(%1$s))::INTEGER AS slot, unnest(map_values(%1$s)) AS v".formatted(map);
  }

  /// Returns an SQL condition for the rows that have at least one of the fields.
  static String hasAny(List<Column> fields) {
    return "coalesce(list_has_any(list_concat(map_keys(numbers), map_keys(texts)), %s), false)"
        .formatted(slots(fields));
  }

  /// Returns the assignments for an UPDATE that removes the values of the fields.
  static String clear(List<Column> fields) {
    return Stream.of(NAMES.split(", ", -1))
        .map(
            map ->
                "%1$s = map_from_entries(list_filter(map_entries(%1$s), lambda e: NOT list_contains(%2$s, e.key)))"
                    .formatted(map, slots(fields)))
        .collect(joining(", "));
  }

  private static String slots(List<Column> fields) {
    return "'" + fields.stream().map(Column::slot).toList() + "'::SMALLINT[]";
  }

  /// Reads the three map columns (`numbers`, `integers` and `texts`) from a row.
  ///
  /// @param first the index of the first of these columns
  /// @return the field values, keyed by field number (`Column.slot`). An integer is returned as a
  ///   `Double` if a double holds it exactly
  static Map<Integer, Object> read(ResultSet row, int first) throws SQLException {
    Map<Integer, Object> values = new LinkedHashMap<>();
    for (int index = first; index < first + 3; index++) {
      if (row.getObject(index) instanceof Map<?, ?> map) {
        map.forEach((slot, value) -> values.put(((Number) slot).intValue(), value));
      }
    }
    return values;
  }
}
