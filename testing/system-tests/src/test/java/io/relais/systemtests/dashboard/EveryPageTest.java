package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that every page loads, is fully translated into each language, fits a phone screen, and
/// is accessible to blind users.
@ExtendWith(Chromium.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("browser")
class EveryPageTest {
  /// All pages in the navigation, and the pages that they link to.
  static final List<String> PAGES =
      List.of(
          "/",
          "/learn",
          "/connect",
          "/nodes",
          "/devices",
          "/devices?tab=tidy",
          "/devices/named/homie:tank",
          "/boards",
          "/boards/Home",
          "/alarms?tab=channels",
          "/alarms?tab=set",
          "/clients",
          "/clients/boiler-1",
          "/clients/boiler-1?tab=connections",
          "/clients/boiler-1?tab=queue",
          "/clients/boiler-1?tab=timeline",
          "/subscriptions",
          "/topics",
          "/topics?topic=plant/boiler/temperature",
          "/topic-metrics",
          "/retained",
          "/delayed",
          "/queues",
          "/slow-subscribers",
          "/drops",
          "/alarms",
          "/history",
          "/history?tab=latest",
          "/history?tab=sql",
          "/rules",
          "/rules/plant",
          "/sinks",
          "/sources",
          "/authentication",
          "/authorization",
          "/users",
          "/bans",
          "/explain",
          "/traces",
          "/websocket",
          "/listeners",
          "/bridges",
          "/configuration",
          "/configuration?q=plugins",
          "/rewrite",
          "/webhooks",
          "/plugins",
          "/accounts",
          "/keys",
          "/audit",
          "/reference",
          "/settings",
          "/no-such-page");

  private static final Path AXE = Path.of("../../admin/dashboard/node_modules/axe-core/axe.min.js");

  private final EmbeddedRelais relais =
      EmbeddedRelais.start(
          "admin.trusted-proxies=127.0.0.1",
          "bridges.garage.url=mqtt://127.0.0.1:1",
          "bridges.garage.topics.0.filter=plant/#",
          "webhooks.0.name=shop",
          "webhooks.0.events=client.connected",
          "webhooks.0.url=http://127.0.0.1:1/",
          "telemetry.sinks.archive.type=http",
          "telemetry.sinks.archive.url=http://127.0.0.1:1/",
          "queues.jobs.filter=jobs/#",
          "streams.plant.filter=plant/#");
  private final Clients clients = new Clients(relais);
  private final Api api = Api.ready(relais);

  @BeforeAll
  void createSampleData() {
    api.put("/api/v1/rules/plant", Api.json("{'filter': 'plant/{machine}/{field}'}")).is(204);
    HistoryPagesTest.publish(api, "plant/boiler/state", "{broken");
    MqttSocket boiler = clients.open(ProtocolVersion.MQTT_5);
    boiler.connect("boiler-1", options -> options.sessionExpiry(3_600));
    boiler.subscribe("plant/#", 1);
    api.post(
            "/api/v1/publish",
            Api.json("{'topic': 'plant/boiler/temperature', 'payload': '21.5', 'retain': true}"))
        .is(200);
    api.post(
            "/api/v1/publish",
            Api.json("{'topic': '$delayed/3600/plant/late', 'payload': 'later'}"))
        .is(200);
    api.post("/api/v1/users", Api.json("{'username': 'ann', 'password': 'anns password'}")).is(201);
    api.post("/api/v1/bans", Api.json("{'kind': 'client', 'value': 'rogue', 'reason': 'floods'}"))
        .is(201);
    api.post("/api/v1/keys", Api.json("{'name': 'grafana', 'role': 'viewer'}")).is(201);
    api.post("/api/v1/topic-metrics", Api.json("{'filter': 'plant/#'}")).is(201);
    api.post("/api/v1/traces", Api.json("{'name': 'monday', 'clientId': 'press-7'}")).is(201);
    HistoryPagesTest.awaitSeries(api, 1);
    HistoryPagesTest.publish(api, "homie/tank/$homie", "4.0");
    HistoryPagesTest.publish(api, "homie/tank/$name", "<img src=x>");
    HistoryPagesTest.publish(api, "homie/tank/$nodes", "a");
    HistoryPagesTest.publish(api, "homie/tank/a/$properties", "level");
    HistoryPagesTest.publish(api, "homie/tank/a/level", "5");
    HistoryPagesTest.publish(api, "homeassistant/sensor/cut/config", "{");
    api.put("/api/v1/channels/hall", Api.json("{'type': 'mqtt', 'to': 'alarms'}")).is(204);
    api.put(
            "/api/v1/boards/Home",
            Api.json(
                "{'tiles': [{'kind': 'chart', 'title': 'Boiler', 'measurement': 'plant', 'field': 'temperature', 'band': true, 'thresholds': [30]}]}"))
        .is(204);
  }

  @AfterAll
  void close() {
    api.close();
    clients.close();
    relais.close();
  }

  @Test
  void every_page_loads_in_english_and_fits_a_laptop_without_accessibility_violations()
      throws IOException {
    try (Visitor visitor =
        Visitor.of(relais.api(), "en-GB", ColorScheme.LIGHT, 1_366, 768).signedIn()) {
      List<String> problems = new ArrayList<>();
      for (String path : PAGES) {
        problems.addAll(visit(visitor, path, "en-GB"));
        problems.addAll(violations(visitor.page()));
        problems.addAll(tablesThatScrollSideways(visitor.page()));
        problems.addAll(clippedColumnTitles(visitor.page()));
      }

      assertThat(problems).isEmpty();
    }
  }

  /// A page offers more items only if the response has a `next` cursor.
  @Test
  void no_list_ends_early_without_a_cursor() {
    List<String> shortened = new ArrayList<>();
    api.get("/api/v1/openapi.json")
        .get("paths")
        .forEachEntry(
            (path, methods) -> {
              boolean isList =
                  methods.at("/get/parameters").findValuesAsString("name").contains("cursor");
              Api.Answer first = isList && !path.contains("{") ? api.get(path + "?limit=1") : null;
              if (first != null
                  && first.status() == 200
                  && first.get("items").size() < api.get(path).get("items").size()) {
                assertThat(first.content().hasNonNull("next")).as(path).isTrue();
                shortened.add(path);
              }
            });

    assertThat(shortened).hasSizeGreaterThan(5);
  }

  @Test
  void no_button_removes_anything_before_a_confirmation() {
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      List<String> changes = new ArrayList<>();
      page.onRequest(
          request -> {
            if (request.method().matches("DELETE|PUT|PATCH")
                && !request.url().contains("dryRun=true")) {
              changes.add(request.method() + " " + request.url());
            }
          });
      int confirmations = 0;
      for (String path : PAGES) {
        settle(visitor.switchTo(path).page());
        Locator buttons =
            page.locator("main")
                .getByRole(
                    AriaRole.BUTTON,
                    new Locator.GetByRoleOptions()
                        .setDisabled(false)
                        .setName(Pattern.compile("^(Remove|Delete|Revoke|Lift|Disconnect)")));
        // The button of the Settings page only clears the preferences in this browser.
        if (buttons.count() > 0 && !path.equals("/settings")) {
          buttons.first().click();
          assertThat(visitor.dialog()).isVisible();
          page.keyboard().press("Escape");
          confirmations++;
        }
      }

      assertThat(changes).isEmpty();
      assertThat(confirmations).isGreaterThan(10);
    }
  }

  /// A pause of this length ends just as a search field has passed on its text.
  @Test
  void no_search_field_loses_characters() {
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      int typed = 0;
      for (String path : PAGES) {
        settle(visitor.switchTo(path).page());
        for (Locator field : visitor.page().locator("main input[type=search]:visible").all()) {
          field.fill("");
          field.pressSequentially("a/hu", new Locator.PressSequentiallyOptions().setDelay(260));
          assertThat(field).hasValue("a/hu");
          typed++;
        }
      }

      assertThat(typed).isGreaterThan(5);
    }
  }

  private static List<String> tablesThatScrollSideways(Page page) {
    Object found =
        page.evaluate(
            """
            [...document.querySelectorAll('.table-wrap')]
              .filter(table => table.scrollWidth > table.clientWidth)
              .map(table => `${table.ariaLabel} needs ${table.scrollWidth} of ${table.clientWidth} px`)
            """);
    return ((List<?>) requireNonNull(found)).stream().map(text -> page.url() + " " + text).toList();
  }

  private static List<String> clippedColumnTitles(Page page) {
    Object found =
        page.evaluate(
            """
            [...document.querySelectorAll('.table-wrap th')]
              .filter(title => title.scrollWidth > title.clientWidth)
              .map(title => `${title.textContent} needs ${title.scrollWidth} of ${title.clientWidth} px`)
            """);
    return ((List<?>) requireNonNull(found)).stream().map(text -> page.url() + " " + text).toList();
  }

  /// Returns the page's accessibility violations in both the light and the dark theme.
  static List<String> violations(Page page) throws IOException {
    if (Boolean.FALSE.equals(page.evaluate("'axe' in window"))) {
      page.evaluate(Files.readString(AXE));
      // On a busy machine, a late response dims the page on purpose. `StaleDataTest` covers that.
      page.evaluate(
          "document.styleSheets[0].insertRule('.is-stale .card { opacity: 1 !important }')");
    }
    List<String> found =
        new ArrayList<>(
            violations(page, ColorScheme.LIGHT, "wcag2a wcag2aa wcag21a wcag21aa best-practice"));
    found.addAll(violations(page, ColorScheme.DARK, "color-contrast link-in-text-block"));
    return found;
  }

  private static List<String> violations(Page page, ColorScheme colours, String rules) {
    page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(colours));
    page.locator("html[data-theme=" + colours.name().toLowerCase(Locale.ROOT) + "]").waitFor();
    return axeViolations(page, rules).stream().map(text -> colours + " " + text).toList();
  }

  private static List<String> axeViolations(Page page, String rules) {
    Object found =
        page.evaluate(
            """
            async rules => {
              await new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn)));
              const found = await axe.run(document, { runOnly: rules.split(' '), resultTypes: ['violations'] });
              return found.violations.map((one) => one.id + ': ' + one.nodes.slice(0, 3)
                .map((node) => node.target.join(' ') + ' ' + node.failureSummary).join(' | '));
            }
            """,
            rules);
    return ((List<?>) requireNonNull(found)).stream().map(text -> page.url() + " " + text).toList();
  }

  @Test
  @Tag("release")
  void every_page_loads_in_spanish() {
    every_page_loads_in_the_other_languages_and_fits_a_phone("es-ES");
  }

  @ParameterizedTest
  @ValueSource(strings = "fr-FR")
  void every_page_loads_in_the_other_languages_and_fits_a_phone(String locale) {
    try (Visitor visitor =
        Visitor.of(relais.api(), locale, ColorScheme.LIGHT, 360, 740).signedIn()) {
      assertThat(PAGES.stream().flatMap(path -> visit(visitor, path, locale).stream())).isEmpty();
    }
  }

  @Test
  void a_viewer_can_open_the_other_tabs_of_menu_entries_whose_first_tab_is_for_operators() {
    api.post(
            "/api/v1/accounts",
            Api.json("{'username': 'vera', 'password': 'veras password', 'role': 'viewer'}"))
        .is(201);
    try (Visitor visitor = Visitor.of(relais).go("/topics").signIn("vera", "veras password")) {
      Page page = visitor.page();

      assertThat(page.locator("main table")).containsText("plant/#");
      assertThat(page.locator("#nav [aria-current]")).hasText("Topics");
      assertThat(page.locator("nav.tabs a"))
          .hasText(new String[] {"Subscriptions", "Topic metrics", "WebSocket client"});

      visitor.switchTo("/plugins");
      assertThat(page.locator("#nav [aria-current]")).hasText("Plugins");
      assertThat(page.locator("a[href='/configuration'], a[href='/rewrite'], a[href='/users']"))
          .hasCount(0);
    }
  }

  @Test
  void the_search_and_the_help_links_lead_into_the_manual_below_a_path_prefix() throws IOException {
    try (var proxy = new PrefixProxy(relais.api());
        Visitor visitor =
            Visitor.of(proxy.address(), "en-GB", ColorScheme.DARK, 360, 740)
                .go(PrefixProxy.PREFIX + "/configuration")
                .signIn("admin", Api.PASSWORD)) {
      Page page = visitor.page();
      String manual = visitor.base() + PrefixProxy.PREFIX + "/manual/";
      assertThat(page.locator(".key-section").first()).isVisible();
      assertThat(page.locator(".key")).hasCount(0);

      page.keyboard().press("Control+k");
      visitor.dialog().locator("input").fill("limits.payload-bytes");
      visitor.dialog().locator("[role=option]:has-text('Setting')").first().click();
      assertThat(page.locator(".key-name strong").first()).hasText("limits.payload-bytes");

      page.keyboard().press("Control+k");
      visitor.dialog().locator("input").fill("charts and rates");
      Page section =
          page.waitForPopup(
              () ->
                  visitor
                      .dialog()
                      .getByText("Charts and rates", new Locator.GetByTextOptions().setExact(true))
                      .click());
      assertThat(section).hasURL(manual + "dashboard.html#charts-and-rates");
      assertThat(section.locator("#charts-and-rates")).isInViewport();
      section.close();

      // Open the manual in the visitor's main page, because failed requests and violations of the
      // content security policy are not recorded for a popup.
      page.navigate(visitor.base() + page.locator(".page-help").getAttribute("href"));
      assertThat(page).hasURL(manual + "configuration.html");
      page.navigate(manual + "dashboard.html");
      assertThat(page.evaluate("[...document.images].every(image => image.naturalWidth > 0)"))
          .isEqualTo(true);
      assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(360);
      page.evaluate(Files.readString(AXE));
      page.getByLabel("Search the manual").fill("what is qos");
      assertThat(page.locator(".results a").first()).containsText("MQTT concepts");
      assertThat(axeViolations(page, "wcag2a wcag2aa wcag21a wcag21aa best-practice")).isEmpty();
      page.keyboard().press("Enter");
      assertThat(page).hasURL(manual + "concepts.html#qos");
      page.locator("main a[href$='tab=qos']").click();
      assertThat(page.locator("[role=tab][aria-selected=true]")).hasText("3. QoS 0, 1 and 2");
    }
  }

  /// @return the problems found on the page
  private static List<String> visit(Visitor visitor, String path, String locale) {
    List<String> problems = new ArrayList<>();
    visitor.switchTo(path);
    settle(visitor.page());
    Map<?, ?> seen =
        (Map<?, ?>)
            visitor
                .page()
                .evaluate(
                    """
                        () => ({
                          wide: document.documentElement.scrollWidth - innerWidth,
                          lang: document.documentElement.lang,
                          title: document.title,
                          h1: document.querySelectorAll('h1').length,
                          text: document.body.innerText,
                        })
                        """);
    String text = String.valueOf(requireNonNull(seen).get("text"));
    if (seen.get("wide") instanceof Integer wide && wide > 0) {
      problems.add(path + " is wider than the window by " + seen.get("wide"));
    }
    if (!locale.startsWith(String.valueOf(seen.get("lang")))) {
      problems.add(path + " is in " + seen.get("lang"));
    }
    if (!Integer.valueOf(1).equals(seen.get("h1"))) {
      problems.add(path + " has not one heading of level 1 but " + seen.get("h1"));
    }
    for (String suspiciousText :
        List.of("undefined", "NaN", "[object", "Infinity", "function", ".md)")) {
      if (text.contains(suspiciousText)) {
        problems.add(path + " says " + suspiciousText);
      }
    }
    if (text.contains("This page has crashed")) {
      problems.add(path + " broke: " + text);
    }
    return problems;
  }

  /// Waits until the page's initial requests have completed.
  static void settle(Page page) {
    page.waitForCondition(
        () -> page.locator("h1").count() == 1 && page.locator(".loading").count() == 0);
  }
}
