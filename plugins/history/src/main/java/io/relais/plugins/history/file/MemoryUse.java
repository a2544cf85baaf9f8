package io.relais.plugins.history.file;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import java.io.IOException;
import java.sql.SQLException;

/// Keeps the tables of a history in memory small enough for a checkpoint, which frees the memory of
/// deleted rows. A checkpoint copies the tables, and if it runs out of memory, DuckDB discards the
/// whole database.
///
/// Owner: the history's writer. Any thread may call [#share].
public final class MemoryUse {
  /// The part of the memory that the tables may take. The last write can exceed it.
  private static final double TABLES_PART = 0.4;

  /// Below this [#share], deleted rows are not worth a checkpoint.
  private static final double RECLAIM_SHARE = 0.25;

  private static final long MEASURE_INTERVAL_MILLIS = 1_000;
  private static final long RECLAIM_INTERVAL_MILLIS = TimeRange.MINUTE;

  private final HistoryFile file;
  private volatile long tableBytes;
  private long nextMeasureMillis = Long.MIN_VALUE;
  private long nextReclaimMillis = Long.MIN_VALUE;

  public MemoryUse(HistoryFile file) {
    this.file = file;
  }

  /// The size of the tables, as a fraction of the size at which the history pauses.
  public double share() {
    return tableBytes / (TABLES_PART * file.memoryBytes);
  }

  public void requireRoom() throws IOException {
    if (share() >= 1) {
      throw new IOException(
          "The history has filled its memory (telemetry.history.memory-bytes), and resumes when its"
              + " retention has deleted points");
    }
  }

  public void measure(Database database) throws SQLException {
    tableBytes =
        database.number(
            "SELECT sum(memory_usage_bytes)::BIGINT FROM duckdb_memory() WHERE tag IN ('BASE_TABLE', 'IN_MEMORY_TABLE', 'OVERFLOW_STRINGS')",
            0);
  }

  /// Frees the memory of deleted rows. Must not be called while a deletion is in progress.
  public void maintain(Database database, long nowMillis) throws SQLException {
    if (database.deletedRows > 0 && share() >= RECLAIM_SHARE && nowMillis >= nextReclaimMillis) {
      nextReclaimMillis = nowMillis + RECLAIM_INTERVAL_MILLIS;
      if (file.checkpointWithoutQueries(database)) {
        database.deletedRows = 0;
      }
    }
    if (nowMillis >= nextMeasureMillis) {
      nextMeasureMillis = nowMillis + MEASURE_INTERVAL_MILLIS;
      measure(database);
    }
  }
}
