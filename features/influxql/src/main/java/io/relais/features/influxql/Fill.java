package io.relais.features.influxql;

import io.relais.rules.history.Aggregate;
import io.relais.rules.history.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `fill()` clause, which gives values to empty time buckets.
///
/// @param number the value for [Mode#NUMBER]
record Fill(Mode mode, @Nullable Number number) {
  enum Mode {
    NULL,
    NONE,
    PREVIOUS,
    LINEAR,
    NUMBER
  }

  /// Returns the fill to use for an aggregate. The count of an empty bucket is 0, unless the
  /// statement specifies another fill.
  Fill forAggregate(Aggregate aggregate) {
    return mode == Mode.NULL && aggregate.kind().isCount() ? new Fill(Mode.NUMBER, 0L) : this;
  }

  /// Returns a row for every bucket.
  ///
  /// @param rows the buckets that have values, in the order of the result
  /// @param starts the start times of all buckets, in the same order
  List<Row> apply(List<Row> rows, long[] starts, ValueType type) {
    List<Row> filled = new ArrayList<>(starts.length);
    Object previous = null;
    int bucket = 0;
    for (int next = 0; next <= rows.size(); next++) {
      Row row = next < rows.size() ? rows.get(next) : null;
      int gap = 0;
      while (bucket + gap < starts.length
          && (row == null || starts[bucket + gap] != row.timeNanos)) {
        gap++;
      }
      for (int step = 1; step <= gap; step++) {
        Object value = value(previous, row == null ? null : row.value(), step, gap + 1, type);
        filled.add(Row.of(starts[bucket++], type.convert(value)));
      }
      if (row != null) {
        filled.add(row);
        previous = row.value();
        bucket++;
      }
    }
    return filled;
  }

  private @Nullable Object value(
      @Nullable Object previous, @Nullable Object next, int step, int steps, ValueType type) {
    return switch (mode) {
      case NULL, NONE -> null;
      case PREVIOUS -> previous;
      case NUMBER -> type == ValueType.STRING ? "" : number;
      case LINEAR ->
          previous instanceof Number from && next instanceof Number to
              ? (to.doubleValue() - from.doubleValue()) / steps * step + from.doubleValue()
              : null;
    };
  }
}
