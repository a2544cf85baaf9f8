package io.relais.plugins.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toUnmodifiableSet;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.text.Normalizer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An [SqlTable] in MySQL or MariaDB. Strings reach the server as hexadecimal literals, which need
/// no escaping in any SQL mode.
///
/// Limits: 190 columns, so that any row fits into an InnoDB page.
final class MysqlTable implements SqlTable {
  static final int NO_SUCH_TABLE = 1146;

  private static final int COLUMNS_MAX = 190;
  private static final int STATEMENT_CHARS = 512 << 10;

  /// The number of keys in one lookup. The server would scan the whole table for a long list.
  private static final int LOOKUP_KEYS = 500;

  private static final int DUPLICATE_KEY = 1062;
  private static final int LOCK_WAIT_TIMEOUT = 1205;

  /// Errors that a row causes, although their SQLSTATE does not say so.
  private static final Set<Integer> ROW_ERRORS =
      Stream.of(
              List.of(1118, 1265, 1366, 3751), // a row or a value does not fit
              List.of(1364, 1423), // a column of a table or a view has no default
              List.of(1526), // no partition
              List.of(1369, 3819), // a view's check option, a check constraint
              List.of(1172, 1643, 1644), // a trigger's ambiguous lookup, or its signal
              List.of(1300, 1411, 1525, 1977, 3854), // an expression cannot convert a value
              List.of(4035, 4036, 4037, 4038, 4039, 4040), // invalid JSON in MariaDB
              List.of(1117, 1163, 1347)) // a table, an engine or a view takes no new column
          .flatMap(List::stream)
          .collect(toUnmodifiableSet());

  private static final Pattern INTEGER = Pattern.compile("\\s*[+-]?\\d+\\s*");

  /// Tells the columns that belong to one spelling of a name from those of the operator.
  private static final String ADDED_COMMENT = "Relais has added this column";

  private static final String TEXT = "mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin";
  private static final Map<String, Integer> INTEGER_BITS =
      Map.of("tinyint", 8, "smallint", 16, "mediumint", 24, "int", 32, "bigint", 64);
  private static final List<String> INNODB_COLUMNS =
      List.of("DB_ROW_ID", "DB_TRX_ID", "DB_ROLL_PTR", "FTS_DOC_ID");

  /// @param key and `values` are in parentheses
  private record Row(long id, String key, String values) {}

  private final Connection connection;
  private final String unquoted;
  private final String table; // quoted
  private final long packetBytes;
  private final Map<String, String> spellings = new HashMap<>(); // of columns, by folded name
  private final Map<String, String> ofOperator = new HashMap<>(); // columns, by folded name
  private final Map<String, String> enumTypes = new HashMap<>(); // by column

  /// @param packetBytes the size of the largest statement that the server accepts
  MysqlTable(Connection connection, String measurement, long packetBytes) {
    this.connection = connection;
    this.packetBytes = packetBytes;
    unquoted = SqlNames.shortened(encoded(measurement), measurement);
    table = quote(unquoted);
    for (String column : INNODB_COLUMNS) {
      spellings.put(folded(column), column);
    }
  }

  @Override
  public String name() {
    return table;
  }

  @Override
  public int columnsMax() {
    return COLUMNS_MAX;
  }

  // ---- names

  /// A column of the operator is used whatever its case. Otherwise, a name that the server would
  /// confuse with another column ends in a hash.
  @Override
  public String identifier(String name) {
    String encoded = encoded(name);
    String plain = SqlNames.shortened(encoded, name);
    String distinct = SqlNames.hashed(encoded, name);
    if (distinct.equals(spellings.get(folded(distinct)))) {
      return distinct;
    }
    String existing = ofOperator.get(folded(plain));
    if (existing != null && existing.equalsIgnoreCase(plain)) {
      return existing;
    }
    return claim(plain) ? plain : claim(distinct) ? distinct : identifier(name + "_");
  }

  /// @return false if another spelling of this column name is in use
  private boolean claim(String column) {
    return spellings.computeIfAbsent(folded(column), unused -> column).equals(column);
  }

  /// Column names ignore case, and in some versions accents.
  private static String folded(String column) {
    return Normalizer.normalize(column.replace('ß', 's'), Normalizer.Form.NFKD)
        .replaceAll("\\p{M}", "")
        .toUpperCase(Locale.ROOT)
        .toLowerCase(Locale.ROOT);
  }

  /// Percent-encodes what a name cannot have: control characters, characters of four bytes, and a
  /// space at either end.
  private static String encoded(String name) {
    var encoded = new StringBuilder();
    for (int i = 0; i < name.length(); i = name.offsetByCodePoints(i, 1)) {
      int next = name.codePointAt(i);
      boolean isAtEnd = i == 0 || i == name.length() - 1;
      if (Character.isISOControl(next) || next > 0xFFFF || (next == ' ' && isAtEnd)) {
        encoded.append(
            HexFormat.of()
                .withUpperCase()
                .withPrefix("%")
                .formatHex(Character.toString(next).getBytes(UTF_8)));
      } else {
        encoded.append((char) next);
      }
    }
    return encoded.toString();
  }

  private static String quote(String identifier) {
    return '`' + identifier.replace("`", "``") + '`';
  }

  // ---- columns

  @Override
  public List<Column> columns() throws SQLException {
    List<Column> columns = new ArrayList<>();
    INNODB_COLUMNS.forEach(column -> columns.add(new Column(column, Kind.SYSTEM, null)));
    var key = new MysqlKey(unquoted, table);
    try (Statement query = statement();
        ResultSet result = query.executeQuery("SHOW FULL COLUMNS FROM " + table)) {
      while (result.next()) {
        Column column = readColumn(result);
        columns.add(column);
        key.add(
            column.name(),
            result.getString("Type"),
            result.getString("Key").equals("PRI"),
            result.getString("Null").equals("NO")
                && result.getString("Default") == null
                && result.getString("Extra").isEmpty());
      }
    } catch (SQLException e) {
      if (e.getErrorCode() != NO_SUCH_TABLE) {
        throw e;
      }
    }
    key.check(this::select);
    return columns;
  }

  private List<Map<String, String>> select(String sql) throws SQLException {
    List<Map<String, String>> rows = new ArrayList<>();
    try (Statement query = statement();
        ResultSet result = query.executeQuery(sql)) {
      while (result.next()) {
        Map<String, String> row = new HashMap<>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          String value = result.getString(i);
          if (value != null) {
            row.put(result.getMetaData().getColumnLabel(i), value);
          }
        }
        rows.add(row);
      }
    }
    return rows;
  }

  private Column readColumn(ResultSet row) throws SQLException {
    String field = row.getString("Field");
    boolean isKey = field.equalsIgnoreCase(TIME) || field.equalsIgnoreCase(POINT_ID);
    String column = isKey ? field.toLowerCase(Locale.ROOT) : field;
    String type = row.getString("Type");
    String family = type.replaceFirst("(?s)\\W.*", "");
    Integer bits = INTEGER_BITS.get(family);
    Kind kind;
    if (row.getString("Extra").matches("(?is).*(VIRTUAL|STORED) GENERATED.*")) {
      kind = Kind.OTHER;
    } else if (bits != null || family.matches("double|float|decimal")) {
      kind = Kind.NUMBER;
    } else {
      kind = family.matches("(var)?char|(tiny|medium|long)?text|enum") ? Kind.TEXT : Kind.OTHER;
    }
    if (family.equals("enum")) {
      enumTypes.put(column, type);
    }
    Integers range = null;
    if (bits != null) {
      range =
          type.contains("unsigned")
              ? new Integers(0, Integers.signed(Math.min(Long.SIZE, bits + 1)).max())
              : Integers.signed(bits);
    }
    spellings.put(folded(column), column);
    if (!isKey && !row.getString("Comment").startsWith("Relais ")) {
      ofOperator.put(folded(column), column);
    }
    return new Column(column, kind, range);
  }

  /// The time is a `datetime`, because a `timestamp` ends in 2038.
  @Override
  public void create() throws SQLException {
    execute(
        "CREATE TABLE IF NOT EXISTS %s (time datetime(6) NOT NULL COMMENT 'UTC', point_id bigint NOT NULL, PRIMARY KEY (time, point_id)) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4"
            .formatted(table));
  }

  @Override
  public void add(List<Addition> added) throws SQLException {
    execute("SET SESSION lock_wait_timeout = " + LOCK_TIMEOUT_SECONDS);
    try {
      execute(
          added.stream()
              .map(MysqlTable::definition)
              .collect(joining(", ", "ALTER TABLE " + table + " ", "")));
    } catch (SQLException e) {
      throw e.getErrorCode() == LOCK_WAIT_TIMEOUT ? SqlTable.inUse(table, added, e) : e;
    }
  }

  private static String definition(Addition addition) {
    Object sample = addition.sample();
    return "ADD COLUMN %s %s COMMENT '%s'"
        .formatted(
            quote(addition.column()),
            sample instanceof String ? TEXT : sample instanceof Long ? "bigint" : "double",
            ADDED_COMMENT);
  }

  // ---- rows

  @Override
  public void insertRows(List<String> names, List<Map<String, Object>> rows) throws SQLException {
    String insert =
        names.stream()
            .map(MysqlTable::quote)
            .collect(joining(",", "INSERT INTO " + table + " (", ") VALUES "));
    long charsMax = packetBytes - insert.getBytes(UTF_8).length - 1_024;
    Set<Long> ids = new HashSet<>();
    List<Row> pending = new ArrayList<>();
    long chars = 0;
    for (Map<String, Object> values : rows) {
      checkEnums(values);
      var row =
          new Row(
              (Long) requireNonNull(values.get(POINT_ID)),
              tuple(List.of(TIME, POINT_ID), values),
              tuple(names, values));
      if (row.values.length() > charsMax) {
        throw new SQLException(
            "a point needs %d bytes, but max_allowed_packet is %d"
                .formatted(row.values.length(), packetBytes),
            "22001");
      }
      if (chars + row.values.length() > Math.min(STATEMENT_CHARS, charsMax)) {
        insertNew(insert, pending);
        pending.clear();
        chars = 0;
      }
      if (ids.add(row.id)) {
        pending.add(row);
        chars += row.values.length() + 1;
      }
    }
    insertNew(insert, pending);
  }

  /// Even in a strict mode, the server would take a number that is not a label for the position of
  /// a label.
  private void checkEnums(Map<String, Object> values) throws SQLException {
    for (var column : enumTypes.entrySet()) {
      if (values.get(column.getKey()) instanceof String text
          && INTEGER.matcher(text).matches()
          && !column.getValue().contains("'" + text + "'")) {
        throw new SQLException(
            "the enum column %s has no label '%s'".formatted(column.getKey(), text), "22000");
      }
    }
  }

  /// Looks for repeated rows only after a duplicate key. `IGNORE` and `ON DUPLICATE KEY` would also
  /// hide the rows that violate the operator's own constraints.
  private void insertNew(String insert, List<Row> rows) throws SQLException {
    try {
      insertAll(insert, rows);
    } catch (SQLException e) {
      if (e.getErrorCode() != DUPLICATE_KEY) {
        throw e;
      }
      Set<Long> stored = storedIds(rows);
      insertAll(insert, rows.stream().filter(row -> !stored.contains(row.id)).toList());
    }
  }

  private void insertAll(String insert, List<Row> rows) throws SQLException {
    if (!rows.isEmpty()) {
      execute(rows.stream().map(Row::values).collect(joining(",", insert, "")));
    }
  }

  private Set<Long> storedIds(List<Row> rows) throws SQLException {
    Set<Long> ids = new HashSet<>();
    for (int from = 0; from < rows.size(); from += LOOKUP_KEYS) {
      String keys =
          rows.subList(from, Math.min(rows.size(), from + LOOKUP_KEYS)).stream()
              .map(Row::key)
              .collect(joining(","));
      try (Statement query = statement();
          ResultSet result =
              query.executeQuery(
                  "SELECT point_id FROM %s WHERE (time, point_id) IN (%s)"
                      .formatted(table, keys))) {
        while (result.next()) {
          ids.add(result.getLong(1));
        }
      }
    }
    return ids;
  }

  private static String tuple(List<String> names, Map<String, Object> values) {
    return names.stream().map(name -> literal(values.get(name))).collect(joining(",", "(", ")"));
  }

  static String literal(@Nullable Object value) {
    return switch (value) {
      case null -> "NULL";
      case Instant time -> "'" + time.toString().replace('T', ' ').replace("Z", "'");
      case String text -> "_utf8mb4 X'" + HexFormat.of().formatHex(text.getBytes(UTF_8)) + "'";
      default -> value.toString();
    };
  }

  @Override
  public boolean concernsRow(SQLException failure) {
    return String.valueOf(failure.getSQLState()).matches("(20|21|22|23|44|45)...")
        || ROW_ERRORS.contains(failure.getErrorCode());
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = statement()) {
      statement.execute(sql);
    }
  }

  private Statement statement() throws SQLException {
    Statement statement = connection.createStatement();
    statement.setEscapeProcessing(false); // the driver would rewrite a name such as {fn now()}
    return statement;
  }
}
