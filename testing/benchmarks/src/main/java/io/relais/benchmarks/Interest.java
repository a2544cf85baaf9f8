package io.relais.benchmarks;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Queue;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;

/// The size and change rate of the subscription table that the cells (clusters) of a simulated
/// installation must share, for one kind of subscription. An entry says that a cell has subscribers
/// for a filter. The entry is added with the first subscriber in that cell, and removed with the
/// last.
///
/// @param entries the number of entries of all cells while all clients are connected
/// @param changesPerSecond the rate at which entries are added or removed in all cells, assuming
///   that subscriptions end with their connections
record Interest(int entries, double changesPerSecond) {
  static final int AWAY_SECONDS = 30;
  private static final int COUNTED_SECONDS = 120;

  private record Absence(int client, int until) {}

  /// Simulates clients that disconnect at random and reconnect after [#AWAY_SECONDS].
  ///
  /// @param entryOf maps a client to the index of its table entry, which is a combination of a
  ///   filter and a cell (cluster). The index must be below `pairs`
  static Interest simulate(
      int clients, int pairs, IntUnaryOperator entryOf, int staySeconds, RandomGenerator random) {
    int[] subscribers = new int[pairs];
    int entries = 0;
    for (int client = 0; client < clients; client++) {
      entries += subscribers[entryOf.applyAsInt(client)]++ == 0 ? 1 : 0;
    }
    var offline = new BitSet(clients);
    Queue<Absence> absences = new ArrayDeque<>();
    double due = 0;
    long changes = 0;
    for (int second = -AWAY_SECONDS; second < COUNTED_SECONDS; second++) {
      int changed = 0;
      while (!absences.isEmpty() && absences.element().until() == second) {
        int client = absences.remove().client();
        offline.clear(client);
        changed += subscribers[entryOf.applyAsInt(client)]++ == 0 ? 1 : 0;
      }
      for (due += (double) clients / staySeconds; due >= 1; due--) {
        int client = random.nextInt(clients);
        if (!offline.get(client)) {
          offline.set(client);
          absences.add(new Absence(client, second + AWAY_SECONDS));
          changed += --subscribers[entryOf.applyAsInt(client)] == 0 ? 1 : 0;
        }
      }
      changes += second < 0 ? 0 : changed;
    }
    return new Interest(entries, (double) changes / COUNTED_SECONDS);
  }
}
