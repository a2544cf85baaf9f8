package io.relais.plugins.history.table;

/// How much more all measurements together may add. Publishers choose tags and fields, so these
/// need limits.
///
/// Owner: the writer of the history.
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

  /// Subtracts what a measurement has.
  public void take(StoredMeasurement measurement) {
    add(measurement, -1);
  }

  /// The room of one measurement, which must be [taken][#take] again after it has grown. It can
  /// have a hundredth of the series and of the heap, and a fiftieth of the columns, even if others
  /// have taken everything. A small one can have less, and its columns do not count.
  public CardinalityBudget lendTo(StoredMeasurement measurement) {
    add(measurement, 1);
    CardinalityBudget share = withGuaranteedShare(measurement.tables.isShared);
    share.take(measurement);
    return share;
  }

  /// The room of a measurement that has nothing yet.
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
