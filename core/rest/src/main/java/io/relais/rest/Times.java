package io.relais.rest;

import io.relais.broker.control.FieldCheck;
import io.relais.rules.rule.PayloadTime;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses times and durations in request parameters.
public final class Times {
  private static final Pattern DURATION = Pattern.compile("(\\d{1,9})(ms|[smhdw])");

  /// The upper limit for times. Nanoseconds since 1970 fit into 64 bits only until 2262.
  private static final Instant LAST = Instant.parse("2200-01-01T00:00:00Z");

  private Times() {}

  /// Parses `now`, a relative time like `-10m`, an ISO 8601 time or date, or milliseconds since
  /// 1970.
  public static Instant instant(
      String field, @Nullable String text, Instant defaultValue, Instant now, FieldCheck check) {
    if (text == null) {
      return defaultValue;
    }
    Instant at = parse(text, now);
    if (at == null) {
      check.require(false, field, "is '" + text + "'; write it like 2027-01-31T12:00:00Z or -10m");
      return defaultValue;
    }
    boolean fits = !at.isBefore(Instant.EPOCH) && at.isBefore(LAST);
    check.require(fits, field, "is '" + text + "', which is out of range");
    return fits ? at : defaultValue;
  }

  private static @Nullable Instant parse(String text, Instant now) {
    if (text.equals("now")) {
      return now;
    }
    if (text.matches("\\d{1,18}")) {
      return Instant.ofEpochMilli(Long.parseLong(text));
    }
    Duration ago = text.startsWith("-") ? duration(text.substring(1)) : null;
    if (ago != null) {
      return Instant.ofEpochMilli(Math.max(0, now.toEpochMilli() - ago.toMillis()));
    }
    try {
      return Instant.parse(text.contains("T") ? text : text + "T00:00:00Z");
    } catch (DateTimeParseException e) {
      return null;
    }
  }

  public static @Nullable ZoneId zone(String field, @Nullable String name) {
    try {
      return name == null ? null : PayloadTime.zone(name);
    } catch (IllegalArgumentException e) {
      throw ApiException.invalid(field, String.valueOf(e.getMessage()));
    }
  }

  /// @return the duration, or null if the string is not a duration like `10s`
  public static @Nullable Duration duration(String text) {
    Matcher parts = DURATION.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    long count = Long.parseLong(parts.group(1));
    return switch (parts.group(2)) {
      case "ms" -> Duration.ofMillis(count);
      case "s" -> Duration.ofSeconds(count);
      case "m" -> Duration.ofMinutes(count);
      case "h" -> Duration.ofHours(count);
      case "d" -> Duration.ofDays(count);
      default -> Duration.ofDays(7 * count);
    };
  }
}
