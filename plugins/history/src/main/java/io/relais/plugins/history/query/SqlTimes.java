package io.relais.plugins.history.query;

import static java.util.Objects.requireNonNull;

import io.relais.plugins.history.duckdb.Database;
import io.relais.rules.history.QueryException;
import io.relais.rules.rule.TimeSpellings;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Lets a statement use timestamps with a time zone. The `time` column has nanosecond precision and
/// no zone. When such a column is combined with other times, DuckDB ignores the offset in a string
/// literal, and rejects a `TIMESTAMPTZ`. This class therefore rewrites the syntax tree to express
/// those times in UTC.
///
/// Owner: one statement; an instance is not reused.
final class SqlTimes {
  private static final Pattern WITH_OFFSET =
      Pattern.compile(
          "\\d{4}-\\d\\d?-\\d\\d?[T ]\\d\\d?:[\\d:.]+ ?([-+]\\d[\\d:]*|[A-Za-z]+/[A-Za-z_/-]+|CES?T)");
  private static final Set<String> TAKING_TIMES =
      Set.of(
          "COMPARISON",
          "BETWEEN",
          "COMPARE_IN",
          "COMPARE_NOT_IN",
          "OPERATOR_COALESCE",
          "-",
          "greatest",
          "least",
          "date_diff",
          "datediff",
          "date_sub",
          "time_bucket");
  private static final Set<String> GIVING_ZONES = Set.of("to_timestamp", "timezone", "strptime");

  private final Database database;
  private final Set<String> textColumns;

  /// @param textColumns the lowercase labels of the string columns. A literal in an expression with
  ///   one of these columns is left unchanged
  SqlTimes(Database database, Set<String> textColumns) {
    this.database = database;
    this.textColumns = textColumns;
  }

  /// @param parsed the statement's syntax tree, which this method modifies
  String inUtc(String sql, JsonNode parsed) throws SQLException {
    JsonNode before = parsed.deepCopy();
    convertToUtc(parsed, false);
    String rewritten = parsed.equals(before) ? sql : toSql(parsed);
    return dropZones(parsed) && mixesZones(rewritten) ? toSql(parsed) : rewritten;
  }

  /// @param isTime whether a string literal at this position is read as a time
  private void convertToUtc(JsonNode node, boolean isTime) throws SQLException {
    if (isTime
        && node.path("literal") instanceof ObjectNode literal
        && WITH_OFFSET.matcher(word(literal, "text")).matches()) {
      TimeSpellings.Written time = time(word(literal, "text"));
      literal.put("text", time.time().atZone(requireNonNull(time.zone())).toInstant().toString());
    }
    JsonNode converted = node.at("/arguments/1/expression");
    if (function(node).equals("timezone")
        && !word(node.at("/arguments/0/expression/literal"), "text").matches("(?i)(Etc/)?(UTC|GMT)")
        && (column(converted).equals("time") || function(converted).equals("now"))) {
      cast(converted, "TIMESTAMP");
      cast(converted, "TIMESTAMPTZ");
    }
    boolean takesTimes = node.has("class") ? takesTimes(node) : isTime;
    for (JsonNode child : node) {
      convertToUtc(child, takesTimes);
    }
  }

  private static TimeSpellings.Written time(String text) {
    try {
      return TimeSpellings.read(text);
    } catch (DateTimeException e) {
      throw new QueryException(
          "'" + text + "' is not a valid time; write it like 2026-03-01T12:00:00+01:00");
    }
  }

  private boolean takesTimes(JsonNode node) {
    return type(node).matches("timestamp.*|datetime")
        || (Stream.of(word(node, "class"), word(node, "type"), function(node))
                .anyMatch(TAKING_TIMES::contains)
            && !hasText(node));
  }

  private boolean hasText(JsonNode node) {
    return type(node).isEmpty()
        && (textColumns.contains(column(node)) || node.valueStream().anyMatch(this::hasText));
  }

  /// @return whether any expression with a time zone was found and cast to `TIMESTAMP`
  private boolean dropZones(JsonNode node) throws SQLException {
    if (GIVING_ZONES.contains(function(node))
        || type(node).matches("timestamp(tz.*| with time zone)")) {
      cast(node, "TIMESTAMP");
      return true;
    }
    boolean found = false;
    for (JsonNode child : node) {
      found |= dropZones(child);
    }
    return found;
  }

  /// Whether DuckDB rejects the statement for mixing times with and without a zone. The check uses
  /// another connection, because an error can abort a transaction.
  private boolean mixesZones(String sql) {
    try (Database other = database.another()) {
      other.run("DESCRIBE FROM query(" + Database.text(sql) + ")");
      return false;
    } catch (SQLException e) {
      // ignore other errors here, because running the statement reports them
      return Database.problem(e).matches(".*(WITH TIME ZONE|TIMESTAMPTZ).*");
    }
  }

  private void cast(JsonNode node, String type) throws SQLException {
    var outer =
        (ObjectNode)
            UserSql.parsed(database, "SELECT 0::" + type).at("/statements/0/node/select_list/0");
    var inner = (ObjectNode) node;
    outer.put("alias", word(inner, "alias")).set("child", inner.deepCopy().put("alias", ""));
    inner.removeAll().setAll(outer);
  }

  private String toSql(JsonNode parsed) throws SQLException {
    return database.read(
        "SELECT json_deserialize_sql(?::JSON)",
        row -> row.next() ? row.getString(1) : "",
        parsed.toString());
  }

  private static String function(JsonNode node) {
    return word(node, "function_name").toLowerCase(Locale.ROOT);
  }

  private static String type(JsonNode cast) {
    return word(cast.path("type_expr"), "type_name").toLowerCase(Locale.ROOT);
  }

  private static String column(JsonNode node) {
    JsonNode names = node.path("column_names");
    return names.path(names.size() - 1).asString("").toLowerCase(Locale.ROOT);
  }

  private static String word(JsonNode node, String name) {
    return node.path(name).isString() ? node.path(name).stringValue() : "";
  }
}
