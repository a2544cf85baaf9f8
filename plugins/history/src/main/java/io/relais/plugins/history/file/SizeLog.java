package io.relais.plugins.history.file;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.rules.history.Growth;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Records the size of the history's files once per hour, to compute their growth. The sizes are
/// stored in the database, so they survive a restart, and belong to the data in a backup or a copy.
///
/// Owner: the history's writer. Any thread may call [#growth]. Limits: the sizes of one week.
public final class SizeLog {
  private static final long KEPT_MILLIS = 7 * TimeRange.DAY;

  private record Size(long atMillis, long bytes) {}

  private @Nullable Database loadedFrom;
  private volatile List<Size> sizes = List.of(); // oldest first
  private volatile long nowMillis;

  /// @param millis the current time, by a clock that does not follow jumps of the system clock
  public void update(Database database, long millis, LongSupplier bytes) throws SQLException {
    nowMillis = millis;
    if (!database.equals(loadedFrom)) {
      load(database);
    }
    if (sizes.isEmpty() || Math.abs(millis - sizes.getLast().atMillis) >= TimeRange.HOUR) {
      long size = bytes.getAsLong();
      database.inTransaction(
          () -> {
            database.run(
                "DELETE FROM relais.sizes WHERE at_millis NOT BETWEEN ? AND ?",
                millis - KEPT_MILLIS,
                millis);
            database.run("INSERT INTO relais.sizes VALUES (?, ?)", millis, size);
          });
      load(database);
    }
  }

  private void load(Database database) throws SQLException {
    List<Size> stored = new ArrayList<>();
    database.each(
        "SELECT at_millis, bytes FROM relais.sizes ORDER BY at_millis",
        row -> stored.add(new Size(row.getLong(1), row.getLong(2))));
    sizes = List.copyOf(stored);
    loadedFrom = database;
  }

  /// Returns the growth since the oldest recorded size that is not above the current size. The
  /// larger sizes are from before a compaction, and would hide the growth since then.
  public Growth growth(long bytes, long roomBytes, Duration longestRetention) {
    long now = nowMillis;
    Size base =
        sizes.stream().filter(size -> size.bytes <= bytes).findFirst().orElse(new Size(now, bytes));
    return new Growth(
        bytes,
        bytes - base.bytes,
        Duration.ofMillis(Math.max(0, now - base.atMillis)),
        roomBytes,
        longestRetention);
  }
}
