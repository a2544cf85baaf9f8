package io.relais.lab;

import io.relais.lab.Event.Kind;
import io.relais.lab.Statistics.Round;
import io.relais.lab.Violation.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// Writes the results of one or several runs as Markdown.
final class Report {
  enum Verdict {
    PASSED,
    FAILED,
    INCOMPLETE;

    static Verdict of(List<Checker> runs) {
      if (runs.stream().anyMatch(run -> !run.violations().isEmpty())) {
        return FAILED;
      }
      return runs.stream().allMatch(run -> run.statistics().isComplete()) ? PASSED : INCOMPLETE;
    }
  }

  private final List<Checker> runs;
  private final StringBuilder text = new StringBuilder();

  private Report(List<Checker> runs) {
    this.runs = runs;
  }

  static String of(List<Checker> runs) {
    var report = new Report(runs);
    report.load();
    report.faults();
    report.verdict();
    return report.text.toString();
  }

  private void load() {
    line(
        "%,d rounds in %.1f minutes. Messages: %,d acknowledged, %,d refused, %,d deliveries.",
        sum(Kind.ROUND),
        runs.stream().mapToLong(run -> run.statistics().millis()).sum() / 60_000.0,
        sum(Kind.ACKED),
        sum(Kind.REFUSED),
        sum(Kind.RECEIVED));
    line(
        "Also %,d reconnects, %,d takeovers, %,d wills, %,d reads of retained messages and %,d points.",
        sum(Kind.CONNECTED), sum(Kind.USING), sum(Kind.DIED), sum(Kind.READ), sum(Kind.WRITTEN));
  }

  private long sum(Kind kind) {
    return runs.stream().mapToLong(run -> run.statistics().count(kind)).sum();
  }

  private void faults() {
    Map<String, List<Round>> byFault = new TreeMap<>();
    List<Round> pairs = new ArrayList<>();
    for (Checker run : runs) {
      for (Round round : run.statistics().rounds()) {
        if (!round.hasEnded) {
          continue;
        }
        (round.faults.contains("+")
                ? pairs
                : byFault.computeIfAbsent(round.faults, _ -> new ArrayList<>()))
            .add(round);
      }
    }
    line("");
    line("| fault | rounds | gap (s) | wait (s) | recovery (s) | stops | alarms |");
    line("|---|--:|--:|--:|--:|--:|---|");
    byFault.forEach((fault, rounds) -> row("`" + fault + "`", rounds));
    if (!pairs.isEmpty()) {
      row("several at once", pairs);
    }
    line("");
    line("Times are the median and the maximum of the rounds.");
    line(
        "*Gap*: no publisher got an acknowledgement. *Wait*: the slowest message waited for its own.");
    line(
        "*Recovery*: from the end of the fault until all nodes were ready. *Stops*: a node ended by itself.");
  }

  private void row(String name, List<Round> rounds) {
    line(
        "| %s | %d | %s | %s | %s | %d | %s |",
        name,
        rounds.size(),
        seconds(rounds, round -> round.gapMillis),
        seconds(rounds, round -> round.waitMillis),
        seconds(rounds, round -> round.recoveryMillis),
        rounds.stream().mapToInt(round -> round.stops).sum(),
        rounds.stream()
            .flatMap(round -> round.alarms.stream())
            .distinct()
            .sorted()
            .collect(Collectors.joining(", ")));
  }

  private static String seconds(List<Round> rounds, ToLongFunction<Round> millis) {
    long[] sorted = rounds.stream().mapToLong(millis).sorted().toArray();
    return String.format(
        Locale.ROOT,
        "%.1f / %.1f",
        sorted[sorted.length / 2] / 1e3,
        sorted[sorted.length - 1] / 1e3);
  }

  private void verdict() {
    line("");
    line("| the checker found | count |");
    line("|---|--:|");
    for (Rule rule : Rule.values()) {
      line("| %s | %,d |", rule.title, runs.stream().mapToInt(run -> run.count(rule)).sum());
    }
    line("");
    List<Violation> all = runs.stream().flatMap(run -> run.violations().stream()).toList();
    line(
        switch (Verdict.of(runs)) {
          case PASSED -> "PASSED";
          case FAILED -> "FAILED. The first violations:%n";
          case INCOMPLETE -> "INCOMPLETE. The run ended before its last round was checked.";
        });
    all.forEach(
        violation ->
            line(
                "- %s, at %.3f s: %s",
                violation.rule().title, violation.millis() / 1e3, violation.detail()));
    boolean hasDropped =
        runs.stream()
            .flatMap(run -> run.statistics().rounds().stream())
            .anyMatch(round -> round.alarms.contains("messages-dropped"));
    if (hasDropped && !all.isEmpty()) {
      line(
          "%nNodes have raised the alarm messages-dropped. Their logs say which limit was reached.");
    }
  }

  @SuppressWarnings("AnnotateFormatMethod") // `@FormatMethod` is not available
  private void line(String format, Object... values) {
    text.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
