package io.relais.systemtests.plugins;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.node.FileCheck;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.LoopbackCluster;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests a plugin jar in the folder that the `plugins` setting names.
class PluginsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static EmbeddedRelais start(String... settings) throws IOException {
    return EmbeddedRelais.start(
        Stream.concat(Stream.of("plugins=" + PluginJar.odd("1.0")), Stream.of(settings))
            .toArray(String[]::new));
  }

  private static JsonNode odd(Api api) {
    return api.get("/api/v1/plugins")
        .is(200)
        .get("items")
        .valueStream()
        .filter(item -> item.path("name").asString().equals("odd"))
        .findFirst()
        .orElseThrow();
  }

  private static ReasonCode pubackReason(MqttSocket client, String topic, String payload) {
    return client
        .sendPublish(topic, payload, 1, client.nextPacketId())
        .expect(Packet.Puback.class)
        .reason();
  }

  @Test
  void a_plugin_source_and_sink_are_configured_like_built_in_ones(@TempDir Path folder)
      throws IOException {
    Path file = folder.resolve("lines.txt");
    try (EmbeddedRelais relais = start();
        Api api = Api.ready(relais)) {
      Function<String, Api.Answer> set =
          more ->
              api.send(
                  "PATCH",
                  "/api/v1/configuration",
                  json(
                      "{'changes': {'telemetry.sinks.out': {'type': 'lines', 'path': '%s', %s}, 'telemetry.rules.home': {'filter': 'home/{room}', 'to': ['out']}, 'telemetry.sources.in': {'type': 'once', 'text': '21.5', 'to': 'home/{key}'}}}"
                          .formatted(file, more)));

      assertThat(set.apply("'prefix': 'long'").is(400).body()).contains("prefix is too long");
      assertThat(set.apply("'pin': '1234'").is(400).body()).contains("is a secret");
      assertThat(set.apply("'url': 'http://a'").is(400).body())
          .contains("does not apply to Lines in a file");
      set.apply("'prefix': '#'").is(200);

      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(file).hasContent("#k=21.5"));
      assertThat(api.get("/api/v1/sinks").body()).contains(json("'type':'lines'"));
      JsonNode plugin = odd(api);
      assertThat(plugin.path("version").asString()).isEqualTo("1.0");
      assertThat(
              plugin
                  .path("extensions")
                  .valueStream()
                  .map(
                      extension ->
                          extension.path("kind").asString() + " " + extension.path("configured")))
          .containsExactly(
              "sink true",
              "source true",
              "authenticator false",
              "authorizer false",
              "interceptor false");
      assertThat(
              plugin
                  .at("/extensions/0/keys")
                  .valueStream()
                  .map(setting -> setting.path("key").asString()))
          .containsExactly("path", "prefix", "pin", "batch-points", "batch-time");
    }
  }

  @Test
  void a_plugin_authenticates_users_and_explain_shows_its_policy_next_to_the_rules()
      throws IOException {
    try (EmbeddedRelais relais =
            start("authentication.mirror={}", "authorization.fence.topic=closed");
        Api api = Api.ready(relais)) {
      api.put("/api/v1/authorization/rules", json("[{'effect': 'allow', 'filter': '#'}]")).is(204);
      MqttSocket client =
          relais.clients().connected(MQTT_5, options -> options.username("anne").password("enna"));

      assertThat(
              relais
                  .clients()
                  .open(MQTT_5)
                  .sendConnect("b", options -> options.username("anne").password("anne"))
                  .expect(Packet.Connack.class)
                  .reason())
          .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
      assertThat(pubackReason(client, "closed", "x")).isEqualTo(ReasonCode.NOT_AUTHORIZED);
      Api.Answer explained =
          api.post("/api/v1/explain/publish", json("{'topic': 'closed'}")).is(200);
      assertThat(explained.text("outcome")).isEqualTo("denied");
      assertThat(explained.body())
          .containsSubsequence("rule 1 of 1 decides", "authorization.fence does not allow this");
    }
  }

  @Test
  void a_plugin_sees_only_the_published_classes_and_its_failures_are_counted_and_reported()
      throws IOException {
    try (EmbeddedRelais relais = start("interceptors.moody={}", "limits.plugin-timeout=3s");
        Api api = Api.ready(relais)) {
      MqttSocket reader = relais.clients().connected(MQTT_5).subscribe("t", 1);
      MqttSocket client = relais.clients().connected(MQTT_5).timeout(TIMEOUT);

      for (String hidden :
          List.of(
              "io.relais.broker.Broker",
              "io.netty.buffer.ByteBuf",
              "tools.jackson.databind.JsonNode",
              "hang")) {
        relais
            .clients()
            .connected(MQTT_5)
            .timeout(TIMEOUT)
            .sendPublish("t", hidden, 1, 1)
            .expectRefused(ReasonCode.SERVER_BUSY);
      }
      client.publish("t", "org.slf4j.Logger", 1);

      assertThat(text(reader.receive())).isEqualTo("Logger");
      assertThat(odd(api).toString())
          .contains(
              json(
                  "'failures':3,'timeouts':1,'lastError':'The plugin odd failed: intercept did not respond within 3s'"));
      assertThat(api.get("/metrics").body())
          .contains(
              "relais_plugin_failures_total{plugin=\"odd\"} 3.0",
              "relais_plugin_timeouts_total{plugin=\"odd\"} 1.0");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThat(api.get("/api/v1/alarms").body()).contains("plugin-failing"));
    }
  }

  @Test
  void a_node_does_not_start_without_a_plugin_that_its_configuration_names() {
    assertThatThrownBy(() -> EmbeddedRelais.start("authorization.fence.topic=closed"))
        .hasMessageContaining("authorization.fence is not a known setting");
  }

  @Test
  void a_bad_folder_or_jar_is_named_in_the_error(@TempDir Path folder) throws IOException {
    Path jar = PluginJar.odd("1.0").resolve("odd.jar");
    Path twice = Files.createDirectory(folder.resolve("twice"));
    Files.copy(jar, twice.resolve("a.jar"));
    Files.copy(jar, Files.createDirectory(twice.resolve("b")).resolve("b.jar"));
    Path cut = Files.createDirectory(folder.resolve("cut"));
    Files.write(cut.resolve("cut.jar"), Arrays.copyOf(Files.readAllBytes(jar), 500));
    Path library = Files.createDirectory(folder.resolve("library"));
    new JarOutputStream(Files.newOutputStream(library.resolve("library.jar")), new Manifest())
        .close();

    Map.of(
            folder.resolve("none"),
            "none is not a folder",
            twice,
            "there are two plugins named 'odd'",
            cut,
            "cut.jar is not a complete, readable jar",
            library,
            "library.jar declares no plugin")
        .forEach(
            (plugins, message) ->
                assertThatThrownBy(() -> EmbeddedRelais.start("plugins=" + plugins))
                    .hasMessageContaining(message));
  }

  @Test
  @Tag("cluster")
  void nodes_with_different_jars_raise_an_alarm(@TempDir Path data) throws IOException {
    Path newer = PluginJar.odd("1.1");
    Path older = PluginJar.odd("1.0");
    try (var cluster =
        new LoopbackCluster(
            data, name -> List.of("plugins=" + (name.equals("n3") ? newer : older)))) {
      cluster.start("n1", "n2", "n3");

      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(cluster.api("n1").get("/api/v1/alarms").body())
                      .containsSubsequence(
                          "configuration-differs", "has the plugins odd 1.0", "n3 has odd 1.1"));
    }
  }

  @Test
  void a_plugin_receives_the_broker_at_startup() throws IOException {
    try (EmbeddedRelais relais = start()) {
      MqttSocket client = relais.clients().connected(MQTT_5).subscribe("odd/pong", 0);

      assertThat(client.publish("odd/ping", "", 0).expectPublish().topic()).isEqualTo("odd/pong");
    }
  }

  @Test
  void a_config_check_opens_a_plugin_which_finds_its_jdbc_driver_after_driver_manager_was_used(
      @TempDir Path folder) throws Exception {
    Path pluginFolder = Files.createDirectory(folder.resolve("odd"));
    Files.copy(PluginJar.odd("1.0").resolve("odd.jar"), pluginFolder.resolve("odd.jar"));
    String url = "jdbc:postgresql://127.0.0.1/a";
    Path driver =
        Path.of(
            DriverManager.getDriver(url)
                .getClass()
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
    var sources =
        new ConfigurationLoader.Sources(
            null,
            Map.of(),
            List.of(),
            List.of("plugins=" + folder, "authorization.fence.topic=" + url));
    assertThatThrownBy(() -> FileCheck.of(ConfigurationLoader.load(sources)))
        .hasMessageContaining("authorization.fence cannot be opened: No suitable driver");

    Files.copy(driver, pluginFolder.resolve("driver.jar"));

    assertThat(FileCheck.of(ConfigurationLoader.load(sources))).isEmpty();
  }
}
