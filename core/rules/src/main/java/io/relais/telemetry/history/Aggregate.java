package io.relais.telemetry.history;

import java.util.Locale;

/// A function that reduces the values of a field to one value.
///
/// @param argument the percentage of [Kind#PERCENTILE], from 0 to 100, or the unit of
///   [Kind#INTEGRAL] in nanoseconds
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
    INTEGRAL;

    public String functionName() {
      return name().toLowerCase(Locale.ROOT);
    }

    /// Whether the result is the value of one particular point.
    public boolean isSelector() {
      return this == MIN || this == MAX || this == FIRST || this == LAST || this == PERCENTILE;
    }

    public boolean acceptsStrings() {
      return this == COUNT || this == FIRST || this == LAST || this == MODE;
    }
  }
}
