package io.relais.systemtests.cluster;

import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.ProtocolVersion;
import io.relais.testkit.Commands;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests two clusters that are behind one load balancer and connected by a bridge, using the
/// configuration from "Running several clusters" in docs/internals/scale.md.
@Tag("cluster")
class TwoClustersTest {
  @TempDir Path folder;
  private final InetSocketAddress front =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), ServerProcess.freePort());

  @Test
  @Tag("release")
  void one_balancer_routes_devices_to_their_cluster_and_commands_cross_the_bridge()
      throws IOException {
    try (var first = new LoopbackCluster(folder.resolve("1"));
        var second = new LoopbackCluster(folder.resolve("2"), bridgeTo(first));
        var _ = balancer(first, second)) {
      soon(
          () ->
              assertThat(first.api("n1").get("/api/v1/subscriptions").body())
                  .contains("device/2/#", "all/#"));
      for (String home : List.of("1", "2")) {
        connect(home + "-pump")
            .subscribe("device/" + home + "/pump", 2)
            .subscribe("all/#", 1)
            .close();
      }
      second.api("n1").get("/api/v1/clients/2-pump").is(200);
      first.api("n1").get("/api/v1/clients/2-pump").is(404);
      // n1 created the cluster and therefore runs the bridge, so another node must now take the
      // bridge over
      second.stop("n1");

      try (MqttSocket backEnd = connect("back-end")) {
        backEnd.publish("device/1/pump", "for 1", 2);
        backEnd.publish("device/2/pump", "for 2", 2);
        backEnd.publish("all/firmware", "for all", 1);
      }

      for (String home : List.of("1", "2")) {
        try (MqttSocket pump = connect(home + "-pump")) {
          assertThat(List.of(MqttSocket.text(pump.receive()), MqttSocket.text(pump.receive())))
              .containsExactlyInAnyOrder("for " + home, "for all");
        }
      }
    }
  }

  private MqttSocket connect(String clientId) {
    return ProcessCluster.connect(() -> open(clientId), clientId, Connecting::persistent);
  }

  private MqttSocket open(String name) {
    return await()
        .ignoreExceptionsInstanceOf(ConnectException.class)
        .until(
            () ->
                new MqttSocket(name, Link.tcp(front), ProtocolVersion.MQTT_5)
                    .timeout(Duration.ofMinutes(1)),
            Objects::nonNull);
  }

  private static String[] bridgeTo(LoopbackCluster hub) {
    return Stream.of(
            "url=mqtt://127.0.0.1:" + hub.node("n2").tcp().getPort(),
            "max-inflight=1024",
            "topics.0.filter=device/2/#",
            "topics.0.direction=in",
            "topics.1.filter=all/#",
            "topics.1.direction=in")
        .map(key -> "bridges.hub." + key)
        .toArray(String[]::new);
  }

  private ServerProcess balancer(LoopbackCluster first, LoopbackCluster second) throws IOException {
    String text =
        Files.readString(Commands.inRepository("docs/internals/scale.md"))
            .split("```haproxy", 2)[1]
            .split("```", 2)[0]
            .replace("bind :1883", "bind 127.0.0.1:" + front.getPort());
    for (int i = 1; i <= 3; i++) {
      text =
          text.replace("10.0.1." + i + ":1883", "127.0.0.1:" + first.node("n" + i).tcp().getPort())
              .replace(
                  "10.0.2." + i + ":1883", "127.0.0.1:" + second.node("n" + i).tcp().getPort());
    }
    Files.writeString(folder.resolve("haproxy.cfg"), text);
    return ServerProcess.start(
        "haproxy",
        List.of("/usr/sbin/haproxy", "-db", "-n", "100", "-f", "haproxy.cfg"),
        folder,
        _ -> true);
  }
}
