package io.relais.features.telemetry.history;

import io.relais.features.telemetry.alarm.TelemetryHealth;
import io.relais.node.feature.Trouble;
import io.relais.rules.history.Growth;
import io.relais.rules.rule.Rule;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Warns a month before the history fills the disk, and when a history in memory is half full.
///
/// Owner: the thread that checks the alarms.
public final class GrowthAlarm {
  private static final Duration RAISED_WITHIN = Duration.ofDays(30);

  /// Longer than [#RAISED_WITHIN], because the files grow in steps.
  private static final Duration CLEARED_BEYOND = Duration.ofDays(45);

  private static final double RAISED_SHARE = 0.5;
  private static final double CLEARED_SHARE = 0.4;

  private boolean isRaised;
  private boolean isRaisedForMemory;

  /// @param share see [io.relais.rules.history.History#memoryShare]
  public List<Trouble> checkMemory(double share) {
    isRaisedForMemory = share >= (isRaisedForMemory ? CLEARED_SHARE : RAISED_SHARE);
    if (!isRaisedForMemory) {
      return List.of();
    }
    double percent = 100 * Math.min(1, share);
    return List.of(
        new Trouble(
            TelemetryHealth.HISTORY_FILLS_MEMORY,
            Rule.HISTORY,
            percent,
            100 * RAISED_SHARE,
            "The history in memory is %d%% full. A full history pauses, and its rules then refuse messages when their backlogs are full. Run 'relais ctl history delete', or shorten the retention and run 'relais ctl history expire'. Raising telemetry.history.memory-bytes or using store: disk needs a restart, which loses the points in memory."
                .formatted((long) percent)));
  }

  /// @param growth null if the history is not on disk
  public List<Trouble> check(@Nullable Growth growth) {
    Duration left = growth == null ? null : growth.untilFull();
    if (growth == null || left == null) {
      isRaised = false;
      return List.of();
    }
    isRaised = growth.fillsDiskWithin(isRaised ? CLEARED_BEYOND : RAISED_WITHIN);
    if (!isRaised) {
      return List.of();
    }
    return List.of(
        new Trouble(
            TelemetryHealth.HISTORY_FILLS_DISK,
            Rule.HISTORY,
            "The history has %d MiB and grows by %d MiB per day, so the remaining %d MiB of the disk will be full in %s. The history then pauses. Add disk space, delete points, or set a retention for the data rules or in telemetry.history.retention."
                .formatted(
                    mebibytes(growth.bytes()),
                    mebibytes(growth.bytesPerDay()),
                    mebibytes(growth.roomBytes()),
                    describe(left))));
  }

  private static long mebibytes(long bytes) {
    return Math.ceilDiv(bytes, 1 << 20);
  }

  private static String describe(Duration time) {
    if (time.toDays() >= 2) {
      return time.toDays() + " days";
    }
    return time.toHours() >= 2 ? time.toHours() + " hours" : "less than two hours";
  }
}
