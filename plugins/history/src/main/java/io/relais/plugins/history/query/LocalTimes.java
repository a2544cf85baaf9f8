package io.relais.plugins.history.query;

import static java.util.Objects.requireNonNullElse;

import io.relais.rules.history.Query;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;

/// Formats the times of a CSV export in the query's time zone, all with the same width. Like
/// [Steps], it takes the zone offsets from Java instead of from DuckDB, so that the start of a
/// one-day time bucket is always written as midnight.
final class LocalTimes {
  private LocalTimes() {}

  /// Returns an SQL expression that formats the values of a column. It has at most millisecond
  /// precision, because spreadsheets keep no more.
  static String sql(Query query, String column) {
    ZoneRules rules = requireNonNullElse(query.zone(), ZoneOffset.UTC).getRules();
    List<ZoneOffsetTransition> transitions = new ArrayList<>();
    // Collect all zone transitions since 1970, because the export can contain times long before the
    // range: the start of the first time bucket, and the last value before the range.
    for (ZoneOffsetTransition next = rules.nextTransition(Instant.EPOCH);
        next != null && next.getInstant().toEpochMilli() < query.belowMillis();
        next = rules.nextTransition(next.getInstant())) {
      transitions.add(next);
    }
    String micros = "(epoch_ns(" + column + ") // 1000)";
    boolean hasFractions = query.isRaw() || query.withPrevious() || query.stepMillis() % 1_000 != 0;
    return "strftime(make_timestamp(%s + %s), '%s')"
        .formatted(
            micros,
            offsetMicros(micros, rules.getOffset(Instant.EPOCH), transitions),
            hasFractions ? "%Y-%m-%d %H:%M:%S.%g" : "%Y-%m-%d %H:%M:%S");
  }

  /// Returns SQL that finds the zone offset by binary search, because a zone can have hundreds of
  /// transitions.
  private static String offsetMicros(
      String micros, ZoneOffset first, List<ZoneOffsetTransition> transitions) {
    if (transitions.isEmpty()) {
      return Long.toString(first.getTotalSeconds() * 1_000_000L);
    }
    int middle = transitions.size() / 2;
    ZoneOffsetTransition transition = transitions.get(middle);
    return "CASE WHEN %s < %s THEN %s ELSE %s END"
        .formatted(
            micros,
            transition.toEpochSecond() * 1_000_000,
            offsetMicros(micros, first, transitions.subList(0, middle)),
            offsetMicros(
                micros,
                transition.getOffsetAfter(),
                transitions.subList(middle + 1, transitions.size())));
  }
}
