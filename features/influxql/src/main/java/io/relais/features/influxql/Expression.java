package io.relais.features.influxql;

import com.google.re2j.Pattern;
import io.relais.telemetry.history.PointFilter.Operator;
import java.util.List;

/// A parsed expression.
sealed interface Expression {
  /// The suffix `::tag` or `::field`.
  enum Cast {
    NONE,
    TAG,
    FIELD
  }

  /// @param value a `Long`, a `Double` or a `String`. `true` and `false` are represented as 1 and 0
  record Literal(Object value) implements Expression {}

  record DurationLiteral(long nanos) implements Expression {}

  record Regex(Pattern pattern) implements Expression {}

  /// A field, a tag or `time`.
  record Reference(String name, Cast cast) implements Expression {}

  record Wildcard(Cast cast) implements Expression {}

  /// @param name the function name in lower case
  record Call(String name, List<Expression> arguments) implements Expression {}

  record Binary(Expression left, Operator operator, Expression right) implements Expression {}

  /// Two or more conditions, joined by `AND` or by `OR`.
  record Junction(boolean isAnd, List<Expression> conditions) implements Expression {}

  default boolean isTime() {
    return this instanceof Reference reference
        && reference.cast == Cast.NONE
        && reference.name.equalsIgnoreCase("time");
  }
}
