package io.relais.features.influxql;

import io.relais.features.influxql.Expression.Call;
import io.relais.features.influxql.Expression.Cast;
import io.relais.features.influxql.Expression.DurationLiteral;
import io.relais.features.influxql.Expression.Literal;
import io.relais.features.influxql.Expression.Reference;
import io.relais.rules.history.Aggregate;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A validated function call in `SELECT`, such as `derivative(mean("power"), 1s)`. In that example,
/// `mean` is the aggregate and `derivative` is a transformation.
///
/// @param aggregate the aggregate, or null if the transformations apply to the raw values
/// @param transformations ordered from innermost to outermost
/// @param tags the tag arguments of `top()` or `bottom()`, which select at most one point per
///   combination of tag values
record FieldFunction(
    Reference field,
    @Nullable Aggregate aggregate,
    List<Transformation> transformations,
    List<Reference> tags) {

  static final List<String> NAMES =
      Stream.of(
              Stream.of(Aggregate.Kind.values()).map(Aggregate.Kind::functionName),
              Stream.of(Transformation.Kind.values()).map(Transformation.Kind::functionName),
              Stream.of(MathFunction.values()).map(MathFunction::functionName))
          .flatMap(names -> names)
          .distinct()
          .toList();

  /// @param intervalNanos the interval of `GROUP BY time()`, or 0 if there is none
  static FieldFunction of(Call call, long intervalNanos) {
    Aggregate.Kind aggregate = aggregateNamed(call.name());
    if (aggregate == Aggregate.Kind.TOP || aggregate == Aggregate.Kind.BOTTOM) {
      return extremes(call, aggregate);
    }
    if (aggregate == Aggregate.Kind.COUNT
        && call.arguments().size() == 1
        && call.arguments().getFirst() instanceof Call inner
        && inner.name().equals("distinct")) {
      return new FieldFunction(
          of(inner, intervalNanos).field,
          new Aggregate(Aggregate.Kind.COUNT_DISTINCT, 0),
          List.of(),
          List.of());
    }
    if (aggregate != null) {
      return new FieldFunction(
          field(call), new Aggregate(aggregate, argument(call, aggregate)), List.of(), List.of());
    }
    Transformation transformation = transformation(call, intervalNanos);
    if (!call.arguments().isEmpty() && call.arguments().getFirst() instanceof Call inner) {
      FieldFunction input = of(inner, intervalNanos);
      if (input.returnsSeveralRows()) {
        throw new QueryException(
            inner.name() + "() cannot be inside a transformation; use a subquery");
      }
      if (intervalNanos == 0) {
        throw new QueryException(call.name() + " aggregate requires a GROUP BY interval");
      }
      return new FieldFunction(
          input.field,
          input.aggregate,
          Stream.concat(input.transformations.stream(), Stream.of(transformation)).toList(),
          List.of());
    }
    if (intervalNanos > 0) {
      throw new QueryException("aggregate function required inside the call to " + call.name());
    }
    return new FieldFunction(field(call), null, List.of(transformation), List.of());
  }

  /// Parses `top(field, tag..., count)` or the equivalent `bottom()` call.
  private static FieldFunction extremes(Call call, Aggregate.Kind kind) {
    List<Expression> arguments = call.arguments();
    if (arguments.size() < 2
        || !(arguments.getLast() instanceof Literal(Long count))
        || count < 1
        || count > Integer.MAX_VALUE) {
      throw new QueryException(
          "the last argument of %1$s() must be a positive integer, as in %1$s(power, 3)"
              .formatted(call.name()));
    }
    List<Reference> tags = new ArrayList<>();
    for (Expression argument : arguments.subList(1, arguments.size() - 1)) {
      if (!(argument instanceof Reference tag)) {
        throw new QueryException(
            "only tags can stand between the field and the number in " + call.name() + "()");
      }
      tags.add(tag);
    }
    return new FieldFunction(field(call), new Aggregate(kind, count), List.of(), tags);
  }

  static Aggregate.@Nullable Kind aggregateNamed(String name) {
    return Stream.of(Aggregate.Kind.values())
        .filter(kind -> kind != Aggregate.Kind.COUNT_DISTINCT && kind.functionName().equals(name))
        .findFirst()
        .orElse(null);
  }

  private static Reference field(Call call) {
    if (!call.arguments().isEmpty() && call.arguments().getFirst() instanceof Reference field) {
      // Normalize the cast, so that last(a) and last(a::field) are the same function.
      return field.cast() == Cast.NONE ? new Reference(field.name(), Cast.FIELD) : field;
    }
    throw new QueryException(
        "expected field argument in " + call.name() + "(); compute other values in a subquery");
  }

  private static double argument(Call call, Aggregate.Kind kind) {
    Expression argument =
        secondArgument(call, kind == Aggregate.Kind.PERCENTILE || kind == Aggregate.Kind.INTEGRAL);
    if (kind == Aggregate.Kind.INTEGRAL) {
      return integralUnit(argument);
    }
    if (kind != Aggregate.Kind.PERCENTILE) {
      return 0;
    }
    if (argument instanceof Literal(Number percent)
        && percent.doubleValue() >= 0
        && percent.doubleValue() <= 100) {
      return percent.doubleValue();
    }
    throw new QueryException("the second argument of percentile() must be a number from 0 to 100");
  }

  private static long integralUnit(@Nullable Expression argument) {
    if (argument == null) {
      return TimeUnit.SECONDS.toNanos(1);
    } else if (argument instanceof DurationLiteral(long nanos) && nanos > 0) {
      return nanos;
    }
    throw new QueryException(
        "the second argument of integral() must be a positive duration like 1h");
  }

  private static Transformation transformation(Call call, long intervalNanos) {
    Transformation.Kind kind = Transformation.Kind.named(call.name());
    if (kind == null) {
      throw new QueryException(
          MathFunction.named(call.name()) == null
              ? call.name() + "() is not supported in SELECT"
              : call.name() + "() cannot be inside a transformation; use a subquery");
    }
    boolean hasWindow = kind == Transformation.Kind.MOVING_AVERAGE;
    Expression argument = secondArgument(call, hasWindow || kind.isDerivative());
    if (hasWindow && argument instanceof Literal(Long window) && window > 1) {
      return new Transformation(kind, window);
    } else if (!hasWindow && argument instanceof DurationLiteral(long nanos) && nanos > 0) {
      return new Transformation(kind, nanos);
    } else if (!hasWindow && argument == null) {
      return new Transformation(
          kind, intervalNanos > 0 ? intervalNanos : TimeUnit.SECONDS.toNanos(1));
    }
    throw new QueryException(
        "the second argument of %s() must be %s"
            .formatted(
                call.name(),
                hasWindow ? "an integer greater than 1" : "a positive duration like 1s"));
  }

  private static @Nullable Expression secondArgument(Call call, boolean isAllowed) {
    int expected = isAllowed ? 2 : 1;
    if (call.arguments().size() > expected) {
      throw new QueryException(
          "invalid number of arguments for %s, expected %s, got %s"
              .formatted(call.name(), expected, call.arguments().size()));
    }
    return call.arguments().size() == 2 ? call.arguments().getLast() : null;
  }

  boolean isIntegral() {
    return aggregate != null && aggregate.kind() == Aggregate.Kind.INTEGRAL;
  }

  boolean isSelector() {
    return aggregate != null && aggregate.kind().isSelector() && transformations.isEmpty();
  }

  boolean returnsSeveralRows() {
    return aggregate != null && aggregate.kind().choosesSeveral();
  }

  /// Whether each result is the unchanged value of a stored point.
  boolean returnsStoredValues() {
    return isSelector()
        || returnsSeveralRows()
        || (aggregate != null
            && aggregate.kind() == Aggregate.Kind.MODE
            && transformations.isEmpty());
  }

  boolean acceptsStrings() {
    return aggregate != null
        && aggregate.kind().acceptsStrings()
        && (transformations.isEmpty() || aggregate.kind().isCount());
  }

  /// Whether the result would be wrong if a value were counted in a neighboring time bucket. That
  /// can happen when only precomputed 15-minute aggregates of the data remain, and one of them
  /// spans a bucket boundary. A mean, minimum or maximum only becomes less precise in that case.
  boolean needsExactBuckets() {
    return !transformations.isEmpty()
        || (aggregate != null
            && (aggregate.kind() == Aggregate.Kind.SUM
                || aggregate.kind() == Aggregate.Kind.COUNT));
  }

  int earlierBuckets() {
    return transformations.stream().mapToInt(Transformation::earlierBuckets).sum();
  }

  ValueType resultType(ValueType fieldType) {
    ValueType type = aggregate == null ? fieldType : fieldType.after(aggregate);
    for (Transformation transformation : transformations) {
      type = transformation.resultType(type);
    }
    return type;
  }
}
