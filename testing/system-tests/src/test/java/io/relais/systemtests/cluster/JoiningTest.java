package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.storage.DataDirectory;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how nodes with a log on disk create a cluster, join it, recover from data loss, or are
/// refused.
@Tag("cluster")
class JoiningTest {
  // How long a node without a majority may take to close a new connection. The node first waits for
  // the store, without responding to the client.
  private static final Duration STORE_MAX = Duration.ofSeconds(15);
  private static final String TOPIC = "kept";

  @TempDir private Path home;

  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<String, EmbeddedRelais> nodes = new TreeMap<>();

  JoiningTest() {
    for (String name : List.of("n1", "n2", "n3")) {
      addresses.put(name, name + "=127.0.0.1:" + ServerProcess.freePort());
    }
  }

  @AfterEach
  void close() {
    List.copyOf(nodes.keySet()).forEach(this::stop);
  }

  private Path data(String name) {
    return home.resolve(name);
  }

  private String members(String... names) {
    return "cluster.members=" + String.join(",", Stream.of(names).map(addresses::get).toList());
  }

  private EmbeddedRelais open(String name, Path data, String... more) {
    List<String> settings =
        new ArrayList<>(List.of("node.id=" + name, "store=disk", "data=" + data));
    settings.addAll(List.of(more));
    return EmbeddedRelais.start(settings.toArray(String[]::new));
  }

  /// Starts a node in the background, because it waits for other nodes before it is ready.
  private CompletableFuture<EmbeddedRelais> starting(String name) {
    return CompletableFuture.supplyAsync(
        () -> open(name, data(name), members("n1", "n2", "n3")), Thread::startVirtualThread);
  }

  private void start(String... names) {
    Map<String, CompletableFuture<EmbeddedRelais>> starting = new TreeMap<>();
    for (String name : names) {
      starting.put(name, starting(name));
    }
    starting.forEach((name, node) -> nodes.put(name, node.join()));
  }

  private void stop(String name) {
    Objects.requireNonNull(nodes.remove(name)).close();
  }

  private MqttSocket connected(String name, ProtocolVersion version) {
    EmbeddedRelais node = Objects.requireNonNull(nodes.get(name));
    return node.clients().connected(version);
  }

  private void publish(String node, String message) {
    try (MqttSocket publisher = connected(node, MQTT_5)) {
      publisher.publish(TOPIC, message, 1);
      publisher.disconnect();
    }
  }

  /// Connects the client whose persistent session must not miss any message.
  private MqttSocket keeper(String node) {
    MqttSocket keeper = Objects.requireNonNull(nodes.get(node)).clients().open(MQTT_5);
    keeper.connect("keeper", Connecting::persistent);
    return keeper;
  }

  private void expectKept(String node, String... messages) {
    MqttSocket keeper = keeper(node);
    for (String message : messages) {
      assertThat(text(keeper.receive())).isEqualTo(message);
    }
    keeper.disconnect();
  }

  @Test
  void a_node_that_lost_its_data_copies_it_and_then_counts_for_the_majority() throws IOException {
    start("n1", "n2", "n3");
    keeper("n1").subscribe(TOPIC, 1).disconnect();
    stop("n3");
    publish("n1", "one");
    DataDirectory.delete(data("n3"));

    start("n3");
    stop("n1"); // from now on, a majority needs n3
    publish("n2", "two");

    expectKept("n3", "one", "two");
  }

  @Test
  @Tag("release")
  void a_node_that_lost_its_data_does_not_vote_for_an_outdated_node() throws Exception {
    start("n1", "n2", "n3");
    keeper("n1").subscribe(TOPIC, 1).disconnect();
    stop("n2");
    publish("n1", "only n1 and n3 have it");
    stop("n3");
    stop("n1");
    DataDirectory.delete(data("n3"));

    CompletableFuture<EmbeddedRelais> outdated = starting("n2");
    CompletableFuture<EmbeddedRelais> emptied = starting("n3");
    assertThatThrownBy(() -> CompletableFuture.anyOf(outdated, emptied).get(4, TimeUnit.SECONDS))
        .isInstanceOf(TimeoutException.class);
    start("n1");
    nodes.put("n2", outdated.join());
    nodes.put("n3", emptied.join());

    expectKept("n3", "only n1 and n3 have it");
  }

  @Test
  void a_single_node_brings_its_data_into_a_cluster() {
    nodes.put("n2", open("n2", data("n2")));
    keeper("n2").subscribe(TOPIC, 1).disconnect();
    publish("n2", "from before");
    stop("n2");

    start("n1", "n2", "n3");

    expectKept("n3", "from before");
  }

  @Test
  void a_single_node_does_not_become_a_cluster_if_that_would_disable_its_jwt_checks(
      @TempDir Path files) throws IOException {
    Path secret = Files.writeString(files.resolve("secret"), "s".repeat(32));
    String jwt =
        "{'changes': {'authentication.jwt.hmac-secret-file': '%s', 'authentication.jwt.issuer': 'me'}}"
            .formatted(secret);
    nodes.put("n1", open("n1", data("n1")));
    Api.ready(Objects.requireNonNull(nodes.get("n1")))
        .send("PATCH", "/api/v1/configuration", Api.json(jwt))
        .is(200);
    stop("n1");

    assertThatThrownBy(() -> open("n1", data("n1"), members("n1")))
        .hasMessageContaining("authentication.jwt");

    nodes.put(
        "n1",
        open("n1", data("n1"), members("n1"), "authentication.jwt.hmac-secret-file=" + secret));
    Objects.requireNonNull(nodes.get("n1"))
        .clients()
        .open(MQTT_5)
        .sendConnect("x", options -> options.username("x").password("wrong"))
        .expectRefused(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
  }

  @Test
  void a_node_without_a_majority_closes_new_connections() {
    start("n1", "n2", "n3");
    MqttSocket talker = connected("n1", MQTT_5).subscribe(TOPIC, 0);
    stop("n3");
    stop("n2");

    EmbeddedRelais alone = Objects.requireNonNull(nodes.get("n1"));
    MqttSocket newer = alone.clients().open(MQTT_5);
    MqttSocket older = alone.clients().open(MQTT_3_1_1);
    newer.sendConnect("newer", options -> options);
    older.sendConnect("older", options -> options);

    newer.expectClosed(STORE_MAX);
    older.expectClosed(STORE_MAX);
    talker.publish(TOPIC, "needs no majority", 0);
    assertThat(text(talker.receive())).isEqualTo("needs no majority");
  }

  @Test
  void data_of_a_cluster_is_refused_where_it_does_not_belong() {
    nodes.put("n1", open("n1", data("n1"), members("n1")));
    stop("n1");

    assertRefused(() -> open("n1", data("n1")), "belongs to a cluster", "cluster.members");
    assertRefused(() -> open("n2", data("n1"), members("n1", "n2")), "the node 'n1'", "node.id");
  }

  @Test
  void nodes_with_different_member_lists_create_no_cluster() throws InterruptedException {
    var waiting = new FutureTask<>(() -> open("n1", data("n1"), members("n1", "n3")));
    Thread first = Thread.ofPlatform().start(waiting);
    try {
      assertRefused(
          () -> open("n2", data("n2"), members("n1", "n2")), "the same on all nodes", "on 'n1'");
    } finally {
      first.interrupt();
      first.join();
    }
    assertThat(waiting.exceptionNow()).hasMessageContaining("stopped before it had joined");
  }

  @Test
  void data_of_another_cluster_is_refused() {
    Path other = data("other");
    nodes.put("n2", open("n2", other, members("n2")));
    stop("n2");
    start("n1", "n2", "n3");
    stop("n2");

    assertRefused(
        () -> open("n2", other, members("n1", "n2", "n3")),
        "a different cluster",
        "move the data directory away");
    addresses.put("n2", "n2=127.0.0.1:" + ServerProcess.freePort());
    assertRefused(
        () -> open("n2", data("empty"), members("n1", "n2", "n3")),
        "n2=",
        "Restore the previous address");
  }

  private static void assertRefused(Runnable start, String... words) {
    assertThatThrownBy(start::run)
        .cause()
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(words);
  }
}
