package io.relais.features.influxql;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// For each `GROUP BY` group of series, the rows that one function has produced, or the raw rows if
/// the statement has no function.
///
/// Owner: the query thread.
final class GroupedRows {
  private final Map<Integer, List<Row>> byGroup = new HashMap<>();

  void add(int group, Row row) {
    byGroup.computeIfAbsent(group, unused -> new ArrayList<>()).add(row);
  }

  List<Row> of(int group) {
    return byGroup.getOrDefault(group, List.of());
  }

  boolean allMatch(Predicate<List<Row>> condition) {
    return byGroup.values().stream().allMatch(condition);
  }

  /// Sorts the rows of each group. Rows with the same time keep their order.
  void sortByTime(boolean isDescending) {
    Comparator<Row> ascending = Comparator.comparingLong(row -> row.timeNanos);
    byGroup.values().forEach(rows -> rows.sort(isDescending ? ascending.reversed() : ascending));
  }

  /// Applies `change` to the rows of each group. Groups to which no row was added stay empty.
  void replace(UnaryOperator<List<Row>> change) {
    byGroup.replaceAll((group, rows) -> change.apply(rows));
  }
}
