package io.relais.features.influxql;

import static java.util.Objects.requireNonNull;

import io.relais.features.influxql.SubqueryTable.Point;
import io.relais.rules.history.Aggregate;
import io.relais.rules.history.Column;
import io.relais.rules.history.PointFilter.Operator;
import io.relais.rules.history.Snapshot;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes the [Aggregate]s over the rows of subqueries. The points must be sorted by time, and
/// each must have a value for the field.
final class Reducer {
  private Reducer() {}

  static @Nullable Object reduce(Aggregate aggregate, List<Point> points, Column field) {
    List<Object> values = points.stream().map(point -> valueOf(point, field)).toList();
    return switch (aggregate.kind()) {
      case COUNT -> (long) values.size();
      case COUNT_DISTINCT -> values.stream().distinct().count();
      case SUM -> sum(values);
      case MEAN -> mean(values);
      case MEDIAN -> {
        List<Object> sorted = values.stream().sorted(Reducer::compare).toList();
        yield mean(List.of(sorted.get((sorted.size() - 1) / 2), sorted.get(sorted.size() / 2)));
      }
      case SPREAD ->
          Arithmetic.apply(
              (Number) Collections.max(values, Reducer::compare),
              Operator.SUBTRACT,
              (Number) Collections.min(values, Reducer::compare));
      case STDDEV -> standardDeviation(values);
      case MODE -> mode(values);
      case MIN, MAX, FIRST, LAST, PERCENTILE -> {
        Point selected = select(aggregate, points, field);
        yield selected == null ? null : selected.value(field);
      }
      case INTEGRAL, DISTINCT, TOP, BOTTOM ->
          throw new IllegalStateException(aggregate + " does not reduce a bucket to one value");
    };
  }

  /// Returns the points that the selector chooses. Works for every kind of selector.
  static List<Point> selectAll(Aggregate selector, List<Point> points, Column field) {
    Comparator<Point> byValue =
        Comparator.comparing(point -> valueOf(point, field), Reducer::compare);
    return switch (selector.kind()) {
      case DISTINCT -> {
        Map<Object, Point> first = new LinkedHashMap<>();
        points.forEach(point -> first.putIfAbsent(valueOf(point, field), point));
        yield List.copyOf(first.values());
      }
      case TOP, BOTTOM ->
          points.stream()
              .sorted(selector.kind() == Aggregate.Kind.TOP ? byValue.reversed() : byValue)
              .limit((long) selector.argument())
              .toList();
      default -> Stream.ofNullable(select(selector, points, field)).toList();
    };
  }

  /// @return null if there are too few values for the requested percentile
  private static @Nullable Point select(Aggregate selector, List<Point> points, Column field) {
    Comparator<Point> byValue =
        Comparator.comparing(point -> valueOf(point, field), Reducer::compare);
    Comparator<Point> byTime = Comparator.comparingLong(Point::timeNanos);
    return switch (selector.kind()) {
      case MIN -> Collections.min(points, byValue.thenComparing(byTime));
      case MAX -> Collections.max(points, byValue.thenComparing(byTime.reversed()));
      case FIRST -> Collections.max(points, byTime.reversed().thenComparing(byValue));
      case LAST -> Collections.max(points, byTime.thenComparing(byValue));
      case PERCENTILE -> {
        int rank = (int) Math.floor(points.size() * selector.argument() / 100 + 0.5);
        yield rank == 0 ? null : points.stream().sorted(byValue).toList().get(rank - 1);
      }
      default -> throw new IllegalStateException(selector + " is not a selector");
    };
  }

  static Snapshot.Area area(int bucket, List<Point> points, Column field) {
    double[] values = points.stream().mapToDouble(point -> number(valueOf(point, field))).toArray();
    double area = 0;
    for (int i = 1; i < values.length; i++) {
      long nanos = points.get(i).timeNanos() - points.get(i - 1).timeNanos();
      area += (values[i] + values[i - 1]) / 2 * nanos;
    }
    return new Snapshot.Area(
        bucket,
        points.getFirst().timeNanos(),
        values[0],
        points.getLast().timeNanos(),
        values[values.length - 1],
        area);
  }

  /// Compares two numbers or two strings.
  static int compare(Object left, Object right) {
    if (left instanceof String a && right instanceof String b) {
      return Schema.ORDER.compare(a, b);
    }
    return left instanceof Long a && right instanceof Long b
        ? Long.compare(a, b)
        : Double.compare(number(left) + 0.0, number(right) + 0.0); // adding 0.0 turns -0.0 into 0.0
  }

  private static Number sum(List<Object> values) {
    Number sum = 0L;
    for (Object value : values) {
      sum = Arithmetic.apply(sum, Operator.ADD, (Number) value);
    }
    return sum;
  }

  private static double mean(List<Object> values) {
    return sum(values).doubleValue() / values.size();
  }

  private static double standardDeviation(List<Object> values) {
    double mean = mean(values);
    double squares = values.stream().mapToDouble(value -> Math.pow(number(value) - mean, 2)).sum();
    return Math.sqrt(squares / (values.size() - 1));
  }

  private static Object mode(List<Object> values) {
    Map<Object, Integer> counts = new LinkedHashMap<>();
    values.forEach(value -> counts.merge(value, 1, Integer::sum));
    return counts.size() == values.size()
        ? Collections.min(values, Reducer::compare)
        : Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  private static Object valueOf(Point point, Column field) {
    return requireNonNull(point.value(field));
  }

  private static double number(Object value) {
    return ((Number) value).doubleValue();
  }
}
