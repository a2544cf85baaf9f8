package io.relais.benchmarks;

import java.util.List;

/// What the command line of `testing/benchmarks/cells` asks for. All of it is assumed, not
/// measured.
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
    boolean timeline,
    boolean help) {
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
    int clients = 10_000_000;
    int cells = 20;
    int sites = 20_000;
    double skew = 1;
    int reportSeconds = 60;
    int backEnds = 3;
    int commands = 10_000;
    int staySeconds = 3600;
    int outageSeconds = 120;
    int seed = 1;
    boolean timeline = false;
    boolean help = false;
    for (int at = 0; at < words.size(); at++) {
      String option = words.get(at);
      switch (option) {
        case "--timeline" -> timeline = true;
        case "--help", "-h" -> help = true;
        case "--clients" -> clients = whole(words, ++at, 10_000, 20_000_000);
        case "--cells" -> cells = whole(words, ++at, 2, 200);
        case "--sites" -> sites = whole(words, ++at, 1, 100_000);
        case "--skew" -> skew = Options.number(option, Options.value(words, ++at), 0, 3);
        case "--report-seconds" -> reportSeconds = whole(words, ++at, 1, 86_400);
        case "--back-ends" -> backEnds = whole(words, ++at, 1, 100);
        case "--commands" -> commands = whole(words, ++at, 1, 10_000_000);
        case "--stay-seconds" -> staySeconds = whole(words, ++at, 60, 1_000_000);
        case "--outage-seconds" -> outageSeconds = whole(words, ++at, 1, 3600);
        case "--seed" -> seed = whole(words, ++at, 0, Integer.MAX_VALUE);
        default -> throw new UsageError("unknown option '" + option + "'; --help lists them");
      }
    }
    return new CellOptions(
        clients,
        cells,
        sites,
        skew,
        reportSeconds,
        backEnds,
        commands,
        staySeconds,
        outageSeconds,
        seed,
        timeline,
        help);
  }

  private static int whole(List<String> words, int at, int min, int max) {
    return (int) Options.number(words.get(at - 1), Options.value(words, at), min, max);
  }
}
