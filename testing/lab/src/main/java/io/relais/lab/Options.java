package io.relais.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command-line options of the lab.
///
/// Owner: any thread may read the options after they are parsed.
@Command(
    name = "relais test --chaos",
    sortOptions = false,
    abbreviateSynopsis = true,
    usageHelpWidth = 100,
    description = {
      "Runs a real cluster under load, breaks it again and again, and checks that nothing is lost."
          + " Stops at the first violation. See docs/internals/fault-lab.md.",
      ""
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The cluster has kept all promises.",
      "1:The checker has found a violation.",
      "2:The options are wrong, the cluster does not start, or a history is incomplete.",
      "3:This machine cannot run the lab."
    })
final class Options {
  /// A rate in messages per second that a small machine handles easily.
  static final int LIGHT_RATE = 100;

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "Start no round after this time (default: 10, or no limit with --rounds).")
  @Nullable Integer minutes;

  @Option(names = "--rounds", paramLabel = "N", description = "End after this many rounds.")
  @Nullable Integer rounds;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed of the first round. Each further round adds 1 (default: random).")
  long seed = new Random().nextInt(1_000_000);

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "FAULT",
      completionCandidates = FaultNames.class,
      description =
          "Only these faults, in turn. A+B are two at once. Faults: ${COMPLETION-CANDIDATES}.")
  List<String> faults = new ArrayList<>();

  @Option(
      names = "--replay",
      paramLabel = "FILE",
      description = "Play the rounds in this file, each a line with a seed and its faults.")
  @Nullable Path replay;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "3 to 9 nodes. Only the first five vote (default: ${DEFAULT-VALUE}).")
  int nodes = 3;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Messages a second, of all publishers together (default: ${DEFAULT-VALUE}).")
  int rate = LIGHT_RATE;

  @Option(names = "--config", paramLabel = "FILE", description = "Configuration file of all nodes.")
  @Nullable Path configuration;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A setting of all nodes. Repeatable.")
  List<String> settings = new ArrayList<>();

  @Option(names = "--username", paramLabel = "NAME", description = "User name of all clients.")
  @Nullable String username;

  @Option(names = "--password", paramLabel = "TEXT", description = "Their password.")
  @Nullable String password;

  @Option(
      names = "--previous",
      paramLabel = "FILE",
      description = "The relais command of an earlier version. The first round upgrades from it.")
  @Nullable Path previous;

  @Option(
      names = "--weaken",
      paramLabel = "BUG",
      completionCandidates = BugNames.class,
      description = "Build a bug into the nodes, to test the lab: ${COMPLETION-CANDIDATES}.")
  @Nullable Weakening weakening;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      description =
          "After a recovery, the rest is lost when none of it arrives for this long (default: ${DEFAULT-VALUE}).")
  int timeoutSeconds = 60;

  @Option(
      names = "--output",
      paramLabel = "DIR",
      description = "A new folder for data, logs and results (default: below target/lab).")
  @Nullable Path output;

  @Option(
      names = "--check",
      paramLabel = "FILE",
      description = "Run nothing, and check a recorded history. Repeat it to add up several runs.")
  List<Path> histories = new ArrayList<>();

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help and exit.")
  boolean wantsHelp;

  /// The Java command that runs Relais. `testing/lab/run` passes it.
  @Parameters(hidden = true)
  List<String> program = new ArrayList<>();

  static final class FaultNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Fault.all().stream().map(Fault::toString).iterator();
    }
  }

  static final class BugNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.of(Weakening.values())
          .filter(bug -> bug.faults != null)
          .map(Weakening::toString)
          .iterator();
    }
  }

  /// Validates the options.
  ///
  /// @throws IllegalArgumentException if an option is invalid
  void check() {
    require(nodes >= 3 && nodes <= 9, "--nodes must be 3 to 9");
    require(rate >= 4 && rate <= 20_000, "--rate must be 4 to 20000");
    require(minutes == null || minutes > 0, "--minutes must be 1 or more");
    require(rounds == null || rounds > 0, "--rounds must be 1 or more");
    require(timeoutSeconds > 0, "--patience must be 1 or more");
    require(password == null || username != null, "--password needs --username");
    require(replay == null || faults.isEmpty(), "Use either --replay or --faults");
    require(
        weakening == null || weakening.faults != null,
        "The lab finds " + weakening + " only by chance. Run ./relais test SimulationTest");
    Stream.concat(histories.stream(), Stream.of(configuration, replay, previous))
        .filter(Objects::nonNull)
        .forEach(file -> require(Files.isRegularFile(file), "There is no file " + file));
    faults.forEach(names -> Plan.of(seed, names));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /// Returns the seed and the faults for each test round. Rounds run for as long as [#isTimeLeft]
  /// is true.
  ///
  /// @throws IllegalArgumentException if the replay file is invalid
  Stream<Plan> plans() throws IOException {
    List<String> chosen =
        faults.isEmpty() && weakening != null
            ? List.of(Objects.requireNonNull(weakening.faults))
            : faults;
    Stream<Plan> plans =
        replay != null
            ? Plan.read(replay).stream()
            : IntStream.iterate(0, i -> i + 1)
                .mapToObj(
                    i ->
                        chosen.isEmpty()
                            ? Plan.of(seed + i)
                            : Plan.of(seed + i, chosen.get(i % chosen.size())));
    if (previous != null) {
      plans = Stream.concat(Stream.of(new Plan(seed, List.of(Fault.UPGRADE))), plans);
    }
    return rounds == null ? plans : plans.limit(rounds);
  }

  boolean isTimeLeft(Duration elapsed) {
    if (minutes == null && (rounds != null || replay != null)) {
      return true;
    }
    return elapsed.toMinutes() < Objects.requireNonNullElse(minutes, 10);
  }

  /// Returns the limit settings that the load needs. They allow the payload of the `LARGE_MESSAGE`
  /// fault, and let an offline subscriber's queue hold ten minutes of messages.
  List<String> limits() {
    List<String> limits = new ArrayList<>(List.of("limits.payload-bytes=16MiB"));
    if (rate > LIGHT_RATE) {
      limits.add("limits.queue-messages=" + rate * 600);
      limits.add("limits.queue-bytes=" + rate + "MiB");
    }
    return limits;
  }

  Duration timeout() {
    return Duration.ofSeconds(timeoutSeconds);
  }

  List<String> previousProgram() {
    return List.of(Objects.requireNonNull(previous).toAbsolutePath().toString());
  }
}
