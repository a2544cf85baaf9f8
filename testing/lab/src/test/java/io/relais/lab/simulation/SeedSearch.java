package io.relais.lab.simulation;

import java.util.List;

/// Runs simulation seeds in a separate JVM, whose classes may contain a deliberate bug.
final class SeedSearch {
  private SeedSearch() {}

  /// Runs the simulation for a range of seeds, and prints a line for each seed.
  ///
  /// @param arguments the first seed, the number of seeds, and the kinds of violation that end the
  ///   search
  public static void main(String[] arguments) {
    long first = Long.parseLong(arguments[0]);
    List<String> rules = List.of(arguments).subList(2, arguments.length);
    for (long seed = first; seed < first + Long.parseLong(arguments[1]); seed++) {
      Recorder history = Simulation.play(seed);
      System.out.println(summary(seed, history));
      if (history.checker.violations().stream()
          .anyMatch(found -> rules.contains(found.rule().name()))) {
        return;
      }
    }
  }

  /// Returns a one-line summary of a run: the seed, a hash of all events, and the violations. One
  /// event contains the checksum of the replicated log, so the hash also covers the log.
  static String summary(long seed, Recorder history) {
    return seed + " " + history.lines().hashCode() + " " + history.checker.violations();
  }
}
