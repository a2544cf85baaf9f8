package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Mouse;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the features that make topics, charts and the audit log easy to read.
@ExtendWith(Chromium.class)
@Tag("browser")
class ReadingTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private final Api api = Api.ready(relais);

  @Test
  void a_topic_is_found_by_its_value_and_leads_to_its_publisher() {
    MqttSocket sensor = clients.open(ProtocolVersion.MQTT_5);
    sensor.connect("esp-7");
    try (Visitor visitor = Visitor.of(relais).signedIn().switchTo("/topics")) {
      Page page = visitor.page();
      assertThat(page.locator("main")).containsText("Listening");
      sensor.publish("home/hall/door10/state", "open", 0);
      sensor.publish("home/hall/door2/state", "closed", 0);
      Locator names = page.locator(".topic-name");
      assertThat(names).hasText(new String[] {"home/hall", "door2/state", "door10/state"});

      page.getByLabel("Search topics, values and clients").fill("OPEN");

      assertThat(names).hasText(new String[] {"home/hall", "door10/state"});
      assertThat(page.locator(".topic-value mark")).hasText("open");
      sensor.publish("home/hall/door2/state", "open", 0);
      assertThat(names).hasCount(3);
      Locator tree = page.locator(".topic-rows");
      tree.press("End");
      tree.press("ArrowLeft");
      assertThat(tree.locator(".is-active")).containsText("home/hall");
      names.last().click();
      assertThat(page.locator(".topics-panel a[href='/clients/esp-7']")).hasText("esp-7");
    }
  }

  @Test
  void the_charts_share_a_crosshair_keep_their_size_and_zoom_together() {
    clients.connected(ProtocolVersion.MQTT_5).publish("plant/boiler", "1", 0);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      Locator chart = page.locator(".chart").first();
      assertThat(chart).hasAttribute("aria-label", Pattern.compile("last \\d"));
      // Wait until everything above the charts has its final size.
      assertThat(page.locator(".page-title")).containsText("version");
      Locator last = page.locator(".chart").last();
      Object height = last.evaluate("chart => chart.offsetHeight");
      chart.locator(".u-over").hover();
      assertThat(page.locator(".chart-time")).hasCount(4);
      assertThat(last.evaluate("chart => chart.offsetHeight")).isEqualTo(height);
      BoundingBox plot = requireNonNull(chart.locator(".u-over").boundingBox());

      page.mouse().down();
      page.mouse()
          .move(
              plot.x + plot.width - 2,
              plot.y + plot.height / 2,
              new Mouse.MoveOptions().setSteps(4));
      page.waitForResponse(
          response -> response.url().matches(".*/metrics/history.*&to=.*") && response.ok(),
          () -> page.mouse().up());

      assertThat(page).hasURL(Pattern.compile("zoom=\\d+-\\d+"));
      visitor.button("Reset zoom").click();
      assertThat(page.locator(".zoom-hint")).isVisible();
      page.goBack();
      assertThat(visitor.button("Reset zoom")).isVisible();
    }
  }

  @Test
  void the_audit_log_describes_actions_in_words_and_a_truncated_name_gets_a_tooltip() {
    String name = "a-client-with-a-name-that-is-much-too-long-for-its-column";
    api.post("/api/v1/bans", Api.json("{'kind': 'client', 'value': '" + name + "'}")).is(201);
    try (Visitor visitor = Visitor.of(relais).signedIn().switchTo("/audit")) {
      Locator cell = visitor.page().locator("td:has-text('" + name + "')");

      cell.hover();

      assertThat(cell).hasAttribute("title", name);
      visitor.button("Added a ban").click();
      assertThat(visitor.dialog()).containsText("POST /bans");
    }
  }
}
