package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.queues.Numbers.expect;
import static io.relais.systemtests.queues.Numbers.publish;
import static io.relais.systemtests.queues.Numbers.subackReason;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `$replay/<from>/<filter>` on a single node.
class ReplayTest {
  @RegisterExtension
  static final EmbeddedRelais relais =
      EmbeddedRelais.start(
          "streams.plant.filter=plant/#",
          "streams.short.filter=plant/short",
          "streams.short.retention=1s",
          "queues.expiring.filter=plant/expiring",
          "limits.queue-messages=100",
          "limits.queue-full=drop-oldest");

  @ParameterizedTest
  @CsvSource({
    "MQTT_3_1_1,false,0",
    "MQTT_3_1_1,true,1",
    "MQTT_5,false,2",
    "MQTT_5,true,0",
    "MQTT_5,true,2"
  })
  @Tag("faults")
  void old_and_new_messages_come_in_order_without_a_gap(
      ProtocolVersion version, boolean persistent, int qos) throws Exception {
    Clients clients = relais.clients();
    String topic = "plant/" + clients.topic();
    MqttSocket publisher = clients.connected(version);
    publish(publisher, topic, 0, 1_200, 0);

    var more = new FutureTask<>(() -> publish(publisher, topic, 1_200, 2_000, 0), true);
    Thread.ofVirtual().start(more);
    MqttSocket reader =
        clients
            .connected(version, c -> persistent ? c.persistent() : c)
            .subscribe("$replay/1h/" + topic, qos);

    expect(reader, 0, 2_000);
    more.get();
    publisher.publish(topic, "2000", 0);
    expect(reader, 2_000, 2_001);
  }

  @Test
  void a_client_continues_at_the_offset_or_the_time_of_a_message() {
    Clients clients = relais.clients();
    MqttSocket publisher = clients.connected(MQTT_5);
    publish(publisher, "plant/on", 0, 2_000, 0);
    long before = System.currentTimeMillis();
    await().until(() -> System.currentTimeMillis() > before + 1_100);
    MqttSocket live =
        clients
            .connected(MQTT_5, c -> c.property(Property.RECEIVE_MAXIMUM, 1))
            .subscribe("$replay/0s/plant/on", 1);
    publish(publisher, "plant/on", 2_000, 2_600, 0);

    var labels = live.expectPublish().properties().userProperties();
    live.expectSilence(); // the client's in-flight window is full

    assertThat(labels)
        .map(property -> property.name())
        .containsExactly("relais-offset", "relais-time");
    for (var label : labels) {
      expect(
          clients.connected(MQTT_5).subscribe("$replay/" + label.value() + "/plant/on", 1),
          2_000,
          2_600);
    }
  }

  @Test
  void messages_are_removed_after_the_retention_and_a_replay_that_missed_them_counts_drops() {
    Clients clients = relais.clients();
    clients
        .connected(MQTT_5, c -> c.id("late").persistent())
        .subscribe("$replay/0/plant/short", 1)
        .disconnect();
    publish(clients.connected(MQTT_5), "plant/short", 0, 3, 1);
    await()
        .until(() -> relais.administration().streams().list().get().getLast().state().first() == 3);

    MqttSocket late = clients.connected(MQTT_5, c -> c.id("late").persistent());

    await().until(() -> relais.count(Counter.DROPPED_REPLAY_BEHIND) == 3);
    late.expectSilence();
  }

  @Test
  void expired_messages_are_delivered_neither_from_a_stream_nor_from_a_queue() {
    Clients clients = relais.clients();
    clients
        .connected(MQTT_5)
        .publish(
            "plant/expiring",
            "0",
            1,
            false,
            Properties.builder().add(Property.MESSAGE_EXPIRY_INTERVAL, 1L).build())
        .publish("plant/expiring", "1", 1);
    long published = relais.administration().store().logTimeMillis();
    await().until(() -> relais.administration().store().logTimeMillis() > published + 1_000);

    expect(clients.connected(MQTT_5).subscribe("$replay/0/plant/expiring", 1), 1, 2);
    expect(clients.connected(MQTT_5).subscribe("$queue/expiring/plant/expiring", 1), 1, 2);
    await().until(() -> relais.count(Counter.DROPPED_EXPIRED) == 2);
  }

  @Test
  void a_client_that_does_not_acknowledge_cannot_copy_a_stream_into_the_store() {
    Clients clients = relais.clients();
    MqttSocket publisher = clients.connected(MQTT_5);
    for (int i = 0; i < 8; i++) {
      publisher.publish("plant/large", "x".repeat(1 << 20), 1);
    }
    MqttSocket lazy =
        clients.connected(MQTT_5, Connecting::persistent).subscribe("$replay/0/plant/large", 1);
    List<Packet.Publish> first = Stream.generate(lazy::expectPublish).limit(4).toList();

    lazy.expectNothingFor(Duration.ofMillis(600));

    first.forEach(message -> lazy.sendPuback(message.packetId()));
    for (int i = 0; i < 4; i++) {
      lazy.receive();
    }
  }

  @Test
  void a_replay_moves_to_another_stream_if_its_own_no_longer_has_its_topics() {
    try (var node = EmbeddedRelais.start();
        Api api = Api.ready(node)) {
      api.send(
              "PATCH",
              "/api/v1/configuration",
              json("{'changes': {'streams.s': {'filter': 'a/#'}}}"))
          .is(200);
      MqttSocket reader = node.clients().connected(MQTT_5).subscribe("$replay/0/a/1", 1);

      api.send(
              "PATCH",
              "/api/v1/configuration",
              json("{'changes': {'streams.s': {'filter': 'a/2'}, 'streams.t': {'filter': 'a/1'}}}"))
          .is(200);
      publish(node.clients().connected(MQTT_5), "a/1", 0, 2, 1);

      expect(reader, 0, 2);
    }
  }

  @Test
  void wrong_subscriptions_and_too_many_are_refused() {
    MqttSocket client = relais.clients().connected(MQTT_5);
    for (int i = 0; i < 16; i++) {
      client.subscribe("$replay/0s/plant/+/none/" + i, 0);
    }

    assertThat(subackReason(client, "$replay/0/plant/none", 0))
        .isEqualTo(ReasonCode.QUOTA_EXCEEDED);
    for (String rest : List.of("1h", "1h/#", "1h/+/a", "1h/home/a", "soon/plant/a", "-1/plant/a")) {
      assertThat(subackReason(client, "$replay/" + rest, 1))
          .isEqualTo(ReasonCode.TOPIC_FILTER_INVALID);
    }
  }

  @Test
  void only_streams_in_memory_have_a_size_limit_by_default(@TempDir Path data) {
    String stream = "streams.s.filter=a";
    try (var onDisk = EmbeddedRelais.start(stream, "store=disk", "data=" + data);
        var inMemory = EmbeddedRelais.start(stream, "store=memory")) {
      assertThat(List.of(onDisk, inMemory))
          .map(node -> node.administration().store().replayStreams().bytesMax())
          .containsExactly(Long.MAX_VALUE, 64L << 20);
    }
  }

  @Test
  void streams_stay_within_their_limit_and_are_deleted_on_request() {
    try (var node = EmbeddedRelais.start("limits.stream-bytes=1KiB");
        Api api = Api.ready(node)) {
      api.send(
              "PATCH", "/api/v1/configuration", json("{'changes': {'streams.s': {'filter': 't'}}}"))
          .is(200);
      publish(node.clients().connected(MQTT_5), "t", 0, 100, 1);

      var stream = api.get("/api/v1/streams").is(200).get("items").get(0);
      assertThat(stream.get("nextOffset").asLong()).isEqualTo(100);
      assertThat(stream.get("bytes").asLong()).isBetween(512L, 1_024L);

      api.send("PATCH", "/api/v1/configuration", json("{'changes': {'streams.s': null}}")).is(200);
      api.delete("/api/v1/backlogs/stream/s").is(200);
      await().until(() -> node.administration().store().replayStreams().all().isEmpty());
    }
  }
}
