package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RequestApiTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  private static CompletableFuture<Api.Answer> request(Api on, String body) {
    return CompletableFuture.supplyAsync(() -> on.post("/api/v1/request", json(body)));
  }

  private static void reply(MqttSocket device, Packet.Publish to, byte[] correlation, String text) {
    String topic = Objects.requireNonNull(to.properties().string(Property.RESPONSE_TOPIC));
    Properties properties =
        Properties.builder().add(Property.CORRELATION_DATA, correlation).build();
    device.send(new Packet.Publish(false, 0, false, topic, 0, properties, text.getBytes(UTF_8)));
  }

  private static byte[] correlationOf(Packet.Publish command) {
    return Objects.requireNonNull(command.properties().binary(Property.CORRELATION_DATA));
  }

  @Test
  void a_reply_is_recognized_by_its_correlation_data() {
    MqttSocket device = relais.clients().connected(MQTT_5).subscribe("lamp/set", 1);
    var response = request(api, "{'topic': 'lamp/set', 'payload': 'on', 'timeoutSeconds': 30}");

    Packet.Publish command = device.receive();
    reply(device, command, new byte[1], "for somebody else");
    reply(device, command, correlationOf(command), "done");

    assertThat(response.join().is(200).text("payload")).isEqualTo("done");
    assertThat(command.properties().longValue(Property.MESSAGE_EXPIRY_INTERVAL, 0))
        .isBetween(1L, 30L);
  }

  @Test
  void neither_a_retained_message_nor_the_command_is_a_reply() {
    MqttSocket plug = relais.clients().connected(MQTT_3_1_1).subscribe("cmnd/plug", 0);
    plug.publishRetained("stat/plug", "OFF", 1);
    var response =
        request(api, "{'topic': 'cmnd/plug', 'replyFilter': '+/plug', 'timeoutSeconds': 30}");

    plug.receive();
    Properties old = Properties.builder().addUser("relais-time", "2026-01-01T00:00:00Z").build();
    relais
        .clients()
        .connected(MQTT_5)
        .send(new Packet.Publish(false, 1, true, "stat/plug", 1, old, "resent".getBytes(UTF_8)))
        .expect(Packet.Puback.class);
    relais
        .clients()
        .connected(MQTT_5)
        .send(new Packet.Publish(false, 1, false, "stat/plug", 1, old, "waited".getBytes(UTF_8)))
        .expect(Packet.Puback.class);
    plug.publish("stat/plug", "ON", 0);

    assertThat(response.join().is(200).text("payload")).isEqualTo("ON");
  }

  @Test
  void a_timeout_says_that_nobody_subscribes() {
    assertThat(request(api, "{'topic': 'typo', 'timeoutSeconds': 1}").join().is(504).text("detail"))
        .contains("No client subscribes to 'typo'");
  }

  @Test
  void a_key_needs_the_right_to_subscribe_too() {
    String body = json("{'name': 'k', 'role': 'operator', 'scopes': ['publish:write']}");
    Api publisher = api.as(api.post("/api/v1/keys", body).is(201).text("key"));

    assertThat(request(publisher, "{'topic': 't'}").join().is(403).body())
        .contains("subscribe:read");
  }

  @Test
  @Tag("cluster")
  void the_reply_can_come_to_another_node() throws Exception {
    var nodes = new ProcessCluster();
    try {
      nodes.embed();
      nodes.create("n1", "n2", "n3");
      MqttSocket device = nodes.clients("n2").connected(MQTT_5).subscribe("lamp/set", 0);
      for (int round = 0; round < 20; round++) {
        var response = request(nodes.api("n1"), "{'topic': 'lamp/set', 'timeoutSeconds': 30}");

        Packet.Publish command = device.receive();
        reply(device, command, correlationOf(command), "done " + round);

        assertThat(response.join().is(200).text("payload")).isEqualTo("done " + round);
      }
    } finally {
      nodes.stopAll();
    }
  }
}
