package io.relais.plugins.history.table;

import static java.util.stream.Collectors.joining;

import io.relais.plugins.history.duckdb.Database;
import io.relais.rules.history.Column;
import io.relais.rules.history.PointSize;
import io.relais.spi.Point;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.duckdb.DuckDBAppender;
import org.jspecify.annotations.Nullable;

/// The tables that hold the points and summaries of one measurement, or of up to [#SHARING] small
/// measurements, each of which belongs to a single device. Each column that is written uses memory,
/// so thousands of devices cannot each have their own tables.
///
/// A small measurement has a negative ID. In shared tables, the `owner` column contains that ID,
/// and each field number (slot) has one column per type, such as `n3` (number), `i3` (integer) and
/// `t3` (text). An integer is also stored in `n3`, so that the field can become floating point
/// without changing the table.
///
/// For a data rule that InfluxDB clients write to, only the first [#DATABASE_COLUMNS] fields get a
/// column. All later fields are stored in the [FieldMaps], which are the last columns of the table.
///
/// Owner: the history's writer. Any thread may query the table and column names.
public final class Tables {
  public static final int SHARING = 64;

  /// How many fields get their own column in a data rule that InfluxDB clients write to. Further
  /// fields go into the [FieldMaps]. A column is faster than a map entry, but costs time in every
  /// row that lacks the field.
  public static final int DATABASE_COLUMNS = 8;

  private record Slot(char type, int number) {
    static Slot of(String column) {
      return new Slot(column.charAt(0), Integer.parseInt(column.substring(1)));
    }
  }

  public final boolean isShared;

  /// Whether version 1.1.0 can still use these tables.
  public final boolean hasOldFormat;

  private final String suffix;
  // the field columns of a table that several measurements share, in table order
  private final List<Slot> slots = new ArrayList<>();
  // the numbers of the fields that have their own column; unused if the tables are shared
  private final Set<Integer> slotsWithColumn = ConcurrentHashMap.newKeySet();
  private volatile boolean hasMaps;

  public Tables(int measurement, boolean hasOldFormat) {
    this.hasOldFormat = hasOldFormat;
    isShared = measurement < 0;
    suffix = suffix(measurement);
  }

  public static String suffix(int measurement) {
    return measurement < 0
        ? "shared_" + (-1 - measurement) / SHARING
        : Integer.toString(measurement);
  }

  public String points() {
    return "relais.points_" + suffix;
  }

  /// Returns the name of the table that caches precomputed aggregates: the table of the
  /// `SummaryCache`, or in the old format, of the [MinuteSummaries].
  public String cache() {
    return (hasOldFormat ? "relais.minutes_" : "relais.summaries_") + suffix;
  }

  /// Returns the name of the table with the 15-minute summaries of expired points (`Quarters`).
  public String quarters() {
    return "relais.quarters_" + suffix;
  }

  /// Creates missing tables, and migrates tables in the old format.
  public void open(Database database) throws SQLException {
    create(database, points(), "time TIMESTAMP_NS, series INTEGER, chunk INTEGER");
    create(database, quarters(), Summaries.OLD_COLUMNS);
    if (hasOldFormat) {
      create(database, cache(), MinuteSummaries.COLUMNS);
    } else {
      database.run("DROP TABLE IF EXISTS relais.minutes_" + suffix);
      create(database, cache(), Summaries.OLD_COLUMNS + ", is_of_hours BOOLEAN");
      for (String table : List.of(quarters(), cache())) {
        for (String column : Summaries.NEW_COLUMNS) {
          database.run(
              "ALTER TABLE %s ADD COLUMN IF NOT EXISTS %s DOUBLE".formatted(table, column));
        }
      }
    }
    database.each(
        "DESCRIBE " + points(),
        row -> {
          String column = row.getString(1);
          if (column.matches("[nit]\\d+")) {
            slots.add(Slot.of(column));
          } else if (column.matches("c\\d+")) {
            slotsWithColumn.add(Slot.of(column).number);
          } else if (column.equals(FieldMaps.NUMBERS)) {
            hasMaps = true;
          }
        });
  }

  public boolean hasMaps() {
    return hasMaps;
  }

  /// Whether the values of a field are in the [FieldMaps].
  public boolean isMapped(Column field) {
    return hasMaps && !slotsWithColumn.contains(field.slot());
  }

  /// Returns how many fields have their own column. Applies only to a table that is not shared.
  int fieldColumns() {
    return slotsWithColumn.size();
  }

  private void create(Database database, String table, String columns) throws SQLException {
    database.run(
        "CREATE TABLE IF NOT EXISTS %s (%s%s)"
            .formatted(table, columns, isShared ? ", owner INTEGER" : ""));
  }

  public void drop(Database database) throws SQLException {
    for (String table : List.of(points(), cache(), quarters())) {
      database.run("DROP TABLE " + table);
    }
  }

  /// Returns the SQL expression for a field's value in the points table. This is a column name,
  /// unless the field is stored in the [FieldMaps].
  String column(Column field, boolean isInteger) {
    if (isMapped(field)) {
      return FieldMaps.value(field, isInteger);
    }
    String type = field.kind() == Column.Kind.TEXT ? "t" : isInteger ? "i" : "n";
    return (isShared ? type : "c") + field.slot();
  }

  void add(Database database, Column field, boolean isInteger, boolean isOfDatabase)
      throws SQLException {
    if (isOfDatabase && fieldColumns() >= DATABASE_COLUMNS) {
      addMaps(database);
    }
    if (hasMaps) {
      return;
    }
    String column = column(field, isInteger);
    if (isShared) {
      if (isInteger) {
        add(database, field, false, isOfDatabase);
      }
      if (slots.contains(Slot.of(column))) {
        return;
      }
      slots.add(Slot.of(column));
    } else {
      slotsWithColumn.add(field.slot());
    }
    database.run(
        "ALTER TABLE %s ADD COLUMN %s %s"
            .formatted(
                points(),
                column,
                field.kind() == Column.Kind.TEXT ? "VARCHAR" : isInteger ? "BIGINT" : "DOUBLE"));
  }

  void addMaps(Database database) throws SQLException {
    if (!isShared && !hasMaps) {
      FieldMaps.addTo(database, points());
      hasMaps = true;
    }
  }

  /// Converts a column of integers to doubles. The [FieldMaps] keep the integers that this rounds.
  void allowFractions(Database database, Column field) throws SQLException {
    if (isShared || isMapped(field)) {
      return;
    }
    String column = column(field, false);
    String isLarge = FieldMaps.isLarge(column);
    if (database.number("SELECT 1 FROM %s WHERE %s LIMIT 1".formatted(points(), isLarge), 0) > 0) {
      addMaps(database);
      database.run("ALTER TABLE " + points() + FieldMaps.copyIntegers(field, column));
    }
    database.run("ALTER TABLE " + points() + " ALTER " + column + " TYPE DOUBLE");
  }

  /// Returns the SQL expression for the integers in a column that has become floating point.
  String integersAmongFloats(Column field) {
    if (isMapped(field)) {
      return column(field, true);
    }
    String cast = "try_cast(%s AS BIGINT)".formatted(column(field, false));
    return hasMaps ? "coalesce(%s, %s)".formatted(FieldMaps.exactInteger(field), cast) : cast;
  }

  /// Removes a field that no longer has any values.
  void remove(Database database, Column field) throws SQLException {
    if (!isShared && !isMapped(field)) {
      database.run("ALTER TABLE " + points() + " DROP COLUMN " + column(field, false));
      slotsWithColumn.remove(field.slot());
    }
  }

  /// Returns an SQL condition for the rows that have at least one of the fields.
  public String hasAny(List<Column> fields) {
    return byPlace(fields, field -> column(field, false) + " IS NOT NULL", FieldMaps::hasAny)
        .map(condition -> " OR " + condition)
        .collect(joining("", "(false", ")"));
  }

  /// Returns the SQL expression that computes [PointSize#ofValues] for a row with these fields.
  String valueBytes(List<Column> fields) {
    return byPlace(fields, this::columnBytes, unused -> FieldMaps.VALUE_BYTES)
        .map(bytes -> " + " + bytes)
        .collect(joining("", "0::BIGINT", ""));
  }

  private String columnBytes(Column field) {
    String column = column(field, false);
    return field.kind() == Column.Kind.TEXT
        ? "coalesce(%s + strlen(%s), 0)".formatted(PointSize.OBJECT_BYTES, column)
        : "%s * (%s IS NOT NULL)::INTEGER".formatted(PointSize.OBJECT_BYTES, column);
  }

  /// Returns the assignments for an UPDATE that removes the values of the fields.
  public String clear(List<Column> fields) {
    // The maps can also have exact integers of the fields that have their own columns.
    return Stream.concat(
            fields.stream().filter(field -> !isMapped(field)).map(this::clearColumn),
            hasMaps ? Stream.of(FieldMaps.clear(fields)) : Stream.empty())
        .collect(joining(", "));
  }

  /// Returns one SQL fragment for each field that has its own column, and a single fragment for all
  /// fields that are stored in the [FieldMaps].
  private Stream<String> byPlace(
      List<Column> fields,
      Function<Column, String> ofColumn,
      Function<List<Column>, String> ofMaps) {
    List<Column> mapped = fields.stream().filter(this::isMapped).toList();
    return Stream.concat(
        fields.stream().filter(field -> !isMapped(field)).map(ofColumn),
        mapped.isEmpty() ? Stream.empty() : Stream.of(ofMaps.apply(mapped)));
  }

  private String clearColumn(Column field) {
    String column = column(field, false);
    boolean hasIntegers =
        field.kind() == Column.Kind.NUMBER && slots.contains(new Slot('i', field.slot()));
    return column + " = NULL" + (hasIntegers ? ", " + column(field, true) + " = NULL" : "");
  }

  public DuckDBAppender appender(Database database) throws SQLException {
    return database.appender("points_" + suffix);
  }

  /// Returns an appender for the table of the `SummaryCache`.
  public DuckDBAppender cacheAppender(Database database) throws SQLException {
    return database.appender("summaries_" + suffix);
  }

  /// Appends the measurement's ID (`owner`) and the field values to the current row of a table that
  /// several measurements share. The caller has already appended `time`, `series` and `chunk`.
  public void appendShared(DuckDBAppender to, int owner, Point.@Nullable Field[] bySlot)
      throws SQLException {
    to.append(owner);
    for (Slot slot : slots) {
      Point.Field field = bySlot[slot.number];
      append(
          to,
          field == null || (slot.type == 't') != (field.text() != null) ? null : field,
          slot.type == 'i');
    }
  }

  public static void append(DuckDBAppender to, Point.@Nullable Field field, boolean isInteger)
      throws SQLException {
    if (field == null) {
      to.appendNull();
    } else if (isInteger) {
      to.append(Columns.integer(field));
    } else if (field.text() == null) {
      to.append(field.number());
    } else {
      to.append(field.text());
    }
  }

  /// Reads the latest values from each measurement's newest chunk, which holds the points that were
  /// written since the last chunk was full. The rows have the same columns as `relais.latest`.
  ///
  /// @param measurement any measurement that is stored in these tables
  public void readLatest(
      Database database, StoredMeasurement measurement, Database.RowReader reader)
      throws SQLException {
    List<Slot> read =
        isShared
            ? slots.stream().filter(slot -> slot.type != 'i').toList()
            : measurement.fields().stream()
                .filter(field -> !isMapped(field))
                .map(field -> new Slot(field.kind() == Column.Kind.TEXT ? 't' : 'n', field.slot()))
                .toList();
    for (Slot slot : read) {
      String column = String.valueOf(isShared ? slot.type : 'c') + slot.number;
      readLatest(
          database, "%s AS slot, %s AS v".formatted(slot.number, column), slot.type == 't', reader);
    }
    if (hasMaps) {
      readLatest(database, FieldMaps.entries(FieldMaps.NUMBERS), false, reader);
      readLatest(database, FieldMaps.entries(FieldMaps.TEXTS), true, reader);
    }
  }

  /// @param values the SQL expressions for the columns `slot` (the field's number) and `v` (its
  ///   value)
  private void readLatest(
      Database database, String values, boolean isText, Database.RowReader reader)
      throws SQLException {
    database.each(
        """
        SELECT id, series, slot, epoch_ns(max(time)), %s
        FROM (SELECT m.id, series, time, %s FROM %s p JOIN relais.measurements m ON m.id = %s AND m.chunk = p.chunk)
        WHERE v IS NOT NULL GROUP BY 1, 2, 3
        """
            .formatted(
                isText
                    ? "0, arg_max(left(v, %s), time)".formatted(StoredSeries.TEXT_CHARS_MAX)
                    : "arg_max(v, time), NULL",
                values,
                points(),
                isShared ? "owner" : suffix),
        reader);
  }
}
