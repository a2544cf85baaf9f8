package io.relais.rules.history;

import org.jspecify.annotations.Nullable;

/// The type of a field or of an aggregate in a [Snapshot].
public enum ValueType {
  FLOAT,
  INTEGER,
  STRING;

  /// The type that an aggregate returns for values of this type.
  public ValueType after(Aggregate aggregate) {
    return switch (aggregate.kind()) {
      case COUNT, COUNT_DISTINCT -> INTEGER;
      case MEAN, MEDIAN, STDDEV, INTEGRAL -> FLOAT;
      case SUM, MIN, MAX, FIRST, LAST, SPREAD, PERCENTILE, MODE, DISTINCT, TOP, BOTTOM -> this;
    };
  }

  /// Converts a number to this type, and returns other values unchanged. An integer beyond 64 bits
  /// becomes a `Double`.
  public @Nullable Object convert(@Nullable Object value) {
    if (this == STRING || !(value instanceof Number number)) {
      return value;
    }
    if (this == INTEGER && (number instanceof Long || Math.abs(number.doubleValue()) < 0x1p63)) {
      return number.longValue();
    }
    return number instanceof Double ? number : (Object) number.doubleValue();
  }
}
