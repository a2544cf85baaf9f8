package io.relais.systemtests.connectors;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.connectors.Flows.awaitConnected;
import static io.relais.systemtests.connectors.Flows.drain;
import static io.relais.systemtests.connectors.Flows.keys;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RealServer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Sends numbers to a server through a sink, and reads them back through a source. Both the server
/// and Relais are killed during the transfer.
final class RoundTrip {
  private static final int PART = 3_000;

  private RoundTrip() {}

  /// @param keys the settings that the sink and the source have in common
  static void assertThatNothingIsLost(ProcessCluster nodes, RealServer server, String keys) {
    String[] settings =
        keys(
            """
      telemetry.rules.r. filter=out to.0=s
      telemetry.sinks.s. url=%1$s %2$s format=payload batch-time=0s batch-points=100
      telemetry.sources.s. url=%1$s %2$s to=back/{mqtt-topic}
      """,
            server.url(), keys);
    nodes.startAlone("n", Map.of(), settings);
    awaitConnected(nodes.api("n"), "sources", "s", true);
    nodes.connect("n", "audit", Connecting::persistent).subscribe("back/out", 1).disconnect();
    MqttSocket watcher =
        nodes.connect("n", "watcher", options -> options).timeout(TIMEOUT).subscribe("back/out", 0);
    MqttSocket sender = nodes.connect("n", "sender", options -> options).timeout(TIMEOUT);

    var load =
        CompletableFuture.runAsync(
            () -> Flows.publish(sender, "out", 1, 0, PART), Thread.ofPlatform()::start);
    watcher.receive();
    server.kill();
    load.join();
    Flows.publish(sender, "out", 1, PART, 2 * PART);
    server.startAgain();
    var _ = Stream.generate(() -> text(watcher.receive())).anyMatch(String.valueOf(PART)::equals);
    nodes.kill("n");
    nodes.startAlone("n", Map.of(), settings);
    nodes.connect("n", "sender", options -> options).publish("out", Flows.END, 1);

    List<Integer> arrived =
        drain(nodes.connect("n", "audit", options -> options.persistent().resuming()));
    assertThat(arrived.stream().distinct().toList()).isEqualTo(Flows.numbers(2 * PART));
    System.out.printf(
        "%s: %d messages, %d duplicates%n", keys, 2 * PART, arrived.size() - 2 * PART);
  }
}
