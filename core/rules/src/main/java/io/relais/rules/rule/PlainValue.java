package io.relais.rules.rule;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An unquoted value, which may be a number, a boolean or a string.
public record PlainValue(String text) {
  /// A double represents every integer up to this value exactly.
  public static final long EXACT_MAX = 1L << 53;

  private static final Pattern INTEGER = Pattern.compile("[-+]?\\d+");
  private static final Pattern DECIMAL = Pattern.compile("[-+]?(0|[1-9]\\d*)(\\.\\d+)?");

  public @Nullable Object value() {
    if (Texts.isNumber(text)) {
      double number = Texts.number(text);
      boolean isId = Math.abs(number) >= EXACT_MAX && INTEGER.matcher(text).matches();
      return isId ? text : number;
    }
    return switch (Texts.cut(text, 16).toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      case "nan", "-nan", "inf", "+inf", "-inf", "infinity", "-infinity" -> Double.NaN;
      case "null" -> null;
      default -> text;
    };
  }

  /// Returns the value for use in a decoded payload (see [Trees]). Unlike [#value], this keeps the
  /// spelling of numbers like `007` and `1.10`.
  @Nullable Object inTree() {
    if (!Texts.isNumber(text)) {
      return value();
    }
    return DECIMAL.matcher(text).matches() && value() instanceof Number
        ? new BigDecimal(text)
        : text;
  }

  @Override
  public String toString() {
    return text;
  }
}
