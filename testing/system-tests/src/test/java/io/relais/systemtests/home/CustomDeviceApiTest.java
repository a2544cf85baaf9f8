package io.relais.systemtests.home;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Tests custom devices through the API, for a client in a tenant.
class CustomDeviceApiTest {
  private static final String DEVICE = "/api/v1/discovery/devices/custom:kitchen";
  private static final String DEFINITION = "/api/v1/discovery/custom/kitchen";

  @RegisterExtension
  private final EmbeddedRelais relais =
      EmbeddedRelais.start("tenants.acme.listeners=tcp://127.0.0.1:0");

  private final Api api = Api.ready(relais);

  @Test
  void a_device_is_proposed_from_a_topic_declared_and_protected_from_scoped_keys() {
    relais.clients().connected(MQTT_5).publish("kitchen/temperature", "21.5", 1);
    soon(
        () ->
            assertThat(api.get("/api/v1/discovery/topics").body())
                .contains("acme/kitchen/temperature"));
    String definition =
        api.post("/api/v1/discovery/proposal", json("{'topic': 'acme/kitchen/temperature'}"))
            .is(200)
            .get("definition")
            .toString();

    assertThat(api.put(DEFINITION + "?create=true", definition).is(200).body())
        .contains("\"value\":21.5", "°C");

    api.put(DEFINITION + "?create=true", definition).is(409);
    assertThat(api.get("/api/v1/discovery/topics").get("items")).isEmpty();
    String key =
        api.post(
                "/api/v1/keys",
                json(
                    "{'name': 's', 'role': 'administrator', 'scopes': ['discovery:read', 'discovery:write']}"))
            .text("key");
    Api scoped = relais.closing(api.as(key));
    scoped.put(DEFINITION, definition).is(403);
    scoped.send("PATCH", DEVICE, json("{'name': 'Lamp'}")).is(403);
    scoped.delete(DEVICE).is(403);
    scoped.get("/api/v1/discovery/topics").is(403);
    scoped.post("/api/v1/discovery/proposal", json("{'topic': 'a'}")).is(403);
    assertThat(scoped.delete("/api/v1/discovery/devices?strangers=*").is(200).body()).contains("0");

    String declared = "{\"devices\": " + api.get("/api/v1/declaration").get("devices") + "}";
    assertThat(declared).contains("device-class");
    api.delete(DEVICE).is(204);
    api.get(DEVICE).is(404);
    api.put("/api/v1/declaration", declared).is(200);
    soon(() -> assertThat(api.get(DEVICE).body()).contains("\"value\":21.5"));
    api.put("/api/v1/declaration", json("{'devices': {}}")).is(200);
    soon(() -> assertThat(api.get("/api/v1/discovery/devices").get("items")).isEmpty());
  }

  @Test
  void a_device_that_is_added_again_shows_the_value_sent_meanwhile() {
    String definition =
        json(
            "{'name': 'K', 'entities': [{'id': 't', 'kind': 'value', 'name': 'T', 'topic': 'acme/t'}]}");
    var sensor = relais.clients().connected(MQTT_5).publish("t", "1", 1);
    assertThat(api.put(DEFINITION, definition).body()).contains("\"value\":1");
    api.delete(DEVICE).is(204);
    api.put("/api/v1/discovery/custom/other", definition.replace("acme/t", "other")).is(200);

    sensor.publish("t", "2", 1);

    assertThat(api.put(DEFINITION, definition).body()).contains("\"value\":2");
  }

  @Test
  void an_edit_records_only_new_values_and_with_their_original_time() {
    String value =
        "{'id': '%1$s', 'kind': 'value', 'name': '%1$s', 'topic': 'acme/k', 'template': '{{ value_json.%1$s }}'}";
    String device = "{'name': 'K', 'entities': [%s]}";
    api.put(DEFINITION, json(device.formatted(value.formatted("t")))).is(200);
    api.post(DEVICE + "/history", "").is(200);
    var rule = (ObjectNode) api.get("/api/v1/rules?name=k").content().at("/items/0/definition");
    rule.putArray("alarms").addObject().put("name", "dead").put("silenceSeconds", 2);
    api.put("/api/v1/rules/k", rule.toString()).is(204);
    relais.clients().connected(MQTT_5).publish("k", json("{'t': 21, 'h': 40}"), 1);
    soon(() -> assertThat(api.get("/api/v1/alarms").body()).contains("value-missing"));
    JsonNode alarm = api.get("/api/v1/alarms").content().findParent("subject");

    String both = value.formatted("t") + "," + value.formatted("h");
    api.put(DEFINITION, json(device.formatted(both))).is(200);
    api.post(DEVICE + "/history", "").is(200);

    soon(() -> assertThat(sql(api, "SELECT count(t), count(h) FROM k")).isEqualTo("[[1,1]]"));
    assertThat(sql(api, "SELECT max(time) - min(time) < INTERVAL 1 SECOND FROM k"))
        .isEqualTo("[[true]]");
    assertThat(api.get("/api/v1/alarms").content().findValues("id")).contains(alarm.get("id"));
  }

  @Test
  void a_removed_value_leaves_the_boards_without_a_warning() {
    String humidity = "{'id': 'h', 'kind': 'value', 'name': 'H', 'topic': 'h', 'unit': '%'}";
    String device = "{'name': 'K', 'entities': [%s]}";
    api.put(DEFINITION, json(device.formatted(humidity + ", " + humidity.replace("'h'", "'t'"))))
        .is(200);
    api.post(DEVICE + "/history", "").is(200);
    String tile =
        "{'kind': 'value', 'title': 'K', 'measurement': 'k', 'field': '%s', 'device': 'custom:kitchen', 'entity': '%1$s'}";
    api.put(
            "/api/v1/boards/home",
            json("{'tiles': [" + tile.formatted("h") + "," + tile.formatted("t") + "]}"))
        .is(204);

    assertThat(api.put(DEFINITION, json(device.formatted(humidity))).body())
        .doesNotContain("problem");

    assertThat(api.get("/api/v1/boards").body())
        .contains(json("'entity':'h'"))
        .doesNotContain(json("'entity':'t'"));
    assertThat(
            api.put(
                    DEFINITION,
                    json(
                        device.formatted(
                            humidity
                                + ", "
                                + humidity
                                    .replace("'id': 'h'", "'id': 't'")
                                    .replace("'topic': 'h'", "'topic': 'x'"))))
                .body())
        .contains("Record the device's history again");
  }

  @Test
  void a_topic_that_has_only_a_retained_message_is_offered() {
    api.post("/api/v1/publish", json("{'topic': 'Shed/door', 'payload': 'open', 'retain': true}"))
        .is(200);

    assertThat(api.get("/api/v1/discovery/topics?filter=shed").body())
        .contains("Shed/door", "open");
    assertThat(api.get("/api/v1/discovery/topics?filter=barn").get("items")).isEmpty();
  }

  @Test
  void a_declaration_takes_effect_at_once_and_a_removal_ends_the_confirmation() {
    String declared =
        json(
            "{'devices': {'kitchen': {'name': 'K', 'entities': [{'id': 'b', 'kind': 'button', 'name': 'B', 'command-topic': 'b'}]}}}");
    api.put("/api/v1/declaration", declared).is(200);
    String fingerprint =
        api.get(DEVICE).is(200).get("entities").at("/0/control/fingerprint").asString();
    String press = json("{'entity': 'b', 'action': 'press', 'confirm': '" + fingerprint + "'}");
    assertThat(api.post(DEVICE + "/commands", press).status()).isLessThan(300);

    api.put("/api/v1/declaration", json("{'devices': {}}")).is(200);
    api.post(DEVICE + "/commands", press).is(404);
    api.put("/api/v1/declaration", declared).is(200);

    api.post(DEVICE + "/commands", json("{'entity': 'b', 'action': 'press'}")).is(409);
  }
}
