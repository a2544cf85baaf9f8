package io.relais.features.influxql;

import io.relais.features.influxql.Expression.Binary;
import io.relais.features.influxql.Expression.Call;
import io.relais.features.influxql.Expression.Junction;
import io.relais.features.influxql.Expression.Literal;
import io.relais.features.influxql.Expression.Reference;
import io.relais.features.influxql.Expression.Regex;
import io.relais.rules.history.Column;
import io.relais.rules.history.PointFilter;
import io.relais.rules.history.PointFilter.Operand;
import io.relais.rules.history.PointFilter.Operator;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.ValueBudget;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Applies the `WHERE` conditions on tags to the series of one measurement, and turns the
/// conditions on fields into a filter that the history applies to each point. A missing tag counts
/// as the empty string.
///
/// Owner: the query thread.
final class SeriesSelector {
  /// @param filter the filter for the points, or null if all points of these series match
  record Selection(List<Series> series, @Nullable PointFilter filter) {}

  /// A [Selection] whose series are given by their indexes.
  private record Match(BitSet series, @Nullable PointFilter filter) {}

  private final Schema schema;
  private final Schema.Table table;
  private final Snapshot snapshot;
  private final ValueBudget budget;
  private final List<Series> allSeries;
  // by tag key, the value in each series
  private final Map<String, List<String>> tagValues = new HashMap<>();

  SeriesSelector(Schema schema, Schema.Table table, Snapshot snapshot, ValueBudget budget) {
    this.schema = schema;
    this.table = table;
    this.snapshot = snapshot;
    this.budget = budget;
    this.allSeries = table.series();
  }

  Selection select(@Nullable Expression condition) {
    if (condition == null) {
      return new Selection(allSeries, null);
    }
    Match match = match(condition);
    return new Selection(seriesAt(match.series), match.filter);
  }

  private List<Series> seriesAt(BitSet indexes) {
    return indexes.stream().mapToObj(allSeries::get).toList();
  }

  private Match match(Expression condition) {
    if (condition instanceof Junction junction) {
      return junction.isAnd() ? allOf(junction.conditions()) : anyOf(junction.conditions());
    } else if (condition instanceof Literal(Long truth)) {
      return seriesWhere(index -> truth != 0);
    } else if (condition instanceof Binary binary && !binary.operator().isArithmetic()) {
      return isTag(binary.left()) || isTag(binary.right())
          ? compareTags(binary)
          : compareFields(binary);
    }
    throw new QueryException("invalid condition; write a comparison like \"room\" = 'kitchen'");
  }

  private Match allOf(List<Expression> conditions) {
    BitSet series = everySeries();
    List<PointFilter> filters = new ArrayList<>();
    for (Expression condition : conditions) {
      Match match = match(condition);
      series.and(match.series);
      if (match.filter != null) {
        filters.add(match.filter);
      }
    }
    return new Match(series, filters.isEmpty() ? null : new PointFilter.AllOf(filters));
  }

  private Match anyOf(List<Expression> conditions) {
    var series = new BitSet();
    var unfiltered = new BitSet();
    List<PointFilter> filters = new ArrayList<>();
    for (Expression condition : conditions) {
      Match match = match(condition);
      series.or(match.series);
      if (match.filter == null) {
        unfiltered.or(match.series);
      } else if (match.series.cardinality() == allSeries.size()) {
        filters.add(match.filter);
      } else if (!match.series.isEmpty()) {
        filters.add(new PointFilter.AllOf(List.of(inSeries(match.series), match.filter)));
      }
    }
    if (unfiltered.equals(series)) {
      return new Match(series, null);
    }
    if (!unfiltered.isEmpty()) {
      filters.add(inSeries(unfiltered));
    }
    return new Match(series, new PointFilter.AnyOf(filters));
  }

  private PointFilter inSeries(BitSet series) {
    budget.charge(series.cardinality());
    return new PointFilter.InSeries(seriesAt(series));
  }

  private BitSet everySeries() {
    var series = new BitSet();
    series.set(0, allSeries.size());
    return series;
  }

  private Match seriesWhere(IntPredicate isSelected) {
    var series = new BitSet();
    for (int index = 0; index < allSeries.size(); index++) {
      snapshot.checkTimeout();
      series.set(index, isSelected.test(index));
    }
    return new Match(series, null);
  }

  // ---- tags

  private boolean isTag(Expression expression) {
    return expression instanceof Reference reference && !schema.isField(reference);
  }

  private Match compareTags(Binary comparison) {
    Operator operator = comparison.operator();
    List<String> left = strings(comparison.left());
    if (left != null && comparison.right() instanceof Regex regex && operator.isMatch()) {
      Map<String, Boolean> matches = new HashMap<>();
      return seriesWhere(
          index ->
              matches.computeIfAbsent(
                  left.get(index),
                  value ->
                      regex.pattern().matcher(value).find() == (operator == Operator.MATCHES)));
    }
    List<String> right = strings(comparison.right());
    if (left == null || right == null || !isEquality(operator)) {
      return new Match(new BitSet(), null);
    }
    return seriesWhere(
        index -> left.get(index).equals(right.get(index)) == (operator == Operator.EQUAL));
  }

  /// Evaluates an operand for each series: returns each series' value of a tag, or a string literal
  /// repeated for each series. Returns null if the operand is neither a tag nor a string literal.
  private @Nullable List<String> strings(Expression expression) {
    if (expression instanceof Reference tag && isTag(tag)) {
      return schema.tagKeys.contains(tag.name())
          ? tagValues.computeIfAbsent(
              tag.name(),
              key -> allSeries.stream().map(series -> series.tags().getOrDefault(key, "")).toList())
          : Collections.nCopies(allSeries.size(), "");
    }
    Operand operand = operand(expression);
    if (operand instanceof PointFilter.Constant(String string)) {
      return Collections.nCopies(allSeries.size(), string);
    }
    if (operand != null && isString(operand)) {
      throw new QueryException(
          "comparing a tag with a field is not supported; put strings in single quotes");
    }
    return null;
  }

  private static boolean isEquality(Operator operator) {
    return operator == Operator.EQUAL || operator == Operator.NOT_EQUAL;
  }

  // ---- fields

  /// Evaluates a comparison of fields. As in InfluxDB, strings cannot be compared by order, and a
  /// comparison of different types is always false.
  private Match compareFields(Binary comparison) {
    Operator operator = comparison.operator();
    Operand left = operand(comparison.left());
    Operand right =
        operator.isMatch() && comparison.right() instanceof Regex regex
            ? new PointFilter.Constant(regex.pattern().pattern())
            : operand(comparison.right());
    if (left == null
        || right == null
        || isString(left) != isString(right)
        || (isString(left) && !isEquality(operator) && !operator.isMatch())) {
      return new Match(new BitSet(), null);
    }
    // Evaluate a constant comparison like 1 = 1 here. Dashboards use it to disable a condition. As
    // a filter on points, it would keep the database from using its precomputed aggregates.
    if (left instanceof PointFilter.Constant && left.equals(right) && isEquality(operator)) {
      return seriesWhere(index -> operator == Operator.EQUAL);
    }
    return new Match(everySeries(), new PointFilter.Comparison(left, operator, right));
  }

  /// @return null if the expression has no value for any point
  private @Nullable Operand operand(Expression expression) {
    if (expression instanceof Literal(Object value)) {
      return new PointFilter.Constant(value);
    } else if (expression.isTime()) {
      throw new QueryException("arithmetic on time is not supported; write time > now() - 1h");
    } else if (expression instanceof Reference reference) {
      Column column = schema.column(table, reference);
      return column == null ? null : new PointFilter.Field(column);
    } else if (expression instanceof Binary binary && binary.operator().isArithmetic()) {
      Operand left = operand(binary.left());
      Operand right = operand(binary.right());
      return left == null || right == null || isString(left) || isString(right)
          ? null
          : new PointFilter.Arithmetic(left, binary.operator(), right);
    } else if (expression instanceof Call call) {
      throw new QueryException(
          call.name() + "() is not supported in a condition on tags or fields");
    }
    throw new QueryException(
        "invalid condition; compare with a number or a string, or use =~ with a regular expression");
  }

  private static boolean isString(Operand operand) {
    return switch (operand) {
      case PointFilter.Field field -> field.column().kind() == Column.Kind.TEXT;
      case PointFilter.Constant constant -> constant.value() instanceof String;
      case PointFilter.Arithmetic unused -> false;
    };
  }
}
