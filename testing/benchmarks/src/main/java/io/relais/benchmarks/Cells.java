package io.relais.benchmarks;

import io.relais.benchmarks.Placement.Rule;
import io.relais.benchmarks.Storm.BackOff;
import io.relais.benchmarks.Storm.Failure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;

/// `testing/benchmarks/cells`: simulates an installation of several clusters, for
/// `docs/internals/scale.md`. The measured inputs are in [Cost]. The assumptions are in
/// [CellOptions] and in the constants of this class.
///
/// Owner: the main thread.
final class Cells {
  // These values are assumptions about the simulated installation, not measurements.
  private static final int NODES = 3;
  private static final int MODELS = 1000;
  private static final int KEEP_ALIVE_SECONDS = 60;
  private static final int NEIGHBOR_SECONDS = 600;
  private static final int BROADCAST_SECONDS = 60;
  private static final int MESSAGE_BYTES = 300;
  private static final int NAME_BYTES = 25;
  private static final int SUBSCRIPTIONS = 3;
  private static final int LEVELS = 3;

  // These values describe Relais. See docs/limits.md, docs/failures.md and docs/configuration.md.
  private static final int SESSION_BYTES =
      320 + NAME_BYTES + SUBSCRIPTIONS * (300 + 90 * LEVELS + NAME_BYTES);
  private static final double SESSIONS_SHARE_OF_HEAP = 0.4;
  private static final int WILL_SECONDS = 20;
  private static final int QUEUE_MESSAGES = 100_000;
  private static final int BRIDGE_WINDOW = 20;
  private static final int BRIDGE_WINDOW_MAX = 1024;

  private static final int CLUSTER_CONNECT_RATE = (int) (10_000 * 1000 / Cost.MOVE_MILLIS.value());
  private static final int SAMPLES = 500_000;
  private static final double MIB = 1 << 20;
  private static final double GIB = 1 << 30;

  private final CellOptions options;
  private final int clients;
  private final int cells;
  private final SplittableRandom random;
  private final Population population;
  private final Placement byClient;
  private final Placement byPart;

  private Cells(CellOptions options) {
    this.options = options;
    clients = options.clients();
    cells = options.cells();
    random = new SplittableRandom(options.seed());
    population = new Population(clients, options.sites(), options.skew(), options.seed());
    byClient = Placement.of(population, Rule.CLIENT, cells);
    byPart = Placement.of(population, Rule.PART, cells);
  }

  public static void main(String[] args) throws InterruptedException {
    Program.run(
        "testing/benchmarks/cells",
        CellOptions.USAGE,
        args,
        (root, words, children) -> {
          System.out.print(report(CellOptions.parse(words)));
          return 0;
        });
  }

  static String report(CellOptions options) {
    var model = new Cells(options);
    return String.join(
        "\n",
        "Assumed: " + options + "\n",
        costs(),
        model.sizes(),
        model.placements(),
        model.interests(),
        model.traffic(),
        model.storms());
  }

  private static String costs() {
    List<List<String>> rows =
        Arrays.stream(Cost.values())
            .map(cost -> List.of(cost.quote() + " " + cost.meaning(), cost.source()))
            .toList();
    return table("Measured on two shared processors", 2, rows, "cost", "source");
  }

  private String sizes() {
    List<List<String>> rows = new ArrayList<>();
    for (int count : List.of(cells / 4, cells / 2, cells, cells * 2)) {
      if (count == 0) {
        continue;
      }
      double clientsPerCell = (double) clients / count;
      double connectionBytes =
          Cost.CONNECTION_KIB.value() * 1024 + (SUBSCRIPTIONS - 1) * Cost.FILTER_BYTES.value();
      rows.add(
          List.of(
              whole(count),
              whole(count * NODES),
              whole(clientsPerCell),
              Table.figure(clientsPerCell * SESSION_BYTES / SESSIONS_SHARE_OF_HEAP / GIB),
              Table.figure(
                  (clientsPerCell * SESSION_BYTES + clientsPerCell / (NODES - 1) * connectionBytes)
                      / GIB),
              percentOfLogRate(clientsPerCell / options.reportSeconds() * options.backEnds()),
              whole(clientsPerCell / NODES / CLUSTER_CONNECT_RATE),
              Table.figure(clientsPerCell / NODES / Cost.LOGIN_RATE.value() / 3600)));
    }
    return table(
        "Extrapolated: the size of a cell. Memory is that of a node while another one is down",
        0,
        rows,
        "cells",
        "nodes",
        "clients each",
        "heap limit GiB",
        "memory GiB",
        "telemetry, of the log",
        "a node's clients return, s",
        "with Argon2id, h");
  }

  private String placements() {
    List<List<String>> rows = new ArrayList<>();
    for (Rule rule : Rule.values()) {
      Placement placement =
          switch (rule) {
            case CLIENT -> byClient;
            case PART -> byPart;
            case MODULO, SITE -> Placement.of(population, rule, cells);
          };
      Placement grown = placement.withAnotherCell();
      int moved = placement.movedIn(grown);
      rows.add(
          List.of(
              rule.label,
              whole(placement.fullest()),
              whole(moved),
              Table.figure(100.0 * moved / clients) + "%",
              whole(grown.fullest())));
    }
    return table(
        "Simulated: placement, and one more cell. The largest site has %s clients"
            .formatted(whole(population.size(0))),
        1,
        rows,
        "home by",
        "fullest cell",
        "clients that move",
        "of all",
        "fullest cell then");
  }

  private String interests() {
    int pairs = population.sites() * cells;
    List<List<String>> rows =
        List.of(
            interest(
                "exact: firmware/MODEL",
                MODELS * cells,
                client -> client % MODELS * cells + byClient.home(client)),
            interest(
                "wildcard: site/SITE/#, home by client ID",
                pairs,
                client -> population.site(client) * cells + byClient.home(client)),
            interest(
                "wildcard: site/SITE/#, home by part of a site",
                pairs,
                client -> population.site(client) * cells + byPart.home(client)),
            interest("per device: device/ID/command", clients, client -> client));
    return table(
        "Simulated: the table of who wants what. Changes are those of transient sessions",
        1,
        rows,
        "subscription",
        "entries",
        "MiB on each node",
        "changes/s");
  }

  private List<String> interest(String name, int pairs, IntUnaryOperator entryOf) {
    Interest interest = Interest.simulate(clients, pairs, entryOf, options.staySeconds(), random);
    double ofOtherCells = interest.entries() * (cells - 1.0) / cells;
    return List.of(
        name,
        whole(interest.entries()),
        Table.figure(ofOtherCells * Cost.FILTER_BYTES.value() / MIB),
        Table.figure(interest.changesPerSecond()));
  }

  private String traffic() {
    double reports = (double) clients / options.reportSeconds();
    double chats = (double) clients / NEIGHBOR_SECONDS;
    int[] sizes = byClient.sizes();
    List<List<String>> rows =
        List.of(
            flow("telemetry, back ends in a cell each", reports, SAMPLES, this::toBackEnds),
            flow("telemetry, back ends connect to all cells", reports, SAMPLES, this::toOwnCell),
            flow("commands, sent to all cells", options.commands(), SAMPLES, this::toAllCells),
            flow(
                "commands, sent to the home cell",
                options.commands(),
                SAMPLES,
                traffic -> traffic.send(0, anyHome(), 1)),
            flow("within a site, home by client ID", chats, SAMPLES, toNeighbor(byClient)),
            flow("within a site, home by part of a site", chats, SAMPLES, toNeighbor(byPart)),
            flow(
                "to all devices, once a minute",
                1.0 / BROADCAST_SECONDS,
                1,
                traffic -> {
                  for (int cell = 0; cell < cells; cell++) {
                    traffic.send(0, cell, sizes[cell]);
                  }
                }));
    return table(
            "Simulated: traffic at QoS 1 for persistent sessions, each workload alone",
            1,
            rows,
            "workload",
            "published/s",
            "crossing/s",
            "Mbit/s",
            "busiest link/s",
            "its queue is full after, s",
            "busiest log")
        + """
        Extrapolated: a message to all devices takes %s s.
        Extrapolated: a bridge carries about %s messages/s with a window of %d, and %s with %d.
        """
            .formatted(
                Table.figure(byClient.fullest() / Cost.LOG_RATE.value()),
                whole(BRIDGE_WINDOW * 1e6 / Cost.QUIET_ACK_MICROS.value()),
                BRIDGE_WINDOW,
                whole(BRIDGE_WINDOW_MAX * 1e6 / Cost.ACK_MICROS.value()),
                BRIDGE_WINDOW_MAX);
  }

  private List<String> flow(
      String name, double perSecond, int samples, Consumer<CellTraffic> message) {
    CellTraffic traffic = CellTraffic.sample(cells, perSecond, samples, message);
    double link = traffic.busiestLinkPerSecond();
    return List.of(
        name,
        Table.figure(perSecond),
        Table.figure(traffic.crossingPerSecond()),
        whole(traffic.crossingPerSecond() * MESSAGE_BYTES * 8 / 1e6),
        Table.figure(link),
        link == 0 ? "-" : whole(QUEUE_MESSAGES / link),
        percentOfLogRate(traffic.busiestCellPerSecond()));
  }

  private void toBackEnds(CellTraffic traffic) {
    int from = anyHome();
    for (int cell = 0; cell < Math.min(cells, options.backEnds()); cell++) {
      traffic.send(from, cell, Math.ceilDiv(options.backEnds() - cell, cells));
    }
  }

  private void toOwnCell(CellTraffic traffic) {
    int home = anyHome();
    traffic.send(home, home, options.backEnds());
  }

  private void toAllCells(CellTraffic traffic) {
    int home = anyHome();
    for (int cell = 0; cell < cells; cell++) {
      traffic.send(0, cell, cell == home ? 1 : 0);
    }
  }

  private Consumer<CellTraffic> toNeighbor(Placement placement) {
    return traffic -> {
      int client = random.nextInt(clients);
      traffic.send(placement.home(client), placement.home(population.neighbor(client, random)), 1);
    };
  }

  private int anyHome() {
    return byClient.home(random.nextInt(clients));
  }

  /// Simulates the reconnect storms after two failures. Clients notice a killed process at once,
  /// but they notice a power cut only through the keep alive.
  private String storms() {
    int election = (int) Math.ceil(Cost.ELECTION_MILLIS.value() / 1000);
    int clientsPerCell = clients / cells;
    return storm(
            "the leader is killed", new Failure(clientsPerCell / NODES, 1, election), NODES - 1)
        + "\n"
        + storm(
            "a cell has no power for %d s".formatted(options.outageSeconds()),
            new Failure(clientsPerCell, KEEP_ALIVE_SECONDS, options.outageSeconds()),
            NODES);
  }

  private String storm(String name, Failure failure, int nodes) {
    List<List<String>> rows = new ArrayList<>();
    var timelines = new StringBuilder();
    for (int rate : List.of(CLUSTER_CONNECT_RATE, (int) Cost.RESUME_RATE.value())) {
      for (BackOff backOff : BackOff.values()) {
        Storm storm = Storm.simulate(failure, rate, backOff, random);
        int peak = storm.peakFrom(failure.closedSeconds());
        rows.add(
            List.of(
                backOff.label,
                whole(rate),
                seconds(storm.secondsUntil(0.5)),
                seconds(storm.secondsUntil(0.99)),
                seconds(storm.secondsUntil(1)),
                whole(storm.waitingAfter(WILL_SECONDS)),
                whole(peak),
                whole(100 * peak / (nodes * Cost.ACCEPT_RATE.value())) + "%"));
        if (options.timeline()) {
          timelines.append(timeline("%s, %s, %d/s".formatted(name, backOff.label, rate), storm));
        }
      }
    }
    return table(
            "Simulated: %s, and %s clients return. The peak counts from when the cell admits them"
                .formatted(name, whole(failure.clients())),
            1,
            rows,
            "back-off",
            "admitted/s",
            "half, s",
            "99%, s",
            "all, s",
            "away after %d s".formatted(WILL_SECONDS),
            "peak attempts/s",
            "of what nodes accept")
        + timelines;
  }

  private static String timeline(String name, Storm storm) {
    List<List<String>> rows = new ArrayList<>();
    for (Storm.Second second : storm.seconds()) {
      rows.add(
          List.of(
              whole(rows.size() + 1),
              whole(second.attempts()),
              whole(second.admitted()),
              whole(second.waiting())));
    }
    return "\n" + table(name, 0, rows, "second", "attempts", "admitted", "waiting");
  }

  private static String table(String title, int leading, List<List<String>> rows, String... head) {
    return title + "\n" + new Table(List.of(head), rows, leading, 0).text();
  }

  private static String seconds(OptionalInt seconds) {
    return seconds.isPresent() ? whole(seconds.getAsInt()) : "over " + whole(Storm.SECONDS_MAX);
  }

  private static String percentOfLogRate(double entriesPerSecond) {
    return whole(100 * entriesPerSecond / Cost.LOG_RATE.value()) + "%";
  }

  private static String whole(double value) {
    return String.format(Locale.ROOT, "%,.0f", value);
  }
}
