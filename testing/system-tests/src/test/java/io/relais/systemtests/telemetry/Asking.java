package io.relais.systemtests.telemetry;

import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;

/// Helpers that the telemetry tests use to query the REST API.
public final class Asking {
  private Asking() {}

  public static void soon(ThrowingRunnable assertion) {
    await().pollInSameThread().atMost(ProcessCluster.TIMEOUT).untilAsserted(assertion);
  }

  /// Runs an SQL query on the node's history, and returns the rows as JSON with single quotation
  /// marks.
  public static String sql(Api api, String sql) {
    return api.post("/api/v1/history/sql", Json.MAPPER.writeValueAsString(Map.of("sql", sql)))
        .is(200)
        .get("rows")
        .toString()
        .replace('"', '\'');
  }

  /// Returns the name and subject of each active alarm.
  public static List<String> alarms(Api api) {
    return api.get("/api/v1/alarms")
        .is(200)
        .get("items")
        .valueStream()
        .filter(alarm -> alarm.get("clearedAt").isNull())
        .map(alarm -> alarm.get("name").asString() + " " + alarm.get("subject").asString(""))
        .toList();
  }

  /// Creates or replaces a data rule.
  ///
  /// @param definition the rule as JSON with single quotation marks
  static void rule(Api api, String name, String definition) {
    api.put("/api/v1/rules/" + name, Api.json(definition)).is(204);
  }

  /// Waits until the data rule has passed all acknowledged messages to its destinations, and
  /// returns the rule's status from the REST API.
  static JsonNode settled(Api api, String rule) {
    return await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(ProcessCluster.TIMEOUT)
        .until(
            () ->
                api.get("/api/v1/rules")
                    .get("items")
                    .valueStream()
                    .filter(item -> item.get("name").asString().equals(rule))
                    .findFirst()
                    .orElseThrow(),
            state -> state.get("backlog").asLong() == 0);
  }

  static void publish(MqttSocket client, String topic, String base64, Properties properties) {
    client
        .send(
            new Packet.Publish(
                false, 1, false, topic, 1, properties, Base64.getDecoder().decode(base64)))
        .expectAck(PacketType.PUBACK, 1);
  }

  /// Receives the next `count` messages, and returns each as its topic and payload, with single
  /// instead of double quotation marks.
  static List<String> next(MqttSocket client, int count) {
    return Stream.generate(client::receive)
        .limit(count)
        .map(message -> message.topic() + " " + MqttSocket.text(message).replace('"', '\''))
        .toList();
  }
}
