package io.relais.systemtests.hostile;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.protocol.ReasonCode.QUOTA_EXCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks that one client cannot fill the memory with a few very long filters or aliased topics.
class LongNamesTest {
  private static final String LONG = "x".repeat(60_000);
  @RegisterExtension private static final EmbeddedRelais relais = EmbeddedRelais.start();

  private final Clients clients = relais.clients();

  @Test
  void long_filters_are_limited_and_unsubscribing_one_makes_room_for_another() {
    MqttSocket client = clients.open(MQTT_5);
    client.connect(clients.id());
    long refused = relais.count(Counter.STORE_REFUSED_SUBSCRIBES);
    List<String> granted = new ArrayList<>();
    while (granted.size() < 100 && subscribe(client, granted.size() + LONG) == ReasonCode.SUCCESS) {
      granted.add(granted.size() + LONG);
    }

    assertThat(granted).hasSizeBetween(10, 50);
    assertThat(relais.count(Counter.STORE_REFUSED_SUBSCRIBES)).isEqualTo(refused + 1);
    assertThat(subscribe(client, granted.getFirst())).isEqualTo(ReasonCode.SUCCESS);
    assertThat(subscribe(client, "short")).isEqualTo(ReasonCode.SUCCESS);
    client.unsubscribe(granted.getFirst());
    assertThat(subscribe(client, "other" + LONG.substring(10))).isEqualTo(ReasonCode.SUCCESS);
    assertThat(subscribe(client, "more" + LONG)).isEqualTo(QUOTA_EXCEEDED);
  }

  private static ReasonCode subscribe(MqttSocket client, String filter) {
    return client.suback(Properties.NONE, MqttSocket.subscription(filter, 0)).reasons().getFirst();
  }

  @Test
  void long_topics_get_few_aliases() {
    MqttSocket client = clients.open(MQTT_5);
    client.connect(clients.id());
    // the second message gives alias 1 a new topic, which replaces the first topic
    client.send(withAlias("a" + LONG, 1)).send(withAlias("b" + LONG, 1));
    client.publish("still/there", "", 1);

    client.send(withAlias("c" + LONG, 2));

    assertThat(client.expectRefused(QUOTA_EXCEEDED)).isEqualTo(QUOTA_EXCEEDED);
  }

  private static Packet withAlias(String topic, int alias) {
    Properties properties = Properties.builder().add(Property.TOPIC_ALIAS, alias).build();
    return new Packet.Publish(false, 0, false, topic, 0, properties, new byte[0]);
  }
}
