package io.relais.rules.rule;

import static java.util.Objects.requireNonNullElse;

import io.relais.rules.rule.Unreadable.Reason;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Parses the time that a device has written into a payload.
public final class PayloadTime {
  private static final long YEAR_2000_SECONDS = 946_684_800;
  private static final long AHEAD_SECONDS_MAX = 86_400;
  private static final int LENGTH_MAX = 80;

  /// Less than the smallest offset of a time zone east of UTC, and more than a clock usually
  /// drifts.
  private static final Duration ZONELESS_AHEAD_MAX = Duration.ofMinutes(30);

  private final @Nullable TimeUnit unit;
  private final ZoneId zone;
  private final boolean hasZone;
  private final @Nullable DateTimeFormatter format;

  /// @param unit the unit of a numeric time, or null to infer it from the magnitude
  /// @param zone the time zone of a string without an offset, or null for UTC
  /// @param pattern a `DateTimeFormatter` pattern, or null to accept the common formats
  /// @throws IllegalArgumentException if the pattern is invalid
  public PayloadTime(@Nullable TimeUnit unit, @Nullable ZoneId zone, @Nullable String pattern) {
    this.unit = unit;
    hasZone = zone != null;
    this.zone = zone == null ? ZoneOffset.UTC : zone;
    try {
      format =
          pattern == null
              ? null
              : new DateTimeFormatterBuilder()
                  .parseCaseInsensitive()
                  .appendPattern(pattern)
                  .parseDefaulting(ChronoField.ERA, 1)
                  .toFormatter(Locale.ENGLISH)
                  .withResolverStyle(ResolverStyle.STRICT);
      if (format != null) {
        var unused =
            written(
                format.format(Instant.ofEpochSecond(YEAR_2000_SECONDS).atZone(this.zone)), format);
      }
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new IllegalArgumentException(
          "is '" + pattern + "'; write it like dd/MM/yyyy HH:mm:ss", e);
    }
  }

  /// Parses the name of a time zone.
  ///
  /// @throws IllegalArgumentException if the zone is invalid. The caller puts the name of the
  ///   setting in front of the message
  public static ZoneId zone(String name) {
    try {
      return ZoneId.of(name);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "is '" + name + "'; write a time zone like Europe/Paris", e);
    }
  }

  public long nanos(String text, long arrivalNanos) throws Unreadable {
    return nanos(text, arrivalNanos, arrivalNanos);
  }

  /// Like [#nanos(String, long)], for a message that has just arrived. If a time without a zone is
  /// well ahead, the device writes its local time, which must not be taken for UTC.
  long nanosOfMessage(String text, long arrivalNanos) throws Unreadable {
    long nanos = nanos(text, arrivalNanos);
    if (!hasZone && nanos - arrivalNanos > ZONELESS_AHEAD_MAX.toNanos() && lacksZone(text)) {
      throw new Unreadable(
          Reason.NEEDS_TIME_ZONE,
          "The time %s has no time zone, and as UTC, it is %s minutes after the message arrived. Set the rule's time-zone to that of the device."
              .formatted(text, Math.round((nanos - arrivalNanos) / 60e9)));
    }
    return nanos;
  }

  private boolean lacksZone(String text) {
    return !isTimestamp(text) && written(text).zone() == null;
  }

  private boolean isTimestamp(String text) {
    // Treat a number like 20260301120000 as a date. As milliseconds, it would be in the year 2612.
    boolean isDate = unit == null && text.length() == 14 && text.matches("20\\d+");
    return format == null && !isDate && Texts.isNumber(text);
  }

  private TimeSpellings.Written written(String text) {
    return format == null ? TimeSpellings.read(text.strip()) : written(text.strip(), format);
  }

  /// @param nearNanos resolves the ambiguous hour at the end of daylight saving time: the instant
  ///   that is closer to this time is chosen
  public long nanos(String text, long arrivalNanos, long nearNanos) throws Unreadable {
    if (text.length() > LENGTH_MAX) {
      throw invalid(text);
    }
    if (isTimestamp(text)) {
      double number = Texts.number(text);
      long unitNanos = (unit == null ? guessUnit(number) : unit).toNanos(1);
      checkClock(text, number * (double) unitNanos / 1e9, arrivalNanos);
      // A double is not precise enough for nanoseconds since 1970.
      return new BigDecimal(text).multiply(BigDecimal.valueOf(unitNanos)).longValue();
    }
    Instant time;
    try {
      time = nearest(written(text), Instant.EPOCH.plusNanos(nearNanos));
    } catch (DateTimeException e) {
      throw invalid(text);
    }
    checkClock(text, (double) time.getEpochSecond(), arrivalNanos);
    return time.getEpochSecond() * 1_000_000_000 + time.getNano();
  }

  private static TimeSpellings.Written written(String text, DateTimeFormatter format) {
    TemporalAccessor parts = format.parse(text);
    boolean hasClock =
        parts.isSupported(ChronoField.HOUR_OF_AMPM)
            || parts.isSupported(ChronoField.MINUTE_OF_HOUR);
    return new TimeSpellings.Written(
        hasClock ? LocalDateTime.from(parts) : LocalDate.from(parts).atStartOfDay(),
        parts.query(TemporalQueries.zone()));
  }

  private Instant nearest(TimeSpellings.Written written, Instant near) {
    ZonedDateTime time = written.time().atZone(requireNonNullElse(written.zone(), zone));
    Instant earlier = time.toInstant();
    Instant later = time.withLaterOffsetAtOverlap().toInstant();
    return 2 * near.getEpochSecond() > earlier.getEpochSecond() + later.getEpochSecond()
        ? later
        : earlier;
  }

  private static TimeUnit guessUnit(double number) {
    if (number < 1e11) {
      return TimeUnit.SECONDS;
    }
    if (number < 1e14) {
      return TimeUnit.MILLISECONDS;
    }
    return number < 1e17 ? TimeUnit.MICROSECONDS : TimeUnit.NANOSECONDS;
  }

  private static void checkClock(String text, double seconds, long arrivalNanos) throws Unreadable {
    boolean early = seconds < YEAR_2000_SECONDS;
    if (early || seconds > (double) arrivalNanos / 1e9 + AHEAD_SECONDS_MAX) {
      throw new Unreadable(
          Reason.WRONG_CLOCK,
          "The time %s is %s. Check the device's clock and the rule's time unit."
              .formatted(
                  text,
                  early ? "before the year 2000" : "more than a day after the message arrived"));
    }
  }

  private static Unreadable invalid(String text) {
    return new Unreadable(
        Reason.INVALID_TIME,
        "\"%s\" is not a time. Use a Unix timestamp or a string like 2026-03-01T12:00:00Z, or set a time format."
            .formatted(Texts.cut(text, LENGTH_MAX)));
  }
}
