package io.relais.lab.simulation;

import java.util.ArrayList;
import java.util.List;

/// Which nodes reach each other, and how fast. Clients reach all nodes.
///
/// Owner: the simulation's thread.
final class Links {
  /// The name of the server of an external log.
  static final String SERVER = "server";

  record Direction(String from, String to) {}

  private final Scheduler scheduler;
  private final int latencyMillisMax;
  private final List<Direction> cuts = new ArrayList<>(); // once for each fault

  Links(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.latencyMillisMax = scheduler.anyOf(List.of(5, 40, 150));
  }

  int latencyMillis() {
    return 1 + scheduler.random.nextInt(latencyMillisMax);
  }

  boolean carries(String from, String to) {
    return cuts.isEmpty() || from.equals(to) || !cuts.contains(new Direction(from, to));
  }

  boolean connects(String first, String second) {
    return carries(first, second) && carries(second, first);
  }

  /// @return mends them
  Runnable cut(List<Direction> directions) {
    cuts.addAll(directions);
    return () -> directions.forEach(cuts::remove);
  }
}
