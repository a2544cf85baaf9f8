package io.relais.plugins.sql;

import static io.relais.plugins.sql.SqlNames.storable;
import static io.relais.plugins.sql.SqlTable.POINT_ID;
import static io.relais.plugins.sql.SqlTable.TIME;
import static java.util.Objects.requireNonNullElse;

import io.relais.formats.Sha256;
import io.relais.plugins.sql.SqlTable.Addition;
import io.relais.plugins.sql.SqlTable.Integers;
import io.relais.plugins.sql.SqlTable.Kind;
import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.toolkit.Bisector;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes points to an [SqlTable], and decides which column each tag and field goes to. Each write
/// has its own writer, which reads the columns again, so operators and other nodes may change the
/// table at any time.
///
/// A row's primary key is its time and `point_id`, a hash of the whole point. So a duplicate point
/// adds no row, and different points within the same microsecond get separate rows.
///
/// Owner: the connection's thread.
final class TableWriter {
  private final SqlTable table;
  private final Map<String, Kind> columns = new HashMap<>();
  private final Map<String, String> identifiers = new HashMap<>();
  private final Set<String> used = new LinkedHashSet<>(List.of(TIME, POINT_ID));
  private final List<Addition> additions = new ArrayList<>();
  private final Map<String, Integers> integers = new HashMap<>();
  // the fields that have numeric values in the points being inserted
  private final Set<String> numbers = new HashSet<>();
  private final MessageDigest digest = Sha256.newDigest();
  private int width; // the number of columns, excluding system columns
  private String unplaced = ""; // the last column refused because the table is full

  /// Reads the columns, and creates the table if it is missing.
  TableWriter(SqlTable table) throws SQLException {
    this.table = table;
    readColumns();
    if (width == 0) {
      table.create();
      readColumns();
    }
    if (!columns.containsKey(TIME) || !columns.containsKey(POINT_ID)) {
      throw new SQLException(
          "the table %s lacks the time or point_id column; rename the table or the rule, or use another schema"
              .formatted(table.name()));
    }
  }

  private void readColumns() throws SQLException {
    for (SqlTable.Column column : table.columns()) {
      columns.put(column.name(), column.kind());
      width += column.kind() == Kind.SYSTEM ? 0 : 1;
      if (column.range() != null) {
        integers.put(column.name(), column.range());
      }
    }
  }

  /// Inserts all points, or changes nothing if a point needs a column beyond the limit.
  Bisector.Outcome insert(List<Point> points) throws SQLException {
    noteNumbers(points);
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Point point : points) {
      int earlierAdditions = additions.size();
      if (!addRow(rows, point)) {
        keepAdditions(earlierAdditions);
      }
    }
    if (rows.size() < points.size()) {
      return new Bisector.Refused(
          "The table %s needs a column, such as '%s', beyond the limit of %d; add the column yourself, or narrow the rule's fields"
              .formatted(table.name(), unplaced, table.columnsMax()),
          rows.isEmpty() ? Bisector.Fault.EVERY_ITEM : Bisector.Fault.SOME_ITEMS);
    }
    if (!additions.isEmpty()) {
      table.add(additions);
    }
    table.insertRows(List.copyOf(used), rows);
    return Bisector.Stored.ALL;
  }

  /// Withdraws the columns that a refused point has claimed, so that they do not count against the
  /// other points.
  private void keepAdditions(int count) {
    while (additions.size() > count) {
      String column = additions.removeLast().column();
      columns.remove(column);
      integers.remove(column);
      width--;
    }
  }

  /// A new column without a suffix goes to a field's numbers, even if a string precedes them.
  private void noteNumbers(List<Point> points) {
    for (Point point : points) {
      for (Field field : point.fields()) {
        if (field.text() == null && !point.tags().containsKey(field.name())) {
          numbers.add(field.name());
        }
      }
    }
  }

  /// @return false if the table has no room for a column that the point needs
  private boolean addRow(List<Map<String, Object>> rows, Point point) {
    Map<String, Object> row = new HashMap<>();
    row.put(TIME, Instant.EPOCH.plusNanos(point.timeNanos()).truncatedTo(ChronoUnit.MICROS));
    row.put(POINT_ID, id(point));
    for (var tag : point.tags().entrySet()) {
      if (!place(row, tag.getKey(), Kind.TEXT, storable(tag.getValue()))) {
        return false;
      }
    }
    for (Field field : point.fields()) {
      String text = field.text();
      boolean fits =
          text == null
              ? place(
                  row,
                  field.name(),
                  Kind.NUMBER,
                  field.integer() == null ? (Object) field.number() : (Object) field.integer())
              : placeText(row, field.name(), storable(text));
      if (!fits) {
        return false;
      }
    }
    rows.add(row);
    return true;
  }

  private boolean placeText(Map<String, Object> row, String name, String text) {
    String column = identifiers.computeIfAbsent(name, table::identifier);
    boolean isNew = !columns.containsKey(column);
    return place(row, isNew && numbers.contains(name) ? name + "_text" : name, Kind.TEXT, text);
  }

  /// Puts a value into the column with the given name, and adds the column if needed. If the row
  /// already has a value in that column, or the column has another type, the value goes into
  /// `NAME_text` or `NAME_number` instead.
  ///
  /// @return false if the table has no room for another column
  private boolean place(Map<String, Object> row, String name, Kind kind, Object value) {
    String column = identifiers.computeIfAbsent(name, table::identifier);
    if (!columns.containsKey(column)) {
      if (width >= table.columnsMax()) {
        unplaced = column;
        return false;
      }
      width++;
      columns.put(column, kind);
      additions.add(new Addition(column, value));
      if (value instanceof Long) {
        integers.put(column, Integers.signed(Long.SIZE));
      }
    }
    Object fitted = fitted(column, value);
    if (columns.get(column) != kind || fitted == null || row.putIfAbsent(column, fitted) != null) {
      return place(row, name + (kind == Kind.TEXT ? "_text" : "_number"), kind, value);
    }
    used.add(column);
    return true;
  }

  /// Converts a number to a `long` for an integer column, which would reject `21.0`.
  ///
  /// @return the value to write, or null if the column cannot hold the value
  private @Nullable Object fitted(String column, Object value) {
    Integers range = integers.get(column);
    if (range == null || !(value instanceof Number number)) {
      return value;
    }
    long whole = number.longValue();
    return (double) whole == number.doubleValue() && whole <= range.max() && whole >= range.min()
        ? whole
        : null;
  }

  private long id(Point point) {
    var all = new StringBuilder().append(point.timeNanos());
    Consumer<String> add = text -> all.append(' ').append(text.length()).append(':').append(text);
    point.tags().keySet().forEach(add);
    point.tags().values().forEach(add);
    all.append(';');
    for (Field field : point.fields()) {
      add.accept(field.name());
      if (field.text() == null) {
        all.append(requireNonNullElse(field.integer(), Double.doubleToLongBits(field.number())));
      } else {
        add.accept(field.text());
      }
    }
    return SqlNames.hash(digest, all.toString());
  }
}
