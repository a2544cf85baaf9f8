package io.relais.broker.control;

import io.relais.api.Ban;
import io.relais.cluster.time.CalendarTime;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Interprets the times of a stored ban, which refer to two clocks. An end time that an operator
/// has entered refers to the system clock, so the ban ends when that clock shows the time. An
/// automatic ban for flapping (connecting too often) lasts for a fixed duration, so its end time
/// refers to the store's clock, which never runs backwards. The creation time always refers to the
/// store's clock.
record BanTimes(CalendarTime calendar) {
  static final String BY_FLAPPING = "flapping";
  static final String FLAPPING_REASON = "connected too often (limits.flapping)";

  private static final long KEPT_AFTER_END_MILLIS = Duration.ofDays(1).toMillis();

  /// Returns the time on the store's clock at which the ban ends, or `Long.MAX_VALUE` if it never
  /// ends.
  long endMillis(Ban stored) {
    Instant until = stored.until();
    if (until == null) {
      return Long.MAX_VALUE;
    }
    return isForFlapping(stored) ? until.toEpochMilli() : calendar.toLogTimeMillis(until);
  }

  /// Returns the ban with its times converted from the store's clock to the system clock, as users
  /// see them.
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

  /// Whether Relais itself banned the client for connecting too often. Such bans have the author
  /// `flapping`, but an account can have that name too, so the reason is checked as well.
  private static boolean isForFlapping(Ban stored) {
    return BY_FLAPPING.equals(stored.by()) && FLAPPING_REASON.equals(stored.reason());
  }

  /// Returns the time on the store's clock from which the ban may be deleted. A ban whose end time
  /// an operator entered is kept for an extra day, because this node's system clock may be ahead
  /// and end the ban too early. The ban then applies again if the system clock is set back during
  /// that day.
  long keptUntilMillis(Ban stored, long nowMillis) {
    long endMillis = endMillis(stored);
    return stored.until() == null || isForFlapping(stored)
        ? endMillis
        : Math.max(endMillis, nowMillis) + KEPT_AFTER_END_MILLIS;
  }
}
