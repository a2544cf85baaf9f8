package io.relais.rules.jinja;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Parses an expression, with one method for each of Jinja's precedence levels.
///
/// Owner: the parsing thread.
final class ExpressionParser {
  private static final Set<String> COMPARISONS = Set.of("==", "!=", "<", "<=", ">", ">=", "in");
  private static final List<Set<String>> ARITHMETIC =
      List.of(Set.of("+", "-"), Set.of("~"), Set.of("*", "/", "//", "%"), Set.of("**"));
  private static final Set<String> AFTER_TEST = Set.of("else", "or", "and", "if");

  /// One operation in a left-to-right chain, such as `+ b` in `a + b - c`. It is applied to the
  /// result of everything on its left.
  private interface Step {
    Object after(Object left, Scope scope);
  }

  private record Comparison(String sign, Expression right) {}

  private record Parameters(List<Expression> listed, Map<String, Expression> named) {
    Arguments of(Scope scope) {
      Map<String, Object> values = new LinkedHashMap<>();
      named.forEach((name, argument) -> values.put(name, argument.of(scope)));
      return new Arguments(values(listed, scope), values, scope);
    }
  }

  private final Tokens tokens;

  ExpressionParser(Tokens tokens) {
    this.tokens = tokens;
  }

  Expression conditional() {
    Expression yes = tokens.nested(this::or);
    if (!tokens.skip("if")) {
      return yes;
    }
    Expression condition = tokens.nested(this::or);
    Expression no =
        tokens.skip("else")
            ? tokens.nested(this::conditional)
            : unused -> new Python.Undefined("else");
    return scope -> (Python.isTrue(condition.of(scope)) ? yes : no).of(scope);
  }

  Expression or() {
    return logical("or", true, () -> logical("and", false, this::not));
  }

  private Expression logical(String word, boolean shortCircuitValue, Supplier<Expression> operand) {
    Expression first = operand.get();
    List<Step> steps = new ArrayList<>();
    while (tokens.skip(word)) {
      Expression right = operand.get();
      steps.add((left, scope) -> Python.isTrue(left) == shortCircuitValue ? left : right.of(scope));
    }
    return steps.isEmpty() ? first : chain(first, steps);
  }

  /// Applies the steps in a loop instead of recursively, so that a long chain needs no deep stack.
  private static Expression chain(Expression first, List<Step> steps) {
    return scope -> {
      scope.spend(Scope.STEP * (1 + steps.size()));
      Object value = first.of(scope);
      for (Step step : steps) {
        value = step.after(value, scope);
      }
      return value;
    };
  }

  private Expression not() {
    return tokens.skip("not")
        ? chain(tokens.nested(this::not), List.of((value, unused) -> !Python.isTrue(value)))
        : comparison();
  }

  private Expression comparison() {
    Expression first = arithmetic(0);
    List<Comparison> all = new ArrayList<>();
    while (COMPARISONS.contains(tokens.word(0))
        || (tokens.word(0).equals("not") && tokens.word(1).equals("in"))) {
      all.add(new Comparison(tokens.skip("not", "in") ? "not in" : tokens.take(), arithmetic(0)));
    }
    if (all.isEmpty()) {
      return first;
    }
    return scope -> {
      Object left = first.of(scope);
      for (Comparison comparison : all) {
        Object right = comparison.right.of(scope);
        if (!Operators.evaluateComparison(comparison.sign, left, right, scope)) {
          return false;
        }
        left = right;
      }
      return true;
    };
  }

  private Expression arithmetic(int level) {
    if (level == ARITHMETIC.size()) {
      return filtered();
    }
    Expression first = arithmetic(level + 1);
    List<Step> steps = new ArrayList<>();
    while (ARITHMETIC.get(level).contains(tokens.word(0))) {
      String operator = tokens.take();
      Expression right = arithmetic(level + 1);
      steps.add((left, scope) -> Operators.compute(operator, left, right.of(scope), scope));
    }
    return steps.isEmpty() ? first : chain(first, steps);
  }

  private Expression filtered() {
    Expression first = signed();
    List<Step> steps = new ArrayList<>();
    while (tokens.word(0).equals("|") || tokens.word(0).equals("is")) {
      steps.add(
          tokens.take().equals("|") ? call(Filters.named(tokens.name()), parameters()) : test());
    }
    return steps.isEmpty() ? first : chain(first, steps);
  }

  private static Step call(Filters.Filter filter, Parameters parameters) {
    return (value, scope) -> filter.apply(value, parameters.of(scope));
  }

  private Step test() {
    boolean expected = !tokens.skip("not");
    Filters.Filter test = Filters.test(tokens.name());
    boolean hasBareArgument =
        tokens.is(Tokens.Kind.NUMBER)
            || tokens.is(Tokens.Kind.STRING)
            || tokens.word(0).equals("[")
            || (tokens.isName() && !AFTER_TEST.contains(tokens.word(0)));
    Step step =
        call(test, hasBareArgument ? new Parameters(List.of(signed()), Map.of()) : parameters());
    return (value, scope) -> Python.isTrue(step.after(value, scope)) == expected;
  }

  private Expression signed() {
    if (tokens.word(0).equals("-") || tokens.word(0).equals("+")) {
      long factor = tokens.take().equals("-") ? -1 : 1;
      return chain(
          tokens.nested(this::signed),
          List.of((value, scope) -> Operators.compute("*", Python.number(value), factor, scope)));
    }
    Expression first = primary();
    List<Step> steps = new ArrayList<>();
    while (tokens.word(0).equals(".") || tokens.word(0).equals("[")) {
      steps.add(tokens.take().equals(".") ? member() : subscript());
    }
    return chain(first, steps);
  }

  private Step member() {
    if (tokens.word(1).equals("(")) {
      return call(Methods.named(tokens.name()), parameters());
    }
    Object key = tokens.is(Tokens.Kind.NUMBER) ? number() : tokens.name();
    return (value, scope) -> Python.item(value, key, scope);
  }

  private Step subscript() {
    Expression from = bound();
    if (tokens.skip("]")) {
      return (value, scope) -> Python.item(value, from.of(scope), scope);
    }
    tokens.expect(":");
    Expression to = bound();
    tokens.expect("]");
    return (value, scope) -> Python.slice(value, from.of(scope), to.of(scope), scope);
  }

  private Expression bound() {
    return tokens.word(0).equals(":") || tokens.word(0).equals("]")
        ? unused -> Python.NONE
        : conditional();
  }

  private Expression primary() {
    if (tokens.is(Tokens.Kind.NUMBER) || tokens.is(Tokens.Kind.STRING)) {
      Object value = tokens.is(Tokens.Kind.NUMBER) ? number() : tokens.take();
      return unused -> value;
    }
    if (tokens.skip("{")) {
      return dictionary();
    }
    List<Expression> elements = new ArrayList<>();
    if (tokens.skip("[")) {
      parseList("]", () -> elements.add(conditional()));
      return scope -> values(elements, scope);
    }
    if (tokens.skip("(")) {
      elements.add(conditional());
      if (!tokens.skip(",")) {
        tokens.expect(")");
        return elements.getFirst();
      }
      parseList(")", () -> elements.add(conditional()));
      return scope -> values(elements, scope);
    }
    if (!tokens.isName()) {
      throw tokens.expected("a value");
    }
    String name = tokens.take();
    if (tokens.word(0).equals("(")) {
      Parameters parameters = parameters();
      return scope -> Methods.function(name, parameters.of(scope));
    }
    return switch (name) {
      case "true", "True" -> unused -> true;
      case "false", "False" -> unused -> false;
      case "none", "None" -> unused -> Python.NONE;
      default -> scope -> scope.get(name);
    };
  }

  private Object number() {
    String text = tokens.take().replace("_", "").toLowerCase(Locale.ROOT);
    Object number =
        text.startsWith("0x")
            ? Numbers.integer(text, 16)
            : text.matches("\\d+") ? (Object) Numbers.integer(text, 10) : Numbers.decimal(text);
    if (number == null) {
      throw new TemplateException("has a number that is too long");
    }
    return number;
  }

  private Expression dictionary() {
    List<Map.Entry<Expression, Expression>> entries = new ArrayList<>();
    parseList(
        "}",
        () -> {
          Expression key = conditional();
          tokens.expect(":");
          entries.add(Map.entry(key, conditional()));
        });
    return scope -> {
      Map<Object, Object> map = new LinkedHashMap<>();
      entries.forEach(
          entry ->
              map.put(Python.key(entry.getKey().of(scope), scope), entry.getValue().of(scope)));
      return map;
    };
  }

  private Parameters parameters() {
    var all = new Parameters(new ArrayList<>(), new LinkedHashMap<>());
    if (tokens.skip("(")) {
      parseList(
          ")",
          () -> {
            if (tokens.word(1).equals("=")) {
              String name = tokens.name();
              tokens.expect("=");
              all.named.put(name, conditional());
            } else {
              all.listed.add(conditional());
            }
          });
    }
    return all;
  }

  private void parseList(String end, Runnable element) {
    while (!tokens.skip(end)) {
      element.run();
      if (!tokens.skip(",") && !tokens.word(0).equals(end)) {
        throw tokens.expected(end);
      }
    }
  }

  private static List<Object> values(List<Expression> all, Scope scope) {
    List<Object> values = new ArrayList<>(all.size());
    all.forEach(expression -> values.add(expression.of(scope)));
    return values;
  }
}
