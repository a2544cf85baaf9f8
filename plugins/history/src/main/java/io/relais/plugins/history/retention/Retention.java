package io.relais.plugins.history.retention;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// How long a measurement keeps its data. If the retention is shortened, the previous retention
/// stays in effect for [#DELAY_MILLIS], so that a mistake can be undone.
///
/// Owner: the history's writer.
public final class Retention {
  static final long DELAY_MILLIS = 7 * TimeRange.DAY;

  /// The default retention of version 1, which stored it like a retention that a user had chosen.
  /// To tell them apart, `relais.chosen_retentions` lists the measurements that were given this
  /// retention by a later version.
  private static final long OLD_DEFAULT_MILLIS = 30 * TimeRange.DAY;

  private record Hold(long pointMillis, long summaryMillis, long untilMillis) {}

  private final Database database;
  private final int measurement;
  private RetentionPolicy configured;
  private @Nullable Hold hold;
  private boolean mayBeOldDefault;

  /// @param row a row of `relais.measurements`, joined with `relais.summary_retentions` and
  ///   `relais.retention_holds`, and with the column `is_chosen`
  public Retention(Database database, ResultSet row) throws SQLException {
    this.database = database;
    measurement = row.getInt("id");
    long points = row.getLong("retention_millis");
    configured = new RetentionPolicy(points, Math.max(points, row.getLong("millis")), false, false);
    mayBeOldDefault = points == OLD_DEFAULT_MILLIS && !row.getBoolean("is_chosen");
    if (row.getObject("until_millis") != null) {
      hold =
          new Hold(
              row.getLong("point_millis"),
              row.getLong("summary_millis"),
              row.getLong("until_millis"));
    }
  }

  /// Returns the retention that the data rule specifies, even if it is not in effect yet.
  public RetentionPolicy configured() {
    return configured;
  }

  /// Returns the retention that is in effect now. After the data rule's retention has been
  /// shortened, the previous retention stays in effect for [#DELAY_MILLIS].
  public RetentionPolicy current() {
    return hold == null
        ? configured
        : new RetentionPolicy(
            Math.max(configured.pointMillis(), hold.pointMillis),
            Math.max(configured.summaryMillis(), hold.summaryMillis),
            configured.repeatsValues(),
            configured.isDatabase());
  }

  /// Returns when the data rule's shortened retention takes effect, or null if it is already in
  /// effect.
  @Nullable Long dueMillis() {
    return hold == null ? null : hold.untilMillis;
  }

  public void change(RetentionPolicy next, long nowMillis, boolean hasData) throws SQLException {
    RetentionPolicy before = configured;
    RetentionPolicy current = current();
    configured = next;
    if (next.pointMillis() == before.pointMillis()
        && next.summaryMillis() == before.summaryMillis()
        && !mayBeOldDefault) {
      return;
    }
    mayBeOldDefault = false;
    if (!hasData || !next.isShorterThan(current)) {
      hold = null;
    } else if (next.isShorterThan(before)) {
      hold = new Hold(current.pointMillis(), current.summaryMillis(), nowMillis + DELAY_MILLIS);
    }
    store();
  }

  /// Extends a retention that may be the default of version 1 to the current default. Call this for
  /// a measurement without a data rule, for which nothing else shows what the user has chosen.
  public void replaceOldDefault(long defaultMillis, long nowMillis) throws SQLException {
    if (mayBeOldDefault) {
      change(
          new RetentionPolicy(
              Math.max(configured.pointMillis(), defaultMillis),
              Math.max(configured.summaryMillis(), defaultMillis),
              configured.repeatsValues(),
              configured.isDatabase()),
          nowMillis,
          true);
    }
  }

  public void endHoldIfDue(RetentionClock clock) throws SQLException {
    long nowMillis = clock.latestMillis();
    if (hold != null && clock.hasReached(hold.untilMillis)) {
      endHold();
    } else if (hold != null && hold.untilMillis - nowMillis > 2 * DELAY_MILLIS) {
      // The end of the delay is too far away, so the clock was wrong when the retention was
      // shortened. Restart the delay.
      hold = new Hold(hold.pointMillis, hold.summaryMillis, nowMillis + DELAY_MILLIS);
      store();
    }
  }

  public void endHold() throws SQLException {
    if (hold != null) {
      hold = null;
      store();
    }
  }

  private void store() throws SQLException {
    database.inTransaction(
        () -> {
          database.run(
              "UPDATE relais.measurements SET retention_millis = ? WHERE id = ?",
              configured.pointMillis(),
              measurement);
          database.run("DELETE FROM relais.summary_retentions WHERE measurement = ?", measurement);
          if (configured.summaryMillis() > configured.pointMillis()) {
            database.run(
                "INSERT INTO relais.summary_retentions VALUES (?, ?)",
                measurement,
                configured.summaryMillis());
          }
          database.run("DELETE FROM relais.chosen_retentions WHERE measurement = ?", measurement);
          if (configured.pointMillis() == OLD_DEFAULT_MILLIS && !mayBeOldDefault) {
            database.run("INSERT INTO relais.chosen_retentions VALUES (?)", measurement);
          }
          database.run("DELETE FROM relais.retention_holds WHERE measurement = ?", measurement);
          if (hold != null) {
            database.run(
                "INSERT INTO relais.retention_holds VALUES (?, ?, ?, ?)",
                measurement,
                hold.pointMillis,
                hold.summaryMillis,
                hold.untilMillis);
          }
        });
  }
}
