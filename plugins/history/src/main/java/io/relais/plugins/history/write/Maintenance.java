package io.relais.plugins.history.write;

import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.retention.RetentionClock;
import io.relais.plugins.history.retention.RetentionPolicy;
import io.relais.plugins.history.table.Tables;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Deletes expired data and precomputes aggregates for each measurement in turn, in steps that are
/// short enough not to delay new points.
///
/// Owner: the history's writer.
public final class Maintenance {
  /// The time budget of one call to [#turn]. No further maintenance step starts once it is used up.
  private static final long TURN_MILLIS = 100;

  /// While new points are arriving, writing gets this many times as much time as maintenance.
  private static final int WRITING_SHARE = 2;

  /// How long a measurement is skipped after damage, because a damaged block would make the same
  /// step fail repeatedly.
  private static final long PAUSE_AFTER_DAMAGE_MILLIS = TimeRange.DAY;

  private final RetentionClock clock;
  private final LongSupplier sortBytesMax;
  private final Map<String, Long> pausedUntilMillis = new HashMap<>(); // by measurement
  private String current = ""; // the measurement that was maintained last
  private long restUntilMillis = Long.MIN_VALUE;
  private boolean hasNewPoints;
  private boolean hasWorkedInRound;

  /// @param sortBytesMax supplies the size of the largest chunk that may be sorted now
  public Maintenance(RetentionClock clock, LongSupplier sortBytesMax) {
    this.sortBytesMax = sortBytesMax;
    this.clock = clock;
  }

  public void onWritten() {
    hasNewPoints = true;
  }

  /// Called when maintenance has run into a damaged block of the history file. Pauses maintenance
  /// of the affected measurement.
  public void onDamage() {
    pausedUntilMillis.put(current, clock.steadyMillis() + PAUSE_AFTER_DAMAGE_MILLIS);
  }

  /// @param retentions the retention policies of the current rules. A measurement without a rule
  ///   keeps its last retention
  /// @param defaultMillis the retention of the rules that have none of their own
  /// @return whether a complete round over the measurements found nothing to do
  public boolean turn(Catalog catalog, Map<String, RetentionPolicy> retentions, long defaultMillis)
      throws SQLException {
    long start = clock.steadyMillis();
    if (hasNewPoints && start < restUntilMillis) {
      return false;
    }
    hasNewPoints = false;
    if (catalog.writers().higherKey(current) == null && hasWorkedInRound) {
      // start a new round over the measurements: the previous call ran out of time at the last one
      current = "";
      hasWorkedInRound = false;
    }
    int small = 0;
    boolean isRoundOver = true;
    for (MeasurementWriter writer : catalog.writers().tailMap(current, false).values()) {
      current = writer.measurement.name();
      RetentionPolicy rulePolicy = retentions.get(current);
      if (rulePolicy == null) {
        writer.retention.replaceOldDefault(defaultMillis, clock.latestMillis());
      }
      maintain(catalog, writer, rulePolicy, start);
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
    while (writer.maintain(clock, sortBytesMax)) {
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
