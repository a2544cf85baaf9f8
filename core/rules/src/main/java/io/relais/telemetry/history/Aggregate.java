package io.relais.telemetry.history;

import java.util.Locale;

/// A function that reduces the values of a field to one value.
///
/// @param argument the percentage of [Kind#PERCENTILE], from 0 to 100, the unit of [Kind#INTEGRAL]
///   in nanoseconds, or how many points [Kind#TOP] and [Kind#BOTTOM] choose
public record Aggregate(Kind kind, double argument) {
  public enum Kind {
    COUNT,
    SUM,
    MEAN,
    MEDIAN,
    MIN,
    MAX,
    /// If several series have a value at the first time, the largest value wins.
    FIRST,
    /// If several series have a value at the last time, the largest value wins.
    LAST,
    SPREAD,
    /// The sample standard deviation, which is NaN for a single value.
    STDDEV,
    /// The value at the nearest rank, or null if that rank is 0.
    PERCENTILE,
    /// The most frequent value. Among several, the one that occurs first, or the smallest if no
    /// value is repeated.
    MODE,
    /// The area under the lines between the points. It crosses the borders of buckets, so it is
    /// built from [Snapshot#areas].
    INTEGRAL,
    /// The number of different values.
    COUNT_DISTINCT,
    /// The first point of each different value.
    DISTINCT,
    /// The points with the largest values. Among equal values, the earlier point wins.
    TOP,
    /// The points with the smallest values. Among equal values, the earlier point wins.
    BOTTOM;

    public String functionName() {
      return this == COUNT_DISTINCT ? "distinct" : name().toLowerCase(Locale.ROOT);
    }

    /// Whether the result is the value of a particular point, whose other values can be selected
    /// too.
    public boolean isSelector() {
      return this == MIN
          || this == MAX
          || this == FIRST
          || this == LAST
          || this == PERCENTILE
          || this == TOP
          || this == BOTTOM;
    }

    /// Whether a bucket has several results. Only [Snapshot#select] computes these.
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
