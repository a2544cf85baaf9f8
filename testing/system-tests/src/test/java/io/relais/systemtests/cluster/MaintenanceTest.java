package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what clients receive from a node that is sending its clients to other nodes (draining), or
/// that cannot reach a majority of the cluster.
@Tag("cluster")
class MaintenanceTest {
  private static final String SETTING = "mqtt.maintenance-reason-codes";

  @TempDir Path folder;

  @Test
  void a_new_cluster_closes_connections_without_a_packet_and_keeps_sessions_and_wills() {
    try (var cluster = new LoopbackCluster(folder)) {
      MqttSocket watcher =
          cluster.connect("n2", "watcher", options -> options).subscribe("wills", 1);
      MqttSocket device =
          cluster.connect(
              "n1", "device", options -> options.persistent().will("wills", "gone", 1, false));
      Api api = cluster.api("n1");

      soon(() -> api.put("/api/v1/nodes/n1/drain", "").is(204));

      device.expectClosed();
      assertThat(open(cluster, "n3", MQTT_5).connect("device", Connecting::persistent))
          .matches(Packet.Connack::sessionPresent);
      watcher.expectNothingFrom(cluster.connect("n3", "other", options -> options));
      sendConnect(cluster, "n1", MQTT_5).expectClosed();
      sendConnect(cluster, "n1", MQTT_3_1_1).expectClosed();
      assertThat(api.get("/api/v1/clients/late/timeline").body()).contains("this node is draining");

      cluster.stop("n1", "n3");

      MqttSocket older = sendConnect(cluster, "n2", MQTT_3_1_1);
      watcher.sendPublish("wills", "needs a majority", 2, 1);
      older.expectClosed();
      sendConnect(cluster, "n2", MQTT_5).expectClosed();
      // without a majority there is no PUBREC, and the node closes the connection after 30 seconds
      watcher.expectClosed(Duration.ofMinutes(1));
    }
  }

  @Test
  void no_server_reference_is_guessed_if_the_listener_decides_the_tenant() {
    try (var cluster =
        new LoopbackCluster(
            folder, SETTING + "=mqtt-5", "listeners.0.name=acme", "tenants.acme.listeners=acme")) {
      MqttSocket device = cluster.connect("n1", "device", options -> options);

      soon(() -> cluster.api("n1").put("/api/v1/nodes/n1/drain", "").is(204));

      Packet.Disconnect end = device.expect(Packet.Disconnect.class);
      assertThat(end.reason()).isEqualTo(ReasonCode.USE_ANOTHER_SERVER);
      assertThat(end.properties().string(Property.SERVER_REFERENCE)).isNull();
    }
  }

  @Test
  void the_setting_brings_back_the_reason_codes_for_mqtt_5_or_for_all_clients() {
    Map<String, String> values = Map.of("n1", "mqtt-5", "n2", "always", "n3", "never");
    try (var cluster =
        new LoopbackCluster(folder, node -> List.of(SETTING + "=" + values.get(node)))) {
      cluster.start(LoopbackCluster.ALL);
      Api api = cluster.api("n3");

      soon(() -> api.put("/api/v1/nodes/n1/drain", "").is(204));
      soon(() -> api.put("/api/v1/nodes/n2/drain", "").is(204));

      assertThat(sendConnect(cluster, "n1", MQTT_5).expect(Packet.Connack.class).reason())
          .isEqualTo(ReasonCode.USE_ANOTHER_SERVER);
      sendConnect(cluster, "n1", MQTT_3_1_1).expectClosed();
      assertThat(sendConnect(cluster, "n2", MQTT_3_1_1).expect(Packet.Connack.class).reason())
          .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
    }
  }

  private static MqttSocket sendConnect(
      LoopbackCluster cluster, String node, ProtocolVersion version) {
    return open(cluster, node, version).sendConnect("late", options -> options);
  }

  private static MqttSocket open(LoopbackCluster cluster, String node, ProtocolVersion version) {
    return cluster.node(node).clients().open(version).timeout(TIMEOUT);
  }
}
