package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.time.temporal.ChronoUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests a node that starts with a wrong system clock, which NTP corrects later. Only the node's
/// process sees the wrong clock.
@Tag("faults")
class ClockStepTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Path folder;
  private final InetSocketAddress admin =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), ServerProcess.freePort());

  ClockStepTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void times_follow_a_corrected_clock_and_stay_correct_after_a_restart() throws IOException {
    Instant start = Instant.now();
    Instant banEnd = start.plus(Duration.ofHours(1)).truncatedTo(SECONDS);
    Map<String, Instant> storedTimes;
    try (RelaisProcess relais = startWithClock("-4h");
        Clients clients = new Clients(relais);
        Api api = Api.ready(admin)) {
      MqttSocket sensor = clients.open(MQTT_5);
      sensor.connect("sensor");
      sensor.publishRetained(
          "homeassistant/sensor/t/config", json("{'dev': {'ids': 'd'}, 'stat_t': 't'}"), 1);
      sensor.publishRetained("t", "21", 1).publish("$delayed/3600/t", "22", 1);
      sensor.publish("control\u0001character", "raises an alarm", 1);
      sensor.subscribe("$events/client/connected", 0);
      ban(api, "until-later", banEnd);
      ban(api, "already-over", start.minus(Duration.ofHours(1)));
      await().atMost(TIMEOUT).until(() -> api.get("/api/v1/alarms").body().contains("control-"));

      stepClock(relais, "+0", "forward");

      assertThat(connect(clients, "after-step")).isEqualTo(ReasonCode.SUCCESS);
      api.post("/api/v1/topic-metrics", json("{'filter': 't'}")).is(201);
      storedTimes = storedTimes(api);
      Map<String, Instant> times = new LinkedHashMap<>(storedTimes);
      times.put("connectedAt", time(api, "clients/sensor", "/connectedAt"));
      times.put("lastSeen", time(api, "devices/sensor", "/lastSeen"));
      times.put("discovered lastSeen", time(api, "discovery/devices", "/items/0/lastSeen"));
      times.put("active raisedAt", time(api, "alarms", "/items/0/raisedAt"));
      String event = MqttSocket.text(sensor.receive());
      times.put("event", Instant.parse(Json.MAPPER.readTree(event).get("time").stringValue()));
      assertSoftly(
          softly -> {
            times.forEach(
                (name, time) ->
                    softly
                        .assertThat(time)
                        .as(name)
                        .isBetween(start, Instant.now().plusSeconds(1)));
            softly.assertThat(api.get("/api/v1/bans").get("items").size()).as("bans").isOne();
            softly.assertThat(time(api, "bans", "/items/0/until")).isEqualTo(banEnd);
          });
      assertThat(connect(clients, "until-later")).isEqualTo(ReasonCode.BANNED);
      assertThat(connect(clients, "already-over")).isEqualTo(ReasonCode.SUCCESS);
    }

    try (RelaisProcess relais = startWithClock("-2h");
        Clients clients = new Clients(relais);
        Api api = Api.ready(admin)) {
      stepClock(relais, "+0", "forward");

      Map<String, Instant> times = storedTimes(api);
      // A delayed message's timer pauses while the node is stopped, so its due time has moved.
      times.remove("dueAt minus delay");
      times.forEach(
          (name, time) ->
              assertThat(time).as(name).isCloseTo(storedTimes.get(name), within(1, SECONDS)));
      assertThat(time(api, "bans", "/items/0/until")).isEqualTo(banEnd);
      assertThat(connect(clients, "until-later")).isEqualTo(ReasonCode.BANNED);
    }
  }

  @Test
  void a_wrong_clock_step_suspends_a_manual_ban_but_not_a_flapping_ban() throws IOException {
    Instant banEnd = Instant.now().plus(Duration.ofHours(1)).truncatedTo(SECONDS);
    try (RelaisProcess relais = startWithClock("+0");
        Clients clients = new Clients(relais);
        Api api = Api.ready(admin)) {
      ban(api, "entered", banEnd);
      await().atMost(TIMEOUT).until(() -> connect(clients, "flaps") == ReasonCode.BANNED);

      stepClock(relais, "+2h", "forward");
      MqttSocket admitted = clients.open(MQTT_5);
      admitted.connect("entered");
      assertThat(connect(clients, "flaps")).isEqualTo(ReasonCode.BANNED);
      assertThat(time(api, "bans", "/items/0/until"))
          .isEqualTo(time(api, "bans", "/items/0/createdAt").plusSeconds(300))
          .isAfter(banEnd);
      stepClock(relais, "+0", "back");

      assertThat(admitted.expect(Packet.Disconnect.class).reason())
          .isEqualTo(ReasonCode.ADMINISTRATIVE_ACTION);
      assertThat(time(api, "bans", "/items/0/until")).isEqualTo(banEnd);
    }
  }

  @Test
  void the_last_reading_is_the_latest_value_after_the_clock_is_set_back() throws IOException {
    try (RelaisProcess relais = startWithClock("+1h");
        Clients clients = new Clients(relais);
        Api api = Api.ready(admin)) {
      api.put("/api/v1/rules/cellar", json("{'filter': 'cellar'}")).is(204);
      String tile = "{'kind': 'value', 'title': 'C', 'measurement': 'cellar', 'field': 'value'}";
      api.put("/api/v1/boards/home", json("{'tiles': [" + tile + "]}")).is(204);
      MqttSocket sensor = clients.connected(MQTT_5).publish("cellar", "1", 1);
      awaitValue(api, "history/latest", 1);
      sensor.publish("cellar", "2", 0);
      awaitValue(api, "boards/home?curves=false", 2);

      stepClock(relais, "+0", "back");
      sensor.publish("cellar", "3", 0);

      awaitValue(api, "boards/home?curves=false", 3);
      awaitValue(api, "history/latest", 3);
    }

    try (RelaisProcess _ = startWithClock("+0");
        Api api = Api.ready(admin)) {
      awaitValue(api, "history/latest", 3);
    }
  }

  /// Waits for less than the minute after which the history would get a QoS 0 message.
  private static void awaitValue(Api api, String path, double value) {
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(
            () ->
                assertThat(api.get("/api/v1/" + path).is(200).content().findValues("value"))
                    .filteredOn(JsonNode::isNumber)
                    .map(JsonNode::asDouble)
                    .containsExactly(value));
  }

  private RelaisProcess startWithClock(String offset) throws IOException {
    setClock(offset);
    return RelaisProcess.start(
        Map.of(
            // the dynamic loader expands $LIB to the library directory
            "LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1",
            "FAKETIME_TIMESTAMP_FILE", folder.resolve("clock").toString(),
            "FAKETIME_CACHE_DURATION", "1",
            "FAKETIME_DONT_FAKE_MONOTONIC", "1",
            "FAKETIME_FORCE_MONOTONIC_FIX", "0",
            "NO_FAKE_STAT", "1"),
        "store=disk",
        "limits.flapping.attempts=5",
        "data=" + folder.resolve("data"),
        "admin.password=" + Api.PASSWORD,
        "admin.bind=127.0.0.1:" + admin.getPort());
  }

  private void stepClock(RelaisProcess relais, String offset, String direction) throws IOException {
    setClock(offset);
    String line = "The system clock has moved " + direction;
    await().atMost(TIMEOUT).until(() -> relais.process().output().contains(line));
  }

  private void setClock(String offset) throws IOException {
    Path next = Files.writeString(folder.resolve("next"), offset);
    Files.move(next, folder.resolve("clock"), ATOMIC_MOVE);
  }

  private static void ban(Api api, String clientId, Instant until) {
    String ban = "{'kind': 'client', 'value': '%s', 'until': '%s'}".formatted(clientId, until);
    api.post("/api/v1/bans", json(ban)).is(201);
  }

  private static ReasonCode connect(Clients clients, String clientId) {
    return clients
        .open(MQTT_5)
        .sendConnect(clientId, options -> options)
        .expect(Packet.Connack.class)
        .reason();
  }

  private static Map<String, Instant> storedTimes(Api api) {
    Map<String, Instant> times = new LinkedHashMap<>();
    times.put("storedAt", time(api, "retained?filter=t", "/items/0/storedAt"));
    times.put("dueAt minus delay", time(api, "delayed", "/items/0/dueAt").minusSeconds(3600));
    times.put("raisedAt", time(api, "alarms/history", "/items/0/raisedAt"));
    times.put("ban createdAt", time(api, "bans", "/items/0/createdAt"));
    times.put("audit entry", time(api, "audit?filter=topic-metrics", "/items/0/at"));
    times.put("topic metric createdAt", time(api, "topic-metrics", "/items/0/createdAt"));
    return times;
  }

  private static Instant time(Api api, String path, String pointer) {
    return Instant.parse(api.get("/api/v1/" + path).is(200).content().at(pointer).stringValue());
  }
}
