package io.relais.plugins.history.summary;

import io.relais.plugins.history.table.StoredMeasurement;
import java.sql.SQLException;
import org.duckdb.DuckDBAppender;

/// Aggregates points into time buckets of one size, and appends the resulting rows to the
/// [SummaryCache]. It computes the same values as the SQL of `Summaries.of` in a quarter of the
/// time, and several builders can share one pass over the points.
///
/// Owner: the history's writer, for one pass.
final class SummaryBuilder {
  private final DuckDBAppender rows;
  private final StoredMeasurement measurement;
  private final long bucketNanos;
  private final boolean isOfHours;

  // The aggregate row that is being built, for one field, series and time bucket.
  private int slot;
  private int series;
  private int count;
  private long firstNanos;
  private long lastNanos;
  private long endNanos;
  private double total;
  private double low;
  private double high;
  private double oldest;
  private double secondOldest;
  private double newest;
  private double secondNewest;
  private double thirdNewest;
  private double area;
  // The counter's increase so far, excluding the last step (from `secondNewest` to `newest`). That
  // step is added later, because only the next value shows whether `newest` is a brief dip, which
  // must be ignored.
  private double increase;

  SummaryBuilder(
      DuckDBAppender rows, StoredMeasurement measurement, long bucketMillis, boolean isOfHours) {
    this.rows = rows;
    this.measurement = measurement;
    this.bucketNanos = bucketMillis * 1_000_000;
    this.isOfHours = isOfHours;
  }

  /// Adds a value to the current aggregate row, or starts the next row. The values must be sorted
  /// by field number (`valueSlot`), series, time and value.
  void add(int valueSlot, int valueSeries, long nanos, double value) throws SQLException {
    if (count > 0 && (valueSlot != slot || valueSeries != series || nanos >= endNanos)) {
      finish();
    }
    if (count == 0) {
      slot = valueSlot;
      series = valueSeries;
      firstNanos = nanos;
      endNanos = nanos - nanos % bucketNanos + bucketNanos;
      total = 0;
      area = 0;
      increase = 0;
      low = value;
      high = value;
      oldest = value;
    } else {
      area += newest * (double) (nanos - lastNanos) / 1e9;
      secondOldest = count == 1 ? value : secondOldest;
      increase += count > 1 && !isDip(secondNewest, newest, value) ? lastStep() : 0;
    }
    total += value;
    low = Math.min(low, value);
    high = Math.max(high, value);
    thirdNewest = secondNewest;
    secondNewest = newest;
    newest = value;
    lastNanos = nanos;
    count++;
  }

  /// Call this after the last value.
  void finish() throws SQLException {
    if (count == 0) {
      return;
    }
    rows.beginRow().append(slot).append(series).appendEpochNanos(lastNanos).append(count);
    rows.append(newest).append(total).append(low).append(high).appendEpochNanos(firstNanos);
    rows.append(oldest).append(count > 1 ? increase + lastStep() : 0).append(isOfHours);
    if (measurement.tables.isShared) {
      rows.append(measurement.id);
    }
    if (count > 1) {
      rows.append(secondOldest).append(secondNewest).append(area);
    } else {
      rows.appendNull().appendNull().appendNull();
    }
    rows.endRow();
    count = 0;
  }

  /// Returns the counter's increase from the previous value to the newest value. If the previous
  /// value was a single low reading ([#isDip]), the value before it is used. Resets are handled as
  /// in `Summaries.increase`.
  private double lastStep() {
    double before =
        count > 2 && isDip(thirdNewest, secondNewest, newest) ? thirdNewest : secondNewest;
    return newest < before - Math.abs(before) / 10 ? newest : newest - before;
  }

  /// Whether `value` is a dip: a single low reading from which the counter recovers, as in 100, 0,
  /// 101. This is the Java version of `Summaries.isDip`.
  private static boolean isDip(double before, double value, double after) {
    return value < before
        && value < after
        && after >= before - Math.abs(before) / 10
        && after <= before + Math.abs(before);
  }
}
