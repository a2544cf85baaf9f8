package io.relais.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;

/// `testing/benchmarks/telemetry`: measures the cost of storing and querying sensor values.
///
/// Owner: the main thread.
final class TelemetryLoad {
  static final String USAGE =
      """
      testing/benchmarks/telemetry [OPTION]...
      Stores and queries sensor values with Relais, and with mosquitto, a forwarder and InfluxDB.

        --only PART           ingest, republish, visible, charts, dead-sink, rules, growth, sd-card or meter;
                              several with commas
        --seconds S           measured time of a load (default 10); dead-sink and rules use a part of it
        --warm S              time before it (default 8)
        --save                also writes the output to testing/benchmarks/results/telemetry.txt
        --help                this text

      Ends with 0; 1 if something failed or Relais lost a value; 2 if the command line is wrong.
      """;

  private static final List<String> PARTS =
      List.of(
          "ingest",
          "republish",
          "visible",
          "charts",
          "dead-sink",
          "rules",
          "growth",
          "sd-card",
          "meter");
  private static final String RELAIS = "relais";
  private static final List<String> PIPELINES = List.of(RELAIS, "mosquitto+influxd");

  private record Arguments(List<String> parts, double seconds, double warmSeconds) {
    Arguments {
      CommandLine.requireKnown("--only", parts, PARTS);
    }

    static Arguments parse(List<String> words) {
      return CommandLine.parse(
          words,
          line ->
              new Arguments(
                  line.list("--only", PARTS),
                  line.decimal("--seconds", 10, 1, 300),
                  line.decimal("--warm", 8, 0, 300)));
    }
  }

  private interface Counter {
    long count() throws IOException, InterruptedException;
  }

  private record Load(int perSecond, int fields, int qos) {}

  /// A chart query and its test data. Each simulated machine has `steps` stored values,
  /// `stepMillis` apart.
  private record Chart(String title, int machines, int steps, long stepMillis, int bucketSeconds) {}

  private final Bench bench;
  private final Arguments arguments;
  private final Path directory;
  private final List<List<String>> rows = new ArrayList<>();
  private int starts;
  private boolean failed;

  private TelemetryLoad(Bench bench, Arguments arguments) throws IOException {
    this.bench = bench;
    this.arguments = arguments;
    this.directory = bench.newRunDirectory();
  }

  public static void main(String[] args) throws InterruptedException {
    Program.run(
        "testing/benchmarks/telemetry",
        USAGE,
        args,
        (root, options, children) ->
            new TelemetryLoad(new Bench(root, children), Arguments.parse(options)).measure());
  }

  private int measure() throws IOException, InterruptedException {
    var versions = new StringBuilder();
    for (Broker.Launched program :
        List.of(bench.broker(RELAIS), bench.broker("mosquitto"), new Broker.Influx())) {
      versions.append(program.name()).append(": ").append(bench.version(program)).append('\n');
    }
    Machine machine = Machine.here(bench.root(), bench.children());
    for (String part : arguments.parts()) {
      switch (part) {
        case "ingest" -> ingest();
        case "republish" -> republish();
        case "visible" -> visible();
        case "charts" -> charts();
        case "dead-sink" -> deadSink();
        case "growth" -> growth();
        case "sd-card" -> sdCard();
        case "meter" -> meter();
        default -> rules();
      }
    }
    print("\n" + versions + machine.text().stripTrailing());
    return failed ? 1 : 0;
  }

  private void ingest() throws IOException, InterruptedException {
    for (Load load :
        List.of(new Load(20_000, 10, 0), new Load(20_000, 10, 1), new Load(50_000, 1, 0))) {
      for (String name : PIPELINES) {
        try (Pipeline pipeline = start(name);
            var sensors = new Sensors(pipeline.broker(), "sensors")) {
          ingest(load, name, pipeline, sensors);
        }
      }
    }
    table(
        "From MQTT into the database",
        2,
        "load",
        "pipeline",
        "messages/s",
        "cores",
        "us CPU/message",
        "MiB",
        "behind",
        "lost",
        "bytes/value");
  }

  private void ingest(Load load, String name, Pipeline pipeline, Sensors sensors)
      throws IOException, InterruptedException {
    sensors.run(load.perSecond(), load.fields(), load.qos(), arguments.warmSeconds());
    long before = sensors.sent();
    long cpuBefore = Footprint.of(pipeline.pids()).cpu().toNanos();
    long startNanos = System.nanoTime();
    sensors.run(load.perSecond(), load.fields(), load.qos(), arguments.seconds());
    double nanos = (double) (System.nanoTime() - startNanos);
    double cpu = (double) (Footprint.of(pipeline.pids()).cpu().toNanos() - cpuBefore);
    double resident = Footprint.of(pipeline.pids()).residentMiB();
    long messages = sensors.sent() - before;
    long behind = sensors.sent() - pipeline.count();
    long stored = awaitRows(pipeline::count, sensors.sent());
    failed |= name.equals(RELAIS) && stored != sensors.sent();
    row(
        "%,d/s, %s, QoS %d"
            .formatted(
                load.perSecond(),
                load.fields() == 1 ? "one number" : load.fields() + " fields",
                load.qos()),
        name,
        messages * 1e9 / nanos,
        cpu / nanos,
        cpu / 1000 / messages,
        resident,
        behind,
        sensors.sent() - stored,
        (double) pipeline.finalBytes() / stored / load.fields());
  }

  /// Waits for `expected` rows, and returns the number that arrived. Gives up when no row has
  /// arrived for ten seconds.
  private static long awaitRows(Counter arrived, long expected)
      throws IOException, InterruptedException {
    long stored = 0;
    for (int idle = 0; stored < expected && idle < 10; ) {
      Thread.sleep(1000);
      long now = arrived.count();
      idle = now > stored ? 0 : idle + 1;
      stored = now;
    }
    return stored;
  }

  private void republish() throws IOException, InterruptedException {
    String rule = "telemetry.rules.plant.";
    for (int qos = 0; qos <= 1; qos++) {
      try (Pipeline.Node node =
              node(
                  rule + "filter=plant/{site}/{machine}",
                  rule + "to=",
                  rule + "condition=pressure > 0",
                  rule + "republish.topic=out/{machine}");
          var sensors = new Sensors(node.broker(), "sensors");
          var reader = new Sensors(node.broker(), "reader")) {
        reader.subscribe("out/#");
        sensors.run(20_000, 10, qos, arguments.warmSeconds());
        long before = reader.received();
        long cpuBefore = Footprint.of(node.pids()).cpu().toNanos();
        long startNanos = System.nanoTime();
        sensors.run(20_000, 10, qos, arguments.seconds());
        double nanos = (double) (System.nanoTime() - startNanos);
        double cpu = (double) (Footprint.of(node.pids()).cpu().toNanos() - cpuBefore);
        long messages = reader.received() - before;
        long lost = sensors.sent() - awaitRows(reader::received, sensors.sent());
        failed |= lost != 0;
        row("QoS " + qos, messages * 1e9 / nanos, cpu / nanos, cpu / 1000 / messages, lost);
      }
    }
    table(
        "10 fields through a condition and a republish, to a subscriber at QoS 0",
        1,
        "publisher",
        "messages/s",
        "cores",
        "us CPU/message",
        "lost");
  }

  private void visible() throws IOException, InterruptedException {
    for (String name : PIPELINES) {
      try (Pipeline pipeline = start(name);
          var sensors = new Sensors(pipeline.broker(), "sensors");
          var probe = new Sensors(pipeline.broker(), "probe")) {
        var load =
            new FutureTask<>(
                () -> sensors.run(20_000, 10, 0, arguments.warmSeconds() + arguments.seconds()));
        Thread.ofPlatform().daemon().start(load);
        double[] millis = probe(pipeline, probe, load);
        load.get();
        row(
            name,
            millis.length,
            percentile(millis, 0.5),
            percentile(millis, 0.99),
            percentile(millis, 1));
      } catch (ExecutionException e) {
        throw new IOException("the load failed: " + e.getCause(), e);
      }
    }
    table(
        "From publishing until a query shows the value, beside 20,000 messages/s with 10 fields",
        1,
        "pipeline",
        "probes",
        "p50 ms",
        "p99 ms",
        "max ms");
  }

  /// Publishes increasing numbers while the load runs, and repeatedly queries the highest stored
  /// number. Returns, for each number, the milliseconds from its publication until a query showed
  /// it.
  private double[] probe(Pipeline pipeline, Sensors probe, Future<?> load)
      throws IOException, InterruptedException {
    long warmNanos = System.nanoTime() + (long) (arguments.warmSeconds() * 1e9);
    List<Long> sentNanos = new ArrayList<>();
    DoubleStream.Builder millis = DoubleStream.builder();
    int seen = 0;
    while (!load.isDone() || seen < sentNanos.size()) {
      if (!load.isDone()) {
        sentNanos.add(System.nanoTime());
        probe.probe(sentNanos.size());
      } else if (System.nanoTime() - sentNanos.getLast() > TimeUnit.SECONDS.toNanos(50)) {
        throw new IOException("a probe was not visible after 50 s");
      }
      long now = System.currentTimeMillis();
      String response = pipeline.curve("probe", "max", now - 60_000, now + 1000, 1);
      double highest = Arrays.stream(Pipeline.values(response)).max().orElse(0);
      for (; seen < highest; seen++) {
        if (sentNanos.get(seen) - warmNanos >= 0) {
          millis.add((System.nanoTime() - sentNanos.get(seen)) / 1e6);
        }
      }
      Thread.sleep(25);
    }
    return millis.build().toArray();
  }

  private void charts() throws IOException, InterruptedException {
    for (Chart chart :
        List.of(
            new Chart("1,000,000 values of one series", 1, 1_000_000, 3, 5),
            new Chart(
                "30 days of one series among 100", Sensors.MACHINES, 30 * 1440, 60_000, 3600))) {
      for (String name : PIPELINES) {
        try (Pipeline pipeline = start(name);
            var sensors = new Sensors(pipeline.broker(), "sensors")) {
          chart(chart, name, pipeline, sensors);
        }
      }
    }
    table(
        "A chart of means, 21 times",
        2,
        "chart",
        "pipeline",
        "rows stored",
        "points drawn",
        "first ms",
        "p50 ms",
        "max ms");
  }

  private void chart(Chart chart, String name, Pipeline pipeline, Sensors sensors)
      throws IOException, InterruptedException {
    long to = System.currentTimeMillis();
    long from = to - chart.steps() * chart.stepMillis();
    long expected = (long) chart.machines() * chart.steps();
    sensors.fill(chart.machines(), from, chart.stepMillis(), chart.steps());
    long stored = awaitRows(pipeline::count, expected);
    double[] millis = new double[21];
    String response = "";
    for (int i = 0; i < millis.length; i++) {
      long startNanos = System.nanoTime();
      response = pipeline.curve("m0", "mean", from, to, chart.bucketSeconds());
      millis[i] = (System.nanoTime() - startNanos) / 1e6;
    }
    int drawn = Pipeline.values(response).length;
    failed |= stored != expected || drawn < (to - from) / 1000 / chart.bucketSeconds();
    row(
        chart.title(),
        name,
        stored,
        drawn,
        millis[0],
        percentile(millis, 0.5),
        percentile(millis, 1));
  }

  private void deadSink() throws IOException, InterruptedException {
    try (RunningBroker influx =
            RunningBroker.start(
                new Broker.Influx(), nextDirectory(), Pinning.NONE, bench.children());
        Pipeline.Node node =
            node(
                "telemetry.rules.plant.filter=plant/{site}/{machine}",
                "telemetry.rules.plant.to.0=db",
                "telemetry.sinks.db.type=influxdb",
                "telemetry.sinks.db.database=plant",
                "telemetry.sinks.db.url=http://127.0.0.1:" + influx.port());
        var sensors = new Sensors(node.broker(), "sensors")) {
      sensors.run(5000, 10, 1, arguments.warmSeconds());
      acks("running", node, sensors);
      influx.kill();
      acks("killed", node, sensors);
    }
    table(
        "Time until PUBACK at 5,000 messages/s with 10 fields, for a rule with a sink",
        1,
        "InfluxDB",
        "p50 ms",
        "p99 ms",
        "max ms",
        "backlog");
  }

  /// Measures the acknowledgement times twice, to show how much they vary between identical runs.
  private void acks(String state, Pipeline.Node node, Sensors sensors)
      throws IOException, InterruptedException {
    for (int i = 0; i < 2; i++) {
      double[] millis = sensors.run(5000, 10, 1, arguments.seconds() / 2);
      row(
          state,
          percentile(millis, 0.5),
          percentile(millis, 0.99),
          percentile(millis, 1),
          node.counter("backlog"));
    }
  }

  private void rules() throws IOException, InterruptedException {
    for (int qos = 0; qos <= 1; qos++) {
      relay(qos, "none");
      relay(qos, "for other topics", "telemetry.rules.plant.filter=plant/#");
      relay(qos, "matches", "telemetry.rules.plant.filter=load/#");
    }
    table(
        "Ten pairs of clients at full speed, median of three runs",
        2,
        "scenario",
        "rule",
        "messages/s",
        "us CPU/message",
        "lowest",
        "highest",
        "recorded %");
  }

  private void relay(int qos, String rule, String... settings)
      throws IOException, InterruptedException {
    Generator generator =
        bench.generator(arguments.seconds(), arguments.warmSeconds(), Pinning.NONE);
    double[] rates = new double[3];
    double[] cpu = new double[3];
    long sent = 0;
    try (Pipeline.Node node = node(settings)) {
      for (int i = 0; i < rates.length; i++) {
        String options =
            "p2p -P 10 -q %d -t %s -W %s"
                .formatted(
                    qos, arguments.seconds() / 5, i == 0 ? arguments.warmSeconds() / 2 : 0.2);
        LoadReport report =
            switch (generator.run(List.of(options.split(" ")), node.broker(), nextDirectory())) {
              case Outcome.Measured measured -> measured.report();
              case Outcome.Failed failure ->
                  throw new IOException(options + ": " + failure.reason());
            };
        rates[i] = report.number("recv_per_s");
        cpu[i] = report.number("cpu_us_per_recv");
        sent += report.count("expected");
      }
      row(
          "p2p-q" + qos,
          rule,
          percentile(rates, 0.5),
          percentile(cpu, 0.5),
          percentile(cpu, 0),
          percentile(cpu, 1),
          100.0 * node.counter("received") / sent);
    }
  }

  private void growth() throws IOException, InterruptedException {
    for (TelemetryGrowth.Load load : TelemetryGrowth.LOADS) {
      for (int size : List.of(load.size(), 10 * load.size())) {
        try (Pipeline.Node node = node();
            var gateway = new Sensors(node.broker(), "gateway")) {
          row(
              load.title(),
              size,
              load.measurement().run(new TelemetryGrowth(node, gateway), size),
              Footprint.of(node.pids()).residentMiB());
        }
      }
    }
    table("How cost grows", 1, "load", "size", "ms", "MiB");
  }

  private void sdCard() throws IOException, InterruptedException {
    String rule = "telemetry.rules.plant.filter=plant/{site}/{machine}";
    try (Pipeline.Node node = node(rule)) {
      wear(RELAIS, node, () -> {});
    }
    try (Pipeline.Node node = node(rule)) {
      String board = "/api/v1/boards/wall";
      String tile =
          "{'kind': '%s', 'title': 't', 'measurement': 'plant', 'field': 'value', 'tags': ['machine:m1']}";
      String tiles =
          "{'tiles': [" + tile.formatted("value") + ", " + tile.formatted("chart") + "]}";
      node.operator().call("PUT", board, tiles.replace('\'', '"'));
      wear("relais, a board is open", node, () -> node.operator().call("GET", board, null));
    }
    try (Pipeline.Node node = node(rule, "mqtt.sync-interval=5ms")) {
      wear("relais, sync-interval 5ms", node, () -> {});
    }
    try (Pipeline chain =
        Pipeline.Chain.start(bench, nextDirectory(), new Broker.Influx(false), 10_000)) {
      wear("mosquitto+influxd, batches of 10 s", chain, () -> {});
    }
    table(
        "Writes in a day for 40 devices with five values every 30 s at QoS 0",
        1,
        "pipeline",
        "MB",
        "syncs");
  }

  private void wear(String name, Pipeline pipeline, DiskWear.Reader board)
      throws IOException, InterruptedException {
    DiskWear wear =
        DiskWear.measure(pipeline, board, Duration.ofMinutes(3), nextDirectory(), bench.children());
    row(name, wear.megabytes(), wear.syncs());
  }

  private void meter() throws IOException, InterruptedException {
    var year = new MeterYear();
    for (String name : PIPELINES) {
      try (Pipeline pipeline = start(name)) {
        year.fill(pipeline);
        failed |= awaitRows(pipeline::count, MeterYear.READINGS) != MeterYear.READINGS;
        Thread.sleep(30_000); // both Relais and InfluxDB do background work after a bulk load
        double[][] millis = new double[2][21];
        for (int i = 0; i < 2 * millis[0].length; i++) {
          long startNanos = System.nanoTime();
          String response = year.days(pipeline, i % 2 == 0 ? "max" : "increase");
          millis[i % 2][i / 2] = (System.nanoTime() - startNanos) / 1e6;
          failed |= Pipeline.values(response).length < MeterYear.DAYS - 1;
        }
        row(
            name,
            percentile(millis[0], 0.5),
            percentile(millis[1], 0.5),
            pipeline.finalBytes() / 1e6);
      }
    }
    table(
        "The days of a year with a reading each second, median of 21 queries",
        1,
        "pipeline",
        "max ms",
        "increase ms",
        "MB on disk");
  }

  private Pipeline start(String name) throws IOException, InterruptedException {
    return name.equals(RELAIS)
        ? node(
            "telemetry.rules.plant.filter=plant/{site}/{machine}",
            "telemetry.history.retention=400d")
        : Pipeline.Chain.start(bench, nextDirectory(), new Broker.Influx(), 250);
  }

  private Pipeline.Node node(String... settings) throws IOException, InterruptedException {
    return Pipeline.Node.start(bench, nextDirectory(), List.of(settings));
  }

  private Path nextDirectory() {
    return directory.resolve(Integer.toString(++starts));
  }

  private static double percentile(double[] values, double part) {
    long below = Math.max(0, (long) Math.ceil(part * values.length) - 1);
    return Arrays.stream(values).sorted().skip(below).findFirst().orElse(Double.NaN);
  }

  private void row(Object... cells) {
    rows.add(
        Arrays.stream(cells)
            .map(cell -> cell instanceof Double figure ? Table.figure(figure) : cell.toString())
            .toList());
    System.err.println("  " + String.join(" | ", rows.getLast()));
  }

  private void table(String title, int leading, String... head) {
    print("\n" + title + "\n" + new Table(List.of(head), rows, leading, 0).text().stripTrailing());
    rows.clear();
  }

  private static void print(String line) {
    System.out.println(line);
  }
}
