package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.cluster.MemoryCluster;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Tests that nothing leaks between two tenants. Their clients perform random actions with the same
/// client IDs and topics, and also try topics that start with the other tenant's topic prefix.
class TenantIsolationTest {
  private static final String[] SETTINGS = {
    "listeners.0.name=first", "listeners.1.name=second", "listeners.1.transport=tcp",
    "tenants.a.listeners=first", "tenants.b.listeners=second", "streams.all.filter=#"
  };
  private static final List<String> IDS = List.of("x", "y", "$tenant/a/x");
  private static final List<String> TOPICS =
      List.of(
          "t",
          "t/1",
          "a/t",
          "b/t",
          "/",
          "$own/t",
          "$tenant/a/$own/t",
          "$tenant/b/t",
          "$delayed/0/t");
  private static final List<String> FILTERS =
      List.of(
          "#",
          "+/t",
          "b/#",
          "$own/#",
          "$tenant/#",
          "$share/g/#",
          "$queue/q/t/#",
          "$replay/0/t/#",
          "$exclusive/t",
          "$events/client/connected");

  private final Random random = new Random(Long.getLong("relais.seed", 56));
  private final Map<String, MqttSocket> connected = new HashMap<>();
  private final Set<String> seen = new TreeSet<>();

  @AfterEach
  void disconnect() {
    connected.values().forEach(MqttSocket::close);
  }

  @Test
  void nothing_leaks_between_tenants_on_one_node() throws Exception {
    try (var node = EmbeddedRelais.start(SETTINGS)) {
      run(_ -> node);
    }
  }

  @Test
  @Tag("cluster")
  void nothing_leaks_between_tenants_on_three_nodes() throws Exception {
    try (var cluster = new MemoryCluster(56, SETTINGS)) {
      run(cluster::node);
    }
  }

  private <T> T any(List<T> of) {
    return of.get(random.nextInt(of.size()));
  }

  private void run(IntFunction<EmbeddedRelais> nodes) throws Exception {
    for (int step = 0; step < 1_500; step++) {
      String tenant = any(List.of("a", "b"));
      String id = any(IDS);
      MqttSocket client = connected.get(tenant + id);
      int choice = random.nextInt(20);
      if (client == null || choice == 0) {
        connect(tenant, id, nodes.apply(random.nextInt(3)));
      } else if (choice == 1) {
        connected.remove(tenant + id);
        client.cut();
      } else if (choice < 9) {
        int index = random.nextInt(FILTERS.size());
        client.send(
            new Packet.Subscribe(
                1,
                Properties.builder().add(Property.SUBSCRIPTION_IDENTIFIER, index + 1).build(),
                List.of(MqttSocket.subscription(FILTERS.get(index), 1))));
        readUntil(Packet.Suback.class, tenant, client);
      } else if (choice < 12) {
        client.send(new Packet.Unsubscribe(1, Properties.NONE, List.of(any(FILTERS))));
        readUntil(Packet.Unsuback.class, tenant, client);
      } else {
        String topic = any(TOPICS);
        int qos = random.nextInt(2);
        client.send(
            new Packet.Publish(
                false,
                qos,
                random.nextBoolean(),
                topic,
                qos,
                responseTopicProperties(DelayedTopic.inner(topic)),
                (tenant + " message").getBytes(UTF_8)));
        readUntil(
            qos == 0 ? Packet.Pingresp.class : Packet.Puback.class,
            tenant,
            qos == 0 ? client.sendPing() : client);
      }
    }
    for (String tenant : List.of("a ", "b ")) {
      assertThat(seen)
          .contains(tenant + "will", tenant + "retained")
          .containsAll(FILTERS.stream().map(tenant::concat).toList());
    }
  }

  private static Properties responseTopicProperties(String topic) {
    return Properties.builder().add(Property.RESPONSE_TOPIC, topic).addUser("topic", topic).build();
  }

  private void connect(String tenant, String id, EmbeddedRelais node) throws IOException {
    var client =
        new MqttSocket(tenant + id, Link.tcp(node.listener(tenant.equals("a") ? 0 : 1)), MQTT_5);
    client.connect(
        id,
        options ->
            (random.nextBoolean() ? options.persistent() : options)
                .will("t/will", tenant + " will", 1, true, responseTopicProperties("t/will")));
    Optional.ofNullable(connected.put(tenant + id, client)).ifPresent(MqttSocket::close);
  }

  /// Reads and checks messages until a packet of type `responseType` arrives. A session takeover by
  /// the other tenant would show up here as a DISCONNECT.
  private void readUntil(Class<?> responseType, String tenant, MqttSocket client)
      throws MalformedPacket {
    for (Packet next = client.expectPacket();
        !responseType.isInstance(next);
        next = client.expectPacket()) {
      assertThat(next).isInstanceOf(Packet.Publish.class);
      var message = (Packet.Publish) next;
      check(tenant, message);
      if (message.qos() > 0) {
        client.sendPuback(message.packetId());
      }
    }
  }

  private void check(String tenant, Packet.Publish message) throws MalformedPacket {
    String text = MqttSocket.text(message);
    if (message.topic().startsWith("$events/")) {
      JsonNode event = Json.MAPPER.readTree(text);
      assertThat(event.get("listener").asString())
          .isEqualTo(tenant.equals("a") ? "first" : "second");
      assertThat(event.get("clientId").asString()).isIn(IDS);
    } else {
      assertThat(text).startsWith(tenant + " ");
      assertThat(message.topic())
          .isEqualTo(message.properties().userProperties().getFirst().value())
          .isEqualTo(message.properties().string(Property.RESPONSE_TOPIC));
      seen.add(message.retain() ? tenant + " retained" : text);
    }
    for (Properties.Entry entry : message.properties().entries()) {
      if (entry.property() == Property.SUBSCRIPTION_IDENTIFIER) {
        String filter = FILTERS.get(((Number) entry.value()).intValue() - 1);
        assertThat(Topics.matches(SubscriptionFilter.parse(filter).filter(), message.topic()))
            .as(filter + " and " + message.topic())
            .isTrue();
        seen.add(tenant + " " + filter);
      }
    }
  }
}
