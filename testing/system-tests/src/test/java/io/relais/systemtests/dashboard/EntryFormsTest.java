package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.systemtests.dashboard.HistoryPagesTest.input;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.server.ServerNode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.telemetry.Service;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests the forms that test, add, edit and remove bridges, queues, streams, webhooks and
/// listeners.
@ExtendWith(Chromium.class)
@Tag("browser")
class EntryFormsTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  @Test
  void a_bridge_is_tested_before_it_is_saved() {
    try (var remote = EmbeddedRelais.start();
        Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator main = visitor.page().locator("main");
      Api.ready(remote)
          .post("/api/v1/users", Api.json("{'username': 'ann', 'password': 'anns password'}"))
          .is(201);
      visitor.switchTo("/bridges").button("Add bridge").click();
      input(visitor, "Name").fill("garage");
      input(visitor, "URL").fill("mqtt://127.0.0.1:" + remote.tcp().getPort());
      input(visitor, "Topic filter").fill("door/#");
      input(visitor, "User name").fill("ann");
      test(visitor, "refused the connection");
      input(visitor, "User name").fill("");
      assertThat(visitor.dialog()).not().containsText("The test failed");
      test(visitor, "The test passed");
      assertThat(api.get("/api/v1/bridges").body()).doesNotContain("garage");

      submit(visitor, "Add");
      assertThat(main).containsText("Connected");
      visitor.button("Test").click();
      assertThat(main).containsText("The test passed");
      visitor.button("Edit").click();
      input(visitor, "Direction").selectOption("both");
      submit(visitor, "Save");
      assertThat(saved("bridges")).contains(Api.json("[{'filter':'door/#','direction':'both'}]"));

      visitor.button("Remove garage").click();
      submit(visitor, "Remove");
      assertThat(main).containsText("No bridges yet");
    }
  }

  /// Each new setting needs a hint in the `key-hints.ts` of every language.
  @Test
  void french_and_spanish_forms_have_no_english_hints() {
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator add = visitor.page().locator("main button:text-matches('Ajouter|Añadir')");
      for (String language : List.of("fr", "es")) {
        visitor.selectLanguage(language);
        for (String path : List.of("/bridges", "/queues", "/webhooks", "/listeners", "/sinks")) {
          EveryPageTest.settle(visitor.switchTo(path).page());
          assertThat(add).hasCount(path.equals("/queues") ? 2 : 1);
          for (Locator button : add.all()) {
            button.click();
            assertTranslated(visitor.dialog(), path.equals("/sinks"));
            visitor.page().keyboard().press("Escape");
          }
        }
      }
    }
  }

  private static void assertTranslated(Locator form, boolean hasTypes) {
    Locator english = form.locator(".field-hint [lang=en]");
    if (hasTypes) {
      for (String version : List.of("1", "2", "3")) {
        form.locator("select").nth(1).selectOption(version);
        assertThat(form.locator(".field-hint").first()).isVisible();
        assertThat(english.allTextContents()).as("InfluxDB " + version).isEmpty();
      }
    }
    assertThat(form.locator(".field-hint").first()).isVisible();
    assertThat(english.allTextContents()).isEmpty();
    if (hasTypes) {
      Locator type = form.locator("select").first();
      for (String title : type.locator("option").allTextContents()) {
        type.selectOption(title);
        assertThat(english.allTextContents()).as(title).isEmpty();
      }
    }
  }

  @Test
  void saving_a_webhook_preserves_another_webhook_that_was_added_concurrently() throws IOException {
    try (var service = new Service();
        Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/webhooks").button("Add webhook").click();
      input(visitor, "Name").fill("office");
      input(visitor, "URL").fill(service.url());
      input(visitor, "message.published").check();
      input(visitor, "Topics").fill("a,b\nc");
      service.status = 403;
      test(visitor, "status 403");
      service.status = 204;
      test(visitor, "The test passed");
      assertThat(service.bodies).containsExactly("[]");
      input(visitor, "Read the secret from a file").check();
      visitor.button("Check and show the YAML").click();
      assertThat(visitor.dialog()).containsText("value-file: \"/etc/relais/office-token\"");
      input(visitor, "Read the secret from a file").uncheck();

      String other =
          Api.json(
              "{'name':'other','url':'%s/in?key=k','events':['alarm.cleared']}"
                  .formatted(service.url()));
      api.send(
              "PATCH",
              "/api/v1/configuration",
              Api.json("{'changes': {'webhooks': [" + other + "]}}"))
          .is(200);
      submit(visitor, "Add");
      assertThat(saved("webhooks")).contains(other, Api.json("['a,b','c']"));

      visitor.page().locator("td a:has-text('office')").click();
      test(visitor, "The test passed");
      visitor.button("Remove office").click();
      submit(visitor, "Remove");
      assertThat(saved("webhooks")).contains(other).doesNotContain("office");
    }
  }

  @Test
  void a_queue_and_a_stream_are_added_and_none_is_overwritten() {
    try (Visitor visitor =
        Visitor.of(relais).expecting(fault -> fault.contains("400")).signedIn()) {
      for (String kind : List.of("queue", "stream")) {
        visitor.switchTo("/queues").button("Add " + kind).click();
        input(visitor, "Name").fill(kind);
        input(visitor, "Topic filter").fill("#/jobs");
        test(visitor, "is not a topic filter");
        input(visitor, "Topic filter").fill(" jobs/# ");
        test(visitor, "The test passed");
        submit(visitor, "Add");
        assertThat(visitor.button(kind)).isVisible();
      }

      visitor.button("Add queue").click();
      input(visitor, "Name").fill("queue");
      input(visitor, "Topic filter").fill("other");
      visitor.button("Add").click();

      assertThat(visitor.dialog()).containsText("This name is taken. Choose another one.");
      assertThat(saved("queues")).contains("\"jobs/#\"");
    }
  }

  @Test
  void a_new_listener_leaves_the_default_one_open() throws IOException {
    var sources =
        new ConfigurationLoader.Sources(
            null,
            Map.of(),
            List.of(),
            List.of("admin.password=" + Api.PASSWORD),
            false,
            null,
            true);
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    try (ServerNode fresh =
            ServerNode.start(
                ConfigurationLoader.load(sources),
                ServerNode.Extensions.NONE,
                "test",
                failures::add);
        Visitor visitor =
            Visitor.of(fresh.api(), "en-GB", ColorScheme.LIGHT, 1_440, 900).signedIn()) {
      SocketAddress first = fresh.serving().getFirst().address();
      String bind = "127.0.0.1:" + ServerProcess.freePort();

      visitor.switchTo("/listeners").button("Add listener").click();
      input(visitor, "Address").fill("127.0.0.1:" + relais.tcp().getPort());
      test(visitor, "cannot listen");
      input(visitor, "Address").fill(bind);
      test(visitor, "is free");
      submit(visitor, "Add");
      assertThat(fresh.serving()).hasSize(2);
      visitor.button("Remove tcp://" + bind).click();
      submit(visitor, "Remove");

      assertThat(fresh.serving()).extracting(ServerNode.Serving::address).containsExactly(first);

      try (Api freshApi = Api.ready(fresh.api())) {
        String declaration = "{'configuration': {'listeners': [{'bind': '%s'}]}}".formatted(bind);
        freshApi.put("/api/v1/declaration", Api.json(declaration)).is(200);
      }
      visitor.page().reload();
      assertThat(visitor.page().locator("main .declared-badge")).hasText("Declared");
      assertThat(failures).isEmpty();
    }
  }

  @Test
  void a_listener_that_the_api_cannot_save_is_shown_as_yaml_for_the_config_file(
      @TempDir Path folder) throws IOException {
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      String bind = "127.0.0.1:" + ServerProcess.freePort();
      visitor.switchTo("/listeners").button("Add listener").click();
      assertThat(visitor.dialog()).containsText("listeners is set in");
      assertThat(visitor.dialog()).containsText("tls.ciphers");
      assertThat(visitor.dialog()).not().containsText("psk.");

      input(visitor, "Address").fill(bind);
      input(visitor, "Transport").selectOption("websocket");
      test(visitor, "is free");
      visitor.button("Check and show the YAML").click();

      Path file =
          Files.writeString(
              folder.resolve("relais.yaml"), visitor.dialog().locator("pre").first().innerText());
      var sources = new ConfigurationLoader.Sources(file, Map.of(), List.of(), List.of());
      assertThat(ConfigurationLoader.load(sources).configuration().listeners())
          .extracting(ListenerConfiguration::name)
          .containsExactly("websocket://" + bind + "/mqtt");
    }
  }

  @Test
  void an_api_key_shows_whether_it_was_used() {
    String key =
        api.post("/api/v1/keys", Api.json("{'name': 'k', 'role': 'viewer'}")).is(201).text("key");
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator used = visitor.switchTo("/keys").page().locator("tbody td").nth(4);
      assertThat(used).hasText("none recorded");

      api.as(key).get("/api/v1/nodes").is(200);
      visitor.page().reload();

      assertThat(used.locator("time")).isVisible();
    }
  }

  @Test
  void declared_entries_are_marked_and_their_dialogs_warn() {
    String warning = "The next “relais ctl apply” will undo";
    String declaration =
        """
        {'users': {'ann': {'password': 'anns password'}}, 'access-rules': [{'effect': 'allow', 'filter': '#'}],
         'api-keys': [{'name': 'prometheus-in-the-plant', 'role': 'viewer', 'key': 'rk_0123456789abcdef_%s'}], 'boards': {'b': {'tiles': []}},
         'configuration': {'queues.jobs': {'filter': 'jobs/#'}, 'telemetry.rules.heat': {'filter': 'heat/#'}}}
        """
            .formatted("k".repeat(40));
    api.put("/api/v1/declaration", Api.json(declaration)).is(200);
    api.post("/api/v1/users", Api.json("{'username': 'bob', 'password': 'bobs password'}")).is(201);
    try (Visitor visitor =
        Visitor.of(relais).expecting(fault -> fault.contains("503")).signedIn()) {
      Locator badges = visitor.page().locator("main .badge:text-is('Declared')");
      for (String path :
          List.of("/keys", "/boards", "/rules", "/configuration?q=jobs", "/queues")) {
        EveryPageTest.settle(visitor.switchTo(path).page());
        assertThat(badges.first()).isVisible();
      }
      visitor.button("jobs").click();
      visitor.button("Edit").click();
      assertThat(visitor.dialog()).containsText(warning);
      visitor.page().keyboard().press("Escape");
      visitor.page().keyboard().press("Escape");
      assertThat(visitor.switchTo("/authorization").page().locator("main")).containsText(warning);

      visitor.switchTo("/users");
      assertThat(visitor.page().locator("tr:has-text('ann')")).containsText("Declared");
      assertThat(badges).hasCount(1);
      visitor.page().locator("tr:has-text('ann') button").last().click();
      assertThat(visitor.dialog()).containsText(warning);
      visitor.page().keyboard().press("Escape");

      visitor
          .page()
          .route(
              "**/declared/lookup",
              route -> route.fulfill(new Route.FulfillOptions().setStatus(503)));
      visitor.page().locator("tr:has-text('bob') button").last().click();
      assertThat(visitor.dialog()).containsText("Could not check whether this entry is declared");
    }
  }

  private static void test(Visitor visitor, String finding) {
    visitor.button("Test").click();
    assertThat(visitor.dialog()).containsText(finding);
  }

  private static void submit(Visitor visitor, String verb) {
    visitor.button(verb).click();
    assertThat(visitor.dialog()).hasCount(0);
  }

  private String saved(String section) {
    return api.get("/api/v1/configuration/sections/" + section).is(200).get("entries").toString();
  }
}
