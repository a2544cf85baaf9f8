package io.relais.systemtests.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.testkit.AgainstBroker;
import io.relais.testkit.Clients;
import io.relais.testkit.EachVersion;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/// Tests the behavior that mosquitto's command-line clients add to libmosquitto. They exchange
/// messages with the tests' own packet-level client.
@AgainstBroker
@Tag("clients")
class MosquittoProgramsTest {
  @EachVersion
  void a_request_gets_its_response(ProtocolVersion version, Clients clients) throws Exception {
    String topic = clients.topic();
    String responseTopic = clients.topic();
    MqttSocket responder = clients.connected(version).timeout(Duration.ofSeconds(10));
    responder.subscribe(topic, 1);
    List<String> command = command("mosquitto_rr", version, clients);
    command.addAll(
        List.of("-t", topic, "-e", responseTopic, "-m", "how much?", "-q", "1", "-W", "8"));
    if (version.isV5()) {
      command.addAll(List.of("-D", "publish", "correlation-data", "42"));
    }

    CompletableFuture<Tool.Outcome> outcome =
        CompletableFuture.supplyAsync(
            () -> Tool.run(command, Path.of("."), new byte[0], Duration.ofSeconds(10)));
    Packet.Publish request = responder.receive();

    assertThat(MqttSocket.text(request)).isEqualTo("how much?");
    String replyTopic = responseTopic;
    Properties properties = Properties.NONE;
    if (version.isV5()) {
      replyTopic = requireNonNull(request.properties().string(Property.RESPONSE_TOPIC));
      assertThat(replyTopic).isEqualTo(responseTopic);
      byte[] correlation = requireNonNull(request.properties().binary(Property.CORRELATION_DATA));
      assertThat(correlation).isEqualTo("42".getBytes(UTF_8));
      properties = Properties.builder().add(Property.CORRELATION_DATA, correlation).build();
    }
    responder.publish(replyTopic, "this much", 1, false, properties);
    assertThat(outcome.get().output()).isEqualTo("this much\n");
    assertThat(outcome.get().exitCode()).isZero();
  }

  /// On SIGTERM, `mosquitto_sub` sends DISCONNECT. In MQTT 5, the reason code is 0x04, which asks
  /// the broker to publish the will.
  @EachVersion
  void a_stopped_subscriber_triggers_its_will_only_in_mqtt_5(
      ProtocolVersion version, Clients clients) {
    String topic = clients.topic();
    MqttSocket publisher = clients.connected(version);
    MqttSocket watcher = clients.connected(version).subscribe(topic, 1);
    publisher.publishRetained(topic + "/greeting", "subscribed", 1);
    List<String> command = command("mosquitto_sub", version, clients);
    command.addAll(
        List.of("-t", topic + "/greeting", "--will-topic", topic, "--will-payload", "left"));

    try (var subscriber =
        ServerProcess.start("mosquitto_sub", command, Path.of("."), "subscribed"::equals)) {
      subscriber.awaitReady();
    }

    if (version.isV5()) {
      assertThat(MqttSocket.text(watcher.receive())).isEqualTo("left");
    }
    watcher.expectNothingFrom(publisher);
  }

  private static List<String> command(String program, ProtocolVersion version, Clients clients) {
    InetSocketAddress broker = clients.broker().tcp();
    String versionName =
        switch (version) {
          case MQTT_3_1 -> "mqttv31";
          case MQTT_3_1_1 -> "mqttv311";
          case MQTT_5 -> "mqttv5";
        };
    List<String> command =
        new ArrayList<>(List.of(Tool.require(program, "mosquitto-clients").toString()));
    command.addAll(List.of("-h", broker.getHostString(), "-p", String.valueOf(broker.getPort())));
    command.addAll(List.of("-V", versionName));
    return command;
  }
}
