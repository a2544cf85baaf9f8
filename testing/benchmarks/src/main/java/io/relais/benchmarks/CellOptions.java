package io.relais.benchmarks;

import java.util.List;

/// The command-line options of `testing/benchmarks/cells`, which simulates an installation of
/// several clusters. The values are assumptions about that installation, not measurements.
record CellOptions(
    int clients,
    int cells,
    int sites,
    double skew,
    int reportSeconds,
    int backEnds,
    int commands,
    int staySeconds,
    int outageSeconds,
    int seed,
    boolean timeline) {
  static final String USAGE =
      """
      testing/benchmarks/cells [OPTION]...
      Simulates an installation of several clusters ("cells"). It starts no broker. See docs/internals/scale.md.

        --clients N           default 10000000, at most 20000000
        --cells N             of three nodes each (default 20, at most 200)
        --sites N             groups of devices that belong together (default 20000)
        --skew X              the size of the site of rank r is proportional to 1/r^X (default 1)
        --report-seconds N    between two messages of a device (default 60)
        --back-ends N         services that each want all these messages (default 3)
        --commands N          messages a second to single devices (default 10000)
        --stay-seconds N      that a device stays connected, on average (default 3600)
        --outage-seconds N    that a dead cell stays down (default 120)
        --seed N              the same seed and options give the same output (default 1)
        --timeline            also prints every second of each reconnect storm
        --save                also writes the output to testing/benchmarks/results/cells.txt
        --help                this text

      Ends with 0, or with 2 if the command line is wrong.
      """;

  static CellOptions parse(List<String> words) {
    return CommandLine.parse(
        words,
        line ->
            new CellOptions(
                line.integer("--clients", 10_000_000, 10_000, 20_000_000),
                line.integer("--cells", 20, 2, 200),
                line.integer("--sites", 20_000, 1, 100_000),
                line.decimal("--skew", 1, 0, 3),
                line.integer("--report-seconds", 60, 1, 86_400),
                line.integer("--back-ends", 3, 1, 100),
                line.integer("--commands", 10_000, 1, 10_000_000),
                line.integer("--stay-seconds", 3600, 60, 1_000_000),
                line.integer("--outage-seconds", 120, 1, 3600),
                line.integer("--seed", 1, 0, Integer.MAX_VALUE),
                line.flag("--timeline")));
  }
}
