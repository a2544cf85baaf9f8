package io.relais.broker.control;

import io.relais.api.Ban;
import io.relais.cluster.time.CalendarTime;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Interprets the times of a stored ban. An end that an operator has entered is calendar time, so
/// the ban ends when the system clock shows that time. A ban for flapping lasts for a duration, so
/// its end is log time. The time of creation is always log time.
record BanTimes(CalendarTime calendar) {
  static final String BY_FLAPPING = "flapping";
  static final String FLAPPING_REASON = "connected too often (limits.flapping)";

  private static final long KEPT_AFTER_END_MILLIS = Duration.ofDays(1).toMillis();

  /// When the ban ends, in log time; `Long.MAX_VALUE`: never.
  long endMillis(Ban stored) {
    Instant until = stored.until();
    if (until == null) {
      return Long.MAX_VALUE;
    }
    return isForFlapping(stored) ? until.toEpochMilli() : calendar.toLogTimeMillis(until);
  }

  /// The ban as users see it.
  Ban inCalendarTime(Ban stored) {
    return new Ban(
        stored.id(),
        stored.kind(),
        stored.value(),
        stored.reason(),
        toCalendarTime(stored.createdAt()),
        isForFlapping(stored) ? toCalendarTime(stored.until()) : stored.until(),
        stored.by());
  }

  private @Nullable Instant toCalendarTime(@Nullable Instant logTime) {
    return logTime == null ? null : calendar.toInstant(logTime.toEpochMilli());
  }

  /// An account can be named `flapping` too, so the reason counts as well.
  private static boolean isForFlapping(Ban stored) {
    return BY_FLAPPING.equals(stored.by()) && FLAPPING_REASON.equals(stored.reason());
  }

  /// When the ban may be deleted, in log time. The clock of this node may be ahead, so a ban with
  /// an entered end is kept for another day. It applies again if the clock is set back in that
  /// time.
  long keptUntilMillis(Ban stored, long nowMillis) {
    long endMillis = endMillis(stored);
    return stored.until() == null || isForFlapping(stored)
        ? endMillis
        : Math.max(endMillis, nowMillis) + KEPT_AFTER_END_MILLIS;
  }
}
