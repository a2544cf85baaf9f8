package io.relais.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/// The faults to inject in one test round. Each round has its own random seed, so it can be
/// repeated without the rounds before it.
///
/// @param faults the faults, which begin in this order and end in reverse order
record Plan(long seed, List<Fault> faults) {
  /// Returns the plan for a seed. Consecutive seeds cycle through all faults. One round in three
  /// gets a second fault.
  static Plan of(long seed) {
    Fault fault = Fault.all().get(Math.floorMod(seed, Fault.all().size()));
    var random = new SplittableRandom(~seed);
    if (fault.isRolling() || random.nextInt(3) > 0) {
      return new Plan(seed, List.of(fault));
    }
    List<Fault> others =
        Fault.all().stream()
            .filter(candidate -> !candidate.stopsNodes && candidate != fault)
            .toList();
    return new Plan(seed, List.of(others.get(random.nextInt(others.size())), fault));
  }

  /// @param names fault names joined by `+`, such as `delay+kill`
  /// @throws IllegalArgumentException if a name is unknown, or the faults cannot be combined
  static Plan of(long seed, String names) {
    List<Fault> faults = Arrays.stream(names.split("\\+", -1)).map(Plan::fault).toList();
    if (faults.stream().filter(fault -> fault.stopsNodes).count() > 1
        || faults.size() > 1 && faults.stream().anyMatch(Fault::isRolling)) {
      throw new IllegalArgumentException(
          "The faults %s cannot happen together. Separate them with a comma".formatted(names));
    }
    return new Plan(seed, faults);
  }

  /// Reads lines like `4711 delay+kill`. A comment begins with `#`.
  static List<Plan> read(Path file) throws IOException {
    List<Plan> plans = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      String round = line.replaceFirst("#.*", "").strip();
      if (round.matches("-?\\d+\\s+\\S+")) {
        String[] words = round.split("\\s+", 2);
        plans.add(of(Long.parseLong(words[0]), words[1]));
      } else if (!round.isEmpty()) {
        throw new IllegalArgumentException(
            "%s has the line '%s'. Write a seed and its faults, like '4711 delay+kill'"
                .formatted(file, line));
      }
    }
    if (plans.isEmpty()) {
      throw new IllegalArgumentException(file + " has no rounds");
    }
    return plans;
  }

  private static Fault fault(String name) {
    return Fault.all().stream()
        .filter(fault -> fault.toString().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "There is no fault '%s'. Choose from %s. For an upgrade, use --previous"
                        .formatted(name, Fault.all())));
  }

  /// Returns the random number generator that chooses the affected nodes and the details of the
  /// faults.
  Random random() {
    return new Random(new SplittableRandom(seed).nextLong());
  }

  /// Returns how long the faults last. One round in three exceeds the 10 s after which the nodes
  /// consider an unreachable peer dead.
  Duration duration() {
    var random = new SplittableRandom(seed).split();
    return Duration.ofMillis(
        random.nextInt(3) == 0 ? random.nextInt(12_000, 25_000) : random.nextInt(500, 7_000));
  }

  String names() {
    return faults.stream().map(Fault::toString).collect(Collectors.joining("+"));
  }
}
