package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.testkit.MqttSocket.subscription;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.node.extension.Plugins;
import io.relais.node.loader.ConfigurationSchema;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a rolling upgrade from each earlier cluster format, which is the version number of the
/// data that nodes exchange. By default, the current build stands in for the earlier version, by
/// running on data that is marked with the older format. The script `testing/system-tests/upgrade`
/// uses the previous release instead, both in its own format and in [#NEVER_FINALIZED].
@Tag("cluster")
class UpgradeTest {
  private static final ConfigurationSchema SCHEMA = new ConfigurationSchema(Plugins.onClassPath());
  private static final String[] ALL = {"n1", "n2", "n3"};
  private static final String REPUBLISH =
      "'telemetry.rules.r': {'filter': 'a', 'republish': {'topic': 'b'}}";
  private static final String FINALIZE = "/api/v1/cluster/finalize";
  private static final @Nullable Path PREVIOUS =
      Optional.ofNullable(System.getProperty("relais.previous")).map(Path::of).orElse(null);

  private static final int PREVIOUS_FORMAT = 8;

  /// The format of a cluster that has not been finalized since 1.0.0.
  private static final int NEVER_FINALIZED = 3;

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();
  private int published;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, PREVIOUS_FORMAT})
  void nothing_is_lost_and_rollback_is_possible_until_the_upgrade_is_finalized(int format)
      throws IOException {
    Path previous = format == PREVIOUS_FORMAT || format == NEVER_FINALIZED ? PREVIOUS : null;
    if (previous == null) {
      cluster.embed();
    }
    create(format, previous);
    cluster.connect("n1", "keeper", Connecting::persistent).subscribe("t", 1).disconnect();
    Map<String, String> roles = cluster.status("n1", "role");
    List<String> order =
        Stream.of(ALL)
            .sorted(Comparator.comparing(name -> "leader".equals(roles.get(name))))
            .toList();
    String first = order.getFirst();

    restart(first, null);
    if (format == 1) {
      assertThat(subscribeToQueue(first)).isEqualTo(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR);
      cluster.connect(first, "worker", Connecting::persistent).unsubscribe("$queue/jobs/t");
      refusesWhatOldNodesCannotRead(cluster.api(first));
      refusesNewKeysThatChangeNothing(cluster.api(first));
    }
    String newKey =
        switch (format) {
          case 6 -> "'queues.shared': {'filter': 'shared', 'share': true}";
          case 5 -> "'telemetry.rules.home': {'database': true}";
          case 4 -> "'limits.topic-alias-outbound': 0";
          case 3 -> "'mqtt.subscription-identifiers': 'separate'";
          default -> REPUBLISH;
        };
    if (format != PREVIOUS_FORMAT) { // no setting needs the newest format
      assertThat(change(cluster.api(first), newKey).body()).contains("relais ctl cluster finalize");
    }
    cluster
        .api(first)
        .send("POST", "/query?q=CREATE+DATABASE+home", null)
        .is(format < 6 ? 503 : 200);
    cluster.api(first).put("/api/v1/rules/old", Api.json("{'filter': 'old/+'}")).is(204);
    cluster
        .connect(first, "edge", options -> options)
        .publish("spBv1.0/g/NBIRTH/e", "\u0018\u0000", 1);
    restart(first, previous);
    restart(first, null);
    restart(order.get(1), null);
    cluster.stop(order.getLast());
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(cluster.api(first).send("PUT", FINALIZE, null).is(409).toString())
                    .contains("upgrade or remove " + order.getLast()));
    restart(order.getLast(), null);
    await().atMost(TIMEOUT).until(() -> cluster.alarms(first).contains("upgrade-pending"));
    assertThat(storeFormat(first)).hasContent(storeFormatOf(format));

    assertThat(cluster.api(first).get("/api/v1/nodes").body()).contains("\"upgradePending\":true");
    cluster.ctl(first, "finalize");

    for (String name : ALL) {
      await().atMost(TIMEOUT).until(() -> subscribeToQueue(name) == ReasonCode.granted(1));
      assertThat(storeFormat(name)).hasContent("relais store format 11");
    }
    change(cluster.api(first), newKey).is(200);
    restart(first, null);
    MqttSocket keeper = cluster.connect(first, "keeper", Connecting::persistent);
    for (int number = 0; number < published; number++) {
      assertThat(text(keeper.receive())).isEqualTo(String.valueOf(number));
    }
    assertThat(cluster.alarms(first)).doesNotContain("replica-differs");
  }

  @Test
  void sessions_get_owners_once_the_upgrade_is_finalized() throws IOException {
    cluster.embed();
    create(8, null);
    Api api = cluster.api("n1");
    for (String name : List.of("ann", "bob")) {
      String user = "{'username': '%s', 'password': 'long enough'}".formatted(name);
      api.post("/api/v1/users", Api.json(user)).is(201);
    }
    UnaryOperator<Connecting> ann =
        options -> options.persistent().resuming().username("ann").password("long enough");
    String asBob = Api.json("{'clientId': 'device', 'username': 'bob'}");
    cluster.connect("n1", "device", ann).disconnect();
    assertThat(api.get("/api/v1/sessions").get("items").get(0).get("owner").isNull()).isTrue();
    assertThat(api.delete("/api/v1/sessions/device/owner").is(409).body())
        .contains("relais ctl cluster finalize");

    await().atMost(TIMEOUT).until(() -> api.send("PUT", FINALIZE, null).status() < 300);
    await()
        .atMost(TIMEOUT)
        .until(() -> api.delete("/api/v1/sessions/device/owner").status() == 204);
    cluster.connect("n1", "device", ann).disconnect();

    assertThat(api.post("/api/v1/explain/connect", asBob).text("outcome")).isEqualTo("denied");
    assertThat(cluster.alarms("n1")).doesNotContain("replica-differs");
  }

  @Test
  void a_queue_or_bridge_is_paused_when_finalizing_or_removing_a_node_leaves_it_unconfigured()
      throws IOException {
    cluster.embed();
    create(8, null);
    Stream.of(ALL).forEach(node -> restartWith(node, "removed", "kept", "third"));
    await().atMost(TIMEOUT).until(() -> bridges().contains("$bridge/removed"));
    await().atMost(TIMEOUT).until(() -> bridges().contains("$bridge/third"));
    restartWith("n1", "kept");
    restartWith("n2", "kept");
    restartWith("n3", "kept", "third");
    cluster.connect("n1", "device", options -> options).publish("a", "waits", 1).disconnect();

    await()
        .atMost(TIMEOUT)
        .until(() -> cluster.api("n1").send("PUT", FINALIZE, null).status() < 300);
    awaitPausedQueues("removed");
    await().atMost(TIMEOUT).until(() -> !bridges().contains("$bridge/removed"));
    assertThat(bridges()).contains("$bridge/third");

    cluster.stop("n3");
    cluster.ctl("n1", "remove", "n3");
    awaitPausedQueues("removed", "third");
    await().atMost(TIMEOUT).until(() -> !bridges().contains("$bridge/third"));
    assertThat(bridges()).contains("$bridge/kept");
  }

  /// Restarts a node with a queue and a bridge of each name.
  private void restartWith(String node, String... names) {
    List<String> settings = new ArrayList<>(List.of(cluster.members(ALL)));
    for (String name : names) {
      settings.add("queues.%s.filter=a".formatted(name));
      settings.add("bridges.%s.url=mqtt://127.0.0.1:1".formatted(name));
      settings.add("bridges.%s.topics.0.filter=a".formatted(name));
    }
    cluster.stop(node);
    cluster.start(settings, node);
  }

  private String bridges() {
    return cluster.api("n1").get("/api/v1/subscriptions").body();
  }

  private void awaitPausedQueues(String... names) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(cluster.api("n1").get("/api/v1/backlogs").is(200).get("items").values())
                    .filteredOn(backlog -> backlog.get("kind").asString().equals("queue"))
                    .map(backlog -> backlog.get("name").asString())
                    .containsExactly(names));
  }

  private static void refusesWhatOldNodesCannotRead(Api api) {
    String user = "{'username': 'ann', 'password': 'long enough'";
    for (Api.Answer answer :
        List.of(
            api.post("/api/v1/users", Api.json(user + ", 'scram': true}")).is(409),
            api.post("/api/v1/users/import?format=json&scram=true", Api.json("[" + user + "}]")),
            change(api, "'limits.queues': 5"),
            change(api, "'streams.all': {'filter': 't'}"),
            change(
                api,
                "'telemetry.sinks.r': {'type': 'redis', 'url': 'redis://127.0.0.1:1', 'stream': 's'}"))) {
      assertThat(answer.body()).contains("relais ctl cluster finalize");
    }
    change(api, "'limits.topic-alias': 7").is(200);
  }

  /// Checks that the API refuses a new setting before the upgrade is finalized, even if the setting
  /// has its default value. An old node would fail on the unknown name, regardless of the value.
  private static void refusesNewKeysThatChangeNothing(Api api) {
    String sink = "'telemetry.sinks.h': {'type': 'http', 'url': 'http://127.0.0.1:1'";
    List<String> settings = new ArrayList<>();
    settings.add(sink + ", 'max-length': 0}");
    settings.add(
        "'limits.queues': '%s'".formatted(SCHEMA.key("limits.queues").orElseThrow().standard()));
    settings.add("'limits.stream-bytes': '10GiB'");

    assertThat(settings)
        .allSatisfy(
            setting ->
                assertThat(change(api, setting).body()).contains("relais ctl cluster finalize"));
    change(api, sink + "}").is(200);
  }

  private static Api.Answer change(Api api, String setting) {
    return api.send("PATCH", "/api/v1/configuration", Api.json("{'changes': {" + setting + "}}"));
  }

  private void create(int format, @Nullable Path build) throws IOException {
    cluster.useBuild(build);
    cluster.create(ALL);
    if (build != null && format == PREVIOUS_FORMAT) {
      return;
    }
    Stream.of(ALL).forEach(cluster::stop);
    for (String name : ALL) {
      Path membership = cluster.home().resolve(name + "/log/cluster");
      Files.writeString(
          membership,
          Files.readString(membership)
              .replaceFirst("\n0 \\d+\n", format == 1 ? "\n0\n" : "\n0 " + format + "\n"));
      // Older versions do not write this second copy of the membership file.
      Files.delete(cluster.home().resolve(name + "/membership"));
      Files.writeString(storeFormat(name), storeFormatOf(format) + "\n");
    }
    cluster.create(ALL);
  }

  /// Restarts a node, and then checks that every node accepts messages.
  ///
  /// @param build the `relais` command of another build, or null for this build
  private void restart(String name, @Nullable Path build) {
    cluster.stop(name);
    cluster.useBuild(build);
    cluster.start(List.of(cluster.members(ALL)), name);
    for (String node : ALL) {
      MqttSocket publisher = cluster.connect(node, "publisher", options -> options);
      for (int i = 0; i < 5; i++) {
        publisher.publish("t", String.valueOf(published++), 1);
      }
      publisher.disconnect();
    }
  }

  private ReasonCode subscribeToQueue(String node) {
    MqttSocket worker = cluster.connect(node, "worker", Connecting::persistent);
    return worker.suback(Properties.NONE, subscription("$queue/jobs/jobs", 1)).reasons().getFirst();
  }

  private static String storeFormatOf(int clusterFormat) {
    return "relais store format " + List.of(5, 6, 6, 7, 8, 9, 9, 10, 11).get(clusterFormat - 1);
  }

  private Path storeFormat(String node) {
    return cluster.home().resolve(node + "/format");
  }
}
