package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.Policy;
import io.relais.broker.count.Counter;
import io.relais.broker.tenant.Tenant;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TenantsTest {
  @AutoClose
  private final EmbeddedRelais relais =
      EmbeddedRelais.start(
          List.of(new ChallengeSource()),
          Policy.OPEN,
          "listeners.0.tenants-only=false",
          "listeners.1.tenants-only=false",
          "tenants.acme.users=alice",
          "tenants.acme.connections=2",
          "tenants.acme.sessions=1",
          "tenants.acme.queues=1",
          "tenants.acme.stored-bytes=3000");

  private MqttSocket connect(
      ProtocolVersion version, String user, String id, UnaryOperator<Connecting> more) {
    MqttSocket client = relais.clients().open(version);
    return client.sendConnect(
        id, options -> more.apply(options.username(user).password(ChallengeSource.PASSWORD)));
  }

  private static MqttSocket accepted(MqttSocket client) {
    assertThat(client.expect(Packet.Connack.class).reason()).isEqualTo(ReasonCode.SUCCESS);
    return client;
  }

  private MqttSocket connected(String user, String id) {
    return accepted(connect(MQTT_5, user, id, options -> options));
  }

  @Test
  void a_service_outside_the_tenant_sees_the_prefix_and_can_respond() {
    MqttSocket service = connected("bob", "x").subscribe("+/ask", 1);
    MqttSocket device = connected("alice", "x");
    device
        .publish(
            "ask",
            "?",
            1,
            false,
            Properties.builder().add(Property.RESPONSE_TOPIC, "answer").build())
        .subscribe("#", 1);
    Packet.Publish request = service.receive();
    for (String topic :
        List.of("acme", "acme/", "acme/$x", request.properties().string(Property.RESPONSE_TOPIC))) {
      service.publish(topic, "!", 1);
    }

    assertThat(request.topic()).isEqualTo("acme/ask");
    assertThat(device.receive().topic()).isEqualTo("answer");
    assertThat(
            device
                .sendPublish("$events/client/connected", "", 1, 9)
                .expect(Packet.Puback.class)
                .reason())
        .isEqualTo(ReasonCode.NOT_AUTHORIZED);
    connect(MQTT_5, "bob", "$tenant/acme/x", options -> options)
        .expectRefused(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID);
  }

  @Test
  void tenant_limits_apply_only_to_clients_of_that_tenant() {
    accepted(connect(MQTT_5, "alice", "kept", Connecting::persistent));
    connect(MQTT_5, "alice", "more", Connecting::persistent)
        .expectRefused(ReasonCode.QUOTA_EXCEEDED);
    connected("alice", "second");
    connect(MQTT_5, "alice", "third", options -> options).expectRefused(ReasonCode.QUOTA_EXCEEDED);
    MqttSocket device = connected("alice", "second").publishRetained("a", "x".repeat(2_000), 1);
    var large = new Packet.Publish(false, 1, true, "b", 7, Properties.NONE, new byte[2_000]);

    assertThat(
            device
                .send(large)
                .expect(Packet.Puback.class)
                .properties()
                .string(Property.REASON_STRING))
        .contains("tenants.acme.stored-bytes");
    connected("bob", "third").send(large).expectAck(PacketType.PUBACK, 7);
    assertThat(
            device
                .publishRetained("a", "", 1)
                .send(large)
                .expect(Packet.Puback.class)
                .reason()
                .isError())
        .isFalse();
    try (Api api = Api.ready(relais)) {
      assertThat(api.get("/api/v1/tenants").get("items").toString())
          .contains(
              Api.json(
                  "'connections':2,'connectionsMax':2,'sessions':1,'sessionsMax':1,'storedBytes':2118"));
      assertThat(
              api.post("/api/v1/explain/publish", Api.json("{'username': 'alice', 'topic': 'a'}"))
                  .body())
          .contains("the mount point changes the topic to 'acme/a'");
      assertThat(
              api.post(
                      "/api/v1/explain/connect",
                      Api.json("{'username': 'alice', 'clientId': 'new'}"))
                  .body())
          .contains("has reached its connection limit");
      assertThat(
              api.post(
                      "/api/v1/explain/subscribe",
                      Api.json("{'clientId': '$tenant/acme/away', 'filter': 'a'}"))
                  .text("outcome"))
          .isEqualTo("allowed");
      assertThat(api.get("/api/v1/configuration/warnings").body()).contains("Set tenants-only");
    }
  }

  @Test
  void a_forgotten_session_loses_its_oldest_messages_and_does_not_stop_its_tenant() {
    Api api = change("'limits.tenant-eviction': true");
    accepted(connect(MQTT_5, "alice", "forgotten", Connecting::persistent))
        .subscribe("#", 1)
        .disconnect();
    await().until(() -> tenant().stored().connectedBesides("") == 0);
    MqttSocket device = connected("alice", "device").publishRetained("kept", "retained", 1);

    for (int i = 0; i < 100; i++) {
      device.publish("live", Integer.toString(i), 1);
    }

    assertThat(tenant().stored().bytes()).isBetween(2_500L, 3_100L);
    MqttSocket back = accepted(connect(MQTT_5, "alice", "forgotten", Connecting::persistent));
    long evicted = relais.count(Counter.DROPPED_TENANT_FULL);
    // `evicted` also counts the queued copy of the retained message, which was evicted first
    for (long i = evicted - 1; i < 100; i++) {
      assertThat(MqttSocket.text(back.receive())).isEqualTo(Long.toString(i));
    }
    assertThat(device.subscribe("kept", 1).receive().retain()).isTrue();
    await()
        .untilAsserted(
            () ->
                assertThat(api.get("/api/v1/alarms").body())
                    .contains("tenants.acme.stored-bytes", "offline sessions")
                    .doesNotContain("limits.store-bytes"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'limits.queue-full': 'reject', 'limits.tenant-eviction': true",
        "'limits.queue-full': 'drop-oldest'"
      })
  void without_eviction_a_full_tenant_keeps_its_messages_and_refuses_new_ones(String changes) {
    change(changes).close();
    accepted(connect(MQTT_5, "alice", "forgotten", Connecting::persistent))
        .subscribe("#", 1)
        .disconnect();
    await().until(() -> tenant().stored().connectedBesides("") == 0);
    MqttSocket device = connected("alice", "device").publish("a", "x".repeat(2_000), 1);

    assertThat(
            device.sendPublish("a", "x".repeat(2_000), 1, 9).expect(Packet.Puback.class).reason())
        .isEqualTo(ReasonCode.QUOTA_EXCEEDED);
    assertThat(tenant().count(Tenant.Count.EVICTED_MESSAGES)).isZero();
    assertThat(relais.count(Counter.DROPPED_STORE_FULL)).isZero();
  }

  private Api change(String changes) {
    Api api = Api.ready(relais);
    api.send("PATCH", "/api/v1/configuration", Api.json("{'changes': {" + changes + "}}")).is(200);
    return api;
  }

  private Tenant tenant() {
    return relais.administration().access().tenancy().all().getFirst();
  }

  @Test
  void a_tenant_creates_no_more_queues_than_its_limit() throws MalformedPacket {
    Packet.Subscription first = MqttSocket.subscription("$queue/first/a", 1);
    Packet.Subscription second = MqttSocket.subscription("$queue/second/a", 1);
    ReasonCode granted = ReasonCode.granted(1);

    for (UnaryOperator<Connecting> customizer :
        List.<UnaryOperator<Connecting>>of(same -> same, Connecting::persistent)) {
      MqttSocket consumer = accepted(connect(MQTT_5, "alice", "x", customizer));
      assertThat(consumer.suback(Properties.NONE, first, second).reasons())
          .containsExactly(granted, ReasonCode.QUOTA_EXCEEDED);
    }
    assertThat(connected("bob", "x").suback(Properties.NONE, second).reasons())
        .containsOnly(granted);

    relais.administration().queues().delete(SubscriptionFilter.parse("$queue/first/acme/a")).join();
    assertThat(connected("alice", "y").suback(Properties.NONE, second).reasons())
        .containsOnly(granted);
  }

  @Test
  void rules_and_bans_that_miss_tenant_clients_cause_warnings() {
    connected("alice", "pump-1");
    try (Api api = Api.ready(relais)) {
      api.put(
          "/api/v1/authorization/rules",
          Api.json(
              "[{'effect': 'deny', 'filter': 'firmware/#'}, {'effect': 'allow', 'filter': '#'}]"));
      api.post("/api/v1/bans", Api.json("{'kind': 'client', 'value': 'pump-1'}")).is(201);

      assertThat(api.get("/api/v1/configuration/warnings").body()).contains("+/firmware/#");
      await()
          .untilAsserted(
              () ->
                  assertThat(api.get("/api/v1/alarms").body())
                      .contains("deny firmware/#", "The ban of 'pump-1'", "$tenant/acme/pump-1"));
    }
  }

  @Test
  void wills_are_kept_until_a_tenant_stores_twice_its_limit() {
    MqttSocket service = connected("bob", "service").subscribe("acme/status", 1);
    for (String name : List.of("once", "twice")) {
      connected("bob", name).publishRetained("acme/" + name, "x".repeat(3_000), 1);
      accepted(connect(MQTT_5, "alice", "lamp", options -> options.will("status", name, 1, false)));
      connected("alice", "lamp").publish("status", "back", 1);
    }

    assertThat(IntStream.range(0, 3).mapToObj(_ -> new String(service.receive().payload(), UTF_8)))
        .containsExactlyInAnyOrder("once", "back", "back");
  }

  @Test
  void a_client_of_3_1_1_gets_its_earlier_acknowledgements_before_a_refusal_ends_its_connection() {
    MqttSocket device =
        accepted(connect(ProtocolVersion.MQTT_3_1_1, "alice", "old", options -> options));
    device.sendTogether(
        IntStream.of(1, 2)
            .mapToObj(
                id ->
                    new Packet.Publish(
                        false, 1, true, "t" + id, id, Properties.NONE, new byte[2_000]))
            .toArray(Packet[]::new));

    device.expectAck(PacketType.PUBACK, 1);
    device.expectClosed();
  }

  @Test
  void a_client_that_is_assigned_to_a_tenant_must_reconnect() {
    MqttSocket staying = connected("alice", "x");
    MqttSocket moved = connected("bob", "x").publishRetained("globex/a", "b", 1);
    try (Api api = Api.ready(relais)) {
      api.send(
              "PATCH",
              "/api/v1/configuration",
              Api.json(
                  "{'changes': {'tenants.globex': {'users': ['bob'], 'rates': {'subscribes': 1}}}}"))
          .is(200);
    }

    moved.expectRefused(ReasonCode.ADMINISTRATIVE_ACTION);
    staying.sendPing().expect(Packet.Pingresp.class);
    MqttSocket again = connected("bob", "x");
    assertThat(
            again
                .suback(
                    Properties.NONE,
                    MqttSocket.subscription("a", 0),
                    MqttSocket.subscription("b", 0))
                .reasons())
        .endsWith(ReasonCode.QUOTA_EXCEEDED);
    assertThat(again.receive().topic()).isEqualTo("a");
  }
}
