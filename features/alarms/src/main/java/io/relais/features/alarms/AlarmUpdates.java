package io.relais.features.alarms;

import io.relais.api.Alarm;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// Decides when the stored copy of an active alarm, which the other nodes show, is written again.
/// New figures are written once per minute. New wording is written at once, because it describes
/// another state.
///
/// Owner: the `relais-alarms` thread. Limits: one batch per minute, and [#EARLY_BATCHES] more in
/// ten minutes. A batch has up to [#BATCH_MAX] alarms.
final class AlarmUpdates {
  static final int BATCH_MAX = 20;
  static final int EARLY_BATCHES = 10;

  private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long EARLY_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final Pattern NUMBER = Pattern.compile("[0-9][0-9.]*");

  private record Stored(Alarm alarm, long nanos) {}

  private record Change(Alarm alarm, long ageNanos, boolean isReworded) {}

  private Map<String, Stored> stored = Map.of();
  private long batchNanos;
  private long earlyPeriodNanos;
  private int earlyBatches;

  AlarmUpdates(long nowNanos) {
    batchNanos = nowNanos;
    earlyPeriodNanos = nowNanos;
  }

  /// Returns the alarms to write now. Call this after each round of checks, so that a new alarm is
  /// seen as it was stored.
  ///
  /// @param canWrite false while writes would only pile up
  List<Alarm> due(List<Alarm> active, boolean canWrite, long nowNanos) {
    List<Change> changes = findChanges(active, nowNanos);
    if (nowNanos - earlyPeriodNanos >= EARLY_PERIOD_NANOS) {
      earlyPeriodNanos = nowNanos;
      earlyBatches = 0;
    }
    if (!canWrite || changes.isEmpty()) {
      return List.of();
    }
    if (nowNanos - batchNanos < PERIOD_NANOS) {
      if (earlyBatches == EARLY_BATCHES || changes.stream().noneMatch(Change::isReworded)) {
        return List.of();
      }
      earlyBatches++;
    }
    batchNanos = nowNanos;
    // There can be thousands of alarms on values, which must not delay the node's own alarms.
    List<Alarm> batch =
        changes.stream()
            .sorted(
                Comparator.comparing((Change change) -> !Notifier.isOnValues(change.alarm))
                    .thenComparing(Change::isReworded)
                    .thenComparingLong(Change::ageNanos)
                    .reversed())
            .limit(BATCH_MAX)
            .map(Change::alarm)
            .toList();
    batch.forEach(alarm -> stored.put(alarm.id(), new Stored(alarm, nowNanos)));
    return batch;
  }

  private List<Change> findChanges(List<Alarm> active, long nowNanos) {
    Map<String, Stored> next = new HashMap<>();
    List<Change> changes = new ArrayList<>();
    for (Alarm alarm : active) {
      Stored copy = stored.getOrDefault(alarm.id(), new Stored(alarm, nowNanos));
      next.put(alarm.id(), copy);
      if (!copy.alarm.equals(alarm)) {
        boolean isReworded =
            !Notifier.isOnValues(alarm) && !wording(alarm).equals(wording(copy.alarm));
        changes.add(new Change(alarm, nowNanos - copy.nanos, isReworded));
      }
    }
    stored = next;
    return changes;
  }

  private static String wording(Alarm alarm) {
    return NUMBER.matcher(alarm.message()).replaceAll("0");
  }
}
