package io.relais.lab.simulation;

import java.util.ArrayList;
import java.util.List;

/// The simulated network: which nodes can reach each other, and with what latency. Clients can
/// always reach all nodes.
///
/// Owner: the simulation's thread.
final class Links {
  /// The host name of the external server that stores the replicated log.
  static final String SERVER = "server";

  record Direction(String from, String to) {}

  private final Scheduler scheduler;
  private final int latencyMillisMax;
  // a direction appears once for each fault that cuts it
  private final List<Direction> cuts = new ArrayList<>();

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

  /// @return an action that restores the links
  Runnable cut(List<Direction> directions) {
    cuts.addAll(directions);
    return () -> directions.forEach(cuts::remove);
  }
}
