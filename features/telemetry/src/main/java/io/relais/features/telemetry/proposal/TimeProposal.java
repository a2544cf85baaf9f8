package io.relais.features.telemetry.proposal;

import io.relais.telemetry.rule.PayloadTime;
import io.relais.telemetry.rule.Unreadable;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The field that has the time of a reading.
///
/// @param zone null: UTC, or the times have an offset
record TimeProposal(String field, @Nullable ZoneId zone) {
  private static final Pattern NAME =
      Pattern.compile(
          "(?i)((params|meta|metadata|header|data|payload|value)\\.)?[_@]?(t|ts|tst|dt|0|date|last_?seen|(time|time_?stamp|date_?time|epoch|unix_?(time)?)(_?(ms|us|ns|s|utc))?|(received|measured|recorded|sampled|observed|created)_?at|(sample|measurement|reading|event|source)_?time(stamp)?)");
  private static final long LATE_NANOS_MAX = TimeUnit.MINUTES.toNanos(20);
  private static final long OFFSET_NANOS_MAX = TimeUnit.HOURS.toNanos(15);

  /// @param local the zone of whoever asks
  /// @param areBuffered whether the parts are elements of an array, which the arrival cannot tell
  ///   apart
  /// @return null if the arrival is better
  static @Nullable TimeProposal of(List<Part> parts, @Nullable ZoneId local, boolean areBuffered) {
    for (String path : Part.usualPaths(parts).stream().filter(NAME.asMatchPredicate()).toList()) {
      List<Long> ages = ages(parts, path, ZoneOffset.UTC);
      // A rule would refuse the messages without it, and a date alone would merge a whole day.
      if (ages.isEmpty()
          || (!areBuffered && ages.size() < parts.size())
          || (!areBuffered && parts.getFirst().text(path).matches("\\d+([-./])\\d+\\1\\d+"))) {
        continue;
      }
      long age = Collections.min(ages);
      if (ages.equals(ages(parts, path, ZoneOffset.ofHours(1)))) {
        return new TimeProposal(path, null);
      }
      if (!areBuffered && hasLocalClock(parts.getFirst())) {
        continue;
      }
      if (local != null
          && ages(parts, path, local).stream()
              .anyMatch(one -> one <= age && (areBuffered || one < LATE_NANOS_MAX))) {
        return new TimeProposal(path, local);
      }
      if (areBuffered || age < LATE_NANOS_MAX || age > OFFSET_NANOS_MAX) {
        return new TimeProposal(path, null);
      }
    }
    return null;
  }

  /// Tasmota and rtl_433 send at once, by a clock whose zone the message does not tell.
  private static boolean hasLocalClock(Part part) {
    return part.values().containsKey("Time") || part.values().containsKey("model");
  }

  /// How far each time that can be read is from now.
  private static List<Long> ages(List<Part> parts, String path, ZoneId zone) {
    var times = new PayloadTime(null, zone, null);
    return parts.stream().flatMap(part -> age(part, path, times).stream()).toList();
  }

  private static Optional<Long> age(Part part, String path, PayloadTime times) {
    long now = part.sample().arrival().nanos();
    try {
      return Optional.of(Math.abs(now - times.nanos(part.text(path), now)));
    } catch (Unreadable _) {
      return Optional.empty();
    }
  }
}
