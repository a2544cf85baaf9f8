package io.relais.rules.history;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The size of a history on disk, and how much it has grown recently.
///
/// @param bytes the size of the history's files
/// @param grownBytes how much the files have grown within `observed`
/// @param roomBytes how much more the files can grow before the history pauses
/// @param longestRetention the time after which all points expire, so that the growth stops
public record Growth(
    long bytes, long grownBytes, Duration observed, long roomBytes, Duration longestRetention) {
  private static final Duration DAY = Duration.ofDays(1);

  /// A longer forecast means nothing.
  private static final Duration FORECAST_MAX = Duration.ofDays(3_650);

  /// Growth of less than this part of the room is too little to extrapolate from a few minutes.
  private static final int SIGNIFICANT_PART = 30;

  public long bytesPerDay() {
    return Math.round(bytesPerSecond() * DAY.toSeconds());
  }

  /// Returns the time until the disk is full, or null if the history does not grow, if its
  /// retention stops the growth before then, or if the room lasts for more than ten years.
  public @Nullable Duration untilFull() {
    if (grownBytes == 0) {
      return null;
    }
    double seconds = roomBytes / bytesPerSecond();
    long secondsMax = Math.min(longestRetention.toSeconds(), FORECAST_MAX.toSeconds());
    return seconds > secondsMax ? null : Duration.ofSeconds(Math.round(seconds));
  }

  /// Whether the disk will be full within the given time. Growth that was observed for less than a
  /// day counts as the growth of a whole day, because it may be an import or a burst.
  public boolean fillsDiskWithin(Duration time) {
    return untilFull() != null && bytesPerSecond(DAY) * time.toSeconds() >= roomBytes;
  }

  private double bytesPerSecond() {
    boolean isSignificant = grownBytes >= roomBytes / SIGNIFICANT_PART;
    return bytesPerSecond(isSignificant ? Duration.ofSeconds(1) : Duration.ofHours(1));
  }

  private double bytesPerSecond(Duration observedMin) {
    return 1_000.0 * grownBytes / Math.max(observed.toMillis(), observedMin.toMillis());
  }
}
