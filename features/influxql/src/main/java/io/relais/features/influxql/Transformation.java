package io.relais.features.influxql;

import static java.util.Objects.requireNonNull;

import io.relais.rules.history.PointFilter.Operator;
import io.relais.rules.history.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A function that turns a sequence of values into another sequence. It skips empty buckets.
///
/// @param argument the unit of a derivative in nanoseconds, or the window of a moving average
record Transformation(Kind kind, long argument) {
  enum Kind {
    DIFFERENCE,
    NON_NEGATIVE_DIFFERENCE,
    DERIVATIVE,
    NON_NEGATIVE_DERIVATIVE,
    MOVING_AVERAGE,
    CUMULATIVE_SUM;

    static @Nullable Kind named(String name) {
      return Stream.of(values())
          .filter(kind -> kind.functionName().equals(name))
          .findFirst()
          .orElse(null);
    }

    /// Whether the transformation needs a value from before the time range.
    boolean looksBack() {
      return this != CUMULATIVE_SUM;
    }

    String functionName() {
      return name().toLowerCase(Locale.ROOT);
    }

    boolean isDerivative() {
      return this == DERIVATIVE || this == NON_NEGATIVE_DERIVATIVE;
    }
  }

  /// Returns how many buckets before the time range the transformation reads. InfluxDB reads only
  /// one bucket even for a moving average, regardless of its window.
  int earlierBuckets() {
    return kind.looksBack() ? 1 : 0;
  }

  ValueType resultType(ValueType input) {
    return kind.isDerivative() || kind == Kind.MOVING_AVERAGE ? ValueType.FLOAT : input;
  }

  /// @param rows the input rows, in the order of the result
  List<Row> apply(List<Row> rows) {
    List<Row> numbers = rows.stream().filter(row -> row.value() instanceof Number).toList();
    return switch (kind) {
      case DIFFERENCE, DERIVATIVE -> differences(numbers, true);
      case NON_NEGATIVE_DIFFERENCE, NON_NEGATIVE_DERIVATIVE -> differences(numbers, false);
      case MOVING_AVERAGE -> movingAverages(numbers);
      case CUMULATIVE_SUM -> cumulativeSums(numbers);
    };
  }

  /// Returns the differences or derivatives of consecutive values. If several values have the same
  /// time, only the first is used.
  private List<Row> differences(List<Row> rows, boolean keepsNegative) {
    List<Row> result = new ArrayList<>();
    Row previous = null;
    for (Row row : rows) {
      if (previous == null) {
        previous = row;
      } else if (row.timeNanos != previous.timeNanos) {
        Number change = Arithmetic.apply(number(row), Operator.SUBTRACT, number(previous));
        if (kind.isDerivative()) {
          change =
              change.doubleValue()
                  / (Math.abs(row.timeNanos - previous.timeNanos) / (double) argument);
        }
        if (keepsNegative || !(change.doubleValue() < 0)) {
          result.add(Row.of(row.timeNanos, change));
        }
        previous = row;
      }
    }
    return result;
  }

  private List<Row> movingAverages(List<Row> rows) {
    List<Row> result = new ArrayList<>();
    double sum = 0;
    for (int i = 0; i < rows.size(); i++) {
      sum += number(rows.get(i)).doubleValue();
      if (i + 1 >= argument) {
        result.add(Row.of(rows.get(i).timeNanos, sum / argument));
        sum -= number(rows.get(i + 1 - (int) argument)).doubleValue();
      }
    }
    return result;
  }

  private static List<Row> cumulativeSums(List<Row> rows) {
    List<Row> result = new ArrayList<>();
    Number sum = 0L;
    for (Row row : rows) {
      sum = Arithmetic.apply(sum, Operator.ADD, number(row));
      result.add(Row.of(row.timeNanos, sum));
    }
    return result;
  }

  private static Number number(Row row) {
    return (Number) requireNonNull(row.value());
  }
}
