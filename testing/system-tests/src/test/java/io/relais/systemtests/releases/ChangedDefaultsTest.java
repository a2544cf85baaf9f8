package io.relais.systemtests.releases;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.storage.Command;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Clients;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.WebSocketClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Checks that all installations have the same defaults, and that those from 1.3.0 or earlier keep
/// refusing foreign origins through a stored setting.
@Tag("compatibility")
class ChangedDefaultsTest {
  static final String ANY_ORIGIN = "mqtt.any-origin-with-password";
  static final String RELEASE_1_1 = "f1594ca0";
  private static final String RELEASE_1_3 = "d4cb24af";

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();
  private final Path data = cluster.home().resolve("n1");

  @BeforeEach
  void embed() {
    cluster.embed();
  }

  @Test
  void a_new_node_stores_no_setting() {
    start().close();

    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais)) {
      assertCurrentDefaults(api);
      assertThat(shown(api, ANY_ORIGIN)).isEqualTo("true default");
      assertThat(revisions(api)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "5b12257, false api",
    "f1594ca0, false api",
    "fb96f5c1, false api",
    "d4cb24af, false api",
    "e34d96a9, true default"
  })
  void an_upgraded_node_keeps_only_its_check_of_origins(String release, String anyOrigin)
      throws IOException {
    new Sample(release, Sample.Kind.NODE).unpack(cluster.home());

    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      assertCurrentDefaults(api);
      assertThat(shown(api, ANY_ORIGIN)).isEqualTo(anyOrigin);
    }
  }

  @Test
  void a_restored_backup_refuses_foreign_origins_and_sends_no_reason_code() throws IOException {
    var sample = new Sample(RELEASE_1_1, Sample.Kind.BACKUP);
    cluster.run(
        sample.withPassphrase("store", "restore", sample.backup().toString(), data.toString()));

    EmbeddedRelais relais = start();

    try (relais;
        var clients = new Clients(relais)) {
      assertRefusesForeignOrigins(relais);
      MqttSocket client = clients.connected(MQTT_5);
      relais.close();
      client.expectClosed();
    }
  }

  @Test
  void an_imported_export_refuses_foreign_origins_also_after_a_restart() throws IOException {
    Path export = new Sample(RELEASE_1_1, Sample.Kind.NODE).export();
    cluster.run("store", "import", data.toString(), "--input", export.toString());
    start().close();

    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      assertRefusesForeignOrigins(relais);
      assertThat(revisions(api).findValuesAsString("by")).containsOnlyOnce("upgrade");
    }
  }

  @Test
  void the_stored_setting_outlasts_other_changes_and_can_be_reset_for_good() throws IOException {
    new Sample(RELEASE_1_3, Sample.Kind.NODE).unpack(cluster.home());

    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      change(api, "'mqtt.sync-interval': '1s'");
      assertRefusesForeignOrigins(relais);
      change(api, "'" + ANY_ORIGIN + "': null");
    }

    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      assertThat(shown(api, ANY_ORIGIN)).isEqualTo("true default");
    }
  }

  @Test
  void a_revision_from_before_the_upgrade_still_refuses_foreign_origins() throws IOException {
    new Sample(RELEASE_1_3, Sample.Kind.NODE).unpack(cluster.home());

    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      long upgrade = revisions(api).get(0).get("number").asLong();
      change(api, "'" + ANY_ORIGIN + "': null");

      revert(api, upgrade - 1);
      assertRefusesForeignOrigins(relais);
      revert(api, upgrade + 1);
      assertThat(shown(api, ANY_ORIGIN)).isEqualTo("true default");
    }
  }

  @Test
  void a_value_from_another_source_applies_until_it_is_removed() throws IOException {
    new Sample(RELEASE_1_3, Sample.Kind.NODE).unpack(cluster.home());

    try (EmbeddedRelais relais = start(ANY_ORIGIN + "=true");
        Api api = Api.ready(relais, Api.PASSWORD)) {
      assertThat(shown(api, ANY_ORIGIN)).isEqualTo("true option");
    }

    try (EmbeddedRelais relais = start()) {
      assertRefusesForeignOrigins(relais);
    }
  }

  @Test
  void a_value_that_was_set_through_the_api_before_the_upgrade_stays() {
    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais)) {
      change(api, "'" + ANY_ORIGIN + "': true");
      var createdBy13 = new Command.PutDocument("installation", "generation", false, "2");
      relais.administration().submit(createdBy13).join();
    }

    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      assertThat(shown(api, ANY_ORIGIN)).isEqualTo("true api");
      assertThat(revisions(api)).hasSize(1);

      revert(api, 0);
      assertThat(shown(api, ANY_ORIGIN)).isEqualTo("false api");
    }
  }

  private EmbeddedRelais start(String... more) {
    return EmbeddedRelais.start(
        Stream.concat(Stream.of("store=disk", "data=" + data, Sample.BACKENDS), Stream.of(more))
            .toArray(String[]::new));
  }

  private static void assertCurrentDefaults(Api api) {
    assertThat(shown(api, "mqtt.maintenance-reason-codes")).isEqualTo("never default");
    assertThat(shown(api, "mqtt.sync-interval")).isEqualTo("10s default");
    assertThat(shown(api, "log.refusals")).isEqualTo("true default");
    assertThat(shown(api, "limits.tenant-eviction")).isEqualTo("false default");
  }

  private static void assertRefusesForeignOrigins(EmbeddedRelais relais) throws IOException {
    Link tcp = Link.tcp(relais.webSocket());
    relais.closing(tcp.close());
    List<String> headers = List.of("Origin: https://other.example");
    assertThatThrownBy(
            () -> WebSocketClient.handshake(tcp, "localhost", "/mqtt", List.of("mqtt"), headers))
        .isInstanceOf(WebSocketClient.HandshakeRefusedException.class);
  }

  private static void change(Api api, String changes) {
    api.send("PATCH", "/api/v1/configuration", Api.json("{'changes': {" + changes + "}}")).is(200);
  }

  private static void revert(Api api, long revision) {
    api.post("/api/v1/configuration/revisions/" + revision + "/revert", "").is(200);
  }

  static JsonNode revisions(Api api) {
    return api.get("/api/v1/configuration/revisions").is(200).get("items");
  }

  /// Returns the value of a setting, followed by its origin.
  static String shown(Api api, String setting) {
    return api.get("/api/v1/configuration?limit=1000")
        .is(200)
        .get("items")
        .valueStream()
        .filter(key -> key.get("key").asString().equals(setting))
        .map(key -> key.get("value").asString() + " " + key.get("origin").asString())
        .findFirst()
        .orElseThrow();
  }
}
