package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class CustomDeviceClusterTest {
  @TempDir Path data;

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
