package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.systemtests.home.Zigbee;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the steps from a newly installed node to a board, which is a dashboard page with tiles for
/// devices. The board must be able to switch devices, and must show problems first.
@ExtendWith(Chromium.class)
@Tag("browser")
class HomeBoardTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  private static void save(Visitor visitor) {
    visitor.button("Save").click();
    assertThat(visitor.dialog()).hasCount(0);
  }

  private static Locator named(Page page, AriaRole role, String name) {
    return page.getByRole(role, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  @Test
  void rooms_a_switch_history_and_a_prominent_alarm_are_set_up_in_twenty_clicks()
      throws IOException {
    MqttSocket gateway = Zigbee.start(relais);
    MqttSocket lamp =
        relais
            .clients()
            .connected(MQTT_5)
            .timeout(ProcessCluster.TIMEOUT)
            .subscribe("zigbee2mqtt/Hall lamp/set", 0);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      page.evaluate("window.clicks = 0; addEventListener('pointerdown', () => clicks++)");
      named(page, AriaRole.LINK, "Devices").click();
      assertThat(page.locator(".home-device")).hasCount(5);
      visitor.button("Record all devices").click();
      save(visitor);
      visitor.button("Names and rooms").click();
      Map.of("Freezer", "Cellar", "Hall lamp", "Hall", "Front door", "Hall")
          .forEach(
              (device, room) -> {
                named(page, AriaRole.GROUP, device).getByLabel("Room").click();
                page.keyboard().insertText(room);
              });
      save(visitor);
      named(page, AriaRole.LINK, "Freezer").click();
      visitor.button("Add alarm").first().click();
      save(visitor);
      named(page, AriaRole.LINK, "Devices").first().click();
      visitor.button("Create board").click();
      save(visitor);
      Locator power = named(page, AriaRole.SWITCH, "Hall lamp");
      power.click();
      assertThat(visitor.dialog()).containsText("zigbee2mqtt/Hall lamp/set");
      visitor.button("Confirm and send").click();

      assertThat(lamp.expectPublish().payload()).asString(UTF_8).isEqualTo("{\"state\":\"ON\"}");
      assertThat(page.getByText("Waiting for the device")).isVisible();
      assertThat(power).not().isChecked();
      gateway.publish("zigbee2mqtt/Hall lamp", json("{'state': 'ON'}"), 1);
      assertThat(power).isChecked();
      assertThat(page.locator(".home-room")).hasText(new String[] {"Hall", "Cellar", "No room"});
      assertThat((Integer) page.evaluate("clicks")).isLessThanOrEqualTo(20);
      assertThat(api.get("/api/v1/rules").get("items")).hasSize(5);
      assertThat(api.get("/api/v1/audit?limit=1").body()).contains("Hall lamp/set");

      named(page, AriaRole.SLIDER, "Hall lamp · Brightness").fill("50");
      visitor.button("Confirm and send").click();
      assertThat(lamp.expectPublish().payload())
          .asString(UTF_8)
          .isEqualTo("{\"state\":\"ON\",\"brightness\":127}");
      checkTilesCanBeMoved(visitor);
      checkProblemsAreShownFirst(visitor, gateway);
    }
  }

  private static void checkTilesCanBeMoved(Visitor visitor) {
    Page page = visitor.page();
    Locator hall = page.locator("section:has(> h2:text-is('Hall')) h3");
    Locator cellar = page.locator("section:has(> h2:text-is('Cellar')) h3");
    visitor.button("Edit").click();
    page.locator(".home-grip").first().press("ArrowRight");
    assertThat(hall).hasText(new String[] {"Hall lamp", "Front door"});
    assertThat(page.locator(".home-grip").nth(1)).isFocused();
    page.locator("li:has-text('Front door') .home-grip").dragTo(cellar.first());
    assertThat(cellar.first()).hasText("Front door");

    visitor.button("Add tile").click();
    named(page, AriaRole.GROUP, "Freezer · Cellar").getByText("Battery").click();
    save(visitor);
    assertThat(page.locator("li:has(h3:text-is('Freezer'))")).containsText("87 %");

    visitor.switchTo("/devices").button("Names and rooms").click();
    named(page, AriaRole.GROUP, "Front door").getByLabel("Name").fill("Gate");
    save(visitor);
    visitor.switchTo("/boards/Home").button("Edit").click();
    assertThat(cellar.first()).hasText("Gate");
  }

  private void checkProblemsAreShownFirst(Visitor visitor, MqttSocket gateway) throws IOException {
    Page page = visitor.page();
    visitor.button("Create read-only link").click();
    assertThat(named(page, AriaRole.IMG, "QR code of the link")).isVisible();
    String link = page.locator(".command code").innerText();
    visitor.switchTo("/alarms?tab=set").page().locator(".home-card").getByText("Edit").click();
    named(page, AriaRole.TEXTBOX, "Duration").fill("0s");
    save(visitor);

    gateway.publish("zigbee2mqtt/Freezer", json("{'temperature': -4, 'battery': 7}"), 1);
    gateway.publish("zigbee2mqtt/Radiator/availability", json("{'state': 'offline'}"), 1);

    soon(() -> assertThat(api.get("/api/v1/boards/Home").body()).contains("Freezer too warm"));
    for (String path : List.of("/", "/devices/named/" + Zigbee.FREEZER, "/boards/Home")) {
      Locator first = visitor.switchTo(path).page().locator(".home-card, .device-value").first();
      assertThat(first.and(page.locator(".is-alarm, .has-alarm"))).containsText("Freezer too warm");
      assertThat(EveryPageTest.violations(page)).isEmpty();
    }
    visitor.go(link);
    assertThat(page.locator(".home-card").first()).containsText("Freezer too warm");
    assertThat(page.locator(".home-card").first()).containsText("Low battery");
    assertThat(page.locator(".home-card").nth(1)).containsText("Offline");
    assertThat(page.locator("button, input")).hasCount(0);
    assertThat(relais.closing(api.as(link.split("#", 2)[1])).get("/api/v1/wall").body())
        .doesNotContain("/set");
  }

  @Test
  void a_renamed_device_is_searchable_and_stays_when_foreign_devices_are_ignored_or_removed() {
    MqttSocket radio = relais.clients().connected(MQTT_5);
    for (String name : List.of("HHCC-1", "HHCC-2", "Toyota-1", "Toyota-2", "Clock")) {
      radio.publishRetained(
          "homeassistant/sensor/" + name + "/config",
          json("{'stat_t': 'a', 'name': '" + name + "'}"),
          1);
    }
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.switchTo("/devices").page();
      assertThat(page.locator(".home-device")).hasCount(5);
      visitor.button("Names and rooms").click();
      named(page, AriaRole.GROUP, "HHCC-1").getByLabel("Name").fill("<b>Basil");
      named(page, AriaRole.GROUP, "Clock").getByLabel("Hide").check();
      save(visitor);

      Locator pattern = visitor.switchTo("/devices?tab=tidy").page().getByLabel("Pattern");
      pattern.fill("hhcc*");
      visitor.button("Ignore").click();
      assertThat(visitor.button("Stop ignoring")).isVisible();
      pattern.fill("Toyota-*");
      visitor.button("Remove all").click();
      assertThat(visitor.dialog()).containsText("Devices to remove (2): Toyota-");
      visitor.button("Remove").click();

      assertThat(page.getByText("Removed devices: 2")).isVisible();
      assertThat(visitor.switchTo("/devices").page().locator(".home-device a"))
          .hasText(new String[] {"<b>Basil"});
      page.keyboard().press("Control+k");
      visitor.dialog().locator("input").fill("basil");
      named(page, AriaRole.OPTION, "<b>Basil").click();
      assertThat(visitor.heading("<b>Basil")).isVisible();
    }
  }
}
