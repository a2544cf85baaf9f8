package io.relais.plugins.history.query;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.write.Catalog;
import io.relais.rules.history.Column;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.Rows;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Runs SQL that users have written. A read-only transaction is not enough protection, because
/// `COMMIT; DELETE ...` would escape it. So DuckDB's parser must first confirm that the SQL is a
/// single SELECT.
///
/// Limits: a result is limited by [#ROWS_MAX], [#BYTES_MAX] and [#VALUE_CHARS_MAX].
final class UserSql {
  private static final int SQL_CHARS_MAX = 20_000;

  /// The parser's time and memory grow quadratically with the number of parentheses, and parsing
  /// cannot be cancelled.
  private static final int PARENTHESES_MAX = 200;

  private static final int ROWS_MAX = 10_000;
  private static final int BYTES_MAX = 8 << 20;

  private static final Pattern PLAIN_TYPE =
      Pattern.compile(
          "BOOLEAN|U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL\\([\\d,]+\\)");

  private UserSql() {}

  /// @return an equivalent statement that can be used as a subquery
  static String checked(Catalog catalog, Database database, String sql) throws SQLException {
    if (sql.length() > SQL_CHARS_MAX || sql.indexOf('\0') >= 0) {
      throw new QueryException(
          "The statement has more than "
              + SQL_CHARS_MAX
              + " characters, or contains a NUL character");
    }
    if (sql.chars().filter(c -> c == '(').count() > PARENTHESES_MAX) {
      throw new QueryException(
          "The statement has more than " + PARENTHESES_MAX + " opening parentheses");
    }
    JsonNode parsed = parsed(database, sql);
    if (parsed.path("error_type").asString("").equals("parser")) {
      throw new QueryException(parsed.path("error_message").asString(""));
    }
    if (parsed.path("statements").size() != 1) {
      throw new QueryException("Write exactly one SELECT statement; SQL cannot change the history");
    }
    new SqlGuard().check(parsed);
    Set<String> stringColumns =
        catalog.measurements().stream()
            .flatMap(measurement -> measurement.columns().stream())
            .filter(column -> column.kind() != Column.Kind.NUMBER)
            .map(column -> column.label().toLowerCase(Locale.ROOT))
            .collect(Collectors.toSet());
    return "SELECT * FROM query("
        + Database.text(new SqlTimes(database, stringColumns).inUtc(sql, parsed))
        + ")";
  }

  static JsonNode parsed(Database database, String sql) throws SQLException {
    try {
      return JsonMapper.shared()
          .readTree(
              database.<String>read(
                  "SELECT json_serialize_sql(?::VARCHAR)::VARCHAR",
                  row -> row.next() ? row.getString(1) : "{}",
                  sql));
    } catch (JacksonException e) {
      throw new QueryException(
          "The statement is nested too deeply, or has a number that is too large");
    }
  }

  static Rows run(Catalog catalog, Database database, String sql) throws SQLException {
    String select = checked(catalog, database, sql);
    List<Described> columns = describe(database, select);
    var values = new StringJoiner(", ");
    var sizes = new StringJoiner(", ", "strlen(concat(", "))");
    for (Described column : columns) {
      // A row with a longer string is left out.
      values.add(
          PLAIN_TYPE.matcher(column.type).matches()
              ? column.place
              : "left((%s)::VARCHAR, %s)".formatted(column.value(), BYTES_MAX));
      sizes.add(column.place);
    }
    // Truncate the result inside DuckDB, because its memory limit does not cover results.
    String rows = "SELECT %s FROM (%s) LIMIT %s".formatted(values, select, ROWS_MAX + 1);
    String size = "(" + sizes + " + " + 24 * columns.size() + ")";
    return database.read(
        "SELECT *, sum(%s) OVER (ROWS UNBOUNDED PRECEDING) AS relais_bytes FROM (%s) QUALIFY relais_bytes - %s <= %s"
            .formatted(size, rows, size, BYTES_MAX),
        found -> read(columns.stream().map(Described::name).toList(), found));
  }

  /// @param place the positional reference to the column, such as `#1`
  record Described(String place, String name, String type) {
    String value() {
      return type.matches("TIMESTAMP[A-Z_ ]*")
          ? "replace(replace(" + place + "::VARCHAR, '+00', ''), ' ', 'T') || 'Z'"
          : place;
    }
  }

  static List<Described> describe(Database database, String select) throws SQLException {
    List<Described> columns = new ArrayList<>();
    database.each(
        "DESCRIBE " + select,
        row ->
            columns.add(
                new Described(
                    "#" + (columns.size() + 1),
                    row.getString("column_name"),
                    row.getString("column_type"))));
    return columns;
  }

  private static Rows read(List<String> names, ResultSet from) throws SQLException {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    while (from.next()) {
      if (rows.size() == ROWS_MAX || from.getDouble(names.size() + 1) > BYTES_MAX) {
        return new Rows(names, rows, true);
      }
      List<@Nullable Object> row = new ArrayList<>(names.size());
      for (int i = 1; i <= names.size(); i++) {
        row.add(from.getObject(i));
      }
      rows.add(row);
    }
    return new Rows(names, rows, false);
  }
}
