package io.relais.features.influxql;

import org.jspecify.annotations.Nullable;

/// A timestamp with one or more values.
final class Row {
  final long timeNanos;
  final @Nullable Object[] values;

  Row(long timeNanos, @Nullable Object[] values) {
    this.timeNanos = timeNanos;
    this.values = values;
  }

  static Row of(long timeNanos, @Nullable Object value) {
    return new Row(timeNanos, new @Nullable Object[] {value});
  }

  static Row untimed(Object... values) {
    return new Row(0, values);
  }

  @Nullable Object value() {
    return values[0];
  }
}
