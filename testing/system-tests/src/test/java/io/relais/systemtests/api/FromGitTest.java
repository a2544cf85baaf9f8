package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.access.Passwords;
import io.relais.node.declared.Declarable;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.server.ServerNode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.cluster.LoopbackCluster;
import io.relais.testkit.Commands;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("tools")
class FromGitTest {
  private static final String KEY = "rk_0123456789abcdef_" + "k".repeat(40);

  @TempDir private Path folder;

  private static MqttSocket connect(EmbeddedRelais node, String user) {
    return node.clients()
        .connected(
            MQTT_5, options -> options.id("same").username(user).password("secret of " + user));
  }

  @Test
  void the_files_of_the_manual_set_up_a_cluster_with_two_tenants() throws IOException {
    Path site = Files.createDirectory(folder.resolve("site"));
    Files.writeString(
        site.resolve("all.yaml"),
        Files.readString(Commands.inRepository("docs/from-git.md"))
            .split("```yaml", -1)[1]
            .split("```", -1)[0]);
    Files.writeString(site.resolve("bob.password"), "secret of bob\n");
    try (var cluster = new LoopbackCluster(Files.createDirectory(folder.resolve("data")))) {

      String output =
          Script.run(
              folder,
              cluster.node("n2"),
              cluster.api("n2"),
              """
          export ANN_PASSWORD='secret of ann' PROMETHEUS_KEY=%s
          relais ctl apply site
          relais ctl apply site --check
          relais ctl export out
          relais ctl apply out --check
          relais ctl keys remove 0123456789abcdef 2>warning >/dev/null
          sed 's/^/stderr: /' warning
          relais ctl apply site
          printf 'users:\\n  eve: { password: long-enough }\\n  zoe: { pasword: abc }' >site/more.yml
          relais ctl apply site || echo code $?
          """
                  .formatted(KEY));

      assertThat(output)
          .containsSubsequence(
              "add users ann",
              "Applied.",
              "No difference.",
              "No difference.",
              "stderr: relais: declared in files: api-keys/0123456789abcdef. The next 'relais ctl apply' will undo this change",
              "add api-keys 0123456789abcdef",
              "site/more.yml:3: users.zoe.pasword is unknown",
              "code 1")
          .doesNotContain("secret of ann", KEY);
      assertThat(cluster.node("n3").administration().store().users().names())
          .containsExactly("ann", "bob");
      MqttSocket ann = connect(cluster.node("n1"), "ann").subscribe("plant/#", 1);
      MqttSocket bob = connect(cluster.node("n3"), "bob").subscribe("plant/#", 1);
      assertThat(MqttSocket.text(ann.publish("plant/a", "1", 0).receive())).isEqualTo("1");
      assertThat(MqttSocket.text(bob.publish("plant/a", "2", 0).receive())).isEqualTo("2");
      assertThat(bob.sendPublish("other", "", 1, 1).expect(Packet.Puback.class).reason())
          .isEqualTo(ReasonCode.NOT_AUTHORIZED);
      assertThat(cluster.api("n3").as(KEY).get("/metrics").is(200).body())
          .contains("relais_tenant_connections{tenant=\"globex\"} 1");
    }
  }

  @Test
  void a_node_that_cannot_apply_a_revision_refuses_the_users_of_its_tenants() throws IOException {
    try (var cluster =
        new LoopbackCluster(
            Files.createDirectory(folder.resolve("data")),
            name -> name.equals("n3") ? List.of("tenants.local.mount-point=acme/") : List.of())) {
      cluster.start("n1", "n2", "n3");
      String user = "{'users': {'ann': {'password': 'secret of ann', 'groups': ['acme']}}";
      apply(cluster.api("n1"), user + "}").is(200);
      MqttSocket early = connect(cluster.node("n3"), "ann");

      apply(cluster.api("n1"), user + ", 'configuration': {'tenants.acme': {'groups': ['acme']}}}")
          .is(200);

      early.expectRefused(ReasonCode.ADMINISTRATIVE_ACTION);
      cluster
          .node("n3")
          .clients()
          .open(MQTT_5)
          .sendConnect("late", options -> options.username("ann").password("secret of ann"))
          .expectRefused(ReasonCode.NOT_AUTHORIZED);
      cluster.api("n3").post("/api/v1/tenants/acme/release", "").is(409);
      connect(cluster.node("n1"), "ann").publishRetained("status", "up", 1);
      assertThat(cluster.api("n1").get("/api/v1/retained").body()).contains("acme/status");
    }
  }

  private static Api.Answer apply(Api api, String json) {
    return api.put("/api/v1/declaration", Api.json(json));
  }

  @Test
  void secrets_are_stored_but_never_shown_and_each_kind_of_entry_can_be_removed() {
    String all =
        """
        {'users': {'ann': {'password-hash': '%s'}}, 'access-rules': [{'effect': 'allow', 'filter': 'a'}],
         'api-keys': [{'name': 'k', 'role': 'viewer', 'key': '%s'}], 'boards': {'b': {'tiles': [], 'start': true}},
         'channels': {'c': {'type': 'ntfy', 'url': 'http://127.0.0.1:%d', 'to': 't', 'secret': 'hush'}},
         'configuration': {'telemetry': {'sinks': {'s': {'type': 'redis', 'url': 'redis://127.0.0.1:%3$d', 'stream': 's', 'password': 'hush'}}}}}
        """
            .formatted(Passwords.hash("secret of ann"), KEY, ServerProcess.freePort());
    try (var node = EmbeddedRelais.start();
        Api api = Api.ready(node)) {
      assertThat(apply(api, all.replace("hush", Declarable.KEPT)).get("errors")).hasSize(2);
      assertThat(apply(api, all).is(200).body()).doesNotContain("hush");
      String exported = api.get("/api/v1/declaration").body();
      assertThat(exported).doesNotContain("hush");
      assertThat(apply(api, exported).get("changes")).isEmpty();
      assertThat(apply(api, all.replace("hush", "other")).get("changes")).hasSize(2);
      MqttSocket ann = connect(node, "ann");
      assertThat(ann.sendPublish("b", "", 1, 1).expect(Packet.Puback.class).reason())
          .isEqualTo(ReasonCode.NOT_AUTHORIZED);

      assertThat(apply(api, "{}").body()).contains("everything is allowed");
      api.put("/api/v1/declaration?fingerprint=old", Api.json("{'access-rules': []}")).is(409);
      assertThat(apply(api, "{'access-rules': []}").get("changes")).hasSize(6);
      ann.expectRefused(ReasonCode.NOT_AUTHORIZED);
      assertThat(api.get("/api/v1/declaration").body()).isEqualTo(Api.json("{'access-rules':[]}"));
    }
  }

  @Test
  void a_changed_file_is_reloaded_and_an_invalid_file_raises_an_alarm() throws IOException {
    Path file = Files.writeString(folder.resolve("relais.yaml"), "reload-on-change: true");
    var sources =
        new ConfigurationLoader.Sources(
            file,
            Map.of(),
            List.of("127.0.0.1:0"),
            List.of("store=memory", "admin.password=" + Api.PASSWORD, "admin.bind=127.0.0.1:0"));
    try (var node =
            ServerNode.start(
                ConfigurationLoader.load(sources), ServerNode.Extensions.NONE, "test", _ -> {});
        Api api = Api.ready(node.api())) {
      Files.writeString(file, "authorization: { rules: [{ effect: perhaps, filter: a }] }");
      node.reload();
      assertThat(node.reloadProblem()).contains("relais.yaml:1", "perhaps");
      await()
          .untilAsserted(
              () ->
                  assertThat(api.get("/metrics").body())
                      .contains("reload_successful 0", "{name=\"reload-failed\"} 1"));

      Files.writeString(file, "authorization: { rules: [{ effect: allow, filter: mended }] }");
      await().atMost(Duration.ofSeconds(30)).until(() -> node.reloadProblem() == null);
      assertThat(api.get("/api/v1/authorization/rules").body()).contains("mended");
    }
  }

  @Test
  void undeclared_webhooks_stay_and_a_channel_used_by_an_alarm_cannot_be_removed() {
    String hook =
        "[{'name': '%s', 'url': 'http://127.0.0.1:"
            + ServerProcess.freePort()
            + "', 'events': ['alarm.cleared']}]";
    String rule =
        "'configuration': {'telemetry.rules.r': {'filter': 'r', 'alarms': [{'name': 'a', 'silence': '1h', 'channels': ['c']}]}}";
    try (var node = EmbeddedRelais.start();
        Api api = Api.ready(node)) {
      api.send(
              "PATCH",
              "/api/v1/configuration",
              Api.json("{'changes': {'webhooks': " + hook.formatted("theirs") + "}}"))
          .is(200);
      apply(api, "{'configuration': {'webhooks': " + hook.formatted("ours") + "}}").is(200);
      assertThat(api.get("/api/v1/webhooks").body()).contains("theirs", "ours");

      assertThat(apply(api, "{" + rule + "}").is(400).body()).contains("names the channel 'c'");
      apply(api, "{'channels': {'c': {'type': 'mqtt', 'to': 'c'}}, " + rule + "}").is(200);
      assertThat(apply(api, "{" + rule + "}").is(400).body()).contains("names the channel 'c'");
      assertThat(api.get("/api/v1/webhooks").body()).contains("theirs").doesNotContain("ours");
    }
  }
}
