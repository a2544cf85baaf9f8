package io.relais.plugins.history.write;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.table.RowFields;
import io.relais.plugins.history.table.Spacers;
import io.relais.plugins.history.table.StoredMeasurement;
import java.sql.SQLException;
import java.util.function.LongSupplier;

/// Rewrites the full chunks of a database in the order of their series, so that a query for a few
/// series can skip the rows of all others. This writes every point again, so it begins only when a
/// query would have gained from it (`StoredMeasurement.needsSorting`).
///
/// Owner: the history's writer. Limits: one chunk per transaction. A chunk that is too large, or
/// has [Spacers], stays in the order of arrival.
final class ChunkSorter {
  /// The `chunk` of sorted rows. Only the newest chunk is ever looked up by its number.
  private static final int SORTED = -1;

  private final Database database;
  private final StoredMeasurement measurement;
  private int next; // all earlier chunks are sorted or were skipped

  ChunkSorter(Database database, StoredMeasurement measurement) {
    this.database = database;
    this.measurement = measurement;
  }

  /// Sorts or skips the oldest unsorted chunk.
  ///
  /// @param newest the chunk that is not full yet
  /// @param limit supplies the size of the largest chunk to sort, or 0 to sort nothing now
  /// @return false if there was nothing to do
  boolean step(int newest, LongSupplier limit) throws SQLException {
    if (!measurement.needsSorting || measurement.tables.isShared || next >= newest) {
      return false;
    }
    long bytesMax = limit.getAsLong();
    if (bytesMax == 0) {
      return false;
    }
    String table = measurement.tables.points();
    int chunk =
        (int)
            database.number(
                "SELECT min(chunk) FROM %s WHERE chunk >= %s".formatted(table, next), newest);
    if (chunk < newest && fits(chunk, bytesMax)) {
      database.inTransaction(
          () -> {
            database.run(
                "INSERT INTO %1$s SELECT * REPLACE (%2$s AS chunk) FROM %1$s WHERE chunk = %3$s ORDER BY series, time"
                    .formatted(table, SORTED, chunk));
            database.delete(table, "chunk = " + chunk);
          });
    }
    next = Math.min(chunk + 1, newest);
    return true;
  }

  private boolean fits(int chunk, long bytesMax) throws SQLException {
    return database.read(
        "SELECT sum(%s)::BIGINT, bool_or(%s) FROM %s WHERE chunk = %s"
            .formatted(
                new RowFields(measurement).bytesSql(),
                Spacers.IS_SPACER,
                measurement.tables.points(),
                chunk),
        row -> row.next() && row.getLong(1) <= bytesMax && !row.getBoolean(2));
  }
}
