package io.relais.systemtests.releases;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.storage.DataDirectory;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.systemtests.releases.Sample.Kind;
import io.relais.testkit.Clients;
import io.relais.testkit.Commands;
import io.relais.testkit.Transcript;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.node.ObjectNode;

/// Runs the build of a release to record the test data that later builds must be able to read
/// ([Sample]). No test suite runs this class; only `testing/system-tests/record-release` does. All
/// data that can expire is set to expire in a hundred years.
class SampleWriter {
  /// The API path that returns the session with an owner, in the samples of 2.0.0 and later.
  static final String OWNED_SESSIONS = "/sessions?owner=ann";

  private static final String RELEASE = System.getProperty("relais.release", "");
  private static final Path LAUNCHER = Path.of(System.getProperty("relais.checkout", ""), "relais");

  private static final String POINTS =
      "/history/query?measurement=meters&field=watts&aggregate=none"
          + "&from=2000-01-01T00:00:00Z&to=2100-01-01T00:00:00Z";

  private static final List<String> PATHS =
      List.of(
          "/users",
          "/accounts",
          "/keys",
          "/authorization/rules",
          "/bans",
          "/rewrite",
          "/webhooks",
          "/configuration/revisions",
          "/subscriptions",
          "/retained",
          "/delayed",
          "/audit");

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @Test
  void writes_the_samples() throws IOException {
    cluster.useBuild(LAUNCHER);

    String routes = write(new Sample(RELEASE, Kind.NODE));
    write(new Sample(RELEASE, Kind.BACKUP));
    if (routes.contains("/api/v1/cluster/")) {
      write(new Sample(RELEASE, Kind.CLUSTER));
    }
  }

  /// Records one set of test data. The nodes are restarted partway through, so that part of the
  /// data is in RocksDB's SST files or a checkpoint, and the rest is only in the log.
  ///
  /// @return the OpenAPI document of the release
  private String write(Sample sample) throws IOException {
    Path data = cluster.home().resolve("n1");
    DataDirectory.delete(data);
    DataDirectory.delete(sample.folder());
    Files.createDirectories(sample.folder());
    sample.start(cluster);
    String routes = cluster.api("n1").get("/api/v1/openapi.json").is(200).body();

    List<String> paths = new ArrayList<>(PATHS);
    try (Clients clients = clients()) {
      run("leave.transcript", clients);
      if (routes.contains("/api/v1/streams")) {
        writeStreams(sample, clients);
        paths.add(POINTS);
      }
      if (routes.contains("/api/v1/boards")) {
        paths.addAll(writeHomeData(clients));
      }
    }
    ObjectNode recorded = Json.MAPPER.createObjectNode().put("key", administer(cluster.api("n1")));
    boolean hasFormat4 = routes.contains(DeclaredData.PATH);
    if (hasFormat4) {
      paths.addAll(writeFormat4Data(sample, recorded));
    }
    if (routes.contains(Format5Data.FORMER_MEMBERS)) {
      try (Clients clients = clients()) {
        paths.addAll(Format5Data.write(cluster.api("n1"), clients));
      }
    }
    if (Format6Data.isSupported(cluster.api("n1"))) {
      paths.addAll(Format6Data.write(cluster.api("n1")));
    }
    if (routes.contains(Format8Data.CUSTOM_DEVICES)) {
      try (Clients clients = clients()) {
        paths.addAll(Format8Data.write(cluster.api("n1"), clients));
      }
    }
    if (routes.contains("/api/v1/sessions/release")) {
      try (Clients clients = clients()) {
        run("format-9-leave.transcript", clients);
        paths.addAll(Format9Data.write(cluster.api("n1"), clients));
      }
      paths.add(OWNED_SESSIONS);
    }
    if (sample.kind() == Kind.CLUSTER) {
      Stream.of(sample.names()).forEach(this::awaitCheckpoint);
    }
    Stream.of(sample.names()).forEach(node -> cluster.node(node).process().terminate());

    sample.start(cluster);
    try (Clients clients = clients()) {
      run("stay.transcript", clients);
      if (hasFormat4) {
        DeclaredData.extend(cluster.api("n1"), recorded.withObject("/declaration"));
        run("tenants-stay.transcript", clients);
        run("format-4-stay.transcript", clients);
        awaitTenantsOffline();
      }
      record(sample, recorded, paths);
      if (sample.kind() == Kind.BACKUP) {
        backUp(sample, hasFormat4);
      }
      Stream.of(sample.names()).forEach(cluster::kill);
    }
    if (sample.kind() == Kind.BACKUP) {
      DataDirectory.delete(data);
      Commands.run(
          sample.withPassphrase(
              LAUNCHER.toString(),
              "store",
              "restore",
              sample.backup().toString(),
              data.toString()));
    } else {
      sample.pack(cluster.home());
    }
    if (sample.kind() != Kind.CLUSTER) {
      Commands.run(
          LAUNCHER.toString(), "store", "export", data.toString(), "--output=" + sample.export());
      if (paths.contains(Format9Data.BACKLOGS)) {
        Format9Data.assertExported(sample.export());
      }
    }
    return routes;
  }

  private void backUp(Sample sample, boolean withPassphrase) throws IOException {
    if (withPassphrase) {
      Files.writeString(sample.passphraseFile(), "a passphrase of samples");
    }
    cluster.run(
        sample.withPassphrase(
            "store", "backup", sample.backup().toString(), "--url", cluster.url("n1")));
  }

  /// Waits until the node has a checkpoint. A node creates one every few minutes, but only when it
  /// applies a log entry, so this method keeps connecting a client to produce entries.
  private void awaitCheckpoint(String node) {
    File checkpoints = cluster.home().resolve(node).resolve("checkpoints").toFile();
    await("a checkpoint of " + node)
        .atMost(Duration.ofMinutes(10))
        .pollInterval(Duration.ofSeconds(2))
        .until(
            () -> {
              cluster.connect(node, "first", options -> options).disconnect();
              return checkpoints.list().length > 0;
            });
  }

  private Clients clients() {
    cluster.connect("n1", "first", options -> options).disconnect();
    return cluster.clients("n1");
  }

  private static void run(String transcript, Clients clients) {
    Transcript.resource(SampleWriter.class, transcript).run(clients, MQTT_5);
  }

  private void writeStreams(Sample sample, Clients clients) {
    Api api = cluster.api("n1");
    change(
        api,
        """
        'telemetry.rules.meters': {'filter': 'meters/{room}', 'retention': 'never'},
        'queues.tasks': {'filter': 'tasks/#'},
        'streams.log': {'filter': 'log/#', 'retention': '36500d'}
        """);
    awaitResponse(cluster.api("n1"), "/queues", "tasks/#");
    awaitResponse(cluster.api("n1"), "/streams", "log/#");
    run("streams-leave.transcript", clients);
    Stream.of(sample.names()).forEach(node -> awaitResponse(cluster.api(node), POINTS, ",12"));
  }

  /// Creates a board with one dashboard tile, an alarm notification channel, a data rule that
  /// republishes messages, and a Sparkplug birth message.
  ///
  /// @return the API paths that return this data
  private List<String> writeHomeData(Clients clients) {
    Api api = cluster.api("n1");
    api.put(
            "/api/v1/boards/Home",
            json(
                "{'tiles': [{'kind': 'value', 'title': 'Power', 'measurement': 'meters', 'field': 'watts'}]}"))
        .is(204);
    api.put("/api/v1/channels/hall", json("{'type': 'mqtt', 'to': 'alarms'}")).is(204);
    change(
        api,
        "'telemetry.rules.copy': {'filter': 'in/a', 'to': [], 'republish': {'topic': 'out/a'}}");
    clients.connected(MQTT_5).publish("spBv1.0/g/NBIRTH/e", "\u0018\u0000", 1).disconnect();
    return List.of("/boards", "/channels", "/retained?filter=$sparkplug/%23");
  }

  /// Writes the data that was introduced with version 4 of the cluster's data format: a declarative
  /// configuration with tenants and a secret, the data of those tenants, discovered devices, the
  /// creator of an API key, and the time of the last backup.
  ///
  /// @param recorded receives the values that [StoredDataTest] needs to use this data
  /// @return the API paths that return this data
  private List<String> writeFormat4Data(Sample sample, ObjectNode recorded) {
    Api api = cluster.api("n1");
    recorded.set("declaration", DeclaredData.write(api));
    Stream.of(sample.names())
        .forEach(node -> awaitResponse(cluster.api(node), "/tenants", "globex"));

    try (Clients clients = clients()) {
      run("tenants-leave.transcript", clients);
      run("format-4-leave.transcript", clients);
      DeviceData.write(api, clients);
    }

    Api.Answer creator = create(api, "keys", "'name': 'creator', 'role': 'administrator'");
    try (Api asCreator = api.as(creator.text("key"))) {
      String created = create(asCreator, "keys", "'name': 'created', 'role': 'viewer'").text("key");
      recorded.put("creatorId", creator.text("id")).put("createdKey", created);
    }
    api.get("/api/v1/store/backup?withoutHistory=true").is(200);
    return List.of("/tenants", "/declaration", DeviceData.SETTINGS);
  }

  /// Waits until no tenant has a connection, because the recorded tenant usage must not count a
  /// connection that is still closing.
  private void awaitTenantsOffline() {
    await("no tenant has a connection")
        .atMost(TIMEOUT)
        .until(
            () ->
                cluster
                    .api("n1")
                    .getFromAllNodes("/api/v1/tenants")
                    .content()
                    .findValues("connections")
                    .stream()
                    .allMatch(connections -> connections.asInt() == 0));
  }

  static void awaitResponse(Api api, String path, String text) {
    DeviceData.eventually(
        () -> assertThat(api.get("/api/v1" + path).is(200).body()).contains(text));
  }

  /// Creates a user, an account, bans, API keys, rules and settings through the REST API.
  ///
  /// @return an API key with the `administrator` role
  private static String administer(Api api) {
    create(api, "users", "'username': 'ann', 'password': 'a password of ann', 'groups': ['staff']");
    create(
        api,
        "accounts",
        "'username': 'olga', 'password': 'a password of olga', 'role': 'operator'");
    create(api, "bans", "'kind': 'client', 'value': 'banned', 'until': '2126-01-01T00:00:00Z'");
    create(api, "bans", "'kind': 'address', 'value': '192.0.2.0/24', 'reason': 'a flood'");
    create(api, "keys", "'name': 'gateway', 'role': 'operator', 'scopes': ['publish:write']");
    String rewrite =
        "[{'action': 'publish', 'sourceTopic': 'old/#', 'regex': '^old/(.+)$', 'destination': 'plant/$1'}]";
    api.put("/api/v1/rewrite", json(rewrite)).is(204);
    String rules =
        """
        [{'effect': 'deny', 'action': 'publish', 'filter': 'secret/#', 'group': 'staff'},
         {'effect': 'allow', 'action': 'all', 'filter': '#'}]
        """;
    api.put("/api/v1/authorization/rules", json(rules)).is(204);
    // Not every release allows webhook headers to be set through the API.
    String hook =
        "'webhooks': [{'name': 'pager', 'url': 'http://127.0.0.1:1', 'events': ['client.unsubscribed']%s}]";
    if (patch(api, hook.formatted(", 'headers': [{'name': 'X-Key', 'value': 'abc'}]")).status()
        != 200) {
      change(api, hook.formatted(""));
    }
    change(api, "'limits.queue-messages': 5000");
    change(api, "'limits.topic-alias': 7");
    return create(api, "keys", "'name': 'script', 'role': 'administrator'").text("key");
  }

  private static Api.Answer create(Api api, String collection, String fields) {
    return api.post("/api/v1/" + collection, json("{" + fields + "}")).is(201);
  }

  static void change(Api api, String settings) {
    patch(api, settings).is(200);
  }

  private static Api.Answer patch(Api api, String settings) {
    return api.send("PATCH", "/api/v1/configuration", json("{'changes': {" + settings + "}}"));
  }

  private void record(Sample sample, ObjectNode all, List<String> paths) throws IOException {
    ObjectNode responses = all.putObject("paths");
    paths.forEach(
        path -> responses.set(path, cluster.api("n1").getFromAllNodes("/api/v1" + path).content()));
    Files.writeString(sample.answersFile(), all.toPrettyString() + "\n");
  }
}
