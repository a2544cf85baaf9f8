package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.alarms;
import static io.relais.systemtests.telemetry.Asking.rule;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.server.store.StoreFiles;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks that the REST API, `relais ctl` and the store work together with the history. Long time
/// spans are covered by that database's own tests.
class LastingHistoryTest {
  private static final String COUNT = "SELECT count(*) FROM meter";
  private static final String READINGS =
      "time,kwh\n2026-01-31T12:00:00Z,5000\n2026-02-01T12:00:00Z,5003\n2026-02-02T12:00:00Z,0\n2026-02-03T12:00:00Z,0\n2026-03-01T12:00:00Z,5010\n";

  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();
  private final Path data = nodes.home().resolve("data");

  private EmbeddedRelais start(String... settings) {
    return EmbeddedRelais.start(
        Stream.concat(
                Stream.of("store=disk", "data=" + data, "admin.password=" + Api.PASSWORD),
                Stream.of(settings))
            .toArray(String[]::new));
  }

  private String ctl(EmbeddedRelais relais, String command) {
    return nodes.run(
        ("ctl " + command + " --url http://127.0.0.1:" + relais.api().getPort()).split(" ", -1));
  }

  private static Api.Answer upload(Api api, String options, String file) {
    return api.post("/api/v1/history/import?measurement=meter" + options, file);
  }

  private static double syncs(Api api) {
    return api.get("/metrics")
        .is(200)
        .body()
        .lines()
        .filter(line -> line.startsWith("relais_store_syncs_total"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .findFirst()
        .orElseThrow();
  }

  private static String monthlyConsumption(Api api) {
    return api.get(
            "/api/v1/history/query?measurement=meter&field=kwh&aggregate=increase&step=1mo&from=2026-01-01&to=2026-04-01")
        .is(200)
        .content()
        .at("/series/0/points")
        .valueStream()
        .map(point -> point.get(1).asString())
        .collect(Collectors.joining(" "));
  }

  @Test
  @Tag("faults")
  void an_operator_is_warned_of_a_shorter_retention_and_can_correct_past_points()
      throws IOException {
    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      rule(api, "meter", "{'filter': 'meter'}");
      upload(api, "", READINGS).is(200);
      assertThat(monthlyConsumption(api)).isEqualTo("0.0 3.0 5010.0");

      assertThat(ctl(relais, "history delete meter --from 2026-02-02 --to 2026-02-04 --dry-run"))
          .contains("Would delete 2 points");
      assertThat(ctl(relais, "history delete meter --from 2026-02-02 --to 2026-02-03"))
          .contains("Deleted 1 point from");
      Path file =
          Files.writeString(
              nodes.home().resolve("fix.csv"), "time,kwh\n2026-02-03T12:00:00Z,5009\n");
      ctl(relais, "history import meter --replace " + file);
      assertThat(monthlyConsumption(api)).isEqualTo("0.0 9.0 1.0");
      api.delete("/api/v1/history/points?measurement=meter&from=2026-02-02").is(400);
      api.delete("/api/v1/history/points?measurement=meter&field=kWh&from=-1h&to=now").is(404);

      assertThat(ctl(relais, "data-rules set meter --filter meter --retention 30d"))
          .contains(
              "saved", "4 points from 2026-01-31T12:00:00Z", "relais ctl history expire meter");
      soon(() -> assertThat(alarms(api)).contains("history-deletion-pending history"));
      assertThat(sql(api, COUNT)).isEqualTo("[[4]]");

      ctl(relais, "history expire meter");
      soon(() -> assertThat(api.get("/api/v1/history/series").get("items")).isEmpty());
      soon(() -> assertThat(alarms(api)).doesNotContain("history-deletion-pending history"));
    }
  }

  @Test
  @Tag("release")
  void a_history_that_will_fill_the_disk_shows_its_growth_and_raises_an_alarm() throws IOException {
    try (EmbeddedRelais relais = start("telemetry.rules.meter.filter=meter");
        Api api = Api.ready(relais, Api.PASSWORD)) {
      upload(api, "", READINGS).is(200);

      soon(
          () ->
              assertThat(
                      api.get("/api/v1/sinks").content().at("/items/0/growthBytesPerDay").asLong())
                  .isPositive());
      assertThat(alarms(api)).doesNotContain("history-fills-disk history");
    }
    try (EmbeddedRelais relais =
            start("telemetry.rules.meter.filter=meter", "limits.disk-reserve-bytes=1000000GiB");
        Api api = Api.ready(relais, Api.PASSWORD)) {
      soon(() -> assertThat(alarms(api)).contains("history-fills-disk history"));
      assertThat(sql(api, COUNT)).isEqualTo("[[5]]");
    }
  }

  @Test
  @Tag("faults")
  void nothing_is_silently_lost_or_wrong_where_only_summaries_remain() throws IOException {
    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      rule(
          api,
          "meter",
          "{'filter': 'meter', 'retentionSeconds': 86400, 'summaryRetentionSeconds': 3000000000}");
      var steady = new StringBuilder("time,kwh\n"); // a constant load of 6 kW
      for (int minute = 0; minute < 90; minute++) {
        steady.append(
            "2026-01-31T%02d:%02d:00Z,%s\n".formatted(minute / 60, minute % 60, minute / 10.0));
      }
      Path file = Files.writeString(nodes.home().resolve("meter.csv"), steady);
      assertThat(ctl(relais, "history import meter " + file))
          .contains("Imported 90 points; only summaries will remain of 90");
      soon(() -> assertThat(sql(api, COUNT)).isEqualTo("[[0]]"));

      Files.writeString(file, steady + "2026-02-01T00:00:00Z,144\n2026-02-01T00:01:00Z,NaN\n");
      assertThat(ctl(relais, "history import meter --dry-run " + file))
          .contains(
              "Would import 1 of 91 points", "90 points are skipped", "left out, like \"NaN\"");
      assertThat(ctl(relais, "history import meter --dry-run --replace " + file))
          .contains(
              "For the series and times of 90 points, the history has only 15-minute summaries");
      assertThat(influxQl(api, "derivative(last(kwh),1h)", "20m")).contains("time(30m)");
      assertThat(influxQl(api, "count(kwh)", "5m")).contains("time(15m)");
      assertThat(influxQl(api, "sum(kwh)", "1h,5m")).contains("time(60m) without an offset");
      assertThat(influxQl(api, "derivative(last(kwh),1h)", "30m"))
          .containsPattern("(,6(\\.0{9}\\d*)?].*){2}");
      assertThat(influxQl(api, "max(kwh)", "20m")).contains("8.9");
    }
  }

  private static String influxQl(Api api, String function, String interval) {
    String query =
        "SELECT %s FROM meter WHERE time >= '2026-01-31' AND time < '2026-01-31T01:30:00Z' GROUP BY time(%s)"
            .formatted(function, interval);
    return api.get("/query?q=" + URLEncoder.encode(query, StandardCharsets.UTF_8)).is(200).body();
  }

  @Test
  @Tag("faults")
  void qos_0_causes_no_sync_until_a_query_needs_it() {
    try (EmbeddedRelais relais = start("mqtt.sync-interval=10m");
        Api api = Api.ready(relais, Api.PASSWORD);
        var clients = new Clients(relais)) {
      rule(api, "meter", "{'filter': 'meter'}");
      MqttSocket device = clients.connected(MQTT_5).subscribe("meter", 0);
      device.publish("meter", "0", 1).receive();
      soon(() -> assertThat(sql(api, COUNT)).isEqualTo("[[1]]"));
      double syncs = syncs(api);

      for (int i = 1; i <= 20; i++) {
        assertThat(MqttSocket.text(device.publish("meter", "" + i, 0).receive())).isEqualTo("" + i);
      }

      assertThat(syncs(api)).isLessThan(syncs + 3);
      soon(() -> assertThat(sql(api, COUNT)).isEqualTo("[[21]]"));
    }
  }

  @Test
  @Tag("tools")
  void both_imports_read_the_encoding_that_the_option_names() throws IOException {
    Charset czech = Charset.forName("windows-1250");
    Path points =
        Files.writeString(nodes.home().resolve("old.csv"), "time,room\n2026-02-03,Kuchyň\n", czech);
    Path users =
        Files.writeString(
            nodes.home().resolve("users.csv"), "username,password\nKuchyň,long-enough\n", czech);
    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      rule(api, "meter", "{'filter': 'meter'}");

      ctl(relais, "history import meter --encoding windows-1250 " + points);
      ctl(relais, "users import --encoding windows-1250 " + users);

      assertThat(sql(api, "SELECT room FROM meter")).contains("Kuchyň");
      assertThat(api.get("/api/v1/users").body()).contains("Kuchyň");
      assertThat(upload(api, "&encoding=ANSI", READINGS).is(400).body())
          .contains("is not a known encoding");
    }
  }

  @Test
  @Tag("tools")
  void an_import_skips_and_counts_the_points_that_have_expired() throws IOException {
    long recent = Instant.now().minus(Duration.ofHours(1)).getEpochSecond();
    long old = recent - Duration.ofDays(30).toSeconds();
    String lines = "air t=1 " + old + "000000000\nair t=2 " + recent + "000000000\n";
    Path export = Files.writeString(nodes.home().resolve("home.lp"), lines);
    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      String retention = "'retentionSeconds': 86400, 'summaryRetentionSeconds': 86400}";
      rule(api, "home", "{'database': true, " + retention);
      rule(api, "meter", "{'filter': 'meter', " + retention);

      String printed = ctl(relais, "history import home " + export);
      var response = upload(api, "", "time,kwh\n" + old + ",1\n" + recent + ",2\n").is(200);

      assertThat(printed).contains("Imported 1 of 2 points; older than the retention: 1");
      assertThat(sql(api, "SELECT t FROM home")).isEqualTo("[[2.0]]");
      assertThat(response.content().path("expired").asLong()).isEqualTo(1);
      assertThat(sql(api, COUNT)).isEqualTo("[[1]]");
      assertThat(upload(api, "", "time,kwh\n" + old + ",1\n").is(400).body())
          .contains("All points are older than the rule's retention");
    }
  }

  @Test
  @Tag("tools")
  void a_check_of_the_data_directory_reads_the_history() throws IOException {
    try (EmbeddedRelais relais = start("telemetry.history.retention=never");
        Api api = Api.ready(relais, Api.PASSWORD)) {
      rule(api, "meter", "{'filter': 'meter'}");
      upload(api, "", READINGS).is(200);
    }
    assertThat(StoreFiles.check(data).isSound()).isTrue();
    Path file = data.resolve("history/history.duckdb");
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, 3 * 4096, bytes.length, (byte) 0x55);
    Files.write(file, bytes);

    assertThat(StoreFiles.check(data).damages())
        .isNotEmpty()
        .allMatch(damage -> damage.where().startsWith("history/"));
  }

  @Test
  @Tag("faults")
  void points_lost_from_a_damaged_log_are_reported_at_startup() throws IOException {
    Path file = data.resolve("history/history.duckdb");
    Path log = data.resolve("history/history.duckdb.wal");
    byte[] fileBytes;
    byte[] logBytes;
    try (EmbeddedRelais relais = start("telemetry.history.retention=never");
        Api api = Api.ready(relais, Api.PASSWORD)) {
      rule(api, "meter", "{'filter': 'meter'}");
      upload(api, "", READINGS).is(200);
      upload(api, "", "time,kwh\n2026-04-01T12:00:00Z,5020\n").is(200);
      fileBytes = Files.readAllBytes(file);
      logBytes = Files.readAllBytes(log);
    }
    Arrays.fill(logBytes, logBytes.length - 40, logBytes.length, (byte) 0);
    Files.write(file, fileBytes);
    Files.write(log, logBytes);

    try (EmbeddedRelais relais = start("telemetry.history.retention=never");
        Api api = Api.ready(relais, Api.PASSWORD)) {
      soon(
          () ->
              assertThat(alarms(api))
                  .anyMatch(alarm -> alarm.startsWith("history-damaged damaged-log-")));
      assertThat(sql(api, COUNT)).isEqualTo("[[5]]");
      soon(
          () ->
              assertThat(api.get("/api/v1/history/query?measurement=meter&field=kwh").get("gaps"))
                  .hasSize(1));

      Files.writeString(
          data.resolve("history/unreadable.txt"), "as if a query had met a bad block");
      assertThat(api.get("/api/v1/store/backup").is(409).body()).contains("--without-history");
    }
  }

  @Test
  @Tag("cluster")
  void a_node_that_is_down_gets_deletions_and_replacements_later() {
    String[] names = {"n1", "n2", "n3"};
    nodes.embed();
    nodes.create(names);
    Api api = nodes.api("n1");
    soon(() -> rule(api, "meter", "{'filter': 'meter/{site}', 'retentionSeconds': 3000000000}"));
    for (String site : List.of("home", "barn")) {
      upload(api, "&tag=site:" + site, READINGS).is(200);
    }
    soon(() -> assertThat(sql(nodes.api("n3"), COUNT)).isEqualTo("[[10]]"));
    nodes.stop("n3");

    soon(() -> api.delete("/api/v1/history/measurements/meter?tag=site:barn").is(204));
    api.delete("/api/v1/history/points?measurement=meter&from=2026-02-02&to=2026-02-03").is(200);
    upload(api, "&tag=site:home&replace=true", "time,kwh\n2026-02-03T12:00:00Z,5009\n").is(200);
    nodes.start(List.of(nodes.members(names)), "n3");

    for (String name : names) {
      soon(
          () ->
              assertThat(sql(nodes.api(name), "SELECT site, kwh::INT FROM meter ORDER BY time"))
                  .isEqualTo("[['home',5000],['home',5003],['home',5009],['home',5010]]"));
    }
  }

  @Test
  @Tag("cluster")
  void every_node_gets_the_writes_to_a_database_and_a_minority_asks_for_a_retry() {
    String[] names = {"n1", "n2", "n3"};
    nodes.embed();
    nodes.create(names);
    soon(() -> nodes.api("n1").send("POST", "/query?q=CREATE+DATABASE+meter", null).is(200));
    nodes.api("n3").post("/write?db=meter", "m volts=1 5").is(204);
    nodes.stop("n3");

    soon(() -> nodes.api("n1").post("/write?db=meter", "m amps=2 5").is(204));
    nodes.api("n2").post("/write?db=meter", "m volts=230 5").is(204);
    assertThat(nodes.api("n2").get("/query?db=meter&q=SELECT+volts*amps+FROM+m").body())
        .contains(",460]]");
    nodes.stop("n2");
    soon(() -> assertThat(nodes.api("n1").get("/api/v1/alarms").body()).contains("no-quorum"));
    nodes.api("n1").post("/write?db=meter", "m volts=0 5").is(503);
    nodes.start(List.of(nodes.members(names)), "n2", "n3");

    for (String name : names) {
      soon(
          () ->
              assertThat(sql(nodes.api(name), "SELECT volts::INT, amps::INT FROM meter"))
                  .isEqualTo("[[230,2]]"));
    }
  }
}
