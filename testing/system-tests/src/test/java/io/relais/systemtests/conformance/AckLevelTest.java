package io.relais.systemtests.conformance;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.EachVersion;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests acknowledgement levels, such as `received` and `persisted`, which define how far the
/// broker processes a message before acknowledging it. The tests set the level in the configuration
/// and with the `relais-ack` user property, and check when the ack is sent and which level it
/// reports.
///
/// To see whether an ack waits for the store, a test sends a PINGREQ together with the PUBLISH. The
/// store cannot respond before both packets have been read. An ack that waits for the store
/// therefore follows the PINGRESP, and any other ack precedes it.
class AckLevelTest {
  private static final Packet PING = new Packet.Pingreq();

  /// The type of store, with the strongest guarantee that an ack can report for a message stored in
  /// it.
  enum Store {
    MEMORY("received"),
    DISK("persisted");

    final String maxLevel;

    Store(String maxLevel) {
      this.maxLevel = maxLevel;
    }
  }

  @TempDir static Path folder;
  private static EmbeddedRelais inMemory;
  private static EmbeddedRelais onDisk;
  // a node of its own, because a full queue makes the acknowledgements of all levels wait
  private static EmbeddedRelais limited;
  private Clients clients;
  private Clients diskClients;

  @BeforeAll
  static void start() {
    inMemory = start("store=memory");
    onDisk = start("store=disk", "data=" + folder);
    limited = start("limits.queue-messages=2", "limits.queue-full=reject");
  }

  /// Starts a node with the given store settings. On listeners 0 and 1, `mqtt.acknowledge` sets the
  /// default for whether acks wait until the message is stored. Listeners 2 and 3 override that
  /// setting.
  private static EmbeddedRelais start(String... store) {
    List<String> settings = new ArrayList<>(List.of(store));
    settings.addAll(
        List.of(
            "mqtt.acknowledge-topics.0.filter=loose/strict/#",
            "mqtt.acknowledge-topics.0.level=persisted",
            "mqtt.acknowledge-topics.1.filter=loose/#",
            "mqtt.acknowledge-topics.1.level=received",
            "mqtt.acknowledge-topics.2.filter=loose/never/#",
            "mqtt.acknowledge-topics.2.level=persisted",
            "listeners.2.bind=127.0.0.1:0",
            "listeners.2.acknowledge=received",
            "listeners.3.bind=127.0.0.1:0",
            "listeners.3.acknowledge=replicated",
            "limits.receive-maximum=4"));
    return EmbeddedRelais.start(settings.toArray(String[]::new));
  }

  @AfterAll
  static void stop() {
    inMemory.close();
    onDisk.close();
    limited.close();
  }

  @BeforeEach
  void begin() {
    clients = new Clients(inMemory);
    diskClients = new Clients(onDisk);
  }

  @AfterEach
  void end() {
    clients.close();
    diskClients.close();
  }

  private Clients clients(Store store) {
    return switch (store) {
      case MEMORY -> clients;
      case DISK -> diskClients;
    };
  }

  // Whether the ack reports the message as `received` or as `persisted`

  @ParameterizedTest
  @EnumSource
  void the_ack_of_a_stored_message_reports_the_level_of_the_store(Store store) {
    Clients storeClients = clients(store);
    String storedTopic = storeClients.topic();
    storeClients.connected(MQTT_5, options -> options.persistent()).subscribe(storedTopic, 2);
    MqttSocket publisher = storeClients.connected(MQTT_5);

    for (String requested :
        List.of("received", "persisted", "replicated", "?", "", "Persisted", "x")) {
      String retained = storeClients.topic();
      assertThat(level(publisher, requestingLevel(retained, 1, true, requested)))
          .as("retained, asking for '%s'", requested)
          .isEqualTo(store.maxLevel);
      publisher.publishRetained(retained, "", 0);
    }
    assertThat(level(publisher, requestingLevel(storedTopic, 1, false, "?")))
        .isEqualTo(store.maxLevel);
    assertThat(level(publisher, requestingLevel(storedTopic, 2, false, "?")))
        .isEqualTo(store.maxLevel);
    assertThat(level(publisher, requestingLevel("$delayed/3600/" + storedTopic, 1, false, "?")))
        .isEqualTo(store.maxLevel);
    assertThat(level(publisher, requestingLevel("$delayed/3600/" + storedTopic, 2, false, "?")))
        .isEqualTo(store.maxLevel);
  }

  @ParameterizedTest
  @EnumSource
  void the_ack_of_a_message_that_is_not_stored_reports_received(Store store) {
    Clients storeClients = clients(store);
    String topic = storeClients.topic();
    storeClients.connected(MQTT_5).subscribe(topic, 2);
    storeClients.connected(MQTT_5, options -> options.persistent()).subscribe(topic + "/0", 0);
    MqttSocket transientClient = storeClients.connected(MQTT_5);
    MqttSocket persistentClient = storeClients.connected(MQTT_5, options -> options.persistent());

    for (MqttSocket publisher : List.of(transientClient, persistentClient)) {
      for (String to : List.of(topic, topic + "/0", storeClients.topic())) {
        assertThat(level(publisher, requestingLevel(to, 1, false, "persisted")))
            .isEqualTo("received");
        assertThat(level(publisher, requestingLevel(to, 2, false, "persisted")))
            .isEqualTo("received");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_message_for_a_persistent_member_of_a_shared_group_is_stored(Store store) {
    Clients storeClients = clients(store);
    String topic = storeClients.topic();
    storeClients
        .connected(MQTT_5, options -> options.persistent())
        .subscribe("$share/g/" + topic, 1);
    MqttSocket publisher = storeClients.connected(MQTT_5);

    String reported = level(publisher, requestingLevel(topic, 1, false, "?"));

    assertThat(reported).isEqualTo(store.maxLevel);
  }

  @ParameterizedTest
  @EnumSource
  void an_ack_that_does_not_wait_for_the_store_reports_received(Store store) {
    Clients storeClients = clients(store);
    MqttSocket publisher = storeClients.connected(MQTT_5);
    String topic = "loose/" + storeClients.topic();

    assertThat(level(publisher, requestingLevel(topic, 1, true, "?"))).isEqualTo("received");
    assertThat(level(publisher, requestingLevel(topic, 2, true, "received"))).isEqualTo("received");
    assertThat(level(publisher, requestingLevel(topic, 1, true, "persisted")))
        .isEqualTo(store.maxLevel);
    assertThat(level(publisher, requestingLevel(topic, 2, true, "replicated")))
        .isEqualTo(store.maxLevel);
    assertThat(level(publisher, requestingLevel(topic, 1, true, "x", "persisted", "received")))
        .as("of several the highest counts")
        .isEqualTo(store.maxLevel);
  }

  @Test
  void ack_omits_the_level_unless_requested() {
    MqttSocket publisher = clients.connected(MQTT_5);
    String topic = clients.topic();

    for (int qos = 1; qos <= 2; qos++) {
      assertThat(
              ackProperties(publisher, publish(topic, qos, true, Properties.NONE)).userProperties())
          .isEmpty();
      Properties other = Properties.builder().addUser("relais-acknowledge", "?").build();
      assertThat(ackProperties(publisher, publish(topic, qos, true, other)).userProperties())
          .isEmpty();
    }
  }

  @Test
  void without_problem_information_the_level_is_not_reported_but_still_applies() {
    MqttSocket publisher =
        clients.connected(
            MQTT_5, options -> options.property(Property.REQUEST_PROBLEM_INFORMATION, 0));
    String topic = "loose/" + clients.topic();

    assertThat(ackProperties(publisher, requestingLevel(topic, 1, true, "?")).entries()).isEmpty();
    assertThat(ackProperties(publisher, requestingLevel(topic, 2, true, "?")).entries()).isEmpty();

    assertAckWaits(publisher, requestingLevel(topic, 1, true, "persisted"));
  }

  @EachVersion
  void the_property_reaches_subscribers_as_any_user_property_does(ProtocolVersion version) {
    String topic = clients.topic();
    MqttSocket subscriber = clients.connected(version).subscribe(topic, 1);
    MqttSocket publisher = clients.connected(MQTT_5);

    publisher.send(requestingLevel(topic, 0, false, "persisted"));
    ackProperties(publisher, requestingLevel(topic, 1, false, "?"));

    Packet.Publish first = subscriber.receive();
    Packet.Publish second = subscriber.receive();
    assertThat(levels(first.properties()))
        .isEqualTo(version.isV5() ? List.of("persisted") : List.of());
    assertThat(levels(second.properties())).isEqualTo(version.isV5() ? List.of("?") : List.of());
    publisher.expectSilence(); // QoS 0 has no ack that could report whether the message was stored
  }

  @Test
  void a_refusal_reports_no_level() {
    useLimitedNode();
    String topic = clients.topic();
    String offline = fill(topic);
    MqttSocket publisher = clients.connected(MQTT_5);

    publisher.send(requestingLevel(topic, 1, false, "?"));

    Packet.Puback refusal = publisher.expect(Packet.Puback.class);
    assertThat(refusal.reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
    assertThat(refusal.properties().userProperties()).isEmpty();
    endSession(offline);
  }

  // When the ack is sent

  @EachVersion
  void by_default_the_ack_of_a_stored_message_waits_for_the_store(ProtocolVersion version) {
    MqttSocket publisher = clients.connected(version);
    String topic = clients.topic();

    assertAckWaits(publisher, publish(topic, 1, true, Properties.NONE));
    assertAckWaits(publisher, publish(topic, 2, true, Properties.NONE));
    assertAckIsImmediate(publisher, publish(topic, 1, false, Properties.NONE));
    assertAckIsImmediate(publisher, publish(topic, 2, false, Properties.NONE));
  }

  @EachVersion
  void the_first_filter_that_matches_decides(ProtocolVersion version) {
    MqttSocket publisher = clients.connected(version);
    String topic = clients.topic();

    for (int qos = 1; qos <= 2; qos++) {
      assertAckIsImmediate(publisher, publish("loose/" + topic, qos, true, Properties.NONE));
      assertAckIsImmediate(publisher, publish("loose/never/" + topic, qos, true, Properties.NONE));
      assertAckWaits(publisher, publish("loose/strict/" + topic, qos, true, Properties.NONE));
      // The store can refuse a delayed message, so its ack always waits.
      assertAckWaits(
          publisher, publish("$delayed/3600/loose/" + topic, qos, false, Properties.NONE));
      assertAckWaits(publisher, publish("$delayed/3600/" + topic, qos, false, Properties.NONE));
    }
  }

  @EachVersion
  void a_filter_overrides_the_listener_and_the_listener_overrides_the_default(
      ProtocolVersion version) throws IOException {
    MqttSocket low = connectToListener(2, version);
    MqttSocket high = connectToListener(3, version);
    String topic = clients.topic();

    assertAckIsImmediate(low, publish(topic, 1, true, Properties.NONE));
    assertAckIsImmediate(low, publish(topic, 2, true, Properties.NONE));
    assertAckWaits(low, publish("loose/strict/" + topic, 1, true, Properties.NONE));
    assertAckWaits(high, publish(topic, 1, true, Properties.NONE));
    assertAckWaits(high, publish(topic, 2, true, Properties.NONE));
    assertAckIsImmediate(high, publish("loose/" + topic, 1, true, Properties.NONE));
  }

  @Test
  void a_client_raises_the_level_and_cannot_lower_it() throws IOException {
    MqttSocket low = connectToListener(2, MQTT_5);
    MqttSocket usual = clients.connected(MQTT_5);
    String topic = clients.topic();

    for (int qos = 1; qos <= 2; qos++) {
      assertAckWaits(low, requestingLevel(topic, qos, true, "persisted"));
      assertAckWaits(low, requestingLevel(topic, qos, true, "replicated"));
      assertAckWaits(low, requestingLevel("loose/" + topic, qos, true, "persisted"));
      assertAckIsImmediate(low, requestingLevel(topic, qos, true, "received"));
      assertAckIsImmediate(low, requestingLevel(topic, qos, true, "?"));
      assertAckIsImmediate(low, requestingLevel(topic, qos, true, "persisted!"));
      assertAckWaits(usual, requestingLevel(topic, qos, true, "received"));
      assertAckWaits(usual, requestingLevel(topic, qos, true, "?"));
      assertAckIsImmediate(usual, requestingLevel(topic, qos, false, "persisted"));
    }
  }

  @EachVersion
  void a_known_topic_keeps_its_level_when_subscriptions_change(ProtocolVersion version) {
    MqttSocket publisher = clients.connected(version);
    String topic = clients.topic();
    assertAckIsImmediate(publisher, publish("loose/" + topic, 1, true, Properties.NONE));
    assertAckWaits(publisher, publish(topic, 1, true, Properties.NONE));

    clients.connected(version).subscribe("loose/" + topic, 1).subscribe(topic, 1);

    assertAckIsImmediate(publisher, publish("loose/" + topic, 1, true, Properties.NONE));
    assertAckWaits(publisher, publish(topic, 1, true, Properties.NONE));
  }

  @EachVersion
  void an_ack_waits_for_earlier_acks(ProtocolVersion version) {
    MqttSocket publisher = clients.connected(version);
    String strict = clients.topic();
    String loose = "loose/" + strict;

    publisher.sendTogether(
        retained(loose, 1, 1),
        retained(strict, 1, 2),
        retained(loose, 1, 3),
        retained(loose, 2, 4),
        PING);

    publisher.expectAck(PacketType.PUBACK, 1);
    publisher.expect(Packet.Pingresp.class);
    publisher.expectAck(PacketType.PUBACK, 2);
    publisher.expectAck(PacketType.PUBACK, 3);
    publisher.expectAck(PacketType.PUBREC, 4);
    publisher.sendPubrel(4);
    publisher.expectAck(PacketType.PUBCOMP, 4);
  }

  @Test
  void a_burst_beyond_the_receive_maximum_is_acknowledged_in_order() {
    MqttSocket publisher = clients.connected(MQTT_5);
    String strict = clients.topic();
    String loose = "loose/" + strict;

    publisher.sendTogether(
        retained(strict, 1, 1),
        retained(loose, 1, 2),
        MqttSocket.publishing(clients.topic(), "x", 1, 3),
        retained(loose, 1, 4),
        retained(loose, 1, 5));

    for (int id = 1; id <= 5; id++) {
      publisher.expectAck(PacketType.PUBACK, id);
    }
  }

  @Test
  void a_client_within_the_receive_maximum_can_publish_indefinitely() {
    MqttSocket publisher = clients.connected(MQTT_5);
    String strict = clients.topic();
    String loose = "loose/" + strict;

    for (int round = 0; round < 50; round++) {
      publisher.sendTogether(
          retained(loose, 1, 1),
          retained(strict, 1, 2),
          retained(loose, 1, 3),
          MqttSocket.publishing(clients.topic(), "x", 1, 4));
      for (int id = 1; id <= 4; id++) {
        publisher.expectAck(PacketType.PUBACK, id);
      }
    }
    publisher.expectSilence();
  }

  @EachVersion
  void early_acked_messages_beyond_the_receive_maximum_are_read_as_the_store_catches_up(
      ProtocolVersion version) {
    MqttSocket publisher = clients.connected(version);
    String topic = "loose/" + clients.topic();

    publisher.sendTogether(
        IntStream.rangeClosed(1, 500)
            .mapToObj(id -> retained(topic, 1, id))
            .toArray(Packet[]::new));

    for (int id = 1; id <= 500; id++) {
      publisher.expectAck(PacketType.PUBACK, id);
    }
    publisher.expectSilence();
  }

  // What happens to the message

  @EachVersion
  void a_message_takes_the_same_path_at_every_level(ProtocolVersion version) {
    String topic = "loose/" + clients.topic();
    String id = clients.id();
    MqttSocket offline = clients.open(version);
    offline.connect(id, options -> options.persistent());
    offline.subscribe(topic, 2).disconnect();
    MqttSocket transientClient = clients.connected(version).subscribe(topic, 2);
    MqttSocket publisher = clients.connected(version, options -> options.persistent());

    publisher.publish(topic, "first", 1).publish(topic, "second", 2);

    MqttSocket reconnected = clients.open(version);
    reconnected.connect(id, options -> options.persistent());
    for (MqttSocket subscriber : List.of(transientClient, reconnected)) {
      assertThat(List.of(text(subscriber.receive()), text(subscriber.receive())))
          .containsExactlyInAnyOrder("first", "second");
      subscriber.expectSilence();
    }
  }

  @EachVersion
  void a_qos_2_message_sent_again_after_a_reconnection_comes_once(ProtocolVersion version) {
    String topic = "loose/" + clients.topic();
    MqttSocket subscriber = clients.connected(version).subscribe(topic, 2);
    String id = clients.id();
    MqttSocket before = clients.open(version);
    before.connect(id, options -> options.persistent());
    before.sendTogether(MqttSocket.publishing(topic, "once", 2, 7), PING);
    before.expectAck(PacketType.PUBREC, 7);
    before.expect(Packet.Pingresp.class);
    before.cut();

    MqttSocket after = clients.open(version);
    after.connect(id, options -> options.persistent());
    after.send(
        new Packet.Publish(true, 2, false, topic, 7, Properties.NONE, "once".getBytes(UTF_8)));
    after.expectAck(PacketType.PUBREC, 7);
    after.sendPubrel(7);
    after.expectAck(PacketType.PUBCOMP, 7);

    assertThat(text(subscriber.receive())).isEqualTo("once");
    subscriber.expectNothingFrom(after);
  }

  @EachVersion
  void an_acknowledged_message_exceeds_a_full_queue_and_the_next_one_is_refused(
      ProtocolVersion version) {
    useLimitedNode();
    String topic = "loose/" + clients.topic();
    String offline = fill(topic);
    MqttSocket publisher = clients.connected(version);

    publisher.publish(topic, "3", 1);
    // waits until the store has handled the earlier message
    publisher.publishRetained(clients.topic(), "", 1).sendPublish(topic, "4", 1, 9);

    if (version.isV5()) {
      assertThat(publisher.expect(Packet.Puback.class).reason())
          .isEqualTo(ReasonCode.QUOTA_EXCEEDED);
    } else {
      publisher.expectClosed();
    }
    MqttSocket subscriber = clients.open(MQTT_3_1_1);
    subscriber.connect(offline, options -> options.persistent());
    assertThat(List.of(subscriber.receive(), subscriber.receive(), subscriber.receive()))
        .map(MqttSocket::text)
        .containsExactly("1", "2", "3");
    subscriber.expectSilence();
    subscriber.disconnect();
    endSession(offline);
  }

  private void useLimitedNode() {
    clients.close();
    clients = new Clients(limited);
  }

  /// Creates an offline session whose queue is full.
  ///
  /// @return the client ID
  private String fill(String topic) {
    String id = clients.id();
    MqttSocket offline = clients.open(MQTT_3_1_1);
    offline.connect(id, options -> options.persistent());
    offline.subscribe(topic, 1).disconnect();
    // The last message waits for the store.
    clients
        .connected(MQTT_3_1_1)
        .publish(topic, "1", 1)
        .publish(topic, "2", 1)
        .publishRetained(clients.topic(), "", 1);
    return id;
  }

  /// Removes a full queue, which makes the acknowledgements of all levels wait for the store.
  private void endSession(String clientId) {
    clients.open(MQTT_3_1_1).connect(clientId);
  }

  private MqttSocket connectToListener(int listener, ProtocolVersion version) throws IOException {
    MqttSocket socket = clients.over(Link.tcp(inMemory.listener(listener)), version);
    socket.connect(clients.id());
    return socket;
  }

  private static Packet.Publish publish(
      String topic, int qos, boolean retain, Properties properties) {
    return new Packet.Publish(
        false, qos, retain, topic, qos == 0 ? 0 : 100 + qos, properties, "x".getBytes(UTF_8));
  }

  private static Packet.Publish retained(String topic, int qos, int packetId) {
    return new Packet.Publish(
        false, qos, true, topic, packetId, Properties.NONE, "x".getBytes(UTF_8));
  }

  private static Packet.Publish requestingLevel(
      String topic, int qos, boolean retain, String... levels) {
    Properties.Builder properties = Properties.builder().addUser("other", "persisted");
    for (String level : levels) {
      properties.addUser("relais-ack", level);
    }
    return publish(topic, qos, retain, properties.build());
  }

  private static String level(MqttSocket publisher, Packet.Publish publish) {
    List<String> levels = levels(ackProperties(publisher, publish));
    assertThat(levels).hasSize(1);
    return levels.getFirst();
  }

  private static List<String> levels(Properties properties) {
    return properties.userProperties().stream()
        .filter(property -> property.name().equals("relais-ack"))
        .map(Properties.UserProperty::value)
        .toList();
  }

  /// Publishes a message, completes its QoS exchange, and returns the properties of the PUBACK or
  /// PUBREC.
  private static Properties ackProperties(MqttSocket publisher, Packet.Publish publish) {
    publisher.send(publish);
    if (publish.qos() == 1) {
      Packet.Puback ack = publisher.expect(Packet.Puback.class);
      assertThat(ack.reason().isError()).isFalse();
      return ack.properties();
    }
    Packet.Pubrec ack = publisher.expect(Packet.Pubrec.class);
    assertThat(ack.reason().isError()).isFalse();
    complete(publisher, publish);
    return ack.properties();
  }

  private static void assertAckIsImmediate(MqttSocket publisher, Packet.Publish publish) {
    publisher.sendTogether(publish, PING);
    publisher.expectAck(firstAck(publish), publish.packetId());
    publisher.expect(Packet.Pingresp.class);
    complete(publisher, publish);
  }

  private static void assertAckWaits(MqttSocket publisher, Packet.Publish publish) {
    publisher.sendTogether(publish, PING);
    publisher.expect(Packet.Pingresp.class);
    publisher.expectAck(firstAck(publish), publish.packetId());
    complete(publisher, publish);
  }

  private static PacketType firstAck(Packet.Publish publish) {
    return publish.qos() == 1 ? PacketType.PUBACK : PacketType.PUBREC;
  }

  private static void complete(MqttSocket publisher, Packet.Publish publish) {
    if (publish.qos() == 2) {
      publisher.sendPubrel(publish.packetId());
      publisher.expectAck(PacketType.PUBCOMP, publish.packetId());
    }
  }
}
