package io.relais.benchmarks;

import io.relais.benchmarks.Growth.Column;
import io.relais.benchmarks.Growth.Load;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;

/// All benchmark runs against one broker at one load size, such as one number of connections. This
/// is one row in a table of `testing/benchmarks/scale`.
///
/// If any of the runs failed, the row has no figures.
record Point(Growth kind, int size, Load load, String broker, List<Outcome> outcomes) {
  /// If the load generator's thread uses more than this share of a processor, the generator limits
  /// the rate, not the broker.
  private static final double GENERATOR_BUSY = 0.95;

  Point {
    outcomes = List.copyOf(outcomes);
  }

  List<String> failures() {
    List<String> failures = new ArrayList<>();
    for (Outcome outcome : outcomes) {
      switch (outcome) {
        case Outcome.Measured measured -> {}
        case Outcome.Failed failed -> failures.add(failed.reason());
      }
    }
    return failures;
  }

  boolean failed() {
    return !failures().isEmpty();
  }

  Optional<Spread> spread(Function<LoadReport, OptionalDouble> figure) {
    List<Double> values = new ArrayList<>();
    for (Outcome outcome : outcomes) {
      switch (outcome) {
        case Outcome.Measured measured -> figure.apply(measured.report()).ifPresent(values::add);
        case Outcome.Failed failed -> {}
      }
    }
    // A median of only some runs would hide that the other runs have no value.
    return values.size() == outcomes.size() ? Spread.of(values) : Optional.empty();
  }

  OptionalDouble median(Function<LoadReport, OptionalDouble> figure) {
    return spread(figure)
        .map(spread -> OptionalDouble.of(spread.median()))
        .orElse(OptionalDouble.empty());
  }

  /// Returns the cost at this load size as a multiple of the cost at the smallest size, for the
  /// same broker and load. 1 means no growth. The result is empty if the cost is missing at either
  /// size.
  OptionalDouble growth(Column cost, List<Point> points) {
    return points.stream()
        .filter(point -> point.isInSameSeries(this))
        .findFirst()
        .map(smallest -> ratio(median(cost.figure()), smallest.median(cost.figure())))
        .orElse(OptionalDouble.empty());
  }

  /// Whether `other` has the same load and broker as this point, at any size.
  boolean isInSameSeries(Point other) {
    return kind.name().equals(other.kind.name())
        && load.label().equals(other.load.label())
        && broker.equals(other.broker);
  }

  /// Whether `other` has the same size and broker as this point, but a different load.
  private boolean isAnotherLoadOf(Point other) {
    return kind.name().equals(other.kind.name())
        && size == other.size
        && broker.equals(other.broker)
        && !load.label().equals(other.load.label());
  }

  List<String> remarks(List<Point> points) {
    List<String> remarks = new ArrayList<>();
    if (failed()) {
      remarks.add(
          "%d of %d runs: %s"
              .formatted(
                  failures().size(),
                  outcomes.size(),
                  String.join("; ", failures().stream().distinct().toList())));
      return remarks;
    }
    OptionalDouble lost = median(report -> report.positive("lost"));
    if (lost.isPresent()) {
      remarks.add("lost " + Table.figure(lost.getAsDouble()));
    }
    OptionalDouble busy = median(report -> report.figure("gen_util"));
    if (busy.isPresent() && busy.getAsDouble() > GENERATOR_BUSY) {
      remarks.add("rate set by the generator");
    }
    if (!load.label().equals(Growth.ALONE)) {
      points.stream()
          .filter(this::isAnotherLoadOf)
          .findFirst()
          .ifPresent(
              without -> {
                addRatioRemark("rate", report -> report.positive("recv_per_s"), without, remarks);
                addRatioRemark("p99", report -> report.figure("p99"), without, remarks);
              });
    }
    return remarks;
  }

  private void addRatioRemark(
      String label,
      Function<LoadReport, OptionalDouble> figure,
      Point without,
      List<String> remarks) {
    OptionalDouble ratio = ratio(median(figure), without.median(figure));
    if (ratio.isPresent()) {
      remarks.add("%s %s of that without".formatted(label, Table.figure(ratio.getAsDouble())));
    }
  }

  private static OptionalDouble ratio(OptionalDouble mine, OptionalDouble theirs) {
    return mine.isPresent() && theirs.isPresent() && theirs.getAsDouble() > 0
        ? OptionalDouble.of(mine.getAsDouble() / theirs.getAsDouble())
        : OptionalDouble.empty();
  }
}
