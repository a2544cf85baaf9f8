package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.ApiClient;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Checks that the API of n1 covers clients that are connected to n2 and n3.
class OneApiTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static LoopbackCluster cluster;
  private static Api api;

  private final Clients second = clientsOf("n2");
  private final Clients third = clientsOf("n3");

  @BeforeAll
  static void start(@TempDir Path data) {
    cluster =
        new LoopbackCluster(
            data,
            "limits.queue-messages=5",
            "limits.queue-full=drop-oldest",
            "metrics.slow-subscribers.threshold=1ms");
    api = Api.ready(cluster.node("n1"));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void close() {
    second.close();
    third.close();
  }

  @Test
  void metrics_are_added_up_and_shared_data_counts_once() {
    connect(second, "counted-2").publish("counted", "one", 1);
    connect(third, "counted-3").publish("counted", "two", 1);
    post("publish", "{'topic': 'counted', 'payload': 'kept', 'retain': true}").is(200);

    soon(
        () -> {
          JsonNode gauges = get("metrics").get("gauges");
          assertThat(gauges.get("clientsConnected").asInt()).isEqualTo(2);
          assertThat(gauges.get("messagesRetained").asInt()).isEqualTo(1);
          assertThat(get("metrics?node=n3").at("/gauges/clientsConnected").asInt()).isEqualTo(1);
          assertThat(column("listeners", "node")).contains("n1", "n2", "n3");
          assertThat(column("nodes", "cpuPercent")).hasSize(3).doesNotContain("");
        });
    assertThat(column("listeners?node=n2", "node")).containsOnly("n2");
    assertThat(column("authentication", "name")).isNotEmpty().doesNotHaveDuplicates();
    assertThat(api.get("/api/v1/metrics?node=n9").is(400).body()).contains("n1, n2, n3");
    assertThat(api.get("/metrics").body())
        .contains("relais_clients_connected 0")
        .containsPattern("relais_cluster_replications_total [1-9]");
    soon(
        () ->
            assertThat(get("metrics/history?name=clientsConnected").at("/series/0/points"))
                .anyMatch(point -> point.get(1).asInt() == 2));
  }

  @Test
  void of_simultaneous_saves_of_one_version_on_all_nodes_one_succeeds() {
    String path = "/api/v1/boards/raced";
    String board =
        Api.json("{'tiles': [{'kind': 'value', 'title': '?', 'measurement': 'm', 'field': 'f'}]}");
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int round = 0; round < 5; round++) {
        String version = api.put(path, board).headers().firstValue("ETag").orElseThrow();
        List<CompletableFuture<Integer>> saves =
            Stream.of("n1", "n2", "n3")
                .map(
                    node ->
                        CompletableFuture.supplyAsync(
                            () ->
                                api.on(cluster.node(node))
                                    .send(
                                        "PUT", path, board.replace("?", node), "If-Match", version)
                                    .status(),
                            threads))
                .toList();

        assertThat(saves).map(CompletableFuture::join).containsExactlyInAnyOrder(204, 412, 412);
      }
    }
  }

  @Test
  void each_subscriber_and_each_message_counts_once() {
    post("topic-metrics", "{'filter': 'once/#'}").is(201);
    for (String node : List.of("n2", "n3")) {
      soon(() -> assertThat(column("topic-metrics?node=" + node, "filter")).hasSize(1));
    }
    connect(second, "once-transient").subscribe("once/#", 1);
    persistent(third, "once-persistent", "once/#");
    persistent(third, "once-offline", "once/#").close();
    connect(second, "once-member-2").subscribe("$share/g/once/#", 0);
    connect(third, "once-member-3").subscribe("$share/g/once/#", 0);
    soon(
        () ->
            assertThat(column("sessions?filter=once-", "connected"))
                .containsExactly("false", "true"));

    connect(third, "once-publisher").publish("once/a", "hello", 1);

    soon(() -> assertThat(column("topic-metrics", "messagesOut")).containsExactly("3"));
    assertThat(column("topic-metrics", "messagesIn")).containsExactly("1");
    assertThat(column("topics?filter=once/", "subscribers")).containsExactly("2", "3");
    List<String> past = column("explain/messages?topic=once/a", "id");
    assertThat(past).hasSize(1);
    assertThat(get("explain/messages/" + past.getFirst()).toString())
        .contains("subscribers on n2", "\"node\":\"n3\"");
    soon(
        () ->
            assertThat(post("publish", "{'topic': 'once/b'}").get("matched").asInt()).isEqualTo(4));
    soon(
        () ->
            assertThat(
                    post(
                            "explain/publish",
                            "{'clientId': 'once-publisher', 'topic': 'once/b', 'qos': 1}")
                        .body())
                .contains(
                    "is connected from /127.0.0.1",
                    "3 sessions and 1 shared group",
                    "sent to 'once-transient'",
                    "sent to 'once-persistent'",
                    "queued for 'once-offline'"));
    String rules =
        "[{'effect': 'deny', 'action': 'subscribe', 'filter': 'once/#'}, {'effect': 'allow', 'action': 'all', 'filter': '#'}]";
    soon(() -> assertThat(post("authorization/rules/try", rules).get("changes")).hasSize(5));
  }

  @Test
  void a_subscription_of_a_client_on_another_node_can_be_removed() {
    connect(third, "leaving").subscribe("leaving", 0);
    soon(() -> assertThat(column("subscriptions?clientId=leaving", "node")).containsExactly("n3"));

    api.delete("/api/v1/clients/leaving/subscriptions?filter=leaving").is(204);

    assertThat(column("subscriptions?clientId=leaving", "node")).isEmpty();
  }

  @Test
  void clients_without_subscriptions_do_not_end_the_list() {
    for (int i = 0; i < 3; i++) {
      connect(third, "a-idle-" + i);
    }

    connect(third, "a-subscriber").subscribe("a", 0);

    assertThat(column("subscriptions?limit=1", "clientId")).containsExactly("a-subscriber");
  }

  @Test
  void the_drops_of_all_nodes_form_one_list() {
    persistent(third, "full", "full").close();
    soon(() -> assertThat(column("sessions?filter=full", "connected")).containsExactly("false"));
    MqttSocket publisher = connect(third, "filling-3");

    for (int i = 0; i < 6; i++) {
      publisher.publish("full", "message", 1);
    }
    connect(second, "filling-2").publish("full", "message", 1);

    JsonNode first = get("drops?clientId=full&limit=1");
    JsonNode rest = get("drops?clientId=full&cursor=" + first.get("next").asString());
    assertThat(rest.get("items")).hasSize(1);
    assertThat(Stream.of(first, rest).map(page -> page.at("/items/0/node").asString()))
        .containsExactlyInAnyOrder("n2", "n3");
    assertThat(get("drops/reasons").get("items"))
        .filteredOn(item -> item.get("reason").asString().equals("queue-full"))
        .extracting(item -> item.get("count").asInt())
        .containsExactly(2);
  }

  @Test
  void a_slow_subscriber_on_another_node_is_listed_and_cleared() {
    MqttSocket slow = connect(third, "slow");
    slow.subscribe("slow", 1);

    MqttSocket fast = connect(second, "fast");

    soon(
        () -> {
          fast.publish("slow", "never acknowledged", 1);
          assertThat(column("slow-subscribers", "clientId")).contains("slow");
        });
    slow.close();
    soon(() -> api.get("/api/v1/clients/slow").is(404));
    api.delete("/api/v1/slow-subscribers").is(204);
    soon(() -> assertThat(column("slow-subscribers", "clientId")).doesNotContain("slow"));
  }

  @Test
  void a_trace_follows_a_client_from_node_to_node() {
    Api other = api.on(cluster.node("n2"));
    post("traces", "{'name': 'moves', 'clientId': 'mover', 'payloadBytes': 65536}").is(201);
    for (String node : List.of("n2", "n3")) {
      soon(() -> get("traces/moves?node=" + node));
    }

    MqttSocket mover = connect(third, "mover");
    // more trace data than one node sends to another in a single response
    for (int i = 0; i < 12; i++) {
      mover.publish("moves/before", "x".repeat(60_000), 1);
    }
    connect(second, "mover").publish("moves/after", "hello", 1);

    soon(
        () ->
            assertThat(
                    recording("moves")
                        .lines()
                        .filter(line -> line.contains("> PUBLISH"))
                        .map(line -> line.replaceAll(".*\\[(n\\d)].*", "$1"))
                        .collect(Collectors.joining()))
                .isEqualTo("n3".repeat(12) + "n2"));
    other.post("/api/v1/traces/moves/stop", "").is(200);
    soon(() -> assertThat(get("traces/moves").get("endedBy").asString()).isEqualTo("stopped"));
    assertThat(get("traces/moves").get("entries").asLong())
        .isEqualTo(recording("moves").lines().count());
    other.post("/api/v1/traces", json("{'name': 'moves', 'topic': 'a'}")).is(409);
    other.delete("/api/v1/traces/moves").is(204);
    soon(() -> api.get("/api/v1/traces/moves").is(404));
  }

  @Test
  void the_trace_of_a_topic_shows_deliveries_on_other_nodes() {
    post("traces", "{'name': 'far', 'topic': 'far'}").is(201);
    for (String node : List.of("n2", "n3")) {
      soon(() -> get("traces/far?node=" + node));
    }
    connect(third, "far").subscribe("far", 1);

    MqttSocket publisher = connect(second, "near");
    publisher.publish("far", "hello", 0);
    publisher.publish("far", "hello", 1);

    soon(
        () ->
            assertThat(recording("far"))
                .containsOnlyOnce("PUBLISH q0")
                .containsOnlyOnce("PUBLISH q1")
                .containsPattern("n3.*sent to 'far'.*QoS 0")
                .containsPattern("n3.*sent to 'far'.*QoS 1"));
  }

  @Test
  void a_live_timeline_follows_a_client_from_node_to_node() {
    Queue<String> events = new ConcurrentLinkedQueue<>();
    URI first = URI.create("http://127.0.0.1:" + cluster.node("n1").api().getPort());
    try (var thread = Executors.newVirtualThreadPerTaskExecutor();
        var client = new ApiClient(first).withToken(Objects.requireNonNull(api.token()))) {
      var _ =
          thread.submit(
              () -> {
                client.listen("/api/v1/clients/live/timeline/live", (_, data) -> events.add(data));
                return true;
              });

      Map.of("n2", second, "n3", third)
          .forEach(
              (node, clients) -> {
                MqttSocket live = connect(clients, "live");
                soon(
                    () -> {
                      live.publish("live", "hello", 1);
                      assertThat(events)
                          .anyMatch(event -> event.contains("PUBACK") && event.contains(node));
                    });
              });
    }

    assertThat(column("clients/live/timeline?limit=1000", "node")).containsOnly("n2", "n3");
  }

  @Test
  void a_device_that_moves_is_one_entry_and_two_with_one_id_are_flagged() {
    connect(second, "roaming").publish("roaming/a", "on n2", 1);
    connect(third, "roaming").publish("roaming/b", "on n3", 1);

    soon(() -> assertThat(column("devices?filter=roaming", "node")).containsExactly("n3"));
    assertThat(get("devices/roaming").findValuesAsString("payload"))
        .containsExactlyInAnyOrder("on n2", "on n3");
    assertThat(column("devices?filter=roaming&only=duplicate", "state")).isEmpty();

    List.of(second, third, second).forEach(node -> connect(node, "roaming"));
    soon(
        () ->
            assertThat(column("devices?filter=roaming&only=duplicate", "state"))
                .containsExactly("connected"));
    api.delete("/api/v1/devices/roaming").is(204);
    assertThat(get("devices/roaming").get("connections")).hasSize(1);
  }

  @Test
  void the_busiest_client_of_all_nodes_comes_first() {
    connect(second, "rated-a");
    MqttSocket busy = connect(third, "rated-b");

    soon(
        () -> {
          busy.publish("rated", "x", 1);
          assertThat(column("clients?filter=rated&sort=messages&limit=1", "clientId"))
              .containsExactly("rated-b");
        });
  }

  @Test
  void every_node_reloads_its_configuration() {
    post("configuration/reload", "").is(200);

    soon(
        () ->
            assertThat(get("audit").get("items"))
                .filteredOn(entry -> entry.toString().contains("reload"))
                .hasSize(3));
  }

  private static Clients clientsOf(String node) {
    return new Clients(cluster.node(node));
  }

  private static MqttSocket connect(Clients clients, String id) {
    return connect(clients, id, options -> options);
  }

  private static MqttSocket connect(
      Clients clients, String id, UnaryOperator<Connecting> customizer) {
    return ProcessCluster.connect(() -> clients.open(MQTT_5).timeout(TIMEOUT), id, customizer);
  }

  private static MqttSocket persistent(Clients clients, String id, String filter) {
    return connect(clients, id, options -> options.sessionExpiry(3_600)).subscribe(filter, 1);
  }

  private static String recording(String trace) {
    return api.get("/api/v1/traces/" + trace + "/download?format=text").is(200).body();
  }

  private static JsonNode get(String path) {
    return api.getFromAllNodes("/api/v1/" + path).content();
  }

  private static Api.Answer post(String path, String body) {
    return api.post("/api/v1/" + path, json(body));
  }

  private static List<String> column(String path, String field) {
    return get(path).get("items").valueStream().map(item -> item.get(field).asString("")).toList();
  }

  private static void soon(ThrowingRunnable check) {
    await().atMost(TIMEOUT).pollInSameThread().untilAsserted(check);
  }
}
