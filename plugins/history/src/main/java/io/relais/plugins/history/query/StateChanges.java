package io.relais.plugins.history.query;

import io.relais.rules.history.Curves;
import java.util.List;
import java.util.stream.Collectors;

/// Builds SQL that finds when a field's value changes, for example from `open` to `closed`, with
/// the exact times.
///
/// Limits: for each step (time bucket), the SQL returns the first [#FIRST_CHANGES] changes, the
/// first change to each distinct value, and the last change. So a rare value is returned no matter
/// how briefly it lasted, and the size of the result does not depend on how often the value
/// changes. If a step has more than [#VALUES_MAX] distinct values, such as timestamps, only its
/// first changes and its last change are returned.
final class StateChanges {
  private static final int FIRST_CHANGES = 6;
  private static final int VALUES_MAX = 12;

  private StateChanges() {}

  /// Returns a statement with the columns `series`, `at_nanos`, `number`, `text` and `omits`.
  /// `omits` is true if changes between this row and the next are left out.
  ///
  /// @param values a table with the columns `series`, `time`, `number`, `text` and `omits`
  /// @param gaps the periods whose messages were not recorded. The field's value is unknown after a
  ///   gap, so the next value counts as a change
  static String of(String values, Steps steps, List<Curves.Gap> gaps) {
    String followsGap =
        gaps.stream()
            .map(
                gap ->
                    " OR %d BETWEEN epoch_ms(earlier_time) AND epoch_ms(time)"
                        .formatted(gap.fromMillis()))
            .collect(Collectors.joining());
    return
"""
WITH reports AS (
  SELECT *, lag(time) OVER w AS earlier_time,
    omits OR lag(omits, 1, true) OVER w OR number IS DISTINCT FROM lag(number) OVER w
      OR text IS DISTINCT FROM lag(text) OVER w AS is_change
  FROM %1$s WINDOW w AS (PARTITION BY series ORDER BY time, omits DESC)),
changes AS (
  SELECT *, %2$s AS step, false %3$s AS follows_gap,
    row_number() OVER (PARTITION BY series ORDER BY time, omits DESC) AS place
  FROM reports WHERE is_change %3$s),
kept AS (
  SELECT * FROM changes WINDOW s AS (PARTITION BY series, step)
  QUALIFY follows_gap OR place < min(place) OVER s + %4$d OR place = max(place) OVER s
    OR (place = min(place) OVER (PARTITION BY series, step, number, text)
      AND count(DISTINCT (number, text)) OVER s <= %5$d))
SELECT series, epoch_ns(time) AS at_nanos, number, text,
  omits OR coalesce(lead(place) OVER (PARTITION BY series ORDER BY place) > place + 1, false) AS omits
FROM kept
"""
        .formatted(values, steps.local(), followsGap, FIRST_CHANGES, VALUES_MAX);
  }

  /// Returns a statement with the first and last value of each summary (a 15-minute aggregate of
  /// expired points). The rows become part of the `values` table of [#of].
  ///
  /// @param summaries a table name followed by a WHERE clause, which selects the summaries
  static String ofSummaries(String summaries) {
    return
"""
SELECT series, since, oldest, NULL, low <> high AND n > 2 FROM %1$s AND n > 1
UNION ALL SELECT series, time, newest, NULL, false FROM %1$s
"""
        .formatted(summaries);
  }
}
