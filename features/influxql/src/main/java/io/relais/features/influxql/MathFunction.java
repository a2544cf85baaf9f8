package io.relais.features.influxql;

import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A function of one or two numbers in the same row. A result that is not finite appears as null.
enum MathFunction {
  ABS,
  ACOS,
  ASIN,
  ATAN,
  ATAN2,
  CEIL,
  COS,
  EXP,
  FLOOR,
  LN,
  LOG,
  LOG2,
  LOG10,
  POW,
  ROUND,
  SIN,
  SQRT,
  TAN;

  static @Nullable MathFunction named(String name) {
    return Stream.of(values())
        .filter(function -> function.functionName().equals(name))
        .findFirst()
        .orElse(null);
  }

  String functionName() {
    return name().toLowerCase(Locale.ROOT);
  }

  int arguments() {
    return this == ATAN2 || this == LOG || this == POW ? 2 : 1;
  }

  /// @param second ignored by functions that take one argument
  Number apply(Number first, Number second) {
    if (first instanceof Long integer && integer != Long.MIN_VALUE) {
      if (this == ABS) {
        return Math.abs(integer);
      } else if (this == CEIL || this == FLOOR || this == ROUND) {
        return integer;
      }
    }
    double x = first.doubleValue();
    double y = second.doubleValue();
    return switch (this) {
      case ABS -> Math.abs(x);
      case ACOS -> Math.acos(x);
      case ASIN -> Math.asin(x);
      case ATAN -> Math.atan(x);
      case ATAN2 -> Math.atan2(x, y);
      case CEIL -> Math.ceil(x);
      case COS -> Math.cos(x);
      case EXP -> Math.exp(x);
      case FLOOR -> Math.floor(x);
      case LN -> Math.log(x);
      case LOG -> Math.log(x) / Math.log(y);
      case LOG2 -> log2(x);
      case LOG10 -> Math.log10(x);
      case POW -> Math.pow(x, y);
      case ROUND -> Math.abs(x % 1) == 0.5 ? x + Math.copySign(0.5, x) : Math.rint(x);
      case SIN -> Math.sin(x);
      case SQRT -> Math.sqrt(x);
      case TAN -> Math.tan(x);
    };
  }

  /// Returns the base-2 logarithm, which is exact for powers of two.
  private static double log2(double x) {
    int exponent = Math.getExponent(x);
    return exponent + Math.log(Math.scalb(x, -exponent)) / Math.log(2);
  }
}
