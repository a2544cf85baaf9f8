package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.storage.Command;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that a webhook's acknowledged messages survive an outage of its service, together with
/// the stop or crash of a node.
class WebhookBacklogTest {
  @AutoClose private final FakeHttpServer service = new FakeHttpServer().on("/", this::respond);
  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();
  private final List<Integer> accepted = new CopyOnWriteArrayList<>();
  private volatile boolean isUp;

  private Response respond(Request request) {
    if (!isUp) {
      return new Response(503);
    }
    Json.MAPPER
        .readTree(request.body())
        .forEach(event -> accepted.add(Integer.valueOf(event.get("payload").stringValue())));
    return new Response(204);
  }

  private String[] webhookAnd(String... others) {
    List<String> settings = new ArrayList<>(List.of(others));
    for (String setting :
        List.of(
            "name=office",
            "url=" + service.url() + "/",
            "events=message.published",
            "topics=a/#, +/b",
            "queue-events=10",
            "retry-wait=10ms")) {
      settings.add("webhooks.0." + setting);
    }
    return settings.toArray(String[]::new);
  }

  private static void publish(MqttSocket client, int from, int below) {
    for (int n = from; n < below; n++) {
      client.publish("a/b", "" + n, 1 + n % 2);
    }
  }

  private void awaitAccepted(int count) {
    await().atMost(TIMEOUT).until(() -> accepted.size() >= count);
    assertThat(accepted).isEqualTo(IntStream.range(0, count).boxed().toList());
  }

  private static void awaitAlarm(Api api, String text) {
    await().atMost(TIMEOUT).until(() -> api.get("/api/v1/alarms").body().contains(text));
  }

  @Test
  @Tag("faults")
  void messages_survive_restarts_with_and_without_the_webhook_and_lost_events_raise_an_alarm() {
    String[] disk = {"store=disk", "data=" + nodes.home().resolve("data")};
    try (EmbeddedRelais relais = EmbeddedRelais.start(webhookAnd(disk))) {
      publish(relais.clients().connected(MQTT_5).publish("a/b", "-1", 0), 0, 200);
    }
    try (EmbeddedRelais relais = EmbeddedRelais.start(disk);
        Api api = Api.ready(relais)) {
      awaitAlarm(api, "dropped 1 of its events");
      awaitAlarm(api, "backlog-paused");
      assertThat(api.get("/api/v1/backlogs").body()).contains("webhook", "office", ":200,");
    }

    isUp = true;
    try (EmbeddedRelais relais = EmbeddedRelais.start(webhookAnd(disk));
        Api api = Api.ready(relais)) {
      publish(relais.clients().connected(MQTT_5), 200, 210);

      awaitAccepted(210);
      await().until(() -> api.get("/api/v1/webhooks").body().contains("\"queuedEvents\":0"));
    }
  }

  @Test
  void the_backlog_of_a_tenant_is_full_at_its_stored_bytes_and_resumes() {
    String[] settings = webhookAnd("tenants.acme.stored-bytes=4KiB", "webhooks.0.tenant=acme");
    try (EmbeddedRelais relais = EmbeddedRelais.start(settings);
        Api api = Api.ready(relais)) {
      MqttSocket client = relais.clients().connected(MQTT_5);
      int count = 0;
      while (count < 100
          && client.sendPublish("acme/a/b", "" + count, 1, 1).expect(Packet.Puback.class).reason()
              != ReasonCode.QUOTA_EXCEEDED) {
        count++;
      }

      assertThat(count).isBetween(10, 99);
      awaitAlarm(api, "waiting for the webhook office");
      isUp = true;
      awaitAccepted(count);
    }
  }

  @Test
  void messages_arrive_although_another_node_has_requested_the_stream_with_other_topics() {
    isUp = true;
    try (EmbeddedRelais relais = EmbeddedRelais.start(webhookAnd())) {
      var other = new Command.WantedStream("$webhook/office", 1, "other", List.of("webhook"));
      relais
          .administration()
          .submit(new Command.WantFeatureStreams("$webhook/", "n2", List.of(other)))
          .join();

      publish(relais.clients().connected(MQTT_5), 0, 4);

      awaitAccepted(4);
    }
  }

  @Test
  void a_new_webhook_with_the_name_of_a_removed_one_leaves_its_messages_paused() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      MqttSocket client = relais.clients().connected(MQTT_5);
      setWebhooks(api, webhook("acme", "a/#"));
      publish(client, 1, 3);
      setWebhooks(api, "");
      isUp = true;

      setWebhooks(api, webhook("globex", "g/#"));
      client.publish("g/x", "0", 1);

      awaitAccepted(1);
      assertThat(api.get("/api/v1/backlogs").body()).contains("\"office\"", ":2,");
      setWebhooks(api, "");
      setWebhooks(api, webhook("acme", "a/#"));
      awaitAccepted(3);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"['message.published'], 'topics': ['a/#']", "['client.connected']"})
  void a_new_webhook_with_the_name_of_a_removed_one_does_not_get_what_it_has_set_aside(
      String events) {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      String removed =
          "{'name': 'office', 'url': '%s/?acme', 'attempts': 1, 'events': %s}"
              .formatted(service.url(), events);
      setWebhooks(api, removed);
      publish(relais.clients().connected(MQTT_5), 0, 1);
      awaitAlarm(api, "messages-set-aside");
      await()
          .atMost(TIMEOUT)
          .until(() -> api.get("/api/v1/webhooks").body().contains("\"queuedEvents\":0"));
      setWebhooks(api, "");

      setWebhooks(api, webhook("globex", "g/#"));

      api.post("/api/v1/set-aside/webhook/office/retry", "").is(409);
      setWebhooks(api, "");
      setWebhooks(api, removed);
      api.post("/api/v1/set-aside/webhook/office/retry", "").is(200);
    }
  }

  @Test
  void a_restored_webhook_gets_its_own_messages_and_not_those_of_its_successor() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      MqttSocket client = relais.clients().connected(MQTT_5);
      setWebhooks(api, webhook("acme", "a/#"));
      publish(client, 0, 2);
      assertThat(setWebhooks(api, "")).contains("the webhook office pauses its backlog");
      setWebhooks(api, webhook("globex", "g/#"));
      client.publish("g/x", "9", 1);

      setWebhooks(api, webhook("acme", "a/#"));
      isUp = true;

      awaitAccepted(2);
      assertThat(api.get("/api/v1/backlogs").body()).contains("\"office~2\"", ":1,");
    }
  }

  @Test
  void a_webhook_that_stays_configured_sends_its_backlog_to_its_corrected_url() {
    isUp = true;
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      String closed = "http://127.0.0.1:" + ServerProcess.freePort();
      setWebhooks(api, webhook("acme", "a/#").replace(service.url(), closed));
      publish(relais.clients().connected(MQTT_5), 0, 2);

      setWebhooks(api, webhook("acme", "g/#"));

      awaitAccepted(2);
    }
  }

  private String webhook(String owner, String filter) {
    return "{'name': 'office', 'url': '%s/?%s', 'events': ['message.published'], 'topics': ['%s'], 'retry-wait': '10ms'}"
        .formatted(service.url(), owner, filter);
  }

  private static String setWebhooks(Api api, String webhooks) {
    String changes = Api.json("{'changes': {'webhooks': [" + webhooks + "]}}");
    return api.send("PATCH", "/api/v1/configuration", changes).is(200).body();
  }

  @Test
  @Tag("faults")
  void messages_survive_a_crash() {
    nodes.startAlone("n", Map.of(), webhookAnd());
    publish(nodes.clients("n").connected(MQTT_5), 0, 200);

    nodes.kill("n");
    isUp = true;
    nodes.startAlone("n", Map.of(), webhookAnd());

    awaitAccepted(200);
  }

  @Test
  @Tag("cluster")
  void a_cluster_sends_each_message_once_although_its_leader_stops() {
    List<String> names = new ArrayList<>(List.of("a", "b", "c"));
    nodes.embed();
    nodes.start(List.of(webhookAnd(nodes.members("a", "b", "c"))), "a", "b", "c");
    for (int i = 0; i < 3; i++) {
      publish(nodes.clients(names.get(i)).connected(MQTT_5).timeout(TIMEOUT), 20 * i, 20 * i + 20);
    }
    String leader =
        await()
            .atMost(TIMEOUT)
            .until(() -> names.stream().filter(this::hasBacklog).toList(), all -> all.size() == 1)
            .getFirst();

    nodes.stop(leader);
    names.remove(leader);
    isUp = true;
    publish(nodes.clients(names.getFirst()).connected(MQTT_5).timeout(TIMEOUT), 60, 70);

    awaitAccepted(70);
  }

  @Test
  @Tag("cluster")
  void a_new_leader_reports_the_backlog_at_once() {
    nodes.embed();
    nodes.start(List.of(webhookAnd(nodes.members("a", "b", "c"))), "a", "b", "c");
    publish(nodes.clients("a").connected(MQTT_5).timeout(TIMEOUT), 0, 60);

    for (String name : List.of("a", "b", "c")) {
      // a write that the node acknowledges shows that it has applied the messages before it
      nodes.connect(name, name, Connecting::persistent);
      String target = Api.json("{'node': '%s'}".formatted(name));
      await()
          .atMost(TIMEOUT)
          .until(() -> nodes.api(name).post("/api/v1/cluster/transfer", target).status() == 200);

      boolean ledBefore = leads(name);
      long queued = queuedOn(name);
      if (ledBefore && leads(name)) { // a busy machine can cause another election
        assertThat(queued).as("the backlog on %s", name).isEqualTo(60);
      }
    }
  }

  private boolean leads(String node) {
    return "leader".equals(nodes.status(node, "role").get(node));
  }

  private long queuedOn(String node) {
    return nodes
        .api(node)
        .get("/api/v1/webhooks")
        .get("items")
        .valueStream()
        .filter(item -> item.get("node").asString().equals(node))
        .mapToLong(item -> item.get("queuedEvents").asLong())
        .sum();
  }

  private boolean hasBacklog(String node) {
    return nodes.api(node).get("/metrics").body().contains("queued{webhook=\"office\"} 60.0");
  }
}
