package io.relais.rules.rule;

import static java.util.Objects.requireNonNullElse;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses numbers in the forms in which devices and people write them.
public final class Quantities {
  private static final int LENGTH_MAX = 64;
  private static final int NO_VALUE_LENGTH_MAX = 11;

  /// The common words for "no value", in lower case.
  public static final Set<String> NO_VALUE =
      Set.of(
          "unavailable unknown none null nil undefined n/a #n/a nan -nan inf +inf -inf infinity -infinity ovf - -- --- --.-"
              .split(" "));

  private static final Pattern HEXADECIMAL = Pattern.compile("0[xX]\\p{XDigit}+");
  private static final Pattern QUANTITY =
      Pattern.compile(
          "([-+]?)([.,]?\\d+(?:[.,'\\h]\\d+)*+)\\.?([eE][-+]?\\d{1,3})?[\\h*]*((?:[\\p{L}\\p{So}\\p{Sc}%‰][^\\d]{0,15}(?:(?<=m)[23](?:/\\p{L}+)?)?)?)");
  private static final Pattern GROUPED = Pattern.compile("\\d{1,3}(\\D)\\d{3}(?:\\1\\d{3})*");
  private static final Pattern USUAL_UNIT =
      Pattern.compile(
          "|[°º*]? ?[CF]|[°℃℉K€$]|% ?(?i:rh)?|[kMm]?(?:Wh?|VA?|Ah?|(?i:var)|Hz)|(?i:[hk]?pa|m?bar|psi|pp[mb]|lu?x|dbm?|rpm|kwh|mph|km/h)"
              + "|[kcm]?m|[km]?g|m?[lL]|m?s|min|m[3³](?:/h)?|m/s|[lL]/(?:min|h)|[µμu]g/m[3³]|W/m[2²]");

  private Quantities() {}

  /// Whether a string is one of the common words for "no value".
  public static boolean isNoValue(String text) {
    String word = text.strip();
    return word.length() <= NO_VALUE_LENGTH_MAX && NO_VALUE.contains(word.toLowerCase(Locale.ROOT));
  }

  /// Parses a string that is expected to be a number, like `9,5`, `1 234.5 kWh`, `00750` or `0x1F`.
  ///
  /// @return null if the string is not a number
  public static @Nullable BigDecimal parse(String text) {
    return text.length() <= LENGTH_MAX && HEXADECIMAL.matcher(text).matches()
        ? new BigDecimal(new BigInteger(text.substring(2), 16))
        : read(text, true);
  }

  /// Like [#parse], but for a string that may be something other than a number. Only common units
  /// are accepted, so a status code like `0Y` is not read as the number 0 with the unit `Y`.
  public static @Nullable BigDecimal guess(String text) {
    return read(text, false);
  }

  /// A number as it is written.
  ///
  /// @param digits the digits with their decimal and grouping separators, but without sign and
  ///   exponent
  public record Written(String digits, String unit) {}

  /// Splits a string into a number and its unit. Any unit is accepted.
  ///
  /// @return null if the string does not have this form
  public static @Nullable Written written(String text) {
    Matcher parts = QUANTITY.matcher(text.strip().replace('−', '-'));
    return text.length() <= LENGTH_MAX && parts.matches()
        ? new Written(parts.group(2), parts.group(4).strip())
        : null;
  }

  private static @Nullable BigDecimal read(String text, boolean takesAnyUnit) {
    if (text.length() > LENGTH_MAX) {
      return null;
    }
    Matcher parts = QUANTITY.matcher(text.strip().replace('−', '-'));
    if (!parts.matches() || !(takesAnyUnit || USUAL_UNIT.matcher(parts.group(4)).matches())) {
      return null;
    }
    String digits = parts.group(2);
    // The last period or comma is the decimal separator, unless that character occurs more than
    // once.
    int mark = Math.max(digits.lastIndexOf('.'), digits.lastIndexOf(','));
    boolean hasFraction = mark >= 0 && digits.indexOf(digits.charAt(mark)) == mark;
    String whole = hasFraction ? digits.substring(0, mark) : digits;
    String number =
        parts.group(1)
            + (GROUPED.matcher(whole).matches() ? whole.replaceAll("\\D", "") : whole)
            + (hasFraction ? "." + digits.substring(mark + 1) : "")
            + requireNonNullElse(parts.group(3), "");
    return Texts.isNumber(number) ? new BigDecimal(number) : null;
  }
}
