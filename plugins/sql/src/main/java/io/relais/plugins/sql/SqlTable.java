package io.relais.plugins.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.toolkit.Bisector;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The SQL table for one measurement (a named set of time series points, as in InfluxDB), for the
/// duration of one write. This class decides which column each tag and field goes to, and its
/// subclasses speak the dialect of a server. Each write reads the columns again, so operators and
/// other nodes may change the table at any time.
///
/// A row's primary key is its time and `point_id`, a hash of the whole point. So a duplicate point
/// adds no row, and different points within the same microsecond get separate rows.
///
/// Owner: the connection's thread.
abstract sealed class SqlTable permits PostgresTable, MysqlTable {
  static final String TIME = "time";
  static final String POINT_ID = "point_id";

  /// The SQL comment that marks a text column as renamable. If numbers later arrive for the same
  /// field, the text column `x` is renamed to `x_text`, and the numbers go into a new column `x`.
  static final String RENAMABLE_COMMENT = "Relais adds _text to this name if numbers arrive";

  private static final int NAME_BYTES_MAX = 63;

  enum Kind {
    NUMBER,
    TEXT,
    OTHER
  }

  /// The values that an integer column can hold.
  record Integers(long min, long max) {
    static Integers signed(int bits) {
      return new Integers(-1L << (bits - 1), ~(-1L << (bits - 1)));
    }
  }

  /// A column that the table needs.
  ///
  /// @param sample its first value: a `String`, a `Long` or a `Double`
  record Addition(String column, Object sample, boolean isRenamable) {}

  private final int columnsMax;
  private final Map<String, Kind> columns = new HashMap<>();
  private final Map<String, String> identifiers = new HashMap<>();
  private final Set<String> used = new LinkedHashSet<>(List.of(TIME, POINT_ID));
  private final Map<String, Object> additions = new LinkedHashMap<>(); // first values, by column
  private final Map<String, Integers> integers = new HashMap<>();
  // the fields that have numeric values in the points being inserted
  private final Set<String> numbers = new HashSet<>();
  private final Set<String> renamable = new HashSet<>();
  private final MessageDigest digest;
  private int width; // the number of columns, excluding system columns
  private String unplaced = ""; // the last column refused because of `columnsMax`

  SqlTable(int columnsMax) {
    this.columnsMax = columnsMax;
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has SHA-256", e);
    }
  }

  /// Returns the table's name as it is written in SQL.
  abstract String name();

  /// Passes each column to [#onColumn], if the table exists.
  abstract void readColumns() throws SQLException;

  abstract void create() throws SQLException;

  /// Renames a column that has the [#RENAMABLE_COMMENT], and removes the comment.
  abstract void rename(String column, String newName) throws SQLException;

  abstract void add(List<Addition> added) throws SQLException;

  /// Inserts the rows that the table does not have yet.
  ///
  /// @param rows the values by column. The time is an `Instant`
  abstract void insertRows(List<String> names, List<Map<String, Object>> rows) throws SQLException;

  /// Whether an error was caused by a row, and not by the server or the user's privileges.
  abstract boolean concernsRow(SQLException failure);

  /// Returns the column for a tag or a field.
  String identifier(String name) {
    return shortened(storable(name), name);
  }

  /// Reads the columns, and creates the table if it is missing.
  final void open() throws SQLException {
    readColumns();
    if (width == 0) {
      create();
      readColumns();
    }
    if (!hasColumn(TIME) || !hasColumn(POINT_ID)) {
      throw new SQLException(
          "the table %s lacks the time or point_id column; rename the table or the rule, or use another schema"
              .formatted(name()));
    }
  }

  /// @param range null unless the column has an integer type
  final void onColumn(
      String column, Kind kind, @Nullable Integers range, @Nullable String comment) {
    columns.put(column, kind);
    width++;
    if (range != null) {
      integers.put(column, range);
    }
    if (RENAMABLE_COMMENT.equals(comment)) {
      renamable.add(column);
    }
  }

  final void onSystemColumn(String column) {
    columns.put(column, Kind.OTHER);
  }

  final boolean hasColumn(String column) {
    return columns.containsKey(column);
  }

  final Bisector.Stored insert(List<Point> points) throws SQLException {
    preferNumbers(points);
    int incomplete = 0;
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Point point : points) {
      incomplete += addRow(rows, point) ? 0 : 1;
    }
    List<Addition> added = new ArrayList<>();
    additions.forEach(
        (column, sample) -> added.add(new Addition(column, sample, renamable.contains(column))));
    if (!added.isEmpty()) {
      add(added);
    }
    insertRows(List.copyOf(used), rows);
    return new Bisector.Stored(
        incomplete,
        "The table %s has no column for '%s'; Relais stops adding columns at the limit of %d"
            .formatted(name(), unplaced, columnsMax));
  }

  /// Renames a field's text column from `x` to `x_text` when numbers arrive for the field, so that
  /// the numbers get the column name `x` even if a string arrived first.
  private void preferNumbers(List<Point> points) throws SQLException {
    for (Point point : points) {
      for (Field field : point.fields()) {
        if (field.text() != null
            || point.tags().containsKey(field.name())
            || !numbers.add(field.name())) {
          continue;
        }
        String column = identifier(field.name());
        String textColumn = identifier(field.name() + "_text");
        if (renamable.contains(column) && !columns.containsKey(textColumn)) {
          rename(column, textColumn);
          renamable.remove(column);
          columns.remove(column);
          columns.put(textColumn, Kind.TEXT);
        }
      }
    }
  }

  /// @return whether the whole point was written
  private boolean addRow(List<Map<String, Object>> rows, Point point) {
    Map<String, Object> row = new HashMap<>();
    row.put(TIME, Instant.EPOCH.plusNanos(point.timeNanos()).truncatedTo(ChronoUnit.MICROS));
    row.put(POINT_ID, id(point));
    for (var tag : point.tags().entrySet()) {
      if (!place(row, tag.getKey(), Kind.TEXT, storable(tag.getValue()))) {
        return false; // skip the point, because tags identify its time series
      }
    }
    int placed = 0;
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
      placed += fits ? 1 : 0;
    }
    if (placed > 0) {
      rows.add(row);
    }
    return placed == point.fields().size();
  }

  private boolean placeText(Map<String, Object> row, String name, String text) {
    String column = identifiers.computeIfAbsent(name, this::identifier);
    boolean isNew = !columns.containsKey(column);
    boolean fits =
        place(row, isNew && numbers.contains(name) ? name + "_text" : name, Kind.TEXT, text);
    if (isNew && columns.containsKey(column)) {
      renamable.add(column);
    }
    return fits;
  }

  /// Puts a value into the column with the given name, and adds the column if needed. If the row
  /// already has a value in that column, or the column has another type, the value goes into
  /// `NAME_text` or `NAME_number` instead.
  ///
  /// @return false if the table has no room for another column
  private boolean place(Map<String, Object> row, String name, Kind kind, Object value) {
    String column = identifiers.computeIfAbsent(name, this::identifier);
    if (!columns.containsKey(column)) {
      if (width >= columnsMax) {
        unplaced = column;
        return false;
      }
      width++;
      columns.put(column, kind);
      additions.put(column, value);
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
    return (double) whole == number.doubleValue() && whole <= range.max && whole >= range.min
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
    return hash(all.toString());
  }

  /// Returns an identifier that every server accepts in full. A long one is shortened and ends in a
  /// hash of its name, because truncation alone could make two names identical.
  final String shortened(String identifier, String name) {
    byte[] bytes = identifier.getBytes(UTF_8);
    if (bytes.length > NAME_BYTES_MAX) {
      return hashed(identifier, name);
    }
    return bytes.length == 0 ? "_" : new String(bytes, UTF_8);
  }

  final String hashed(String identifier, String name) {
    byte[] bytes = identifier.getBytes(UTF_8);
    String suffix = "_" + HexFormat.of().toHexDigits((int) hash(name));
    int end = Math.min(bytes.length, NAME_BYTES_MAX - suffix.length());
    while (end < bytes.length && (bytes[end] & 0xC0) == 0x80) { // inside a multi-byte character
      end--;
    }
    return new String(bytes, 0, end, UTF_8) + suffix;
  }

  private long hash(String text) {
    return ByteBuffer.wrap(digest.digest(text.getBytes(UTF_8))).getLong();
  }

  static String storable(String text) {
    return text.replace("\0", "%00");
  }
}
