package io.relais.rules.history;

import java.util.List;
import java.util.regex.Pattern;

/// Prevents spreadsheets from interpreting a CSV string as a formula, by inserting a `'` wherever a
/// cell with a formula could start: `=1+1` becomes `'=1+1`. This includes positions after a
/// semicolon or a tab, because some spreadsheets split cells there. A string that already looks
/// escaped is escaped again, so that the escaping is reversible.
public final class FormulaGuard {
  /// Regular expressions that find the places to escape. Each has two capturing groups, and the `'`
  /// is inserted between them. Java and DuckDB interpret these expressions identically.
  public static final List<String> PLACES =
      List.of("(^|[;\\t\\r\\n])(['\" ]*[=+\\-@])", "(^)('*[\\t\\r\\n])");

  private static final List<Pattern> GUARDED =
      PLACES.reversed().stream().map(regex -> Pattern.compile(regex.replace(")(", ")'("))).toList();

  private FormulaGuard() {}

  public static String add(String text) {
    String guarded = text;
    for (String place : PLACES) {
      guarded = guarded.replaceAll(place, "$1'$2");
    }
    return guarded;
  }

  public static String remove(String guarded) {
    String text = guarded;
    for (Pattern place : GUARDED) {
      text = text.indexOf('\'') < 0 ? text : place.matcher(text).replaceAll("$1$2");
    }
    return text;
  }
}
