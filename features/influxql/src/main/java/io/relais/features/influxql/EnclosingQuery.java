package io.relais.features.influxql;

import io.relais.features.influxql.Expression.Binary;
import io.relais.features.influxql.Expression.Call;
import io.relais.features.influxql.Expression.Cast;
import io.relais.features.influxql.Expression.DurationLiteral;
import io.relais.features.influxql.Expression.Junction;
import io.relais.features.influxql.Expression.Literal;
import io.relais.features.influxql.Expression.Reference;
import io.relais.features.influxql.Statement.Field;
import io.relais.features.influxql.Statement.GroupBy;
import io.relais.features.influxql.Statement.Select;
import io.relais.rules.history.PointFilter.Operator;
import io.relais.rules.history.QueryException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Passes the inherited clauses of an enclosing query to a subquery, as InfluxQL defines: the time
/// range, the `GROUP BY` tags and the order, and also the interval and the time zone unless the
/// subquery has its own.
///
/// @param toNanos the inclusive end of the statement's time range
record EnclosingQuery(Select statement, long fromNanos, long toNanos) {
  private static final Reference TIME = new Reference("time", Cast.NONE);

  /// Returns the subquery with the clauses that it inherits from the enclosing query.
  ///
  /// @throws ArithmeticException if the time range overflows when it is extended by the earlier
  ///   buckets that functions like `derivative()` need
  Select complete(Select subquery) {
    if (subquery.isDescending() && !statement.isDescending()) {
      throw new QueryException(
          "subqueries must be ordered in the same direction as the query itself");
    }
    long interval = statement.groupBy().intervalNanos();
    boolean aggregates = calls(subquery).anyMatch(EnclosingQuery::isAggregate);
    // A subquery without aggregates, such as derivative(field), is not grouped into time buckets.
    // The enclosing query's interval still sets the default unit of a derivative, and how far
    // before the time range the subquery reads.
    boolean passesInterval = interval > 0 && !subquery.groupBy().hasInterval();
    boolean isRawWithInterval = passesInterval && !aggregates;
    GroupBy buckets = passesInterval && aggregates ? statement.groupBy() : subquery.groupBy();
    int earlier = earlierBuckets(statement) + (isRawWithInterval ? earlierBuckets(subquery) : 0);
    return new Select(
        isRawWithInterval
            ? subquery.fields().stream().map(field -> withUnit(field, interval)).toList()
            : subquery.fields(),
        subquery.sources(),
        subquery.subqueries(),
        withRange(subquery.condition(), Math.multiplyExact(interval, earlier)),
        new GroupBy(tags(subquery), buckets.intervalNanos(), buckets.offset()),
        subquery.fill().mode() == Fill.Mode.NULL ? new Fill(Fill.Mode.NONE, null) : subquery.fill(),
        statement.isDescending(),
        subquery.rows(),
        subquery.series(),
        subquery.zone().equals(ZoneOffset.UTC) ? statement.zone() : subquery.zone());
  }

  /// Returns the subquery's `GROUP BY` tags plus the tags that the enclosing query lists by name. A
  /// wildcard or a regular expression in the enclosing query is not inherited, because it applies
  /// only to the tags that the subquery returns.
  private List<NameFilter> tags(Select subquery) {
    return Stream.concat(
            subquery.groupBy().tags().stream(),
            statement.groupBy().tags().stream().filter(NameFilter.OneOf.class::isInstance))
        .toList();
  }

  /// Returns the condition, restricted to the enclosing query's time range.
  ///
  /// @param extraNanos how far to extend the start of the range, for functions like `derivative()`
  ///   that need preceding values. In descending order, the end of the range is extended instead
  private @Nullable Expression withRange(@Nullable Expression condition, long extraNanos) {
    List<Expression> all = new ArrayList<>(Stream.ofNullable(condition).toList());
    boolean isDescending = statement.isDescending();
    if (fromNanos != WhereClause.NO_START) {
      long from = Math.subtractExact(fromNanos, isDescending ? 0 : extraNanos);
      all.add(new Binary(TIME, Operator.GREATER_OR_EQUAL, new Literal(from)));
    }
    if (toNanos != WhereClause.NO_END) {
      long to = Math.addExact(toNanos, isDescending ? extraNanos : 0);
      all.add(new Binary(TIME, Operator.LESS_OR_EQUAL, new Literal(to)));
    }
    return all.isEmpty() ? null : new Junction(true, all);
  }

  private static boolean isAggregate(Call call) {
    return FieldFunction.aggregateNamed(call.name()) != null;
  }

  /// Returns the largest number of preceding buckets that any function of the statement needs.
  private static int earlierBuckets(Select select) {
    return calls(select)
        .mapToInt(call -> (int) calls(call).filter(EnclosingQuery::looksBack).count())
        .max()
        .orElse(0);
  }

  private static boolean looksBack(Call call) {
    Transformation.Kind kind = Transformation.Kind.named(call.name());
    return kind != null && kind.looksBack();
  }

  private static Stream<Call> calls(Select select) {
    return select.fields().stream().flatMap(field -> calls(field.expression()));
  }

  private static Stream<Call> calls(Expression expression) {
    if (expression instanceof Call call) {
      return Stream.concat(
          Stream.of(call), call.arguments().stream().flatMap(EnclosingQuery::calls));
    }
    return expression instanceof Binary binary
        ? Stream.concat(calls(binary.left()), calls(binary.right()))
        : Stream.of();
  }

  private static Field withUnit(Field field, long unitNanos) {
    return new Field(withUnit(field.expression(), unitNanos), field.alias());
  }

  private static Expression withUnit(Expression expression, long unitNanos) {
    if (expression instanceof Binary(Expression left, Operator operator, Expression right)) {
      return new Binary(withUnit(left, unitNanos), operator, withUnit(right, unitNanos));
    } else if (expression instanceof Call(String name, List<Expression> given)) {
      List<Expression> arguments = new ArrayList<>(given);
      arguments.replaceAll(argument -> withUnit(argument, unitNanos));
      Transformation.Kind kind = Transformation.Kind.named(name);
      if (kind != null && kind.isDerivative() && arguments.size() == 1) {
        arguments.add(new DurationLiteral(unitNanos));
      }
      return new Call(name, arguments);
    }
    return expression;
  }
}
