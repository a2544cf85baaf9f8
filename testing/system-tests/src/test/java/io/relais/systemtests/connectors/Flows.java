package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RealServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Shared helpers for the tests of bridges, sinks and sources.
final class Flows {
  static final String END = "end";

  private Flows() {}

  /// Expands a compact notation into settings for `--set`. A word that ends with a dot is the
  /// prefix for the words after it, and a lone dot resets the prefix.
  @SuppressWarnings("AnnotateFormatMethod")
  static String[] keys(String words, Object... values) {
    List<String> all = new ArrayList<>();
    String section = "";
    for (String word : words.formatted(values).strip().split("\\s+", -1)) {
      if (word.endsWith(".")) {
        section = word.equals(".") ? "" : word;
      } else {
        all.add(section + word);
      }
    }
    return all.toArray(String[]::new);
  }

  /// Returns the state that the API reports for the bridge, source or sink called `name`.
  ///
  /// @param list `bridges`, `sources` or `sinks`
  static JsonNode state(Api api, String list, String name) {
    return api.get("/api/v1/" + list)
        .is(200)
        .get("items")
        .valueStream()
        .filter(item -> item.get("name").asString().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + name));
  }

  static void awaitConnected(Api api, String list, String name, boolean connected) {
    soon(
        () -> assertThat(state(api, list, name).toString()).contains("\"connected\":" + connected));
  }

  static void change(Api api, String key, String json) {
    api.send(
            "PATCH",
            "/api/v1/configuration",
            Api.json("{'changes': {'%s': %s}}".formatted(key, json)))
        .is(200);
  }

  /// Publishes the numbers from `from` (inclusive) to `below` (exclusive) in batches of twenty, and
  /// waits for the acknowledgements.
  static void publish(MqttSocket client, String topic, int qos, int from, int below) {
    for (int first = from; first < below; first += 20) {
      int count = Math.min(20, below - first);
      for (int i = 0; i < count; i++) {
        client.sendPublish(topic, String.valueOf(first + i), qos, i + 1);
      }
      while (count > 0) {
        switch (client.expectPacket()) {
          case Packet.Pubrec ack when !ack.reason().isError() -> client.sendPubrel(ack.packetId());
          case Packet.Puback ack when !ack.reason().isError() -> count--;
          case Packet.Pubcomp _ -> count--;
          case Packet other -> throw new AssertionError(other);
        }
      }
    }
  }

  /// Returns the numbers that arrive before [#END]. The client must receive them at QoS 0 or 1.
  static List<Integer> drain(MqttSocket client) {
    client.timeout(TIMEOUT);
    return Stream.generate(() -> text(client.receive()))
        .takeWhile(payload -> !payload.equals(END))
        .map(Integer::valueOf)
        .toList();
  }

  static List<Integer> numbers(int below) {
    return IntStream.range(0, below).boxed().toList();
  }

  /// Checks that the sink verifies the CA and the host name. The server must listen on 127.0.0.1,
  /// which is in its certificate, and on 127.0.0.2, which is not.
  static void assertThatTlsChecks(String sink, String scheme, int port, Certificates files) {
    try (var relais =
        EmbeddedRelais.start(
            keys(
                """
      telemetry.sinks.good. %1$s url=%2$s://127.0.0.1:%3$s ca=%4$s
      telemetry.sinks.name. %1$s url=%2$s://127.0.0.2:%3$s ca=%4$s
      telemetry.sinks.authority. %1$s url=%2$s://127.0.0.1:%3$s
      """,
                sink, scheme, port, files.authority()))) {
      Api api = Api.ready(relais);
      assertThat(api.post("/api/v1/sinks/good/test", "").body()).contains(" has ");
      assertThat(api.post("/api/v1/sinks/name/test", "").body()).contains("No subject alternative");
      assertThat(api.post("/api/v1/sinks/authority/test", "").body())
          .contains("certification path");
    }
  }

  /// Checks that the sink reports an error when a write stalls. A proxy forwards the sink's login
  /// to the server, but stops reading when a large message arrives.
  static void assertThatAStalledWriteFails(String sink, RealServer server) throws IOException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        var proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        var relais =
            EmbeddedRelais.start(
                keys(
                    "limits.payload-bytes=12MiB telemetry.rules.r. filter=a to.0=s telemetry.sinks.s. %s url=%s format=payload batch-time=0s timeout=1s",
                    sink, server.url().replace(":" + server.port(), ":" + proxy.getLocalPort())))) {
      Api api = Api.ready(relais);
      relais.clients().connected(MQTT_5).timeout(TIMEOUT).publish("a", "x".repeat(10 << 20), 1);

      proxy.setSoTimeout((int) TIMEOUT.toMillis());
      try (Socket near = proxy.accept();
          var far = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
        var _ = threads.submit(() -> far.getInputStream().transferTo(near.getOutputStream()));
        byte[] bytes = new byte[4_096];
        for (int n; (n = near.getInputStream().read(bytes)) > 0 && n < 1_000; ) {
          far.getOutputStream().write(bytes, 0, n);
        }

        soon(
            () ->
                assertThat(state(api, "sinks", "s").toString())
                    .contains(proxy.getLocalPort() + ": "));
      }
    }
  }

  /// Checks that a node with a small heap skips oversized records when it imports from an external
  /// server, and continues. The server must hold `tooLarge` oversized records, followed by one
  /// normal record.
  static void assertThatASmallHeapSurvives(ProcessCluster nodes, String source, int tooLarge) {
    nodes.startAlone(
        "n",
        Map.of("_JAVA_OPTIONS", "-Xmx96m"),
        keys("telemetry.sources.s. %s to=a start=earliest", source));
    soon(
        () ->
            assertThat(state(nodes.api("n"), "sources", "s").toString())
                .contains("\"received\":1,", "\"rejected\":" + tooLarge + ","));
  }

  /// Publishes the numbers below 999 to `p/good`, and halfway through them one message that the
  /// sink refuses.
  ///
  /// @return the sink's recent failures
  static String refuseOneOfAThousand(String sink, String topic, String payload) {
    try (var relais =
        EmbeddedRelais.start(
            keys(
                "limits.payload-bytes=2MiB telemetry.rules.r. filter=p/{device} to.0=s telemetry.sinks.s. %s",
                sink))) {
      Api api = Api.ready(relais);
      publishAround(relais, topic, payload);
      awaitState(api, "sinks", "'written':999,'failed':1,'backlog':0");
      return api.get("/api/v1/sinks/s/failures").is(200).body();
    }
  }

  static void publishAround(EmbeddedRelais relais, String topic, String payload) {
    MqttSocket client = relais.clients().connected(MQTT_5).timeout(TIMEOUT);
    publish(client, "p/good", 1, 0, 500);
    client.publish(topic, payload, 1);
    publish(client, "p/good", 1, 500, 999);
  }

  /// Waits until the JSON state of the bridge, source or sink named `s` contains `part`.
  ///
  /// @param list `bridges`, `sources` or `sinks`
  static void awaitState(Api api, String list, String part) {
    soon(() -> assertThat(state(api, list, "s").toString()).contains(Api.json(part)));
  }

  /// Runs a node that imports messages through a source connector named `s`, until the JSON status
  /// that the API reports for the connector contains `part`.
  static void runSource(Path data, String source, String part) {
    try (var relais =
        EmbeddedRelais.start(
            keys("store=disk data=%s telemetry.sources.s. to=a %s", data, source))) {
      awaitState(Api.ready(relais), "sources", part);
    }
  }
}
