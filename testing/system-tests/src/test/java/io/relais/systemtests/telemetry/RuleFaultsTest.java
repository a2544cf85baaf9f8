package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.alarms;
import static io.relais.systemtests.telemetry.Asking.next;
import static io.relais.systemtests.telemetry.Asking.publish;
import static io.relais.systemtests.telemetry.Asking.rule;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests the state that data rules keep in the store: how far each rule has got in republishing the
/// stored messages, and the Sparkplug birth messages.
@Tag("faults")
class RuleFaultsTest {
  /// A Sparkplug birth message encoded with sparkplug-payload 1.0.3. Alias 1 is the Int32 metric
  /// `level`, and alias 2 is the UInt32 metric `count`.
  static final String BIRTH = "Eg0KBWxldmVsEAEgA1ABEg0KBWNvdW50EAIgB1gCGAA=";

  static final String SWAPPED_BIRTH = "Eg0KBWxldmVsEAIgA1ABEg0KBWNvdW50EAEgB1gCGAA=";

  /// A Sparkplug data message with one metric, which is identified only by alias 1. Its value has
  /// the bit pattern of -12.
  static final String DATA = "EggQAVD0////DxgB";

  private static final String[] ALL = {"n1", "n2", "n3"};
  private static final int ROUND = 200;

  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();

  @Test
  @Tag("release")
  void killed_leaders_neither_lose_nor_duplicate_a_message_nor_forget_a_sparkplug_birth() {
    nodes.create(ALL);
    // The data rule's condition is slow to evaluate, so that the leader is killed while messages
    // are still waiting for the rule.
    soon(
        () ->
            rule(
                nodes.api("n1"),
                "copy",
                "{'filter': 'in', 'to': [], 'condition': '$sum([1..5000].($ * 2)) > 0', 'republish': {'topic': 'out'}}"));
    rule(
        nodes.api("n1"),
        "edge",
        "{'filter': 'spBv1.0/g/NDATA/e', 'to': [], 'republish': {'topic': 'edge', 'split': true}}");
    nodes.connect("n1", "keeper", Connecting::persistent).subscribe("out", 1).disconnect();
    publish(
        nodes.connect("n1", "edge", options -> options),
        "spBv1.0/g/NBIRTH/e",
        BIRTH,
        Properties.NONE);

    for (int round = 0; round < 3; round++) {
      String leader = leader();
      nodes
          .connect(leader, "device", options -> options)
          .publishNumbers("in", round * ROUND, (round + 1) * ROUND);
      nodes.kill(leader);
      nodes.launch(leader, ALL);
      nodes.awaitReady(ALL);
    }

    MqttSocket edge =
        nodes.connect("n2", "edge", options -> options).publish("in", "" + 3 * ROUND, 1);
    assertThat(next(nodes.connect("n3", "keeper", Connecting::persistent), 3 * ROUND + 1))
        .isEqualTo(IntStream.rangeClosed(0, 3 * ROUND).mapToObj(i -> "out " + i).toList());
    MqttSocket host = nodes.connect("n3", "host", options -> options).subscribe("edge/#", 1);
    publish(edge, "spBv1.0/g/NDATA/e", DATA, Properties.NONE);
    assertThat(next(host, 1)).containsExactly("edge/level -12");
    Packet.Publish certificate =
        host.subscribe("$sparkplug/certificates/spBv1.0/g/NBIRTH/e", 1).receive();
    assertThat(certificate.retain()).isTrue();
    assertThat(certificate.payload()).asBase64Encoded().isEqualTo(BIRTH);
    assertThat(alarms(nodes.api("n1"))).noneMatch(alarm -> alarm.startsWith("replica-differs"));
  }

  private String leader() {
    return await()
        .atMost(ProcessCluster.TIMEOUT)
        .until(
            () ->
                nodes.status("n1", "role").entrySet().stream()
                    .filter(entry -> entry.getValue().equals("leader"))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow()
        .getKey();
  }

  @Test
  void after_a_restart_a_backlog_is_decoded_with_the_birth_that_applied_to_each_message(
      @TempDir Path data) throws IOException {
    try (var service = new Service()) {
      String rule = "telemetry.rules.edge.";
      String[] settings = {
        "store=disk",
        "data=" + data,
        "telemetry.sinks.web.type=http",
        "telemetry.sinks.web.url=" + service.url(),
        rule + "filter=spBv1.0/g/NDATA/e",
        rule + "to=web",
        rule + "computed.0.name=value",
        rule
            + "computed.0.expression=$exists(metrics.level) ? metrics.level : metrics.count - 4294967000"
      };
      service.status = 503;
      try (var relais = EmbeddedRelais.start(settings)) {
        MqttSocket edge = relais.clients().connected(MQTT_5);
        for (String payload : List.of(BIRTH, DATA, SWAPPED_BIRTH, DATA)) {
          publish(
              edge,
              "spBv1.0/g/" + (payload.equals(DATA) ? "NDATA" : "NBIRTH") + "/e",
              payload,
              Properties.NONE);
        }

        relais.restart(settings);
        service.status = 204;

        soon(() -> assertThat(service.values()).containsExactlyInAnyOrder(-12, 284));
      }
    }
  }
}
