package io.relais.features.influxql;

import io.relais.features.telemetry.database.Databases;
import io.relais.rules.history.Coverage;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Set;
import java.util.function.Predicate;

/// Finds the known gaps of the history in the sources and the time range of a `SELECT`.
record GapWarnings(
    Coverage coverage, Predicate<String> hasOwnTimes, Databases databases, long nowNanos) {
  private static final long NANOS_PER_MILLI = 1_000_000;

  void add(Statement.Select select, Set<String> warnings) {
    add(select, ZoneOffset.UTC, WhereClause.NO_START, WhereClause.NO_END, warnings);
  }

  private void add(
      Statement.Select select,
      ZoneId outerZone,
      long outerFromNanos,
      long outerToNanos,
      Set<String> warnings) {
    ZoneId zone = select.zone().equals(ZoneOffset.UTC) ? outerZone : select.zone();
    WhereClause where = WhereClause.of(select.condition(), new TimeLiterals(nowNanos, zone));
    long fromNanos = Math.max(outerFromNanos, where.fromNanos());
    long toNanos = Math.min(outerToNanos, where.toNanos());
    String warning =
        coverage.describeGaps(
            rule -> select.sources().stream().anyMatch(source -> reads(source, rule)),
            hasOwnTimes,
            fromNanos / NANOS_PER_MILLI,
            toNanos / NANOS_PER_MILLI + 1);
    if (warning != null) {
      warnings.add(warning);
    }
    select.subqueries().forEach(inner -> add(inner, zone, fromNanos, toNanos, warnings));
  }

  private boolean reads(Statement.Source source, String rule) {
    return source.namespace().isDatabase()
        ? source.namespace().database().equalsIgnoreCase(rule)
        : source.measurements().mayMatch(rule) && !databases.names().contains(rule);
  }
}
