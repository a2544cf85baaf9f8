package io.relais.systemtests.cluster;

import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.WarmProgram;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class RebalanceTest {
  @Test
  void a_drained_node_closes_its_port_and_gets_clients_back_without_wills_or_losses(
      @TempDir Path folder) {
    try (var cluster =
        new LoopbackCluster(
            folder,
            _ ->
                List.of(
                    "mqtt.maintenance-reason-codes=mqtt-5",
                    "listeners.0.only-when-ready=true",
                    "listeners.0.bind=127.0.0.1:" + ServerProcess.freePort()))) {
      cluster.start("n1", "n2", "n3");
      Api api = cluster.api("n1");
      InetSocketAddress emptyNodeAddress = cluster.node("n2").tcp();
      // n3 stays drained for the whole test
      soon(() -> api.put("/api/v1/nodes/n3/drain", "").is(204));
      soon(() -> api.put("/api/v1/nodes/n2/drain", "").is(204));
      assertThatThrownBy(
              () -> new Socket(emptyNodeAddress.getAddress(), emptyNodeAddress.getPort()).close())
          .isInstanceOf(ConnectException.class);
      Map<String, MqttSocket> devices = new TreeMap<>();
      for (int i = 0; i < 9; i++) {
        devices.put(
            "d" + i,
            cluster
                .connect(
                    "n1", "d" + i, options -> options.persistent().will("wills", "gone", 1, false))
                .subscribe("news", 1));
      }
      api.delete("/api/v1/nodes/n2/drain").is(204);
      await()
          .ignoreExceptionsInstanceOf(ConnectException.class)
          .untilAsserted(
              () -> new Socket(emptyNodeAddress.getAddress(), emptyNodeAddress.getPort()).close());
      MqttSocket watcher =
          cluster.connect("n2", "watcher", options -> options).subscribe("wills", 1);

      cluster.api("n2").post("/api/v1/cluster/rebalance?perSecond=3", "").is(200);

      // Rebalancing first moves three clients as a trial, and then the one remaining client.
      for (int moved : List.of(3, 1)) {
        soon(
            () ->
                assertThat(api.get("/api/v1/clients?connected=true").is(200).get("items"))
                    .hasSize(10 - moved));
        watcher.publish("news", "hello", 1);
        devices.replaceAll(
            (id, device) -> {
              Packet next = device.expect(Packet.class);
              if (next instanceof Packet.Publish news) {
                return device.sendPuback(news.packetId());
              }
              Packet.Disconnect end = (Packet.Disconnect) next;
              assertThat(end.reason()).isEqualTo(ReasonCode.USE_ANOTHER_SERVER);
              assertThat(end.properties().string(Property.SERVER_REFERENCE))
                  .isEqualTo("127.0.0.1:" + emptyNodeAddress.getPort());
              device.close();
              MqttSocket returned = cluster.connect("n2", id, Connecting::persistent);
              assertThat(returned.receive().topic()).isEqualTo("news");
              return returned;
            });
      }
      soon(
          () ->
              assertThat(api.get("/api/v1/cluster/rebalance").body())
                  .isEqualTo(json("{'running':false,'sent':4,'problem':null}")));
      api.post("/api/v1/publish", json("{'topic': 'wills', 'qos': 1, 'payload': 'none'}")).is(200);
      assertThat(watcher.receive().payload()).asString(UTF_8).isEqualTo("none");
      devices
          .values()
          // all devices are still connected, and none got a duplicate message
          .forEach(MqttSocket::expectSilence);
    }
  }

  @Test
  @Tag("release")
  void the_command_fails_if_the_first_three_moved_clients_do_not_reconnect(@TempDir Path folder)
      throws IOException {
    try (var cluster = new LoopbackCluster(folder);
        var commands = new WarmProgram(folder, Map.of("RELAIS_KEY", key(cluster)), null)) {
      for (int i = 0; i < 12; i++) {
        cluster.connect("n1", "d" + i, options -> options.keepAlive(0));
      }
      String url = "--url=http://127.0.0.1:" + cluster.node("n2").api().getPort();

      WarmProgram.Ended waited =
          commands.run(List.of("ctl", "cluster", "rebalance", "--wait", url), TIMEOUT);

      assertThat(waited.output()).contains("3 of 3 moved clients have not reconnected");
      assertThat(waited.code()).isEqualTo(1);
      assertThat(cluster.api("n1").get("/api/v1/clients?connected=true").get("items")).hasSize(9);
      assertThat(
              commands.run(List.of("ctl", "cluster", "rebalance", "--status", url), TIMEOUT).code())
          .isEqualTo(1);
    }
  }

  private static String key(LoopbackCluster cluster) {
    return Objects.requireNonNull(cluster.api("n2").token());
  }
}
