package io.relais.systemtests.clients;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests Node-RED, which reads only one Subscription Identifier per message, and discards a message
/// whose topic does not match a `$queue` filter.
@Tag("clients")
class NodeRedTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final List<String> INPUTS =
      List.of("clean-door", "clean-all", "kept-door", "kept-all");
  private static final String WORKER = "clean-worker";

  /// The JSON template for a Node-RED MQTT input, which forwards the messages that it receives to
  /// the topic `got/ID`.
  private static final String INPUT =
      """
      {"id": "ID", "z": "flow", "type": "mqtt in", "broker": "%s", "topic": "%s", "qos": "2",
       "datatype": "utf8", "wires": [["ID-out"]]},
      {"id": "ID-out", "z": "flow", "type": "mqtt out", "broker": "clean", "topic": "got/ID", "qos": "1"}
      """;

  private static final String FLOWS =
      """
      [{"id": "flow", "type": "tab"},
       {"id": "clean", "type": "mqtt-broker", "broker": "127.0.0.1", "port": PORT, "protocolVersion": "5",
        "cleansession": true},
       {"id": "kept", "type": "mqtt-broker", "broker": "127.0.0.1", "port": PORT, "protocolVersion": "5",
        "cleansession": false, "clientid": "house", "sessionExpiry": "600"},
       INPUTS]
      """;

  @RegisterExtension
  private final EmbeddedRelais relais =
      EmbeddedRelais.start("queues.workers.filter=jobs/#", "queues.workers.share=true");

  @TempDir Path home;

  @Test
  void a_worker_gets_the_waiting_job_and_overlapping_inputs_get_each_message_once()
      throws IOException {
    Api api = Api.ready(relais);
    Clients clients = relais.clients();
    MqttSocket watcher = clients.connected(MQTT_5).timeout(TIMEOUT).subscribe("got/#", 1);
    MqttSocket door = clients.connected(MQTT_5);
    door.publish("jobs/1", "job", 1);
    startNodeRed();
    assertThat(watcher.receive().topic()).isEqualTo("got/" + WORKER);
    await().atMost(TIMEOUT).until(() -> api.get("/api/v1/subscriptions").get("items").size() == 6);

    door.publish("home/door", "0", 0).publish("home/door", "1", 1).publish("home/door", "2", 2);
    assertEachInputGets(watcher, "0", "1", "2");

    String ban =
        api.post("/api/v1/bans", Api.json("{'kind': 'client', 'value': 'house'}"))
            .is(201)
            .text("id");
    await().until(() -> relais.administration().clients().nodeOf("house") == null);
    door.publish("home/door", "3", 1).publish("home/door", "4", 2);
    api.delete("/api/v1/bans/" + ban).is(204);
    assertEachInputGets(watcher, "3", "4");
  }

  private static void assertEachInputGets(MqttSocket watcher, String... payloads) {
    List<String> expected =
        INPUTS.stream()
            .flatMap(id -> Stream.of(payloads).map(payload -> "got/" + id + " " + payload))
            .toList();
    assertThat(Stream.generate(watcher::receive).limit(expected.size()))
        .extracting(message -> message.topic() + " " + MqttSocket.text(message))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  private void startNodeRed() throws IOException {
    String inputs =
        INPUTS.stream()
                .map(
                    id ->
                        INPUT
                            .replace("ID", id)
                            .formatted(
                                id.substring(0, id.indexOf('-')),
                                id.endsWith("all") ? "home/#" : "home/door"))
                .collect(Collectors.joining(",", "", ","))
            + INPUT.replace("ID", WORKER).formatted("clean", "$share/workers/jobs/#");
    Files.writeString(
        home.resolve("flows.json"),
        FLOWS.replace("PORT", "" + relais.tcp().getPort()).replace("INPUTS", inputs));
    Files.writeString(
        home.resolve("settings.js"),
        """
        module.exports = {flowFile: "flows.json", httpAdminRoot: false, httpNodeRoot: false,
          mqttReconnectTime: 200, telemetry: {enabled: false}, nodesIncludes: ["10-mqtt.js"]};
        """);
    NodePackage installed = NodePackage.install("node-red");
    List<String> command =
        List.of(
            installed.interpreter().toString(),
            "node_modules/node-red/red.js",
            "-u",
            home.toString());
    relais
        .closing(
            ServerProcess.start(
                "Node-RED", command, installed.home(), line -> line.contains("Started flows")))
        .awaitReady();
  }
}
