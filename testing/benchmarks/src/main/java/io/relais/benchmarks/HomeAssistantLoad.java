package io.relais.benchmarks;

import static io.relais.benchmarks.HomeAssistantStates.PANELS;
import static io.relais.benchmarks.HomeAssistantStates.RANGES;

import io.relais.benchmarks.GrafanaDashboard.Range;
import io.relais.benchmarks.GrafanaDashboard.Size;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `testing/benchmarks/home-assistant`: measures the CPU time that Relais and InfluxDB need to
/// store the [HomeAssistantStates], and to refresh a dashboard of them.
///
/// Owner: the main thread.
final class HomeAssistantLoad {
  static final String USAGE =
      """
      testing/benchmarks/home-assistant [OPTION]...
      Writes 100 days of Home Assistant's states to a database of Relais and to InfluxDB, and refreshes ten panels.

        --points N            points in the 100 days (default 1000000)
        --rounds N            how often both servers start empty (default 3)
        --seconds S           warm-up and measured time of each server for each time range (default 10)
        --save                also writes the output to testing/benchmarks/results/home-assistant.txt
        --help                this text

      Ends with 0; 1 if something failed or the responses differ in size; 2 if the command line is wrong.
      """;

  private static final int BATCH_LINES = 5_000;

  /// Longer than the pause between two passes in which Relais precomputes aggregates.
  private static final Duration IDLE = Duration.ofSeconds(11);

  private record Server(
      RunningBroker process, DatabaseLoad.Sender sender, GrafanaDashboard panels) {
    double cpuMillis() throws IOException {
      return Footprint.of(process).cpu().toNanos() / 1e6;
    }
  }

  private record Costs(List<Double> relais, List<Double> influx) {}

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, Costs> costs = new LinkedHashMap<>();
  private final List<Double> sortMicros = new ArrayList<>();
  private final Bench bench;
  private final long points;
  private final int rounds;
  private final double seconds;

  private HomeAssistantLoad(Bench bench, List<String> words) {
    this.bench = bench;
    var line = new CommandLine(words);
    points = line.integer("--points", 1_000_000, 100_000, 100_000_000);
    rounds = line.integer("--rounds", 3, 1, 100);
    seconds = line.decimal("--seconds", 10, 1, 300);
    line.rejectUnknown();
  }

  public static void main(String[] args) throws InterruptedException {
    Program.run(
        "testing/benchmarks/home-assistant",
        USAGE,
        args,
        (root, options, children) -> {
          new HomeAssistantLoad(new Bench(root, children), options).measure();
          return 0;
        });
  }

  private void measure() throws IOException, InterruptedException {
    Broker.Launched relais =
        new Broker.Relais("relais", bench.root().resolve("relais"), List.of(), "")
            .administeredBy(Operator.PASSWORD);
    var influx = new Broker.Influx(false);
    String versions =
        "relais: %s%ninfluxd: %s%n".formatted(bench.version(relais), bench.version(influx));
    Machine machine = Machine.here(bench.root(), bench.children());
    for (int round = 0; round < rounds; round++) {
      Path directory = bench.newRunDirectory();
      try (RunningBroker node = start(relais, directory);
          RunningBroker influxd = start(influx, directory)) {
        measureRound(asRelais(node), asInflux(influxd), round % 2 == 0);
      }
    }
    List<List<String>> rows = new ArrayList<>();
    costs.forEach(
        (name, cost) ->
            rows.add(
                List.of(
                    name,
                    Table.spread(Spread.of(cost.relais)),
                    Table.spread(Spread.of(cost.influx)),
                    Table.spread(Spread.ofRatios(cost.relais, cost.influx)))));
    System.out.printf(
        "%,d points, CPU time, %d rounds: median (lowest-highest)%n%s%n",
        points,
        rounds,
        new Table(List.of("load", "relais", "influxd", "relais:influxd"), rows, 1, 0).text());
    System.out.printf(
        "Sorting after the first long query, µs per point: %s%n%n",
        Table.spread(Spread.of(sortMicros)));
    System.out.println(versions + machine.text().stripTrailing());
  }

  private RunningBroker start(Broker.Launched server, Path directory)
      throws IOException, InterruptedException {
    return RunningBroker.start(
        server, directory.resolve(server.name()), Pinning.NONE, bench.children());
  }

  private Server asRelais(RunningBroker node) throws IOException, InterruptedException {
    var operator = new Operator(node);
    return new Server(
        node,
        (path, body) -> operator.call("POST", path, body),
        new GrafanaDashboard(
            "relais", http, node.adminPort().orElseThrow(), "home", GrafanaLoad.createKey(node)));
  }

  private Server asInflux(RunningBroker influxd) {
    return new Server(
        influxd,
        (path, body) -> Forwarder.post(http, influxd.port(), path, body),
        new GrafanaDashboard("influxd", http, influxd.port(), "home", ""));
  }

  private void measureRound(Server relais, Server influx, boolean isRelaisFirst)
      throws IOException, InterruptedException {
    List<Server> servers = isRelaisFirst ? List.of(relais, influx) : List.of(influx, relais);
    for (Server server : servers) {
      costsOf("/write, µs per point", server == relais).add(write(server));
    }
    for (Range range : RANGES) {
      requireSameSizes(relais, influx, range);
      if (range.days() == HomeAssistantStates.DAYS) {
        // The first query over a long range makes Relais sort the points.
        double before = relais.cpuMillis();
        GrafanaLoad.awaitIdle(Duration.ofSeconds(3), List.of(relais.process));
        sortMicros.add((relais.cpuMillis() - before) * 1000 / (double) points);
      }
      for (Server server : servers) {
        var _ = refresh(server, range);
        costsOf("ten panels, " + range.name() + ", ms", server == relais)
            .add(refresh(server, range));
      }
    }
  }

  private List<Double> costsOf(String load, boolean isOfRelais) {
    Costs both = costs.computeIfAbsent(load, _ -> new Costs(new ArrayList<>(), new ArrayList<>()));
    return isOfRelais ? both.relais : both.influx;
  }

  /// Returns the microseconds per point, including background work until the server is idle.
  private double write(Server server) throws IOException, InterruptedException {
    System.err.println("writing to " + server.panels.server());
    server.sender.post("/query?q=CREATE+DATABASE+home", "");
    double before = server.cpuMillis();
    for (var states = new HomeAssistantStates(points); states.hasNext(); ) {
      server.sender.post("/write?db=home", states.next(BATCH_LINES));
    }
    GrafanaLoad.awaitIdle(IDLE, List.of(server.process));
    return (server.cpuMillis() - before) * 1000 / (double) points;
  }

  /// Returns the milliseconds per refresh of all panels.
  private double refresh(Server server, Range range) throws IOException, InterruptedException {
    double before = server.cpuMillis();
    int refreshes = 0;
    for (long start = System.nanoTime(); System.nanoTime() - start < seconds * 1e9; refreshes++) {
      server.panels.refresh(PANELS, range);
    }
    return (server.cpuMillis() - before) / refreshes;
  }

  private static void requireSameSizes(Server relais, Server influx, Range range)
      throws IOException, InterruptedException {
    List<String> actual = relais.panels.refresh(PANELS, range).responses();
    List<String> expected = influx.panels.refresh(PANELS, range).responses();
    for (int i = 0; i < PANELS.size(); i++) {
      if (!Size.of(actual.get(i)).equals(Size.of(expected.get(i)))) {
        throw new IOException(
            "%s for a %s: relais %s, influxd %s"
                .formatted(
                    PANELS.get(i).title(),
                    range.name(),
                    Size.of(actual.get(i)),
                    Size.of(expected.get(i))));
      }
    }
  }
}
