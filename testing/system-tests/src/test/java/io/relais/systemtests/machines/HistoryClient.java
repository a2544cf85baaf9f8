package io.relais.systemtests.machines;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.server.store.BackupEnding;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.machines.HistoryWorkload.Shape;
import io.relais.systemtests.machines.Nodes.Node;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import tools.jackson.databind.JsonNode;

/// Runs a [HistoryWorkload], and checks that every node has every acknowledged point. The points of
/// the database `home` and of the rule `plant` are numbered, and have their number in the field
/// `n`.
///
/// Owner: its own thread. Any thread may call [#progress].
final class HistoryClient {
  static final String RULE = "telemetry.rules.plant.filter=plant/{id}";

  private static final int REQUEST_BYTES = 4 << 20;
  private static final int NESTED_BYTES = 190 << 20;

  /// A rule accepts 200 fields, a database many more.
  private static final int RULE_EXTRA_FIELDS_MAX = 190;

  private final HistoryWorkload workload;
  private final Shape shape;
  private final Nodes nodes;
  private final Function<Node, MqttSocket> publishers;
  private final long firstMillis = System.currentTimeMillis() - Duration.ofHours(12).toMillis();
  private final AtomicLong progress = new AtomicLong();
  private int turn;
  // The database has the points from `deleted` to `written`. Those below `merged` have the field
  // `m`.
  private int deleted;
  private int written;
  private int merged;
  private int recorded; // by the rule

  HistoryClient(HistoryWorkload workload, Nodes nodes, Function<Node, MqttSocket> publishers) {
    this.workload = workload;
    this.shape = workload.shape();
    this.nodes = nodes;
    this.publishers = publishers;
  }

  long progress() {
    return progress.get();
  }

  void run() throws IOException {
    assertThat(query(nodes.of(0), "home", "CREATE DATABASE home").has("error")).isFalse();
    for (HistoryWorkload.Step step : workload.steps()) {
      Node node = nodes.of(turn++);
      switch (step) {
        case WRITE -> {
          write(written, written + workload.points(), this::line);
          written += workload.points();
        }
        case MERGE -> {
          awaitAllPoints(node);
          write(deleted, written, i -> "p,id=%d m=%d %d".formatted(i % shape.series, i, nanos(i)));
          merged = written;
        }
        case PUBLISH -> publish(node);
        case IMPORT_CSV ->
            importRows(
                node,
                "time,id," + ruleFields(0, "%s") + "\n",
                i -> "%s,%d,%s".formatted(time(i), i % shape.series, ruleFields(i, "%2$s")));
        case IMPORT_JSON ->
            importRows(
                node,
                "",
                i ->
                    "{\"time\":\"%s\",\"id\":\"%d\",%s}"
                        .formatted(time(i), i % shape.series, members(i)));
        case IMPORT_LINES -> {
          importFile(node, "home", lines(written, workload.points(), this::line)).is(200);
          written += workload.points();
        }
        case IMPORT_NESTED -> importNested(node);
        case QUERY -> queryEverything(node);
        case DELETE -> delete(node);
        case EXPORT -> export(node);
        case BACKUP -> backUp(node);
      }
      progress.incrementAndGet();
    }
    nodes.all().forEach(this::awaitAllPoints);
  }

  // ---- points

  private Instant time(int point) {
    return Instant.ofEpochMilli(firstMillis + point);
  }

  private long nanos(int point) {
    return (firstMillis + point) * 1_000_000;
  }

  /// @param format formats the name and the value of a field
  private String fields(int point, String format, int extraFields) {
    var all = new StringBuilder(format.formatted("n", point));
    for (int i = 0; i < extraFields; i++) {
      all.append(',').append(format.formatted("f" + i, point % 97 + i));
    }
    if (shape.textBytes > 0) {
      var random = new SplittableRandom(point);
      // One character beyond Latin-1 doubles the size of a string in the heap.
      var text = new StringBuilder("\"€");
      random.ints(shape.textBytes, 'a', 'z' + 1).forEach(text::appendCodePoint);
      all.append(',').append(format.formatted("text", text.append('"')));
    }
    progress.incrementAndGet();
    return all.toString();
  }

  private String ruleFields(int point, String format) {
    return fields(point, format, Math.min(shape.extraFields, RULE_EXTRA_FIELDS_MAX));
  }

  private String members(int point) {
    return ruleFields(point, "\"%s\":%s");
  }

  private String line(int point) {
    return "p,id=%d %s %d"
        .formatted(point % shape.series, fields(point, "%s=%s", shape.extraFields), nanos(point));
  }

  private static String lines(int from, int count, IntFunction<String> line) {
    return IntStream.range(from, from + count).mapToObj(line).collect(joining("\n", "", "\n"));
  }

  // ---- steps

  private void write(int from, int below, IntFunction<String> line) {
    var request = new StringBuilder();
    for (int i = from; i < below; i++) {
      request.append(line.apply(i)).append('\n');
      if (request.length() > REQUEST_BYTES || i == below - 1) {
        Node node = nodes.of(turn++);
        patiently(() -> node.admin().post("/write?db=home", request.toString())).is(204);
        request.setLength(0);
      }
    }
  }

  /// Repeats a request while the node asks its client to try again later.
  private Api.Answer patiently(Callable<Api.Answer> request) {
    Api.Answer answer =
        await()
            .pollInSameThread()
            .pollDelay(Duration.ZERO)
            .atMost(Run.HISTORY_STALL_MAX)
            .until(request, found -> found.status() != 503);
    progress.incrementAndGet();
    return answer;
  }

  private void publish(Node node) {
    MqttSocket publisher = publishers.apply(node);
    // Each message waits for its acknowledgement, which takes long on a slow disk.
    for (int left = Math.min(workload.points(), 1_000); left > 0; left--, recorded++) {
      publisher.publish("plant/" + recorded % shape.series, "{" + members(recorded) + "}", 1);
    }
    publisher.disconnect();
  }

  private void importRows(Node node, String header, IntFunction<String> row) {
    importFile(node, "plant", header + lines(recorded, workload.points(), row)).is(200);
    recorded += workload.points();
  }

  private Api.Answer importFile(Node node, String options, String file) {
    return node.admin().post("/api/v1/history/import?measurement=" + options, file);
  }

  private void importNested(Node node) {
    String row = "{\"time\":\"%s\",\"id\":\"1\",\"n\":1}".formatted(time(0));
    String file = "{\"items\":[" + (row + ",").repeat(NESTED_BYTES / row.length()) + row + "]}";
    try {
      importFile(node, "plant&dryRun=true", file).is(400);
    } catch (AssertionError e) {
      // The node does not read the rest of a refused file, so it may close the connection first.
      assertThat(e).hasCauseInstanceOf(IOException.class);
    }
  }

  /// Asks for more than fits into a response. The node may refuse that, but must answer.
  private void queryEverything(Node node) {
    for (String statement :
        List.of(
            "SELECT * FROM p",
            "SELECT last(*) FROM p GROUP BY *",
            "SELECT mean(*) FROM p GROUP BY time(1s), * fill(none)")) {
      var _ = query(node, "home", statement);
    }
    for (String path : List.of("latest?limit=1000", "series?limit=1000")) {
      patiently(() -> node.admin().get("/api/v1/history/" + path)).is(200);
    }
    assertThat(
            node.admin()
                .post("/api/v1/history/sql", Api.json("{'sql': 'SELECT * FROM home'}"))
                .status())
        .isIn(200, 400);
  }

  private void delete(Node node) {
    awaitAllPoints(node);
    int below = deleted + (written - deleted) / 4;
    patiently(
            () ->
                node.admin()
                    .delete(
                        "/api/v1/history/points?measurement=home&from=%s&to=%s"
                            .formatted(time(0), time(below))))
        .is(200);
    deleted = below;
  }

  private void export(Node node) throws IOException {
    awaitAllPoints(node);
    try (ApiClient client = node.client()) {
      for (String format : List.of("csv", "parquet")) {
        try {
          client.downloadTo(
              "GET",
              "/api/v1/history/export?measurement=home&from=-1d&format=" + format,
              null,
              OutputStream.nullOutputStream());
        } catch (ApiFailure refused) { // docs/telemetry.md states this limit for long strings
          assertThat(shape.textBytes)
              .as("the length of the strings, after %s", refused)
              .isPositive();
          assertThat(refused).hasMessageContaining("telemetry.history.memory-bytes");
        }
        progress.incrementAndGet();
      }
    }
  }

  private void backUp(Node node) throws IOException {
    try (ApiClient client = node.client()) {
      var ending = new BackupEnding(OutputStream.nullOutputStream());
      client.downloadTo("GET", "/api/v1/store/backup", null, ending);
      ending.require();
    }
  }

  // ---- checks

  /// The workload is within the limits, so no point may be rejected.
  private void awaitAllPoints(Node node) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(Run.HISTORY_STALL_MAX)
        .failFast(() -> assertThat(node.process().isAlive()).as("the node runs").isTrue())
        .untilAsserted(
            () -> {
              assertThat(node.metric("relais_sink_points_rejected")).as("rejected points").isZero();
              requireNumbers(node, "home", "n FROM p", deleted, written);
              requireNumbers(node, "home", "m FROM p", deleted, merged);
              requireNumbers(node, "relais", "n FROM plant", 0, recorded);
            });
  }

  private void requireNumbers(
      Node node, String database, String fieldAndSource, int from, int below) {
    String[] words = fieldAndSource.split(" ", 2);
    JsonNode result =
        query(node, database, "SELECT count(%1$s), sum(%1$s) %2$s".formatted(words[0], words[1]));
    JsonNode row = result.at("/series/0/values/0");
    assertThat(List.of(row.path(1).asLong(0), row.path(2).asLong(0)))
        .as("the count and the sum of %s in %s", fieldAndSource, result)
        .containsExactly(Math.max(0L, below - from), LongStream.range(from, below).sum());
  }

  private JsonNode query(Node node, String database, String statement) {
    return patiently(
            () ->
                node.admin()
                    .post(
                        "/query?db=%s&q=%s"
                            .formatted(database, URLEncoder.encode(statement, UTF_8)),
                        ""))
        .is(200)
        .get("results")
        .get(0);
  }
}
