package io.relais.benchmarks;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// The command-line options of `testing/benchmarks/run`.
record Options(
    int rounds,
    List<String> scenarios,
    List<String> brokers,
    double seconds,
    double warmSeconds,
    Optional<Path> json,
    Optional<String> against,
    OptionalLong againstPid,
    boolean pin) {
  static final String USAGE =
      """
      testing/benchmarks/run [OPTION]...
      Puts the same load on Relais, its peers and the floor in turn, and prints one table of medians.

        --rounds N            measurements of each scenario and broker (default 3, at most 100)
        --scenarios A,B,...   names, families (p2p), usual (default) or all; testing/benchmarks/README.md has them
        --brokers A,B,...     of relais, relais-memory, relais-rules, mosquitto, hivemq, moquette, nats, floor, or all
                              (default relais,mosquitto,floor)
        --seconds S           measured time of a timed scenario (default 4, at most 600)
        --warm S              time before it that is not measured (default 1.5, at most 600)
        --json FILE           writes all results there as well
        --save                also writes the output to testing/benchmarks/results/run.txt
        --against HOST:PORT   measures a broker that runs there already, in place of relais; loopback only
        --against-pid PID     its process, for CPU and memory
        --pin                 broker and generator on different processors (taskset)
        --help                this text

      Ends with 0; 1 if a cell FAILED or a broker could not be measured; 2 if the command line is wrong.
      """;

  Options {
    scenarios = List.copyOf(scenarios);
    brokers = List.copyOf(brokers);
  }

  static Options parse(List<String> words) {
    return CommandLine.parse(words, Options::read);
  }

  private static Options read(CommandLine line) {
    Optional<String> against = line.string("--against");
    int againstPid = line.integer("--against-pid", 0, 1, Integer.MAX_VALUE);
    List<String> defaultBrokers =
        against.isPresent()
            ? List.of("mosquitto", "floor")
            : List.of("relais", "mosquitto", "floor");
    return new Options(
        line.integer("--rounds", 3, 1, 100),
        line.list("--scenarios", List.of("usual")),
        brokers(line.list("--brokers", defaultBrokers)),
        line.decimal("--seconds", 4, 0.5, 600),
        line.decimal("--warm", 1.5, 0, 600),
        line.path("--json"),
        against,
        againstPid == 0 ? OptionalLong.empty() : OptionalLong.of(againstPid),
        line.flag("--pin"));
  }

  /// Expands `all` to the list of brokers, and removes duplicates.
  private static List<String> brokers(List<String> words) {
    return words.stream()
        .flatMap(word -> word.equals("all") ? Bench.SIDE_BY_SIDE.stream() : Stream.of(word))
        .distinct()
        .toList();
  }
}
