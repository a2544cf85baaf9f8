package io.relais.plugins.history.write;

import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.retention.RetentionClock;
import io.relais.plugins.history.retention.RetentionPolicy;
import io.relais.plugins.history.table.Tables;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Gives the measurements turns at expiry and summaries, in steps that are short enough not to hold
/// up new points.
///
/// Owner: the writer of the history.
public final class Maintenance {
  /// No further step begins after this time.
  private static final long TURN_MILLIS = 100;

  /// While new points arrive, they get this many times as much time as maintenance.
  private static final int WRITING_SHARE = 2;

  /// A damaged block would make the same step fail again and again.
  private static final long PAUSE_AFTER_DAMAGE_MILLIS = TimeRange.DAY;

  private final RetentionClock clock;
  private final Map<String, Long> pausedUntilMillis = new HashMap<>(); // by measurement
  private String current = ""; // the measurement that had the last turn
  private long restUntilMillis = Long.MIN_VALUE;
  private boolean hasNewPoints;
  private boolean hasWorkedInRound;

  public Maintenance(RetentionClock clock) {
    this.clock = clock;
  }

  public void onWritten() {
    hasNewPoints = true;
  }

  /// The last turn has met damage in the file.
  public void onDamage() {
    pausedUntilMillis.put(current, clock.steadyMillis() + PAUSE_AFTER_DAMAGE_MILLIS);
  }

  /// @param retentions of the current rules. Other measurements keep the last retention that they
  ///   had
  /// @return whether a whole round over the measurements has found nothing to do
  public boolean turn(Catalog catalog, Map<String, RetentionPolicy> retentions)
      throws SQLException {
    long start = clock.steadyMillis();
    if (hasNewPoints && start < restUntilMillis) {
      return false;
    }
    hasNewPoints = false;
    if (catalog.writers().higherKey(current) == null && hasWorkedInRound) {
      current = ""; // the last turn has used up its time with the last measurement
      hasWorkedInRound = false;
    }
    int small = 0;
    boolean isRoundOver = true;
    for (MeasurementWriter writer : catalog.writers().tailMap(current, false).values()) {
      current = writer.measurement.name();
      maintain(catalog, writer, retentions.get(current), start);
      if (!hasTime(start) || (writer.measurement.tables.isShared && ++small == Tables.SHARING)) {
        isRoundOver = false;
        break;
      }
    }
    long end = clock.steadyMillis();
    restUntilMillis = end + WRITING_SHARE * (end - start);
    if (!isRoundOver) {
      return false;
    }
    boolean isIdle = !hasWorkedInRound;
    current = "";
    hasWorkedInRound = false;
    return isIdle;
  }

  private void maintain(
      Catalog catalog, MeasurementWriter writer, @Nullable RetentionPolicy rulePolicy, long start)
      throws SQLException {
    if (rulePolicy != null) {
      writer.setRetention(rulePolicy, clock);
    }
    if (start < pausedUntilMillis.getOrDefault(current, Long.MIN_VALUE)) {
      return;
    }
    writer.retention.endHoldIfDue(clock);
    writer.expiry.countPending(clock);
    while (writer.maintain(clock)) {
      hasWorkedInRound = true;
      if (!hasTime(start)) {
        return;
      }
    }
    if (rulePolicy == null && writer.measurement.series.isEmpty()) {
      catalog.drop(writer.measurement);
    }
  }

  private boolean hasTime(long start) {
    return clock.steadyMillis() - start < TURN_MILLIS;
  }
}
