package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Answer;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Reply;
import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.EachVersion;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what happens to clients that exceed a rate limit.
class RatesTest {
  @RegisterExtension
  private final EmbeddedRelais relais = EmbeddedRelais.start(List.of(new Anyone()), Policy.OPEN);

  private final Clients clients = relais.clients();

  /// Accepts every client with the user name that it sends.
  private static final class Anyone implements AuthenticationSource {
    @Override
    public String name() {
      return "anyone";
    }

    @Override
    public void authenticate(
        Client client, @Nullable String username, byte @Nullable [] password, Reply answer) {
      answer.accept(username == null ? Answer.ABSTAIN : new Answer.Accept(username));
    }
  }

  private ReasonCode connecting(ProtocolVersion version, String clientId) {
    return clients
        .open(version)
        .sendConnect(clientId, options -> options.username("ann").password("any"))
        .expect(Packet.Connack.class)
        .reason();
  }

  @ParameterizedTest
  @ValueSource(strings = {"client", "user", "address", "listener"})
  void connections_beyond_the_rate_are_refused(String scope) {
    relais.restart("limits.rates." + scope + ".connections=3");
    for (int i = 0; i < 3; i++) {
      assertThat(connecting(MQTT_5, "same")).isEqualTo(ReasonCode.SUCCESS);
    }

    assertThat(connecting(MQTT_5, "same")).isEqualTo(ReasonCode.CONNECTION_RATE_EXCEEDED);
    assertThat(connecting(MQTT_3_1_1, "same")).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
    assertThat(connecting(MQTT_5, "other"))
        .isEqualTo(
            scope.equals("client") ? ReasonCode.SUCCESS : ReasonCode.CONNECTION_RATE_EXCEEDED);
    assertThat(relais.count(Counter.RATE_LIMITED_CONNECTS)).isGreaterThanOrEqualTo(2);
  }

  @EachVersion
  void a_publisher_over_the_rate_is_throttled_and_nothing_is_lost(ProtocolVersion version) {
    relais.restart("limits.rates.client.messages=200");
    MqttSocket subscriber = clients.connected(MQTT_5).subscribe("a", 1);
    MqttSocket publisher = clients.connected(version);
    long start = System.nanoTime();

    for (int i = 1; i <= 300; i++) {
      publisher.sendPublish("a", "m" + i, 1, i);
    }

    for (int i = 1; i <= 300; i++) {
      assertThat(MqttSocket.text(subscriber.receive())).isEqualTo("m" + i);
    }
    assertThat(System.nanoTime() - start).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(400));
    assertThat(relais.count(Counter.RATE_LIMITED_READS)).isPositive();
    assertThat(relais.count(Counter.PUBLISH_RECEIVED)).isEqualTo(300);
  }

  @Test
  void connections_of_a_listener_share_its_byte_rate_across_loops() {
    relais.restart("limits.rates.listener.message-bytes=100KiB");
    MqttSocket subscriber = clients.connected(MQTT_5).subscribe("a", 0);
    String payload = "x".repeat(10_000);
    List<MqttSocket> publishers =
        List.of(clients.connected(MQTT_5), clients.connected(MQTT_5), clients.connected(MQTT_5));
    long start = System.nanoTime();

    for (int i = 0; i < 6; i++) {
      publishers.forEach(publisher -> publisher.sendPublish("a", payload, 0, 0));
    }

    for (int i = 0; i < 18; i++) {
      subscriber.receive();
    }
    // The total is 180 kB. About 100 kB pass at once as a burst, and each connection gets one more
    // message through before the broker pauses it. The remaining 50 kB or so must wait for the rate
    // limit.
    assertThat(System.nanoTime() - start).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(400));
    assertThat(relais.count(Counter.RATE_LIMITED_READS)).isPositive();
  }

  @Test
  void a_throttled_client_outlives_its_keep_alive_and_eventually_gets_its_responses() {
    relais.restart("limits.rates.client.messages=1");
    MqttSocket client = clients.open(MQTT_5);
    client.connect("slow", options -> options.keepAlive(1));

    for (int i = 1; i <= 4; i++) {
      client.sendPublish("a", "m", 1, i);
    }
    client.sendPing();

    for (int i = 1; i <= 4; i++) {
      assertThat(client.expect(Packet.Puback.class).packetId()).isEqualTo(i);
    }
    client.expect(Packet.Pingresp.class);
  }

  @EachVersion
  void filters_beyond_the_rate_are_refused_individually(ProtocolVersion version) {
    relais.restart("limits.rates.user.subscribes=2");
    MqttSocket client = clients.open(version);
    client.sendConnect("c", options -> options.username("ann").password("any"));
    client.expect(Packet.Connack.class);

    client.send(
        new Packet.Subscribe(
            1,
            Properties.NONE,
            List.of(
                MqttSocket.subscription("a", 1),
                MqttSocket.subscription("b", 0),
                MqttSocket.subscription("c", 1))));

    Packet.Suback answer = client.expect(Packet.Suback.class);
    assertThat(answer.reasons().subList(0, 2))
        .containsExactly(ReasonCode.GRANTED_QOS_1, ReasonCode.SUCCESS);
    assertThat(answer.reasons().get(2))
        .isEqualTo(
            switch (version) {
              // MQTT 3.1 has no failure code in SUBACK, so the refusal looks like a success
              case MQTT_3_1 -> ReasonCode.GRANTED_QOS_1;
              case MQTT_3_1_1 -> ReasonCode.UNSPECIFIED_ERROR;
              case MQTT_5 -> ReasonCode.QUOTA_EXCEEDED;
            });
    assertThat(relais.count(Counter.RATE_LIMITED_SUBSCRIBES)).isEqualTo(1);
  }
}
