package io.relais.features.influxql;

import io.relais.features.influxql.Expression.Binary;
import io.relais.features.influxql.Expression.Call;
import io.relais.features.influxql.Expression.DurationLiteral;
import io.relais.features.influxql.Expression.Literal;
import io.relais.rules.history.PointFilter.Operator;
import io.relais.rules.history.QueryException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Evaluates times and durations, in nanoseconds.
///
/// @param zone the time zone for dates and times that have no UTC offset
record TimeLiterals(long nowNanos, ZoneId zone) {
  private static final Pattern DURATION_PART = Pattern.compile("\\G(\\d++)(\\D*+)");

  /// Evaluates an expression like `now() - 1h`, `'2027-01-31'` or `1801396800000ms`.
  long evaluate(Expression expression) {
    try {
      if (expression instanceof DurationLiteral(long nanos)) {
        return nanos;
      } else if (expression instanceof Literal(Number number)) {
        return number.longValue();
      } else if (expression instanceof Literal(String time)) {
        return nanos(parse(time));
      } else if (expression.equals(new Call("now", List.of()))) {
        return nowNanos;
      } else if (expression instanceof Binary binary) {
        return evaluate(binary);
      }
    } catch (ArithmeticException e) {
      throw outOfRange();
    }
    throw invalidTime();
  }

  private long evaluate(Binary binary) {
    long left = evaluate(binary.left());
    long right = evaluate(binary.right());
    boolean hasFraction =
        binary.left() instanceof Literal(Double unused)
            || binary.right() instanceof Literal(Double unused2);
    if (binary.operator() == Operator.ADD) {
      return Math.addExact(left, right);
    } else if (binary.operator() == Operator.SUBTRACT) {
      return Math.subtractExact(left, right);
    } else if (binary.operator() == Operator.MULTIPLY && !hasFraction) {
      return Math.multiplyExact(left, right);
    } else if (binary.operator() == Operator.DIVIDE && !hasFraction) {
      return left / right;
    }
    throw invalidTime();
  }

  private Instant parse(String time) {
    try {
      String iso = time.contains(":") ? time.replace(' ', 'T') : time + "T00:00";
      var parsed = DateTimeFormatter.ISO_DATE_TIME.parse(iso);
      return parsed.isSupported(ChronoField.OFFSET_SECONDS)
          ? Instant.from(parsed)
          : LocalDateTime.from(parsed).atZone(zone).toInstant();
    } catch (DateTimeException e) {
      throw new QueryException(
          "'"
              + time
              + "' is not a valid time; write it like '2027-01-31T12:00:00Z' or '2027-01-31'");
    }
  }

  private static QueryException invalidTime() {
    return new QueryException(
        "invalid time; write it like now() - 1h, 1801396800000ms, or '2027-01-31T12:00:00Z' in single quotes");
  }

  static QueryException outOfRange() {
    return new QueryException("a time is out of range; times must be in the years 1678 to 2261");
  }

  static long nanos(Instant time) {
    return Duration.between(Instant.EPOCH, time).toNanos();
  }

  /// @throws NumberFormatException if the string is not a duration like `1h30m`
  static long durationNanos(String duration) {
    Matcher part = DURATION_PART.matcher(duration);
    long nanos = 0;
    do {
      long unit = part.find() ? unitNanos(part.group(2)) : 0;
      if (unit == 0) {
        throw new NumberFormatException(duration);
      }
      nanos = Math.addExact(nanos, Math.multiplyExact(Long.parseLong(part.group(1)), unit));
    } while (part.end() < duration.length());
    return nanos;
  }

  /// @return 0 for an unknown unit
  static long unitNanos(String unit) {
    return switch (unit) {
      case "ns", "n" -> 1;
      case "u", "µ", "us" -> TimeUnit.MICROSECONDS.toNanos(1);
      case "ms" -> TimeUnit.MILLISECONDS.toNanos(1);
      case "s" -> TimeUnit.SECONDS.toNanos(1);
      case "m" -> TimeUnit.MINUTES.toNanos(1);
      case "h" -> TimeUnit.HOURS.toNanos(1);
      case "d" -> TimeUnit.DAYS.toNanos(1);
      case "w" -> TimeUnit.DAYS.toNanos(7);
      default -> 0;
    };
  }
}
