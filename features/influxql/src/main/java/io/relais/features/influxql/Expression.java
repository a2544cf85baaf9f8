package io.relais.features.influxql;

import com.google.re2j.Pattern;
import io.relais.rules.history.PointFilter.Operator;
import java.util.List;
import java.util.stream.Stream;

/// A parsed expression.
sealed interface Expression {
  /// The suffix `::tag` or `::field`.
  enum Cast {
    NONE,
    TAG,
    FIELD,
    /// A field that a wildcard or a regular expression stands for, as `SHOW FIELD KEYS` lists it.
    LISTED_FIELD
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

  /// Returns the fields and tags that this expression names, including `time`.
  default Stream<Reference> references() {
    return switch (this) {
      case Reference reference -> Stream.of(reference);
      case Call call -> call.arguments.stream().flatMap(Expression::references);
      case Binary binary -> Stream.concat(binary.left.references(), binary.right.references());
      case Junction junction -> junction.conditions.stream().flatMap(Expression::references);
      default -> Stream.of();
    };
  }

  default boolean isTime() {
    return this instanceof Reference reference
        && reference.cast == Cast.NONE
        && reference.name.equalsIgnoreCase("time");
  }
}
