package io.relais.plugins.history.retention;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import java.sql.SQLException;
import java.util.function.LongSupplier;

/// The clock that determines when points expire. It advances while the node runs, is stored in the
/// database, and follows a jump of the system clock only after a delay. A wrong system clock
/// therefore does not delete the recorded data.
///
/// A forward jump, which may also be the time during which the node was stopped, is accepted after
/// the node has run with the new time for a day. A jump of more than [#FOLLOWED_MILLIS_MAX] is
/// accepted only if an operator confirms it.
///
/// Owner: the history's writer. Any thread may call [#wallMillis] and [#steadyMillis].
public final class RetentionClock {
  private static final long TOLERANCE_MILLIS = 10 * TimeRange.MINUTE;
  private static final long DOUBT_MILLIS = TimeRange.DAY;
  private static final long FOLLOWED_MILLIS_MAX = 30 * TimeRange.DAY;

  /// The delay before a backward jump is accepted. It is long, because a clock that is behind
  /// deletes nothing, and usually just has not been set yet.
  private static final long DOUBT_BEHIND_MILLIS = 30 * TimeRange.DAY;

  private static final long STORE_INTERVAL_MILLIS = TimeRange.HOUR;

  private final LongSupplier wallMillis;
  private final LongSupplier steadyMillis;
  private long wall; // the system time at the last update
  private long steady;
  private long trusted;
  // how far the system clock has jumped, if this clock has not followed yet; otherwise 0
  private long doubtedJump;
  // when the system clock's jump was noticed, in this clock's own time (`trusted`)
  private long doubtedSince;
  private long stored;

  /// @param steadyMillis a monotonic clock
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

  /// Resumes from the time that is stored in the database. A database from an earlier version lacks
  /// this time, so the arrival time of its last message is used instead.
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

  /// Advances this clock by the time that has passed on the monotonic clock, and decides whether to
  /// follow a jump of the system clock.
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
      // Follow only the jump that was first noticed. If the system clock has jumped further since
      // then, the additional jump gets its own waiting period.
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

  /// Returns the current time for deciding which data has expired. It is the earlier of the system
  /// time and this clock's time, so that a clock jump cannot delete data early.
  public long millis() {
    return Math.min(wall, trusted);
  }

  /// Returns the current time from which a delay is counted, chosen so that no clock jump can
  /// shorten the delay.
  public long latestMillis() {
    return Math.max(wall, trusted);
  }

  boolean hasReached(long deadlineMillis) {
    return trusted >= deadlineMillis;
  }
}
