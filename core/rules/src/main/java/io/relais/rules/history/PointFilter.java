package io.relais.rules.history;

import java.util.List;

/// A condition on a point. A comparison with a field that the point lacks is false.
public sealed interface PointFilter {
  record AllOf(List<PointFilter> filters) implements PointFilter {}

  record AnyOf(List<PointFilter> filters) implements PointFilter {}

  record InSeries(List<Series> series) implements PointFilter {}

  /// The operands are both numbers or both strings.
  record Comparison(Operand left, Operator operator, Operand right) implements PointFilter {}

  sealed interface Operand {}

  record Field(Column column) implements Operand {}

  /// @param value a `Double`, a `Long` or a `String`
  record Constant(Object value) implements Operand {}

  record Arithmetic(Operand left, Operator operator, Operand right) implements Operand {}

  enum Operator {
    ADD,
    SUBTRACT,
    MULTIPLY,
    /// Floating-point division. A division by zero gives 0.
    DIVIDE,
    MODULO,
    EQUAL,
    NOT_EQUAL,
    LESS,
    LESS_OR_EQUAL,
    GREATER,
    GREATER_OR_EQUAL,
    /// The right operand is an RE2 expression, which may match anywhere in the left operand.
    MATCHES,
    NOT_MATCHES;

    public boolean isMatch() {
      return this == MATCHES || this == NOT_MATCHES;
    }

    public boolean isArithmetic() {
      return compareTo(MODULO) <= 0;
    }
  }
}
