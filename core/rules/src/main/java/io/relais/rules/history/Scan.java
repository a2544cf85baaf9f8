package io.relais.rules.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The points of one measurement that a [Snapshot] should read.
///
/// @param groups the series to read, in groups that each produce one result, as with `GROUP BY`. No
///   series is in two groups
/// @param toNanos the end of the time range, inclusive
/// @param filter the condition on points, or null for all points of these series
/// @param budget the query's memory budget, which is charged for every value that the scan returns
public record Scan(
    Measurement measurement,
    List<List<Series>> groups,
    long fromNanos,
    long toNanos,
    @Nullable PointFilter filter,
    ValueBudget budget) {

  public Scan withRange(long from, long to) {
    return new Scan(measurement, groups, from, to, filter, budget);
  }

  public Scan withGroups(List<List<Series>> others) {
    return new Scan(measurement, others, fromNanos, toNanos, filter, budget);
  }
}
