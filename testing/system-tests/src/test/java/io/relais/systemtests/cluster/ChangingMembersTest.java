package io.relais.systemtests.cluster;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.storage.DataDirectory;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests adding, draining and removing nodes in a running cluster. Nodes take seconds to start, so
/// each test covers several steps.
@Tag("cluster")
class ChangingMembersTest {
  private static final String REMOVED = "This node was removed from its cluster";

  /// Without this pause, the publisher would starve the starting nodes of CPU time.
  private static final Duration BETWEEN_MESSAGES = Duration.ofMillis(100);

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @Test
  void a_node_joins_under_load_and_leads_a_member_that_missed_the_join() {
    cluster.create("n1", "n2", "n3");
    cluster.connect("n1", "keeper", Connecting::persistent).subscribe("load", 1).disconnect();
    MqttSocket publisher = cluster.connect("n2", "publisher", options -> options);
    var isDone = new AtomicBoolean();
    CompletableFuture<Integer> acknowledged =
        CompletableFuture.supplyAsync(
            () -> {
              int count = 0;
              while (!isDone.get()) {
                publisher.publish("load", "m" + count++, 1);
                LockSupport.parkNanos(BETWEEN_MESSAGES.toNanos());
              }
              return count;
            },
            Thread::startVirtualThread);
    cluster.kill("n3");

    cluster.launch("n4", "n2", "n4");
    cluster.awaitOutput("n4", "relais ctl cluster add n4 " + cluster.address("n4"));
    cluster.ctl("n2", "add", "n4", cluster.address("n4"));
    cluster.awaitReady("n4");
    assertThat(cluster.ctl("n2", "transfer", "n4")).contains("n4 leads");
    assertThat(cluster.ctl("n2", "rebalance", "--stop")).contains("Rebalancing is not running");
    // n3 cannot catch up from the log of the leader n4, because that log starts after n3's last
    // entry.
    cluster.launch("n3", "n1", "n2", "n3");
    cluster.awaitReady("n3");
    isDone.set(true);
    int count = acknowledged.join();
    cluster.kill("n1"); // from now on, a majority needs both n3 and n4

    assertThat(count).isPositive();
    assertThat(cluster.status("n3", "role"))
        .containsOnlyKeys("n1", "n2", "n3", "n4")
        .doesNotContainValue("learner");
    MqttSocket keeper = cluster.connect("n4", "keeper", Connecting::persistent);
    for (int i = 0; i < count; i++) {
      assertThat(text(keeper.receive())).isEqualTo("m" + i);
    }
    keeper.subscribe("direct", 0);
    cluster.connect("n2", "direct", options -> options).publish("direct", "by the new link", 0);
    assertThat(text(keeper.receive())).isEqualTo("by the new link");
  }

  @Test
  void removed_nodes_release_what_they_held_and_stay_out() throws IOException {
    cluster.share("mqtt.maintenance-reason-codes=mqtt-5");
    cluster.create("n1", "n2", "n3");
    cluster.connect("n3", "holder", options -> options).subscribe("$exclusive/job", 1);
    cluster.kill("n3");
    assertThat(cluster.api("n2").delete("/api/v1/nodes/n1").is(409).text("detail"))
        .contains("no majority");

    // Remove a dead node.
    cluster.ctl("n2", "remove", "n3");
    MqttSocket successor = cluster.connect("n2", "heir", options -> options);
    Packet.Subscription job = MqttSocket.subscription("$exclusive/job", 1);
    await()
        .atMost(TIMEOUT)
        .until(() -> !successor.suback(Properties.NONE, job).reasons().getFirst().isError());
    cluster.api("n2").get("/api/v1/clients/holder").is(404);
    expectStaysOut("n3");

    // Remove the leader, through its own API.
    cluster.ctl("n2", "transfer", "n1");
    MqttSocket guest = cluster.connect("n1", "guest", options -> options);
    assertThat(cluster.ctl("n1", "remove", "n1")).contains("Removed n1");
    expectRedirectTo(guest, "n2");
    assertThat(cluster.node("n1").process().awaitEnd(TIMEOUT)).isZero();
    assertThat(cluster.node("n1").output()).contains(REMOVED);
    expectStaysOut("n1");
    assertThat(cluster.status("n2", "role")).isEqualTo(Map.of("n2", "leader"));
    Api last = cluster.api("n2");
    assertThat(last.delete("/api/v1/nodes/n2").is(409).text("detail"))
        .contains("the last voting member");
    assertThat(last.get("/api/v1/audit").body())
        .contains("DELETE /api/v1/nodes/n1", "DELETE /api/v1/nodes/n3");

    // A removed node's name can be reused. The new node does not count for the majority until it
    // runs.
    assertThat(add(last, "n3", "10.0.0.3:7883").is(400).body()).contains("cluster.tls");
    add(last, "n3", cluster.address("n2")).is(409);
    add(last, "n3", cluster.address("n3")).is(201);
    assertThat(add(last, "n5", cluster.address("n5")).is(409).body())
        .contains("has not joined yet");
    cluster.kill("n2");
    cluster.launch("n2", "n1", "n2", "n3");
    cluster.awaitReady("n2");
    DataDirectory.delete(cluster.home().resolve("n3"));
    cluster.launch("n3", "n2", "n3");
    cluster.awaitReady("n3");
    assertThat(cluster.status("n3", "role")).containsOnlyKeys("n2", "n3");
  }

  @Test
  @Tag("release")
  void a_node_that_may_have_a_vote_neither_deletes_its_log_nor_opens_an_empty_one()
      throws IOException {
    cluster.create("n1", "n2");
    cluster.connect("n1", "keeper", Connecting::persistent).subscribe("kept", 1).disconnect();
    cluster.connect("n1", "publisher", options -> options).publish("kept", "acknowledged", 1);
    cluster.kill("n2");
    // Simulate a crash after n2 became a voter, but before it recorded that in its membership file.
    Path membership = cluster.home().resolve("n2/log/cluster");
    Files.writeString(membership, Files.readString(membership).replace("MEMBER", "COPYING"));

    cluster.launch("n2", "n1", "n2");
    cluster.awaitReady("n2");

    assertThat(text(cluster.connect("n2", "keeper", Connecting::persistent).receive()))
        .isEqualTo("acknowledged");

    // n2 loses its data, and must give up its vote before it opens a new log. That needs a
    // majority, which n1 alone is not, so n2 has to wait.
    cluster.kill("n2");
    DataDirectory.delete(cluster.home().resolve("n2"));
    cluster.launch("n2", "n1", "n2");
    cluster.awaitOutput("n2", "Waiting to hear from a leader");
    assertThat(cluster.home().resolve("n2/log").toFile().list()).containsExactly("cluster");
  }

  private static Api.Answer add(Api api, String name, String address) {
    return api.post(
        "/api/v1/nodes", Api.json("{'id': '%s', 'address': '%s'}".formatted(name, address)));
  }

  private void expectStaysOut(String name) {
    ServerProcess again = cluster.launch(name, "n1", "n2", "n3");
    assertThat(again.awaitEnd(TIMEOUT)).isEqualTo(1);
    assertThat(again.output()).contains(REMOVED).doesNotContain("Relais is ready");
  }

  @Test
  void a_node_that_drains_or_stops_redirects_its_clients_to_the_other_nodes() {
    cluster.share("mqtt.maintenance-reason-codes=always");
    cluster.create("n1", "n2", "n3");
    MqttSocket willWatcher =
        cluster.connect("n3", "mourner", options -> options).subscribe("wills", 1);
    MqttSocket returning =
        cluster.connect("n1", "returning", options -> options.will("wills", "returning", 1, false));
    MqttSocket older = cluster.open("n1", MQTT_3_1_1);
    older.connect("older", options -> options.will("wills", "older", 1, false));
    Api first = cluster.api("n1");

    var drained =
        CompletableFuture.supplyAsync(
            () -> cluster.ctl("n2", "drain", "n1"), Thread::startVirtualThread);
    expectRedirectTo(returning, "n2", "n3");
    cluster.connect("n2", "returning", options -> options);
    drained.join();

    older.expectClosed();
    assertThat(first.get("/health/ready").is(503).text("status")).isEqualTo("draining");
    assertThat(cluster.status("n1", "state")).containsEntry("n1", "draining");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(cluster.node("n1").output()).containsPattern("n[23] leads"));
    Packet.Connack refusal =
        cluster
            .open("n1", MQTT_5)
            .sendConnect("new", options -> options)
            .expect(Packet.Connack.class);
    assertRefersTo(refusal.reason(), refusal.properties(), "n2", "n3");
    cluster
        .open("n1", MQTT_3_1_1)
        .sendConnect("new", options -> options)
        .expectRefused(ReasonCode.SERVER_UNAVAILABLE);
    assertThat(text(willWatcher.receive())).isEqualTo("older");
    willWatcher.publish("other", "", 1).expectNothingFor(Duration.ofMillis(500));

    cluster.ctl("n3", "drain", "--undo", "n1");
    await().atMost(TIMEOUT).until(() -> first.get("/health/ready").status() == 200);
    cluster.connect("n1", "welcome", options -> options);

    sigterm("n3");
    expectRedirectTo(willWatcher, "n1", "n2");
    assertThat(cluster.node("n3").process().awaitEnd(TIMEOUT)).isZero();
    sigterm("n1");
    sigterm("n2");
    assertThat(cluster.node("n1").process().awaitEnd(TIMEOUT)).isZero();
    assertThat(cluster.node("n2").process().awaitEnd(TIMEOUT)).isZero();
  }

  @Test
  @Tag("release")
  void concurrent_drains_leave_one_node_to_serve_clients() {
    cluster.embed();
    cluster.create("n1", "n2");
    Map<String, Api> apis = Map.of("n1", cluster.api("n1"), "n2", cluster.api("n2"));
    for (int round = 0; round < 10; round++) {
      var other = CompletableFuture.supplyAsync(() -> drain("n2"), Thread::startVirtualThread);
      assertThat(List.of(drain("n1"), other.join())).isSubsetOf(204, 409, 503);
      assertThat(apis.values())
          .anyMatch(api -> !api.get("/health/ready").body().contains("draining"));
      apis.forEach(
          (name, api) ->
              await()
                  .atMost(TIMEOUT)
                  .until(() -> api.delete("/api/v1/nodes/" + name + "/drain").status() == 204));
    }
  }

  private int drain(String name) {
    return cluster.api(name).put("/api/v1/nodes/" + name + "/drain", "").status();
  }

  private void sigterm(String name) {
    ProcessHandle.of(cluster.node(name).pid()).orElseThrow().destroy();
  }

  private void expectRedirectTo(MqttSocket client, String... nodes) {
    Packet.Disconnect end = client.expect(Packet.Disconnect.class);
    client.close();
    assertRefersTo(end.reason(), end.properties(), nodes);
  }

  private void assertRefersTo(ReasonCode reason, Properties properties, String... nodes) {
    assertThat(reason).isEqualTo(ReasonCode.USE_ANOTHER_SERVER);
    assertThat(properties.string(Property.SERVER_REFERENCE))
        .isIn(
            Stream.of(nodes)
                .map(name -> "127.0.0.1:" + cluster.node(name).tcp().getPort())
                .toList());
  }
}
