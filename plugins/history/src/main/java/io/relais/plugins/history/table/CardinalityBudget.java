package io.relais.plugins.history.table;

/// The remaining budget of series, columns and heap that all measurements share. Publishers choose
/// the tags and fields, so their growth must be limited.
///
/// Owner: the history's writer.
public final class CardinalityBudget {
  public long series;
  long columns;
  public long heapBytes;

  private final long seriesMax;
  private final long columnsMax;
  private final long heapBytesMax;

  public CardinalityBudget(long series, long columns, long heapBytes) {
    this.series = series;
    this.columns = columns;
    this.heapBytes = heapBytes;
    seriesMax = series;
    columnsMax = columns;
    heapBytesMax = heapBytes;
  }

  /// Subtracts a measurement's usage from this budget.
  public void take(StoredMeasurement measurement) {
    add(measurement, -1);
  }

  /// Returns the budget within which one measurement may grow. This call adds the measurement's
  /// current usage back to this budget, so afterwards the caller must [subtract][#take] its new
  /// usage.
  ///
  /// A measurement is guaranteed a hundredth of the series and heap, and a fiftieth of the columns,
  /// even if others have used up the budget. A measurement in shared [Tables], which belongs to a
  /// single device, has a smaller guarantee, and its columns do not count.
  public CardinalityBudget lendTo(StoredMeasurement measurement) {
    add(measurement, 1);
    CardinalityBudget share = withGuaranteedShare(measurement.tables.isShared);
    share.take(measurement);
    return share;
  }

  /// Returns the budget for a measurement that is still empty.
  public CardinalityBudget withGuaranteedShare(boolean isSmall) {
    int parts = isSmall ? 10_000 : 100;
    return new CardinalityBudget(
        Math.max(series, seriesMax / parts),
        isSmall ? Long.MAX_VALUE : Math.max(columns, columnsMax / 50),
        Math.max(heapBytes, heapBytesMax / parts));
  }

  private void add(StoredMeasurement measurement, long sign) {
    series += sign * measurement.series.size();
    columns += sign * measurement.budgetedColumns();
    heapBytes += sign * measurement.heapBytes;
  }
}
