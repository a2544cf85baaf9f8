package io.relais.systemtests.api;

import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.manager.deployment.StagedBackup;
import io.relais.server.store.StoreFiles;
import io.relais.storage.Command;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.WarmProgram;
import io.relais.systemtests.cluster.LoopbackCluster;
import io.relais.systemtests.home.StandIns;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that secrets set through the API reach the servers that need them, and how backups handle
/// secrets.
class SecretsTest {
  private static final String PASSPHRASE = "{\"passphrase\": \"four words or more\"}";
  private static final String KEY_COPY = "/api/v1/store/secrets/key-copy";
  private static final String NOT_COPIED = "secret-key-not-copied";

  @TempDir private Path folder;
  @AutoClose private final StandIns services = new StandIns();

  private EmbeddedRelais start(String data, String... more) {
    return EmbeddedRelais.start(
        Stream.concat(Stream.of("store=disk", "data=" + folder.resolve(data)), Stream.of(more))
            .toArray(String[]::new));
  }

  private String channel(String more) {
    return json("{'type': 'ntfy', 'url': '%s', 'to': 'private'%s}".formatted(services.url(), more));
  }

  private void addChannels(Api api) {
    api.put("/api/v1/channels/phone", channel(", 'secret': 'right-token'")).is(204);
    api.put(
            "/api/v1/channels/old",
            json("{'type': 'slack', 'url': '%s/services/planted'}".formatted(services.url())))
        .is(204);
    api.delete("/api/v1/channels/old").is(204);
  }

  private void setSink(Api api, String token) {
    change(
        api,
        "'telemetry.sinks.db': {'type': 'http', 'url': '%s/private', 'token': '%s'}"
            .formatted(services.url(), token));
  }

  private static void change(Api api, String changes) {
    api.send("PATCH", "/api/v1/configuration", json("{'changes': {" + changes + "}}")).is(200);
  }

  private static boolean sinkWorks(Api api) {
    return api.post("/api/v1/sinks/db/test", "").is(200).get("works").asBoolean();
  }

  private boolean channelWorks(Api api) {
    return api.post("/api/v1/channels/phone/test", channel("")).is(200).get("problem").isNull();
  }

  private Path backUp(EmbeddedRelais relais, Api api, @Nullable String body) throws IOException {
    Path file = Files.createTempFile(folder, "backup", ".zip");
    try (var client = new ApiClient(URI.create("http://127.0.0.1:" + relais.api().getPort()))) {
      client
          .withToken(requireNonNull(api.token()))
          .download(
              body == null ? "GET" : "POST",
              "/api/v1/store/backup",
              body == null ? null : Json.MAPPER.readTree(body),
              file);
    }
    return file;
  }

  /// Returns the raw bytes of the backup's files, followed by its exported records, because the
  /// files may store the records compressed.
  private String contents(Path backup) throws IOException {
    var all = new StringWriter();
    try (var zip = new ZipInputStream(Files.newInputStream(backup))) {
      while (zip.getNextEntry() != null) {
        all.write(new String(zip.readAllBytes(), ISO_8859_1));
      }
    }
    Path into = Files.createTempDirectory(folder, "searched");
    StoreFiles.restore(backup, into);
    StoreFiles.export(into, all, "test");
    return all.toString();
  }

  private String key(String data) throws IOException {
    return Files.readString(folder.resolve(data).resolve("secret.key")).strip();
  }

  private WarmProgram.Ended restore(WarmProgram program, Path backup, String data, String... more)
      throws IOException {
    return program.run(
        Stream.concat(
                Stream.of("store", "restore", backup.toString(), folder.resolve(data).toString()),
                Stream.of(more))
            .toList(),
        Duration.ofMinutes(2));
  }

  /// Returns what the manager reads from the JSON of `store restore`.
  private StagedBackup staged(WarmProgram program, Path backup, String... more) throws IOException {
    WarmProgram.Ended ended =
        restore(
            program,
            backup,
            "staged-" + UUID.randomUUID(),
            Stream.concat(Stream.of("--json"), Stream.of(more)).toArray(String[]::new));
    return StagedBackup.parse((ended.code() == 0 ? "succeeded\n" : "failed\n") + ended.output());
  }

  @Test
  @Tag("tools")
  void a_backup_reveals_no_secret_and_restores_secrets_with_the_key_or_a_passphrase()
      throws IOException {
    Api api;
    Path plain;
    Path withPassphrase;
    try (var relais = start("data")) {
      api = Api.ready(relais);
      addChannels(api);
      assertThat(contents(backUp(relais, api, null))).doesNotContain("right-token", "planted");
      setSink(api, "planted");
      assertThat(sinkWorks(api)).isFalse();
      setSink(api, "right-token");
      setSink(api, "********");
      assertThat(sinkWorks(api)).isTrue();
      change(
          api,
          """
          'bridges.up': {'url': 'mqtt://127.0.0.1:%d', 'username': 'u', 'password': 'planted', 'topics': [{'filter': 'a'}]},
          'webhooks': [{'name': 'w', 'url': '%s/private-path-0123456789', 'events': ['client.unsubscribed'], 'headers': [{'name': 'Key', 'value': 'planted'}]}]
          """
              .formatted(relais.tcp().getPort(), services.url()));
      for (String path :
          List.of(
              "configuration?limit=1000",
              "configuration/revisions/3",
              "configuration/sections/bridges",
              "configuration/sections/webhooks",
              "audit")) {
        assertThat(api.get("/api/v1/" + path).is(200).body())
            .contains("********")
            .doesNotContain("right-token", "planted");
      }
      plain = backUp(relais, api, null);
      withPassphrase = backUp(relais, api, PASSPHRASE);
    }
    assertThat(contents(plain) + contents(withPassphrase))
        .contains("phone")
        .doesNotContain("right-token", "planted", "private-path", key("data"));

    try (var program = new WarmProgram(folder, Map.of(), null)) {
      WarmProgram.Ended without = restore(program, plain, "without");
      assertThat(without.code()).isZero();
      WarmProgram.Ended verified =
          program.run(List.of("store", "verify", plain.toString()), Duration.ofMinutes(2));
      assertThat(verified.code()).isZero();
      assertThat(verified.output().strip()).contains("not checked").endsWith("OK");
      Path export = folder.resolve("export");
      try (var to = Files.newBufferedWriter(export)) {
        StoreFiles.export(folder.resolve("without"), to, "test");
      }
      WarmProgram.Ended imported =
          program.run(
              List.of(
                  "store",
                  "import",
                  folder.resolve("imported").toString(),
                  "-i",
                  export.toString()),
              Duration.ofMinutes(2));
      assertThat(imported.code()).isZero();
      assertThat(List.of(without.output(), imported.output()))
          .allSatisfy(
              output -> {
                assertThat(output.lines()).doesNotContain("OK");
                assertThat(output.lines().toList().getLast())
                    .startsWith("WARNING")
                    .contains("encryption key");
              });
      assertThat(without.output())
          .contains(
              "channel phone",
              "telemetry.sinks.db.token",
              "bridges.up.password",
              "webhooks.w.url",
              "webhooks.w.headers.Key.value");
      Path passphraseFile = Files.writeString(folder.resolve("passphrase"), "another passphrase");
      assertThat(
              restore(program, withPassphrase, "with", "--passphrase-file=" + passphraseFile)
                  .output())
          .contains("passphrase is wrong");
      Files.writeString(passphraseFile, "four words or more\r\n");
      assertThat(
              restore(program, withPassphrase, "with", "--passphrase-file=" + passphraseFile)
                  .code())
          .isZero();
      assertThat(
              restore(program, plain, "copied", "--key-file=" + folder.resolve("data/secret.key"))
                  .output())
          .contains(
              "secrets            restored",
              "reaches outside    bridges.up, channel phone, telemetry.sinks.db, webhook w")
          .containsOnlyOnce("phone");

      assertThat(staged(program, plain).hasAllKeys()).isFalse();
      String passphrase = "--passphrase-file=" + passphraseFile;
      assertThat(staged(program, withPassphrase, passphrase))
          .isEqualTo(new StagedBackup(StagedBackup.Result.RESTORED, null, true, null));
      assertThat(staged(program, plain, passphrase).result())
          .isEqualTo(StagedBackup.Result.KEY_MISSING);
      Files.writeString(passphraseFile, "another passphrase");
      assertThat(staged(program, withPassphrase, passphrase).result())
          .isEqualTo(StagedBackup.Result.WRONG_PASSPHRASE);
    }

    assertThat(List.of(key("with"), key("copied"))).containsOnly(key("data"));

    try (var relais = start("without")) {
      Api restartedApi = api.on(relais);
      soon(
          () ->
              assertThat(restartedApi.get("/api/v1/alarms").body())
                  .contains("secrets-missing", "channel phone", "bridges.up.password"));
      assertThat(restartedApi.post("/api/v1/sinks/db/test", "").text("detail"))
          .contains("lacks the key");
      soon(() -> assertThat(restartedApi.get("/api/v1/bridges").body()).contains("lacks the key"));
      setSink(restartedApi, "right-token");
      assertThat(sinkWorks(restartedApi)).isTrue();
    }
    try (var relais = start("without", "secrets.key=" + key("data"))) {
      assertThat(api.on(relais).get("/api/v1/store/secrets").get("missing")).isEmpty();
      assertThat(channelWorks(api.on(relais))).isTrue();
      assertThat(sinkWorks(api.on(relais))).isTrue();
    }
  }

  @Test
  void an_upgrade_moves_the_key_out_of_backups_and_raises_an_alarm_until_a_copy_is_confirmed()
      throws IOException {
    Api api = storeDataOfVersion1();
    String oldKey;
    try (var relais = start("data", "secrets.key-in-backups=true")) {
      Api restartedApi = api.on(relais);
      restartedApi.delete("/api/v1/channels/old").is(204);
      var documents = relais.administration().store().documents();
      soon(() -> assertThat(documents.get("channels", "phone")).doesNotContain("right-token"));
      oldKey = Json.MAPPER.readTree(documents.get("secrets", "key")).get("key").asString();
      StoreFiles.restore(backUp(relais, restartedApi, null), folder.resolve("copy"));
      assertThat(restartedApi.put(KEY_COPY, "").is(409).text("detail")).contains("in the store");
    }

    try (var relais = start("data");
        var program =
            new WarmProgram(folder, Map.of("RELAIS_KEY", requireNonNull(api.token())), null)) {
      Api restartedApi = api.on(relais);
      soon(() -> assertThat(alarms(restartedApi)).contains(NOT_COPIED, "secret.key"));
      assertThat(contents(backUp(relais, restartedApi, null)))
          .doesNotContain("right-token", "PLANTED", oldKey)
          .doesNotContain(key("data").lines().toList());
      assertThat(channelWorks(restartedApi)).isTrue();

      String url = "--url=http://127.0.0.1:" + relais.api().getPort();
      WarmProgram.Ended confirmed =
          program.run(List.of("ctl", "secrets", "confirm-copy", url), Duration.ofMinutes(2));

      assertThat(confirmed.code()).as("%s", confirmed).isZero();
      soon(() -> assertThat(alarms(restartedApi)).doesNotContain(NOT_COPIED));
      assertThat(restartedApi.get("/api/v1/audit").body()).contains("store/secrets/key-copy");
    }
    try (var relais = start("copy")) {
      assertThat(channelWorks(api.on(relais))).isTrue();
    }
  }

  @Test
  void an_upgrade_leaves_the_key_in_the_store_if_that_was_set_through_the_api() {
    Api api = storeDataOfVersion1();
    try (var relais = start("data")) {
      soon(() -> assertThat(alarms(api.on(relais))).contains(NOT_COPIED));

      change(api.on(relais), "'secrets.key-in-backups': true");

      soon(() -> assertThat(alarms(api.on(relais))).doesNotContain(NOT_COPIED));
      relais.administration().submit(new Command.DropDocument("secret-key-move", "move")).join();
    }

    try (var relais = start("data")) {
      assertThat(channelWorks(api.on(relais))).isTrue();
    }
    try (var relais = start("data")) {
      assertThat(api.on(relais).get("/api/v1/store/secrets").get("keyInBackups").asBoolean())
          .isTrue();
      assertThat(relais.administration().store().documents().all("secret-key-move")).isEmpty();
    }
  }

  /// Recreates the stored data that version 1.0.0 leaves behind.
  private Api storeDataOfVersion1() {
    try (var relais = start("data")) {
      Api api = Api.ready(relais);
      Stream.of(
              new Command.DropDocument("installation", "generation"),
              new Command.DropDocument("secrets", "key"),
              new Command.PutDocument(
                  "channels",
                  "phone",
                  false,
                  channel(", 'name': 'phone', 'insecure': false, 'secret': 'right-token'")),
              new Command.PutDocument("channels", "old", false, channel(", 'secret': 'PLANTED'")))
          .forEach(change -> relais.administration().submit(change).join());
      return api;
    }
  }

  private static String alarms(Api api) {
    return api.get("/api/v1/alarms").is(200).body();
  }

  @Test
  @Tag("cluster")
  void nodes_share_the_encryption_key_outside_the_log() throws IOException {
    try (var cluster = new LoopbackCluster(folder)) {
      Api api = cluster.api("n1");
      cluster.stop("n3");
      soon(() -> setSink(api, "right-token"));
      cluster.stop("n1");
      cluster.start("n3");

      assertThat(sinkWorks(api.on(cluster.node("n3")))).isTrue();
      assertThat(key("n3")).isEqualTo(key("n1"));
    }
    try (Stream<Path> files = Files.walk(folder.resolve("n2/log"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, ISO_8859_1)).doesNotContain("right-token", key("n1"));
      }
    }
  }
}
