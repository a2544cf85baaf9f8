package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts and rounds numbers. A result of null means that the value is not a number.
final class Numbers {
  private static final int CHARS_MAX = 100;
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?(?:\\d++\\.?\\d*+|\\.\\d++)(?:e[-+]?\\d++)?");

  private Numbers() {}

  static @Nullable Double decimal(Object value) {
    if (Python.isNumber(Python.defined(value))) {
      return Python.number(value).doubleValue();
    }
    String text = plain(value);
    if (DECIMAL.matcher(text).matches()) {
      return Double.valueOf(text);
    }
    return switch (text) {
      case "nan", "-nan" -> Double.NaN;
      case "inf", "infinity" -> Double.POSITIVE_INFINITY;
      case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
      default -> null;
    };
  }

  private static String plain(Object value) {
    return value instanceof String text && text.length() <= CHARS_MAX
        ? text.strip().toLowerCase(Locale.ROOT)
        : "";
  }

  static @Nullable Double finite(Object value) {
    Double number = decimal(value);
    return number != null && Double.isFinite(number) ? number : null;
  }

  static @Nullable Long integer(Object value, int base) {
    if (value instanceof Long whole) {
      return whole;
    }
    String text = plain(value);
    String digits =
        (base == 16 && text.startsWith("0x")) || (base == 2 && text.startsWith("0b"))
            ? text.substring(2)
            : text;
    int start = digits.startsWith("-") ? 1 : 0;
    if (digits.length() > start
        && digits.chars().skip(start).allMatch(digit -> Character.digit(digit, base) >= 0)) {
      var whole = new BigInteger(digits, base);
      require(whole.bitLength() < Long.SIZE, "has an integer beyond 64 bits");
      return whole.longValue();
    }
    Double number = finite(value);
    if (number == null) {
      return null;
    }
    require(Math.abs(number) < 0x1p63, "has an integer beyond 64 bits");
    return number.longValue();
  }

  static @Nullable Boolean flag(Object value) {
    if (Python.isNumber(value)) {
      return Python.isTrue(value);
    }
    return switch (plain(value)) {
      case "1", "true", "yes", "on", "enable" -> true;
      case "0", "false", "no", "off", "disable" -> false;
      default -> null;
    };
  }

  static @Nullable Object rounded(Object value, int digits, String method) {
    require(digits >= -20 && digits <= 20, "rounds to more than 20 digits");
    Double number = decimal(value);
    if (number == null || !Double.isFinite(number)) {
      return digits == 0 ? null : number;
    }
    double factor = StrictMath.pow(10, digits);
    double result =
        switch (method) {
          // adding 0.0 turns -0.0 into 0.0
          case "ceil" -> Math.ceil(number * factor) / factor + 0.0;
          case "floor" -> Math.floor(number * factor) / factor + 0.0;
          case "half" -> Math.rint(number * 2) / 2 + 0.0;
          default ->
              Math.copySign(
                  new BigDecimal(number).setScale(digits, RoundingMode.HALF_EVEN).doubleValue(),
                  number);
        };
    return digits == 0 ? integer(result, 10) : (Object) result;
  }
}
