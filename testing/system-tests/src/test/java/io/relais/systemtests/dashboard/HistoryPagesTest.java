package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import io.relais.api.Json;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests the steps from publishing a message to seeing its recorded values in a chart, and the
/// dashboard pages for recorded data, data rules and sinks.
@ExtendWith(Chromium.class)
@Tag("browser")
class HistoryPagesTest {
  @Test
  void a_new_node_records_the_history_of_a_topic_and_still_shows_the_chart_after_a_restart(
      @TempDir Path data) {
    try (EmbeddedRelais relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.switchTo("/history").page();
      page.getByText("Choose a topic").click();
      assertThat(page.locator("main")).containsText("Listening");
      publish(api, "plant/nantes/robot", "{\"temperature\": 19.5}");
      publish(api, "plant/lyon/press", "{\"temperature\": 21.5}");
      assertThat(page.locator(".topic-rows")).containsText("robot");
      page.locator(".topic-rows").getByText("press").click();

      visitor.button("Record history").click();
      assertThat(input(visitor, "Topic filter")).hasValue("plant/{site}/{machine}");
      assertThat(visitor.dialog().locator("tbody tr")).containsText(new String[] {"21.5", "19.5"});
      visitor.button("Start recording").click();
      assertThat(page.locator(".history-stored")).containsText("The rule records from now on");
      publish(api, "plant/lyon/press", "{\"temperature\": 22.5}");

      assertThat(page.locator(".history-stored .chart-key strong")).hasText("22.5");
      page.getByText("Open in History").click();
      assertThat(page.locator(".chart-zooms .chart-key strong")).hasText("22.5");
    }

    try (EmbeddedRelais relais = EmbeddedRelais.start("store=disk", "data=" + data);
        Api api = Api.ready(relais, Api.PASSWORD);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator value = visitor.switchTo("/history").page().locator(".chart-key strong");
      assertThat(value).hasText("22.5");

      publish(api, "plant/lyon/press", "{\"temperature\": 23.5}");
      assertThat(value).hasText("23.5");
    }
  }

  @Test
  void a_database_is_added_without_a_filter_and_its_points_have_a_chart() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.switchTo("/rules").page();
      visitor.button("Add database").click();
      input(visitor, "Name").fill("home");
      assertThat(visitor.dialog()).not().containsText("Topic filter");
      visitor.button("Start recording").click();
      assertThat(page.locator("main")).containsText("InfluxDB clients write to this database");
      visitor.button("Edit").click();
      visitor.button("Save").click();
      assertThat(visitor.dialog()).hasCount(0);

      api.post("/write?db=home", "°C,entity_id=hall value=21.5").is(204);
      page.getByText("Open in History").click();

      assertThat(page.locator(".chart-zooms .chart-key strong")).hasText("21.5");
    }
  }

  @Test
  void devices_have_timelines_and_bars_and_can_be_compared_by_name() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      record(api, "Front door", "binary_sensor", "'device_class': 'door'", "ON", "OFF");
      String rain = "'name': 'Rain', 'unit_of_measurement': 'mm', 'stat_cla': 'total_increasing'";
      record(api, "Roof gauge", "sensor", rain, "100", "103", "2");
      awaitSeries(api, 2);
      Page page = visitor.switchTo("/history?measurement=front-door&from=-30d").page();
      Locator states = page.locator(".chart-timeline .chart-states bdi");
      assertThat(states).hasText(new String[] {"Closed", "Open"});

      page.getByText("Compare", new Page.GetByTextOptions().setExact(true)).click();
      input(visitor, "Search by device, room or value").fill("roof rain");
      visitor.dialog().getByText("Roof gauge · Rain").click();
      visitor.button("Show").click();
      page.reload();

      assertThat(page.locator(".chart-key bdi"))
          .hasText(new String[] {"Front door · Door", "Roof gauge · Rain"});
      assertThat(page.locator(".chart-key strong")).hasText(new String[] {"Closed", "5 mm"});
      assertThat(page.locator("main .curve")).containsText("Consumption per day");
      visitor.switchTo("/history?tab=latest&find=front%20door");
      assertThat(page.locator("main tbody tr")).containsText(new String[] {"Closed"});
      visitor.switchTo("/devices").page().getByText("Front door").click();
      assertThat(states).hasText(new String[] {"Closed", "Open"});
      String tile =
          "{'kind': 'chart', 'title': 'Door', 'measurement': 'front-door', 'field': 'door'}";
      String gauge =
          "{'kind': 'chart', 'title': 'Rain', 'measurement': 'roof-gauge', 'field': 'rain'}";
      api.put("/api/v1/boards/Hall", Api.json("{'tiles': [" + tile + ", " + gauge + "]}")).is(204);
      visitor.switchTo("/boards/Hall");
      assertThat(states).hasText(new String[] {"Closed", "Open"});
      assertThat(page.locator(".chart-key strong")).hasText(new String[] {"Closed", "5"});
    }
  }

  @Test
  void the_chart_of_a_new_device_has_a_short_range_and_labels_its_mean() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      record(api, "Kettle", "sensor", "'name': 'Power', 'unit_of_measurement': 'W'", "100");
      awaitSeries(api, 1);
      Page page = visitor.switchTo("/devices").page();

      page.getByText("Kettle").click();

      assertThat(page.locator(".device-ranges [aria-pressed=true]")).hasText("5 mins");
      Locator legend = page.locator(".device-chart .chart-legend");
      assertThat(legend).hasText("Power100 Wmean over 500 ms");

      visitor.button("1 day").click();
      assertThat(legend).hasText("Power100 Wmean over 2 mins");
      assertThat(visitor.button("5 mins")).isVisible();
      page.setViewportSize(360, 740);
      page.waitForFunction("document.documentElement.scrollWidth === 360");
    }
  }

  /// Announces a device with one value through Home Assistant discovery, turns on recording for
  /// that device, and publishes each of `readings` to its state topic.
  private static void record(
      Api api, String name, String platform, String settings, String... readings) {
    String id = name.replace(' ', '_');
    String config =
        "{'state_topic': '%s', %s, 'device': {'identifiers': ['%s'], 'name': '%s'}}"
            .formatted(id, settings, id, name);
    publish(api, "homeassistant/%s/%s/config".formatted(platform, id), Api.json(config));
    String search = "/api/v1/discovery/devices?filter=" + name.replace(" ", "%20");
    Awaitility.await().until(() -> !api.get(search).get("items").isEmpty());
    String device = api.get(search).get("items").get(0).get("id").asString();
    api.post("/api/v1/discovery/devices/" + device + "/history", "").is(200);
    for (String reading : readings) {
      publish(api, id, reading);
    }
  }

  @Test
  void the_search_leads_to_the_grafana_settings_below_a_path_prefix() throws IOException {
    try (EmbeddedRelais relais = EmbeddedRelais.start("admin.trusted-proxies=127.0.0.1");
        var proxy = new PrefixProxy(relais.api());
        Visitor visitor = Visitor.of(proxy.address(), "en-GB", ColorScheme.LIGHT, 360, 740)) {
      Api.ready(relais);
      Page page = visitor.go(PrefixProxy.PREFIX + "/history").signIn("admin", Api.PASSWORD).page();
      String root = visitor.base() + PrefixProxy.PREFIX;
      assertThat(visitor.button("Connect Grafana")).isVisible();

      page.keyboard().press("Control+k");
      visitor.dialog().locator("input").fill("grafana");
      visitor.dialog().locator("[role=option]:has-text('Connect Grafana')").first().click();

      assertThat(visitor.dialog().locator("dd"))
          .containsText(new String[] {"InfluxDB", "InfluxQL", root, "relais", "history:read"});
      assertThat(visitor.dialog().getByText("Manual"))
          .hasAttribute("href", PrefixProxy.PREFIX + "/manual/grafana.html#connect-grafana");
      visitor.button("Close").click();
      visitor.button("Connect Grafana").click();
      visitor.dialog().getByText("Create API key").click();
      assertThat(page).hasURL(root + "/keys");
    }
  }

  @Test
  void a_tasmota_message_is_split_into_topics_in_two_clicks() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.switchTo("/topics").page();
      assertThat(page.locator("main")).containsText("Listening");
      publish(api, "tele/washer/SENSOR", "{\"ENERGY\": {\"Power\": 45}}");
      page.locator(".topic-rows").getByText("SENSOR").click();

      visitor.button("Split into topics").click();
      assertThat(visitor.dialog()).containsText("values/washer/ENERGY/Power");
      visitor.button("Save").click();

      assertThat(page.locator("main")).containsText("Republished by rule tele");
      publish(api, "tele/washer/SENSOR", "{\"ENERGY\": {\"Power\": 46}}");
      assertThat(page.locator(".topic-rows")).containsText("values");
      api.post(
              "/api/v1/publish",
              Api.json("{'topic': 'm', 'payload': 'gaF0ykGqZmY=', 'encoding': 'base64'}"))
          .is(200);
      assertThat(page.locator(".topic-rows")).containsText("21.3");
    }
  }

  @Test
  void stored_values_can_be_zoomed_chosen_downloaded_queried_and_deleted() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      Plant.recordDay(api);
      Page page = visitor.switchTo("/history?measurement=plant&field=power&from=-1d").page();
      visitor.button("Add chart").click();
      assertThat(page.locator(".chart-key")).hasCount(6);
      assertThat(page.locator(".u-over")).hasCount(2);
      Locator curve = page.locator(".curve").first();

      curve.locator(".u-over").hover();
      assertThat(page.locator(".chart-time")).hasCount(2);
      BoundingBox plot = requireNonNull(curve.locator(".u-over").boundingBox());
      page.mouse().down();
      page.mouse().move(plot.x + plot.width * 0.72, plot.y + plot.height / 2);
      page.mouse().up();
      assertThat(curve).containsText("steps of 30 sec");
      page.goBack();
      assertThat(curve).containsText("steps of 2 min");

      visitor.button("All series (3)").first().click();
      input(visitor, "nantes").check();
      visitor.button("Show").click();
      page.reload();
      // wait for both charts, because either can be drawn first
      assertThat(page.locator(".chart-key")).hasCount(4);
      assertThat(curve.locator(".chart-key")).containsText("nantes");
      visitor.button("Download").first().click();
      Path file = page.waitForDownload(() -> visitor.button("CSV").click()).path();
      assertThat(file).content().contains("power", "nantes").doesNotContain("lyon");
      visitor.button("Download").first().click();
      file = page.waitForDownload(() -> visitor.button("CSV with local times").click()).path();
      assertThat(file).content().containsPattern("\n[\\d-]{10} [\\d:]{8},");

      visitor.button("Delete the values in this time range").first().click();
      assertThat(visitor.dialog()).containsText("values of power from");
      assertThat(visitor.dialog()).containsText("site:nantes");
      visitor.button("Delete").click();
      assertThat(curve.locator(".curve-none")).isVisible();

      visitor.switchTo("/history?tab=latest&find=sevilla").button("Delete this series").click();
      visitor.button("Delete").click();
      assertThat(page.locator("main")).containsText("No series found");
      visitor.switchTo("/history?tab=sql");
      input(visitor, "Query").fill("SELECT DISTINCT site FROM plant ORDER BY site");
      visitor.button("Run").click();
      assertThat(page.locator("main td")).hasText(new String[] {"lyon", "nantes"});

      api.put(
              "/api/v1/rules/plant",
              Api.json("{'filter': 'plant/{site}/{machine}', 'retentionSeconds': 3600}"))
          .is(204);
      visitor.switchTo("/rules/plant");
      assertThat(page.locator("main")).containsText("The retention has become shorter");
      visitor.button("Delete now").click();
      visitor.button("Delete").click();
      assertThat(page.locator("main")).not().containsText("The retention has become shorter");
    }
  }

  @Test
  void sinks_and_rules_are_managed_in_forms_and_no_rule_is_overwritten() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator main = visitor.page().locator("main");
      visitor.switchTo("/sinks").button("Add sink").click();
      input(visitor, "Name").fill("away");
      assertThat(visitor.button("Add")).isDisabled();
      input(visitor, "InfluxDB version").selectOption("1");
      input(visitor, "Database").fill("plant");
      input(visitor, "Read the secret from a file").check();
      input(visitor, "User name").fill("relais");
      input(visitor, "URL").fill("http://127.0.0.1:70000");
      visitor.expecting(fault -> fault.contains("400")).button("Check and show the YAML").click();
      assertThat(visitor.dialog()).containsText("it must be 1 to 65535");
      input(visitor, "URL").fill("http://127.0.0.1:1");
      visitor.button("Check and show the YAML").click();
      assertThat(visitor.dialog()).containsText("password-file");
      input(visitor, "Read the secret from a file").uncheck();
      input(visitor, "Password").fill("hush");
      visitor.button("Add").click();
      assertThat(main).containsText("The test failed");

      visitor.button("Edit").click();
      assertThat(input(visitor, "Password")).hasValue("********");
      input(visitor, "URL").fill("http://127.0.0.1:3");
      assertThat(input(visitor, "Password")).isEmpty();

      String sink = "{'type': 'http', 'url': 'http://127.0.0.1:1/in?a=b', 'batch-points': 4321}";
      api.send(
              "PATCH",
              "/api/v1/configuration",
              Api.json("{'changes': {'telemetry.sinks.away': " + sink + "}}"))
          .is(200);
      visitor.page().reload();
      visitor.button("Edit").click();
      assertThat(input(visitor, "URL")).hasValue("http://127.0.0.1:1/in?a=b");
      input(visitor, "URL").fill("http://127.0.0.1:2");
      visitor.button("Save").click();
      assertThat(main).containsText("127.0.0.1:2");
      assertThat(main).containsText("The test failed");
      assertThat(api.get("/api/v1/configuration?limit=1000").get("items").toString())
          .contains("away.batch-points\",\"value\":\"4321\"");
      visitor.page().reload();
      visitor.button("Test").click();
      assertThat(main).containsText("The test failed");
      visitor.button("Remove away").click();
      visitor.button("Remove").click();
      assertThat(visitor.button("Test")).hasCount(0);

      visitor.switchTo("/rules").button("Add rule").click();
      api.put("/api/v1/rules/plant", Api.json("{'filter': 'plant/#'}")).is(204);
      input(visitor, "Name").fill("plant");
      input(visitor, "Topic filter").fill("fridge/{room}");
      visitor.button("Start recording").click();
      assertThat(visitor.dialog()).containsText("This name is taken");
      input(visitor, "Name").fill("fridge");
      visitor.button("Start recording").click();

      visitor.button("Edit").click();
      visitor.dialog().locator("summary").getByText("Alarms").click();
      visitor.button("Add alarm").click();
      input(visitor, "Field").fill("value");
      input(visitor, "Upper limit").fill("8");
      visitor.button("Save").click();
      assertThat(main).containsText("value above 8 for 5 min");
      assertThat(main).containsText("30 days (default)");
      publish(api, "fridge/bar", "{\"temp\": 4}");
      assertThat(main).containsText("value, which has not been seen yet. Known fields: temp.");
      visitor.button("Edit").click();
      assertThat(visitor.dialog()).containsText("Known fields: temp.");
      assertThat(visitor.dialog()).containsText("30 days (default)");
      visitor.button("Cancel").click();
      publish(api, "fridge/bar", "{broken");
      assertThat(main.locator(".payload")).containsText("{broken");

      // The page may request the data rule's failed messages once more while the rule is being
      // removed, and get a 404.
      visitor.expecting(fault -> fault.contains("404")).button("Remove").click();
      visitor.dialog().locator("[type=submit]").click();
      assertThat(main.locator("tbody tr")).hasCount(1);
      assertThat(main.locator("tbody tr")).containsText("plant/#");
    }
  }

  @Test
  void a_viewer_sees_values_but_no_payloads_and_no_buttons_that_change_something() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais)) {
      Plant.recordDay(api);
      publish(api, "log/lyon/boiler", "{broken");
      api.post(
              "/api/v1/accounts",
              Api.json("{'username': 'vera', 'password': 'veras password', 'role': 'viewer'}"))
          .is(201);

      Locator main = visitor.go("/history").signIn("vera", "veras password").page().locator("main");

      assertThat(main.locator(".chart-key")).hasCount(3);
      assertThat(main.locator(".tab")).hasText(new String[] {"Charts", "Latest values"});
      visitor.button("Connect Grafana").click();
      assertThat(visitor.dialog().locator("a")).hasText(new String[] {"Manual"});
      visitor.button("Close").click();
      Map.of(
              "/history?tab=latest&in=plant",
              "sevilla",
              "/rules",
              "log/",
              "/rules/plant",
              "Invalid JSON",
              "/sinks",
              "built in")
          .forEach(
              (path, text) -> {
                visitor.switchTo(path);
                assertThat(main).containsText(text);
                assertThat(main.locator("button.button:not(:has-text('Grafana')), .payload"))
                    .hasCount(0);
              });
    }
  }

  static Locator input(Visitor visitor, String label) {
    return visitor.page().getByLabel(label, new Page.GetByLabelOptions().setExact(true));
  }

  static void publish(Api api, String topic, String payload) {
    api.post(
            "/api/v1/publish",
            Json.MAPPER.writeValueAsString(Map.of("topic", topic, "payload", payload, "qos", 1)))
        .is(200);
  }

  static void awaitSeries(Api api, int count) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> api.get("/api/v1/history/latest").is(200).get("items").size() >= count);
  }

  @Test
  void an_answer_to_a_question_changes_the_proposed_rule() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais);
        Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.switchTo("/history").page();
      page.getByText("Choose a topic").click();
      assertThat(page.locator("main")).containsText("Listening");
      publish(api, "meter", "{\"count\": \"0398\"}");
      page.locator(".topic-rows").getByText("meter").click();
      visitor.button("Record history").click();
      assertThat(visitor.dialog().locator("tbody")).containsText("0398");

      visitor.dialog().getByText("count is a code").click();

      assertThat(visitor.dialog().locator("tbody td").last()).hasText("398");
    }
  }
}
