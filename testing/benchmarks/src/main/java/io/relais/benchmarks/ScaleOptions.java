package io.relais.benchmarks;

import java.util.List;

/// The command-line options of `testing/benchmarks/scale`.
record ScaleOptions(
    List<Growth> kinds,
    List<String> brokers,
    int sizes,
    int rounds,
    double seconds,
    double warmSeconds,
    boolean quick,
    boolean pin) {
  static final String USAGE =
      """
      testing/benchmarks/scale [OPTION]...
      How the cost of Relais and its peers grows with the size of the load: a table for each kind.

        --kinds A,B,...       of connections, subscriptions, sessions, matches, levels, fanout, payload, retained,
                              slow, or all (default)
        --brokers A,B,...     of relais, relais-memory, mosquitto, floor (default relais,mosquitto)
        --sizes N             the first N sizes of each kind only
        --quick               a tenth of the sizes that are counts (levels and bytes stay as they are)
        --rounds N            measurements of each size and broker (default 1, at most 100)
        --seconds S           measured time of a timed load (default 4, at most 600)
        --warm S              time before it that is not measured (default 3, at most 600)
        --pin                 broker and generator on different processors (taskset)
        --save                also writes the output to testing/benchmarks/results/scale.txt
        --help                this text

      Ends with 0; 1 if a cell FAILED or a broker could not be measured; 2 if the command line is wrong.
      """;

  ScaleOptions {
    kinds = List.copyOf(kinds);
    brokers = List.copyOf(brokers);
  }

  static ScaleOptions parse(List<String> words) {
    return CommandLine.parse(
        words,
        line ->
            new ScaleOptions(
                Growth.choose(line.list("--kinds", List.of("all"))),
                line.list("--brokers", List.of("relais", "mosquitto")),
                line.integer("--sizes", Integer.MAX_VALUE, 1, 10),
                line.integer("--rounds", 1, 1, 100),
                line.decimal("--seconds", 4, 0.5, 600),
                line.decimal("--warm", 3, 0, 600),
                line.flag("--quick"),
                line.flag("--pin")));
  }
}
