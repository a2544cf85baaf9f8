package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.manager.host.Programs;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.WarmProgram;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.telemetry.Asking;
import io.relais.testkit.Clients;
import io.relais.testkit.Commands;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests the commands of `relais ctl`. Within a test, commands with the same environment run in the
/// same process.
@Tag("tools")
class RelaisCtlTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();

  private final Map<Map<String, String>, WarmProgram> programs = new HashMap<>();

  @TempDir private Path folder;

  private record CommandResult(int code, String out, String err) {
    CommandResult assertSuccess() {
      assertThat(code).as(out + err).isZero();
      return this;
    }
  }

  private CommandResult ctl(Map<String, String> environment, String... arguments)
      throws IOException {
    return run(environment, "ctl", arguments);
  }

  private CommandResult run(Map<String, String> environment, String command, String... arguments)
      throws IOException {
    Path err = Files.writeString(folder.resolve("err"), "");
    WarmProgram program = programs.get(environment);
    if (program == null) {
      Map<String, String> all = new HashMap<>(environment);
      all.putIfAbsent("RELAIS_URL", "http://127.0.0.1:" + relais.api().getPort());
      program = relais.closing(new WarmProgram(folder, all, err));
      programs.put(environment, program);
    }
    List<String> words = Stream.concat(Stream.of(command), Stream.of(arguments)).toList();
    WarmProgram.Ended ended = program.run(words, Duration.ofMinutes(1));
    return new CommandResult(ended.code(), ended.output(), Files.readString(err));
  }

  /// Runs `relais ctl` in a new process.
  ///
  /// @param whileItRuns called with the file that receives the standard output, while the process
  ///   is running
  private CommandResult ctl(
      Map<String, String> environment, Consumer<Path> whileItRuns, String... arguments)
      throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(List.of("ctl"));
    all.addAll(List.of(arguments));
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(RelaisProcess.command(List.of(), all.toArray(String[]::new)))
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().put("RELAIS_URL", "http://127.0.0.1:" + relais.api().getPort());
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    whileItRuns.accept(out);
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("ends within a minute").isTrue();
    return new CommandResult(
        process.exitValue(), Files.readString(out, UTF_8), Files.readString(err, UTF_8));
  }

  @Test
  void the_listeners_have_a_psk_column_only_if_one_uses_keys() throws IOException {
    var key = Map.of("RELAIS_KEY", String.valueOf(Api.ready(relais).token()));
    assertThat(ctl(key, "listeners").assertSuccess().out())
        .contains("tcp")
        .doesNotContainIgnoringCase("psk");

    Path keys = Files.writeString(folder.resolve("keys"), "pump:00c0ffee\n");
    try (var other =
        EmbeddedRelais.start(
            "listeners.1.bind=127.0.0.1:0",
            "listeners.1.transport=tls",
            "listeners.1.psk.file=" + keys)) {
      var there =
          Map.of(
              "RELAIS_KEY",
              String.valueOf(Api.ready(other).token()),
              "RELAIS_URL",
              "http://127.0.0.1:" + other.api().getPort());

      assertThat(ctl(there, "listeners").assertSuccess().out())
          .containsIgnoringCase("psk")
          .contains("with-login");
    }
  }

  @Test
  void a_custom_device_is_added_from_the_message_of_a_client_that_has_left() throws IOException {
    var key = Map.of("RELAIS_KEY", String.valueOf(Api.ready(relais).token()));
    try (var sensor = clients.open(MQTT_5)) {
      sensor.connect("", options -> options);
      sensor.publish("shed/temperature", "7.5", 1);
    }
    await().until(() -> !ctl(key, "clients").out().contains("relais-"));

    CommandResult added = ctl(key, "custom-devices", "add", "shed/temperature").assertSuccess();
    assertThat(added.out()).contains("saved shed: Temperature");
    assertThat(added.err()).isEmpty();
    assertThat(ctl(key, "custom-devices", "add", "sehd/humidity").assertSuccess().err())
        .contains("no value", "sehd/humidity");

    Path file =
        Files.writeString(
            folder.resolve("shed.json"),
            ctl(key, "custom-devices", "show", "shed").out().replace("\"Shed\"", "\"Barn\""));
    ctl(key, "custom-devices", "set", "shed", file.toString()).assertSuccess();
    ctl(key, "custom-devices", "remove", "sehd").assertSuccess();
    assertThat(ctl(key, "custom-devices").out()).contains("Barn").doesNotContain("sehd");
  }

  @Test
  void an_administrator_goes_from_the_first_password_to_rules_and_explanations() throws Exception {
    var first = Map.of("RELAIS_PASSWORD", "public", "RELAIS_NEW_PASSWORD", "another password");
    var admin =
        Map.of("RELAIS_PASSWORD", "another password", "RELAIS_NEW_PASSWORD", "anns password");
    MqttSocket client = clients.open(MQTT_5);
    client.connect("press/7", Connecting::persistent);
    client.subscribe("plant/#", 1);

    CommandResult early = ctl(first, "clients");
    assertThat(early.code()).isEqualTo(1);
    assertThat(early.err()).contains("Password change required", "relais ctl password");
    assertThat(ctl(first, "password").assertSuccess().err()).isEmpty();
    CommandResult wrong = ctl(first, "clients");
    assertThat(wrong.code()).isEqualTo(1);
    assertThat(wrong.err()).contains("Wrong account or password");

    assertThat(ctl(admin, "clients").assertSuccess().out())
        .contains("client id")
        .contains("press/7");
    assertThat(Json.MAPPER.readTree(ctl(admin, "clients", "--json").assertSuccess().out()))
        .hasSize(1);
    assertThat(ctl(admin, "devices", "show", "press/7").assertSuccess().out())
        .contains("Connections:", "127.0.0.1:");
    ctl(admin, "users", "add", "ann").assertSuccess();
    Path rules = Files.writeString(folder.resolve("rules.json"), "[{\"effect\": \"allow\"}]");
    CommandResult invalid = ctl(admin, "rules", "set", rules.toString());
    assertThat(invalid.code()).isEqualTo(1);
    assertThat(invalid.err()).contains("[0].filter").contains("is missing");
    Files.writeString(rules, "[{\"effect\": \"deny\", \"filter\": \"plant/secret\"}]");
    ctl(admin, "rules", "set", rules.toString()).assertSuccess();
    assertThat(ctl(admin, "explain", "publish", "-t", "plant/secret").assertSuccess().out())
        .contains("rule 1 of 1 decides")
        .contains("=> denied");
    ctl(admin, "clients", "disconnect", "press/7", "--session").assertSuccess();
    assertThat(ctl(admin, "clients", "show", "press/7").code()).isEqualTo(1);
    assertThat(ctl(admin, "audit").assertSuccess().out())
        .contains("DELETE /api/v1/clients/press%2F7")
        .doesNotContain("anns password");
    String key =
        ctl(admin, "keys", "add", "--role", "viewer", "script").assertSuccess().out().strip();
    assertThat(ctl(Map.of("RELAIS_KEY", key), "nodes").assertSuccess().out()).contains("single");
    assertThat(ctl(Map.of("RELAIS_KEY", key), "publish", "-t", "a").err()).contains("operator");
  }

  @Test
  void a_fleet_gets_generated_passwords_as_a_table() throws IOException {
    var key = Map.of("RELAIS_KEY", String.valueOf(Api.ready(relais).token()));

    CommandResult generated =
        ctl(key, "users", "generate", "--count", "3000", "pump-").assertSuccess();
    CommandResult partly = ctl(key, "users", "generate", "pump-0001", "hall \"A\", left");

    List<String> lines = generated.out().lines().toList();
    assertThat(lines).hasSize(3_001).startsWith("username,password");
    String password = lines.getLast().replace("pump-3000,", "");
    clients
        .open(MQTT_5)
        .connect("pump", options -> options.username("pump-3000").password(password));
    assertThat(partly.code()).isOne();
    assertThat(partly.out()).matches("username,password\n\"hall \"\"A\"\", left\",\\w+");
    assertThat(partly.err()).contains("pump-0001: already exists");
    assertThat(ctl(key, "users", "login-time").assertSuccess().out())
        .contains("Users: 3001, with a slow hash: 0");

    String url = "--url=http://127.0.0.1:" + relais.api().getPort();
    assertThat(run(key, "doctor", url).out())
        .containsPattern("ok +after a restart.*users: 3001, with a slow hash: 0")
        .doesNotContain("port 1883");
    Path slow =
        Files.write(
            folder.resolve("slow"),
            IntStream.range(0, 2_000)
                .mapToObj(i -> "old-" + i + ":$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA")
                .toList());
    ctl(key, "users", "import", slow.toString()).assertSuccess();
    assertThat(run(key, "doctor", url).out())
        .containsPattern("warning +after a restart.*with a slow hash: 2000")
        .contains("relais ctl users generate");
  }

  @Test
  void a_rule_is_previewed_and_set_and_its_values_are_queried_exported_and_deleted()
      throws Exception {
    Api api = Api.ready(relais);
    var key = Map.of("RELAIS_KEY", String.valueOf(api.token()));
    Path file = folder.resolve("plant.json");
    Path csv = folder.resolve("plant.csv");

    ctl(
            key,
            "telemetry",
            "set",
            "plant",
            "--filter=p/{site}",
            "--field=t=temp",
            "--retention=never")
        .assertSuccess();
    Files.writeString(file, ctl(key, "telemetry", "show", "plant", "--json").assertSuccess().out());
    MqttSocket client = clients.connected(MQTT_5);
    client.publish("p/lyon", "{broken", 1);
    client.publish("p/lyon", "{\"t\": 21.5}", 1);
    client.publish("p/oslo", "{\"t\": -3}", 1);
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> api.get("/api/v1/rules").content().at("/items/0/written").asInt(0) == 2);

    assertThat(
            ctl(key, "telemetry", "try", "--file=" + file, "-t", "p/rome", "-m", "{\"t\": 7}")
                .assertSuccess()
                .out())
        .contains("rome", "\"temp\":7");
    assertThat(ctl(key, "telemetry").assertSuccess().out()).contains("p/{site}");
    assertThat(ctl(key, "telemetry", "failures", "plant").assertSuccess().out())
        .contains("{broken", "invalid-json");
    assertThat(ctl(key, "history", "measurements").assertSuccess().out()).contains("plant", "temp");
    assertThat(ctl(key, "history", "latest", "--tag=site:lyon").assertSuccess().out())
        .contains("21.5")
        .doesNotContain("oslo");
    assertThat(
            ctl(
                    key,
                    "history",
                    "query",
                    "plant",
                    "temp",
                    "--from",
                    "-10m",
                    "--tag=site:lyon",
                    "--tag=site:rome")
                .assertSuccess()
                .out())
        .contains("21.5")
        .doesNotContain("oslo");
    assertThat(ctl(key, "history", "query", "plan", "temp").assertSuccess().err())
        .contains("no measurement 'plan'; it has plant");
    assertThat(ctl(key, "history", "query", "plant", "tmp").assertSuccess().err())
        .contains("no field 'tmp'; it has temp");
    assertThat(
            ctl(key, "history", "query", "plant", "temp", "--tag=sit:lyon").assertSuccess().err())
        .contains("no tag 'sit'; it has site");
    assertThat(
            ctl(key, "history", "query", "plant", "temp", "--tag=site:lion").assertSuccess().err())
        .contains("no series has these tags");
    assertThat(
            ctl(key, "history", "query", "plant", "temp", "--from=-3d", "--to=-2d")
                .assertSuccess()
                .err())
        .contains("no values in this time range");
    assertThat(
            ctl(key, "history", "sql", "select sum(temp) as total from plant")
                .assertSuccess()
                .out())
        .isEqualToIgnoringWhitespace("total 18.5");
    ctl(key, "history", "sql", "select min(site) as s from plant", "-o", csv.toString())
        .assertSuccess();
    assertThat(Files.readAllLines(csv)).containsExactly("s", "lyon");
    ctl(key, "history", "export", "plant", "-o", csv.toString()).assertSuccess();
    assertThat(Files.readString(csv)).contains("lyon,21.5", "oslo,-3");
    ctl(key, "history", "export", "plant", "--local-time", "-o", csv.toString()).assertSuccess();
    assertThat(Files.readString(csv)).containsPattern(" [\\d:]{8}\\.\\d{3},lyon,21.5");
    assertThat(ctl(key, "history", "delete", "plant").code()).isEqualTo(2);
    ctl(key, "history", "delete", "plant", "--tag=site:oslo").assertSuccess();
    ctl(key, "telemetry", "remove", "plant").assertSuccess();
    assertThat(api.get("/api/v1/rules").get("items")).isEmpty();
    assertThat(ctl(key, "history", "series", "plant").assertSuccess().out())
        .contains("lyon")
        .doesNotContain("oslo");
  }

  @Test
  void a_sink_is_set_tested_and_removed() throws Exception {
    Api api = Api.ready(relais);
    var key = Map.of("RELAIS_KEY", String.valueOf(api.token()));

    ctl(key, "sinks", "set", "plant-db", "type=http", "url=http://127.0.0.1:1").assertSuccess();
    CommandResult listed = ctl(key, "sinks").assertSuccess();
    CommandResult tested = ctl(key, "sinks", "test", "plant-db");
    CommandResult skipped = ctl(key, "sinks", "skip", "plant-db");
    ctl(key, "sinks", "failures", "plant-db").assertSuccess();
    ctl(key, "sinks", "remove", "plant-db").assertSuccess();

    assertThat(listed.out()).contains("plant-db", "127.0.0.1:1");
    assertThat(skipped.err()).contains("No message is blocking the sink 'plant-db'");
    assertThat(tested.code()).isEqualTo(1);
    assertThat(tested.err()).contains("'plant-db' does not work");
    assertThat(api.get("/api/v1/sinks").is(200).body()).doesNotContain("plant-db");
  }

  @Test
  void bridges_and_sources_are_listed_with_their_last_errors() throws Exception {
    Api api = Api.ready(relais);
    var key = Map.of("RELAIS_KEY", String.valueOf(api.token()));
    String changes =
        """
        {'changes': {
          'bridges.garage': {'url': 'mqtt://127.0.0.1:1', 'topics': [{'filter': 'a/#'}]},
          'telemetry.sources.jobs': {'type': 'redis', 'url': 'redis://127.0.0.1:2', 'stream': 's', 'to': 'b'}}}
        """;

    api.send("PATCH", "/api/v1/configuration", Api.json(changes)).is(200);
    for (String list : List.of("bridges", "sources")) {
      Asking.soon(() -> assertThat(api.get("/api/v1/" + list).body()).contains("refused"));
    }

    assertThat(ctl(key, "bridges").assertSuccess().out())
        .contains("garage", "mqtt://127.0.0.1:1", "backlog", "last error at", "refused")
        .containsPattern("\\d:\\d\\d[\\d.]*Z");
    assertThat(ctl(key, "sources").assertSuccess().out())
        .contains("jobs", "redis://127.0.0.1:2", "received", "last error at", "refused");

    api.post("/api/v1/publish", Api.json("{'topic': 'a/b', 'payload': 'x', 'qos': 1}")).is(200);
    api.send("PATCH", "/api/v1/configuration", Api.json("{'changes': {'bridges.garage': null}}"))
        .is(200);
    assertThat(ctl(key, "backlogs").assertSuccess().out()).containsPattern("bridge +garage");
    assertThat(ctl(key, "backlogs", "delete", "bridge", "garage").assertSuccess().out())
        .contains("discarded 1 messages");
  }

  @Test
  void following_a_client_ends_with_an_error_when_the_key_is_removed() throws Exception {
    Api api = Api.ready(relais);
    Api.Answer key =
        api.post("/api/v1/keys", Api.json("{'name': 'k', 'role': 'operator'}")).is(201);
    MqttSocket client = clients.open(MQTT_5);
    client.connect("press-7");

    CommandResult result =
        ctl(
            Map.of("RELAIS_KEY", key.text("key")),
            out -> {
              Awaitility.await()
                  .atMost(Duration.ofSeconds(60))
                  .until(
                      () -> {
                        client.sendPing();
                        return Files.size(out) > 0;
                      });
              api.delete("/api/v1/keys/" + key.text("id")).is(204);
            },
            "clients",
            "timeline",
            "press-7",
            "--follow");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.out()).contains("PINGREQ");
    assertThat(result.err())
        .contains("The node ended the stream: the token or API key has expired");
    api.close();
  }

  @Test
  void an_operator_bans_a_client_and_lets_it_in_again() throws Exception {
    Api api = Api.ready(relais);
    var admin = Map.of("RELAIS_PASSWORD", Api.PASSWORD);

    String[] add = {"bans", "add", "--kind", "client", "press/7", "--for", "10m"};
    String id = ctl(admin, add).assertSuccess().out().strip().replace("banned: ", "");
    assertThat(ctl(admin, add).err()).contains("is already banned");
    assertThat(ctl(admin, "bans").assertSuccess().out()).contains(id).contains("press/7");
    ctl(admin, "bans", "remove", id).assertSuccess();
    assertThat(api.get("/api/v1/bans").get("items")).isEmpty();
    assertThat(ctl(admin, "bans", "add", "--kind", "all", "x").code()).isEqualTo(2);
    assertThat(ctl(admin, "bans", "add", "--kind", "user", "x", "--for", "soon").code())
        .isEqualTo(2);
    api.close();
  }

  @Test
  void an_operator_lists_subscriptions_topic_metrics_and_delayed_messages() throws Exception {
    Api api = Api.ready(relais);
    var admin = Map.of("RELAIS_PASSWORD", Api.PASSWORD);
    MqttSocket client = clients.open(MQTT_5);
    client.connect("press/7", Connecting::persistent);
    client.subscribe("plant/#", 1);
    client.publish("$delayed/600/plant/late", "later", 1);

    ctl(admin, "topic-metrics", "add", "plant/+").assertSuccess();
    assertThat(ctl(admin, "topic-metrics").assertSuccess().out()).contains("plant/+");
    assertThat(ctl(admin, "topics", "-t", "plant/x").assertSuccess().out()).contains("plant/#");
    assertThat(ctl(admin, "sessions", "--connected", "true").assertSuccess().out())
        .contains("press/7");
    assertThat(ctl(admin, "delayed").assertSuccess().out())
        .contains("plant/late")
        .contains("later");
    String id = api.get("/api/v1/delayed").get("items").get(0).get("id").stringValue();
    ctl(admin, "delayed", "remove", id).assertSuccess();
    assertThat(ctl(admin, "metrics").assertSuccess().out()).contains("messagesReceived");
    assertThat(ctl(admin, "alarms", "history").assertSuccess().out()).contains("cleared at");
    assertThat(ctl(admin, "slow-subscribers", "--by", "growth").assertSuccess().out())
        .contains("queue growth");
    api.close();
  }

  @Test
  void the_configuration_is_changed_shown_and_reverted() throws Exception {
    Api.ready(relais).close();
    var admin = Map.of("RELAIS_PASSWORD", Api.PASSWORD);

    CommandResult dry =
        ctl(admin, "config", "set", "limits.topic-alias=7", "--dry-run").assertSuccess();
    CommandResult set =
        ctl(admin, "config", "set", "limits.topic-alias=7", "mqtt.max-qos=1").assertSuccess();

    assertThat(dry.out()).contains("limits.topic-alias").contains("Nothing was changed.");
    assertThat(set.out()).contains("This is revision 1.");
    assertThat(ctl(admin, "config", "show", "limits.topic-alias").assertSuccess().out())
        .contains("API, revision 1");
    assertThat(ctl(admin, "config", "history").assertSuccess().out())
        .contains("limits.topic-alias: 64 -> 7");
    assertThat(ctl(admin, "config", "revert", "0").assertSuccess().out())
        .contains("limits.topic-alias");
    CommandResult wrong = ctl(admin, "config", "set", "limits.topic-alias=many");
    assertThat(wrong.code()).isEqualTo(1);
    assertThat(wrong.err()).contains("limits.topic-alias: is 'many'; write a whole number");
  }

  @Test
  void a_node_with_tls_is_trusted_only_with_the_right_ca() throws Exception {
    Certificates right = Certificates.make(Files.createDirectory(folder.resolve("right")));
    Certificates other = Certificates.make(Files.createDirectory(folder.resolve("other")));
    try (EmbeddedRelais secure =
        EmbeddedRelais.start(
            "admin.password=" + Api.PASSWORD,
            "admin.tls.certificate=" + right.certificate(),
            "admin.tls.key=" + right.key())) {
      var admin =
          Map.of(
              "RELAIS_PASSWORD",
              Api.PASSWORD,
              "RELAIS_URL",
              "https://127.0.0.1:" + secure.api().getPort());

      CommandResult nodes =
          ctl(admin, "nodes", "--cafile", right.authority().toString()).assertSuccess();
      CommandResult unknown = ctl(admin, "nodes");
      CommandResult wrong =
          ctl(admin, "nodes", "--insecure", "--cafile", other.authority().toString());

      assertThat(nodes.out()).contains("single");
      assertThat(unknown.code()).isEqualTo(1);
      assertThat(unknown.err())
          .contains("Cannot trust the certificate", "its CA is unknown")
          .doesNotContain("Exception");
      assertThat(wrong.code()).isEqualTo(1);
      assertThat(ctl(admin, "nodes", "--cafile", "/no/such/file").err())
          .contains("--cafile /no/such/file: not found");
    }
  }

  @Test
  void the_status_gives_up_on_a_frozen_node() throws Exception {
    try (var frozen = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      String url = "http://127.0.0.1:" + frozen.getLocalPort();

      CommandResult silent =
          ctl(Map.of("RELAIS_PASSWORD", "x", "RELAIS_URL", url), "cluster", "status");

      assertThat(silent.code()).isEqualTo(1);
      assertThat(silent.err()).contains(url + " did not respond within 10 s");
    }
  }

  @Test
  void an_unreachable_node_is_reported() throws Exception {
    CommandResult none =
        ctl(Map.of("RELAIS_PASSWORD", "x", "RELAIS_URL", "http://127.0.0.1:1"), "nodes");

    assertThat(none.code()).isEqualTo(1);
    assertThat(none.err()).contains("Cannot connect to http://127.0.0.1:1");
    assertThat(ctl(Map.of(), "nodes", "--url", "here").code()).isEqualTo(2);
    assertThat(ctl(Map.of()).code()).isEqualTo(2);
  }

  @Test
  void a_missing_password_is_reported_only_if_the_node_can_be_reached() throws Exception {
    CommandResult noNode = ctl(Map.of("RELAIS_URL", "http://127.0.0.1:1"), "nodes");
    CommandResult nobody = ctl(Map.of(), "nodes");
    CommandResult user = ctl(Map.of("RELAIS_PASSWORD", "public"), "users", "add", "ann");

    assertThat(noNode.code()).isEqualTo(1);
    assertThat(noNode.err()).contains("is the node running").doesNotContain("password");
    assertThat(nobody.code()).isEqualTo(1);
    assertThat(nobody.err()).contains("No password. Set RELAIS_PASSWORD or RELAIS_KEY");
    assertThat(user.code()).isEqualTo(1);
    assertThat(user.err()).contains("No new password. Set RELAIS_NEW_PASSWORD");
  }

  @Test
  void password_files_are_read_once_so_that_they_can_be_pipes() throws Exception {
    Api.ready(relais);
    var pipes =
        Map.of(
            "RELAIS_PASSWORD_FILE", pipeWith("password", Api.PASSWORD),
            "RELAIS_NEW_PASSWORD_FILE", pipeWith("new-password", "secret-of-ann"));

    ctl(pipes, "users", "add", "ann").assertSuccess();

    assertThat(ctl(Map.of("RELAIS_PASSWORD", Api.PASSWORD), "users").assertSuccess().out())
        .contains("ann");
  }

  /// Returns the path of a named pipe from which `text` can be read once.
  private String pipeWith(String name, String text) throws Exception {
    String pipe = folder.resolve(name).toString();
    assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
    Process writer =
        new ProcessBuilder("sh", "-c", "printf %s \"$0\" > \"$1\"", text, pipe).start();
    relais.closing((AutoCloseable) writer::destroy);
    return pipe;
  }

  @Test
  void a_user_applies_a_proposed_rule_copies_a_history_and_decodes_a_payload() throws Exception {
    Api api = Api.ready(relais);
    var admin = Map.of("RELAIS_PASSWORD", Api.PASSWORD);
    String proposal =
        ctl(admin, "data-rules", "propose", "-t", "a/m1", "-m", "{\"t\": \"9,5\"}")
            .assertSuccess()
            .out();
    Path rule = Files.writeString(folder.resolve("rule.json"), proposal);
    ctl(admin, "data-rules", "set", "a", "--file", "" + rule, "--republish", "b/{device}")
        .assertSuccess();
    ctl(admin, "data-rules", "set", "moved", "--filter", "c/{device}").assertSuccess();
    MqttSocket reader = clients.connected(MQTT_5).subscribe("b/m1", 1);

    clients.connected(MQTT_5).publish("a/m1", "{\"t\": \"9,5\"}", 1);

    assertThat(MqttSocket.text(reader.receive())).isEqualTo("{\"t\":9.5}");
    Asking.soon(() -> assertThat(Asking.sql(api, "SELECT t FROM a")).isEqualTo("[[9.5]]"));
    String file = folder.resolve("a.parquet").toString();
    ctl(admin, "history", "export", "a", "--output", file).assertSuccess();
    ctl(admin, "history", "import", "moved", file).assertSuccess();
    assertThat(Asking.sql(api, "FROM moved")).isEqualTo(Asking.sql(api, "FROM a"));
    api.post(
            "/api/v1/publish",
            Api.json(
                "{'topic': 'm', 'payload': 'gaF0ykGqZmY=', 'encoding': 'base64', 'retain': true}"))
        .is(200);
    assertThat(
            run(admin, "sub", "-p", "" + relais.tcp().getPort(), "-t", "m", "-C", "1", "--decode")
                .assertSuccess()
                .out())
        .isEqualToIgnoringNewLines("{\"t\":21.3}");
  }

  @Test
  void text_from_clients_cannot_inject_terminal_control_codes() throws IOException {
    var key = Map.of("RELAIS_KEY", String.valueOf(Api.ready(relais).token()));
    String control = Character.toString(0x9b);
    String reverse = Character.toString(0x202e);
    String id = "é" + control + "2J" + reverse + Character.toString(0xe0041);
    clients.open(MQTT_5).connect(id);

    String table = ctl(key, "clients").assertSuccess().out();
    String json = ctl(key, "clients", "--json").assertSuccess().out();

    assertThat(table).contains("é�2J��");
    assertThat(json).doesNotContain(control, reverse);
    assertThat(Json.MAPPER.readTree(json).findValuesAsString("clientId")).containsExactly(id);
  }

  @Test
  void sub_escapes_control_codes_for_a_terminal_but_not_for_a_pipe() throws IOException {
    String where = " -h 127.0.0.1 -t kept -p " + relais.tcp().getPort();
    Commands.run(("mosquitto_pub -q 1 -r -m \033[2J" + where).split(" "));
    List<String> sub = RelaisProcess.command(List.of(), ("sub -C 1 -W 60" + where).split(" "));
    Path line = Files.writeString(folder.resolve("sub"), Programs.quoted(sub));

    assertThat(Commands.run("script", "-qec", "sh " + line, "/dev/null")).contains("\\u001b[2J");
    assertThat(Commands.run("sh", line.toString())).contains("\033[2J");
  }

  @Test
  void demoting_an_account_lists_the_keys_that_it_created() throws IOException {
    Api api = Api.ready(relais);
    String ann = "{'username': 'ann', 'role': 'administrator', 'password': 'long enough for ann'}";
    api.post("/api/v1/accounts", Api.json(ann)).is(201);
    String key =
        api.post("/api/v1/keys", Api.json("{'name': 'script', 'role': 'administrator'}"))
            .text("key");
    var script = Map.of("RELAIS_KEY", key);

    assertThat(ctl(script, "accounts", "set", "--role", "operator", "admin").err())
        .contains("still work", "script");
    assertThat(ctl(script, "accounts", "set", "--role", "viewer", "--revoke-keys", "admin").err())
        .contains("also removed: script");
    relais.closing(api.as(key)).get("/api/v1/session").is(401);
  }

  @Test
  void removing_a_key_lists_the_keys_that_it_created() throws IOException {
    Api api = Api.ready(relais);
    var admin = Map.of("RELAIS_KEY", String.valueOf(api.token()));
    List<String> ids = new ArrayList<>();
    Api creator = api;
    for (String name : List.of("first", "second", "third")) {
      Api.Answer key =
          creator.post(
              "/api/v1/keys", Api.json("{'name': '" + name + "', 'role': 'administrator'}"));
      ids.add(key.text("id"));
      creator = relais.closing(api.as(key.text("key")));
    }

    assertThat(ctl(admin, "keys", "remove", ids.get(0)).err())
        .contains("still work", "second", "third");
    assertThat(ctl(admin, "keys", "remove", "--revoke-keys", ids.get(1)).err())
        .contains("also removed: third");
    creator.get("/api/v1/session").is(401);
  }
}
