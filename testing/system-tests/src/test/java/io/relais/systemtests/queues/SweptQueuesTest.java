package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests that messages which will never be delivered leave the queues of offline clients.
class SweptQueuesTest {
  private static final String RULES = "/api/v1/authorization/rules";
  private static final String ONLY_OWN =
      Api.json(
          "[{'effect': 'allow', 'action': 'publish', 'filter': '#'},"
              + " {'effect': 'allow', 'filter': 'own/%c'}]");

  @RegisterExtension
  private final EmbeddedRelais relais =
      EmbeddedRelais.start("authorization.wide-filters=narrow", "limits.store-bytes=1MiB");

  private final Clients clients = relais.clients();
  private final MqttSocket publisher = clients.connected(MQTT_5);

  @Test
  void expired_messages_and_those_that_new_rules_deny_leave_an_offline_queue() {
    resume().subscribe("#", 1).disconnect();
    Properties expiry = Properties.builder().add(Property.MESSAGE_EXPIRY_INTERVAL, 1L).build();
    publisher.publish("own/c", "lasting", 1).publish("other", "denied later", 1);
    publisher.publish("own/c", "expiring", 1, false, expiry);

    Api.ready(relais).put(RULES, ONLY_OWN).is(204);

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> {
              assertThat(relais.count(Counter.DROPPED_EXPIRED)).isEqualTo(1);
              assertThat(relais.count(Counter.DROPPED_NOT_AUTHORIZED)).isEqualTo(1);
            });
    MqttSocket subscriber = resume();
    assertThat(MqttSocket.text(subscriber.receive())).isEqualTo("lasting");
    subscriber.expectSilence();
  }

  @Test
  void a_narrowed_subscription_does_not_block_the_topics_that_it_may_not_read() {
    Api.ready(relais).put(RULES, ONLY_OWN).is(204);
    resume().subscribe("#", 1).disconnect();

    for (int i = 0; i < 100; i++) {
      publisher.publish("other", "x".repeat(30_000), 1);
    }
    publisher.publish("own/c", "mine", 1);

    assertThat(MqttSocket.text(resume().receive())).isEqualTo("mine");
  }

  @Test
  void a_session_that_resumes_without_subscriptions_forgets_what_its_last_user_was_denied() {
    Api.ready(relais)
        .put(
            RULES,
            Api.json(
                "[{'effect': 'deny', 'action': 'subscribe', 'filter': 'orders', 'username': ''},"
                    + " {'effect': 'allow', 'filter': '#'}]"))
        .is(204);
    Api.ready(relais).post("/api/v1/users", Api.signIn("ann", "a long password")).is(201);
    MqttSocket anonymous = resume().subscribe("#", 1);
    anonymous.unsubscribe("#");
    anonymous.disconnect();
    MqttSocket ann = clients.open(MQTT_5);
    ann.connect("c", options -> options.persistent().username("ann").password("a long password"));

    ann.subscribe("orders", 1);

    assertThat(relais.administration().store().rightsOf("c").mayRead("orders")).isTrue();
  }

  @Test
  void a_short_start_with_other_rules_deletes_nothing(@TempDir Path data) {
    try (var node = EmbeddedRelais.start("store=disk", "data=" + data)) {
      MqttSocket subscriber = node.clients().open(MQTT_5);
      subscriber.connect("c", Connecting::persistent);
      subscriber.subscribe("#", 1).disconnect();
      node.clients().connected(MQTT_5).publish("other", "kept", 1);
    }

    try (var node =
        EmbeddedRelais.start(
            "store=disk",
            "data=" + data,
            "authorization.rules.0.effect=allow",
            "authorization.rules.0.filter=own")) {
      // The node reviews the sessions before it sweeps this message.
      Properties expiry = Properties.builder().add(Property.MESSAGE_EXPIRY_INTERVAL, 1L).build();
      node.clients().connected(MQTT_5).publish("own", "expiring", 1, false, expiry);
      await().atMost(Duration.ofMinutes(1)).until(() -> node.count(Counter.DROPPED_EXPIRED) == 1);

      assertThat(node.count(Counter.DROPPED_NOT_AUTHORIZED)).isZero();
    }
  }

  @Test
  void a_refusal_does_not_tell_the_publisher_whose_queue_is_full() {
    resume().subscribe("t", 1).disconnect();
    publisher.publish("t", "x".repeat(900_000), 1);

    Packet.Puback refusal = publisher.sendPublish("t", "x", 1, 9).expect(Packet.Puback.class);

    assertThat(refusal.properties().string(Property.REASON_STRING))
        .isEqualTo("A matching queue is full");
  }

  private MqttSocket resume() {
    MqttSocket subscriber = clients.open(MQTT_5);
    subscriber.connect("c", Connecting::persistent);
    return subscriber;
  }
}
