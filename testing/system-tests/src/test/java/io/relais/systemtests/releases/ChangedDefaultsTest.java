package io.relais.systemtests.releases;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that when a default changes, new installations get the new value, while data directories
/// from earlier releases keep the old one.
@Tag("compatibility")
class ChangedDefaultsTest {
  private static final String SETTING = "mqtt.maintenance-reason-codes";
  private static final String SYNC_INTERVAL = "mqtt.sync-interval";
  private static final String REFUSALS = "log.refusals";
  private static final String ANY_ORIGIN = "mqtt.any-origin-with-password";
  static final String LAST_WITH_OLD_DEFAULT = "f1594ca0";

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();
  private final Path data = cluster.home().resolve("n1");

  @BeforeEach
  void embed() {
    cluster.embed();
  }

  @Test
  void a_new_node_keeps_the_new_default_after_a_restart() {
    start().close();

    try (EmbeddedRelais relais = start();
        var clients = new Clients(relais)) {
      Api api = Api.ready(relais);
      assertThat(shownValue(api)).isEqualTo("never");
      assertThat(shownValue(api, SYNC_INTERVAL)).isEqualTo("10s");
      assertThat(shownValue(api, REFUSALS)).isEqualTo("true");
      assertThat(shownValue(api, ANY_ORIGIN)).isEqualTo("true");
      stopWithClient(relais, clients).expectClosed();
    }
  }

  @Test
  void a_node_in_memory_has_the_new_default() {
    try (var relais = EmbeddedRelais.start("store=memory");
        var clients = new Clients(relais)) {
      stopWithClient(relais, clients).expectClosed();
    }
  }

  @ParameterizedTest
  @MethodSource("nodesWithOldDefault")
  void an_upgraded_node_keeps_the_old_default(Sample sample) throws IOException {
    sample.unpack(cluster.home());

    assertSendsReasonCode(start());
  }

  @Test
  void an_upgraded_node_keeps_the_old_sync_interval() throws IOException {
    new Sample(LAST_WITH_OLD_DEFAULT, Sample.Kind.NODE).unpack(cluster.home());

    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      assertThat(shownValue(api, SYNC_INTERVAL)).isEqualTo("5ms");
      String change = Api.json("{'changes': {'" + SYNC_INTERVAL + "': '1s'}}");
      assertThat(api.send("PATCH", "/api/v1/configuration", change).is(200).body())
          .contains(Api.json("'before':'5ms'"));
    }
  }

  @Test
  void a_node_of_1_2_0_keeps_its_own_defaults() throws IOException {
    new Sample("fb96f5c1", Sample.Kind.NODE).unpack(cluster.home());

    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais, Api.PASSWORD)) {
      assertThat(shownValue(api, REFUSALS)).isEqualTo("false");
      assertThat(shownValue(api, ANY_ORIGIN)).isEqualTo("false");
      assertThat(shownValue(api)).isEqualTo("never");
    }
  }

  @Test
  void an_imported_export_keeps_the_old_default() {
    Path export = new Sample(LAST_WITH_OLD_DEFAULT, Sample.Kind.NODE).export();
    cluster.run("store", "import", data.toString(), "--input", export.toString());

    assertSendsReasonCode(start());
  }

  @Test
  void a_restored_backup_keeps_the_old_default() {
    var sample = new Sample(LAST_WITH_OLD_DEFAULT, Sample.Kind.BACKUP);
    cluster.run(
        sample.withPassphrase("store", "restore", sample.backup().toString(), data.toString()));

    assertSendsReasonCode(start());
  }

  @Test
  void an_explicit_setting_overrides_the_old_default() throws IOException {
    new Sample(LAST_WITH_OLD_DEFAULT, Sample.Kind.NODE).unpack(cluster.home());

    try (var relais =
            EmbeddedRelais.start(
                "store=disk", "data=" + data, Sample.BACKENDS, SETTING + "=never");
        var clients = new Clients(relais)) {
      stopWithClient(relais, clients).expectClosed();
    }
  }

  static List<Sample> nodesWithOldDefault() {
    return Stream.of("5b12257", "ee8dce79", "b4ad7f43", LAST_WITH_OLD_DEFAULT)
        .map(release -> new Sample(release, Sample.Kind.NODE))
        .toList();
  }

  private EmbeddedRelais start() {
    return EmbeddedRelais.start("store=disk", "data=" + data, Sample.BACKENDS);
  }

  private static void assertSendsReasonCode(EmbeddedRelais relais) {
    try (relais;
        var clients = new Clients(relais)) {
      assertThat(stopWithClient(relais, clients).expect(Packet.Disconnect.class).reason())
          .isEqualTo(ReasonCode.SERVER_SHUTTING_DOWN);
    }
  }

  /// @return a client that was connected when the node stopped
  private static MqttSocket stopWithClient(EmbeddedRelais relais, Clients clients) {
    MqttSocket client = clients.connected(MQTT_5);
    relais.close();
    return client;
  }

  static String shownValue(Api api) {
    return shownValue(api, SETTING);
  }

  private static String shownValue(Api api, String setting) {
    return api.get("/api/v1/configuration?limit=1000")
        .is(200)
        .get("items")
        .valueStream()
        .filter(key -> key.get("key").asString().equals(setting))
        .map(key -> key.get("value").asString())
        .findFirst()
        .orElseThrow();
  }
}
