package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.connectors.Flows.awaitConnected;
import static io.relais.systemtests.connectors.Flows.change;
import static io.relais.systemtests.connectors.Flows.keys;
import static io.relais.systemtests.connectors.Flows.state;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.administration.Administration;
import io.relais.cluster.Store;
import io.relais.connectors.BridgeRecord;
import io.relais.storage.Command;
import io.relais.storage.Documents;
import io.relais.storage.Outcome;
import io.relais.storage.Records;
import io.relais.storage.StoredSubscription;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests what happens to the waiting messages of a bridge when its configuration changes.
class BridgeBacklogTest {
  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();
  private final int closedPort = ServerProcess.freePort();

  private static void setBridge(Api api, int port, String topics) {
    change(
        api, "bridges.b", "{'url': 'mqtt://127.0.0.1:%d', 'topics': [%s]}".formatted(port, topics));
  }

  private static MqttSocket client(EmbeddedRelais relais) {
    return relais.clients().connected(MQTT_5).timeout(TIMEOUT);
  }

  @Test
  void the_messages_of_a_removed_entry_are_delivered_in_both_directions() {
    try (var far = EmbeddedRelais.start();
        var near = EmbeddedRelais.start();
        Api api = Api.ready(near)) {
      String removed =
          "{'filter': '#', 'direction': 'both', 'local-prefix': 'here/', 'remote-prefix': 'there/'}";
      change(
          api,
          "bridges.b",
          "{'url': 'mqtt://127.0.0.1:%d', 'client-id': 'b', 'topics': [%s]}"
              .formatted(far.tcp().getPort(), removed));
      awaitConnected(api, "bridges", "b", true);
      setBridge(api, closedPort, removed);
      client(near).publish("here/out", "x", 1);
      client(far).publish("there/in", "x", 1);
      setBridge(api, closedPort, "{'filter': 'second'}");
      client(near).publish("here/late", "x", 1).publish("second", "x", 1);
      MqttSocket remote = client(far).subscribe("#", 1);
      MqttSocket local = client(near).subscribe("here/#", 1);

      change(
          api,
          "bridges.b",
          "{'url': 'mqtt://127.0.0.1:%d', 'client-id': 'b', 'topics': [{'filter': 'third'}]}"
              .formatted(far.tcp().getPort()));
      client(near).publish("third", "x", 1);

      assertThat(
              List.of(remote.receive().topic(), remote.receive().topic(), remote.receive().topic()))
          .containsExactly("there/out", "second", "third");
      assertThat(local.receive().topic()).isEqualTo("here/in");
      assertThat(state(api, "bridges", "b").get("rejected").asInt()).isZero();
    }
  }

  @Test
  @Tag("faults")
  void a_removed_incoming_entry_is_forgotten_when_the_remote_broker_is_quiet() {
    try (var far = EmbeddedRelais.start();
        var near = EmbeddedRelais.start();
        Api api = Api.ready(near)) {
      setBridge(api, far.tcp().getPort(), "{'filter': 'removed', 'direction': 'in'}");
      awaitConnected(api, "bridges", "b", true);

      setBridge(api, far.tcp().getPort(), "{'filter': 'current', 'direction': 'in'}");

      Documents documents = near.administration().store().documents();
      soon(() -> assertThat(documents.get(BridgeRecord.COLLECTION, "b")).doesNotContain("removed"));
      MqttSocket local = client(near).subscribe("#", 1);
      client(far).publish("current", "x", 1);
      assertThat(local.receive().topic()).isEqualTo("current");
    }
  }

  @Test
  void messages_wait_for_an_entry_that_an_earlier_release_did_not_store() {
    try (var far = EmbeddedRelais.start();
        var near = EmbeddedRelais.start();
        Api api = Api.ready(near)) {
      MqttSocket remote = client(far).subscribe("#", 1);
      String removed = "{'filter': '#', 'local-prefix': 'old/', 'remote-prefix': 'there/'}";
      leaveBridgeOfVersion1(near.administration(), "old/#");
      client(near).publish("old/a", "x", 1);

      setBridge(api, far.tcp().getPort(), "{'filter': 'new'}");
      client(near).publish("new", "x", 1);
      soon(() -> assertThat(state(api, "bridges", "b").toString()).contains("'old/#'"));
      setBridge(api, far.tcp().getPort(), removed + ", {'filter': 'new'}");

      assertThat(List.of(remote.receive().topic(), remote.receive().topic()))
          .containsExactly("there/a", "new");
    }
  }

  private static void leaveBridgeOfVersion1(Administration broker, String filter) {
    String id = "$bridge/b";
    String record = Api.json("{'clientId': 'b', 'filters': []}");
    broker.submit(new Command.PutDocument(BridgeRecord.COLLECTION, "b", false, record)).join();
    Store store = broker.store();
    var claim =
        new Command.Claim(
            id, store.node(), store.incarnation(), false, true, Command.NEVER, 1, null);
    long epoch = ((Outcome.Claimed) broker.submit(claim).join()).epoch();
    var subscription = new StoredSubscription(Records.filter(filter), 1, false, false, 0, 0);
    broker.submit(new Command.Subscribe(id, epoch, List.of(subscription))).join();
    broker
        .submit(new Command.LeaveSession(id, epoch, Command.Parting.GOODBYE, Command.NEVER, 0))
        .join();
  }

  @Test
  void a_new_bridge_with_the_name_of_a_removed_one_leaves_its_messages_paused() {
    try (var far = EmbeddedRelais.start();
        var near = EmbeddedRelais.start();
        Api api = Api.ready(near)) {
      MqttSocket remote = client(far).subscribe("#", 1);
      setBridge(api, closedPort, "{'filter': 'acme/#'}");
      client(near).publish("acme/secret", "x", 1);
      change(api, "bridges.b", "null");

      setBridge(api, far.tcp().getPort(), "{'filter': 'globex/#'}");
      client(near).publish("globex/news", "x", 1);

      assertThat(remote.receive().topic()).isEqualTo("globex/news");
      assertThat(api.get("/api/v1/backlogs").body()).contains("\"name\":\"b\"", "\"messages\":1,");
      setBridge(api, closedPort, "{'filter': 'acme/#'}");
      setBridge(api, far.tcp().getPort(), "{'filter': 'acme/#'}");
      assertThat(remote.receive().topic()).isEqualTo("acme/secret");
    }
  }

  @Test
  void a_new_bridge_with_the_name_of_a_removed_one_does_not_get_what_it_has_set_aside() {
    try (var far = EmbeddedRelais.start();
        var near = EmbeddedRelais.start();
        Api api = Api.ready(near)) {
      String tooDeep = "{'filter': 'acme/#', 'remote-prefix': 'a/b/'}";
      setBridge(api, far.tcp().getPort(), tooDeep);
      client(near).publish("acme/" + "x/".repeat(198) + "x", "x", 1);
      soon(
          () ->
              assertThat(api.get("/api/v1/bridges").body())
                  .contains(Api.json("'rejected':1,'backlog':0")));
      change(api, "bridges.b", "null");

      setBridge(api, closedPort, "{'filter': 'globex/#'}");

      assertThat(api.get("/api/v1/set-aside").body()).contains("\"configured\":false");
      setBridge(api, far.tcp().getPort(), tooDeep);
      assertThat(api.get("/api/v1/set-aside").body()).contains("\"configured\":true");
    }
  }

  @Test
  @Tag("cluster")
  void a_bridge_is_paused_when_the_last_node_restarts_without_it() {
    String[] names = {"n1", "n2", "n3"};
    String members = nodes.members(names);
    nodes.embed();
    nodes.start(
        List.of(
            keys("%s bridges.b. url=mqtt://127.0.0.1:%d topics.0.filter=a", members, closedPort)),
        names);
    soon(() -> assertThat(subscriptions()).contains("$bridge/b"));

    for (String name : names) {
      nodes.connect("n1", "device", options -> options).publish("a", "kept", 1).disconnect();
      nodes.stop(name);
      nodes.start(List.of(members), name);
    }

    soon(() -> assertThat(subscriptions()).doesNotContain("$bridge/b"));
    nodes.connect("n1", "device", options -> options).publish("a", "late", 1);
    soon(
        () ->
            assertThat(nodes.api("n1").get("/api/v1/backlogs").body()).contains("\"messages\":3,"));
  }

  private String subscriptions() {
    return nodes.api("n1").get("/api/v1/subscriptions").is(200).body();
  }

  @Test
  void a_backlog_reports_its_size_its_age_and_its_losses() {
    try (var near = EmbeddedRelais.start(keys("limits. queue-full=drop-oldest queue-messages=50"));
        Api api = Api.ready(near)) {
      setBridge(api, closedPort, "{'filter': 'a'}");

      Flows.publish(client(near), "a", 1, 0, 80);

      soon(
          () -> assertThat(state(api, "bridges", "b").path("oldestSeconds").asInt(0)).isPositive());
      JsonNode bridge = state(api, "bridges", "b");
      assertThat(bridge.toString()).contains("\"backlog\":50,", "\"lost\":30,");
      assertThat(bridge.get("backlogBytes").asLong()).isGreaterThan(100);
      assertThat(bridge.get("problem").asString()).contains(":" + closedPort);
      assertThat(api.get("/metrics").body())
          .containsPattern("relais_bridge_messages_lost_total\\{.*} 30")
          .containsPattern("relais_bridge_backlog_bytes\\{.*} [1-9]")
          .containsPattern("relais_bridge_backlog_oldest_age_seconds\\{.*} [1-9]");
    }
  }

  @Test
  void a_lost_remote_session_is_reported_after_a_restart(@TempDir Path data) {
    try (var far = EmbeddedRelais.start()) {
      String[] settings =
          keys(
              "store=disk data=%s bridges.b. url=mqtt://127.0.0.1:%d client-id=b topics.0.filter=a",
              data, far.tcp().getPort());
      try (var near = EmbeddedRelais.start(settings);
          Api api = Api.ready(near)) {
        awaitConnected(api, "bridges", "b", true);
      }

      far.administration().clients().disconnect("b", true).join();

      try (var near = EmbeddedRelais.start(settings);
          Api api = Api.ready(near)) {
        awaitConnected(api, "bridges", "b", true);
        assertThat(state(api, "bridges", "b").toString())
            .contains("has lost the session", "\"failing\":false");
        soon(() -> assertThat(api.get("/api/v1/alarms").body()).contains("bridge-session-lost"));
      }
    }
  }

  @Test
  void a_session_that_the_bridge_never_had_or_gave_up_is_not_reported_as_lost() {
    try (var far = EmbeddedRelais.start();
        var other = EmbeddedRelais.start();
        var near = EmbeddedRelais.start();
        Api api = Api.ready(near)) {
      String first = "'url': 'mqtt://127.0.0.1:%d', ".formatted(far.tcp().getPort());
      String second = "'url': 'mqtt://127.0.0.1:%d', ".formatted(other.tcp().getPort());

      for (String settings :
          List.of(
              first + "'client-id': 'one'",
              first + "'client-id': 'one', 'keep-alive': '50s'",
              first + "'client-id': 'one', 'protocol': '3.1'",
              first + "'client-id': 'two'",
              second + "'client-id': 'two'",
              second + "'client-id': 'two', 'clean-session': true",
              second + "'client-id': 'two'")) {
        change(api, "bridges.b", "{%s, 'topics': [{'filter': 'a'}]}".formatted(settings));

        awaitConnected(api, "bridges", "b", true);
        assertThat(state(api, "bridges", "b").toString()).as(settings).doesNotContain("has lost");
      }
    }
  }

  @Test
  @Tag("cluster")
  void the_leader_counts_the_losses_that_publishers_on_any_node_cause() {
    String[] names = {"n1", "n2", "n3"};
    nodes.embed();
    nodes.start(
        List.of(
            keys(
                "%s bridges.b. url=mqtt://127.0.0.1:%d topics.0.filter=a limits. queue-full=drop-oldest queue-messages=50",
                nodes.members(names), closedPort)),
        names);
    soon(() -> assertThat(subscriptions()).contains("$bridge/b"));

    for (String name : names) {
      Flows.publish(nodes.connect(name, "device-" + name, options -> options), "a", 1, 0, 60);
    }

    soon(
        () ->
            assertThat(state(nodes.api("n1"), "bridges", "b").toString())
                .contains("\"backlog\":50,", "\"lost\":130,"));
  }
}
