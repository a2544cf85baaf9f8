package io.relais.systemtests.home;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;

import io.relais.api.Json;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// Simulates Zigbee2MQTT. `zigbee2mqtt.jsonl` contains the messages that the Home Assistant
/// extension of the npm package zigbee2mqtt 2.14.1 published for five device models.
public final class Zigbee {
  public static final String FREEZER = "ha:zigbee2mqtt_0x0000000000000d52";

  private Zigbee() {}

  /// Publishes the device states before their configs, as the real Zigbee2MQTT does.
  public static MqttSocket start(EmbeddedRelais relais) throws IOException {
    MqttSocket gateway = relais.clients().open(MQTT_5).timeout(ProcessCluster.TIMEOUT);
    gateway.connect("mqttjs_8f3a1c2e");
    gateway.publishRetained("zigbee2mqtt/bridge/state", json("{'state': 'online'}"), 1);
    Map.of(
            "Freezer",
            "{'battery': 87, 'humidity': 41.5, 'linkquality': 120, 'temperature': -18}",
            "Front door",
            "{'contact': false, 'battery': 100}",
            "Kitchen/Kettle",
            "{'state': 'ON', 'power': 1840, 'energy': 12.5}",
            "Hall lamp",
            "{'state': 'OFF'}",
            "Radiator",
            "{'local_temperature': 19.5, 'system_mode': 'heat'}")
        .forEach(
            (name, state) -> {
              gateway.publishRetained(
                  "zigbee2mqtt/" + name + "/availability", json("{'state': 'online'}"), 1);
              gateway.publish("zigbee2mqtt/" + name, json(state), 1);
            });
    for (String line : Files.readAllLines(Path.of("src/test/resources/zigbee2mqtt.jsonl"))) {
      JsonNode message = Json.MAPPER.readTree(line);
      gateway.publishRetained(
          message.get("topic").asString(), message.get("payload").toString(), 1);
    }
    return gateway;
  }
}
