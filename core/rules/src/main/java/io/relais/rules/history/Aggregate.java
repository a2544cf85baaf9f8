package io.relais.rules.history;

import java.util.Locale;

/// A function that reduces the values of a field to one value.
///
/// @param argument the percentage for [Kind#PERCENTILE], from 0 to 100; the time unit in
///   nanoseconds for [Kind#INTEGRAL]; or the number of points to select for [Kind#TOP] and
///   [Kind#BOTTOM]
public record Aggregate(Kind kind, double argument) {
  public enum Kind {
    COUNT,
    SUM,
    MEAN,
    MEDIAN,
    MIN,
    MAX,
    /// The earliest value. If several series have a value at that time, the largest value wins.
    FIRST,
    /// The latest value. If several series have a value at that time, the largest value wins.
    LAST,
    SPREAD,
    /// The sample standard deviation, which is NaN for a single value.
    STDDEV,
    /// The percentile by the nearest-rank method: the value at rank `count * percentage / 100`,
    /// rounded, in ascending order. Ranks start at 1, so the result is null if the rank rounds to
    /// 0.
    PERCENTILE,
    /// The most frequent value. In a tie, the value that occurs first wins. If no value is
    /// repeated, the smallest value wins.
    MODE,
    /// The area under the lines that connect the points. A line can join points in different time
    /// buckets, so a bucket cannot be aggregated on its own, and the result is computed from
    /// [Snapshot#areas] instead.
    INTEGRAL,
    /// The number of distinct values.
    COUNT_DISTINCT,
    /// For each distinct value, the first point that has this value.
    DISTINCT,
    /// The points with the largest values. Among equal values, the earlier point wins.
    TOP,
    /// The points with the smallest values. Among equal values, the earlier point wins.
    BOTTOM;

    public String functionName() {
      return this == COUNT_DISTINCT ? "distinct" : name().toLowerCase(Locale.ROOT);
    }

    /// Whether the function picks an existing point, as `MAX` does, instead of computing a new
    /// value. A query can then also return the other fields of that point.
    public boolean isSelector() {
      return this == MIN
          || this == MAX
          || this == FIRST
          || this == LAST
          || this == PERCENTILE
          || this == TOP
          || this == BOTTOM;
    }

    /// Whether the function returns several results per time bucket. Only [Snapshot#select]
    /// computes such functions.
    public boolean choosesSeveral() {
      return this == DISTINCT || this == TOP || this == BOTTOM;
    }

    public boolean isCount() {
      return this == COUNT || this == COUNT_DISTINCT;
    }

    public boolean acceptsStrings() {
      return isCount() || this == DISTINCT || this == FIRST || this == LAST || this == MODE;
    }
  }
}
