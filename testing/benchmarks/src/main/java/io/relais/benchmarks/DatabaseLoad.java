package io.relais.benchmarks;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// `testing/benchmarks/databases`: measures the cost of `/write` in Relais and in InfluxDB.
///
/// Owner: the main thread.
final class DatabaseLoad {
  static final String USAGE =
      """
      testing/benchmarks/databases [OPTION]...
        Sends the same writes to a database of Relais and to InfluxDB.
        --only PART           batches or home; several with commas (default both)
        --points N            points in a round of batches (default 1000000)
        --save                also writes the output to testing/benchmarks/results/databases.txt
        --help                this text
      Ends with 0; 1 if something failed; 2 if the command line is wrong.
      """;

  private static final List<String> PARTS = List.of("batches", "home");
  private static final int ROUNDS = 3;
  private static final int BATCH_LINES = 5_000;
  private static final int SERIES = 1_000;
  private static final int HOME_SERIES = 3_000;
  private static final int HOME_SECONDS = 180;

  /// How long a server must be quiet to count as idle. Relais precomputes aggregates of the stored
  /// values in periodic background passes, so this must be longer than the pause between two
  /// passes.
  private static final Duration IDLE = Duration.ofSeconds(11);

  interface Sender {
    void post(String path, String body) throws IOException, InterruptedException;
  }

  private record Server(String name, RunningBroker process, Sender sender) {
    void write(String lines) throws IOException, InterruptedException {
      sender.post("/write?db=bench", lines);
    }
  }

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Bench bench;
  private final List<String> parts;
  private final long points;

  private DatabaseLoad(Bench bench, List<String> words) {
    this.bench = bench;
    var line = new CommandLine(words);
    parts = line.someOf("--only", PARTS, PARTS);
    points = line.integer("--points", 1_000_000, BATCH_LINES, 10_000_000);
    line.rejectUnknown();
  }

  public static void main(String[] args) throws InterruptedException {
    Program.run(
        "testing/benchmarks/databases",
        USAGE,
        args,
        (root, options, children) -> {
          new DatabaseLoad(new Bench(root, children), options).measure();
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
    for (String part : parts) {
      Path directory = bench.newRunDirectory();
      try (RunningBroker node = start(relais, directory);
          RunningBroker influxd = start(influx, directory)) {
        var operator = new Operator(node);
        List<Server> servers =
            List.of(
                new Server("relais", node, (path, body) -> operator.call("POST", path, body)),
                new Server(
                    "influxd",
                    influxd,
                    (path, body) -> Forwarder.post(http, influxd.port(), path, body)));
        for (Server server : servers) {
          server.sender.post("/query?q=CREATE+DATABASE+bench", "");
        }
        if (part.equals("batches")) {
          batches(servers);
        } else {
          home(servers, directory);
        }
      }
    }
    System.out.println(versions + machine.text().stripTrailing());
  }

  private RunningBroker start(Broker.Launched server, Path directory)
      throws IOException, InterruptedException {
    return RunningBroker.start(
        server,
        directory.resolve(server.name()),
        RunningBroker.Stay.KEPT,
        Pinning.NONE,
        bench.children());
  }

  // ---- batches

  private void batches(List<Server> servers) throws IOException, InterruptedException {
    List<List<String>> rows = new ArrayList<>();
    long written = 0;
    for (long history : List.of(2 * points, 20 * points)) {
      System.err.printf("loading %,d points%n", history);
      var _ = cpuMicrosPerPoint(servers, written, history);
      written = history;
      List<Double> relais = new ArrayList<>();
      List<Double> influx = new ArrayList<>();
      for (int round = 0; round < ROUNDS; round++, written += points) {
        Map<Server, Double> micros =
            cpuMicrosPerPoint(
                round % 2 == 0 ? servers : servers.reversed(), written, written + points);
        relais.add(requireNonNull(micros.get(servers.getFirst())));
        influx.add(requireNonNull(micros.get(servers.getLast())));
      }
      rows.add(
          List.of(
              "%,d".formatted(history),
              Table.spread(Spread.of(relais)),
              Table.spread(Spread.of(influx)),
              Table.spread(Spread.ofRatios(relais, influx))));
    }
    System.out.printf(
        "Batches of %,d lines with two fields, microseconds of CPU per point, %d rounds: median (lowest-highest)%n%s%n",
        BATCH_LINES,
        ROUNDS,
        new Table(List.of("stored points", "relais", "influxd", "relais:influxd"), rows, 1, 0)
            .text());
  }

  /// Writes the points from `from` to `to`, and returns each server's CPU time per point. The time
  /// includes background work until both servers are idle.
  private static Map<Server, Double> cpuMicrosPerPoint(List<Server> servers, long from, long to)
      throws IOException, InterruptedException {
    Map<Server, Double> micros = new HashMap<>();
    for (Server server : servers) {
      micros.put(server, -cpuMicros(server));
    }
    for (Server server : servers) {
      for (long first = from; first < to; first += BATCH_LINES) {
        server.write(batch(first));
      }
    }
    GrafanaLoad.awaitIdle(IDLE, servers.stream().map(Server::process).toList());
    for (Server server : servers) {
      micros.merge(server, cpuMicros(server), (before, after) -> (before + after) / (to - from));
    }
    return micros;
  }

  private static double cpuMicros(Server server) throws IOException {
    return Footprint.of(server.process).cpu().toNanos() / 1e3;
  }

  /// Returns one batch in line protocol. Each series has a point every ten seconds.
  private static String batch(long firstPoint) {
    var random = new Random(firstPoint);
    var lines = new StringBuilder();
    for (long point = firstPoint; point < firstPoint + BATCH_LINES; point++) {
      lines.append("climate,sensor=d").append(point % SERIES).append(",site=s").append(point % 10);
      lines
          .append(" temp=")
          .append(random.nextInt(400) / 10.0)
          .append(",humidity=")
          .append(random.nextInt(1_000) / 10.0);
      lines.append(' ').append(1_704_067_200 + point / SERIES * 10).append("000000000\n");
    }
    return lines.toString();
  }

  // ---- a home

  private void home(List<Server> servers, Path directory) throws IOException, InterruptedException {
    List<List<String>> rows = new ArrayList<>();
    for (Server server : servers) {
      System.err.println("a home in " + server.name);
      for (int first = 0; first < HOME_SERIES; first += 100) {
        server.write(states(IntStream.range(first, first + 100)));
      }
      reportStates(server, HOME_SECONDS / 3);
      double before = cpuMicros(server);
      reportStates(server, HOME_SECONDS / 3);
      double cores = (cpuMicros(server) - before) / 1e6 / (HOME_SECONDS / 3.0);
      DiskWear wear =
          DiskWear.during(
              () -> reportStates(server, HOME_SECONDS),
              List.of(server.process.pid().orElseThrow()),
              directory,
              bench.children());
      rows.add(
          List.of(
              server.name,
              Table.figure(wear.megabytes()),
              Table.figure(wear.syncs()),
              Table.figure(cores),
              Table.figure(Footprint.of(server.process).residentMiB())));
    }
    System.out.printf(
        "A home with 300 measurements, 500 field names and 3,000 series, which writes three points each second%n%s%n",
        new Table(
                List.of("server", "MB per day", "syncs per day", "cores", "resident MiB"),
                rows,
                1,
                0)
            .text());
  }

  private static void reportStates(Server server, int seconds)
      throws IOException, InterruptedException {
    var random = new Random(seconds);
    long start = System.nanoTime();
    for (int second = 1; second <= seconds; second++) {
      server.write(states(random.ints(3, 0, HOME_SERIES)));
      TimeUnit.NANOSECONDS.sleep(start + TimeUnit.SECONDS.toNanos(second) - System.nanoTime());
    }
  }

  /// Returns one line of InfluxDB line protocol per sensor, as Home Assistant writes it, with a
  /// value and three attributes.
  private static String states(IntStream entities) {
    return entities
        .mapToObj(
            entity ->
                "unit%d,domain=sensor,entity_id=sensor_%d value=%d.5,friendly_name_str=\"Sensor %2$d\",a%d=1,a%4$d_str=\"measurement\""
                    .formatted(entity % 300, entity, System.nanoTime() % 100, entity % 249))
        .collect(joining("\n"));
  }
}
