package io.relais.telemetry.rule;

import io.relais.telemetry.rule.Unreadable.Reason;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads the time that a device has written into a payload.
final class PayloadTime {
  private static final long YEAR_2000_SECONDS = 946_684_800;
  private static final long AHEAD_SECONDS_MAX = 86_400;
  private static final int LENGTH_MAX = 40;
  private static final DateTimeFormatter ISO =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
          .optionalStart()
          .parseLenient()
          .appendOffset("+HH", "Z")
          .optionalEnd()
          .parseDefaulting(ChronoField.OFFSET_SECONDS, 0)
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private PayloadTime() {}

  static long nanos(String text, @Nullable TimeUnit unit, long arrivalNanos) throws Unreadable {
    if (text.length() > LENGTH_MAX) {
      throw invalid(text);
    }
    if (Texts.isNumber(text)) {
      double number = Texts.number(text);
      long unitNanos = (unit == null ? guessUnit(number) : unit).toNanos(1);
      checkClock(text, number * (double) unitNanos / 1e9, arrivalNanos);
      // A double cannot hold nanoseconds since 1970.
      return new BigDecimal(text).multiply(BigDecimal.valueOf(unitNanos)).longValue();
    }
    Instant time;
    try {
      time = OffsetDateTime.parse(text.replace(' ', 'T'), ISO).toInstant();
    } catch (DateTimeException e) {
      throw invalid(text);
    }
    checkClock(text, (double) time.getEpochSecond(), arrivalNanos);
    return time.getEpochSecond() * 1_000_000_000 + time.getNano();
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
        "\"%s\" is not a time. Send a number since 1970, or a text like 2026-03-01T12:00:00Z."
            .formatted(Texts.cut(text, LENGTH_MAX)));
  }
}
