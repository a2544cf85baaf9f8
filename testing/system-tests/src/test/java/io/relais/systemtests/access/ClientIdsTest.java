package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.NOT_AUTHORIZED;
import static io.relais.protocol.ReasonCode.SUCCESS;
import static io.relais.testkit.MqttSocket.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Policy;
import io.relais.broker.access.Rule;
import io.relais.broker.access.Rule.Action;
import io.relais.broker.access.Rule.Effect;
import io.relais.broker.access.Rules;
import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.EachVersion;
import io.relais.testkit.MqttSocket;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests devices that log in with their own credentials but the client ID of another device.
class ClientIdsTest {
  /// The client ID must be the username, optionally followed by `:` and a suffix. Without a
  /// username, the client ID must begin with `guest-`.
  private static final Rules OWN_ID_RULES =
      new Rules(
          List.of(
              rule(null, "%u"),
              rule(null, "%u:*"),
              rule("", "guest-*"),
              Rule.of(Effect.ALLOW, Action.ALL, "#")));

  @RegisterExtension
  private static final EmbeddedRelais relais =
      EmbeddedRelais.start(List.of(new ChallengeSource()), Policy.OPEN);

  private final Clients clients = relais.clients();

  private static Rule rule(@Nullable String username, String clientId) {
    return new Rule(
        Effect.ALLOW, Action.CONNECT, "", username, clientId, null, null, null, 2, null);
  }

  @BeforeEach
  void begin() {
    relais.administration().access().setPolicy(OWN_ID_RULES);
  }

  private static Connecting as(String username, Connecting options) {
    return options.username(username).password(ChallengeSource.PASSWORD);
  }

  private MqttSocket connected(String id, String username) {
    MqttSocket socket = clients.open(MQTT_5);
    socket.connect(id, options -> as(username, options));
    return socket;
  }

  @EachVersion
  void a_device_cannot_take_the_session_of_another_one(ProtocolVersion version) {
    String topic = clients.topic();
    MqttSocket alice = clients.open(version);
    alice.connect("alice", options -> as("alice", options).persistent());
    alice.subscribe(topic, 1);
    long denied = relais.count(Counter.DENIED_CONNECTS);

    MqttSocket bob = clients.open(version);
    bob.sendConnect("alice", options -> as("bob", options).persistent());
    MqttSocket nobody = clients.open(version);
    nobody.sendConnect("alice", Connecting::persistent);

    assertThat(bob.expectRefused(NOT_AUTHORIZED)).isEqualTo(NOT_AUTHORIZED);
    assertThat(nobody.expectRefused(NOT_AUTHORIZED)).isEqualTo(NOT_AUTHORIZED);
    assertThat(relais.count(Counter.DENIED_CONNECTS)).isEqualTo(denied + 2);
    alice.publish(topic, "still here", 1);
    assertThat(text(alice.receive())).isEqualTo("still here");
    // A device cannot take over an offline session either.
    alice.disconnect();
    clients
        .open(version)
        .sendConnect("alice", options -> as("bob", options))
        .expectRefused(NOT_AUTHORIZED);
    assertThat(
            clients
                .open(version)
                .connect("alice", options -> as("alice", options).persistent().resuming())
                .sessionPresent())
        .isEqualTo(version != ProtocolVersion.MQTT_3_1);
  }

  @Test
  void a_client_id_must_match_the_connect_rules() {
    assertThat(connect("bob:2", "bob")).isEqualTo(SUCCESS);
    assertThat(connect("bobby", "bob")).isEqualTo(NOT_AUTHORIZED);
    assertThat(connect("guest-1", null)).isEqualTo(SUCCESS);
    assertThat(connect("guest-1", "bob")).isEqualTo(NOT_AUTHORIZED);
    // For an empty client ID, the broker generates one, and no access rule allows that ID.
    assertThat(connect("", "bob")).isEqualTo(NOT_AUTHORIZED);
  }

  private ReasonCode connect(String id, @Nullable String username) {
    MqttSocket socket = clients.open(MQTT_5);
    socket.sendConnect(id, options -> username == null ? options : as(username, options));
    return socket.expect(Packet.Connack.class).reason();
  }

  @Test
  void a_client_that_new_rules_deny_is_disconnected_at_once() {
    relais.administration().access().setPolicy(new Rules(List.of()));
    MqttSocket thief = connected("carol", "bob");
    MqttSocket bob = connected("bob", "bob");

    relais.administration().access().setPolicy(OWN_ID_RULES);

    assertThat(thief.expect(Packet.Disconnect.class).reason()).isEqualTo(NOT_AUTHORIZED);
    bob.expectSilence();
  }

  @Test
  void reauthenticating_as_a_user_who_may_not_use_the_client_id_disconnects() {
    MqttSocket socket = clients.open(MQTT_5);
    socket.send(named("alice", new Connecting(MQTT_5, "alice")).packet());
    socket.send(responseTo(socket.expect(Packet.Auth.class)));
    assertThat(socket.expect(Packet.Connack.class).reason()).isEqualTo(SUCCESS);

    socket.send(auth(ReasonCode.REAUTHENTICATE, "bob".getBytes(UTF_8)));
    socket.send(responseTo(socket.expect(Packet.Auth.class)));

    assertThat(socket.expect(Packet.Disconnect.class).reason()).isEqualTo(NOT_AUTHORIZED);
  }

  private static Connecting named(String username, Connecting options) {
    return options
        .property(Property.AUTHENTICATION_METHOD, ChallengeSource.METHOD)
        .property(Property.AUTHENTICATION_DATA, username.getBytes(UTF_8));
  }

  private static Packet.Auth responseTo(Packet.Auth challenge) {
    byte[] data = challenge.properties().binary(Property.AUTHENTICATION_DATA);
    return auth(
        ReasonCode.CONTINUE_AUTHENTICATION,
        ChallengeSource.response(data == null ? new byte[0] : data));
  }

  private static Packet.Auth auth(ReasonCode reason, byte[] data) {
    return new Packet.Auth(
        reason,
        Properties.builder()
            .add(Property.AUTHENTICATION_METHOD, ChallengeSource.METHOD)
            .add(Property.AUTHENTICATION_DATA, data)
            .build());
  }
}
