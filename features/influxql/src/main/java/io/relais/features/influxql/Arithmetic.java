package io.relais.features.influxql;

import io.relais.rules.history.PointFilter.Operator;

/// The arithmetic of InfluxQL: integers stay integers except in a division, and a division by zero
/// gives 0.
final class Arithmetic {
  private Arithmetic() {}

  static Number apply(Number left, Operator operator, Number right) {
    double a = left.doubleValue();
    double b = right.doubleValue();
    double result =
        switch (operator) {
          case ADD -> a + b;
          case SUBTRACT -> a - b;
          case MULTIPLY -> a * b;
          case DIVIDE -> b == 0 ? 0 : a / b;
          case MODULO -> a % b;
          default -> throw new IllegalStateException(operator + " is not arithmetic");
        };
    if (!(left instanceof Long x && right instanceof Long y) || Math.abs(result) >= 0x1p63) {
      return result;
    }
    return switch (operator) {
      case ADD -> x + y;
      case SUBTRACT -> x - y;
      case MULTIPLY -> x * y;
      case MODULO -> y == 0 ? 0L : x % y;
      default -> result;
    };
  }
}
