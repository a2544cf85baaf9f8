package io.relais.benchmarks;

import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;

/// The straight line through the measurements at two load sizes. `perEach` is its slope: the cost
/// of one more item, such as a connection. The broker's fixed cost is part of both measurements, so
/// it does not affect the slope. A figure beyond the larger size is extrapolated, not measured.
record Slope(int least, int max, double atMost, double perEach) {
  Slope {
    if (least >= max) {
      throw new IllegalArgumentException(
          "a slope needs a smaller and a larger size, not %d and %d".formatted(least, max));
    }
  }

  /// Returns the line through two points, or empty if either point lacks the figure or both have
  /// the same size.
  static Optional<Slope> of(
      Point smaller, Point larger, Function<LoadReport, OptionalDouble> figure) {
    OptionalDouble low = smaller.median(figure);
    OptionalDouble high = larger.median(figure);
    if (low.isEmpty() || high.isEmpty() || smaller.size() >= larger.size()) {
      return Optional.empty();
    }
    double perEach =
        (high.getAsDouble() - low.getAsDouble()) / ((double) larger.size() - smaller.size());
    return Optional.of(new Slope(smaller.size(), larger.size(), high.getAsDouble(), perEach));
  }

  double at(long size) {
    return atMost + (size - max) * perEach;
  }
}
