package io.relais.rules.rule;

import tools.jackson.core.io.NumberInput;

/// Checks that strings from devices are safe to store, and recognizes numeric strings.
public final class Texts {
  static final char REPLACEMENT = 0xFFFD;

  private static final int NUMBER_CHARACTERS_MAX = 400;

  /// A double represents every integer with this many digits exactly.
  private static final int EXACT_DIGITS = 15;

  private Texts() {}

  /// Sanitizes a name by replacing control characters and lone surrogates.
  public static String name(String text) {
    char[] changed = null;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isISOControl(c) || isLoneSurrogate(text, i)) {
        if (changed == null) {
          changed = text.toCharArray();
        }
        changed[i] = REPLACEMENT;
      }
    }
    return changed == null ? text : new String(changed);
  }

  /// Returns the index of the first NUL or lone surrogate, which databases reject, or -1.
  static int firstUnstorable(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) == 0 || isLoneSurrogate(text, i)) {
        return i;
      }
    }
    return -1;
  }

  private static boolean isLoneSurrogate(String text, int at) {
    char c = text.charAt(at);
    return Character.isHighSurrogate(c)
        ? at + 1 == text.length() || !Character.isLowSurrogate(text.charAt(at + 1))
        : Character.isLowSurrogate(c)
            && (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1)));
  }

  public static String cut(String text, int lengthMax) {
    if (text.length() <= lengthMax) {
      return text;
    }
    return text.substring(
        0, Character.isHighSurrogate(text.charAt(lengthMax - 1)) ? lengthMax - 1 : lengthMax);
  }

  /// Whether the string is a decimal number, like `21`, `+021.5`, `.5` or `1e3`.
  public static boolean isNumber(String text) {
    if (text.length() > NUMBER_CHARACTERS_MAX) {
      return false;
    }
    int start = afterSign(text, 0);
    int at = afterDigits(text, start);
    int digits = at - start;
    if (text.startsWith(".", at)) {
      at = afterDigits(text, at + 1);
      digits = at - start - 1;
    }
    if (text.startsWith("e", at) || text.startsWith("E", at)) {
      int exponent = afterSign(text, at + 1);
      at = afterDigits(text, exponent);
      if (at == exponent) {
        return false;
      }
    }
    return digits > 0 && at == text.length();
  }

  /// Whether a quoted string should be read as a number, and not as an ID like `007`, `12E4` or
  /// `+4930123`.
  public static boolean isQuantity(String text) {
    if (!isNumber(text)) {
      return false;
    }
    if (text.indexOf('.') >= 0) {
      return true;
    }
    int start = text.startsWith("-") ? 1 : 0;
    int digits = text.length() - start;
    return afterDigits(text, start) == text.length()
        && digits <= EXACT_DIGITS
        && (digits == 1 || text.charAt(start) != '0');
  }

  static double number(String text) {
    return NumberInput.parseDouble(text, true);
  }

  private static int afterSign(String text, int at) {
    return text.startsWith("-", at) || text.startsWith("+", at) ? at + 1 : at;
  }

  private static int afterDigits(String text, int start) {
    int at = start;
    while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
      at++;
    }
    return at;
  }
}
