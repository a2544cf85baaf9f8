package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.node.builtin.Isolation;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.ConfigurationLoader.Sources;
import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.server.ServerNode;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests how the configuration of a running node is shown, changed, validated, stored and reverted.
class ConfigurationApiTest {
  private static final String PATH = "/api/v1/configuration";

  @TempDir private Path folder;

  private final List<AutoCloseable> open = new ArrayList<>();
  private @Nullable ServerNode node;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : open.reversed()) {
      resource.close();
    }
    stop();
  }

  private void stop() {
    if (node != null) {
      node.close();
      node = null;
    }
  }

  private Path file() {
    return folder.resolve("relais.yaml");
  }

  /// Starts a node with `store: disk`, using `yaml` as its configuration file.
  private ServerNode start(String yaml) throws IOException {
    return start(yaml, false);
  }

  /// Starts an embedded node with an empty configuration file, because the API can replace the
  /// listeners only if the file does not set them. An embedded node listens on a free port by
  /// default, not on 1883, which another broker on this machine may be using.
  private ServerNode startWithDefaultListeners() throws IOException {
    return start("", true);
  }

  private ServerNode start(String yaml, boolean isEmbedded) throws IOException {
    Files.writeString(file(), yaml);
    var sources =
        new Sources(
            file(),
            Map.of("RELAIS_ADMIN_PASSWORD", Api.PASSWORD),
            List.of(),
            List.of("admin.bind=127.0.0.1:0", "threads.loops=2", "data=" + folder.resolve("data")),
            false,
            null,
            isEmbedded);
    ServerNode started =
        ServerNode.start(
            ConfigurationLoader.load(sources),
            ServerNode.Extensions.NONE,
            "test",
            cause -> {
              throw new AssertionError(cause);
            });
    node = started;
    return started;
  }

  private Api api(ServerNode relais) {
    Api anonymous = new Api(relais.api());
    String token =
        anonymous.post("/api/v1/session", Api.signIn("admin", Api.PASSWORD)).is(200).text("token");
    Api api = anonymous.as(token);
    open.add(anonymous);
    open.add(api);
    return api;
  }

  private Clients clients(int port) {
    var clients =
        new Clients(
            new BrokerUnderTest() {
              @Override
              public InetSocketAddress tcp() {
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
              }

              @Override
              public void close() {}
            });
    open.add(clients);
    return clients;
  }

  private static int port(ServerNode relais, int listener) {
    return ((InetSocketAddress) relais.serving().get(listener).address()).getPort();
  }

  private static Api.Answer patch(Api api, String changes) {
    return api.send("PATCH", PATH, json("{'changes': " + changes + "}"));
  }

  private static JsonNode key(Api api, String name) {
    for (JsonNode key : api.get(PATH + "?limit=1000").is(200).get("items")) {
      if (key.get("key").stringValue().equals(name)) {
        return key;
      }
    }
    throw new AssertionError("no key " + name);
  }

  private static String value(Api api, String name) {
    return key(api, name).get("value").asString();
  }

  private static final String ONE_LISTENER = "listeners: [{bind: '127.0.0.1:0'}]\n";

  @Test
  void each_setting_reports_its_value_and_origin() throws IOException {
    Api api = api(start(ONE_LISTENER + "limits:\n  queue-messages: 5000\n"));

    JsonNode password = key(api, "admin.password");
    assertThat(password.get("origin").asString()).isEqualTo("environment");
    assertThat(password.get("where").asString()).isEqualTo("RELAIS_ADMIN_PASSWORD");
    assertThat(password.get("value").asString()).doesNotContain(Api.PASSWORD);
    JsonNode queue = key(api, "limits.queue-messages");

    assertThat(queue.get("value").asString()).isEqualTo("5000");
    assertThat(queue.get("origin").asString()).isEqualTo("file");
    assertThat(queue.get("line").asInt()).isEqualTo(3);
    assertThat(queue.get("effect").asString()).isEqualTo("now");
    assertThat(queue.get("settable").asBoolean()).isFalse();
    assertThat(queue.get("standard").asString()).isEqualTo("100000");
    assertThat(key(api, "limits.queue-bytes").get("unit").asString()).isEqualTo("bytes");
    assertThat(key(api, "limits.queue-bytes").get("settable").asBoolean()).isTrue();
    assertThat(key(api, "admin.password").get("value").asString()).isEqualTo("********");
    assertThat(key(api, "listeners.0.bind").get("list").asString()).isEqualTo("listeners");
    assertThat(key(api, "threads.loops").get("effect").asString()).isEqualTo("restart");
  }

  @Test
  void an_invalid_change_gets_the_same_errors_as_in_the_file_and_is_not_applied()
      throws IOException {
    Api api = api(start(ONE_LISTENER + "limits:\n  queue-messages: 5000\n"));

    Api.Answer wrong =
        patch(api, "{'limits.topic-alias': 70000, 'limits.topic-levels': 1, 'log.level': 'debug'}");
    Api.Answer unknown = patch(api, "{'limits.topic-aliass': 1}");

    assertThat(wrong.is(400).get("errors")).hasSize(2);
    assertThat(wrong.get("errors").toString())
        .contains("\"field\":\"limits.topic-alias\"")
        .contains("is 70000; it must be 0 to 65535");
    assertThat(value(api, "log.level")).isEqualTo("info");
    unknown.isWrongAt("limits.topic-aliass");
    assertThat(unknown.body()).contains("did you mean limits.topic-alias?");
    Api.Answer fileConflict = patch(api, "{'limits.queue-messages': 7}").is(409);
    assertThat(fileConflict.text("detail"))
        .contains("limits.queue-messages is set in " + file() + ":3:19; change it there");
    patch(api, "{'data': 'elsewhere'}").isWrongAt("data");
    patch(api, "{'admin.password': 'a secret of mine'}").isWrongAt("admin.password");
    patch(api, "{'authorization.rules': []}").isWrongAt("authorization.rules");
    patch(api, "{'log.level': null}").isWrongAt("log.level");
    assertThat(api.get(PATH + "/revisions").is(200).get("items")).isEmpty();
  }

  @Test
  void setting_max_inflight_even_to_its_default_turns_pacing_off() throws IOException {
    Api api = api(start(ONE_LISTENER));
    assertThat(value(api, "limits.inflight-pacing")).isEqualTo("true");

    patch(api, "{'limits.max-inflight': 1024}").is(200);
    assertThat(value(api, "limits.inflight-pacing")).isEqualTo("false");

    patch(api, "{'limits.inflight-pacing': true}").is(200);
    assertThat(value(api, "limits.inflight-pacing")).isEqualTo("true");
  }

  @Test
  void limits_change_at_runtime_and_connected_clients_keep_their_old_limits() throws IOException {
    ServerNode relais = start(ONE_LISTENER);
    Api api = api(relais);
    Clients clients = clients(port(relais, 0));
    MqttSocket before = clients.open(MQTT_5);
    before.connect("before");
    String changes = "{'limits.receive-maximum': 7, 'limits.payload-bytes': '1KiB'}";

    Api.Answer dry =
        api.send("PATCH", PATH + "?dryRun=true", json("{'changes': " + changes + "}")).is(200);
    int unchanged = connect(clients).properties().intValue(Property.RECEIVE_MAXIMUM, 0);
    Api.Answer done = patch(api, changes).is(200);

    assertThat(dry.get("revision").isNull()).isTrue();
    assertThat(dry.get("changes")).isEqualTo(done.get("changes")).hasSize(2);
    assertThat(unchanged).isEqualTo(1024);
    assertThat(done.get("revision").asInt()).isEqualTo(1);
    Packet.Connack connack = connect(clients);
    assertThat(connack.properties().intValue(Property.RECEIVE_MAXIMUM, 0)).isEqualTo(7);
    assertThat(connack.properties().longValue(Property.MAXIMUM_PACKET_SIZE, 0))
        .isEqualTo(1024 + 192 * 1024);
    assertThat(before.publish("a", "still there", 1)).isNotNull();
  }

  private static Packet.Connack connect(Clients clients) {
    return clients.open(MQTT_5).connect(clients.id());
  }

  @Test
  void a_setting_that_needs_a_restart_is_stored_and_reported_as_pending() throws IOException {
    Api api = api(start(ONE_LISTENER));

    Api.Answer done = patch(api, "{'mqtt.shared-subscription-policy': 'random'}").is(200);

    assertThat(done.get("restart").toString()).isEqualTo("[\"mqtt.shared-subscription-policy\"]");
    JsonNode policy = key(api, "mqtt.shared-subscription-policy");
    assertThat(policy.get("value").asString()).isEqualTo("round-robin");
    assertThat(policy.get("pending").asString()).isEqualTo("random");
  }

  @Test
  void adding_changing_or_removing_a_listener_does_not_affect_other_listeners() throws IOException {
    ServerNode relais = startWithDefaultListeners();
    Api api = api(relais);
    int stablePort = freePort();
    int changes = freePort();
    String stableListener = "{'bind': '127.0.0.1:%d'}".formatted(stablePort);
    String other = "{'bind': '127.0.0.1:%d'%s}";
    patch(api, "{'listeners': [%s, %s]}".formatted(stableListener, other.formatted(changes, "")))
        .is(200);
    MqttSocket untouched = clients(stablePort).open(MQTT_5);
    untouched.connect("untouched");
    Clients others = clients(changes);
    MqttSocket touched = others.open(MQTT_5);
    touched.connect("touched");

    patch(
            api,
            "{'listeners': [%s, %s]}"
                .formatted(stableListener, other.formatted(changes, ", 'allow-anonymous': false")))
        .is(200);

    touched.expectClosed();
    others
        .open(MQTT_5)
        .sendConnect("again", options -> options)
        .expectRefused(ReasonCode.NOT_AUTHORIZED);
    patch(api, "{'listeners': [%s]}".formatted(stableListener)).is(200);
    assertThat(relais.serving()).hasSize(1);
    untouched.publish("a", "still there", 1);
  }

  @Test
  void a_listener_that_cannot_open_changes_nothing() throws IOException {
    ServerNode relais = startWithDefaultListeners();
    Api api = api(relais);
    int port = freePort();
    patch(api, "{'listeners': [{'bind': '127.0.0.1:%d'}]}".formatted(port)).is(200);
    MqttSocket client = clients(port).open(MQTT_5);
    client.connect("client");

    try (ServerSocket taken = new ServerSocket(0, 1, java.net.InetAddress.getLoopbackAddress())) {
      String conflictingListener = "{'bind': '127.0.0.1:%d'}".formatted(taken.getLocalPort());
      Api.Answer refused =
          patch(
                  api,
                  "{'log.level': 'warn', 'listeners': [%s, {'bind': '127.0.0.1:%d', 'path': ''}]}"
                      .formatted(conflictingListener, port))
              .is(409);
      assertThat(refused.text("detail")).contains("another process already listens there");
    }

    assertThat(value(api, "log.level")).isEqualTo("info");
    assertThat(relais.serving()).hasSize(1);
    client.publish("a", "still there", 1);
    assertThat(api.get(PATH + "/revisions").get("items")).hasSize(1);
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, java.net.InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Test
  void changes_survive_a_restart_are_overridden_by_the_file_and_can_be_reverted()
      throws IOException {
    Api api = api(start(ONE_LISTENER));
    patch(api, "{'limits.queue-messages': 7, 'threads.loops': 1}").is(409);
    patch(api, "{'limits.queue-messages': 7, 'mqtt.max-qos': 1}").is(200);
    patch(api, "{'limits.queue-messages': 8}").is(200);
    stop();

    ServerNode again = start(ONE_LISTENER + "limits: {queue-messages: 9}\n");
    Api restartedApi = api(again);

    assertThat(value(restartedApi, "limits.queue-messages")).isEqualTo("9");
    assertThat(value(restartedApi, "mqtt.max-qos")).isEqualTo("1");
    assertThat(key(restartedApi, "mqtt.max-qos").get("where").asString())
        .isEqualTo("API, revision 2");
    assertThat(connect(clients(port(again, 0))).properties().intValue(Property.MAXIMUM_QOS, 2))
        .isEqualTo(1);
    JsonNode newest = restartedApi.get(PATH + "/revisions").is(200).get("items").get(0);
    assertThat(newest.get("number").asInt()).isEqualTo(2);
    assertThat(newest.get("by").asString()).isEqualTo("admin");
    assertThat(newest.at("/changes/0/before").asString()).isEqualTo("7");
    assertThat(newest.at("/changes/0/after").asString()).isEqualTo("8");
    JsonNode first = restartedApi.get(PATH + "/revisions/1").is(200).content();
    assertThat(first.at("/values/mqtt.max-qos").asInt()).isEqualTo(1);
    restartedApi.post(PATH + "/revisions/0/revert", "").is(200);
    assertThat(value(restartedApi, "mqtt.max-qos")).isEqualTo("2");
    restartedApi.post(PATH + "/revisions/1/revert", "").is(200);
    assertThat(value(restartedApi, "mqtt.max-qos")).isEqualTo("1");
    restartedApi.post(PATH + "/revisions/99/revert", "").is(404);
    assertThat(restartedApi.get(PATH + "/revisions").get("items")).hasSize(4);
    assertThat(restartedApi.get("/api/v1/audit").body()).contains("PATCH /api/v1/configuration");
  }

  @Test
  void a_reload_applies_the_file_and_an_invalid_file_changes_nothing() throws IOException {
    Api api = api(start(ONE_LISTENER));
    Files.writeString(file(), ONE_LISTENER + "limits:\n  topic-alias: 3\nlog: {level: nothing}\n");
    Api.Answer wrong = api.post(PATH + "/reload", "").is(400);
    Files.writeString(file(), ONE_LISTENER + "limits:\n  topic-alias: 3\n");
    Api.Answer dry = api.post(PATH + "/reload?dryRun=true", "").is(200);

    String unchanged = value(api, "limits.topic-alias");
    Api.Answer done = api.post(PATH + "/reload", "").is(200);

    assertThat(wrong.body()).contains("relais.yaml:4:").contains("log.level is 'nothing'");
    assertThat(unchanged).isEqualTo("64");
    assertThat(dry.get("changes")).isEqualTo(done.get("changes")).hasSize(1);
    assertThat(value(api, "limits.topic-alias")).isEqualTo("3");
    assertThat(api.get(PATH + "/revisions").get("items")).isEmpty();
  }

  @Test
  void a_reload_applies_authentication_sources_and_access_rules() throws IOException {
    ServerNode relais = start(ONE_LISTENER);
    Api api = api(relais);
    Clients clients = clients(port(relais, 0));
    MqttSocket client = clients.open(MQTT_5);
    client.connect("client");
    Path users = Files.writeString(folder.resolve("users"), "# nobody\n");
    String denies =
        "authorization: {rules: [{effect: deny, filter: 'secret'}, {effect: allow, filter:"
            + " '#'}]}\n";
    Files.writeString(
        file(), ONE_LISTENER + denies + "authentication: {password-file: " + users + "}\n");

    api.post(PATH + "/reload", "").is(200);

    clients
        .open(MQTT_5)
        .sendConnect("ann", options -> options.username("ann").password("x"))
        .expectRefused(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    await()
        .atMost(Duration.ofSeconds(5))
        .untilAsserted(
            () -> {
              client.sendPublish("secret", "x", 1, 9);
              assertThat(client.expect(Packet.Puback.class).reason())
                  .isEqualTo(ReasonCode.NOT_AUTHORIZED);
            });
    api.put("/api/v1/authorization/rules", "[]").is(409);
    Files.writeString(file(), ONE_LISTENER);
    api.post(PATH + "/reload", "").is(200);
    api.put("/api/v1/authorization/rules", "[]").is(204);
    clients
        .open(MQTT_5)
        .sendConnect("bob", options -> options.username("bob").password("x"))
        .expectRefused(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
  }

  @Test
  void a_listener_is_renamed_only_together_with_its_deny_rules() throws IOException {
    Api api = api(startWithDefaultListeners());
    String listeners = "'listeners': [{'name': '%s', 'bind': '127.0.0.1:0'}]";
    String declaration =
        Api.json(
            "{'configuration': {"
                + listeners
                + "}, 'access-rules': [{'effect': 'deny', 'filter': 'a', 'listener': '%s'}]}");
    api.put("/api/v1/declaration", declaration.formatted("old", "old")).is(200);

    assertThat(
            List.of(
                patch(api, "{" + listeners.formatted("new") + "}"),
                api.post(PATH + "/revisions/0/revert", ""),
                api.put("/api/v1/declaration", declaration.formatted("new", "old"))))
        .allSatisfy(response -> assertThat(response.is(400).body()).contains("access rule 1"));
    api.put("/api/v1/declaration", declaration.formatted("new", "new")).is(200);
  }

  @Test
  void a_renamed_listener_of_an_isolated_copy_keeps_its_deny_rules() throws IOException {
    start(ONE_LISTENER);
    stop();
    Isolation.mark(folder.resolve("data"));
    String yaml =
        """
        listeners: [{name: %s, bind: '127.0.0.1:0'}]
        authorization:
          rules: [{effect: deny, filter: secret, listener: devices}, {effect: allow, filter: '#'}]
        """;
    ServerNode copy = start(yaml.formatted("devices"));
    Files.writeString(file(), yaml.formatted("renamed"));

    api(copy).post(PATH + "/reload", "").is(200);

    MqttSocket client = clients(port(copy, 0)).connected(MQTT_5);
    assertThat(client.sendPublish("secret", "x", 1, 1).expect(Packet.Puback.class).reason())
        .isEqualTo(ReasonCode.NOT_AUTHORIZED);
  }

  @Test
  void an_api_change_that_conflicts_with_a_new_file_fails_startup_and_is_named()
      throws IOException {
    Api api = api(start(ONE_LISTENER));
    patch(api, "{'limits.queue-bytes': '2MiB'}").is(200);
    stop();

    String changedYaml = ONE_LISTENER + "limits: {payload-bytes: 4MiB}\n";

    assertThatThrownBy(() -> start(changedYaml))
        .hasMessageContaining(
            "API, revision 1: limits.queue-bytes is 2MiB, which is less than limits.payload-bytes");
    assertThat(
            value(
                api(start(changedYaml.replace("4MiB", "4MiB, queue-bytes: 8MiB"))),
                "limits.queue-bytes"))
        .isEqualTo("8MiB");
  }

  @Test
  void only_administrators_can_change_settings_and_viewers_cannot_read_them() throws IOException {
    Api api = api(start(ONE_LISTENER));
    Api viewer =
        api.as(api.post("/api/v1/keys", json("{'name': 'v', 'role': 'viewer'}")).text("key"));
    Api operator =
        api.as(api.post("/api/v1/keys", json("{'name': 'o', 'role': 'operator'}")).text("key"));
    open.add(viewer);
    open.add(operator);

    viewer.get(PATH).is(403);
    operator.get(PATH).is(200);
    patch(operator, "{'log.level': 'warn'}").is(403);
    operator.post(PATH + "/reload", "").is(403);
    operator.post(PATH + "/revisions/0/revert", "").is(403);
  }

  @Test
  void rules_and_sinks_survive_a_restart_and_changes_that_would_break_startup_are_refused()
      throws IOException {
    Api api = api(start(ONE_LISTENER));
    patch(api, "{'telemetry.sinks.db': {'type': 'http', 'url': 'http://127.0.0.1:1'}}").is(200);
    api.put("/api/v1/rules/a", json("{'filter': 'a', 'to': ['db']}")).is(204);

    Api.Answer removed = patch(api, "{'telemetry.sinks.db': null}");
    Files.writeString(file(), ONE_LISTENER + "telemetry: {rules: {b: {filter: b, to: [db]}}}");
    Api.Answer reloaded = api.send("POST", PATH + "/reload", null);
    stop();

    assertThat(removed.is(400).body()).contains("rules.a.to needs the sink 'db'");
    assertThat(reloaded.is(400).body()).contains("rules.b.to needs the sink 'db'");
    assertThat(value(api(start(ONE_LISTENER)), "telemetry.rules.a.to")).isEqualTo("[db]");
  }

  @Test
  void a_sink_uses_a_changed_secret_after_a_reload() throws IOException {
    List<String> tokens = new CopyOnWriteArrayList<>();
    FakeHttpServer service =
        new FakeHttpServer()
            .on(
                "/",
                request -> {
                  tokens.add(request.header("Authorization"));
                  return new Response(204);
                });
    open.add(service);
    String yaml =
        ONE_LISTENER
            + """
            telemetry:
              sinks: {db: {type: http, url: 'http://127.0.0.1:%d', token: first, batch-time: 0s}}
              rules: {a: {filter: a, to: [db]}}
            """
                .formatted(service.port());
    ServerNode relais = start(yaml);
    MqttSocket client = clients(port(relais, 0)).connected(MQTT_5);
    client.publish("a", "1", 1);
    Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> tokens.contains("Bearer first"));

    Files.writeString(file(), yaml.replace("first", "second"));
    api(relais).send("POST", PATH + "/reload", null).is(200);

    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> {
              client.publish("a", "2", 1);
              return tokens.contains("Bearer second");
            });
  }
}
