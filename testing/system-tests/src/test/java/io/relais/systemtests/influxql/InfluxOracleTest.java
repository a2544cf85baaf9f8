package io.relais.systemtests.influxql;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.systemtests.influxql.RandomQueries.Request;
import io.relais.systemtests.influxql.SamplePoints.Field;
import io.relais.systemtests.influxql.SamplePoints.Kind;
import io.relais.systemtests.influxql.SamplePoints.Measurement;
import io.relais.systemtests.influxql.SamplePoints.Point;
import io.relais.testkit.InfluxProcess;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// InfluxDB and Relais store the same points, and must give the same results for random queries.
/// They must also treat random writes to a database alike. `-Drelais.queries=N` sets the number of
/// queries, and `-Drelais.differences=N` how many differences a failure lists.
@Tag("servers")
class InfluxOracleTest {
  private static final long SEED = Long.getLong("relais.seed", 1);
  private static final int QUERIES = Integer.getInteger("relais.queries", 2000);
  private static final int WRITES = 120;
  private static final int LISTED_MAX = Integer.getInteger("relais.differences", 25);

  private record Difference(Request request, String description) {}

  /// Wraps InfluxDB or Relais, so that the same requests can be sent to either.
  private record Endpoint(Api api, String password) implements AutoCloseable {
    Api.Answer query(Request request) {
      String path =
          "/query?db=relais" + (request.epoch().isEmpty() ? "" : "&epoch=" + request.epoch());
      String form = "q=" + URLEncoder.encode(request.query(), UTF_8);
      return request.isPost()
          ? post(path, "application/x-www-form-urlencoded", form)
          : api.send("GET", path + "&" + form, null, "Authorization", authorization());
    }

    JsonNode queryHome(String query) {
      return post(
              "/query?db=home",
              "application/x-www-form-urlencoded",
              "q=" + URLEncoder.encode(query, UTF_8))
          .is(200)
          .content();
    }

    Api.Answer post(String path, String type, String body) {
      return api.send("POST", path, body, "Authorization", authorization(), "Content-Type", type);
    }

    private String authorization() {
      return "Basic "
          + Base64.getEncoder()
              .encodeToString((InfluxProcess.USER + ":" + password).getBytes(UTF_8));
    }

    @Override
    public void close() {
      api.close();
    }
  }

  private final SamplePoints points = new SamplePoints(SEED);

  @Test
  void random_queries_give_the_same_results_as_in_influxdb(@TempDir Path directory)
      throws Exception {
    Path data = directory.resolve("relais");
    String[] settings = settings(data);

    List<Difference> differences;
    try (var relais = EmbeddedRelais.start(settings);
        Endpoint actual = loadRelais(relais, settings);
        var influx = new InfluxProcess(Files.createDirectory(directory.resolve("influx")));
        Endpoint expected = loadInflux(influx)) {
      differences = compare(expected, actual);
    }

    assertThat(differences).withFailMessage(() -> report(differences)).isEmpty();
    assertThat(hasSummaries(data)).as("the dense measurement has summaries").isTrue();
  }

  @Test
  @Tag("release")
  void random_writes_get_the_same_responses_and_leave_the_same_points(@TempDir Path directory)
      throws Exception {
    String[] settings = {"store=disk", "data=" + directory.resolve("relais")};
    try (var relais = EmbeddedRelais.start(settings);
        var influx = new InfluxProcess(Files.createDirectory(directory.resolve("influx")));
        Endpoint expected = endpointOf(influx)) {
      String key =
          Api.ready(relais)
              .post("/api/v1/keys", Api.json("{'name': 'all', 'role': 'administrator'}"))
              .is(201)
              .text("key");
      var writes = new RandomWrites(SEED);
      for (int round = 0; round < 2; round++) {
        try (var actual = new Endpoint(Api.at(relais.api(), null), key)) {
          assertSame(expected, actual, "CREATE DATABASE home");
          for (int i = 0; i < WRITES / 2; i++) {
            RandomWrites.Batch batch = writes.next();
            String path = "/write?db=home&precision=" + batch.precision();
            Api.Answer original = expected.post(path, "text/plain", batch.lines());
            assertThat(
                    actual
                        .post(path, "text/plain", batch.lines())
                        .is(original.status())
                        .body()
                        .strip())
                .as(batch.lines())
                .isEqualTo(original.body().strip());
            if (i % 20 == 19) {
              assertSamePoints(expected, actual);
            }
          }
        }
        relais.restart(settings);
      }
    }
  }

  @Test
  void names_that_have_changed_their_meaning_and_deletions_give_the_same_results(
      @TempDir Path directory) throws Exception {
    try (var relais = EmbeddedRelais.start("store=disk", "data=" + directory.resolve("relais"));
        var influx = new InfluxProcess(Files.createDirectory(directory.resolve("influx")));
        Endpoint expected = endpointOf(influx);
        Api api = Api.ready(relais);
        var actual =
            new Endpoint(
                Api.at(relais.api(), null),
                api.post("/api/v1/keys", Api.json("{'name': 'all', 'role': 'administrator'}"))
                    .text("key"))) {
      assertSame(expected, actual, "CREATE DATABASE home");
      expected.post("/write?db=home", "text/plain", OldPoints.CHANGING).is(204);
      api.post("/api/v1/history/import?measurement=home", OldPoints.CHANGING).is(200);
      OldPoints.queries().forEach(query -> assertSame(expected, actual, query));

      for (String deletion : OldPoints.DELETIONS) {
        // InfluxDB 1.6 can leave a series out of its index if it was deleted and written again.
        expected.queryHome("DROP DATABASE home; CREATE DATABASE home");
        actual.queryHome("DROP SERIES FROM /./");
        for (Endpoint server : List.of(expected, actual)) {
          server.post("/write?db=home", "text/plain", OldPoints.toDelete()).is(204);
          assertThat(server.queryHome(deletion).findValues("error")).as(deletion).isEmpty();
        }
        assertSame(
            expected,
            actual,
            "SELECT v FROM /./ GROUP BY id /* after " + deletion.replace('*', '_') + " */");
      }
    }
  }

  private static void assertSamePoints(Endpoint expected, Endpoint actual) {
    for (String subject : List.of("MEASUREMENTS", "SERIES", "TAG KEYS", "FIELD KEYS")) {
      assertSame(expected, actual, "SHOW " + subject);
    }
    for (JsonNode row : expected.queryHome("SHOW MEASUREMENTS").findPath("values")) {
      String from = " FROM " + row.get(0);
      assertSame(expected, actual, "SELECT *" + from + " GROUP BY *");
      assertSame(expected, actual, "SELECT last(*), count(*)" + from + " GROUP BY *");
      for (String range :
          List.of("time > 0", "time < '2024-01-01T00:07:00Z'", "time > '2024-01-01T00:07:00Z'")) {
        assertSame(
            expected,
            actual,
            "SELECT last(*)%1$s WHERE %2$s GROUP BY *; SELECT last(state)%1$s WHERE %2$s GROUP BY *"
                .formatted(from, range));
      }
      assertSame(
          expected,
          actual,
          "SELECT f0 * \"F 4\", f3"
              + from
              + " WHERE f2 = true OR \"F 3\" = 'unavailable' GROUP BY *");
    }
  }

  private static void assertSame(Endpoint expected, Endpoint actual, String query) {
    assertThat(
            ResponseComparison.firstDifference(expected.queryHome(query), actual.queryHome(query)))
        .as("%s with seed %d", query, SEED)
        .isEmpty();
  }

  private static Endpoint endpointOf(InfluxProcess influx) {
    var address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), URI.create(influx.url()).getPort());
    return new Endpoint(Api.at(address, null), InfluxProcess.PASSWORD);
  }

  private static String[] settings(Path data) {
    List<String> settings = new ArrayList<>(List.of("store=disk", "data=" + data));
    for (Measurement measurement : SamplePoints.MEASUREMENTS) {
      String rule = "telemetry.rules." + measurement.name();
      settings.add(rule + ".filter=" + measurement.name());
      settings.add(rule + ".retention=never");
      for (int i = 0; i < measurement.fields().size(); i++) {
        Field field = measurement.fields().get(i);
        settings.add(rule + ".fields." + i + ".from=" + field.name());
        if (field.kind() == Kind.INTEGER) {
          settings.add(rule + ".fields." + i + ".type=integer");
        }
      }
    }
    return settings.toArray(String[]::new);
  }

  private Endpoint loadRelais(EmbeddedRelais relais, String[] settings) {
    Api api = Api.ready(relais);
    MqttSocket client = relais.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT);
    for (Measurement measurement : SamplePoints.MEASUREMENTS) {
      batches(measurement).forEach(batch -> client.publish(measurement.name(), batch, 1));
      String count = "SELECT count(*) FROM \"" + measurement.name() + "\"";
      soon(() -> assertThat(sql(api, count)).isEqualTo("[[%d]]", points.of(measurement).size()));
    }
    String key =
        api.post("/api/v1/keys", Api.json("{'name': 'grafana', 'role': 'viewer'}"))
            .is(201)
            .text("key");
    // Restart, because the history then precomputes its aggregates of closely spaced
    // points without the usual delay.
    relais.restart(settings);
    return new Endpoint(Api.at(relais.api(), null), key);
  }

  private Endpoint loadInflux(InfluxProcess influx) throws IOException, InterruptedException {
    // InfluxDB applies SLIMIT and expands wildcards per shard, so all points go into one shard.
    influx.query("", "CREATE DATABASE relais WITH SHARD DURATION 5200w NAME autogen");
    Endpoint endpoint = endpointOf(influx);
    for (Measurement measurement : SamplePoints.MEASUREMENTS) {
      batches(measurement)
          .forEach(batch -> endpoint.post("/write?db=relais", "text/plain", batch).is(204));
    }
    // This keeps the existing shard, but makes SHOW RETENTION POLICIES report the default duration.
    influx.query("", "ALTER RETENTION POLICY autogen ON relais SHARD DURATION 1w");
    return endpoint;
  }

  private List<String> batches(Measurement measurement) {
    return points.of(measurement).stream()
        .map(Point::line)
        .gather(Gatherers.windowFixed(1000))
        .map(lines -> String.join("\n", lines))
        .toList();
  }

  private List<Difference> compare(Endpoint influx, Endpoint relais) {
    var queries = new RandomQueries(points, SEED);
    List<Difference> differences = new ArrayList<>();
    int withRows = 0;
    for (int i = 0; i < QUERIES; i++) {
      Request request = queries.next();
      JsonNode expected = influx.query(request).content();
      assertThat(expected.findValues("error")).as("InfluxDB's errors for %s", request).isEmpty();
      withRows += expected.findPath("values").isEmpty() ? 0 : 1;
      Api.Answer actual = relais.query(request);
      if (actual.status() == 200 && actual.json() != null) {
        ResponseComparison.firstDifference(expected, actual.content())
            .ifPresent(description -> differences.add(new Difference(request, description)));
      } else {
        differences.add(
            new Difference(
                request, "Relais: %d %.200s".formatted(actual.status(), actual.body().strip())));
      }
    }
    assertThat(withRows).as("queries with rows").isGreaterThanOrEqualTo(QUERIES * 2 / 3);
    return differences;
  }

  private static String report(List<Difference> differences) {
    return "%d of %d queries differ with seed %d. The shortest:\n"
            .formatted(differences.size(), QUERIES, SEED)
        + differences.stream()
            .sorted(Comparator.comparingInt(difference -> difference.request().query().length()))
            .limit(LISTED_MAX)
            .map(
                difference ->
                    "%s  [epoch=%s]\n    %s"
                        .formatted(
                            difference.request().query(),
                            difference.request().epoch(),
                            difference.description()))
            .collect(joining("\n"));
  }

  /// Whether the history has built summaries (precomputed aggregates) of closely spaced points. The
  /// API does not show them, so this method reads the DuckDB file of the stopped node.
  private static boolean hasSummaries(Path data) throws SQLException {
    try (var history =
            DriverManager.getConnection("jdbc:duckdb:" + data.resolve("history/history.duckdb"));
        var statement = history.createStatement();
        var spans = statement.executeQuery("SELECT 1 FROM relais.spans WHERE bucket_millis > 0")) {
      return spans.next();
    }
  }
}
