package io.relais.benchmarks;

import static io.relais.benchmarks.GrafanaDashboard.PANELS;
import static io.relais.benchmarks.GrafanaDashboard.RANGES;

import io.relais.benchmarks.GrafanaDashboard.Panel;
import io.relais.benchmarks.GrafanaDashboard.Range;
import io.relais.benchmarks.GrafanaDashboard.Refresh;
import io.relais.benchmarks.GrafanaDashboard.Size;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `testing/benchmarks/grafana`: measures the response times of a Grafana dashboard's queries in
/// Relais and in InfluxDB.
///
/// Owner: the main thread. Limits: each wait for background work times out after half an hour.
final class GrafanaLoad {
  static final String USAGE =
      """
      testing/benchmarks/grafana [OPTION]...
      Times the twelve queries of a Grafana dashboard, over a day and over a year, in Relais and in InfluxDB.

        --points N            points in the year (default 10000000)
        --data DIR            keeps the loaded data in DIR, and reuses it in later runs with the same --points
        --only PART           dashboard, panels (each query alone) or mqtt; several with commas (default dashboard,mqtt)
        --rounds N            measurements of each kind, in turn (default 9); mqtt has at most 3
        --seconds S           measured time of an MQTT load (default 5)
        --warm S              warm-up of each server for each range, and of the MQTT load (default 10)
        --save                also writes the output to testing/benchmarks/results/grafana.txt
        --help                this text

      Ends with 0; 1 if something failed or the responses differ in size; 2 if the command line is wrong.
      """;

  private static final Duration WAIT_MAX = Duration.ofMinutes(30);

  private record Arguments(
      long points,
      @Nullable Path data,
      List<String> parts,
      int rounds,
      double seconds,
      double warmSeconds) {
    static Arguments parse(List<String> words) {
      return CommandLine.parse(
          words,
          line ->
              new Arguments(
                  line.integer("--points", 10_000_000, 10_000, 100_000_000),
                  line.path("--data").orElse(null),
                  line.someOf(
                      "--only",
                      List.of("dashboard", "mqtt"),
                      List.of("dashboard", "panels", "mqtt")),
                  line.integer("--rounds", 9, 1, 1000),
                  line.decimal("--seconds", 5, 1, 300),
                  line.decimal("--warm", 10, 0, 300)));
    }
  }

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Set<String> differences = new LinkedHashSet<>();
  private final Bench bench;
  private final Arguments arguments;
  private final Path directory;

  private GrafanaLoad(Bench bench, Arguments arguments) throws IOException {
    this.bench = bench;
    this.arguments = arguments;
    Path data = arguments.data();
    if (data == null) {
      directory = bench.newRunDirectory();
    } else {
      directory = data.resolve(arguments.points() + "-points");
      bench.children().keep(directory);
    }
  }

  public static void main(String[] args) throws InterruptedException {
    Program.run(
        "testing/benchmarks/grafana",
        USAGE,
        args,
        (root, options, children) ->
            new GrafanaLoad(new Bench(root, children), Arguments.parse(options)).measure());
  }

  private int measure() throws IOException, InterruptedException {
    String versions =
        "relais: %s%ninfluxd: %s%n"
            .formatted(bench.version(relais()), bench.version(new Broker.Influx()));
    Machine machine = Machine.here(bench.root(), bench.children());
    Path marker = directory.resolve("loaded");
    if (!Files.exists(marker)) {
      load();
      Files.createFile(marker);
    }
    try (RunningBroker node = start(relais());
        RunningBroker influxd = start(new Broker.Influx(false))) {
      var relais =
          new GrafanaDashboard(
              "relais", http, node.adminPort().orElseThrow(), "relais", createKey(node));
      var influx = new GrafanaDashboard("influxd", http, influxd.port(), "relais", "");
      awaitIdle(Duration.ofSeconds(3), List.of(node, influxd));
      warmUp(influx);
      warmUp(relais);
      for (String part : arguments.parts()) {
        switch (part) {
          case "dashboard" -> compare(relais, influx, List.of(PANELS));
          case "panels" -> compare(relais, influx, PANELS.stream().map(List::of).toList());
          default -> measureLatency(node, relais);
        }
      }
    }
    differences.forEach(difference -> System.out.println("FAILED: " + difference));
    System.out.println(versions + machine.text().stripTrailing());
    return differences.isEmpty() ? 0 : 1;
  }

  private Broker.Launched relais() {
    List<String> settings = new ArrayList<>(List.of("telemetry.history.retention=never"));
    for (BuildingYear.Devices devices : BuildingYear.DEVICES) {
      settings.add("telemetry.rules.%1$s.filter=building/%1$s".formatted(devices.measurement()));
    }
    return new Broker.Relais("relais", bench.root().resolve("relais"), settings, "")
        .administeredBy(Operator.PASSWORD);
  }

  private RunningBroker start(Broker.Launched server) throws IOException, InterruptedException {
    return RunningBroker.start(
        server,
        directory.resolve(server.name()),
        RunningBroker.Stay.KEPT,
        Pinning.NONE,
        bench.children());
  }

  // ---- loading

  private void load() throws IOException, InterruptedException {
    if (Files.exists(directory.resolve("relais"))) {
      throw new UsageException(directory + " contains an incomplete load; delete it first");
    }
    System.err.printf("loading %,d points%n", arguments.points());
    try (RunningBroker node = start(relais());
        RunningBroker influxd = start(new Broker.Influx(true));
        var gateway = new Sensors(node, "gateway")) {
      Forwarder.post(http, influxd.port(), "/query?q=CREATE+DATABASE+relais", "");
      Map<String, Long> counts =
          new BuildingYear(arguments.points())
              .write(
                  (measurement, lines) -> {
                    gateway.publish("building/" + measurement, lines);
                    gateway.awaitAcks();
                    Forwarder.post(http, influxd.port(), "/write?db=relais", lines);
                  });
      awaitStored(new Operator(node), counts);
      // Relais precomputes aggregates of the stored values in periodic background passes, so the
      // idle period must be longer than the pause between two passes.
      awaitIdle(Duration.ofSeconds(15), List.of(node, influxd));
    }
  }

  private static void awaitStored(Operator operator, Map<String, Long> counts)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    Pattern backlog = Pattern.compile("\"backlog\":[1-9]");
    while (backlog.matcher(operator.call("GET", "/api/v1/rules", null)).find()) {
      pause(Duration.ofSeconds(1), startNanos, "the history still has a backlog");
    }
    for (var count : counts.entrySet()) {
      String sql = "{\"sql\":\"SELECT 0, count(*) FROM " + count.getKey() + "\"}";
      long stored = (long) Pipeline.values(operator.call("POST", "/api/v1/history/sql", sql))[0];
      if (stored != count.getValue()) {
        throw new IOException(
            "Relais has %d of the %d points of %s"
                .formatted(stored, count.getValue(), count.getKey()));
      }
    }
  }

  /// Waits until the servers together have used less than a tenth of a processor for one whole
  /// `period`.
  static void awaitIdle(Duration period, List<RunningBroker> servers)
      throws IOException, InterruptedException {
    System.err.println("waiting until both servers are idle");
    long startNanos = System.nanoTime();
    Duration before;
    do {
      before = cpuTime(servers);
      pause(period, startNanos, "the servers are still busy");
    } while (cpuTime(servers).minus(before).compareTo(period.dividedBy(10)) > 0);
  }

  private static Duration cpuTime(List<RunningBroker> servers) {
    return servers.stream()
        .flatMap(server -> ProcessHandle.of(server.pid().orElseThrow()).stream())
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .reduce(Duration.ZERO, Duration::plus);
  }

  private static void pause(Duration pause, long startNanos, String problem)
      throws IOException, InterruptedException {
    if (System.nanoTime() - startNanos > WAIT_MAX.toNanos()) {
      throw new IOException(problem + " after " + WAIT_MAX.toMinutes() + " minutes");
    }
    Thread.sleep(pause);
  }

  // ---- queries

  static String createKey(RunningBroker node) throws IOException, InterruptedException {
    String request =
        "{\"name\":\"grafana-%d\",\"role\":\"viewer\"}".formatted(System.currentTimeMillis());
    Matcher key =
        Pattern.compile("\"key\":\"([^\"]+)\"")
            .matcher(new Operator(node).call("POST", "/api/v1/keys", request));
    if (!key.find()) {
      throw new IOException("the response of POST /api/v1/keys has no API key");
    }
    return key.group(1);
  }

  private void warmUp(GrafanaDashboard dashboard) throws IOException, InterruptedException {
    System.err.println("warming up " + dashboard.server());
    for (Range range : RANGES) {
      long startNanos = System.nanoTime();
      while (System.nanoTime() - startNanos < arguments.warmSeconds() * 1e9) {
        dashboard.refresh(PANELS, range);
      }
    }
  }

  /// @param groups the groups of panels to measure. The panels of a group are timed together
  private void compare(GrafanaDashboard relais, GrafanaDashboard influx, List<List<Panel>> groups)
      throws IOException, InterruptedException {
    List<List<String>> rows = new ArrayList<>();
    for (Range range : RANGES) {
      for (List<Panel> panels : groups) {
        rows.add(timeInTurns(relais, influx, panels, range));
      }
    }
    System.out.printf(
        "%,d points, milliseconds until the last response, %d rounds: median (lowest-highest)%n%s%n",
        arguments.points(),
        arguments.rounds(),
        new Table(
                List.of("range", "panels", "rows", "relais", "influxd", "influxd:relais"),
                rows,
                2,
                0)
            .text());
  }

  private List<String> timeInTurns(
      GrafanaDashboard relais, GrafanaDashboard influx, List<Panel> panels, Range range)
      throws IOException, InterruptedException {
    List<Double> relaisMillis = new ArrayList<>();
    List<Double> influxMillis = new ArrayList<>();
    long rows = 0;
    for (int round = 0; round < arguments.rounds(); round++) {
      boolean isRelaisFirst = round % 2 == 0;
      Refresh first = (isRelaisFirst ? relais : influx).refresh(panels, range);
      Refresh second = (isRelaisFirst ? influx : relais).refresh(panels, range);
      Refresh ofRelais = isRelaisFirst ? first : second;
      Refresh ofInflux = isRelaisFirst ? second : first;
      relaisMillis.add(ofRelais.millis());
      influxMillis.add(ofInflux.millis());
      rows = 0;
      for (int i = 0; i < panels.size(); i++) {
        Size actual = Size.of(ofRelais.responses().get(i));
        Size expected = Size.of(ofInflux.responses().get(i));
        rows += expected.rows();
        if (!actual.equals(expected)) {
          differences.add(
              "%s for a %s: relais %s, influxd %s"
                  .formatted(panels.get(i).title(), range.name(), actual, expected));
        }
      }
    }
    return List.of(
        range.name(),
        panels.size() == 1 ? panels.getFirst().title() : panels.size() + " at once",
        "%,d".formatted(rows),
        Table.spread(Spread.of(relaisMillis)),
        Table.spread(Spread.of(influxMillis)),
        Table.spread(Spread.ofRatios(influxMillis, relaisMillis)));
  }

  // ---- MQTT

  private void measureLatency(RunningBroker node, GrafanaDashboard dashboard)
      throws IOException, InterruptedException {
    List<Optional<Range>> loads = new ArrayList<>(List.of(Optional.empty()));
    RANGES.forEach(range -> loads.add(Optional.of(range)));
    Map<String, List<LoadReport>> reports = new LinkedHashMap<>();
    int rounds = Math.min(3, arguments.rounds());
    for (int round = 0; round < rounds; round++) {
      for (Optional<Range> load : round % 2 == 0 ? loads : loads.reversed()) {
        double warmSeconds = reports.isEmpty() ? arguments.warmSeconds() : 1;
        reports
            .computeIfAbsent(
                load.map(range -> "refreshes a " + range.name()).orElse("closed"),
                _ -> new ArrayList<>())
            .add(publish(node, dashboard, load, warmSeconds));
      }
    }
    List<List<String>> rows = new ArrayList<>();
    reports.forEach(
        (load, runs) -> rows.add(List.of(load, spread(runs, "p50"), spread(runs, "p99"))));
    System.out.printf(
        "2,000 messages per second at QoS 1, microseconds to the subscriber, %d rounds: median (lowest-highest)%n%s%n",
        rounds, new Table(List.of("dashboard", "p50", "p99"), rows, 1, 0).text());
  }

  /// @param load the time range that the dashboard refreshes continuously during the MQTT load, or
  ///   empty for no queries
  private LoadReport publish(
      RunningBroker node, GrafanaDashboard dashboard, Optional<Range> load, double warmSeconds)
      throws IOException, InterruptedException {
    Generator generator = bench.generator(arguments.seconds(), warmSeconds, Pinning.NONE);
    Scenario scenario = Scenario.choose(List.of("lat2k-q1")).getFirst();
    var messages = new FutureTask<>(() -> generator.run(scenario, node, directory.resolve("mqtt")));
    Thread.ofPlatform().daemon().name("MQTT load").start(messages);
    while (load.isPresent() && !messages.isDone()) {
      dashboard.refresh(PANELS, load.get());
    }
    try {
      return switch (messages.get()) {
        case Outcome.Measured measured -> measured.report();
        case Outcome.Failed failed ->
            throw new IOException("the MQTT load failed: " + failed.reason());
      };
    } catch (ExecutionException e) {
      throw new IOException("the MQTT load failed: " + e.getCause(), e);
    }
  }

  private static String spread(List<LoadReport> reports, String figure) {
    return Table.spread(Spread.of(reports.stream().map(report -> report.number(figure)).toList()));
  }
}
