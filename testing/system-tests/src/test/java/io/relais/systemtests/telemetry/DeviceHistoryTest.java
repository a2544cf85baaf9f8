package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.alarms;
import static io.relais.systemtests.telemetry.Asking.rule;
import static io.relais.systemtests.telemetry.Asking.settled;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Properties;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Tests recording the values of discovered devices as time series. Each device gets its own data
/// rule, and the test uses more devices than the 100 data rules that the configuration allows.
class DeviceHistoryTest {
  private static final int DEVICES = 110;

  private static void announce(MqttSocket gateway, int device, String base, String... values) {
    String components =
        Stream.of(values)
            .map(
                valueName ->
                    "'%1$s': {'p': 'sensor', 'name': '%1$s', 'stat_t': '%2$s/%1$s/0/%1$s', 'val_tpl': '{{value_json.value}}'}"
                        .formatted(valueName, base))
            .collect(Collectors.joining(","));
    gateway.publish(
        "homeassistant/device/d" + device + "/config",
        json(
            "{'dev': {'ids': 'd%1$d', 'name': 'd%1$d'}, 'cmps': {%2$s}}"
                .formatted(device, components)),
        1);
  }

  private static JsonNode enableHistory(Api api, int device) {
    return api.post("/api/v1/discovery/devices/ha:d" + device + "/history", "").is(200).content();
  }

  @Test
  @Tag("faults")
  void each_device_has_one_measurement_through_a_restart_a_new_value_and_a_new_name(
      @TempDir Path data) {
    try (var relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Api api = Api.ready(relais)) {
      MqttSocket gateway = relais.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT);
      IntStream.range(0, DEVICES).forEach(i -> announce(gateway, i, "z/" + i, "air", "lux"));
      soon(
          () ->
              assertThat(api.get("/api/v1/discovery/devices?limit=1000").get("items"))
                  .hasSize(DEVICES));
      IntStream.range(0, DEVICES)
          .forEach(
              i ->
                  assertThat(enableHistory(api, i).findValuesAsString("measurement"))
                      .containsExactly("d" + i, "d" + i));
      var rule = (ObjectNode) api.get("/api/v1/rules?name=d1").content().at("/items/0/definition");
      rule.putArray("alarms").addObject().put("name", "warm").put("field", "air").put("above", 30);
      api.put("/api/v1/rules/d1", rule.toString()).is(204);

      for (String value : List.of("air", "other", "lux")) {
        IntStream.range(0, DEVICES)
            .forEach(
                i ->
                    gateway.publish(
                        "z/%d/%2$s/0/%2$s".formatted(i, value), json("{'value': " + i + "}"), 1));
        soon(
            () ->
                assertThat(api.get("/api/v1/sinks").content().at("/items/0/backlog").asInt())
                    .isZero());
      }
      assertThat(settled(api, "d1").get("received").asInt()).isEqualTo(2);
    }

    try (var relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Api api = Api.ready(relais, Api.PASSWORD)) {
      assertThat(sql(api, "SELECT sum(air), sum(lux) FROM d109")).isEqualTo("[[109.0,109.0]]");
      MqttSocket gateway = relais.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT);
      for (String base : List.of("z/1", "z/hall")) {
        announce(gateway, 1, base, "air", "lux", "uv");
        soon(
            () ->
                assertThat(api.get("/api/v1/discovery/devices/ha:d1").body())
                    .contains(base + "/uv"));
        assertThat(enableHistory(api, 1).findValuesAsString("measurement"))
            .containsExactly("d1", "d1", "d1");
      }

      gateway.publish("z/hall/air/0/air", json("{'value': 35}"), 1);

      soon(() -> assertThat(alarms(api)).contains("value-out-of-range d1/warm"));
      api.delete("/api/v1/rules/d1").is(204);
      assertThat(api.get("/api/v1/rules?name=d1").get("items")).isEmpty();
    }
  }

  @Test
  void a_new_unit_moves_the_alarm_and_leaves_the_old_field_alone(@TempDir Path data) {
    try (var relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Api api = Api.ready(relais)) {
      MqttSocket device = relais.clients().connected(MQTT_5);
      String config =
          json(
              "{'dev': {'ids': 'd1', 'name': 'd1'}, 'name': 'air', 'stat_t': 'z',"
                  + " 'val_tpl': '{{value_json.air}}', 'unit_of_meas': '°C'}");
      device.publish("homeassistant/sensor/d1/config", config, 1);
      soon(() -> api.get("/api/v1/discovery/devices/ha:d1").is(200));
      enableHistory(api, 1);
      var rule = (ObjectNode) api.get("/api/v1/rules/d1").content();
      rule.put("otherFields", true);
      rule.putArray("alarms").addObject().put("name", "warm").put("field", "air").put("above", 30);
      api.put("/api/v1/rules/d1", rule.toString()).is(204);
      device.publish("z", json("{'air': 10}"), 1);
      soon(() -> assertThat(sql(api, "SELECT sum(air) FROM d1")).isEqualTo("[[10.0]]"));

      device.publish("homeassistant/sensor/d1/config", config.replace("°C", "°F"), 1);
      soon(
          () ->
              assertThat(api.get("/api/v1/rules/d1").content().at("/alarms/0/field").asString())
                  .isEqualTo("air_2"));
      device.publish("z", json("{'air': 50}"), 1);

      soon(
          () ->
              assertThat(sql(api, "SELECT sum(air), sum(air_2) FROM d1"))
                  .isEqualTo("[[10.0,50.0]]"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_readings_that_follow_a_new_unit_at_once_go_to_the_new_field(
      boolean isRetained, @TempDir Path data) {
    try (var relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Api api = Api.ready(relais)) {
      MqttSocket device = relais.clients().connected(MQTT_5);
      String topic = "homeassistant/sensor/d1/config";
      String config =
          json(
              "{'dev': {'ids': 'd1', 'name': 'd1'}, 'name': 'air', 'stat_t': 'z', 'unit_of_meas': '°C'}");
      device.publish(topic, config, 1, isRetained, Properties.NONE);
      soon(() -> api.get("/api/v1/discovery/devices/ha:d1").is(200));
      enableHistory(api, 1);
      device.publish("z", "10", 1);
      soon(() -> assertThat(sql(api, "SELECT sum(air) FROM d1")).isEqualTo("[[10.0]]"));

      device.publish(topic, config.replace("°C", "°F"), 0, isRetained, Properties.NONE);
      var count = new AtomicInteger();
      await()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(5))
          .atMost(ProcessCluster.TIMEOUT)
          .until(
              () -> {
                device.publish("z", "50", 1);
                count.incrementAndGet();
                return api.get("/api/v1/rules/d1").body().contains("air_2");
              });

      soon(
          () ->
              assertThat(sql(api, "SELECT sum(air), count(air_2), min(air_2) FROM d1"))
                  .isEqualTo("[[10.0," + count + ",50.0]]"));
    }
  }
}
