package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.api.Json;
import io.relais.node.secrets.BackupSecrets;
import io.relais.server.store.StoreFiles;
import io.relais.storage.Backup;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Commands;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests backing up a running node, and starting a node from a backup.
class BackupTest {
  @TempDir private Path folder;

  private static ApiClient client(EmbeddedRelais relais, Api api) {
    return new ApiClient(URI.create("http://127.0.0.1:" + relais.api().getPort()))
        .withToken(Objects.requireNonNull(api.token()));
  }

  private void backUp(EmbeddedRelais relais, Api api, Path to) throws IOException {
    try (ApiClient client = client(relais, api)) {
      client.download("/api/v1/store/backup", to);
    }
  }

  @Test
  void a_backup_of_a_busy_node_contains_everything_acknowledged_before_it() throws Exception {
    Path file = folder.resolve("backup.zip");
    Path data = folder.resolve("data");
    Path restored = folder.resolve("restored");
    String token;
    try (EmbeddedRelais relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Clients clients = new Clients(relais);
        Api api = Api.ready(relais)) {
      token = String.valueOf(api.token());
      MqttSocket offlineClient = clients.open(MQTT_5);
      offlineClient.connect("away", Connecting::persistent);
      offlineClient.subscribe("q", 1).disconnect();
      MqttSocket publisher = clients.connected(MQTT_5);
      for (int i = 0; i < 100; i++) {
        publisher.publish("q", "" + i, 1);
      }
      publisher.publishRetained("r", "kept", 1);
      var stop = new AtomicBoolean();
      Thread backgroundPublisher =
          Thread.ofVirtual()
              .start(
                  () -> {
                    for (int i = 100; !stop.get() && i < 50_000; i++) {
                      publisher.publish("q", "" + i, 1);
                    }
                  });

      backUp(relais, api, file);
      backUp(relais, api, file);

      stop.set(true);
      backgroundPublisher.join();
      assertThat(data.resolve("backup")).doesNotExist();
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
      assertThat(folder.toFile().list()).containsExactlyInAnyOrder("backup.zip", "data");
    }

    StoreFiles.Checked checked = StoreFiles.restore(file, restored);

    assertThat(checked.damages()).isEmpty();
    try (EmbeddedRelais relais = EmbeddedRelais.start("store=disk", "data=" + restored);
        Clients clients = new Clients(relais);
        Api api = new Api(relais.api())) {
      api.as(token).get("/api/v1/nodes").is(200);
      MqttSocket reconnected = clients.open(MQTT_5);
      reconnected.connect("away", Connecting::persistent);
      for (int i = 0; i < 100; i++) {
        assertThat(text(reconnected.receive())).isEqualTo("" + i);
      }
      MqttSocket reader = clients.connected(MQTT_5).subscribe("r", 1);
      assertThat(text(reader.receive())).isEqualTo("kept");
    }
  }

  @Test
  void restore_refuses_a_non_empty_directory_and_a_damaged_backup_leaves_no_state()
      throws Exception {
    Path file = folder.resolve("backup.zip");
    Path data = folder.resolve("data");
    try (EmbeddedRelais relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Api api = Api.ready(relais)) {
      backUp(relais, api, file);
    }
    byte[] whole = Files.readAllBytes(file);

    assertThatThrownBy(() -> StoreFiles.restore(file, data))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("is not empty");
    for (int cut : new int[] {0, 10, whole.length / 2, whole.length - 1_000}) {
      Path damaged =
          Files.write(folder.resolve("damaged.zip"), java.util.Arrays.copyOf(whole, cut));
      Path into = folder.resolve("into" + cut);
      assertThatThrownBy(() -> StoreFiles.restore(damaged, into)).isInstanceOf(IOException.class);
      assertThat(into.resolve("state")).doesNotExist();
    }
    StoreFiles.restore(file, folder.resolve("into0"));
    Path other = Files.writeString(folder.resolve("other.zip"), "no zip at all");
    assertThatThrownBy(() -> StoreFiles.restore(other, folder.resolve("other")))
        .hasMessageContaining("not a Relais backup");
  }

  @Test
  void an_in_memory_node_cannot_be_backed_up() throws Exception {
    try (EmbeddedRelais relais = EmbeddedRelais.start("store=memory");
        Api api = Api.ready(relais);
        ApiClient client = client(relais, api)) {
      Path file = folder.resolve("backup.zip");

      assertThatThrownBy(() -> client.download("/api/v1/store/backup", file))
          .isInstanceOf(ApiFailure.class)
          .hasMessageContaining("store: memory");
      assertThat(file).doesNotExist();
    }
  }

  @Test
  void an_import_refuses_an_endless_line_before_its_memory_is_full() {
    Path data = folder.resolve("imported");
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "tr '\\0' x < /dev/zero | \"$@\"", "sh"));
    command.addAll(RelaisProcess.command(List.of("-Xmx128m"), "store", "import", data.toString()));

    assertThatThrownBy(() -> Commands.run(command.toArray(String[]::new)))
        .hasMessageContainingAll("exit code 1", "standard input line 1: it has more than", "-Xmx");
    assertThat(data).doesNotExist();
  }

  @Test
  void a_backup_that_fails_on_the_nodes_own_files_says_why(@TempDir Path data) throws IOException {
    try (EmbeddedRelais relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Api api = Api.ready(relais)) {
      Path unreadable = Files.createDirectories(data.resolve("history/history.duckdb.wal"));

      assertThat(api.get("/api/v1/store/backup").is(500).text("detail"))
          .contains(unreadable.toString());

      Files.delete(unreadable);
      backUp(relais, api, folder.resolve("backup.zip"));
    }
  }

  @Test
  void a_backup_fails_if_the_open_history_has_disappeared(@TempDir Path data) throws IOException {
    try (EmbeddedRelais relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Api api = Api.ready(relais)) {
      api.post("/query?q=CREATE+DATABASE+home", "").is(200);
      api.post("/write?db=home", "m n=1").is(204);
      api.get("/query?db=home&q=SELECT+n+FROM+m").is(200);

      Files.move(data.resolve("history/history.duckdb"), data.resolve("history/moved"));

      assertThat(api.get("/api/v1/store/backup").is(500).text("detail")).contains("was moved");
    }
  }

  @Test
  void a_restore_reports_what_the_history_of_a_backup_lacks() throws IOException {
    Path data = folder.resolve("data");
    EmbeddedRelais.start("store=disk", "data=" + data).close();
    var zip = new ByteArrayOutputStream();
    Backup.write(
        folder.resolve("scratch"),
        into -> assertThat(data.resolve("state").toFile().renameTo(into.toFile())).isTrue(),
        reader -> reader.read(List.of()),
        "it lacks plant",
        () -> Json.MAPPER.writeValueAsBytes(BackupSecrets.NONE),
        zip);

    StoreFiles.Restored restored =
        StoreFiles.restore(
            new ByteArrayInputStream(zip.toByteArray()),
            folder.resolve("restored"),
            List.of(),
            null,
            false);

    assertThat(restored.historyWarning()).isEqualTo("it lacks plant");
    assertThat(restored.checked().damages()).isEmpty();
    assertThat(folder.resolve("restored/history")).doesNotExist();
  }
}
