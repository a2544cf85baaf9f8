package io.relais.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The processes that carry a value from an MQTT message to a chart. Topics have the form
/// `plant/SITE/MACHINE`.
///
/// Owner: the main thread.
sealed interface Pipeline extends AutoCloseable {
  RunningBroker broker();

  List<Long> pids();

  /// Returns the number of stored rows that a query can see.
  long count() throws IOException, InterruptedException;

  /// Queries the time series of the `value` field for one simulated factory machine, and returns
  /// the JSON response.
  String curve(String machine, String aggregate, long fromMillis, long toMillis, int stepSeconds)
      throws IOException, InterruptedException;

  /// Returns the size in bytes of the stored values after compression. Only [#close] may be called
  /// afterwards.
  long finalBytes() throws IOException, InterruptedException;

  @Override
  void close() throws IOException;

  /// Returns the values of all `[time, value]` pairs in a JSON response.
  static double[] values(String json) {
    return Pattern.compile("\\[[\\d.E]+,([-\\d.eE+]+)]")
        .matcher(json)
        .results()
        .mapToDouble(pair -> Double.parseDouble(pair.group(1)))
        .toArray();
  }

  /// Returns the size of a file or directory tree. A file that is deleted during the scan counts as
  /// empty.
  private static long size(File file) {
    File[] below = file.listFiles();
    return below == null ? file.length() : Arrays.stream(below).mapToLong(Pipeline::size).sum();
  }

  /// A single Relais node that receives the MQTT messages, stores their values and serves the
  /// queries.
  record Node(RunningBroker broker, Operator operator, Path directory) implements Pipeline {
    static Node start(Bench bench, Path directory, List<String> settings)
        throws IOException, InterruptedException {
      var relais =
          new Broker.Relais("relais", bench.root().resolve("relais"), settings, "")
              .administeredBy(Operator.PASSWORD);
      RunningBroker running =
          RunningBroker.start(
              relais, directory, RunningBroker.Stay.KEPT, Pinning.NONE, bench.children());
      return new Node(running, new Operator(running), directory);
    }

    @Override
    public List<Long> pids() {
      return List.of(broker.pid().orElseThrow());
    }

    @Override
    public long count() throws IOException, InterruptedException {
      if (!operator
          .call("GET", "/api/v1/history/series?limit=1&measurement=plant", null)
          .contains("\"value\"")) {
        return 0;
      }
      String sql = "{\"sql\":\"SELECT 0, count(value) FROM plant\"}";
      return (long) values(operator.call("POST", "/api/v1/history/sql", sql))[0];
    }

    @Override
    public String curve(
        String machine, String aggregate, long fromMillis, long toMillis, int stepSeconds)
        throws IOException, InterruptedException {
      return operator.call(
          "GET",
          "/api/v1/history/query?measurement=plant&field=value&tag=machine:%s&aggregate=%s&from=%d&to=%d&step=%ds"
              .formatted(machine, aggregate, fromMillis, toMillis, stepSeconds),
          null);
    }

    /// Returns the counter `name` from the REST API's response for the node's only data rule, or 0
    /// if the node has no data rule.
    long counter(String name) throws IOException, InterruptedException {
      Matcher found =
          Pattern.compile("\"" + name + "\":(\\d+)")
              .matcher(operator.call("GET", "/api/v1/rules", null));
      return found.find() ? Long.parseLong(found.group(1)) : 0;
    }

    @Override
    public long finalBytes() throws IOException {
      broker.close();
      return size(directory.resolve("data/history").toFile());
    }

    @Override
    public void close() throws IOException {
      broker.close();
      RunningBroker.deleteTree(directory);
    }
  }

  /// A pipeline that consists of mosquitto, the [Forwarder] and InfluxDB.
  record Chain(
      RunningBroker broker, Process forwarder, RunningBroker influx, Path stored, HttpClient http)
      implements Pipeline {
    static Chain start(Bench bench, Path directory, Broker.Influx database, int batchMillis)
        throws IOException, InterruptedException {
      Children children = bench.children();
      Path stored = directory.resolve("influxd");
      var mosquitto =
          new Broker.Mosquitto(
              Bench.onPath("mosquitto"),
              List.of("persistence false", "max_inflight_messages 65535"));
      RunningBroker broker =
          RunningBroker.start(mosquitto, directory.resolve("mosquitto"), Pinning.NONE, children);
      RunningBroker influx = RunningBroker.start(database, stored, Pinning.NONE, children);
      Process forwarder =
          children.start(
              new ProcessBuilder(
                      Bench.java().toString(),
                      "-XX:+UseSerialGC",
                      "-XX:+PerfDisableSharedMem",
                      "-Xms16m",
                      "-Xmx128m",
                      "-cp",
                      System.getProperty("java.class.path"),
                      Forwarder.class.getName(),
                      Integer.toString(broker.port()),
                      Integer.toString(influx.port()),
                      Integer.toString(batchMillis))
                  .redirectError(ProcessBuilder.Redirect.INHERIT));
      if (forwarder.inputReader(UTF_8).readLine() == null) {
        throw new IOException("the forwarder ended before it was ready");
      }
      var chain =
          new Chain(
              broker,
              forwarder,
              influx,
              stored,
              HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
      chain.query("CREATE DATABASE plant");
      return chain;
    }

    String query(String statement) throws IOException, InterruptedException {
      return Forwarder.post(
          http,
          influx.port(),
          "/query?db=plant&epoch=ms&q=" + URLEncoder.encode(statement, UTF_8),
          "");
    }

    @Override
    public List<Long> pids() {
      return List.of(broker.pid().orElseThrow(), forwarder.pid(), influx.pid().orElseThrow());
    }

    @Override
    public long count() throws IOException, InterruptedException {
      return (long) Arrays.stream(values(query("SELECT count(value) FROM plant"))).sum();
    }

    @Override
    public String curve(
        String machine, String aggregate, long fromMillis, long toMillis, int stepSeconds)
        throws IOException, InterruptedException {
      return query(
          "SELECT %s(value) FROM plant WHERE machine = '%s' AND time >= %dms AND time < %dms GROUP BY time(%ds) fill(none)"
              .formatted(aggregate, machine, fromMillis, toMillis, stepSeconds));
    }

    /// Waits until InfluxDB has compacted its write-ahead log before measuring the size. InfluxDB
    /// compacts the log only when it is idle, not at shutdown.
    @Override
    public long finalBytes() throws IOException, InterruptedException {
      for (int waited = 0; size(stored.resolve("wal").toFile()) > 0; waited++) {
        if (waited == 600) {
          throw new IOException("InfluxDB did not compress its log within a minute");
        }
        Thread.sleep(100);
      }
      return size(stored.resolve("data/plant/autogen").toFile());
    }

    @Override
    public void close() throws IOException {
      forwarder.destroyForcibly().onExit().join();
      http.close();
      broker.close();
      influx.close();
    }
  }
}
