package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the way of a student whose sensor publishes a number and announces nothing.
@ExtendWith(Chromium.class)
@Tag("browser")
class OwnSensorTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();

  private final Api api = Api.ready(relais);
  private final MqttSocket sensor = relais.clients().connected(MQTT_5);
  private int clicks;

  private void click(Locator target) {
    clicks++;
    target.click();
  }

  private void type(Locator field, String text) {
    clicks++;
    field.fill(text);
  }

  private static Locator input(Page page, String label) {
    return page.getByLabel(label, new Page.GetByLabelOptions().setExact(true));
  }

  private static Locator link(Page page, String name) {
    return page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName(name).setExact(true))
        .first();
  }

  @Test
  void a_first_message_leads_to_a_board_with_a_chart_an_alarm_and_a_switch_in_sixteen_clicks() {
    MqttSocket relay = relais.clients().connected(MQTT_5);
    relay.subscribe("home/kitchen/fan/set", 0);
    sensor.publish("home/kitchen/temperature", "21.5", 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      click(link(page, "Devices"));
      click(visitor.button("Add device"));
      click(visitor.dialog().getByText("home/kitchen/temperature"));
      assertThat(input(page, "Unit")).hasValue("°C");
      click(visitor.button("Add control"));
      type(input(page, "Command topic"), "home/kitchen/fan/set");
      type(input(page, "State topic (optional)"), "home/kitchen/fan");
      click(input(page, "Show it on the board Home"));
      click(visitor.button("Save"));
      assertThat(page.locator(".device-chart bdi[data-unit='°C']")).isVisible();
      relay.publish("home/kitchen/fan", "OFF", 0);
      click(page.locator(".device-value:has-text('Temperature')").getByLabel("Add alarm"));
      click(visitor.button("Save"));
      assertThat(page.getByText("The alarm has been saved")).isVisible();
      click(link(page, "Boards"));
      click(link(page, "Home"));
      click(page.getByRole(AriaRole.SWITCH));
      click(visitor.dialog().locator("button[type=submit]"));

      assertThat(MqttSocket.text(relay.receive())).isEqualTo("ON");
      relay.publish("home/kitchen/fan", "ON", 0);
      assertThat(page.getByRole(AriaRole.SWITCH)).isChecked();
      assertThat(page.locator(".home-card").first()).containsText("21.5");
      assertThat(page.locator(".chart-key")).containsText("21.5 °C");
      assertThat(api.get("/api/v1/rules").body()).contains("Kitchen too warm");
      assertThat(clicks).isLessThanOrEqualTo(16);
    }
  }

  @Test
  void a_device_is_edited_to_send_a_number_and_is_then_removed() {
    MqttSocket fan = relais.clients().connected(MQTT_5);
    fan.subscribe("shed/set", 0);
    api.put(
            "/api/v1/discovery/custom/shed",
            json(
                "{'name': 'Shed', 'entities': [{'id': 'fan', 'kind': 'button', 'name': 'Fan', 'commandTopic': 'shed/set'}]}"))
        .is(200);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.switchTo("/devices/named/custom:shed").page();
      visitor.button("Edit").click();
      input(page, "Type").selectOption("number");
      input(page, "Maximum").fill("3");
      visitor.button("Save").click();

      // The old button has the same label until the page has loaded the changed device.
      input(page, "Shed · Fan").and(page.locator("input")).fill("2.5");
      visitor.button("Set").click();
      visitor.dialog().locator("button[type=submit]").click();
      assertThat(MqttSocket.text(fan.receive())).isEqualTo("2.5");

      // The page can poll the device once more between its removal and the change of the page.
      visitor.expecting(fault -> fault.contains("status of 404")).button("Remove").click();
      assertThat(visitor.dialog()).containsText("deletes its definition");
      visitor.dialog().locator("button[type=submit]").click();
      assertThat(page.getByText("No devices discovered yet")).isVisible();
    }
  }

  @Test
  void a_recorded_value_gets_an_alarm_from_its_chart_its_topic_and_the_alarms_page() {
    api.put("/api/v1/rules/plant", json("{'filter': 'plant/{machine}'}")).is(204);
    sensor.publishRetained("plant/press", json("{'bar': 4}"), 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      for (String path :
          new String[] {
            "/history?measurement=plant&field=bar&tag=machine:press",
            "/topics?topic=plant/press",
            "/alarms?tab=set"
          }) {
        visitor.switchTo(path).button("Add alarm").click();
        if (path.startsWith("/alarms")) {
          visitor.button("bar").click();
        }
        assertThat(input(page, "Upper limit")).hasValue("5");
        visitor.dialog().locator("input[required]").last().fill("from " + path.substring(1, 7));
        visitor.button("Save").click();
        assertThat(visitor.dialog()).hasCount(0);
      }

      visitor.selectLanguage("fr").page().locator(".home-card button").first().click();
      visitor.dialog().locator("input").first().fill("30,5");
      visitor.dialog().locator("button[type=submit]").click();
      assertThat(visitor.dialog()).hasCount(0);
      page.keyboard().press("Control+k");
      page.getByRole(AriaRole.COMBOBOX).last().fill("plan");
      page.getByText("Règle de données plant").click();

      assertThat(page).hasURL(visitor.base() + "/rules/plant");
      assertThat(api.get("/api/v1/rules").body())
          .contains("from histor", "from topics", "from alarms", "machine:press", "30.5");
    }
  }

  @Test
  void the_panel_of_one_of_a_devices_topics_offers_an_alarm() {
    String value =
        "{'id': '%s', 'kind': 'value', 'name': '%1$s', 'topic': 'cellar/%1$s', 'unit': 'W'}";
    api.put(
            "/api/v1/discovery/custom/cellar",
            json(
                "{'name': 'Cellar', 'entities': [%s, %s]}"
                    .formatted(value.formatted("pump"), value.formatted("fan"))))
        .is(200);
    api.post("/api/v1/discovery/devices/custom:cellar/history", "").is(200);
    sensor.publish("cellar/pump", "400", 1).publish("cellar/fan", "40", 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/topics?topic=cellar/pump").button("Add alarm").click();

      assertThat(input(visitor.page(), "Upper limit")).hasValue("500");
    }
  }

  @Test
  void an_alarm_on_a_boolean_fires_when_it_turns_true() {
    api.put("/api/v1/rules/plant", json("{'filter': 'plant/{machine}'}")).is(204);
    sensor.publish("plant/press", json("{'leak': false}"), 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/topics?topic=plant/press").button("Add alarm").click();
      visitor.button("Save").click();
      assertThat(visitor.dialog()).hasCount(0);

      soon(
          () -> {
            sensor.publish("plant/press", json("{'leak': true}"), 1);
            assertThat(api.get("/api/v1/alarms").body()).contains("plant press leak on");
          });
    }
  }

  @Test
  void a_counter_that_is_at_zero_can_get_a_limit() {
    api.put("/api/v1/rules/plant", json("{'filter': 'plant/{machine}'}")).is(204);
    sensor.publish("plant/press", json("{'errors': 0}"), 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/topics?topic=plant/press").button("Add alarm").click();
      input(visitor.page(), "This value is a number, not on or off").check();
      input(visitor.page(), "Upper limit").fill("12");
      visitor.button("Save").click();

      assertThat(visitor.dialog()).hasCount(0);
      assertThat(api.get("/api/v1/rules").body()).contains(json("'above':12"), "errors too high");
    }
  }

  @Test
  void an_alarm_dialog_stays_open_when_the_first_message_reaches_the_topics_page() {
    api.put("/api/v1/rules/plant", json("{'filter': 'plant/{machine}'}")).is(204);
    sensor.publish("plant/press", json("{'bar': 4}"), 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/topics?topic=plant/press").button("Add alarm").click();
      input(visitor.page(), "Upper limit").fill("7");

      soon(
          () -> {
            sensor.publish("plant/press", json("{'bar': 4}"), 1);
            assertThat(visitor.page().locator(".topics-split").count()).isOne();
          });

      assertThat(input(visitor.page(), "Upper limit")).hasValue("7");
    }
  }
}
