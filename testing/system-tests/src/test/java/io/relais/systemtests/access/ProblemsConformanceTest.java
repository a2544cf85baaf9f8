package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.BAD_USER_NAME_OR_PASSWORD;
import static io.relais.protocol.ReasonCode.NOT_AUTHORIZED;
import static io.relais.systemtests.access.PrefixPolicy.DENIED;
import static io.relais.testkit.MqttSocket.subscription;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Conforms;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the explanations (reason strings and user properties) that accompany the reason codes in
/// responses. The broker omits the explanations, but not the reason codes, for clients that accept
/// only small packets or do not request problem information.
class ProblemsConformanceTest {
  /// A Maximum Packet Size, in bytes, that is large enough for a CONNACK that lists the server's
  /// limits. It is too small for any response that includes a reason string or the `relais-ack`
  /// user property.
  private static final int SMALL = 28;

  @RegisterExtension
  private static final EmbeddedRelais relais =
      EmbeddedRelais.start(List.of(new ChallengeSource()), new PrefixPolicy());

  private final Clients clients = relais.clients();

  private MqttSocket small() {
    return clients.connected(MQTT_5, ProblemsConformanceTest::small);
  }

  private static Connecting small(Connecting options) {
    return options.property(Property.MAXIMUM_PACKET_SIZE, (long) SMALL);
  }

  private MqttSocket withoutProblemInformation() {
    return clients.connected(
        MQTT_5, options -> options.property(Property.REQUEST_PROBLEM_INFORMATION, 0));
  }

  private static void assertNoExplanation(Properties properties) {
    assertThat(properties.has(Property.REASON_STRING)).isFalse();
    assertThat(properties.userProperties()).isEmpty();
  }

  /// Returns a PUBLISH that asks the broker to report, in a user property of the acknowledgement,
  /// how safely it has stored the message.
  private static Packet.Publish publishRequestingLevel(String topic, int qos, int packetId) {
    return new Packet.Publish(
        false,
        qos,
        false,
        topic,
        packetId,
        Properties.builder().addUser("relais-ack", "?").build(),
        "x".getBytes(UTF_8));
  }

  private void publishes(MqttSocket socket) {
    String denied = DENIED + "/" + clients.topic();
    socket.send(publishRequestingLevel(denied, 1, 1)).send(publishRequestingLevel(denied, 2, 2));
    Packet.Puback puback = socket.expect(Packet.Puback.class);
    Packet.Pubrec pubrec = socket.expect(Packet.Pubrec.class);
    socket
        .send(publishRequestingLevel(clients.topic(), 1, 3))
        .send(publishRequestingLevel(clients.topic(), 2, 4));
    Packet.Puback taken = socket.expect(Packet.Puback.class);
    Packet.Pubrec received = socket.expect(Packet.Pubrec.class);
    socket.sendPubrel(4);
    Packet.Pubcomp complete = socket.expect(Packet.Pubcomp.class);
    socket.sendPubrel(99);
    Packet.Pubcomp unknown = socket.expect(Packet.Pubcomp.class);

    assertThat(puback.reason()).isEqualTo(NOT_AUTHORIZED);
    assertThat(pubrec.reason()).isEqualTo(NOT_AUTHORIZED);
    assertThat(unknown.reason()).isEqualTo(ReasonCode.PACKET_IDENTIFIER_NOT_FOUND);
    assertNoExplanation(puback.properties());
    assertNoExplanation(pubrec.properties());
    assertNoExplanation(taken.properties());
    assertNoExplanation(received.properties());
    assertNoExplanation(complete.properties());
    assertNoExplanation(unknown.properties());
  }

  private void deliveries(MqttSocket socket) {
    String topic = clients.topic();
    socket.subscribe(topic, 2);
    clients.connected(MQTT_5).publish(topic, "x", 2);
    Packet.Publish message = socket.expectPublish();
    socket.sendPubrec(message.packetId());
    Packet.Pubrel pubrel = socket.expect(Packet.Pubrel.class);
    socket.sendPubcomp(message.packetId());
    socket.sendPubrec(77);
    Packet.Pubrel unknown = socket.expect(Packet.Pubrel.class);

    assertThat(unknown.reason()).isEqualTo(ReasonCode.PACKET_IDENTIFIER_NOT_FOUND);
    assertNoExplanation(pubrel.properties());
    assertNoExplanation(unknown.properties());
  }

  private void subscriptions(MqttSocket socket) {
    Packet.Suback suback =
        socket.suback(Properties.NONE, subscription(DENIED + "/" + clients.topic(), 1));
    Packet.Unsuback unsuback = socket.unsubscribe(clients.topic());

    assertThat(suback.reasons()).containsExactly(NOT_AUTHORIZED);
    assertThat(unsuback.reasons()).containsExactly(ReasonCode.NO_SUBSCRIPTION_EXISTED);
    assertNoExplanation(suback.properties());
    assertNoExplanation(unsuback.properties());
  }

  @Test
  @Conforms({
    "MQTT-3.4.2-2",
    "MQTT-3.4.2-3",
    "MQTT-3.5.2-2",
    "MQTT-3.5.2-3",
    "MQTT-3.7.2-2",
    "MQTT-3.7.2-3"
  })
  void publish_acks_omit_explanations_for_a_client_that_accepts_only_small_packets() {
    publishes(small());
  }

  @Test
  @Conforms({"MQTT-3.6.2-2", "MQTT-3.6.2-3"})
  void pubrel_omits_explanations_for_a_client_that_accepts_only_small_packets() {
    deliveries(small());
  }

  @Test
  @Conforms({"MQTT-3.9.2-1", "MQTT-3.9.2-2", "MQTT-3.11.2-1", "MQTT-3.11.2-2"})
  void suback_and_unsuback_omit_explanations_for_a_client_that_accepts_only_small_packets() {
    subscriptions(small());
  }

  @Test
  @Conforms({"MQTT-3.2.2-19", "MQTT-3.2.2-20"})
  void connack_omits_explanations_for_a_client_that_accepts_only_small_packets() {
    List<UnaryOperator<Connecting>> refused =
        List.of(
            options -> options.username("alice").password("wrong"),
            options -> options.property(Property.AUTHENTICATION_METHOD, "NONE"),
            options -> options.will("a/#", "x", 0, false),
            options -> options.id(DENIED + clients.id()));

    for (UnaryOperator<Connecting> customizer : refused) {
      MqttSocket socket = clients.open(MQTT_5);
      socket.sendConnect(
          clients.id(), h -> customizer.apply(h).property(Property.MAXIMUM_PACKET_SIZE, 12L));

      Packet.Connack connack = socket.expect(Packet.Connack.class);
      assertThat(connack.reason().isError()).isTrue();
      assertNoExplanation(connack.properties());
      socket.expectClosed();
    }
  }

  @Test
  @Conforms({"MQTT-3.2.2-19", "MQTT-3.1.2-24", "MQTT-3.2.2-7"})
  void no_connack_is_sent_if_even_a_minimal_refusal_exceeds_the_maximum_packet_size() {
    MqttSocket socket = clients.open(MQTT_5);

    socket.sendConnect(
        clients.id(),
        options ->
            options.username("alice").password("wrong").property(Property.MAXIMUM_PACKET_SIZE, 4L));

    socket.expectClosed();
  }

  @Test
  @Conforms("MQTT-3.1.2-29")
  void responses_omit_explanations_if_the_client_declines_problem_information() {
    publishes(withoutProblemInformation());
    deliveries(withoutProblemInformation());
    subscriptions(withoutProblemInformation());
  }

  @Test
  @Conforms("MQTT-3.1.2-29")
  void messages_keep_their_user_properties_if_the_client_declines_problem_information() {
    String topic = clients.topic();
    MqttSocket socket = withoutProblemInformation().subscribe(topic, 1);
    Properties properties = Properties.builder().addUser("a", "b").build();

    clients.connected(MQTT_5).publish(topic, "x", 1, false, properties);

    assertThat(socket.receive().properties()).isEqualTo(properties);
  }

  @Test
  void a_refusal_includes_a_reason_string_by_default() {
    MqttSocket socket = clients.connected(MQTT_5);

    socket.send(publishRequestingLevel(DENIED + "/" + clients.topic(), 1, 1));

    Packet.Puback puback = socket.expect(Packet.Puback.class);
    assertThat(puback.properties().string(Property.REASON_STRING)).isNotBlank();
    MqttSocket refused = clients.open(MQTT_5);
    refused.sendConnect(clients.id(), options -> options.username("alice").password("wrong"));
    assertThat(refused.expectRefused(BAD_USER_NAME_OR_PASSWORD)).isNotNull();
  }
}
