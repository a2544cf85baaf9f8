package io.relais.features.influxql;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.relais.features.influxql.Expression.Binary;
import io.relais.features.influxql.Expression.Call;
import io.relais.features.influxql.Expression.Cast;
import io.relais.features.influxql.Expression.DurationLiteral;
import io.relais.features.influxql.Expression.Junction;
import io.relais.features.influxql.Expression.Literal;
import io.relais.features.influxql.Expression.Reference;
import io.relais.features.influxql.Expression.Regex;
import io.relais.features.influxql.Expression.Wildcard;
import io.relais.rules.history.PointFilter.Operator;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Parses expressions by recursive descent.
///
/// Owner: the thread of the request. Limits: [#DEPTH_MAX].
final class ExpressionParser {
  private static final int DEPTH_MAX = 64;

  /// The operators, from lowest to highest precedence. A symbol is listed before its prefixes, such
  /// as `<=` before `<`.
  private static final List<List<Map.Entry<String, Operator>>> OPERATORS =
      List.of(
          List.of(
              Map.entry("=~", Operator.MATCHES),
              Map.entry("!~", Operator.NOT_MATCHES),
              Map.entry("!=", Operator.NOT_EQUAL),
              Map.entry("<>", Operator.NOT_EQUAL),
              Map.entry("<=", Operator.LESS_OR_EQUAL),
              Map.entry(">=", Operator.GREATER_OR_EQUAL),
              Map.entry("=", Operator.EQUAL),
              Map.entry("<", Operator.LESS),
              Map.entry(">", Operator.GREATER)),
          List.of(Map.entry("+", Operator.ADD), Map.entry("-", Operator.SUBTRACT)),
          List.of(
              Map.entry("*", Operator.MULTIPLY),
              Map.entry("/", Operator.DIVIDE),
              Map.entry("%", Operator.MODULO)));

  private final Lexer lexer;
  private final JsonNode parameters;
  private final RegexCompiler regexes = new RegexCompiler();
  private int nesting;

  /// @param parameters the values for placeholders like `$name`
  ExpressionParser(Lexer lexer, JsonNode parameters) {
    this.lexer = lexer;
    this.parameters = parameters;
  }

  Expression expression() {
    return junction(false);
  }

  private Expression junction(boolean isAnd) {
    List<Expression> conditions = new ArrayList<>();
    do {
      conditions.add(isAnd ? binary(0) : junction(true));
    } while (lexer.accept(isAnd ? "AND" : "OR"));
    return conditions.size() == 1 ? conditions.getFirst() : new Junction(isAnd, conditions);
  }

  private Expression binary(int precedence) {
    if (precedence == OPERATORS.size()) {
      return operand();
    }
    Expression left = binary(precedence + 1);
    for (Operator operator = operator(precedence);
        operator != null;
        operator = operator(precedence)) {

      left =
          new Binary(
              left, operator, operator.isMatch() ? new Regex(regex()) : binary(precedence + 1));
      requireDepth(depth(left));
    }
    return left;
  }

  private @Nullable Operator operator(int precedence) {
    for (Map.Entry<String, Operator> operator : OPERATORS.get(precedence)) {
      if (lexer.accept(operator.getKey())) {
        return operator.getValue();
      }
    }
    if (lexer.isAt("&") || lexer.isAt("|") || lexer.isAt("^")) {
      throw lexer.unsupported("a bitwise operator");
    }
    return null;
  }

  /// Returns the depth of the expression tree. A chain like `a + b + c` creates a deep tree without
  /// any parentheses.
  private static int depth(Expression expression) {
    return expression instanceof Binary binary
        ? 1 + Math.max(depth(binary.left()), depth(binary.right()))
        : 0;
  }

  private void requireDepth(int depth) {
    if (depth > DEPTH_MAX) {
      throw lexer.error(
          "the expression exceeds the limit of " + DEPTH_MAX + " levels of nesting",
          lexer.position());
    }
  }

  private Expression operand() {
    requireDepth(nesting++);
    Expression operand;
    if (lexer.accept("-")) {
      operand = negated(operand());
    } else if (lexer.accept("+")) {
      operand = operand();
    } else if (lexer.accept("(")) {
      operand = expression();
      lexer.expect(")");
    } else {
      operand = term();
    }
    nesting--;
    return operand;
  }

  private static Expression negated(Expression operand) {
    if (operand instanceof Literal(Number number)) {
      return new Literal(Arithmetic.apply(-1L, Operator.MULTIPLY, number));
    }
    return operand instanceof DurationLiteral(long nanos)
        ? new DurationLiteral(-nanos)
        : new Binary(new Literal(-1L), Operator.MULTIPLY, operand);
  }

  private Expression term() {
    if (lexer.isAtNumber()) {
      return lexer.number();
    } else if (lexer.isAt("'")) {
      return new Literal(lexer.string());
    } else if (lexer.isAt("/")) {
      return new Regex(regex());
    } else if (lexer.accept("*")) {
      return new Wildcard(cast());
    } else if (lexer.accept("$")) {
      return parameter();
    } else if (lexer.accept("true")) {
      return new Literal(1L);
    } else if (lexer.accept("false")) {
      return new Literal(0L);
    } else if (lexer.accept("distinct")) {
      return lexer.accept("(")
          ? call("distinct", lexer.position())
          : new Call("distinct", List.of(reference()));
    } else if (lexer.peekWord().equalsIgnoreCase("select")) {
      throw lexer.unsupported("a subquery outside FROM");
    } else if (!lexer.isAtIdentifier()) {
      throw lexer.unexpected("identifier, string, number, bool");
    }
    int start = lexer.position();
    Reference reference = reference();
    return reference.cast() == Cast.NONE && lexer.accept("(")
        ? call(reference.name().toLowerCase(Locale.ROOT), start)
        : reference;
  }

  Reference reference() {
    var name = new StringBuilder(lexer.identifier());
    while (lexer.accept(".")) {
      name.append('.').append(lexer.identifier());
    }
    return new Reference(name.toString(), cast());
  }

  private Call call(String name, int start) {
    if (!name.equals("now") && !FieldFunction.NAMES.contains(name)) {
      throw lexer.error(
          "the function %s() is not supported; expected one of %s"
              .formatted(name, String.join(", ", FieldFunction.NAMES)),
          start);
    }
    List<Expression> arguments = new ArrayList<>();
    if (!lexer.isAt(")")) {
      do {
        arguments.add(expression());
      } while (lexer.accept(","));
    }
    lexer.expect(")");
    return new Call(name, arguments);
  }

  private Cast cast() {
    if (!lexer.accept("::")) {
      return Cast.NONE;
    } else if (lexer.accept("tag")) {
      return Cast.TAG;
    } else if (lexer.accept("field")) {
      return Cast.FIELD;
    }
    throw lexer.unsupported("the cast ::" + lexer.peekWord());
  }

  private Expression parameter() {
    int start = lexer.position();
    String name = lexer.peekWord();
    if (name.isEmpty()) {
      throw lexer.unexpected("the name of a parameter");
    }
    lexer.expect(name);
    JsonNode value = parameters.path(name);
    if (value.isString()) {
      return new Literal(value.stringValue());
    } else if (value.isBoolean()) {
      return new Literal(value.booleanValue() ? 1L : 0L);
    } else if (value.isIntegralNumber() && value.canConvertToLong()) {
      return new Literal(value.longValue());
    } else if (value.isNumber()) {
      return new Literal(value.doubleValue());
    }
    throw lexer.error("missing parameter: " + name, start);
  }

  Pattern regex() {
    int start = lexer.position();
    try {
      return regexes.compile(lexer.regex());
    } catch (PatternSyntaxException e) {
      throw lexer.error("invalid regular expression (" + e.getDescription() + ")", start);
    }
  }
}
