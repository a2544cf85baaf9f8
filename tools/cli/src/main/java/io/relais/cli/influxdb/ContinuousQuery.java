package io.relais.cli.influxdb;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A continuous query of InfluxDB 1, which Relais does not run.
///
/// @param definition the statement as `SHOW CONTINUOUS QUERIES` prints it, in which all sources and
///   the target have their database and retention policy
public record ContinuousQuery(String name, String definition) {
  /// Matches as little as possible, and never ends within a quoted name or a string.
  private static final String TEXT =
      "(?:\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'|[^\"' ]++| )+?";

  private static final Pattern PARTS =
      Pattern.compile(
          "%1$s BEGIN (?<select>SELECT %1$s) INTO (?<target>%1$s) FROM (?<from>.+?)(?: WHERE (?<where>.+))? (?<group>GROUP BY .+) END"
              .formatted(TEXT),
          Pattern.DOTALL);

  /// Whether the query writes to a database.
  boolean writesTo(String database) {
    Matcher parts = PARTS.matcher(definition);
    return parts.matches()
        && Stream.of(database, InfluxDatabase.identifier(database))
            .anyMatch(written -> parts.group("target").startsWith(written + "."));
  }

  /// Says what stops working without this query, and what to do instead.
  public String advice() {
    Matcher parts = PARTS.matcher(definition);
    if (!parts.matches()) {
      return "Relais does not run the continuous query '%s', so panels that read its target will stop updating. Let them query the raw points instead. Its definition is: %s"
          .formatted(name, definition);
    }
    return "Relais does not run the continuous query '%s', so panels that read %s will stop updating. Let them query the raw points instead: %s FROM %s WHERE %s$timeFilter %s"
        .formatted(
            name,
            parts.group("target"),
            parts.group("select"),
            parts.group("from"),
            parts.group("where") == null ? "" : "(" + parts.group("where") + ") AND ",
            parts.group("group"));
  }
}
