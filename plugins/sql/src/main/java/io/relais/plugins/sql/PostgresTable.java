package io.relais.plugins.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.toolkit.Bisector;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/// The PostgreSQL table for one measurement (a named set of time series points, as in InfluxDB),
/// for the duration of one transaction. Each transaction reads the columns again, so operators and
/// other nodes may change the table at any time.
///
/// A row's primary key is its time and `point_id`, a hash of the whole point. So a duplicate point
/// adds no row, and different points within the same microsecond get separate rows.
///
/// Owner: the connection's thread. Limits: 300 columns, so that any row fits into a PostgreSQL
/// page.
final class PostgresTable {
  private static final int COLUMNS_MAX = 300;
  private static final int NAME_BYTES_MAX = 63;
  private static final List<String> KEY = List.of("time", "point_id");
  private static final Map<String, Long> INTEGER_MAX =
      Map.of(
          "int2", (long) Short.MAX_VALUE, "int4", (long) Integer.MAX_VALUE, "int8", Long.MAX_VALUE);

  /// The SQL comment that marks a text column as renamable. If numbers later arrive for the same
  /// field, the text column `x` is renamed to `x_text`, and the numbers go into a new column `x`.
  private static final String RENAMABLE_COMMENT =
      "Relais adds _text to this name if numbers arrive";

  private static final String COLUMNS =
      """
      SELECT attname, attnum, typcategory, typname, col_description(attrelid, attnum)
      FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid
      WHERE attrelid = to_regclass(?) AND NOT attisdropped
      """;

  private enum Kind {
    NUMBER,
    TEXT,
    OTHER
  }

  private final Connection connection;
  private final String table; // quoted and schema-qualified
  private final Map<String, Kind> columns = new HashMap<>();
  private final Map<String, String> identifiers = new HashMap<>();
  private final Set<String> used = new LinkedHashSet<>(KEY);
  private final List<String> additions = new ArrayList<>();
  // for each integer column, the largest value that its type can hold
  private final Map<String, Long> integers = new HashMap<>();
  // the fields that have numeric values in the points being inserted
  private final Set<String> numbers = new HashSet<>();
  private final Set<String> renamable = new HashSet<>();
  private final List<String> addedTextColumns = new ArrayList<>();
  private final MessageDigest digest;
  private int width; // the number of columns, excluding system columns
  private String unplaced = ""; // the last column refused because of COLUMNS_MAX

  private PostgresTable(Connection connection, String schema, String measurement) {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JDK has SHA-256", e);
    }
    this.connection = connection;
    table = quote(schema) + "." + quote(identifier(measurement));
  }

  /// Creates the table if it is missing.
  static PostgresTable open(Connection connection, String schema, String measurement)
      throws SQLException {
    var opened = new PostgresTable(connection, schema, measurement);
    opened.readColumns();
    if (opened.columns.isEmpty()) {
      opened.create();
      opened.readColumns();
    }
    if (!opened.columns.keySet().containsAll(KEY)) {
      throw new SQLException(
          "the table %s lacks the time or point_id column; rename the table or the rule, or use another schema"
              .formatted(opened.table));
    }
    return opened;
  }

  private void readColumns() throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(COLUMNS)) {
      query.setString(1, table);
      try (ResultSet result = query.executeQuery()) {
        while (result.next()) {
          boolean system = result.getInt(2) < 0;
          Kind kind =
              switch (result.getString(3)) {
                case "N" -> Kind.NUMBER;
                case "S" -> Kind.TEXT;
                default -> Kind.OTHER;
              };
          columns.put(result.getString(1), system ? Kind.OTHER : kind);
          width += system ? 0 : 1;
          Long maxValue = INTEGER_MAX.get(result.getString(4));
          if (maxValue != null) {
            integers.put(result.getString(1), maxValue);
          }
          if (RENAMABLE_COMMENT.equals(result.getString(5))) {
            renamable.add(result.getString(1));
          }
        }
      }
    }
  }

  private void create() throws SQLException {
    execute(
        "CREATE TABLE %s (time timestamptz, point_id bigint, PRIMARY KEY (time, point_id))"
            .formatted(table));
    String timescale = timescaleSchema(connection);
    if (timescale != null) {
      execute(
          "SELECT %s.create_hypertable(?::regclass, 'time', create_default_indexes => false)"
              .formatted(timescale),
          table);
    }
  }

  /// Returns the quoted name of TimescaleDB's schema, or null if the database does not have the
  /// extension.
  static @Nullable String timescaleSchema(Connection connection) throws SQLException {
    try (Statement query = connection.createStatement();
        ResultSet result =
            query.executeQuery(
                "SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'timescaledb'")) {
      return result.next() ? result.getString(1) : null;
    }
  }

  Bisector.Stored insert(List<Point> points) throws SQLException {
    preferNumbers(points);
    int incomplete = 0;
    var rows = new StringWriter();
    try (JsonGenerator json = JsonMapper.shared().createGenerator(rows)) {
      json.writeStartArray();
      for (Point point : points) {
        incomplete += writeRow(json, point) ? 0 : 1;
      }
      json.writeEndArray();
    }
    if (!additions.isEmpty()) {
      execute("ALTER TABLE " + table + " " + String.join(", ", additions));
    }
    for (String column : addedTextColumns) {
      execute(
          "COMMENT ON COLUMN " + table + "." + quote(column) + " IS '" + RENAMABLE_COMMENT + "'");
    }
    String names = used.stream().map(PostgresTable::quote).collect(Collectors.joining(", "));
    execute(
        """
        INSERT INTO %1$s (%2$s)
        SELECT %2$s FROM json_populate_recordset(NULL::%1$s, ?::json)
        ON CONFLICT (time, point_id) DO NOTHING
        """
            .formatted(table, names),
        rows.toString());
    return new Bisector.Stored(
        incomplete,
        "The table %s has no column for '%s'; Relais stops adding columns at the limit of %d"
            .formatted(table, unplaced, COLUMNS_MAX));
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
          execute("ALTER TABLE " + table + " RENAME " + quote(column) + " TO " + quote(textColumn));
          execute("COMMENT ON COLUMN " + table + "." + quote(textColumn) + " IS NULL");
          columns.remove(column);
          columns.put(textColumn, Kind.TEXT);
        }
      }
    }
  }

  /// @return whether the whole point was written
  private boolean writeRow(JsonGenerator json, Point point) {
    Map<String, Object> row = new HashMap<>();
    row.put(
        "time",
        Instant.EPOCH.plusNanos(point.timeNanos()).truncatedTo(ChronoUnit.MICROS).toString());
    row.put("point_id", id(point));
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
      json.writePOJO(row);
    }
    return placed == point.fields().size();
  }

  private boolean placeText(Map<String, Object> row, String name, String text) {
    String column = identifiers.computeIfAbsent(name, this::identifier);
    boolean isNew = !columns.containsKey(column);
    boolean fits =
        place(row, isNew && numbers.contains(name) ? name + "_text" : name, Kind.TEXT, text);
    if (isNew && columns.containsKey(column)) {
      addedTextColumns.add(column);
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
      if (width >= COLUMNS_MAX) {
        unplaced = column;
        return false;
      }
      width++;
      columns.put(column, kind);
      additions.add(
          "ADD COLUMN "
              + quote(column)
              + (kind == Kind.TEXT
                  ? " text"
                  : value instanceof Long ? " bigint" : " double precision"));
      if (value instanceof Long) {
        integers.put(column, Long.MAX_VALUE);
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
    Long maxValue = integers.get(column);
    if (maxValue == null || !(value instanceof Number number)) {
      return value;
    }
    long whole = number.longValue();
    return (double) whole == number.doubleValue() && whole <= maxValue && whole >= -maxValue - 1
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

  /// Returns the SQL identifier for a name. A long name is shortened and ends in a hash, because
  /// PostgreSQL's own truncation could make two names identical.
  private String identifier(String name) {
    String clean = new String(storable(name).getBytes(UTF_8), UTF_8);
    byte[] bytes = clean.getBytes(UTF_8);
    if (bytes.length <= NAME_BYTES_MAX) {
      return clean.isEmpty() ? "_" : clean;
    }
    String suffix = "_" + HexFormat.of().toHexDigits((int) hash(name));
    int end = NAME_BYTES_MAX - suffix.length();
    while ((bytes[end] & 0xC0) == 0x80) { // inside a multi-byte UTF-8 character
      end--;
    }
    return new String(bytes, 0, end, UTF_8) + suffix;
  }

  private long hash(String text) {
    return ByteBuffer.wrap(digest.digest(text.getBytes(UTF_8))).getLong();
  }

  private static String storable(String text) {
    return text.replace("\0", "%00");
  }

  private static String quote(String identifier) {
    return '"' + identifier.replace("\"", "\"\"") + '"';
  }

  private void execute(String sql, String... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setString(i + 1, parameters[i]);
      }
      statement.execute();
    }
  }
}
