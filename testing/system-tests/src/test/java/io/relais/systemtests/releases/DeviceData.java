package io.relais.systemtests.releases;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;

/// The discovered devices in the test data that each release records ([Sample]), with an operator's
/// changes to them, such as a name and a room. Whether a device counts as available depends on the
/// age of the data, so the API's responses are not recorded for comparison.
final class DeviceData {
  static final String SETTINGS = "/discovery/settings";

  private static final String HEATER = "/api/v1/discovery/devices/ha:heater";
  private static final String SHED = "/api/v1/discovery/devices/ha:shed";

  private DeviceData() {}

  /// Announces the devices and makes the operator's changes. No message is retained, so after a
  /// restart the node knows the devices only from the data that discovery has stored.
  static void write(Api api, Clients clients) {
    api.put("/api/v1/discovery/ignored", json("{'patterns': ['Toyota-*']}")).is(204);
    api.put("/api/v1/discovery/history", json("{'filters': ['garden/#']}")).is(204);
    MqttSocket gateway = clients.connected(MQTT_5).timeout(TIMEOUT);
    announce(
        gateway,
        "heater",
        """
        'air': {'p': 'sensor', 'name': 'air', 'stat_t': 'heater/air', 'val_tpl': '{{ value_json.t / 10 }}'},
        'power': {'p': 'switch', 'name': 'power', 'stat_t': 'heater/power', 'cmd_t': 'heater/set'}
        """);
    announce(gateway, "shed", "'soil': {'p': 'sensor', 'name': 'soil', 'stat_t': 'garden/soil'}");
    eventually(
        () -> {
          gateway.publish("heater/air", json("{'t': 215}"), 1);
          assertThat(entity(api, HEATER, "air").path("value").asString()).isEqualTo("21.5");
        });
    api.send("PATCH", HEATER, json("{'name': 'Towel rail', 'room': 'Bath'}")).is(200);
    api.post(HEATER + "/history", "").is(200);
    String fingerprint = entity(api, HEATER, "power").at("/control/fingerprint").asString();
    switchOn(api, ", 'confirm': '" + fingerprint + "'");
    eventually(() -> assertThat(entity(api, SHED, "soil").hasNonNull("history")).isTrue());
    gateway.disconnect();
  }

  static void assertStillWork(Api api, Clients clients) {
    eventually(
        () -> assertThat(entity(api, HEATER, "air").path("value").asString()).isEqualTo("21.5"));
    Api.Answer heater = api.get(HEATER).is(200);
    assertThat(heater.text("name")).isEqualTo("Towel rail");
    assertThat(heater.text("room")).isEqualTo("Bath");
    eventually(() -> assertThat(entity(api, SHED, "soil").hasNonNull("history")).isTrue());

    // The API asks for a confirmation before it sends a command to a switch. The earlier release
    // stored that confirmation, so the command must now work without one.
    MqttSocket device = clients.connected(MQTT_5).timeout(TIMEOUT).subscribe("heater/set", 0);
    switchOn(api, "");
    assertThat(MqttSocket.text(device.receive())).isEqualTo("ON");

    // The device's data rule must still apply the announced value template, which divides by 10.
    JsonNode history = entity(api, HEATER, "air").path("history");
    String query =
        "/api/v1/history/query?aggregate=none&from=2000-01-01T00:00:00Z&to=2100-01-01T00:00:00Z"
            + "&measurement=%s&field=%s"
                .formatted(
                    history.path("measurement").asString(), history.path("field").asString());
    device.publish("heater/air", json("{'t': 1875}"), 1);
    eventually(() -> assertThat(api.get(query).is(200).body()).contains(",187.5"));
  }

  static void announce(MqttSocket gateway, String id, String components) {
    gateway.publish(
        "homeassistant/device/" + id + "/config",
        json("{'dev': {'ids': '%1$s', 'name': '%1$s'}, 'cmps': {%2$s}}".formatted(id, components)),
        1);
  }

  private static void switchOn(Api api, String moreFields) {
    String id = entity(api, HEATER, "power").path("id").asString();
    api.post(
            HEATER + "/commands",
            json("{'entity': '%s', 'action': 'on'%s}".formatted(id, moreFields)))
        .is(200);
  }

  private static JsonNode entity(Api api, String device, String name) {
    Api.Answer answer = api.get(device).is(200);
    return answer
        .get("entities")
        .valueStream()
        .filter(entity -> entity.path("name").asString().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no entity " + name + " in " + answer.body()));
  }

  static void eventually(ThrowingRunnable assertion) {
    await().pollInSameThread().pollDelay(Duration.ZERO).atMost(TIMEOUT).untilAsserted(assertion);
  }
}
