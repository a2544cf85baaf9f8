package io.relais.rules.rule;

import java.util.regex.Pattern;

/// The decimal separator of the numbers that a device writes as text.
public enum Decimal {
  POINT,
  COMMA;

  private static final Pattern AMBIGUOUS = Pattern.compile("[1-9]\\d{0,2}[.,]\\d{3}");

  /// Whether the separator in digits like `1,234` could also separate thousands.
  public static boolean isAmbiguous(String digits) {
    return digits.length() > 4
        && !Character.isDigit(digits.charAt(digits.length() - 4))
        && AMBIGUOUS.matcher(digits).matches();
  }
}
