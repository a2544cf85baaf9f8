package io.relais.rules.rule;

import io.relais.rules.rule.Unreadable.Reason;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/// Converts a single value of a payload to the type that the data rule specifies for its field.
public final class Values {
  public static final int TEXT_MAX = 1_024;

  private Values() {}

  /// Converts a value to the type of its field.
  ///
  /// @param isTyped whether the payload format declares which values are strings, so that `"21"` is
  ///   not automatically read as a number
  /// @param prefersNumber whether a string like `9,5 °C` is read as a number even if the field has
  ///   no explicit type
  /// @return a `Double`, a `Long` for the integer type, a `String`, or null if there is no value
  public static @Nullable Object convert(
      Object value, Rule.Mapping field, boolean isTyped, boolean prefersNumber) throws Unreadable {
    if (field.type() == Rule.Type.TEXT) {
      return text(Trees.text(value));
    }
    Double mapped = field.map().isEmpty() ? null : field.map().get(Trees.text(value).strip());
    if (mapped != null) {
      return number(mapped, field);
    }
    return switch (value instanceof PlainValue plain ? plain.value() : value) {
      case null -> null;
      case BigInteger id when field.type() == Rule.Type.AUTO && !field.isScaled() -> id.toString();
      case Number number -> number(number, field);
      case Boolean flag -> number(flag ? 1 : 0, field);
      case Object other -> ofText(other.toString(), field, isTyped, prefersNumber);
    };
  }

  private static @Nullable Object ofText(
      String text, Rule.Mapping field, boolean isTyped, boolean prefersNumber) throws Unreadable {
    if (Quantities.isNoValue(text)) {
      return null;
    }
    if (field.type() != Rule.Type.AUTO) {
      BigDecimal number = Quantities.parse(text);
      if (number == null && !text.isBlank()) {
        throw invalid(field, Texts.cut(text, 40), "a number");
      }
      return number == null ? null : number(number, field);
    }
    if (!isTyped && Texts.isQuantity(text)) {
      return number(Texts.number(text), field);
    }
    BigDecimal number = prefersNumber || field.isScaled() ? Quantities.guess(text) : null;
    return number == null ? text(text) : number(number, field);
  }

  private static Object number(Number number, Rule.Mapping field) throws Unreadable {
    double scaled = number.doubleValue() * field.scale() + field.offset();
    if (field.type() != Rule.Type.INTEGER || !Double.isFinite(scaled)) {
      return scaled;
    }
    BigInteger whole =
        (field.isScaled() ? BigDecimal.valueOf(scaled) : new BigDecimal(number.toString()))
            .setScale(0, RoundingMode.HALF_UP)
            .toBigInteger();
    if (whole.bitLength() >= Long.SIZE) {
      throw invalid(field, Texts.cut(number.toString(), 40), "a 64-bit integer");
    }
    return whole.longValue();
  }

  private static String text(String text) {
    return Texts.value(Texts.cut(text, TEXT_MAX));
  }

  private static Unreadable invalid(Rule.Mapping field, String value, String expected) {
    return new Unreadable(
        Reason.INVALID_NUMBER,
        "The field \"" + field.name() + "\" is \"" + value + "\", which is not " + expected + ".");
  }
}
