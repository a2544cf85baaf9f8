package io.relais.benchmarks;

import static io.relais.benchmarks.Table.figure;

import io.relais.benchmarks.Scenario.Phase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// The summary of all runs of one scenario against one broker, shown as one row of the results
/// table.
///
/// If any run fails, the whole cell counts as failed: it has no medians and is excluded from
/// comparisons. The counts of lost and duplicated messages are sums over all runs, including failed
/// runs.
///
/// @param runs the number of runs, or 0 if the broker was skipped, in which case `notes` gives the
///   reason
/// @param rates the rate of each run, in the order of the rounds, or empty if any run has no rate
/// @param cpusMicros the CPU time per message of each run, in the order of the rounds, or empty if
///   any run has no such figure
record Cell(
    Scenario scenario,
    Phase phase,
    String broker,
    int runs,
    List<String> failures,
    List<Double> rates,
    List<Double> cpusMicros,
    Optional<Spread> residentMiB,
    Optional<Spread> latencyP50Micros,
    Optional<Spread> latencyP99Micros,
    Optional<Spread> ackP50Micros,
    Optional<Spread> ackP99Micros,
    Optional<Spread> seconds,
    Optional<Spread> peakMiB,
    Optional<Spread> diskMiB,
    long lost,
    long duplicated,
    List<String> notes) {
  static final String AHEAD = "ahead of all";

  /// The CPU utilization of the generator's thread above which the generator, not the broker,
  /// limits the rate.
  private static final double GENERATOR_BUSY = 0.95;

  Cell {
    failures = List.copyOf(failures);
    rates = List.copyOf(rates);
    cpusMicros = List.copyOf(cpusMicros);
    notes = List.copyOf(notes);
  }

  static Cell of(Scenario scenario, Phase phase, String broker, List<Outcome> outcomes) {
    List<String> failures = new ArrayList<>();
    List<LoadReport> seen = new ArrayList<>();
    List<LoadReport> counted = new ArrayList<>();
    for (Outcome outcome : outcomes) {
      switch (outcome) {
        case Outcome.Measured measured -> {
          seen.add(measured.report());
          counted.add(measured.report());
        }
        case Outcome.Failed failed -> {
          failures.add(failed.reason());
          failed.report().ifPresent(seen::add);
        }
      }
    }
    List<LoadReport> shown = failures.isEmpty() ? counted : List.of();
    return new Cell(
        scenario,
        phase,
        broker,
        outcomes.size(),
        failures,
        values(shown, report -> report.positive(phase.rate())),
        values(shown, report -> report.positive(phase.cpu())),
        spread(shown, report -> scaled(report.positive("rss_after_kb"), 1.0 / 1024)),
        spread(shown, report -> report.figure("p50")),
        spread(shown, report -> report.figure("p99")),
        spread(shown, report -> report.figure(phase.prefix() + "ack_p50")),
        spread(shown, report -> report.figure(phase.prefix() + "ack_p99")),
        spread(shown, report -> report.figure(phase.prefix() + "s")),
        spread(shown, report -> scaled(report.positive(phase.prefix() + "peak_kb"), 1.0 / 1024)),
        spread(shown, report -> scaled(report.figure(phase.prefix() + "disk_kb"), 1.0 / 1024)),
        seen.stream().mapToLong(report -> report.count("lost")).sum(),
        seen.stream().mapToLong(report -> report.count("dup")).sum(),
        notes(scenario, seen));
  }

  private static List<String> notes(Scenario scenario, List<LoadReport> seen) {
    List<String> notes = new ArrayList<>();
    long disordered = seen.stream().mapToLong(report -> report.count("out_of_order")).sum();
    if (scenario.ordered() && disordered > 0) {
      notes.add("out of order: " + disordered);
    }
    long stalls = seen.stream().mapToLong(report -> report.count("stalls")).sum();
    if (stalls > 0) {
      notes.add("stalled: " + stalls);
    }
    spread(seen, report -> report.figure("gen_util"))
        .filter(busy -> busy.median() >= GENERATOR_BUSY)
        .ifPresent(busy -> notes.add("rate set by the generator"));
    spread(seen, report -> report.positive("rss_bytes_per_conn"))
        .ifPresent(bytes -> notes.add("%.0f bytes per connection".formatted(bytes.median())));
    spread(seen, report -> report.positive("first_ms"))
        .ifPresent(
            millis ->
                notes.add("first message %s ms after CONNECT".formatted(figure(millis.median()))));
    spread(seen, report -> report.positive("start_cpu_s"))
        .ifPresent(cpu -> notes.add("%s s of CPU".formatted(figure(cpu.median()))));
    return notes;
  }

  private static Optional<Spread> spread(
      List<LoadReport> reports, Function<LoadReport, OptionalDouble> figure) {
    return Spread.of(values(reports, figure));
  }

  private static List<Double> values(
      List<LoadReport> reports, Function<LoadReport, OptionalDouble> figure) {
    List<Double> values =
        reports.stream()
            .map(figure)
            .filter(OptionalDouble::isPresent)
            .map(OptionalDouble::getAsDouble)
            .toList();
    // Return no values unless every run has one. A median of only some runs would hide that the
    // other runs have no value.
    return values.size() == reports.size() ? values : List.of();
  }

  private static OptionalDouble scaled(OptionalDouble value, double factor) {
    return value.isPresent()
        ? OptionalDouble.of(value.getAsDouble() * factor)
        : OptionalDouble.empty();
  }

  boolean failed() {
    return !failures.isEmpty();
  }

  String row() {
    return phase.label().isEmpty() ? scenario.name() : scenario.name() + " " + phase.label();
  }

  /// Returns the result row for a broker that skips a scenario because it lacks the given features.
  static Cell leftOut(Scenario scenario, Phase phase, String broker, Set<Need> lacked) {
    String words = String.join(", ", lacked.stream().map(Need::words).toList());
    Optional<Spread> none = Optional.empty();
    return new Cell(
        scenario,
        phase,
        broker,
        0,
        List.of(),
        List.of(),
        List.of(),
        none,
        none,
        none,
        none,
        none,
        none,
        none,
        none,
        0,
        0,
        List.of("left out: no " + words));
  }

  boolean isLeftOut() {
    return runs == 0;
  }

  Optional<Spread> rate() {
    return Spread.of(rates);
  }

  Optional<Spread> cpuMicros() {
    return Spread.of(cpusMicros);
  }

  /// Returns the result of `broker` for the same scenario and phase as `cell`. Returns empty if
  /// there is none, or if `cell` itself is a result of `broker`.
  static Optional<Cell> reference(List<Cell> cells, Cell cell, String broker) {
    return others(cells, cell).filter(other -> other.broker().equals(broker)).findFirst();
  }

  /// Returns the results of the other brokers for the same scenario and phase as `cell`.
  static Stream<Cell> others(List<Cell> cells, Cell cell) {
    return cells.stream()
        .filter(other -> other.row().equals(cell.row()))
        .filter(other -> !other.broker().equals(cell.broker()));
  }

  /// Divides this broker's CPU time per message by that of `reference` for each benchmark round,
  /// and returns the median and range of these ratios. Lower is better. Returns empty if either
  /// result has a failed run or no CPU figures.
  Optional<Spread> cpuRatioTo(Cell reference) {
    return Spread.ofRatios(cpusMicros, reference.cpusMicros);
  }

  /// Divides this broker's rate by that of `reference` for each benchmark round, and returns the
  /// median and range of these ratios. Higher is better.
  Optional<Spread> rateRatioTo(Cell reference) {
    return Spread.ofRatios(rates, reference.rates);
  }

  /// Whether this result is for a variant of Relais, or for the already running broker that
  /// `--against` measures instead of Relais.
  boolean isOurs() {
    return broker.startsWith("relais") || broker.equals("against");
  }

  /// Compares this result of Relais with the competing brokers by CPU time per message, using the
  /// medians of the per-round ratios. Returns the name of the best competitor if it beats Relais,
  /// and otherwise [#AHEAD].
  ///
  /// Returns empty if there is nothing to compare, or if this is a competitor's result. The minimal
  /// relay `floor` is ignored, because it is only a baseline, not a broker.
  Optional<String> ahead(List<Cell> cells) {
    if (!isOurs()) {
      return Optional.empty();
    }
    record Rival(String name, double ratio) {}
    return others(cells, this)
        .filter(other -> !other.isOurs() && !other.broker.equals("floor"))
        .flatMap(
            other ->
                cpuRatioTo(other).map(ratio -> new Rival(other.broker, ratio.median())).stream())
        .max(Comparator.comparingDouble(Rival::ratio))
        .map(best -> best.ratio() > 1 ? best.name() : AHEAD);
  }
}
