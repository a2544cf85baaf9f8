package io.relais.rules.rule;

import io.relais.rules.rule.Unreadable.Reason;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts a single value of a payload to the type that the data rule specifies for its field.
///
/// @param isTyped whether the payload format declares which values are strings, so that `"21"` is
///   not automatically read as a number
/// @param prefersNumber whether a string like `9,5 °C` is read as a number even if the field has no
///   explicit type
/// @param decimal the rule's `decimal` setting, or null
public record Values(
    Rule.Mapping field, boolean isTyped, boolean prefersNumber, @Nullable Decimal decimal) {
  private static final Pattern GROUPED_BY_COMMAS =
      Pattern.compile("[-+]?[1-9]\\d{0,2}(,\\d{3})++(?![\\d,])");
  private static final Pattern IP_ADDRESS =
      Pattern.compile("(1\\d\\d|2[0-5]\\d|\\d\\d?)(\\.(1\\d\\d|2[0-5]\\d)){3}");
  private static final Pattern EXPONENT = Pattern.compile("\\d[eE][-+]?\\d");

  /// Converts a value of a rule without a `decimal` setting. A [NoValue] becomes null.
  public static @Nullable Object convert(
      Object value, Rule.Mapping field, boolean isTyped, boolean prefersNumber) throws Unreadable {
    Object result = new Values(field, isTyped, prefersNumber, null).convert(value);
    return result instanceof NoValue ? null : result;
  }

  /// @return a `Double`, a `Long` for the integer type, a `String`, a [NoValue], or null if there
  ///   is no value
  @Nullable Object convert(Object value) throws Unreadable {
    if (field.type() == Rule.Type.TEXT) {
      return text(Trees.text(value));
    }
    Double mapped = field.map().isEmpty() ? null : field.map().get(Trees.text(value).strip());
    if (mapped != null) {
      return number(mapped);
    }
    if (value instanceof PlainValue(String text)
        && (groupsThousands(text) || isLongInteger(text))) {
      return ofText(text);
    }
    return switch (value instanceof PlainValue plain ? plain.value() : value) {
      case null -> null;
      case Number id when isLargeInteger(id) && !isNumeric() -> id.toString();
      case Number number -> number(number);
      case Boolean flag -> number(flag ? 1 : 0);
      case Object other -> ofText(other.toString());
    };
  }

  /// Whether the field is an integer, and the number may have more digits than a double holds.
  private boolean isLongInteger(String text) {
    return field.type() == Rule.Type.INTEGER
        && text.length() > 15
        && Quantities.parse(text) != null;
  }

  private boolean isNumeric() {
    return field.type() != Rule.Type.AUTO || prefersNumber || field.isScaled();
  }

  /// Whether a number is written as an integer, and is beyond the range in which a double holds
  /// every integer.
  private static boolean isLargeInteger(Number number) {
    return Math.abs(number.doubleValue()) >= PlainValue.EXACT_MAX
        && (number instanceof Long
            || number instanceof BigInteger
            || (number instanceof BigDecimal exact && exact.scale() == 0));
  }

  private @Nullable Object ofText(String text) throws Unreadable {
    if (Quantities.isNoValue(text)) {
      // A template prints None for null.
      boolean isNull = field.template() != null && text.equals("None");
      return isNumeric() || !field.map().isEmpty() || isNull ? null : new NoValue(text);
    }
    if (field.type() != Rule.Type.AUTO) {
      BigDecimal number = Quantities.parse(text);
      if (number == null && !text.isBlank()) {
        throw invalid(text, "which is not a number.");
      }
      return number == null ? null : number(withDecimal(number, text));
    }
    if (!isTyped && Texts.isQuantity(text) && !groupsThousands(text)) {
      return number(Texts.number(text));
    }
    BigDecimal number = isNumeric() || followsSetting(text) ? Quantities.guess(text) : null;
    return number == null ? text(text) : number(withDecimal(number, text));
  }

  /// Whether a string may be a number as the rule's `decimal` setting writes it. That includes
  /// numbers without a separator, like `950 W`, so that all readings of a field get one type.
  private boolean followsSetting(String text) {
    if (decimal == null || isTyped) {
      return false;
    }
    if (Texts.isNumber(text)) {
      return groupsThousands(text); // otherwise an ID like 007
    }
    return decimal == Decimal.COMMA
        ? !IP_ADDRESS.matcher(text).matches()
        : GROUPED_BY_COMMAS.matcher(text).lookingAt()
            || (text.indexOf(',') < 0 && text.indexOf('.') == text.lastIndexOf('.'));
  }

  /// Whether the point in a number like `1.234` separates thousands. It does not in the result of a
  /// template, which prints all numbers with a decimal point.
  private boolean groupsThousands(String text) {
    return decimal == Decimal.COMMA
        && text.indexOf('.') >= 0
        && (field.template() == null || !Texts.isNumber(text))
        && isAmbiguous(text)
        && !EXPONENT.matcher(text).find();
  }

  private static boolean isAmbiguous(String text) {
    Quantities.Written written = Quantities.written(text);
    return written != null && Decimal.isAmbiguous(written.digits());
  }

  /// @param number the value of `text` if a single separator is the decimal separator
  private BigDecimal withDecimal(BigDecimal number, String text) throws Unreadable {
    Quantities.Written written = text.indexOf(',') < 0 ? null : Quantities.written(text);
    if (written == null || written.digits().indexOf(',') < 0) {
      return groupsThousands(text) ? number.movePointRight(3) : number;
    }
    if (decimal == Decimal.COMMA || !Decimal.isAmbiguous(written.digits())) {
      return number;
    }
    if (decimal == Decimal.POINT) {
      return number.movePointRight(3);
    }
    throw new Unreadable(
        Reason.NEEDS_DECIMAL,
        describe(text)
            + "whose comma can separate decimals or thousands. Set the rule's decimal to comma or point.");
  }

  private Object number(Number number) throws Unreadable {
    double scaled = number.doubleValue() * field.scale() + field.offset();
    if (!Double.isFinite(scaled)) {
      return scaled;
    }
    if (field.type() == Rule.Type.INTEGER) {
      return integer(number, scaled);
    }
    if (!field.isScaled()
        && isLargeInteger(number)
        && new BigDecimal(scaled).compareTo(new BigDecimal(number.toString())) != 0) {
      throw invalid(
          number.toString(),
          "which a floating-point number cannot hold. Give the field type: integer or type: text.");
    }
    return scaled;
  }

  private long integer(Number number, double scaled) throws Unreadable {
    BigInteger whole =
        (field.isScaled() ? BigDecimal.valueOf(scaled) : new BigDecimal(number.toString()))
            .setScale(0, RoundingMode.HALF_UP)
            .toBigInteger();
    if (whole.bitLength() >= Long.SIZE) {
      throw invalid(number.toString(), "which is not a 64-bit integer.");
    }
    return whole.longValue();
  }

  private String text(String text) throws Unreadable {
    int at = Texts.firstUnstorable(text);
    if (at >= 0) {
      throw new Unreadable(
          Reason.INVALID_PAYLOAD,
          "In the field \"%s\", character %s is NUL or half of a surrogate pair, which databases cannot store."
              .formatted(field.name(), at + 1));
    }
    return text;
  }

  private Unreadable invalid(String value, String why) {
    return new Unreadable(Reason.INVALID_NUMBER, describe(value) + why);
  }

  private String describe(String value) {
    return "The field \"" + field.name() + "\" is \"" + Texts.cut(value, 40) + "\", ";
  }
}
