package io.relais.features.influxql;

import io.relais.features.influxql.Expression.Binary;
import io.relais.features.influxql.Expression.Junction;
import io.relais.rules.history.PointFilter.Operator;
import io.relais.rules.history.QueryException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A `WHERE` clause, split into its time range and its other conditions. As in InfluxDB, the time
/// range applies to the whole statement regardless of operator precedence, so `a OR b AND time > x`
/// means `(a OR b) AND time > x`.
///
/// @param toNanos the inclusive end of the range
/// @param rest the conditions on tags and fields, or null if there are none
record WhereClause(long fromNanos, long toNanos, @Nullable Expression rest) {
  static final long NO_START = Long.MIN_VALUE;
  static final long NO_END = Long.MAX_VALUE;

  static WhereClause of(@Nullable Expression condition, TimeLiterals times) {
    if (condition instanceof Junction junction) {
      return ofJunction(junction, times);
    } else if (condition instanceof Binary binary && binary.left().isTime()) {
      return ofTime(binary.operator(), times.evaluate(binary.right()), true);
    } else if (condition instanceof Binary binary && binary.right().isTime()) {
      return ofTime(binary.operator(), times.evaluate(binary.left()), false);
    }
    return new WhereClause(NO_START, NO_END, condition);
  }

  private static WhereClause ofJunction(Junction junction, TimeLiterals times) {
    List<WhereClause> parts =
        junction.conditions().stream().map(condition -> of(condition, times)).toList();
    long ranges =
        parts.stream()
            .filter(WhereClause::restrictsTime)
            .map(part -> List.of(part.fromNanos, part.toNanos))
            .distinct()
            .count();
    if (!junction.isAnd() && ranges > 1) {
      throw new QueryException(
          "OR between time ranges is not supported; send one statement per range");
    }
    List<Expression> rest = parts.stream().flatMap(part -> Stream.ofNullable(part.rest)).toList();
    return new WhereClause(
        parts.stream().mapToLong(WhereClause::fromNanos).max().orElseThrow(),
        parts.stream().mapToLong(WhereClause::toNanos).min().orElseThrow(),
        rest.isEmpty() ? null : new Junction(junction.isAnd(), rest));
  }

  private static WhereClause ofTime(Operator operator, long nanos, boolean isTimeLeft) {
    if (nanos == NO_START || nanos == NO_END) {
      throw TimeLiterals.outOfRange();
    }
    return switch (operator) {
      case EQUAL -> new WhereClause(nanos, nanos, null);
      case GREATER -> bound(nanos, isTimeLeft, 1);
      case GREATER_OR_EQUAL -> bound(nanos, isTimeLeft, 0);
      case LESS -> bound(nanos, !isTimeLeft, 1);
      case LESS_OR_EQUAL -> bound(nanos, !isTimeLeft, 0);
      default -> throw new QueryException("time can be compared only with =, <, <=, > and >=");
    };
  }

  private static WhereClause bound(long nanos, boolean isStart, int excludedNanos) {
    return isStart
        ? new WhereClause(nanos + excludedNanos, NO_END, null)
        : new WhereClause(NO_START, nanos - excludedNanos, null);
  }

  boolean restrictsTime() {
    return fromNanos != NO_START || toNanos != NO_END;
  }
}
