package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;

import java.math.BigInteger;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Python's comparisons and arithmetic.
final class Operators {
  private Operators() {}

  static boolean evaluateComparison(String operator, Object left, Object right, Scope scope) {
    return switch (operator) {
      case "==" -> areEqual(left, right, scope, 0);
      case "!=" -> !areEqual(left, right, scope, 0);
      case "in" -> contains(right, left, scope);
      case "not in" -> !contains(right, left, scope);
      case "<" -> order(left, right, scope) < 0;
      case "<=" -> order(left, right, scope) <= 0;
      case ">" -> order(left, right, scope) > 0;
      default -> order(left, right, scope) >= 0;
    };
  }

  private static boolean areEqual(Object left, Object right, Scope scope, int depth) {
    scope.spend(Scope.STEP + (left instanceof String text ? text.length() : 0));
    require(depth < Python.DEPTH_MAX, "compares values that are nested too deeply");
    if (left instanceof List<?> leftList && right instanceof List<?> other) {
      return leftList.size() == other.size()
          && IntStream.range(0, leftList.size())
              .allMatch(
                  i ->
                      areEqual(
                          Python.of(leftList.get(i)), Python.of(other.get(i)), scope, depth + 1));
    }
    if (left instanceof Map<?, ?> leftMap && right instanceof Map<?, ?> other) {
      return leftMap.size() == other.size()
          && leftMap.keySet().stream()
              .allMatch(
                  key ->
                      areEqual(
                          Python.of(leftMap.get(key)),
                          Python.item(other, key, scope),
                          scope,
                          depth + 1));
    }
    if (Python.isNumber(left) && Python.isNumber(right)) {
      return order(left, right, scope) == 0;
    }
    return left instanceof Python.Undefined
        ? right instanceof Python.Undefined
        : left.equals(right);
  }

  /// Compares two values.
  ///
  /// @return a negative number, zero or a positive number, or NaN if either value is NaN
  private static double order(Object left, Object right, Scope scope) {
    if (left instanceof String leftString && right instanceof String other) {
      return Printer.text(leftString, scope).compareTo(other);
    }
    if (left instanceof Long leftLong && right instanceof Long other) {
      return leftLong.compareTo(other);
    }
    double leftValue = Python.number(left).doubleValue();
    double other = Python.number(right).doubleValue();
    return leftValue == other ? 0 : leftValue - other;
  }

  private static boolean contains(Object whole, Object part, Scope scope) {
    if (whole instanceof String text) {
      String searched = Methods.string(part, scope);
      scope.spendSearch(text, searched);
      return text.contains(searched);
    }
    return whole instanceof Map<?, ?> map
        ? map.containsKey(Python.key(part, scope))
        : Python.elements(whole, scope).stream()
            .anyMatch(element -> areEqual(element, part, scope, 0));
  }

  static Object compute(String operator, Object left, Object right, Scope scope) {
    if (operator.equals("~")
        || (operator.equals("+") && left instanceof String && right instanceof String)) {
      return Printer.text(left, scope) + Printer.text(right, scope);
    }
    if (operator.equals("%") && left instanceof String format) {
      return Printer.percent(
          format, right instanceof List ? Python.elements(right, scope) : List.of(right), scope);
    }
    if (operator.equals("+") && left instanceof List && right instanceof List) {
      return Stream.of(left, right)
          .flatMap(operand -> Python.elements(operand, scope).stream())
          .toList();
    }
    if (left instanceof OffsetDateTime time && (operator.equals("+") || operator.equals("-"))) {
      return Dates.compute(time, operator.equals("+"), right);
    }
    Number other = Python.number(right);
    Number leftNumber = Python.number(left);
    require(
        other.doubleValue() != 0 || !(operator.startsWith("/") || operator.equals("%")),
        "divides by 0");
    if (leftNumber instanceof Long a
        && other instanceof Long b
        && !operator.equals("/")
        && !(operator.equals("**") && b < 0)) {
      return ofIntegers(operator, a, b);
    }
    return ofDecimals(operator, leftNumber.doubleValue(), other.doubleValue());
  }

  private static long ofIntegers(String operator, long left, long right) {
    return switch (operator) {
      case "+" -> Math.addExact(left, right);
      case "-" -> Math.subtractExact(left, right);
      case "*" -> Math.multiplyExact(left, right);
      case "//" -> Math.floorDivExact(left, right);
      case "%" -> Math.floorMod(left, right);
      default -> {
        require(right <= Long.SIZE, "has an exponent above 64");
        yield BigInteger.valueOf(left).pow((int) right).longValueExact();
      }
    };
  }

  private static double ofDecimals(String operator, double left, double right) {
    return switch (operator) {
      case "+" -> left + right;
      case "-" -> left - right;
      case "*" -> left * right;
      case "/" -> left / right;
      case "//" ->
          Math.copySign(Math.rint((left - ofDecimals("%", left, right)) / right), left / right);
      case "%" -> {
        double rest = left % right;
        yield Math.copySign(rest != 0 && (rest < 0) != (right < 0) ? rest + right : rest, right);
      }
      default -> StrictMath.pow(left, right);
    };
  }
}
