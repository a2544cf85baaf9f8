package io.relais.benchmarks;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/// Assigns each client of a simulated installation to its home cell (cluster). A hash maps the
/// client to one of a fixed number of slots, and a table maps the slot to a cell.
///
/// Owner: any thread, because the object is immutable.
final class Placement {
  static final int SLOTS = 4096;
  static final int PART_CLIENTS = 10_000;

  enum Rule {
    /// The number of a client's cell (cluster) is its hash slot modulo the number of cells, so no
    /// table from slots to cells has to be maintained.
    MODULO("client ID, modulo"),
    CLIENT("client ID, table"),
    SITE("site, table"),
    /// Keeps the clients of a site together, but splits a large site into parts of [#PART_CLIENTS]
    /// clients, which are placed separately.
    PART("part of a site, table");

    final String label;

    Rule(String label) {
      this.label = label;
    }
  }

  private final Rule rule;
  private final int cells;
  private final short[] slotOf;
  private final int[] slotSizes;
  private final int[] cellOf;

  private Placement(Rule rule, int cells, short[] slotOf, int[] slotSizes, int[] cellOf) {
    this.rule = rule;
    this.cells = cells;
    this.slotOf = slotOf;
    this.slotSizes = slotSizes;
    this.cellOf = cellOf;
  }

  /// Creates a placement. Unless `rule` is `MODULO`, each hash slot is assigned to the cell
  /// (cluster) with the fewest clients, starting with the slot that has the most clients.
  static Placement of(Population population, Rule rule, int cells) {
    short[] slotOf = new short[population.clients()];
    int[] slotSizes = new int[SLOTS];
    for (int client = 0; client < slotOf.length; client++) {
      long name =
          switch (rule) {
            case MODULO, CLIENT -> client;
            case SITE -> population.site(client);
            case PART ->
                population.site(client)
                    + ((long) (population.numberInSite(client) / PART_CLIENTS) << 32);
          };
      slotOf[client] = (short) (population.hash(name) % SLOTS);
      slotSizes[slotOf[client]]++;
    }
    if (rule == Rule.MODULO) {
      return new Placement(rule, cells, slotOf, slotSizes, modulo(cells));
    }
    int[] cellOf = new int[SLOTS];
    int[] sizes = new int[cells];
    for (int slot : largestFirst(slotSizes)) {
      int emptiest = 0;
      for (int cell = 1; cell < cells; cell++) {
        emptiest = sizes[cell] < sizes[emptiest] ? cell : emptiest;
      }
      cellOf[slot] = emptiest;
      sizes[emptiest] += slotSizes[slot];
    }
    return new Placement(rule, cells, slotOf, slotSizes, cellOf);
  }

  /// Returns the placement after one cell (cluster) is added. Unless the rule is `MODULO`, the new
  /// cell takes hash slots only from the cells that have more than their share of clients.
  Placement withAnotherCell() {
    if (rule == Rule.MODULO) {
      return new Placement(rule, cells + 1, slotOf, slotSizes, modulo(cells + 1));
    }
    int share = clients() / (cells + 1);
    int[] sizes = sizes();
    int[] next = cellOf.clone();
    int taken = 0;
    for (int slot : largestFirst(slotSizes)) {
      int size = slotSizes[slot];
      if (sizes[cellOf[slot]] - size / 2 > share && taken + size <= share) {
        sizes[cellOf[slot]] -= size;
        taken += size;
        next[slot] = cells;
      }
    }
    return new Placement(rule, cells + 1, slotOf, slotSizes, next);
  }

  int home(int client) {
    return cellOf[slotOf[client]];
  }

  int cells() {
    return cells;
  }

  int clients() {
    return slotOf.length;
  }

  int[] sizes() {
    int[] sizes = new int[cells];
    for (int slot = 0; slot < SLOTS; slot++) {
      sizes[cellOf[slot]] += slotSizes[slot];
    }
    return sizes;
  }

  int fullest() {
    return Arrays.stream(sizes()).max().orElseThrow();
  }

  /// Returns the number of clients that `next` assigns to a different cell (cluster). `next` must
  /// be derived from this placement.
  int movedIn(Placement next) {
    return IntStream.range(0, SLOTS)
        .filter(slot -> cellOf[slot] != next.cellOf[slot])
        .map(slot -> slotSizes[slot])
        .sum();
  }

  private static int[] modulo(int cells) {
    return IntStream.range(0, SLOTS).map(slot -> slot % cells).toArray();
  }

  private static int[] largestFirst(int[] slotSizes) {
    return IntStream.range(0, SLOTS)
        .boxed()
        .sorted(Comparator.comparingInt(slot -> -slotSizes[slot]))
        .mapToInt(slot -> slot)
        .toArray();
  }
}
