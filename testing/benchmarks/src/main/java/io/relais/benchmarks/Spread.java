package io.relais.benchmarks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// The median and range of several measurements of the same figure.
record Spread(double median, double min, double max) {
  static Optional<Spread> of(Collection<Double> values) {
    if (values.isEmpty()) {
      return Optional.empty();
    }
    double[] sorted = values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    int middle = sorted.length / 2;
    double median =
        sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    return Optional.of(new Spread(median, sorted[0], sorted[sorted.length - 1]));
  }

  /// Divides each value by the reference from the same round, and returns the median and range of
  /// these ratios. Dividing first cancels out noise, because whatever slowed a round down affected
  /// both measurements. The result is empty if the lists differ in length or a reference is not
  /// positive.
  static Optional<Spread> ofRatios(List<Double> values, List<Double> references) {
    if (values.size() != references.size() || references.stream().anyMatch(value -> value <= 0)) {
      return Optional.empty();
    }
    List<Double> ratios = new ArrayList<>();
    for (int round = 0; round < values.size(); round++) {
      ratios.add(values.get(round) / references.get(round));
    }
    return of(ratios);
  }
}
