package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.plugins.PluginJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests the pages for bridges, sources, queues and streams, and the sinks that write to other
/// brokers.
@ExtendWith(Chromium.class)
@Tag("browser")
class NeighbourPagesTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  private void change(String key, String json) {
    api.send(
            "PATCH",
            "/api/v1/configuration",
            Api.json("{'changes': {'%s': %s}}".formatted(key, json)))
        .is(200);
  }

  @Test
  void bridges_sources_and_sinks_show_their_state_backlog_and_last_error() {
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator main = visitor.page().locator("main");
      visitor.switchTo("/bridges");
      assertThat(main).containsText("No bridges yet");

      change("bridges.garage", "{'url': 'mqtt://127.0.0.1:1', 'topics': [{'filter': 'a'}]}");
      assertThat(main).containsText("Connection refused");
      HistoryPagesTest.publish(api, "a", "waits");
      assertThat(main).containsText("Failing");
      assertThat(main).containsText("Backlog1");
      assertThat(main).containsText("garage-2:");

      change(
          "telemetry.sources.jobs",
          "{'type': 'redis', 'url': 'redis://127.0.0.1:2', 'stream': 's', 'to': 'b'}");
      visitor.switchTo("/sources");
      assertThat(main).containsText("jobs Redis");
      assertThat(main).containsText("Connection refused");

      main.getByLabel("Type").selectOption("rabbitmq");
      assertThat(main).containsText("queue: commands");

      visitor.switchTo("/sinks").button("Add sink").click();
      HistoryPagesTest.input(visitor, "Name").fill("routed");
      visitor.dialog().getByLabel("Type").selectOption("RabbitMQ");
      visitor.dialog().getByLabel("URL").fill("amqp://127.0.0.1:1");
      visitor.dialog().getByLabel("Exchange").fill("plant");
      visitor.dialog().getByLabel("What to send").selectOption("payload");
      visitor.button("Add").click();
      assertThat(main).containsText("routed RabbitMQ");
      visitor.button("Edit").click();
      assertThat(visitor.dialog().getByLabel("What to send")).hasValue("payload");
      visitor.dialog().getByLabel("Exchange").fill("");
      visitor.dialog().getByLabel("Queue").fill("readings");
      visitor.button("Save").click();
      assertThat(visitor.dialog()).hasCount(0);
      assertThat(api.get("/api/v1/configuration?limit=1000").get("items").toString())
          .contains(Api.json("routed.queue','value':'readings'"));
    }
  }

  @Test
  void an_influxdb_sink_shows_and_sends_only_the_settings_of_its_version() {
    change(
        "telemetry.sinks.plant",
        "{'type': 'influxdb', 'url': 'http://127.0.0.1:1', 'database': 'old', 'username': 'ann',"
            + " 'password': 'hush', 'retention-policy': 'year',"
            + " 'headers': [{'name': 'X-Site', 'value': 'north'}]}");
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator version = visitor.dialog().getByLabel("InfluxDB version");
      visitor.switchTo("/sinks").button("Edit").click();
      assertThat(version).hasValue("1");
      assertThat(visitor.dialog().getByLabel("Bucket")).hasCount(0);
      visitor.button("Save").click();
      assertThat(visitor.dialog()).hasCount(0);
      assertThat(settingsOfSink("plant"))
          .containsEntry("password", "********")
          .containsEntry("retention-policy", "year");

      visitor.button("Edit").click();
      version.selectOption("2");
      assertThat(visitor.dialog().getByLabel("Database")).hasCount(0);
      HistoryPagesTest.input(visitor, "Organization").fill("acme");
      HistoryPagesTest.input(visitor, "Bucket").fill("new");
      HistoryPagesTest.input(visitor, "Token").fill("hush");
      visitor.button("Save").click();

      assertThat(visitor.dialog()).hasCount(0);
      assertThat(settingsOfSink("plant"))
          .containsEntry("version", "2")
          .containsOnlyKeys(
              "type",
              "url",
              "version",
              "org",
              "bucket",
              "token",
              "headers.0.name",
              "headers.0.value");
    }
  }

  /// Returns the sink's settings that were saved through the API.
  private Map<String, String> settingsOfSink(String name) {
    String prefix = "telemetry.sinks." + name + ".";
    Map<String, String> settings = new HashMap<>();
    for (var setting : api.get("/api/v1/configuration?limit=1000").get("items")) {
      String key = setting.get("key").asString();
      if (key.startsWith(prefix) && setting.get("origin").asString().equals("api")) {
        settings.put(key.substring(prefix.length()), setting.get("value").asString());
      }
    }
    return settings;
  }

  @Test
  void a_redis_sink_takes_a_maximum_length_and_an_error_names_its_setting_once() {
    try (Visitor visitor =
        Visitor.of(relais).expecting(fault -> fault.contains("400")).signedIn()) {
      visitor.switchTo("/sinks").button("Add sink").click();
      HistoryPagesTest.input(visitor, "Name").fill("recent");
      visitor.dialog().getByLabel("Type").selectOption("Redis");
      visitor.dialog().getByLabel("URL").fill("127.0.0.1:1");
      visitor.dialog().getByLabel("Stream").fill("plant");
      visitor.dialog().getByLabel("Maximum length").fill("500");

      visitor.button("Add").click();
      assertThat(visitor.dialog()).containsText("URL must look like");
      assertThat(visitor.dialog()).not().containsText("telemetry.sinks");
      visitor.dialog().getByLabel("URL").fill("redis://127.0.0.1:1");
      visitor.button("Add").click();

      assertThat(visitor.dialog()).hasCount(0);
      assertThat(api.get("/api/v1/configuration?limit=1000").get("items").toString())
          .contains(Api.json("recent.max-length','value':'500'"));
    }
  }

  @Test
  void one_of_two_queues_with_the_same_name_is_deleted_and_a_stream_shows_its_offsets() {
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator main = visitor.page().locator("main");
      visitor.switchTo("/queues");
      assertThat(main).containsText("No queues yet");
      assertThat(main).containsText("No streams yet");
      change("streams.plant", "{'filter': '#'}");
      change("queues.fixed", "{'filter': 'fixed'}");
      relais
          .clients()
          .connected(MQTT_5)
          .subscribe("$queue/jobs/it's/#", 1)
          .subscribe("$queue/jobs/other", 1)
          .disconnect();
      HistoryPagesTest.publish(api, "it's/1", "work");

      main.getByText("it's/#", new Locator.GetByTextOptions().setExact(true)).click();
      assertThat(visitor.dialog()).containsText("Waiting1");
      assertThat(visitor.dialog()).containsText("-t '$queue/jobs/it'\\''s/#'");
      visitor.button("Delete queue").click();
      visitor.button("Delete").click();

      assertThat(visitor.button("jobs")).hasCount(1);
      assertThat(api.get("/api/v1/queues").body()).contains("other").doesNotContain("it's");
      visitor.button("fixed").click();
      assertThat(visitor.dialog()).containsText("first remove queues.fixed");
      visitor.page().keyboard().press("Escape");
      visitor.button("plant").click();
      assertThat(visitor.dialog()).containsText("Next offset1");

      visitor.page().keyboard().press("Escape");
      change("streams.plant", "null");
      assertThat(main).containsText("Stream plant");
      visitor.button("Delete paused backlog").click();
      assertThat(visitor.dialog()).containsText("kept for it (1)");
      visitor.dialog().locator("button", new Locator.LocatorOptions().setHasText("Delete")).click();
      assertThat(main).not().containsText("Paused backlogs");
    }
  }

  @Test
  void a_paused_backlog_appears_on_the_page_of_its_entry() {
    change("telemetry.sinks.down", "{'type': 'http', 'url': 'http://127.0.0.1:1/'}");
    api.put("/api/v1/rules/plant", Api.json("{'filter': 'p', 'to': ['history', 'down']}"));
    change(
        "webhooks",
        "[{'name': 'shop', 'url': 'http://127.0.0.1:1/', 'events': ['message.published'],"
            + " 'topics': ['p']}]");
    relais.clients().connected(MQTT_5).publish("p", "1", 1).publish("p", "2", 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator main = visitor.page().locator("main");
      Locator paused = main.getByLabel("Paused backlogs");
      visitor.switchTo("/rules/plant").button("Edit").click();
      visitor.dialog().getByText("Destinations and retention").click();
      visitor.dialog().getByLabel("down").uncheck();
      assertThat(visitor.dialog()).containsText("Messages that down cannot receive now are kept");
      visitor.button("Save").click();
      change("webhooks", "[]");

      assertThat(paused).containsText("Data rule plant (down)2");
      visitor.button("Edit").click();
      assertThat(visitor.dialog()).containsText("Paused messages for down: 2");
      visitor.page().keyboard().press("Escape");
      visitor.switchTo("/sinks");
      assertThat(main).containsText("StatePaused");
      visitor.switchTo("/webhooks");
      assertThat(paused).containsText("Webhook shop2");
      assertThat(paused).not().containsText("plant");
    }
  }

  @Test
  void the_longest_queues_are_listed_and_a_deletion_says_what_it_discards() {
    try (var node = EmbeddedRelais.start();
        Api nodeApi = Api.ready(node);
        Visitor visitor = Visitor.of(node).signedIn()) {
      node.clients()
          .connected(MQTT_5, c -> c.id("pump").persistent())
          .subscribe("t", 1)
          .subscribe("$share/g/t", 1)
          .disconnect();
      await().until(() -> node.administration().clients().connectedCount() == 0);
      node.clients().connected(MQTT_5).publish("t", "1", 1).publish("t", "2", 1);
      visitor.switchTo("/queues");

      for (String queue : List.of("$share/g/t", "pump")) {
        visitor.button(queue).click();
        assertThat(visitor.dialog()).containsText("Waiting2");
        visitor.button("Delete queue").click();
        assertThat(visitor.page().getByText("queued messages (2)")).isVisible();
        visitor.button("Delete").click();
        assertThat(visitor.button(queue)).hasCount(0);
      }

      assertThat(visitor.page().locator("main")).containsText("No stored message is waiting");
      assertThat(nodeApi.get("/api/v1/sessions").body()).doesNotContain("pump");
    }
  }

  @Test
  void a_plugin_is_listed_and_its_sink_has_a_form(@TempDir Path folder) throws IOException {
    try (var extended = EmbeddedRelais.start("plugins=" + PluginJar.odd("1.0"));
        Api _ = Api.ready(extended);
        Visitor visitor = Visitor.of(extended).signedIn()) {
      Locator main = visitor.page().locator("main");
      visitor.switchTo("/plugins");
      Locator cells = main.locator("td");
      assertThat(cells).containsText(new String[] {"odd", "Not configured", "1.0", "sink lines"});

      visitor.switchTo("/sinks").button("Add sink").click();
      HistoryPagesTest.input(visitor, "Name").fill("notes");
      visitor.dialog().getByLabel("Type").selectOption("Lines in a file");
      assertThat(visitor.dialog()).containsText("Begins each line.");
      visitor.dialog().getByLabel("path").fill(folder.resolve("notes.txt").toString());
      visitor.button("Add").click();

      assertThat(main).containsText("notes lines");
      visitor.switchTo("/plugins");
      assertThat(cells).containsText(new String[] {"odd", "In use"});
    }
  }
}
