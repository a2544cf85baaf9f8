package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.FrameLocator;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.home.StandIns;
import io.relais.systemtests.home.Zigbee;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the typical workflows of a home automation hobbyist.
@ExtendWith(Chromium.class)
@Tag("browser")
class HomePagesTest {
  @RegisterExtension
  private final EmbeddedRelais relais =
      EmbeddedRelais.start("admin.trusted-proxies=127.0.0.1", "admin.frame-ancestors=self");

  private final Api api = Api.ready(relais);

  private Visitor phone() {
    return Visitor.of(relais.api(), "en-GB", ColorScheme.DARK, 390, 740);
  }

  private static Locator input(Page page, String label) {
    return page.getByLabel(label, new Page.GetByLabelOptions().setExact(true));
  }

  @Test
  void the_freezer_appears_by_name_and_its_alarm_reaches_the_phone() throws IOException {
    try (var services = new StandIns();
        Visitor visitor = phone().signedIn()) {
      Page page = visitor.page();
      MqttSocket gateway = Zigbee.start(relais);
      assertThat(page.locator(".home-card").first()).containsText("-18 °C");
      page.getByText("Freezer").click();
      visitor.button("Add alarm").first().click();
      assertThat(input(page, "Upper limit")).hasValue("-12");
      input(page, "Duration").fill("1s");
      visitor.button("Add channel").click();
      input(page, "Server").fill(services.url());
      visitor.button("Test").click();
      assertThat(page.getByText("Test notification sent")).isVisible();
      visitor.button("Save channel").click();
      assertThat(input(page, "Phone")).isChecked();
      visitor.button("Save").click();
      assertThat(page.getByText("The alarm has been saved")).isVisible();

      gateway.publish("zigbee2mqtt/Freezer", json("{'temperature': -4}"), 1);

      soon(
          () ->
              assertThat(services.messages).endsWith("ntfy Freezer too warm: -4 °C for 1 second"));
      Locator alarm =
          visitor
              .switchTo("/")
              .page()
              .locator(".home-health .home-line:has-text('Freezer too warm: -4 °C')");
      alarm.getByText("Acknowledge").click();
      assertThat(alarm).containsText("Acknowledged by admin");
      alarm.getByText("Mute for…").click();
      alarm.locator(".menu-item").first().click();
      assertThat(alarm).containsText("Muted until");
      alarm.getByText("Chart").click();
      assertThat(page.locator(".chart-key")).containsText("°C");

      gateway.publish("zigbee2mqtt/Freezer", json("{'temperature': -20}"), 1);
      soon(() -> assertThat(api.get("/api/v1/alarms").body()).doesNotContain("Freezer"));
      Locator past =
          visitor.switchTo("/alarms?tab=history").page().locator("tr:has-text('Freezer too warm')");
      assertThat(past).containsText("Muted until");
      assertThat(past.locator("time")).isVisible();
    }
  }

  @Test
  void a_board_is_the_start_page_and_its_link_opens_nothing_else() throws IOException {
    Zigbee.start(relais);
    try (Visitor visitor = Visitor.of(relais).signedIn();
        Visitor tablet = phone().expecting(fault -> fault.contains("401"))) {
      Page page = visitor.page();
      for (String device : List.of("Front door", "Freezer")) {
        visitor.switchTo("/devices").page().getByText(device).click();
        visitor.button("Add to board").first().click();
        input(page, "Show as").selectOption(device.equals("Freezer") ? "chart" : "value");
        visitor.button("Save").click();
        assertThat(visitor.dialog()).hasCount(0);
      }
      visitor.switchTo("/boards/Home").button("Edit").click();
      input(page, "Start page").click();
      visitor.button("Create read-only link").click();
      String link = page.locator(".command code").innerText();

      Locator wall = tablet.go(link).page().locator("main");

      assertThat(wall.locator(".home-state")).containsText("Open");
      assertThat(wall.locator(".home-current")).containsText("-18");
      relais.closing(api.as(link.substring(link.indexOf('#') + 1))).get("/api/v1/boards").is(401);
      assertThat(visitor.go("/").heading("Home")).isVisible();
      visitor.button("Edit").click();
      visitor.button("Revoke link").click();
      visitor.dialog().getByText("Revoke link").last().click();
      assertThat(wall).containsText("has been revoked");
      assertThat(wall).not().containsText("Open");

      Locator bins = visitor.button("Remove tile");
      assertThat(bins).hasCount(2);
      // the second click of a double click, which lands on the next tile
      bins.first().dispatchEvent("click", Map.of("detail", 2));
      bins.last().click();
      assertThat(bins).hasCount(1);
      assertThat(page.locator("main")).containsText("Front door");
    }
  }

  @Test
  void the_dashboard_works_in_a_frame_below_a_prefix_and_copies_without_a_clipboard()
      throws IOException {
    api.put("/api/v1/boards/Home", json("{'tiles': []}")).is(204);
    try (var proxy = new PrefixProxy(relais.api());
        Visitor visitor = Visitor.of(proxy.address(), "en-GB", ColorScheme.LIGHT, 1_440, 900)) {
      FrameLocator frame = visitor.go("/panel").page().frameLocator("iframe");
      frame.getByLabel("User name").fill("admin");
      frame.getByLabel("Password").fill(Api.PASSWORD);
      frame.locator("button[type=submit]").click();
      frame.getByLabel("Edit").click();
      frame.getByText("Create read-only link").click();

      frame.getByLabel("Copy").click();
      visitor.page().locator("input").press("Control+v");

      assertThat(visitor.page().locator("input").inputValue())
          .startsWith(visitor.base() + PrefixProxy.PREFIX + "/wall#");
      frame.getByText("Overview").click();
      assertThat(frame.locator(".stats")).containsText("Messages in");
    }
  }

  @Test
  void a_phone_shows_values_first_and_a_message_with_its_own_time_and_properties() {
    relais
        .clients()
        .connected(MQTT_5)
        .publish(
            "probe",
            json("{'battery': 87, 'linkquality': 120, 'temperature': 21.5}"),
            1,
            true,
            Properties.builder()
                .add(Property.CONTENT_TYPE, "application/json")
                .addUser("room", "<b>hall")
                .build());
    Instant stored =
        Instant.parse(api.get("/api/v1/retained").content().findValue("storedAt").asString());
    try (Visitor visitor = phone().signedIn()) {
      Locator row = visitor.switchTo("/topics").page().locator(".topic-rows").getByText("probe");
      assertThat(requireNonNull(row.boundingBox()).y).isLessThan(400);

      row.click();

      Locator panel = visitor.page().locator(".topics-panel");
      assertThat(panel.locator("dd"))
          .containsText(new String[] {"application/json", "room: <b>hall"});
      assertThat(Instant.parse(panel.locator("dd time").first().getAttribute("datetime")))
          .isEqualTo(stored);
      assertThat(panel.locator(".chart-key bdi")).hasText("temperature");
      assertThat(api.get("/app.webmanifest").is(200).content().findValuesAsString("src"))
          .isNotEmpty()
          .allSatisfy(icon -> api.get("/" + icon).is(200));
    }
  }

  @Test
  void focus_is_restored_and_the_page_of_a_client_whose_id_is_two_dots_opens() {
    relais.clients().open(MQTT_5).connect("..");
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.switchTo("/clients").page();
      Locator link = page.locator("main td a").first();
      link.press("Control+k");
      visitor.dialog().locator("input").press("Escape");
      assertThat(link).isFocused();

      link.press("Enter");
      page.reload();

      assertThat(visitor.heading("..")).isVisible();
      assertThat(page.locator("main")).containsText("127.0.0.1");
      page.keyboard().press("Control+k");
      visitor.dialog().locator("input").press("Enter");
      assertThat(page.locator("#content")).isFocused();
    }
  }
}
