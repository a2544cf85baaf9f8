package io.relais.systemtests.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.EmbeddedRelais;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/// Tests the Prometheus metrics, and the Prometheus and Grafana files that ship with Relais.
class MonitoringTest {
  private static final Path MONITORING =
      Path.of("../../dist/monitoring").toAbsolutePath().normalize();
  private static final Pattern METRIC = Pattern.compile("\\brelais_[a-z_]+");

  @TempDir private Path folder;

  private static String metrics() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = new Api(relais.api())) {
      return api.get("/metrics").is(200).body();
    }
  }

  private String promtool(Path input, String... arguments)
      throws IOException, InterruptedException {
    Path outputFile = folder.resolve("said");
    List<String> command = new java.util.ArrayList<>(List.of("promtool"));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command)
            .redirectInput(input.toFile())
            .redirectErrorStream(true)
            .redirectOutput(outputFile.toFile())
            .start();
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    String output = Files.readString(outputFile);
    assertThat(process.exitValue()).as(output).isZero();
    return output;
  }

  @Test
  @Tag("servers")
  void promtool_finds_nothing_wrong_with_the_metrics_and_the_alert_rules() throws Exception {
    Path scraped = Files.writeString(folder.resolve("metrics"), metrics());

    assertThat(promtool(scraped, "check", "metrics")).isEmpty();
    Path rules = MONITORING.resolve("prometheus-alerts.yml");
    assertThat(promtool(rules, "check", "rules", rules.toString())).contains("12 rules found");
  }

  @Test
  void every_metric_used_by_the_alert_rules_and_the_dashboard_exists() throws IOException {
    Set<String> exported = new HashSet<>();
    metrics()
        .lines()
        .filter(line -> !line.startsWith("#"))
        .forEach(line -> collectMetricNames(line, exported));
    Set<String> referenced = new HashSet<>();
    collectMetricNames(
        Files.readString(MONITORING.resolve("prometheus-alerts.yml"), UTF_8), referenced);
    String dashboard = Files.readString(MONITORING.resolve("grafana-dashboard.json"), UTF_8);
    collectMetricNames(dashboard, referenced);
    JsonNode panels = Json.MAPPER.readTree(dashboard).get("panels");

    assertThat(referenced).hasSizeGreaterThan(15);
    assertThat(exported).containsAll(referenced);
    assertThat(panels).hasSize(10);
    Set<Integer> ids = new HashSet<>();
    for (JsonNode panel : panels) {
      assertThat(ids.add(panel.get("id").intValue())).isTrue();
      assertThat(panel.get("targets")).isNotEmpty();
    }
  }

  @Test
  void the_queries_of_the_history_dashboard_work_with_a_viewer_key() throws IOException {
    List<JsonNode> queries =
        Json.MAPPER
            .readTree(Files.readString(MONITORING.resolve("grafana-history.json")))
            .findParents("root_selector");
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      api.put("/api/v1/rules/plant", Api.json("{'filter': 'plant/{site}/{field}'}")).is(204);
      api.post(
              "/api/v1/publish",
              Api.json("{'topic': 'plant/lyon/speed', 'payload': '7', 'qos': 1}"))
          .is(200);
      Api grafana =
          api.as(
              api.post("/api/v1/keys", Api.json("{'name': 'grafana', 'role': 'viewer'}"))
                  .is(201)
                  .text("key"));
      long now = System.currentTimeMillis();

      assertThat(queries).hasSize(4);
      for (JsonNode query : queries) {
        String url =
            query
                .get("url")
                .asString()
                .replace("${measurement:percentencode}", "plant")
                .replace("${field:percentencode}", "speed")
                .replace("${aggregate}", "mean")
                .replace("${__from}", String.valueOf(now - 3_600_000))
                .replace("${__to}", String.valueOf(now + 1_000));
        List<String> keys =
            Pattern.compile("\\.(\\w+)")
                .matcher(query.get("root_selector").asString())
                .results()
                .map(key -> "\"" + key.group(1) + "\"")
                .toList();
        Awaitility.await()
            .atMost(Duration.ofSeconds(60))
            .untilAsserted(
                () -> assertThat(grafana.get(url).is(200).body()).as(url).contains(keys));
      }
    }
  }

  @Test
  void the_grafana_data_source_uses_influxql_and_an_api_key_from_the_environment()
      throws IOException {
    String file = Files.readString(MONITORING.resolve("grafana-datasource.yaml"));

    JsonNode source = new YAMLMapper().readTree(file).at("/datasources/0");

    assertThat(source.path("type").asString()).isEqualTo("influxdb");
    assertThat(source.at("/jsonData/version").asString()).isEqualTo("InfluxQL");
    assertThat(source.at("/jsonData/dbName").asString()).isEqualTo("relais");
    assertThat(source.path("basicAuth").asBoolean()).isTrue();
    assertThat(source.at("/secureJsonData/basicAuthPassword").asString()).isEqualTo("$RELAIS_KEY");
  }

  private static void collectMetricNames(String text, Set<String> to) {
    Matcher found = METRIC.matcher(text);
    while (found.find()) {
      to.add(found.group());
    }
  }

  @Test
  void queue_topic_and_acknowledgement_metrics_have_the_expected_values() {
    try (EmbeddedRelais relais = EmbeddedRelais.start("queues.jobs.filter=a/#");
        Api api = Api.ready(relais)) {
      api.post("/api/v1/topic-metrics", Api.json("{'filter': 'a/+'}")).is(201);
      relais
          .clients()
          .connected(ProtocolVersion.MQTT_5)
          .publish("a/b", "1", 1)
          .publish("a/b", "2", 1)
          .publish("a/b", "3", 1);
      String labels = "{filter=\"a/#\",kind=\"queue\",queue=\"jobs\"} ";

      await()
          .untilAsserted(
              () ->
                  assertThat(api.get("/metrics").body())
                      .contains(
                          "relais_queue_messages" + labels + "3",
                          "relais_topic_messages_received_total{filter=\"a/+\"} 3")
                      .containsPattern(
                          Pattern.quote("relais_queue_oldest_age_seconds" + labels) + "[1-9]"));
      relais.clients().connected(ProtocolVersion.MQTT_5).publish("a/b", "4", 1);
      assertThat(api.get("/metrics").body())
          .containsPattern("le=\"16.777216\"} ([1-4])\n.*\nrelais_ack_seconds_count \\1");
    }
  }
}
