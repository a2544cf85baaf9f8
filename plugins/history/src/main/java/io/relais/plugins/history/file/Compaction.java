package io.relais.plugins.history.file;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.Failures;
import io.relais.plugins.history.duckdb.TimeRange;
import java.nio.file.Path;
import java.sql.SQLException;

/// Decides when the database is compacted by copying it to a new file. DuckDB reuses free blocks,
/// but does not return them to the file system.
///
/// Owner: the history's writer.
public final class Compaction {
  private static final long FREE_BYTES_MIN = 4 << 20;

  /// New points must wait during the copy, so a database above this size is copied only if that
  /// frees much space.
  private static final long QUICK_COPY_BYTES = 4L << 30;

  /// Deleting this many rows triggers a check of the file's free space.
  private static final long DELETED_ROWS_MIN = 100_000;

  private static final long SPARE_BYTES_MIN = 16 << 20;

  // time of the next check, unless deletions trigger one earlier
  private long nextCheckMillis = Long.MIN_VALUE;

  /// Whether the database should be compacted now. Must not be called while a deletion is in
  /// progress.
  ///
  /// @param spareBytes the disk space that is still available
  public boolean isDue(Database database, long spareBytes, long nowMillis) throws SQLException {
    if (nowMillis < nextCheckMillis && database.deletedRows < DELETED_ROWS_MIN) {
      return false;
    }
    nextCheckMillis = nowMillis + 7 * TimeRange.DAY;
    database.deletedRows = 0;
    try {
      database.run("CHECKPOINT"); // frees the blocks of deleted rows
    } catch (SQLException e) {
      if (!Failures.isCheckpointBlocked(Database.problem(e))) {
        throw e;
      }
      tryAgainLater(nowMillis);
      return false;
    }
    return database.read(
        "SELECT used_blocks * block_size, free_blocks * block_size FROM pragma_database_size() WHERE database_name = current_database()",
        row -> row.next() && isWorthIt(row.getLong(1), row.getLong(2), spareBytes));
  }

  public void tryAgainLater(long nowMillis) {
    nextCheckMillis = nowMillis + TimeRange.HOUR;
  }

  private static boolean isWorthIt(long usedBytes, long freeBytes, long spareBytes) {
    return freeBytes >= FREE_BYTES_MIN
        && freeBytes >= (usedBytes <= QUICK_COPY_BYTES ? usedBytes / 2 : 10 * usedBytes)
        && spareBytes >= usedBytes + usedBytes / 4 + SPARE_BYTES_MIN;
  }

  /// Copies the database to a new file. Queries keep running during the copy.
  static void copy(Database database, Path to) throws SQLException {
    database.run(
        "ATTACH %s AS relais_copy (BLOCK_SIZE %s, STORAGE_VERSION %s)"
            .formatted(
                Database.text(to.toString()),
                Database.BLOCK_BYTES,
                Database.text(Database.STORAGE_VERSION)));
    try {
      database.run("COPY FROM DATABASE history TO relais_copy");
      database.run("CHECKPOINT relais_copy");
    } finally {
      database.run("DETACH relais_copy");
    }
  }
}
