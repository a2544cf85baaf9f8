package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.BAD_AUTHENTICATION_METHOD;
import static io.relais.protocol.ReasonCode.BAD_USER_NAME_OR_PASSWORD;
import static io.relais.protocol.ReasonCode.CONTINUE_AUTHENTICATION;
import static io.relais.protocol.ReasonCode.NOT_AUTHORIZED;
import static io.relais.protocol.ReasonCode.PROTOCOL_ERROR;
import static io.relais.protocol.ReasonCode.REAUTHENTICATE;
import static io.relais.protocol.ReasonCode.SUCCESS;
import static io.relais.systemtests.access.ChallengeSource.METHOD;
import static io.relais.testkit.MqttSocket.text;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the exchange of AUTH packets, both during CONNECT and afterwards.
class EnhancedAuthenticationTest {
  @RegisterExtension
  private static final EmbeddedRelais relais =
      EmbeddedRelais.start(List.of(new ChallengeSource()), new PrefixPolicy());

  private final Clients clients = relais.clients();

  private static Connecting as(String username, Connecting options) {
    return options
        .property(Property.AUTHENTICATION_METHOD, METHOD)
        .property(Property.AUTHENTICATION_DATA, username.getBytes(UTF_8));
  }

  private static Packet.Auth auth(ReasonCode reason, String method, byte @Nullable [] data) {
    Properties.Builder properties =
        Properties.builder().add(Property.AUTHENTICATION_METHOD, method);
    if (data != null) {
      properties.add(Property.AUTHENTICATION_DATA, data);
    }
    return new Packet.Auth(reason, properties.build());
  }

  private static byte[] data(Packet.Auth auth) {
    byte[] data = auth.properties().binary(Property.AUTHENTICATION_DATA);
    return data == null ? new byte[0] : data;
  }

  /// Returns the correct response to the server's challenge.
  private static Packet.Auth responseTo(Packet.Auth challenge) {
    return auth(CONTINUE_AUTHENTICATION, METHOD, ChallengeSource.response(data(challenge)));
  }

  /// Returns a connection that has sent CONNECT, so that the server's challenge arrives next.
  private MqttSocket challenged() {
    MqttSocket socket = clients.open(MQTT_5);
    socket.sendConnect(clients.id(), options -> as("alice", options));
    return socket;
  }

  private MqttSocket authenticated(String id, Connecting options) {
    MqttSocket socket = clients.open(MQTT_5);
    socket.send(as("alice", options.id(id)).packet());
    socket.send(responseTo(socket.expect(Packet.Auth.class)));
    assertThat(socket.expect(Packet.Connack.class).reason()).isEqualTo(SUCCESS);
    return socket;
  }

  private MqttSocket authenticated() {
    return authenticated(clients.id(), new Connecting(MQTT_5, ""));
  }

  @Test
  @Conforms({"MQTT-4.12.0-2", "MQTT-4.12.0-5", "MQTT-3.15.2-1", "MQTT-3.2.0-1"})
  void the_server_sends_a_challenge_and_accepts_the_correct_response() {
    MqttSocket socket = challenged();

    Packet.Auth challenge = socket.expect(Packet.Auth.class);
    assertThat(challenge.reason()).isEqualTo(CONTINUE_AUTHENTICATION);
    assertThat(challenge.properties().string(Property.AUTHENTICATION_METHOD)).isEqualTo(METHOD);
    assertThat(new String(data(challenge), UTF_8)).startsWith("challenge ");
    socket.send(responseTo(challenge));

    Packet.Connack connack = socket.expect(Packet.Connack.class);
    assertThat(connack.reason()).isEqualTo(SUCCESS);
    assertThat(connack.properties().string(Property.AUTHENTICATION_METHOD)).isEqualTo(METHOD);
    assertThat(connack.properties().binary(Property.AUTHENTICATION_DATA))
        .isEqualTo("welcome".getBytes(UTF_8));
    socket.expectSilence();
  }

  @Test
  @Conforms("MQTT-4.12.0-4")
  void a_first_step_may_be_refused() {
    MqttSocket stranger = clients.open(MQTT_5);
    MqttSocket silent = clients.open(MQTT_5);

    stranger.sendConnect(clients.id(), options -> as("mallory", options));
    silent.sendConnect(
        clients.id(), options -> options.property(Property.AUTHENTICATION_METHOD, METHOD));

    stranger.expectRefused(BAD_USER_NAME_OR_PASSWORD, NOT_AUTHORIZED);
    silent.expectRefused(BAD_USER_NAME_OR_PASSWORD, NOT_AUTHORIZED);
  }

  @Test
  @Conforms("MQTT-3.2.2-6")
  void a_refused_exchange_does_not_reveal_whether_a_session_exists() {
    String id = clients.id();
    authenticated(id, new Connecting(MQTT_5, id).persistent()).disconnect();

    MqttSocket thief = clients.open(MQTT_5);
    thief.sendConnect(id, options -> as("alice", options.persistent()));
    thief.expect(Packet.Auth.class);
    thief.send(auth(CONTINUE_AUTHENTICATION, METHOD, "guessed".getBytes(UTF_8)));

    Packet.Connack connack = thief.expect(Packet.Connack.class);
    assertThat(connack.sessionPresent()).isFalse();
    assertThat(connack.reason().isError()).isTrue();
    thief.expectClosed();
  }

  @Test
  @Conforms("MQTT-3.1.2-30")
  void a_client_may_disconnect_during_the_exchange() {
    MqttSocket socket = challenged();
    socket.expect(Packet.Auth.class);

    socket.disconnect();
  }

  @Test
  @Conforms("MQTT-3.1.2-30")
  void an_exchange_touches_no_session_before_it_succeeds() {
    String id = clients.id();
    MqttSocket owner = authenticated(id, new Connecting(MQTT_5, id));

    MqttSocket thief = clients.open(MQTT_5);
    thief.sendConnect(id, options -> as("alice", options));
    thief.expect(Packet.Auth.class);

    owner.expectSilence();
  }

  @Test
  @Conforms({"MQTT-4.12.0-5", "MQTT-4.12.0-2", "MQTT-3.2.0-2"})
  void a_client_may_authenticate_again_while_messages_flow() {
    String topic = clients.topic();
    MqttSocket socket = authenticated().subscribe(topic, 1);

    socket.send(auth(REAUTHENTICATE, METHOD, "alice".getBytes(UTF_8)));
    Packet.Auth challenge = socket.expect(Packet.Auth.class);
    assertThat(challenge.reason()).isEqualTo(CONTINUE_AUTHENTICATION);
    assertThat(challenge.properties().string(Property.AUTHENTICATION_METHOD)).isEqualTo(METHOD);
    socket.publish(topic, "meanwhile", 1);
    assertThat(text(socket.receive())).isEqualTo("meanwhile");
    socket.send(responseTo(challenge));

    Packet.Auth done = socket.expect(Packet.Auth.class);
    assertThat(done.reason()).isEqualTo(SUCCESS);
    assertThat(done.properties().string(Property.AUTHENTICATION_METHOD)).isEqualTo(METHOD);
    socket.publish(topic, "afterwards", 1);
    assertThat(text(socket.receive())).isEqualTo("afterwards");
  }

  @Test
  @Conforms("MQTT-4.12.1-2")
  void a_failed_reauthentication_disconnects_the_client_and_publishes_its_will() {
    String topic = clients.topic();
    MqttSocket watcher = clients.connected(MQTT_5).subscribe(topic, 1);
    String id = clients.id();
    MqttSocket socket = authenticated(id, new Connecting(MQTT_5, id).will(topic, "gone", 1, false));
    socket.send(auth(REAUTHENTICATE, METHOD, "alice".getBytes(UTF_8)));
    socket.expect(Packet.Auth.class);

    socket.send(auth(CONTINUE_AUTHENTICATION, METHOD, "guessed".getBytes(UTF_8)));

    socket.expectRefused(NOT_AUTHORIZED);
    assertThat(text(watcher.receive())).isEqualTo("gone");
  }

  @Test
  @Conforms("MQTT-4.12.0-7")
  void a_client_that_connected_with_a_password_cannot_send_auth() {
    MqttSocket socket =
        clients.connected(
            MQTT_5, options -> options.username("alice").password(ChallengeSource.PASSWORD));

    socket.send(auth(REAUTHENTICATE, METHOD, "alice".getBytes(UTF_8)));

    socket.expectRefused(PROTOCOL_ERROR, BAD_AUTHENTICATION_METHOD);
  }

  @Test
  @Conforms("MQTT-4.12.0-6")
  void a_client_that_connected_with_a_password_gets_no_auth_packet_or_method() {
    MqttSocket socket = clients.open(MQTT_5);

    Packet.Connack connack =
        socket.connect(
            clients.id(), options -> options.username("alice").password(ChallengeSource.PASSWORD));

    assertThat(connack.properties().has(Property.AUTHENTICATION_METHOD)).isFalse();
    socket.expectSilence();
  }

  @Test
  @Conforms("MQTT-4.13.1-1")
  void auth_out_of_turn_is_refused() {
    MqttSocket unasked = authenticated();
    MqttSocket success = authenticated();
    MqttSocket twice = authenticated();

    unasked.send(auth(CONTINUE_AUTHENTICATION, METHOD, null));
    success.send(auth(SUCCESS, METHOD, null));
    twice.send(auth(REAUTHENTICATE, METHOD, "alice".getBytes(UTF_8)));
    twice.expect(Packet.Auth.class);
    twice.send(auth(REAUTHENTICATE, METHOD, "alice".getBytes(UTF_8)));

    unasked.expectRefused(PROTOCOL_ERROR);
    success.expectRefused(PROTOCOL_ERROR);
    twice.expectRefused(PROTOCOL_ERROR);
  }
}
