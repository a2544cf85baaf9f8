package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.administration.Messages;
import io.relais.broker.routing.Tap;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Message;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// A change that an administrator makes on one node takes effect on all nodes.
class AdministrationTest {
  private static final MemoryLog LOG = new MemoryLog(Long.getLong("relais.seed", 1));
  private static final MemoryBus BUS = new MemoryBus(Set.of("n1", "n2", "n3"));
  private static List<EmbeddedRelais> nodes = List.of();
  private static Api firstApi;
  private static Api lastApi;

  private final Clients firstNodeClients = new Clients(nodes.getFirst());
  private final Clients lastNodeClients = new Clients(nodes.getLast());

  /// Starts all nodes at the same time, so that none of them finds an existing administrator
  /// account and they race to create it.
  @BeforeAll
  static void start() throws IOException {
    nodes =
        Stream.of("n1", "n2", "n3")
            .parallel()
            .map(name -> start(name, "admin.bind=0.0.0.0:0"))
            .toList();
    List<String> passwords =
        nodes.stream()
            .map(EmbeddedRelais::firstSignIn)
            .filter(Objects::nonNull)
            .map(notice -> notice.substring(notice.lastIndexOf(' ') + 1))
            .toList();
    assertThat(passwords).as("first passwords").hasSize(1);
    String password = passwords.getFirst();
    firstApi =
        Api.ready(
            nodes.getFirst(),
            password.startsWith("/") ? Files.readString(Path.of(password)).strip() : password);
    lastApi = firstApi.on(nodes.getLast());
  }

  private static EmbeddedRelais start(String name, String setting) {
    return EmbeddedRelais.start(
        BUS.with(name, replica -> LOG.open(name, replica)), "node.id=" + name, setting);
  }

  @AfterAll
  static void stop() {
    nodes.forEach(EmbeddedRelais::close);
  }

  @AfterEach
  void close() {
    firstNodeClients.close();
    lastNodeClients.close();
  }

  @Test
  void each_node_knows_the_clients_of_all() {
    String id = lastNodeClients.id();
    MqttSocket client = lastNodeClients.open(MQTT_5);
    client.connect(id);
    client.subscribe("from/" + id, 0);
    firstNodeClients.open(MQTT_5).connect(id + "-here");

    for (Api node : List.of(firstApi, lastApi)) {
      JsonNode listed = node.getFromAllNodes("/api/v1/clients?filter=" + id).get("items");
      assertThat(listed).hasSize(2);
      assertThat(listed.get(0).get("node").stringValue()).isEqualTo("n3");
      assertThat(listed.get(0).get("address").stringValue()).startsWith("127.0.0.1:");
      assertThat(listed.get(1).get("node").stringValue()).isEqualTo("n1");
      assertThat(node.get("/api/v1/clients/" + id).text("protocol")).isEqualTo("5.0");
      assertThat(node.getFromAllNodes("/api/v1/subscriptions?clientId=" + id).get("items"))
          .hasSize(1);
    }
    assertThat(firstApi.get("/api/v1/clients?node=n3&filter=" + id).get("items")).hasSize(1);

    firstApi.delete("/api/v1/clients/" + id).is(204);

    client.expectRefused(ReasonCode.ADMINISTRATIVE_ACTION);
  }

  @Test
  void a_ban_disconnects_the_client_wherever_it_is_until_it_is_removed() {
    MqttSocket client = lastNodeClients.open(MQTT_5);
    String id = lastNodeClients.id();
    client.connect(id);

    String ban =
        firstApi
            .post("/api/v1/bans", json("{'kind': 'client', 'value': '%s'}".formatted(id)))
            .is(201)
            .text("id");

    client.expectRefused(ReasonCode.ADMINISTRATIVE_ACTION);
    assertThat(ban).endsWith("-n1");
    lastApi.delete("/api/v1/bans/" + ban).is(204);
    await().until(() -> connect(firstNodeClients, id) == ReasonCode.SUCCESS);
  }

  private static ReasonCode connect(Clients clients, String id) {
    MqttSocket client = clients.open(MQTT_5);
    client.sendConnect(id, options -> options);
    return client.expect(Packet.Connack.class).reason();
  }

  private static void awaitOnLastNode(String username) {
    await()
        .until(
            () -> nodes.getLast().administration().store().users().passwordHash(username) != null);
  }

  @Test
  void clients_of_a_removed_user_are_disconnected_wherever_they_are() {
    firstApi.post("/api/v1/users", json("{'username': 'ann', 'password': 'a password'}")).is(201);
    MqttSocket client = lastNodeClients.open(MQTT_5);
    awaitOnLastNode("ann");
    client.connect(lastNodeClients.id(), options -> options.username("ann").password("a password"));

    firstApi.delete("/api/v1/users/ann").is(204);

    client.expectRefused(ReasonCode.NOT_AUTHORIZED);
    lastNodeClients
        .open(MQTT_5)
        .sendConnect("again", options -> options.username("ann").password("any"))
        .expectRefused(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
  }

  @Test
  void clients_of_a_changed_password_are_disconnected_wherever_they_are() {
    firstApi.post("/api/v1/users", json("{'username': 'eve', 'password': 'a password'}")).is(201);
    MqttSocket client = lastNodeClients.open(MQTT_5);
    awaitOnLastNode("eve");
    client.connect(lastNodeClients.id(), options -> options.username("eve").password("a password"));

    firstApi.put("/api/v1/users/eve", json("{'password': 'another password'}")).is(204);

    client.expectRefused(ReasonCode.NOT_AUTHORIZED);
    firstApi.delete("/api/v1/users/eve").is(204);
  }

  @Test
  void access_rules_rewrite_rules_and_topic_metrics_are_the_same_on_all_nodes() {
    String rules = "[{'effect': 'allow', 'action': 'all', 'filter': '#'}]";
    String rewrite =
        "[{'action': 'all', 'sourceTopic': 'old/#', 'regex': '^old/(.*)$', 'destination': 'new/$1'}]";

    firstApi.put("/api/v1/authorization/rules", json(rules)).is(204);
    firstApi.put("/api/v1/rewrite", json(rewrite)).is(204);
    firstApi.post("/api/v1/topic-metrics", json("{'filter': 'new/#'}")).is(201);

    await().until(() -> lastApi.get("/api/v1/authorization/rules").content().size() == 1);
    await().until(() -> lastApi.get("/api/v1/rewrite").content().size() == 1);
    await().until(() -> lastApi.get("/api/v1/topic-metrics").get("items").size() == 1);
    lastApi.put("/api/v1/rewrite", "[]").is(204);
    lastApi.delete("/api/v1/topic-metrics/new%2F%23").is(204);
    await().until(() -> firstApi.get("/api/v1/rewrite").content().isEmpty());
    await().until(() -> firstApi.get("/api/v1/topic-metrics").get("items").isEmpty());
  }

  @Test
  void the_api_applies_cluster_settings_to_all_nodes_and_refuses_per_node_settings() {
    firstApi
        .send("PATCH", "/api/v1/configuration", json("{'changes': {'limits.keep-alive': '77s'}}"))
        .is(200);

    await().until(() -> connack(lastNodeClients).properties().toString().contains("77"));
    Api.Answer refused =
        lastApi.send("PATCH", "/api/v1/configuration", json("{'changes': {'log.level': 'debug'}}"));
    assertThat(refused.is(400).body()).contains("is specific to one node");
    assertThat(key(lastApi, "log.level").get("settable").booleanValue()).isFalse();
  }

  /// The API sets a JWKS URL as the source of JWT keys, but the fourth node's own configuration
  /// sets a conflicting source.
  @Test
  void a_node_starts_although_an_api_change_conflicts_with_its_configuration(@TempDir Path folder)
      throws IOException {
    Path secret = Files.writeString(folder.resolve("secret"), "0123456789abcdef0123456789abcdef");
    String jwks =
        "{'changes': {'authentication.jwt.jwks': 'http://127.0.0.1:1/keys', 'authentication.jwt.audience': 'mqtt'}}";
    firstApi.send("PATCH", "/api/v1/configuration", json(jwks)).is(200);

    try (var fourth = start("n4", "authentication.jwt.hmac-secret-file=" + secret)) {
      Api api = firstApi.on(fourth);

      await().until(() -> alarms(api).contains("configuration-differs of n4"));
      await().until(() -> alarms(lastApi).contains("configuration-differs of n4"));
      firstApi.post("/api/v1/configuration/revisions/0/revert", "").is(200);
      await().until(() -> !alarms(lastApi).contains("configuration-differs of n4"));
    }
  }

  @Test
  void a_new_password_ends_sessions_that_only_one_node_knows() {
    String account = "{'username': 'eve', 'role': 'administrator', 'password': 'a password'}";
    firstApi.post("/api/v1/accounts", json(account)).is(201);
    try (var fourth = start("n4", "admin.bind=127.0.0.1:0")) {
      Api api = firstApi.on(fourth);
      await().until(() -> api.get("/api/v1/accounts").body().contains("eve"));
      LOG.cutOff("n4");
      String signIn = json("{'username': 'eve', 'password': 'a password'}");
      Api alone = api.as(api.post("/api/v1/session", signIn).is(200).text("token"));
      LOG.heal("n4");
      alone.get("/api/v1/session").is(200);

      firstApi.put("/api/v1/accounts/eve", json("{'password': 'another password'}")).is(204);

      await().until(() -> alone.get("/api/v1/session").status() == 401);
    }
    firstApi.delete("/api/v1/accounts/eve").is(204);
  }

  private static List<String> alarms(Api api) {
    return StreamSupport.stream(api.get("/api/v1/alarms").get("items").spliterator(), false)
        .map(alarm -> alarm.get("name").stringValue() + " of " + alarm.get("node").stringValue())
        .toList();
  }

  /// A message listener that receives each message on only one node of the cluster, as a webhook
  /// does.
  private record OncePerCluster(Queue<String> told) implements Tap {
    @Override
    public void offer(Message message) {
      told.add(new String(message.payload(), UTF_8));
    }

    @Override
    public boolean isOncePerCluster() {
      return true;
    }
  }

  @Test
  void all_nodes_get_a_message_and_a_will_but_only_one_notifies_external_services() {
    String topic = firstNodeClients.topic();
    Queue<String> perNode = new ConcurrentLinkedQueue<>();
    Queue<String> perCluster = new ConcurrentLinkedQueue<>();
    for (EmbeddedRelais node : nodes) {
      Messages messages = node.administration().messages();
      messages.tap(topic, new OncePerCluster(perCluster));
      messages.tap(topic, message -> perNode.add(new String(message.payload(), UTF_8)));
    }
    MqttSocket client = lastNodeClients.open(MQTT_5);
    client.connect(lastNodeClients.id(), options -> options.will(topic, "will", 1, false));

    client.publish(topic, "message", 1);
    client.close();

    await().until(() -> perNode.size() == 2 * nodes.size());
    assertThat(perCluster).containsExactlyInAnyOrder("message", "will");
  }

  private static Packet.Connack connack(Clients clients) {
    return clients.open(MQTT_5).connect(clients.id(), options -> options.keepAlive(600));
  }

  private static JsonNode key(Api api, String name) {
    for (JsonNode key : api.get("/api/v1/configuration?limit=1000").get("items")) {
      if (key.get("key").stringValue().equals(name)) {
        return key;
      }
    }
    throw new AssertionError("no key " + name);
  }
}
