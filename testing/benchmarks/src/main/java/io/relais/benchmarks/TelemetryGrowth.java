package io.relais.benchmarks;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Benchmarks that check that the cost of Relais's telemetry features grows at most linearly with
/// the size of the load. Each benchmark needs a new node, and returns its cost in milliseconds.
record TelemetryGrowth(Pipeline.Node node, Sensors gateway) {
  private static final Pattern BACKLOG = Pattern.compile("\"backlog\":[1-9]");

  interface Measurement {
    double run(TelemetryGrowth on, int size) throws IOException, InterruptedException;
  }

  /// @param size the smaller of the two measured sizes. The other is ten times as large
  record Load(String title, int size, Measurement measurement) {}

  static final List<Load> LOADS =
      List.of(
          new Load(
              "CPU for 80,000 Sparkplug messages, by devices with 1,000 metrics",
              40,
              TelemetryGrowth::sparkplug),
          new Load(
              "CPU for 20 messages with a computed field, by their readings",
              500,
              TelemetryGrowth::computed),
          new Load(
              "CPU for 100 messages, by rules that read each other's output",
              2,
              TelemetryGrowth::echoes),
          new Load(
              "CPU for 40,000 messages with 20 values, by discovered devices",
              200,
              TelemetryGrowth::devices),
          new Load(
              "wait for a board with one chart, by the charts of another",
              5,
              TelemetryGrowth::boards));

  private double sparkplug(int devices) throws IOException, InterruptedException {
    put("rules/plant", "{'filter': 'spBv1.0/g/DDATA/e/{device}', 'format': 'sparkplug'}");
    for (int device = 0; device < devices; device++) {
      var birth = new StringBuilder();
      for (int alias = 0; alias < 1_000; alias++) {
        String name =
            alias == 0
                ? "value"
                : "Plant/Area/Line %d/Machine/Module/Measured values/Metric %d"
                    .formatted(device, alias);
        birth.append(sized(2, sized(1, name) + number(2, alias) + number(4, 3)));
      }
      gateway.publish("spBv1.0/g/DBIRTH/e/" + device, birth.toString());
    }
    return cpu(
        80_000, i -> "spBv1.0/g/DDATA/e/" + i % devices, sized(2, number(2, 0) + number(10, 7)));
  }

  /// Encodes a length-delimited Protobuf field of fewer than 128 bytes.
  private static String sized(int field, String bytes) {
    return Character.toString(field << 3 | 2) + (char) bytes.length() + bytes;
  }

  private static String number(int field, int value) {
    return Character.toString(field << 3) + (char) (value % 128 + 128) + (char) (value / 128);
  }

  private double computed(int readings) throws IOException, InterruptedException {
    put(
        "rules/plant",
        "{'filter': 'in', 'readings': 'r', 'valueField': 'v', 'tags': ['id'], 'computed': [{'name': 'n', 'expression': '$count(r)'}]}");
    return cpu(20, _ -> "in", json("{'r': [" + joined(readings, "{'id': %d, 'v': 1}") + "]}"));
  }

  private double echoes(int rules) throws IOException, InterruptedException {
    for (int i = 0; i < rules; i++) {
      put("rules/r" + i, "{'filter': 'e/#', 'to': [], 'republish': {'topic': 'e/" + i + "'}}");
    }
    return cpu(100, _ -> "e/in", "1");
  }

  private double devices(int devices) throws IOException, InterruptedException {
    String values =
        joined(20, "'v%1$d': {'p': 'sensor', 'name': 'v%1$d', 'val_tpl': '{{value_json.v%1$d}}'}");
    for (int i = 0; i < devices; i++) {
      gateway.publish(
          "homeassistant/device/d" + i + "/config",
          json(
              "{'dev': {'ids': 'd%1$d'}, 'stat_t': 'd/%1$d', 'cmps': {%2$s}}"
                  .formatted(i, values)));
    }
    gateway.awaitAcks();
    await("discovery/devices?filter=d" + (devices - 1), response -> response.contains("entities"));
    for (int i = 0; i < devices; i++) {
      node.operator().call("POST", "/api/v1/discovery/devices/ha:d" + i + "/history", null);
    }
    return cpu(40_000, i -> "d/" + i % devices, json("{" + joined(20, "'v%d': 21.5") + "}"));
  }

  private double boards(int charts) throws IOException, InterruptedException {
    put("rules/plant", "{'filter': 'plant/{site}/{machine}'}");
    gateway.fill(1, System.currentTimeMillis() - 50_000_000, 100, 500_000);
    settle();
    String tile =
        "{'kind': 'chart', 'title': '%d', 'measurement': 'plant', 'field': 'value', 'aggregate': 'p50'}";
    put("boards/large", "{'tiles': [" + joined(charts, tile) + "]}");
    put("boards/small", "{'tiles': [" + joined(1, tile) + "]}");
    var large = new FutureTask<>(() -> get("boards/large"));
    Thread.startVirtualThread(large);
    Thread.sleep(30); // lets the request for the page with many charts start first
    long startNanos = System.nanoTime();
    get("boards/small");
    long nanos = System.nanoTime() - startNanos;
    try {
      large.get();
    } catch (ExecutionException e) {
      throw new IOException("The large board has failed", e);
    }
    return nanos / 1e6;
  }

  /// Publishes the messages in five rounds, and returns the lowest CPU time of a round in
  /// milliseconds.
  private double cpu(int messages, IntFunction<String> topic, String payload)
      throws IOException, InterruptedException {
    long minMillis = Long.MAX_VALUE;
    for (int round = 0; round < 5; round++) {
      Duration before = Footprint.of(node.pids()).cpu();
      for (int i = 0; i < messages; i++) {
        gateway.publish(topic.apply(i), payload);
      }
      settle();
      minMillis = Math.min(minMillis, Footprint.of(node.pids()).cpu().minus(before).toMillis());
    }
    if (get("rules?limit=1").matches("(?s).*\"failures\":\\{\"(?!loop|new-series).*")) {
      throw new IOException("Messages were not read: " + get("rules?limit=1"));
    }
    return (double) minMillis;
  }

  private void settle() throws IOException, InterruptedException {
    gateway.awaitAcks();
    for (String path : List.of("sinks", "rules?limit=20")) {
      await(path, response -> !BACKLOG.matcher(response).find());
    }
  }

  private void await(String path, Predicate<String> isDone)
      throws IOException, InterruptedException {
    for (int polls = 0; !isDone.test(get(path)); polls++) {
      if (polls == 1_000) {
        throw new IOException("The node does not finish; see " + path);
      }
      Thread.sleep(200);
    }
  }

  private String get(String path) throws IOException, InterruptedException {
    return node.operator().call("GET", "/api/v1/" + path, null);
  }

  private void put(String path, String body) throws IOException, InterruptedException {
    node.operator().call("PUT", "/api/v1/" + path, json(body));
  }

  private static String joined(int count, String pattern) {
    return IntStream.range(0, count).mapToObj(pattern::formatted).collect(Collectors.joining(","));
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }
}
