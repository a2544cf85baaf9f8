package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.next;
import static io.relais.systemtests.telemetry.Asking.publish;
import static io.relais.systemtests.telemetry.Asking.rule;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.RuleFaultsTest.BIRTH;
import static io.relais.systemtests.telemetry.RuleFaultsTest.DATA;
import static io.relais.systemtests.telemetry.RuleFaultsTest.SWAPPED_BIRTH;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Tests the features that an operator sets up for a tenant. Each test uses two tenants with the
/// same client IDs and topics. The tests share one node, so each test has its own topics.
class TenantFeaturesTest {
  // The index of each listener.
  private static final int ACME = 0;
  private static final int OUTSIDE = 1;
  private static final int GLOBEX = 2;
  private static final int FULL = 3;

  @RegisterExtension
  private static final EmbeddedRelais relais =
      EmbeddedRelais.startInTenant(
          "listeners.0.name=tcp",
          "tenants.acme.listeners=tcp",
          "listeners.1.name=outside",
          "listeners.1.transport=tcp",
          "listeners.3.name=full",
          "listeners.3.bind=127.0.0.1:0",
          "tenants.initech.listeners=full",
          "tenants.initech.stored-bytes=1",
          "streams.all.filter=+/log/#");

  private final Api api = Api.ready(relais);

  private final MqttSocket acme = connect(ACME, "pump", options -> options);
  private final MqttSocket globex = connect(GLOBEX, "pump", options -> options);

  private static MqttSocket connect(
      int listener, String clientId, UnaryOperator<Connecting> customizer) {
    var clients = new Clients(new BrokerUnderTest.Elsewhere(relais.listener(listener)));
    MqttSocket client = relais.closing(clients).open(MQTT_5).timeout(ProcessCluster.TIMEOUT);
    client.connect(clientId, customizer);
    return client;
  }

  private static String encoded(String name) {
    return URLEncoder.encode(name, UTF_8);
  }

  private Api.Answer configure(String changes) {
    return api.send("PATCH", "/api/v1/configuration", json("{'changes': {" + changes + "}}"));
  }

  @Test
  void exclusive_subscriptions_delayed_messages_and_wills_stay_in_their_tenant() {
    acme.subscribe("$exclusive/jobs/#", 1);
    globex.subscribe("$exclusive/jobs/#", 1);

    acme.publish("$delayed/0/jobs/later", "delayed", 1);
    assertThat(next(acme, 1)).containsExactly("jobs/later delayed");
    connect(ACME, "valve", options -> options.will("jobs/will", "gone", 1, false)).cut();

    assertThat(next(acme, 1)).containsExactly("jobs/will gone");
    globex.expectSilence();
  }

  @Test
  void queues_with_the_same_name_store_and_delete_only_the_jobs_of_their_tenant() {
    for (MqttSocket tenant : List.of(acme, globex)) {
      tenant.subscribe("$queue/workers/work", 1).unsubscribe("$queue/workers/work");
    }
    globex.publish("work", "of globex", 1);
    acme.publish("work", "of acme", 1);

    api.delete("/api/v1/queues/workers").is(409);
    api.delete("/api/v1/queues/workers?filter=globex/work").is(204);

    assertThat(next(acme.subscribe("$queue/workers/work", 1), 1)).containsExactly("work of acme");
    acme.expectSilence();
    globex.subscribe("$queue/workers/work", 1).expectSilence();
  }

  @Test
  void one_stream_for_all_tenants_replays_only_the_messages_of_the_subscriber() {
    globex.publish("log/a", "of globex", 1);
    acme.publish("log/a", "of acme", 1);

    assertThat(next(acme.subscribe("$replay/0/log/#", 1), 1)).containsExactly("log/a of acme");
    acme.expectSilence();
  }

  @Test
  void sparkplug_metrics_are_read_with_the_birth_of_their_own_tenant() {
    rule(
        api,
        "edge",
        "{'filter': '{tenant}/spBv1.0/g/NDATA/e', 'to': [], 'republish': {'topic': '{tenant}/edge', 'split': true}}");
    publish(acme, "spBv1.0/g/NBIRTH/e", BIRTH, Properties.NONE);
    publish(globex, "spBv1.0/g/NBIRTH/e", SWAPPED_BIRTH, Properties.NONE);

    publish(acme.subscribe("edge/#", 1), "spBv1.0/g/NDATA/e", DATA, Properties.NONE);
    publish(globex.subscribe("edge/#", 1), "spBv1.0/g/NDATA/e", DATA, Properties.NONE);

    assertThat(next(acme, 1)).containsExactly("edge/level -12");
    assertThat(next(globex, 1)).containsExactly("edge/count 4294967284");
  }

  @Test
  void sparkplug_certificates_and_rebirth_commands_stay_in_their_tenant() {
    String certificate = "$sparkplug/certificates/spBv1.0/hall/NBIRTH/e";
    publish(acme, "spBv1.0/hall/NBIRTH/e", BIRTH, Properties.NONE);
    api.post(
            "/api/v1/publish",
            json("{'topic': 'globex/spBv1.0/hall/NBIRTH/e', 'qos': 1, 'encoding': 'base64', 'payload': '%s'}")
                .formatted(SWAPPED_BIRTH))
        .is(200);
    MqttSocket outside = connect(OUTSIDE, "host", options -> options);

    assertThat(acme.subscribe(certificate, 1).receive().payload())
        .asBase64Encoded()
        .isEqualTo(BIRTH);
    assertThat(globex.subscribe(certificate, 1).receive().payload())
        .asBase64Encoded()
        .isEqualTo(SWAPPED_BIRTH);
    outside
        .subscribe("$sparkplug/#", 1)
        .expectNothingRetained(connect(OUTSIDE, "other", options -> options));

    acme.subscribe("spBv1.0/hall/NCMD/e", 1);
    globex.subscribe("spBv1.0/hall/NCMD/e", 1);
    connect(ACME, "host", options -> options).publish("spBv1.0/hall/NCMD/e", "rebirth", 1);
    assertThat(next(acme, 1)).containsExactly("spBv1.0/hall/NCMD/e rebirth");
    globex.expectSilence();
  }

  @Test
  void a_full_tenant_cannot_store_more_through_sparkplug_certificates() {
    MqttSocket edge = connect(FULL, "edge", options -> options);
    MqttSocket service =
        connect(OUTSIDE, "service", options -> options).publishRetained("initech/filler", "x", 1);
    service.subscribe("$tenant/initech/$sparkplug/#", 1);

    publish(edge, "spBv1.0/full/NBIRTH/e", BIRTH, Properties.NONE);

    assertThat(service.receive().qos()).isZero();
    assertThat(retained("$tenant/initech/#")).isEmpty();
  }

  @Test
  void deleting_the_data_of_a_tenant_leaves_its_neighbours_data_intact() {
    for (int listener : List.of(ACME, GLOBEX)) {
      connect(listener, "kept", Connecting::persistent)
          .publishRetained("kept", "1", 1)
          .publishRetained("$vendor/kept", "1", 1)
          .disconnect();
    }

    api.delete("/api/v1/clients/" + encoded("$tenant/acme/kept") + "?session=true").is(204);
    for (String filter : List.of("acme/#", "$tenant/acme/#")) {
      api.delete("/api/v1/retained?filter=" + encoded(filter)).is(204);
    }

    assertThat(retained("+/kept")).containsExactly("globex/kept");
    assertThat(retained("$tenant/+/$vendor/kept")).containsExactly("$tenant/globex/$vendor/kept");
    assertThat(api.get("/api/v1/sessions?filter=kept").get("items").findValuesAsString("clientId"))
        .containsExactly("$tenant/globex/kept");
  }

  private List<String> retained(String filter) {
    return api.get("/api/v1/retained?filter=" + encoded(filter))
        .is(200)
        .get("items")
        .findValuesAsString("topic");
  }

  @Test
  void a_proposed_data_rule_is_the_same_below_the_mount_point() {
    for (String topic :
        List.of(
            "shellies/plug-1/relay/0/power",
            "hall/sensor/temp/state",
            "a1b2c3d4/status",
            "homie/lamp/light/on",
            "spBv1.0/g/NDATA/e")) {
      String outside = proposal(topic);

      assertThat(proposal("acme/" + topic))
          .isEqualTo(outside.replace("\"filter\":\"", "\"filter\":\"acme/"))
          .contains("acme/");
    }
  }

  private String proposal(String topic) {
    return api.post(
            "/api/v1/rules/proposal",
            json("{'messages': [{'topic': '%s', 'payload': '1'}]}").formatted(topic))
        .is(200)
        .get("rule")
        .toString();
  }

  @Test
  void a_discovered_device_is_read_recorded_and_switched_in_its_own_tenant() {
    String config =
        json("{'name': 'Pump', 'cmd_t': 'pump/set', 'stat_t': 'pump/state', 'dev': {'ids': 'p'}}");
    MqttSocket outside = connect(OUTSIDE, "pump", options -> options).subscribe("pump/set", 1);
    outside.publishRetained("pump/state", "OFF", 1);
    acme.publishRetained("homeassistant/switch/p/config", config, 1)
        .publishRetained("pump/state", "ON", 1)
        .subscribe("pump/set", 1);
    globex
        .publishRetained("homeassistant/switch/p/config", config, 1)
        .publishRetained("pump/state", "OFF", 1)
        .subscribe("pump/set", 1);
    String device = "/api/v1/discovery/devices/" + encoded("$tenant/acme/ha:p");
    soon(
        () ->
            assertThat(api.get(device).is(200).content().at("/entities/0/value").toString())
                .isEqualTo("true"));
    JsonNode entity = api.post(device + "/history", "").is(200).content().at("/entities/0");

    api.post(
            device + "/commands",
            json("{'entity': 'switch/p', 'action': 'off', 'confirm': '%s'}")
                .formatted(entity.at("/control/fingerprint").asString()))
        .is(200);

    assertThat(next(acme, 1)).containsExactly("pump/set OFF");
    globex.expectSilence();
    outside.expectSilence();
    String tile =
        "{'kind': 'value', 'title': 'Pump', 'measurement': '', 'field': '', 'device': '$tenant/acme/ha:p', 'entity': 'switch/p'}";
    api.put("/api/v1/boards/acme", json("{'tiles': [" + tile + "]}")).is(204);
    assertThat(api.get("/api/v1/boards/acme").is(200).body()).contains("acme/pump/set");
    assertThat(api.get("/api/v1/rules").is(200).body()).contains("acme/pump/state");
  }

  @Test
  void a_webhook_of_a_tenant_gets_only_its_events_and_nothing_while_the_tenant_is_unknown()
      throws IOException {
    try (var service = new Service()) {
      String webhook =
          "'webhooks': [{'name': 'office', 'url': '%s', 'tenant': '%s', 'batch-time': '0s', 'events': ['client.connected', 'message.published'], 'topics': ['%s']}]";
      assertThat(configure(webhook.formatted(service.url(), "acme", "acme/#")).is(400).body())
          .contains("write '#'");
      assertThat(
              configure(
                      webhook
                          .formatted(service.url(), "acme", "#")
                          .replace("client.connected", "alarm.raised"))
                  .is(400)
                  .body())
          .contains("use a webhook without a tenant");
      service.status = 503;
      configure(webhook.formatted(service.url(), "globex", "door/#")).is(200);
      globex.publish("door/a", "still queued when the tenant changes", 1);
      configure(webhook.formatted(service.url(), "acmee", "door/#")).is(200);
      connect(ACME, "early", options -> options).publish("door/a", "early", 1);
      assertThat(api.get("/api/v1/webhooks").body()).contains("The tenant 'acmee' does not exist");
      assertThat(api.get("/api/v1/webhooks").content().at("/items/0/queuedEvents").asInt(-1))
          .isZero();
      service.status = 204;
      configure(webhook.formatted(service.url(), "acme", "door/#")).is(200);

      for (int listener : List.of(OUTSIDE, GLOBEX, ACME)) {
        connect(listener, "door", options -> options).publish("door/a", "from " + listener, 1);
      }

      soon(
          () ->
              assertThat(
                      service.bodies.stream()
                          .flatMap(body -> Json.MAPPER.readTree(body).valueStream()))
                  .map(
                      event ->
                          String.join(
                              " ",
                              event.get("event").asString(),
                              event.get("clientId").asString(),
                              event.path("listener").asString("")
                                  + event.path("topic").asString("")))
                  .containsExactlyInAnyOrder(
                      "client.connected door tcp", "message.published door door/a"));
      configure("'webhooks': []").is(200);
    }
  }

  @Test
  void a_bridge_with_the_mount_point_as_local_prefix_serves_one_tenant() {
    EmbeddedRelais other = relais.closing(EmbeddedRelais.start());
    MqttSocket remote = other.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT);
    remote.publishRetained("site/in", "hello", 1).subscribe("site/out", 1);
    acme.subscribe("site/in", 1);
    globex.subscribe("site/in", 1);

    configure(
            "'bridges.site': {'url': 'mqtt://127.0.0.1:%d', 'topics': [{'filter': 'acme/responses/#', 'direction': 'in'}, {'filter': 'site/#', 'direction': 'both', 'local-prefix': 'acme/'}]}"
                .formatted(other.tcp().getPort()))
        .is(200);

    assertThat(next(acme, 1)).containsExactly("site/in hello");
    globex.publish("site/out", "of globex", 1).expectSilence();
    Properties responseTopic =
        Properties.builder().add(Property.RESPONSE_TOPIC, "responses/1").build();
    acme.subscribe("responses/#", 1).publish("site/out", "of acme", 1, false, responseTopic);
    Packet.Publish request = remote.receive();
    assertThat(MqttSocket.text(request)).isEqualTo("of acme");
    remote.publish(requireNonNull(request.properties().string(Property.RESPONSE_TOPIC)), "done", 1);
    assertThat(next(acme, 1)).containsExactly("responses/1 done");
    configure("'bridges.site': null").is(200);
  }

  @Test
  void an_alarm_on_the_values_of_a_tenant_reaches_a_channel_in_that_tenant() {
    api.put("/api/v1/channels/acme", json("{'type': 'mqtt', 'to': 'acme/alarms'}")).is(204);
    rule(
        api,
        "freezer",
        "{'filter': 'acme/freezer', 'alarms': [{'name': 'Too warm', 'field': 'value', 'above': -12, 'channels': ['acme']}]}");

    globex.subscribe("alarms", 1).publish("freezer", "77", 1);
    acme.subscribe("alarms", 1).publish("freezer", "55", 1);

    assertThat(MqttSocket.text(acme.receive())).contains("Too warm", "55");
    globex.expectSilence();
  }

  @Test
  void the_api_publishes_to_unsubscribes_and_disconnects_the_client_of_one_tenant() {
    String client = "/api/v1/clients/" + encoded("$tenant/acme/pump");
    acme.subscribe("$share/g/orders", 1);
    globex.subscribe("$share/g/orders", 1);

    api.post(
            "/api/v1/publish",
            json(
                "{'topic': 'acme/orders', 'payload': 'stop', 'qos': 1, 'properties': {'responseTopic': 'acme/done'}}"))
        .is(200);
    Packet.Publish order = acme.receive();
    api.delete(client + "/subscriptions?filter=" + encoded("$share/g/acme/orders")).is(204);
    api.delete(client).is(204);

    assertThat(order.topic()).isEqualTo("orders");
    assertThat(order.properties().string(Property.RESPONSE_TOPIC)).isEqualTo("done");
    acme.expectRefused(ReasonCode.ADMINISTRATIVE_ACTION);
    globex.expectSilence();
  }

  @Test
  void traces_explanations_and_the_device_memory_tell_the_tenants_apart() {
    api.post("/api/v1/traces", json("{'name': 'pump', 'clientId': '$tenant/acme/pump'}")).is(201);

    globex.subscribe("Traced/+", 1).publish("traced/globex", "1", 1);
    acme.subscribe("Traced/#", 1).publish("traced/acme", "1", 1);

    for (String path : List.of("traces/pump/download", "devices/" + encoded("$tenant/acme/pump"))) {
      soon(
          () ->
              assertThat(api.get("/api/v1/" + path).is(200).body())
                  .contains("traced/acme")
                  .doesNotContain("globex"));
    }
    assertThat(
            api.post(
                    "/api/v1/explain/publish",
                    json("{'clientId': '$tenant/acme/pump', 'topic': 'traced/a'}"))
                .is(200)
                .body())
        .contains("'$tenant/acme/pump' subscribes to 'acme/Traced/#'")
        .doesNotContain("globex");
  }
}
