package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.Policy;
import io.relais.broker.count.Counter;
import io.relais.protocol.PacketType;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests a shared subscription whose subscribers change after a message is routed but before it is
/// sent. That interval is usually very short, so these tests make the message wait for an
/// authorization decision.
class WaitingPublishTest {
  private static final String TOPIC = PrefixPolicy.LATER + "/work";
  private static final String GROUP = "$share/g/+/work";

  private final PrefixPolicy policy = new PrefixPolicy();

  @RegisterExtension final EmbeddedRelais relais = EmbeddedRelais.start(List.of(), policy);

  private final Clients clients = relais.clients();
  private final MqttSocket member = clients.connected(MQTT_5).subscribe(GROUP, 1);
  private final MqttSocket persistent = clients.connected(MQTT_5, Connecting::persistent);

  @Test
  void a_group_that_loses_its_queue_meanwhile_gets_the_message_once() throws Exception {
    persistent.subscribe(GROUP, 1);

    publishWhile(() -> persistent.unsubscribe(GROUP));

    assertThat(List.of(text(member.receive()), text(member.receive())))
        .containsExactly("waited", "next");
  }

  @Test
  void a_group_that_gets_a_queue_meanwhile_gets_the_message_once() throws Exception {
    publishWhile(
        () -> {
          persistent.subscribe(GROUP, 1).disconnect();
          await().until(() -> relais.count(Counter.CONNECTIONS_CLOSED) == 1);
        });

    assertThat(List.of(text(member.receive()), text(member.receive())))
        .containsExactly("waited", "next");
  }

  private void publishWhile(Runnable change) throws Exception {
    MqttSocket publisher = clients.connected(MQTT_5).sendPublish(TOPIC, "waited", 1, 7);
    policy.requested(TOPIC).get(30, TimeUnit.SECONDS);
    change.run();
    policy.setVerdict(TOPIC, Policy.Verdict.ALLOW);
    publisher.expectAck(PacketType.PUBACK, 7);
    publisher.publish(TOPIC, "next", 1);
  }
}
