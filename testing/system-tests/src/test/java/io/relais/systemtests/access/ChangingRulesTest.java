package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.NOT_AUTHORIZED;
import static io.relais.systemtests.access.PrefixPolicy.LATER;
import static io.relais.testkit.MqttSocket.publishing;
import static io.relais.testkit.MqttSocket.subscription;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Policy;
import io.relais.broker.access.Policy.Verdict;
import io.relais.broker.access.Rule;
import io.relais.broker.access.Rule.Action;
import io.relais.broker.access.Rule.Effect;
import io.relais.broker.access.Rules;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests rule changes that happen while a request that the old rules allowed is still in progress.
class ChangingRulesTest {
  /// Only the client `keeper` may use topics under `secret`, and no client ID may begin with
  /// `later`.
  private static final Rules STRICT =
      new Rules(
          List.of(
              new Rule(
                  Effect.DENY, Action.CONNECT, "", null, LATER + "*", null, null, null, 2, null),
              new Rule(Effect.ALLOW, Action.CONNECT, "", null, null, null, null, null, 2, null),
              new Rule(Effect.ALLOW, Action.ALL, "#", null, "keeper", null, null, null, 2, null),
              Rule.of(Effect.ALLOW, Action.ALL, "open/#"),
              Rule.of(Effect.ALLOW, Action.ALL, "fence/#")));

  @RegisterExtension private static final EmbeddedRelais relais = EmbeddedRelais.start();

  private final PrefixPolicy policy = new PrefixPolicy();
  private final Clients clients = relais.clients();
  private MqttSocket keeper;

  @BeforeEach
  void begin() {
    change(policy);
    keeper = clients.open(MQTT_5);
    keeper.connect("keeper");
  }

  /// Sets the policy, and waits until every loop applies it.
  private static void change(Policy to) {
    relais.administration().access().setPolicy(to);
    assertThat(relais.administration().history().traces(trace -> false, 1))
        .succeedsWithin(Duration.ofSeconds(10));
  }

  /// Changes the access rules while the broker waits for the old policy to decide on a request, and
  /// then lets the old policy allow the request.
  private void changeBeforeAnswering(String subject) {
    assertThat(policy.requested(subject)).succeedsWithin(Duration.ofSeconds(10));
    change(STRICT);
    policy.setVerdict(subject, Verdict.ALLOW);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_subscription_that_was_allowed_before_gets_nothing_that_is_denied_now(boolean persistent) {
    String secret = "secret/" + clients.topic();
    String late = LATER + "/" + clients.topic();
    MqttSocket subscriber =
        clients.connected(MQTT_5, options -> persistent ? options.persistent() : options);

    subscriber.send(
        new Packet.Subscribe(
            5, Properties.NONE, List.of(subscription(secret, 1), subscription(late, 1))));
    changeBeforeAnswering(late);
    subscriber.expect(Packet.Suback.class);
    keeper.publish(secret, "hidden", 1).publish(secret, "hidden", 0);

    subscriber.expectNothingFrom(keeper);
  }

  @Test
  void a_message_that_was_allowed_before_is_not_delivered_if_it_is_denied_now() {
    String topic = clients.topic();
    String late = LATER + "/" + topic;
    keeper.subscribe("+/" + topic, 1);
    MqttSocket publisher = clients.connected(MQTT_5);

    publisher.sendPublish(late, "no", 1, 7);
    changeBeforeAnswering(late);

    assertThat(publisher.expect(Packet.Puback.class).reason()).isEqualTo(NOT_AUTHORIZED);
    keeper.expectNothingFrom(publisher);
  }

  @Test
  void a_client_that_was_allowed_before_does_not_connect_if_it_is_denied_now() {
    String id = LATER + clients.id();
    MqttSocket socket = clients.open(MQTT_5);

    socket.sendConnect(id, Connecting::persistent);
    changeBeforeAnswering(id);

    assertThat(socket.expectRefused(NOT_AUTHORIZED)).isEqualTo(NOT_AUTHORIZED);
    assertThat(relais.administration().clients().get(id))
        .succeedsWithin(Duration.ofSeconds(10))
        .isNull();
  }

  @Test
  void a_will_that_was_allowed_before_is_not_published_if_it_is_denied_now() {
    String secret = "secret/" + clients.topic();
    String open = "open/" + clients.topic();
    keeper.subscribe(secret, 1).subscribe(open, 1);
    MqttSocket first = clients.connected(MQTT_5, options -> options.will(secret, "no", 1, false));
    MqttSocket second = clients.connected(MQTT_5, options -> options.will(open, "yes", 1, false));

    change(STRICT);
    first.sendTogether(new Packet.Disconnect(ReasonCode.DISCONNECT_WITH_WILL, Properties.NONE));
    first.expectClosed();
    second.sendTogether(new Packet.Disconnect(ReasonCode.DISCONNECT_WITH_WILL, Properties.NONE));

    assertThat(text(keeper.receive())).isEqualTo("yes");
    keeper.expectNothingFrom(clients.connected(MQTT_5));
  }

  @Test
  void a_queued_message_is_not_delivered_if_it_is_denied_now() {
    String secret = "secret/" + clients.topic();
    MqttSocket subscriber =
        clients.connected(MQTT_5, options -> options.property(Property.RECEIVE_MAXIMUM, 1));
    subscriber.subscribe(secret, 1);
    keeper.sendTogether(publishing(secret, "first", 1, 1), publishing(secret, "second", 1, 2));
    keeper.expect(Packet.Puback.class);
    keeper.expect(Packet.Puback.class);
    Packet.Publish first = subscriber.expectPublish();

    change(STRICT);
    subscriber.sendPuback(first.packetId());

    assertThat(text(first)).isEqualTo("first");
    subscriber.expectNothingFrom(keeper);
  }
}
