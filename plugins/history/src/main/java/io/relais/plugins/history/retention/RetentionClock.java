package io.relais.plugins.history.retention;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import java.sql.SQLException;
import java.util.function.LongSupplier;

/// The time by which points expire. It advances while the node runs, is stored in the history, and
/// follows a jump of the system clock only with care. So a wrong clock does not delete the history.
///
/// A jump ahead, which can also be the time for which the node was stopped, counts after the node
/// has run with it for a day. Beyond [#FOLLOWED_MILLIS_MAX], it counts only if an operator confirms
/// it.
///
/// Owner: the writer of the history. Any thread may call [#wallMillis] and [#steadyMillis].
public final class RetentionClock {
  private static final long TOLERANCE_MILLIS = 10 * TimeRange.MINUTE;
  private static final long DOUBT_MILLIS = TimeRange.DAY;
  private static final long FOLLOWED_MILLIS_MAX = 30 * TimeRange.DAY;

  /// A clock that is behind deletes nothing, and has usually just not been set yet.
  private static final long DOUBT_BEHIND_MILLIS = 30 * TimeRange.DAY;

  private static final long STORE_INTERVAL_MILLIS = TimeRange.HOUR;

  private final LongSupplier wallMillis;
  private final LongSupplier steadyMillis;
  private long wall; // at the last update
  private long steady;
  private long trusted;
  private long doubtedJump; // 0: none
  private long doubtedSince; // in trusted time
  private long stored;

  /// @param steadyMillis a clock that nobody sets
  public RetentionClock(LongSupplier wallMillis, LongSupplier steadyMillis) {
    this.wallMillis = wallMillis;
    this.steadyMillis = steadyMillis;
    trusted = wallMillis.getAsLong();
    steady = steadyMillis.getAsLong();
  }

  public long wallMillis() {
    return wallMillis.getAsLong();
  }

  public long steadyMillis() {
    return steadyMillis.getAsLong();
  }

  /// Continues from the time in a history. One of an earlier version has only the arrival time of
  /// its last message.
  public void restore(Database database) throws SQLException {
    steady = steadyMillis();
    trusted =
        database.number(
            "SELECT nullif(max(last_millis), 0) FROM relais.measurements", wallMillis());
    doubtedJump = 0;
    stored = Long.MIN_VALUE / 2;
    database.each(
        "SELECT trusted_millis, doubted_jump_millis, doubted_since_millis FROM relais.clock",
        row -> {
          trusted = row.getLong(1);
          doubtedJump = row.getLong(2);
          doubtedSince = row.getLong(3);
          stored = trusted;
        });
  }

  public void storeIfDue(Database database) throws SQLException {
    if (Math.abs(trusted - stored) >= STORE_INTERVAL_MILLIS) {
      store(database);
    }
  }

  public void store(Database database) throws SQLException {
    database.inTransaction(
        () -> {
          database.run("DELETE FROM relais.clock");
          database.run(
              "INSERT INTO relais.clock VALUES (?, ?, ?)", trusted, doubtedJump, doubtedSince);
        });
    stored = trusted;
  }

  /// Reads the clocks.
  public void update() {
    long passed = steadyMillis() - steady;
    steady += passed;
    trusted += passed;
    wall = wallMillis();
    long jump = wall - trusted;
    if (Math.abs(jump) <= TOLERANCE_MILLIS) {
      trustSystemClock();
    } else if (Long.signum(jump) != Long.signum(doubtedJump)) {
      doubtedJump = jump;
      doubtedSince = trusted;
    } else if (!needsConfirmation()
        && trusted - doubtedSince >= (jump > 0 ? DOUBT_MILLIS : DOUBT_BEHIND_MILLIS)) {
      // A further jump since the doubt began has to wait for its own day.
      trusted += jump > 0 ? Math.min(jump, doubtedJump) : Math.max(jump, doubtedJump);
      doubtedJump = 0;
    }
  }

  public void trustSystemClock() {
    trusted = wall;
    doubtedJump = 0;
  }

  boolean needsConfirmation() {
    return wall - trusted > FOLLOWED_MILLIS_MAX;
  }

  /// The time from which a retention is counted back.
  public long millis() {
    return Math.min(wall, trusted);
  }

  /// The time from which a delay is counted, so that no jump of the clock makes it shorter.
  public long latestMillis() {
    return Math.max(wall, trusted);
  }

  boolean hasReached(long deadlineMillis) {
    return trusted >= deadlineMillis;
  }
}
