package io.relais.features.influxql;

import com.google.re2j.Pattern;
import io.relais.broker.rewrite.Regexes;
import io.relais.features.influxql.SubqueryTable.Point;
import io.relais.rules.history.PointFilter;
import io.relais.rules.history.PointFilter.Operand;
import io.relais.rules.history.PointFilter.Operator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Applies the conditions on fields to the rows of subqueries.
final class PointMatcher {
  private PointMatcher() {}

  static Predicate<Point> of(@Nullable PointFilter filter) {
    return switch (filter) {
      case null -> point -> true;
      case PointFilter.AllOf all -> {
        List<Predicate<Point>> parts = all.filters().stream().map(PointMatcher::of).toList();
        yield point -> parts.stream().allMatch(part -> part.test(point));
      }
      case PointFilter.AnyOf any -> {
        List<Predicate<Point>> parts = any.filters().stream().map(PointMatcher::of).toList();
        yield point -> parts.stream().anyMatch(part -> part.test(point));
      }
      case PointFilter.InSeries in -> {
        Set<Object> series = Set.copyOf(in.series());
        yield point -> series.contains(point.series());
      }
      case PointFilter.Comparison comparison -> ofComparison(comparison);
    };
  }

  private static Predicate<Point> ofComparison(PointFilter.Comparison comparison) {
    Operator operator = comparison.operator();
    if (operator.isMatch() && comparison.right() instanceof PointFilter.Constant(String regex)) {
      Pattern pattern = Regexes.compile(regex);
      return point ->
          valueOf(comparison.left(), point) instanceof String text
              && pattern.matcher(text).find() == (operator == Operator.MATCHES);
    }
    return point -> {
      Object left = valueOf(comparison.left(), point);
      Object right = valueOf(comparison.right(), point);
      return left != null && right != null && isSatisfied(operator, Reducer.compare(left, right));
    };
  }

  private static boolean isSatisfied(Operator operator, int order) {
    return switch (operator) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case LESS -> order < 0;
      case LESS_OR_EQUAL -> order <= 0;
      case GREATER -> order > 0;
      case GREATER_OR_EQUAL -> order >= 0;
      default -> throw new IllegalStateException(operator + " is not a comparison");
    };
  }

  private static @Nullable Object valueOf(Operand operand, Point point) {
    return switch (operand) {
      case PointFilter.Field field -> point.value(field.column());
      case PointFilter.Constant constant -> constant.value();
      case PointFilter.Arithmetic(Operand left, Operator operator, Operand right) ->
          valueOf(left, point) instanceof Number a && valueOf(right, point) instanceof Number b
              ? Arithmetic.apply(a, operator, b)
              : null;
    };
  }
}
