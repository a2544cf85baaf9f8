package io.relais.systemtests.releases;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.server.store.StoreFiles;
import io.relais.storage.DataDirectory;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.systemtests.home.StandIns;
import io.relais.testkit.Clients;
import io.relais.testkit.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/// Checks that nodes of this build can read all the data that each earlier release stored.
class StoredDataTest {
  private static final String SAMPLES = "io.relais.systemtests.releases.Sample#";
  private static final String NOT_COPIED = "secret-key-not-copied";

  /// Response fields that are not compared, because their values depend on when the request is
  /// made.
  private static final Set<String> VOLATILE_FIELDS = Set.of("node", "connected", "upTo");

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();
  private final Path data = cluster.home().resolve("n1");

  @ParameterizedTest
  @MethodSource(SAMPLES + "nodes")
  @Tag("compatibility")
  void a_directory_opens_after_a_kill(Sample sample) throws IOException {
    sample.unpack(cluster.home());
    Map<Path, String> before = Contents.files(data);

    assertThat(cluster.run("store", "check", data.toString())).endsWith("OK");
    Contents.assertSame(data, sample);
    assertThat(Contents.files(data)).as("after a check and an export").isEqualTo(before);

    assertAllDataIsIntact(sample, true);
  }

  @ParameterizedTest
  @MethodSource(SAMPLES + "backups")
  @Tag("compatibility")
  void a_backup_is_restored(Sample sample) throws IOException {
    cluster.run(
        sample.withPassphrase("store", "restore", sample.backup().toString(), data.toString()));

    Contents.assertSame(data, sample);
    assertAllDataIsIntact(sample, false);
  }

  @ParameterizedTest
  @MethodSource(SAMPLES + "nodes")
  @Tag("compatibility")
  void an_export_is_imported(Sample sample) throws IOException {
    cluster.run("store", "import", data.toString(), "--input", sample.export().toString());
    sample.copySecretKey(data);

    Contents.assertSame(data, sample);
    assertAllDataIsIntact(sample, false);
  }

  @Test
  @Tag("cluster")
  void a_cluster_from_before_1_1_moves_its_key_out_of_backups_when_it_is_finalized()
      throws IOException {
    var sample = new Sample("b4ad7f43", Sample.Kind.CLUSTER);
    sample.unpack(cluster.home());
    cluster.embed();
    sample.start(cluster);
    try (var services = new StandIns()) {
      cluster
          .api("n1")
          .put(
              "/api/v1/channels/phone",
              Api.json(
                  "{'type': 'ntfy', 'url': '%s', 'to': 'a', 'secret': 'token'}"
                      .formatted(services.url())))
          .is(204);
      assertThat(data.resolve(DataDirectory.SECRET_KEY)).doesNotExist();

      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> cluster.api("n1").put("/api/v1/cluster/finalize", "").is(204));

      for (String node : sample.names()) {
        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () -> {
                  JsonNode secrets =
                      cluster.api(node).get("/api/v1/store/secrets").is(200).content();
                  assertThat(secrets.get("keyInBackups").asBoolean()).isFalse();
                  assertThat(secrets.get("missing")).isEmpty();
                  assertThat(cluster.api(node).get("/api/v1/alarms").body()).contains(NOT_COPIED);
                  assertThat(cluster.home().resolve(node).resolve(DataDirectory.SECRET_KEY))
                      .hasSameTextualContentAs(data.resolve(DataDirectory.SECRET_KEY));
                });
      }
      cluster.api("n2").put("/api/v1/store/secrets/key-copy", "").is(204);
      for (String node : sample.names()) {
        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(cluster.api(node).get("/api/v1/alarms").body())
                        .doesNotContain(NOT_COPIED));
      }
    }
  }

  @ParameterizedTest
  @MethodSource(SAMPLES + "clusters")
  @Tag("cluster")
  void a_cluster_opens_after_all_nodes_were_killed(Sample sample) throws IOException {
    sample.unpack(cluster.home());

    assertAllDataIsIntact(sample, true);
  }

  /// This test uses the stored data of an earlier release's cluster. All recorded clusters use the
  /// same fixed ports, so the tests that start them must all be in this class.
  @Test
  @Tag("cluster")
  void an_old_cluster_stores_its_check_of_origins_once_for_all_nodes() throws IOException {
    var sample = new Sample(ChangedDefaultsTest.RELEASE_1_1, Sample.Kind.CLUSTER);
    sample.unpack(cluster.home());
    DataDirectory.delete(cluster.home().resolve("n3"));
    cluster.embed();

    sample.start(cluster);

    for (String node : sample.names()) {
      Api api = cluster.api(node);
      assertThat(ChangedDefaultsTest.shown(api, ChangedDefaultsTest.ANY_ORIGIN))
          .isEqualTo("false api");
      assertThat(ChangedDefaultsTest.revisions(api).findValuesAsString("by"))
          .containsOnlyOnce("upgrade");
    }
  }

  /// @param isDirectory whether the data is an unpacked data directory rather than a restore or an
  ///   import; if so, it includes the time series data, and the nodes run as processes that are
  ///   killed again at the end
  private void assertAllDataIsIntact(Sample sample, boolean isDirectory) throws IOException {
    if (!isDirectory) {
      cluster.embed();
    }
    sample.start(cluster);
    JsonNode recorded = sample.answers();
    boolean hasHistory = isDirectory || sample.isBackupWithHistory();
    for (String node : sample.names()) {
      try (Api api = cluster.api(node).as(recorded.get("key").asString())) {
        for (Map.Entry<String, JsonNode> answer : recorded.get("paths").properties()) {
          if (hasHistory || !answer.getKey().startsWith("/history/")) {
            assertResponseAsRecorded(api, answer.getKey(), answer.getValue());
          }
        }
      }
    }
    String olga = Api.json("{'username': 'olga', 'password': 'a password of olga'}");
    assertThat(cluster.api("n1").post("/api/v1/session", olga).is(200).text("role"))
        .isEqualTo("operator");

    String last = sample.names()[sample.names().length - 1];
    cluster.connect(last, "first", options -> options).disconnect();
    try (var clients = cluster.clients(last)) {
      Transcript.resource(getClass(), "come-back.transcript").run(clients, MQTT_5);
      if (recorded.toString().contains("streams.log")) {
        Transcript.resource(getClass(), "streams-come-back.transcript").run(clients, MQTT_5);
      }
      if (recorded.get("paths").has(SampleWriter.OWNED_SESSIONS)) {
        Transcript.resource(getClass(), "format-9-come-back.transcript").run(clients, MQTT_5);
      }
      if (recorded.has("declaration")) {
        format4DataStillWorks(cluster.api(last), clients, recorded);
      }
      if (recorded.get("paths").has(Format9Data.BACKLOGS)) {
        Format9Data.assertStillWorks(cluster.api(last));
      }
    }

    for (String node : sample.names()) {
      if (isDirectory) {
        cluster.kill(node);
        assertThat(cluster.node(node).output())
            .doesNotContain("damaged", "from its last checkpoint");
      } else {
        cluster.stop(node);
      }
      assertThat(StoreFiles.check(cluster.home().resolve(node)).damages()).isEmpty();
    }
  }

  private void format4DataStillWorks(Api api, Clients clients, JsonNode recorded) {
    Transcript.resource(getClass(), "tenants-come-back.transcript").run(clients, MQTT_5);
    Transcript.resource(getClass(), "format-4-come-back.transcript").run(clients, MQTT_5);
    DeviceData.assertStillWork(api, clients);
    Api.Answer secrets = api.get("/api/v1/store/secrets").is(200);
    assertThat(secrets.get("any").asBoolean()).as("has encrypted secrets").isTrue();
    assertThat(secrets.get("missing")).as("secrets without their key").isEmpty();
    DeclaredData.assertStillManaged(api, recorded.get("declaration"));

    assertThat(api.get("/metrics").is(200).body())
        .containsPattern("(?m)^relais_backup_last_timestamp_seconds [1-9]");
    try (Api created = api.as(recorded.get("createdKey").asString())) {
      created.get("/api/v1/metrics").is(200);
      api.delete("/api/v1/keys/" + recorded.get("creatorId").asString() + "?revokeKeys=true")
          .is(204);
      created.get("/api/v1/metrics").is(401);
    }
  }

  private static void assertResponseAsRecorded(Api api, String path, JsonNode recorded) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertContains(api.getFromAllNodes("/api/v1" + path).content(), recorded, path));
  }

  /// Asserts that `now` contains all of the recorded JSON. Objects may have additional fields, and
  /// the audit log may have new entries at its front. The list of revisions may begin with the one
  /// that the upgrade adds.
  private static void assertContains(JsonNode now, JsonNode recorded, String where) {
    if (recorded.isObject()) {
      for (Map.Entry<String, JsonNode> field : recorded.properties()) {
        if (!VOLATILE_FIELDS.contains(field.getKey())) {
          assertContains(now.path(field.getKey()), field.getValue(), where + " " + field.getKey());
        }
      }
    } else if (recorded.isArray()) {
      int gained =
          switch (where) {
            case "/audit items" -> Math.max(0, now.size() - recorded.size());
            case "/configuration/revisions items" ->
                now.at("/0/by").asString("").equals("upgrade") ? 1 : 0;
            default -> 0;
          };
      assertThat(now.size() - gained).as("size of %s: %s", where, now).isEqualTo(recorded.size());
      for (int i = 0; i < recorded.size(); i++) {
        assertContains(now.get(gained + i), recorded.get(i), where + " " + i);
      }
    } else {
      assertThat(now.toString()).as(where).isEqualTo(recorded.toString());
    }
  }
}
