package io.relais.plugins.history.query;

import io.relais.plugins.history.duckdb.Database;
import io.relais.rules.history.FormulaGuard;
import io.relais.rules.rule.Quantities;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Builds the SQL that produces the lines of a CSV export. CSV has no types, so if a string column
/// contains values like `21` or `none`, its values and its header are quoted. An import then keeps
/// those values as strings.
final class CsvLines {
  /// The `COPY` options that make DuckDB write the lines unchanged.
  static final String OPTIONS = ", QUOTE '', ESCAPE ''";

  private static final String NEEDS_QUOTES = "[,\"#\\r\\n]";
  private static final String NUMBER = "-?\\d+(\\.\\d+)?(e[-+]?\\d+)?";
  private static final String WITH_SPACE = "^$|^[\\s\\pZ\\pC]|[\\s\\pZ\\pC]$";
  private static final String LOOKS_LIKE_NON_STRING =
      WITH_SPACE
          + "|^[-+−.,\\d]|(?i)^(true|false|"
          + Quantities.NO_VALUE.stream().map(Pattern::quote).collect(Collectors.joining("|"))
          + ")$";

  /// Returns the SQL expression that formats a timestamp column.
  interface TimeFormat {
    String sql(UserSql.Described column);
  }

  private CsvLines() {}

  /// Returns a statement with a single column that contains the CSV lines. The column's name is the
  /// header line.
  ///
  /// @param guards whether to protect against spreadsheet formulas; see [FormulaGuard]
  /// @param tags the names of the tags, whose values need no quotes if they look like numbers
  /// @param numeric the names of the numeric fields. Their columns are strings if they also contain
  ///   words, or integers that a double cannot hold
  static String of(
      Database database,
      String select,
      boolean guards,
      TimeFormat times,
      Set<String> tags,
      Set<String> numeric)
      throws SQLException {
    Set<String> untyped = new HashSet<>(tags);
    untyped.addAll(numeric);
    List<UserSql.Described> columns = UserSql.describe(database, select);
    Set<UserSql.Described> quoted =
        quoted(
            database,
            select,
            columns.stream().filter(column -> column.type().equals("VARCHAR")).toList(),
            untyped);
    var header = new StringJoiner(",");
    var line = new StringJoiner(", ',', ");
    for (UserSql.Described column : columns) {
      boolean isQuoted = quoted.contains(column);
      String name = guards ? FormulaGuard.add(column.name()) : column.name();
      header.add(
          isQuoted || Pattern.compile(NEEDS_QUOTES).matcher(name).find()
              ? Database.name(name)
              : name);
      boolean isTime = column.type().startsWith("TIMESTAMP");
      String value = "(" + (isTime ? times.sql(column) : column.value()) + ")::VARCHAR";
      if (guards && column.type().equals("VARCHAR")) {
        value = guarded(value, numeric.contains(column.name()));
      }
      line.add(
          column.type().matches("DOUBLE|BIGINT|TIMESTAMP\\w*")
              ? value
              : "if(%s OR regexp_matches(%s, %s), '\"' || replace(%2$s, '\"', '\"\"') || '\"', %2$s)"
                  .formatted(isQuoted, value, Database.text(NEEDS_QUOTES)));
    }
    return "SELECT concat(%s) AS %s FROM (%s)"
        .formatted(line, Database.name(header.toString()), select);
  }

  private static String guarded(String value, boolean hasNumbers) {
    String guarded = value;
    for (String place : FormulaGuard.PLACES) {
      guarded = "regexp_replace(%s, %s, '\\1''\\2', 'g')".formatted(guarded, Database.text(place));
    }
    return hasNumbers
        ? "if(regexp_full_match(%1$s, %2$s), %1$s, %3$s)"
            .formatted(value, Database.text(NUMBER), guarded)
        : guarded;
  }

  private static Set<UserSql.Described> quoted(
      Database database, String select, List<UserSql.Described> stringColumns, Set<String> untyped)
      throws SQLException {
    Set<UserSql.Described> found = new HashSet<>();
    if (!stringColumns.isEmpty()) {
      database.each(
          stringColumns.stream()
              .map(
                  column ->
                      "bool_or(regexp_matches(%s, %s))"
                          .formatted(
                              column.place(),
                              Database.text(
                                  untyped.contains(column.name())
                                      ? WITH_SPACE
                                      : LOOKS_LIKE_NON_STRING)))
              .collect(Collectors.joining(", ", "SELECT ", " FROM (" + select + ")")),
          row -> {
            for (int i = 0; i < stringColumns.size(); i++) {
              if (row.getBoolean(i + 1)) {
                found.add(stringColumns.get(i));
              }
            }
          });
    }
    return found;
  }
}
