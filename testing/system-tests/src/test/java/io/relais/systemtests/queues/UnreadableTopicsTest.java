package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests that no client can make Relais refuse the publishers of a topic that it may not read.
class UnreadableTopicsTest {
  private static final String RULES = "/api/v1/authorization/rules";
  private static final String NO_SECRET_FOR_C =
      Api.json(
          "[{'effect': 'allow', 'filter': '#', 'username': 'admin'},"
              + " {'effect': 'deny', 'action': 'subscribe', 'filter': 'secret', 'clientId': 'c'},"
              + " {'effect': 'allow', 'filter': '#'}]");

  /// This many messages of [#flood] are more than the store holds.
  private static final int FLOOD = 50;

  @RegisterExtension
  private final EmbeddedRelais relais = EmbeddedRelais.start("limits.store-bytes=1MiB");

  private final Clients clients = relais.clients();
  private final MqttSocket publisher = clients.connected(MQTT_5);

  @Test
  void a_group_whose_offline_member_has_lost_access_blocks_nothing_and_serves_its_other_members() {
    resume().subscribe("$share/g/#", 1).disconnect();
    Api.ready(relais).put(RULES, NO_SECRET_FOR_C).is(204);
    await().until(() -> !relais.administration().store().rightsOf("c").mayRead("secret"));

    flood();
    MqttSocket reader = clients.connected(MQTT_5).subscribe("$share/g/#", 1);
    publisher.publish("secret", "x".repeat(100_000), 1);

    assertThat(Stream.generate(reader::receive).anyMatch(got -> got.payload().length == 100_000))
        .isTrue();
  }

  @Test
  void only_a_client_that_may_read_the_whole_filter_creates_a_queue() {
    Api.ready(relais).put(RULES, NO_SECRET_FOR_C).is(204);
    MqttSocket limited = resume();

    limited.sendSubscribe(1, "$queue/q/#", 1);

    assertThat(limited.expect(Packet.Suback.class).reasons())
        .containsExactly(ReasonCode.NOT_AUTHORIZED);
    flood();

    clients.connected(MQTT_5).subscribe("$queue/q/#", 1).disconnect();
    limited.subscribe("$queue/q/#", 1);
  }

  @Test
  void the_session_of_a_removed_user_blocks_nothing_that_the_user_could_not_read() {
    Api api = Api.ready(relais);
    api.put(RULES, NO_SECRET_FOR_C).is(204);
    api.post("/api/v1/users", Api.signIn("ann", "a long password")).is(201);
    MqttSocket ann = clients.open(MQTT_5);
    ann.connect("c", options -> options.persistent().username("ann").password("a long password"));
    ann.subscribe("#", 1).disconnect();

    api.delete("/api/v1/users/ann").is(204);
    flood();
    publisher.publish("open", "for the next user", 1);

    assertThat(MqttSocket.text(resume().receive())).isEqualTo("for the next user");
  }

  @Test
  void a_subscription_that_a_policy_refuses_blocks_nothing_until_it_is_allowed_again() {
    var isRevoked = new AtomicBoolean();
    relais.administration().access().setPolicy(new Revocable(isRevoked));
    resume().subscribe("secret", 1).subscribe("open", 1).disconnect();
    isRevoked.set(true);

    resume().subscribe("open", 1).disconnect();
    flood();

    assertThat(relais.administration().store().rightsOf("c").mayRead("open")).isTrue();

    isRevoked.set(false);
    resume();

    await().until(() -> relais.administration().store().rightsOf("c").mayRead("secret"));
  }

  private record Revocable(AtomicBoolean isRevoked) implements Policy {
    @Override
    public Verdict mayConnect(Client client, Consumer<Verdict> later) {
      return Verdict.ALLOW;
    }

    @Override
    public Verdict mayPublish(
        Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
      return Verdict.ALLOW;
    }

    @Override
    public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
      return isRevoked.get() && filter.equals("secret") ? Verdict.DENY : Verdict.ALLOW;
    }
  }

  private void flood() {
    for (int i = 0; i < FLOOD; i++) {
      publisher.publish("secret", "x".repeat(30_000), 1);
    }
  }

  private MqttSocket resume() {
    MqttSocket subscriber = clients.open(MQTT_5);
    subscriber.connect("c", Connecting::persistent);
    return subscriber;
  }
}
