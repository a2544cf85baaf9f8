package io.relais.telemetry.history;

import java.util.List;
import java.util.regex.Pattern;

/// Keeps a text in CSV from becoming a formula, with a `'` wherever a spreadsheet may begin a cell:
/// some split at semicolons or tabs. What looks guarded is guarded too, so that it can be undone.
public final class FormulaGuard {
  /// The guard goes between the two groups. Java and DuckDB read these alike.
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
