package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.Answer;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Reply;
import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests what happens to clients that guess passwords, or that disconnect while their password is
/// being checked.
class LoginLimitsTest {
  /// An authentication source that leaves the logins of one user pending until the test replies. It
  /// leaves all other users to the next source.
  private static final class PendingSource implements AuthenticationSource {
    final LinkedBlockingQueue<Reply> pendingReplies = new LinkedBlockingQueue<>();

    @Override
    public String name() {
      return "thinking";
    }

    @Override
    public void authenticate(
        Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
      if ("thought-about".equals(username)) {
        pendingReplies.add(reply);
      } else {
        reply.accept(Answer.ABSTAIN);
      }
    }
  }

  @Test
  void password_guessing_is_refused_abandoned_logins_are_detected_and_both_are_counted()
      throws Exception {
    var source = new PendingSource();
    try (var relais =
            EmbeddedRelais.start(List.of(source), Policy.OPEN, "authentication.wrong-passwords=2");
        var clients = new Clients(relais);
        var api = Api.ready(relais)) {
      api.post("/api/v1/users", json("{'username': 'ann', 'password': 'anns password'}")).is(201);

      MqttSocket leaving = connecting(clients, MQTT_5, "thought-about", "x");
      Reply reply =
          Objects.requireNonNull(source.pendingReplies.poll(20, TimeUnit.SECONDS), "not asked");
      assertThat(reply.isWanted()).isTrue();
      leaving.cut();
      await().until(() -> !reply.isWanted());
      reply.accept(Answer.LEFT);

      for (String wrong : List.of("one", "two", "one")) {
        assertThat(connackReason(clients, MQTT_5, wrong))
            .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
      }
      assertThat(connackReason(clients, MQTT_5, "three"))
          .isEqualTo(ReasonCode.CONNECTION_RATE_EXCEEDED);
      assertThat(connackReason(clients, MQTT_3_1_1, "anns password"))
          .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);

      assertThat(relais.count(Counter.LOGINS_WRONG)).isEqualTo(3);
      assertThat(relais.count(Counter.LOGINS_GUESSING)).isEqualTo(2);
      await().until(() -> relais.count(Counter.LOGINS_ABANDONED) == 1);
    }
  }

  @Test
  void a_login_for_which_there_is_no_room_waits_but_a_busy_source_refuses_at_once()
      throws Exception {
    var source = new PendingSource();
    try (var relais = EmbeddedRelais.start(List.of(source), Policy.OPEN);
        var clients = new Clients(relais)) {
      MqttSocket client = connecting(clients, MQTT_5, "thought-about", "x");

      for (Answer answer : List.of(Answer.NO_ROOM, new Answer.Accept("ann"))) {
        Objects.requireNonNull(source.pendingReplies.poll(20, TimeUnit.SECONDS), "not asked")
            .accept(answer);
      }

      assertThat(client.expect(Packet.Connack.class).reason()).isEqualTo(ReasonCode.SUCCESS);

      MqttSocket refused = connecting(clients, MQTT_5, "thought-about", "x");
      Objects.requireNonNull(source.pendingReplies.poll(20, TimeUnit.SECONDS), "not asked")
          .accept(new Answer.Refuse(ReasonCode.SERVER_BUSY, "not now"));

      assertThat(refused.expect(Packet.Connack.class).reason()).isEqualTo(ReasonCode.SERVER_BUSY);
      assertThat(source.pendingReplies).isEmpty();
    }
  }

  @Test
  void a_login_during_a_stop_or_while_its_listener_opens_is_closed_without_a_packet()
      throws Exception {
    var source = new PendingSource();
    try (var relais = EmbeddedRelais.start(List.of(source), Policy.OPEN);
        var clients = new Clients(relais)) {
      var stopping = new Answer.Refuse(ReasonCode.SERVER_SHUTTING_DOWN, "the node is stopping");
      for (ProtocolVersion version : List.of(MQTT_5, MQTT_3_1_1)) {
        for (Answer answer : List.of(stopping, Answer.LISTENER_OPENING)) {
          MqttSocket client = connecting(clients, version, "thought-about", "x");
          Objects.requireNonNull(source.pendingReplies.poll(20, TimeUnit.SECONDS), "not asked")
              .accept(answer);

          client.expectClosed();
        }
      }
    }
  }

  private static ReasonCode connackReason(
      Clients clients, ProtocolVersion version, String password) {
    return connecting(clients, version, "ann", password).expect(Packet.Connack.class).reason();
  }

  private static MqttSocket connecting(
      Clients clients, ProtocolVersion version, String username, String password) {
    return clients
        .open(version)
        .timeout(Duration.ofSeconds(20)) // password hashing is slow
        .sendConnect(clients.id(), options -> options.username(username).password(password));
  }
}
