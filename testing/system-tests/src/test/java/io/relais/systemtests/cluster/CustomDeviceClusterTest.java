package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.Commands;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class CustomDeviceClusterTest {
  @RegisterExtension final ProcessCluster nodes = new ProcessCluster();
  @TempDir Path data;

  @Test
  @Tag("release")
  void a_node_that_was_frozen_shows_the_values_that_it_has_missed() {
    nodes.create("n1", "n2", "n3");
    List<String> topics = List.of("plain", "retained", "stored");
    String entity = "{'id': '%1$s', 'kind': 'value', 'name': '%1$s', 'topic': '%1$s'}";
    String entities = topics.stream().map(entity::formatted).collect(Collectors.joining(","));
    nodes
        .api("n1")
        .put(
            "/api/v1/discovery/custom/cellar",
            json("{'name': 'C', 'entities': [" + entities + "]}"))
        .is(200);
    MqttSocket sensor = nodes.connect("n1", "sensor", options -> options);
    soon(
        () -> {
          report(sensor, "dry");
          assertThat(values("n3")).containsOnly("dry");
        });
    String pid = Long.toString(nodes.node("n3").pid());

    Commands.run("kill", "-STOP", pid);
    try {
      sensor.publish("plain", "damp", 0); // waits in the socket of n3
      soon(() -> assertThat(nodes.api("n1").get("/api/v1/alarms").body()).contains("node-gone"));
      report(sensor, "wet");
      soon(() -> assertThat(values("n2")).containsOnly("wet"));
    } finally {
      Commands.run("kill", "-CONT", pid);
    }

    for (String node : List.of("n3", "n2", "n1")) {
      soon(() -> assertThat(values(node)).as(node).containsExactly("wet", "wet", "wet"));
    }
  }

  private static void report(MqttSocket sensor, String value) {
    sensor.publish("plain", value, 0).publishRetained("retained", value, 0);
    sensor.publish("stored", value, 1);
  }

  private List<String> values(String node) {
    return nodes
        .api(node)
        .get("/api/v1/discovery/devices/custom:cellar")
        .content()
        .findValuesAsString("value");
  }

  @Test
  void each_node_shows_the_value_that_a_new_device_last_sent_to_another_node() {
    try (var cluster = new LoopbackCluster(data);
        var clients = new Clients(cluster.node("n3"))) {
      Api api = Api.ready(cluster.node("n1"));
      clients.connected(MQTT_5).publish("kitchen/temperature", "21.5", 1);
      soon(() -> assertThat(api.get("/api/v1/discovery/topics").body()).contains("21.5"));
      String definition =
          api.post("/api/v1/discovery/proposal", json("{'topic': 'kitchen/temperature'}"))
              .get("definition")
              .toString();

      assertThat(api.put("/api/v1/discovery/custom/kitchen", definition).is(200).body())
          .contains("\"value\":21.5");

      for (String node : List.of("n2", "n3")) {
        try (Api other = api.on(cluster.node(node))) {
          soon(
              () ->
                  assertThat(other.get("/api/v1/discovery/devices/custom:kitchen").body())
                      .contains("\"value\":21.5"));
        }
      }

      cluster.stop("n2");
      try (var sensor = clients.connected(MQTT_5)) {
        sensor.publish("kitchen/temperature", "22.5", 1);
      }
      cluster.start("n2");
      try (Api restarted = api.on(cluster.node("n2"))) {
        soon(
            () ->
                assertThat(restarted.get("/api/v1/discovery/devices/custom:kitchen").body())
                    .contains("\"value\":22.5"));
      }
    }
  }
}
