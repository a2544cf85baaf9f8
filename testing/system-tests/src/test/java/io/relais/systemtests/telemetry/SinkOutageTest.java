package io.relais.systemtests.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.PacketType;
import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.InfluxProcess;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.PostgresProcess;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests the path from MQTT to real databases while those databases fail.
@Tag("servers")
class SinkOutageTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int BURST = 200;

  private interface Step {
    void run() throws Exception;
  }

  @TempDir Path data;
  @TempDir Path database;
  private int sent;

  @Test
  void influxdb_has_every_point_after_it_was_killed_under_load() throws Exception {
    try (var influx = new InfluxProcess(database)) {
      publishThroughOutage(influxSink(influx), influx::kill, influx::startAgain);

      assertThatAllArrived(influx);
    }
  }

  @Test
  @Tag("release")
  void postgresql_has_every_point_once_after_it_was_killed_under_load() throws Exception {
    try (var postgres = new PostgresProcess(database)) {
      List<String> sink =
          sink(
              "db",
              "type=postgresql",
              "url=postgresql://127.0.0.1:" + postgres.port(),
              "database=" + PostgresProcess.DATABASE,
              "username=" + PostgresProcess.USER,
              "password=" + PostgresProcess.PASSWORD);

      publishThroughOutage(sink, postgres::kill, postgres::startAgain);

      assertThat(
              postgres.query(
                  "SELECT count(*), count(DISTINCT n), count(DISTINCT machine) FROM plant"))
          .containsExactly(sent + "|" + sent + "|10");
    }
  }

  private void publishThroughOutage(List<String> sink, Step kill, Step startAgain)
      throws Exception {
    try (EmbeddedRelais relais = start(sink)) {
      Api api = Api.ready(relais);
      MqttSocket publisher = publisher(relais);
      publishUntil(publisher, () -> state(api, "db").path("written").asLong() >= 3000);

      publishDuring(publisher, kill);
      publishUntil(
          publisher,
          () ->
              state(api, "db").path("failing").asBoolean()
                  && state(api, "db").path("backlog").asLong() >= 5000);
      publishDuring(publisher, startAgain);

      awaitDrained(api);
      assertThat(state(api, "db").path("written").asLong()).isEqualTo(sent);
      assertThat(state(api, "db").path("failed").asLong()).isZero();
    }
  }

  @Test
  void a_backlog_survives_a_restart_of_the_node() throws Exception {
    try (var influx = new InfluxProcess(database)) {
      influx.kill();
      try (EmbeddedRelais relais = start(influxSink(influx))) {
        publishUntil(publisher(relais), () -> sent >= 3000);
      }

      influx.startAgain();
      try (EmbeddedRelais relais = start(influxSink(influx))) {
        awaitDrained(Api.ready(relais));
      }

      assertThatAllArrived(influx);
    }
  }

  @Test
  void a_sink_that_hangs_delays_neither_publishers_nor_another_sink() throws Exception {
    try (var influx = new InfluxProcess(database);
        var silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      List<String> settings = new ArrayList<>(influxSink(influx));
      settings.addAll(
          sink(
              "a-hanging-one",
              "type=http",
              "timeout=5m",
              "url=http://127.0.0.1:" + silent.getLocalPort()));
      settings.add("telemetry.rules.plant.to.1=a-hanging-one");
      try (EmbeddedRelais relais = start(settings)) {
        Api api = Api.ready(relais);

        publishUntil(publisher(relais), () -> sent >= 10_000);
        awaitDrained(api);

        assertThatAllArrived(influx);
        await()
            .atMost(TIMEOUT)
            .until(() -> state(api, "a-hanging-one").path("backlog").asLong() == sent);
      }
    }
  }

  private static List<String> influxSink(InfluxProcess influx) {
    return sink(
        "db",
        "type=influxdb",
        "url=" + influx.url(),
        "database=plant",
        "username=" + InfluxProcess.USER,
        "password=" + InfluxProcess.PASSWORD);
  }

  private static List<String> sink(String name, String... keys) {
    return Stream.concat(Stream.of(keys), Stream.of("batch-time=10ms"))
        .map(key -> "telemetry.sinks." + name + "." + key)
        .toList();
  }

  private EmbeddedRelais start(List<String> settings) {
    Stream<String> common =
        Stream.of(
            "store=disk",
            "data=" + data,
            "telemetry.rules.plant.filter=plant/{machine}",
            "telemetry.rules.plant.to.0=db");
    return EmbeddedRelais.start(Stream.concat(common, settings.stream()).toArray(String[]::new));
  }

  private static MqttSocket publisher(EmbeddedRelais relais) {
    return relais.clients().connected(ProtocolVersion.MQTT_5).timeout(TIMEOUT);
  }

  private void publishDuring(MqttSocket publisher, Step step) throws Exception {
    var task =
        new FutureTask<>(
            () -> {
              step.run();
              return true;
            });
    Thread.ofPlatform().start(task);
    publishUntil(publisher, task::isDone);
    task.get();
  }

  private void publishUntil(MqttSocket publisher, Callable<Boolean> condition) {
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .until(
            () -> {
              for (int id = 1; id <= BURST; id++) {
                publisher.sendPublish("plant/m" + id % 10, "{\"n\":" + sent++ + "}", 1, id);
              }
              for (int id = 1; id <= BURST; id++) {
                publisher.expectAck(PacketType.PUBACK, id);
              }
              return condition.call();
            });
  }

  private static JsonNode state(Api api, String name) {
    return api.get("/api/v1/sinks")
        .is(200)
        .get("items")
        .valueStream()
        .filter(sink -> sink.path("name").asString().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private void awaitDrained(Api api) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              JsonNode sink = state(api, "db");
              assertThat(sink.path("written").asLong()).as("%s", sink).isGreaterThanOrEqualTo(sent);
              assertThat(sink.path("backlog").asLong()).as("%s", sink).isZero();
            });
  }

  private void assertThatAllArrived(InfluxProcess influx) throws Exception {
    for (String count : List.of("count(n)", "count(distinct(n))")) {
      assertThat(influx.query("plant", "SELECT " + count + " FROM plant"))
          .contains("[[0," + sent + "]]");
    }
  }
}
