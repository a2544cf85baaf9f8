package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/// Runs the same benchmarks against two brokers alternately. For each measured figure, it reports
/// the ratio between the brokers and a [Verdict], such as better or worse.
///
/// Owner: the main thread.
final class Comparison {
  /// Starts a broker, measures it, and stops it.
  interface Trial {
    void run(Launched broker, Path directory, Consumer<Reading> readings)
        throws IOException, InterruptedException;
  }

  record Reading(String figure, double value, boolean moreIsBetter) {
    static Reading rate(String figure, double value) {
      return new Reading(figure, value, true);
    }

    static Reading cost(String figure, double value) {
      return new Reading(figure, value, false);
    }
  }

  private record Row(String figure, boolean moreIsBetter, List<Double> ours, List<Double> theirs) {
    Verdict verdict() {
      return Verdict.of(ours, theirs, moreIsBetter);
    }
  }

  private final Launched ours;
  private final Launched theirs;
  private final Map<String, Row> rows = new LinkedHashMap<>();
  private final List<String> failures = new ArrayList<>();

  Comparison(Launched ours, Launched theirs) {
    this.ours = ours;
    this.theirs = theirs;
  }

  /// Runs the trials and prints the results. If a trial fails, the other trials still run.
  void measure(Bench bench, Map<String, Trial> trials, int rounds)
      throws IOException, InterruptedException {
    String versions =
        "%s: %s%n%s: %s%n"
            .formatted(ours.name(), bench.version(ours), theirs.name(), bench.version(theirs));
    Machine machine = Machine.here(bench.root(), bench.children());
    Path directory = bench.newRunDirectory();
    System.err.println("logs in " + directory);
    for (int round = 1; round <= rounds; round++) {
      for (Map.Entry<String, Trial> trial : trials.entrySet()) {
        for (Launched broker : SideBySide.inRound(round, List.of(ours, theirs))) {
          String run = "%s-%d-%s".formatted(trial.getKey(), round, broker.name());
          try {
            trial.getValue().run(broker, directory.resolve(run), reading -> add(broker, reading));
          } catch (IOException failed) {
            failures.add("FAILED: " + run + ": " + failed.getMessage());
            System.err.println(failures.getLast());
          }
          if (bench.children().isEnding()) {
            throw new Children.RunInterruptedException();
          }
        }
      }
    }
    System.out.println(table().text());
    failures.forEach(System.out::println);
    System.out.print(versions + machine.text());
  }

  void add(Launched broker, Reading reading) {
    System.err.printf("%-9s %s: %s%n", broker.name(), reading.figure, Table.figure(reading.value));
    Row row =
        rows.computeIfAbsent(
            reading.figure,
            figure -> new Row(figure, reading.moreIsBetter, new ArrayList<>(), new ArrayList<>()));
    (broker.equals(ours) ? row.ours : row.theirs).add(reading.value);
  }

  private Table table() {
    List<List<String>> lines = new ArrayList<>();
    for (Row row : rows.values()) {
      lines.add(
          List.of(
              row.figure,
              Table.spread(Spread.of(row.ours)),
              Table.spread(Spread.of(row.theirs)),
              Table.spread(Spread.ofRatios(row.ours, row.theirs)),
              row.verdict().name().toLowerCase(Locale.ROOT)));
    }
    return new Table(List.of("", ours.name(), theirs.name(), "ratio", "verdict"), lines, 1, 1);
  }

  List<String> figures(Verdict verdict) {
    return rows.values().stream().filter(row -> row.verdict() == verdict).map(Row::figure).toList();
  }

  boolean failed() {
    return !failures.isEmpty();
  }
}
