package io.relais.systemtests.influxql;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests `CREATE DATABASE` and `/write`, including their credentials and limits.
class DatabaseWritesTest {
  private static final String WRITE = "/write?db=home";

  @RegisterExtension
  private final EmbeddedRelais relais =
      EmbeddedRelais.start(
          "telemetry.rules.plant.filter=#",
          "telemetry.history.series=20",
          "telemetry.rules.home.database=true",
          "telemetry.rules.home.retention=30d",
          "telemetry.rules.home.alarms.0.name=hot",
          "telemetry.rules.home.alarms.0.field=value",
          "telemetry.rules.home.alarms.0.tags=_measurement:°C",
          "telemetry.rules.home.alarms.0.above=30");

  private final Api api = Api.ready(relais);
  private final Api anonymous = api.as(null);
  private final String writerKey = createKey("writer", "operator", "points:write");

  @Test
  void written_points_reach_queries_the_history_and_alarms_but_no_other_rule()
      throws IOException, InterruptedException {
    var lines = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(lines)) {
      gzip.write(
          "°C,entity_id=hall value=35\n% value=80\n°C,entity_id=hall unit=\"unavailable\""
              .getBytes(UTF_8));
    }
    relais.clients().connected(MQTT_5).publish("a", "1", 1);

    assertThat(sendGzip(lines.toByteArray())).isEqualTo(204);

    assertThat(query(api, "SELECT * FROM \"°C\"").is(200).body())
        .contains("\"hall\",\"unavailable\",35]]");
    assertThat(
            api.get("/api/v1/history/latest?measurement=home&tag=_measurement:%25").is(200).body())
        .contains("80")
        .doesNotContain("hall");
    soon(
        () ->
            assertThat(api.get("/api/v1/alarms").body())
                .contains("home/hot _measurement:°C entity_id:hall")
                .doesNotContain("_measurement:%"));
    soon(() -> assertThat(api.get("/query?q=SHOW+MEASUREMENTS").body()).contains("[[\"plant\"]]"));
    assertThat(sql(api, "SELECT count(*) FROM plant")).isEqualTo("[[1]]");
    assertThat(sendGzip(Arrays.copyOf(lines.toByteArray(), 30))).isEqualTo(400);
  }

  @Test
  void a_wildcard_in_an_arithmetic_function_leaves_out_booleans() {
    write("/write?db=home", "m on=true,v=2").is(204);

    assertThat(query(api, "SELECT mean(*), count(*), max(*) FROM m").is(200).body())
        .contains("[\"time\",\"mean_v\",\"count_on\",\"count_v\",\"max_on\",\"max_v\"]");
  }

  @Test
  void a_new_alarm_uses_the_current_values_and_ignores_future_points() {
    long inAnHour = Instant.now().plusSeconds(3_600).getEpochSecond();
    query(api, "CREATE DATABASE other").is(200);
    write(
            "/write?db=other&precision=s",
            "m,id=hot t=42\nm,id=hot t=10 %1$d\nm,id=ok t=20\nm,id=ok t=50 %1$d"
                .formatted(inAnHour))
        .is(204);

    api.put(
            "/api/v1/rules/other",
            Api.json("{'database': true, 'alarms': [{'name': 'warm', 'field': 't', 'above': 30}]}"))
        .is(204);

    soon(() -> assertThat(api.get("/api/v1/alarms").body()).contains("t is 42"));
    assertThat(api.get("/api/v1/alarms").body()).doesNotContain("id:ok");
  }

  @Test
  void the_response_names_every_line_that_is_not_stored() {
    String series =
        IntStream.range(0, 25).mapToObj(i -> "m,id=" + i + " v=1").collect(joining("\n"));

    assertThat(write(WRITE, series).is(400).text("error"))
        .startsWith("partial write: max-series")
        .endsWith("dropped=5");
    assertThat(write(WRITE, "m,id=0 v=2 1").is(400).text("error"))
        .isEqualTo("partial write: points beyond retention policy dropped=1");
    assertThat(write(WRITE, "m,id=0 v=\"off\"").is(400).text("error"))
        .contains("field type conflict");
    assertThat(write("/write?db=other", "m v=1").is(404).text("error"))
        .isEqualTo("database not found: \"other\"");
    write("/write?db=plant", "m v=1").is(404);
    write(WRITE + "&rp=week", "m v=1").is(400);
    write(WRITE + "&precision=d", "m v=1").is(400);
    write("/api/v2/write?org=any&bucket=home/autogen&precision=s", "m,id=1 v=1").is(204);
    api.get(WRITE).is(405);

    assertThat(query(api, "SELECT count(v) FROM m").body()).contains(",21]]");
    assertThat(api.get("/api/v1/rules?name=home").content().at("/items/0/failed").asInt(-1))
        .isZero();
  }

  @Test
  void a_body_beyond_the_limit_stores_nothing() throws IOException, InterruptedException {
    var lines = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(lines)) {
      gzip.write(("m v=1" + "\n".repeat(25_000_000)).getBytes(UTF_8));
    }

    assertThat(sendGzip(lines.toByteArray())).isEqualTo(413);
    assertThat(query(api, "SHOW MEASUREMENTS").body()).doesNotContain("series");
  }

  @Test
  void a_paused_history_asks_the_writer_to_try_again(@TempDir Path data) {
    try (var full =
            EmbeddedRelais.start(
                "store=disk",
                "data=" + data,
                "limits.disk-reserve-bytes=1000000GiB",
                "telemetry.rules.home.database=true");
        Api fullApi = Api.ready(full)) {
      assertThat(fullApi.post(WRITE, "m v=2").is(503).text("error"))
          .contains("the history is paused");
    }
  }

  @Test
  void only_operators_with_the_scope_write_and_only_narrow_keys_work_in_the_url() {
    String unscoped = createKey("unscoped", "operator");
    String wide = createKey("wide", "operator", "points:write", "publish:write");
    api.post(
            "/api/v1/keys", Api.json("{'name': 'v', 'role': 'viewer', 'scopes': ['points:write']}"))
        .is(400);

    api.as(createKey("viewer", "viewer")).post(WRITE, "m v=1").is(403);
    api.as(createKey("publisher", "operator", "publish:write")).post(WRITE, "m v=1").is(403);
    anonymous.post(WRITE, "m v=1").is(401);
    for (String header : List.of("Token " + unscoped, "Token ann:" + wide, "Bearer " + writerKey)) {
      anonymous.send("POST", WRITE, "m v=1", "Authorization", header).is(204);
    }
    anonymous.post(WRITE + "&u=ann&p=" + writerKey, "m v=1").is(204);
    anonymous
        .get(
            "/query?q=SHOW+MEASUREMENTS&p="
                + createKey("both", "operator", "points:write", "history:read"))
        .is(200);
    for (String key :
        List.of(unscoped, wide, String.valueOf(api.token()), Api.PASSWORD.replace(' ', '+'))) {
      assertThat(anonymous.post(WRITE + "&p=" + key, "m v=1").is(401).body()).doesNotContain(key);
    }
    anonymous
        .send("POST", WRITE + "&p=" + writerKey, "m v=1", "Origin", "http://other.example")
        .is(401);
    anonymous
        .send(
            "POST",
            WRITE,
            "m v=1",
            "Authorization",
            "Token " + writerKey,
            "Sec-Fetch-Site",
            "cross-site")
        .is(401);

    Api writer = api.as(writerKey);
    assertThat(query(writer, "SHOW DATABASES").is(200).body())
        .contains("[[\"relais\"],[\"home\"]]");
    query(writer, "SHOW DATABASES; SELECT * FROM m").is(403);
    query(writer, "SHOW SERIES").is(403);
  }

  @Test
  void creating_a_database_needs_an_administrator_and_changes_no_rule() {
    String before = api.get("/api/v1/rules").content().findValues("definition").toString();

    assertThat(query(api.as(writerKey), "CREATE DATABASE home WITH DURATION 1d").is(200).body())
        .doesNotContain("error");
    query(api.as(writerKey), "CREATE DATABASE other").is(403);
    api.get("/query?q=CREATE+DATABASE+other").is(405);
    for (String name : List.of("plant", "Home")) {
      assertThat(query(api, "CREATE DATABASE " + name).body()).contains("the name is in use");
    }
    query(api, "CREATE DATABASE relais").is(400);
    query(api, "CREATE DATABASE \"a.b\"").is(400);
    assertThat(
            api.put(
                    "/api/v1/rules/other",
                    Api.json("{'database': true, 'filter': 'a', 'tags': ['b']}"))
                .is(400)
                .body())
        .contains("filter", "tags");
    assertThat(api.put("/api/v1/rules/home", Api.json("{'filter': 'a'}")).is(409).body())
        .contains("is a database");
    assertThat(api.put("/api/v1/rules/plant", Api.json("{'database': true}")).is(409).body())
        .contains("is not a database");
    assertThat(api.get("/api/v1/rules").content().findValues("definition")).hasToString(before);

    assertThat(
            query(api, "CREATE DATABASE other WITH NAME autogen; SHOW RETENTION POLICIES ON other")
                .is(200)
                .body())
        .contains("[\"autogen\",\"0s\"");
    write("/write?db=other", "m v=1 1").is(204);
  }

  @Test
  void a_database_accepts_the_name_of_its_retention_policy_as_well_as_autogen() {
    query(api, "CREATE DATABASE other WITH NAME \"one year\"").is(200);

    write("/write?db=other&rp=one+year", "m v=1 1").is(204);
    write("/api/v2/write?bucket=other/autogen", "m v=2 2").is(204);
    assertThat(write("/write?db=home&rp=one+year", "m v=1").is(400).text("error"))
        .contains("retention-policy");
    assertThat(query(api, "SELECT sum(v) FROM other.\"one year\".m").body()).contains(",3]]");
  }

  @Test
  void a_careless_client_can_write_and_query() throws IOException {
    api.as(writerKey).send("POST", WRITE, "°C,id=a|b v=7", "Content-Encoding", "utf-8").is(204);

    try (var socket = new Socket(InetAddress.getLoopbackAddress(), relais.api().getPort())) {
      socket
          .getOutputStream()
          .write(
              "GET /query?db=home&q=SELECT+v+FROM+\"°C\"+WHERE+id=~/^(#|a)/+AND+v>1 HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n"
                  .formatted(api.token())
                  .getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8)).contains(",7]]");
    }
  }

  @Test
  void a_deletion_needs_a_post_from_an_administrator_and_is_audited() {
    write(WRITE, "m v=1").is(204);
    String cleaner = createKey("cleaner", "administrator", "history:write");
    String drop = "/query?db=home&q=DROP+MEASUREMENT+m";

    api.get(drop).is(405);
    query(api.as(writerKey), "DROP MEASUREMENT m").is(403);
    query(api.as(createKey("operator", "operator")), "DROP MEASUREMENT m").is(403);
    query(api.as(createKey("reader", "administrator", "history:read")), "DROP MEASUREMENT m")
        .is(403);
    anonymous.send("POST", drop + "&p=" + cleaner, null).is(401);
    assertThat(query(api, "SHOW MEASUREMENTS").body()).contains("\"m\"");

    assertThat(query(api.as(cleaner), "DROP MEASUREMENT m").is(200).body()).doesNotContain("error");
    assertThat(api.get("/api/v1/audit").body()).contains("DROP MEASUREMENT m");
    write(WRITE, "m v=\"another type\"").is(204);
  }

  private String createKey(String name, String role, String... scopes) {
    String list = scopes.length == 0 ? "null" : "['" + String.join("', '", scopes) + "']";
    return api.post(
            "/api/v1/keys",
            Api.json("{'name': '%s', 'role': '%s', 'scopes': %s}".formatted(name, role, list)))
        .is(201)
        .text("key");
  }

  private Api.Answer write(String path, String lines) {
    return api.as(writerKey).post(path, lines);
  }

  private static Api.Answer query(Api caller, String query) {
    return caller.send("POST", "/query?db=home&q=" + URLEncoder.encode(query, UTF_8), null);
  }

  /// Sends the body with chunked transfer encoding, as Telegraf does.
  private int sendGzip(byte[] body) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + relais.api().getPort() + WRITE))
            .header("Authorization", "Token " + writerKey)
            .header("Content-Encoding", "gzip")
            .POST(HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body)))
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }
}
