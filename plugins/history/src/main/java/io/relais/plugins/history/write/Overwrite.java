package io.relais.plugins.history.write;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.summary.Quarters;
import io.relais.plugins.history.table.Row;
import io.relais.plugins.history.table.StoredPoints.Moment;
import io.relais.plugins.history.write.MeasurementWriter.Admitted;
import io.relais.spi.Sink;
import java.sql.SQLException;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.stream.Collectors;

/// Stores a batch whose values replace stored values with the same series, time and field. A stored
/// point keeps its other values.
///
/// Owner: the history's writer, for one batch.
public final class Overwrite {
  private final Database database;
  private final MeasurementWriter writer;
  private final Admitted admitted;
  private final Set<Moment> moments;

  public Overwrite(Database database, Admitted admitted) {
    this.database = database;
    this.admitted = admitted;
    writer = admitted.writer();
    moments = admitted.rows().stream().map(Moment::of).collect(Collectors.toSet());
  }

  /// @return false if too many stored points have the same timestamps. In that case, no points are
  ///   stored, but the batch is still recorded as processed
  public boolean run(Sink.Rejections rejections) throws SQLException {
    if (moments.isEmpty()) {
      database.inTransaction(() -> MeasurementWriter.store(database, List.of(admitted)));
      return true;
    }
    List<Row> remaining =
        new PointMerge(database, writer, rejections).run(admitted.rows(), unused -> true);
    database.inTransaction(
        () -> {
          if (remaining != null) {
            Quarters.deleteCovering(database, writer.measurement, admitted.rows());
          }
          MeasurementWriter.store(database, List.of(admitted.with(remaining)));
          repairLatestValues();
        });
    writer.removeEmptySeries();
    return remaining != null;
  }

  /// Reloads the affected latest values. A latest value may have been a string that a number has
  /// now replaced, or the last value of a 15-minute aggregate that was deleted.
  private void repairLatestValues() throws SQLException {
    LongSummaryStatistics times =
        moments.stream().mapToLong(moment -> moment.nanos() / 1_000_000).summaryStatistics();
    var reached = new TimeRange(times.getMin(), times.getMax() + TimeRange.QUARTER);
    writer.latest.repair(
        admitted.rows().stream().map(Row::series).collect(Collectors.toSet()), unused -> reached);
  }
}
