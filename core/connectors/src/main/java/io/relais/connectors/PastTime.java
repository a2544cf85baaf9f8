package io.relais.connectors;

import io.relais.cluster.time.CalendarTime;
import java.time.Instant;

/// A stored time whose age stays right if the system clock is corrected, or if a node with a
/// different clock takes over.
///
/// @param millis the time on the system clock, as it was shown then
/// @param logTimeMillis the same time on the store's clock
record PastTime(long millis, long logTimeMillis) {
  /// [CalendarTime] ignores smaller differences between the clocks, so `millis` is more exact.
  private static final long TOLERANCE_MILLIS = 1_000;

  static PastTime of(Instant time, CalendarTime calendar, long logTimeNowMillis) {
    long ageMillis = Math.max(0, calendar.now().toEpochMilli() - time.toEpochMilli());
    return new PastTime(time.toEpochMilli(), logTimeNowMillis - ageMillis);
  }

  Instant corrected(CalendarTime calendar) {
    Instant converted = calendar.toInstant(logTimeMillis);
    return Math.abs(converted.toEpochMilli() - millis) < TOLERANCE_MILLIS
        ? Instant.ofEpochMilli(millis)
        : converted;
  }
}
