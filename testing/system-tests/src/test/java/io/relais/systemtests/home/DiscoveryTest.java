package io.relais.systemtests.home;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.telemetry.Asking;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class DiscoveryTest {
  private static final String DEVICES = "/api/v1/discovery/devices";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private Api api = Api.ready(relais);

  private void restart(String... settings) {
    relais.restart(settings);
    api = Api.ready(relais);
  }

  private void shows(String query, String... devices) {
    soon(
        () ->
            assertThat(api.get(DEVICES + query).is(200).get("items"))
                .map(DiscoveryTest::summary)
                .containsExactly(devices));
  }

  private static String summary(JsonNode device) {
    return device.get("name").asString()
        + " "
        + device.get("availability").asString()
        + device
            .get("entities")
            .valueStream()
            .filter(entity -> entity.hasNonNull("value") && !entity.get("minor").asBoolean())
            .map(
                entity ->
                    ", "
                        + entity.get("name").asString()
                        + " "
                        + entity.get("value").asString()
                        + entity.get("unit").asString(""))
            .collect(Collectors.joining());
  }

  /// @param lines one message per line, as a topic and a payload separated by a space
  private MqttSocket retain(String lines) {
    MqttSocket client = relais.clients().connected(MQTT_5);
    lines
        .lines()
        .map(line -> line.split(" ", 2))
        .forEach(parts -> client.publishRetained(parts[0], parts[1], 1));
    return client;
  }

  @Test
  void zigbee_devices_have_names_and_those_silent_since_a_restart_are_marked(@TempDir Path data)
      throws IOException {
    restart("store=disk", "data=" + data);
    Zigbee.start(relais)
        .publishRetained("zigbee2mqtt/Hall lamp/availability", json("{'state': 'offline'}"), 1);
    shows(
        "",
        "Freezer online, Temperature -18.0°C, Humidity 41.5%",
        "Front door online, Door true",
        "Hall lamp offline, Light false",
        "Kitchen/Kettle online, Switch true, Power 1840.0W, Energy 12.5kWh",
        "Radiator online, Temperature 19.5°C, Mode heat");
    Api.Answer before = api.get(DEVICES + "/" + Zigbee.FREEZER).is(200);
    assertThat(before.text("clientId")).isEqualTo("mqttjs_8f3a1c2e");

    restart("store=disk", "data=" + data);
    relais
        .clients()
        .connected(MQTT_5)
        .publish("zigbee2mqtt/Front door", json("{'contact': true}"), 1);

    shows(
        "?filter=sensor",
        "Freezer offline, Temperature -18.0°C, Humidity 41.5%",
        "Front door online, Door false");
    Api.Answer after = api.get(DEVICES + "/" + Zigbee.FREEZER);
    assertThat(after.text("lastSeen")).isEqualTo(before.text("lastSeen"));
    assertThat(after.get("silentSinceStart").asBoolean()).isTrue();
    api =
        relais.closing(
            api.as(api.post("/api/v1/keys", json("{'name': 'k', 'role': 'viewer'}")).text("key")));
    shows("?filter=freezer", "Freezer offline");
  }

  @Test
  void all_discovery_conventions_are_read_and_one_request_starts_recording_history() {
    retain(
            """
        homeassistant/device/garage/config {"~": "g", "dev": {"ids": "g", "name": "Garage"}, "avty_t": "~/lwt", "cmps": {"a": {"p": "sensor", "name": "Tank", "stat_t": "~/a/state", "unit_of_meas": "m", "val_tpl": "{{ (value_json['mm'][0] | float(0)) / 1000 }}"}, "b": {"p": "binary_sensor", "dev_cla": "door", "stat_t": "~/b/state", "pl_on": "up", "pl_off": "down"}, "gone": {"p": "sensor"}}}
        g/lwt online
        g/a/state {"mm": [1250]}
        tasmota/discovery/AABBCCDDEEFF/config {"dn": "Washer", "t": "washer", "ft": "%prefix%/%topic%/", "tp": ["cmnd", "stat", "tele"], "rl": [1, 0]}
        tasmota/discovery/AABBCCDDEEFF/sensors {"sn": {"Time": "2026-03-01T12:00:00", "ENERGY": {"Power": 45}}}
        tele/washer/LWT Online
        tele/washer/STATE {"POWER": "ON"}
        homie/boiler/$homie 4.0
        homie/boiler/$name Boiler
        homie/boiler/$state lost
        homie/boiler/$nodes water
        homie/boiler/water/$properties temperature
        homie/boiler/water/temperature/$unit °C
        homie/boiler/water/temperature 61.5
        homie/5/pump/$description {"name": "Pump", "nodes": {"m": {"properties": {"on": {"datatype": "boolean"}}}}}
        homie/5/pump/$state ready
        homie/5/pump/m/on true
        """)
        .publish("g/b/state", "up", 1);
    shows(
        "",
        "Boiler offline, temperature 61.5°C",
        "Garage online, Door true, Tank 1.25m",
        "Pump online, on true",
        "Washer online, Switch true, Power 45.0W");

    api.send("POST", DEVICES + "/ha:g/history", null).is(200);
    api.send("POST", DEVICES + "/ha:g/history", null).is(200);
    api.delete(DEVICES + "/homie:boiler").is(204);

    assertThat(api.get("/api/v1/rules").content().findValuesAsString("filter"))
        .containsExactly("g/{field...}");
    soon(
        () ->
            assertThat(Asking.sql(api, "SELECT max(tank), max(door) FROM garage"))
                .isEqualTo("[[1.25,1.0]]"));
    assertThat(api.get("/api/v1/retained?filter=homie/boiler/%23").get("items")).isEmpty();
    JsonNode relay =
        api.send("POST", DEVICES + "/tasmota:AABBCCDDEEFF/history", null)
            .is(200)
            .content()
            .at("/entities/0/history");
    retain("stat/washer/POWER OFF");
    soon(
        () ->
            assertThat(
                    Asking.sql(
                        api,
                        "SELECT switch FROM "
                            + relay.get("measurement")
                            + " WHERE switch IS NOT NULL ORDER BY time"))
                .isEqualTo("[[1.0],[0.0]]"));
  }

  @Test
  void tiles_and_alarms_follow_a_value_to_the_field_of_its_new_unit() {
    String config =
        json(
            "homeassistant/sensor/p/config {'dev': {'ids': 'p', 'name': 'Porch'}, 'name': 'T', 'stat_t': 'p/t', 'unit_of_meas': '?'}");
    MqttSocket sensor = retain(config.replace("?", "°C"));
    shows("", "Porch unknown");
    api.post(DEVICES + "/ha:p/history", "").is(200);
    var rule = (ObjectNode) api.get("/api/v1/rules/porch").is(200).content();
    rule.putArray("alarms").addObject().put("name", "warm").put("field", "t").put("above", 30);
    api.put("/api/v1/rules/porch", rule.toString()).is(204);
    String entity = api.get(DEVICES + "/ha:p").content().at("/entities/0/id").asString();
    api.put(
            "/api/v1/boards/b",
            json(
                "{'tiles': [{'kind': 'value', 'title': 'T', 'measurement': 'porch', 'field': 't', 'device': 'ha:p', 'entity': '%s'}]}"
                    .formatted(entity)))
        .is(204);

    retain(config.replace("?", "°F"));
    soon(
        () ->
            assertThat(api.get("/api/v1/rules/porch").content().at("/alarms/0/field").asString())
                .isEqualTo("t_2"));
    sensor.publish("p/t", "77.7", 1);

    soon(
        () ->
            assertThat(api.get("/api/v1/boards/b").body())
                .contains("77.7", "°F")
                .doesNotContain("stale"));
    assertThat(api.get("/api/v1/history/latest").content().findValuesAsString("field"))
        .containsExactly("t_2");
  }

  @Test
  void ghosts_and_invalid_configs_are_listed_and_removed() {
    restart("admin.ghost-after=1s");
    retain(
            """
        homeassistant/sensor/old/config {"name": "Old", "stat_t": "old"}
        homeassistant/switch/idle/config {"name": "Idle", "stat_t": "idle", "avty_t": "idle/lwt"}
        idle/lwt online
        homeassistant/sensor/cut/config {"name": "Cu
        homeassistant/sensor/wide/config {"stat_t": "a/#/b"}
        """)
        .disconnect();
    retain("idle ON");
    shows("?ghosts=true", "Old unknown");
    String problems = "/api/v1/discovery/problems";
    soon(
        () ->
            assertThat(api.get(problems).body())
                .contains("Invalid JSON at line 1", "is not a valid topic"));

    api.delete(DEVICES + "/ha:homeassistant%2Fsensor%2Fold%2Fconfig").is(204);
    api.delete(problems + "?topic=homeassistant/sensor/cut/config").is(204);
    api.delete(problems + "?topic=homeassistant/switch/idle/config").is(404);

    shows("", "Idle online, Idle true");
    assertThat(
            api.get("/api/v1/retained?filter=homeassistant/%23")
                .content()
                .findValuesAsString("topic"))
        .containsExactly("homeassistant/sensor/wide/config", "homeassistant/switch/idle/config");
  }

  @Test
  void recording_all_devices_continues_beyond_the_first_50() {
    retain(
        IntStream.range(0, 51)
            .mapToObj(
                i -> json("homeassistant/sensor/d" + i + "/config {'stat_t': 'h/" + i + "'}\n"))
            .collect(Collectors.joining()));
    soon(() -> assertThat(api.get(DEVICES).get("items")).hasSize(51));

    api.put("/api/v1/discovery/history", json("{'filters': ['h/#']}")).is(204);

    soon(() -> assertThat(api.get("/api/v1/rules").get("items")).hasSize(51));
  }

  @Test
  void devices_beyond_the_limit_are_omitted_and_this_is_reported() {
    retain(
        IntStream.range(0, 5_001)
            .mapToObj(i -> "homie/d" + i + "/$homie 4.0\n")
            .collect(Collectors.joining()));

    soon(
        () ->
            assertThat(api.get("/api/v1/discovery/problems").get("limitReached").asBoolean())
                .isTrue());
  }

  @Test
  void a_renamed_device_is_marked_and_takes_its_history_along() {
    String config =
        json(
            "homeassistant/sensor/a/config {'name': 'T', 'stat_t': 'NAME', 'dev': {'ids': 'a', 'name': 'NAME'}}\nNAME ");
    retain(config.replace("NAME", "Air") + 21);
    shows("", "Air online, T 21.0");
    api.send("POST", DEVICES + "/ha:a/history", null).is(200);
    soon(() -> assertThat(Asking.sql(api, "SELECT t FROM air")).isEqualTo("[[21.0]]"));

    retain(config.replace("NAME", "Office") + 60);

    shows("", "Office online, T 60.0");
    assertThat(api.get(DEVICES + "/ha:a").get("detached").asBoolean()).isTrue();
    assertThat(api.send("POST", DEVICES + "/ha:a/history", null).get("detached").asBoolean())
        .isFalse();
    soon(
        () ->
            assertThat(Asking.sql(api, "SELECT t FROM air ORDER BY time"))
                .isEqualTo("[[21.0],[60.0]]"));
  }

  @Test
  void a_state_topic_can_have_wildcards_and_duplicate_names_are_disambiguated() {
    retain(
        """
        homeassistant/device/b/config {"dev": {"ids": "b", "name": "Probe"}, "stat_t": "+/ble/b", "cmps": {"a": {"p": "sensor", "dev_cla": "power", "val_tpl": "{{value_json.power_a}}"}, "b": {"p": "sensor", "dev_cla": "power", "val_tpl": "{{value_json.power_b}}"}, "c": {"p": "sensor", "stat_t": "#"}}}
        hall/ble/b {"power_a": 1, "power_b": 2}
        """);

    shows("", "Probe online, Power a 1.0, Power b 2.0");
  }
}
