package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;

import io.relais.formats.Strftime;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Dates and times in templates. A template's local time zone is UTC, so that all nodes compute the
/// same result.
final class Dates {
  private static final DateTimeFormatter ISO_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssxxx", Locale.ROOT);
  private static final Pattern DIRECTIVE = Pattern.compile("%.?");
  private static final Map<String, Double> SECONDS =
      Map.of(
          "days",
          86_400.0,
          "hours",
          3_600.0,
          "minutes",
          60.0,
          "seconds",
          1.0,
          "milliseconds",
          0.001);

  private Dates() {}

  /// Converts a value to a time.
  ///
  /// @param value a time, seconds since 1970, or an ISO 8601 string
  /// @return the time, or null if the value is none of these
  static @Nullable OffsetDateTime of(Object value, Scope scope) {
    if (value instanceof OffsetDateTime time) {
      return time;
    }
    scope.spend(100 * Scope.STEP);
    Double seconds = Numbers.finite(value);
    if (seconds != null) {
      return at(Math.round(seconds * 1_000));
    }
    try {
      TemporalAccessor time =
          DateTimeFormatter.ISO_DATE_TIME.parseBest(
              Printer.text(value, scope).replace(' ', 'T'),
              OffsetDateTime::from,
              LocalDateTime::from);
      return time instanceof LocalDateTime local
          ? local.atOffset(ZoneOffset.UTC)
          : (OffsetDateTime) time;
    } catch (DateTimeParseException e) {
      // the template function then returns its `default` argument, or fails if it has none
      return null;
    }
  }

  static OffsetDateTime at(long millis) {
    return Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC);
  }

  static double seconds(OffsetDateTime time) {
    return time.toInstant().toEpochMilli() / 1e3;
  }

  static Duration duration(Arguments args) {
    require(
        args.listed().isEmpty() && SECONDS.keySet().containsAll(args.named().keySet()),
        "needs days=, hours=, minutes= or seconds= in timedelta");
    double seconds =
        args.named().entrySet().stream()
            .mapToDouble(
                entry ->
                    SECONDS.getOrDefault(entry.getKey(), 0.0)
                        * Python.number(entry.getValue()).doubleValue())
            .sum();
    return Duration.ofMillis(Math.round(seconds * 1_000));
  }

  static Object compute(OffsetDateTime time, boolean adds, Object other) {
    return switch (other) {
      case Duration length -> adds ? time.plus(length) : time.minus(length);
      case OffsetDateTime earlier when !adds -> Duration.between(earlier, time);
      default -> throw Python.typeMismatch(other, "a timedelta");
    };
  }

  static String iso(OffsetDateTime time) {
    return ISO_FORMAT.format(time);
  }

  static String text(Duration time) {
    require(!time.isNegative(), "outputs a negative timedelta");
    String days =
        time.toDays() == 0 ? "" : time.toDays() + (time.toDays() == 1 ? " day, " : " days, ");
    return String.format(
        Locale.ROOT,
        "%s%d:%02d:%02d",
        days,
        time.toHoursPart(),
        time.toMinutesPart(),
        time.toSecondsPart());
  }

  static String formatted(OffsetDateTime time, String format, Scope scope) {
    scope.spend(Scope.STEP * format.length());
    return DIRECTIVE
        .matcher(format)
        .replaceAll(
            directive -> {
              String name = directive.group().substring(1);
              if (name.isEmpty() || !"YymdHMSz%".contains(name)) {
                throw TemplateException.unknown("the format " + directive.group());
              }
              return name.equals("%")
                  ? name
                  : Strftime.format(name.charAt(0), time.toZonedDateTime());
            });
  }
}
