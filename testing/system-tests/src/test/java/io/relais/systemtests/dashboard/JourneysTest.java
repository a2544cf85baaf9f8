package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.util.Objects.requireNonNull;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.relais.protocol.Packet;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests common dashboard tasks from the first click to the result.
@ExtendWith(Chromium.class)
@Tag("browser")
class JourneysTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private final Api api = Api.ready(relais);

  @Test
  void a_client_is_found_through_the_search_and_disconnected() {
    MqttSocket rogue = clients.open(ProtocolVersion.MQTT_5);
    rogue.connect("pump-13");
    for (int i = 0; i < 3; i++) {
      clients.open(ProtocolVersion.MQTT_5).connect("boiler-" + i);
    }
    // Expect a 404, because the client's detail page fetches the client once more after the client
    // is gone.
    try (Visitor visitor =
        Visitor.of(relais).expecting(fault -> fault.contains("status of 404")).signedIn()) {
      Page page = visitor.page();
      page.keyboard().press("/");
      visitor.dialog().getByRole(AriaRole.COMBOBOX).fill("PUMP");
      assertThat(visitor.dialog().getByText("Client pump-13")).isVisible();
      visitor.dialog().getByText("Client pump-13").click();
      assertThat(page).hasURL(Pattern.compile("/clients/pump-13$"));
      assertThat(page.locator("main")).containsText("connected");

      visitor.button("Disconnect").click();
      assertThat(visitor.dialog()).containsText("pump-13");
      visitor.dialog().getByRole(AriaRole.BUTTON, named("Disconnect")).click();

      rogue.expectRefused(ReasonCode.ADMINISTRATIVE_ACTION);
      assertThat(visitor.dialog()).hasCount(0);
      visitor.switchTo("/clients");
      Locator table = page.getByRole(AriaRole.TABLE);
      assertThat(table).containsText("boiler-2");
      assertThat(table.locator("tr:has-text('pump-13')"))
          .containsText("Disconnected by an operator");

      table.getByText("pump-13").click();
      assertThat(page.locator("main .facts")).containsText("Disconnected by an operator");
      visitor.button("Clear activity").click();
      visitor.dialog().getByRole(AriaRole.BUTTON, named("Clear activity")).click();
      assertThat(table).containsText("boiler-2");
      assertThat(table).not().containsText("pump-13");
    }
  }

  @Test
  void the_chart_of_a_selected_topic_updates_live() {
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      visitor.switchTo("/topics");
      assertThat(page.locator("main")).containsText("Listening");
      MqttSocket boiler = clients.connected(ProtocolVersion.MQTT_5);

      boiler.publish("plant/boiler/state", "{\"temperature\": 21.5, \"running\": true}", 0);

      Locator rows = page.getByRole(AriaRole.TREEGRID).or(page.getByRole(AriaRole.TREE));
      rows.getByText("state", exact()).click();
      Assertions.assertThat(requireNonNull(rows.boundingBox()).y).isLessThan(250);
      assertThat(page.locator(".topics-panel")).containsText("21.5");
      boiler.publish("plant/boiler/state", "{\"temperature\": 42.25, \"running\": false}", 0);
      assertThat(page.locator(".topics-panel .chart"))
          .hasAttribute(
              "aria-label", Pattern.compile("temperature: last 42.25, between 21.5 and 42.25"));
      boiler.publish("plant/boiler/state", "{\"temperature\": 17, \"running\": false}", 0);
      assertThat(page.locator(".topics-panel .chart"))
          .hasAttribute("aria-label", Pattern.compile("temperature: last 17, between 17 and "));
    }
  }

  @Test
  void a_rule_is_tried_before_it_is_saved_and_changes_what_explain_says() {
    MqttSocket panel = clients.open(ProtocolVersion.MQTT_5);
    panel.connect("panel-1");
    panel.subscribe("plant/#", 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      visitor.switchTo("/explain?topic=plant%2Fboiler");
      assertThat(page.locator("main")).containsText("The message would be delivered.");

      visitor.switchTo("/authorization");
      visitor.button("Add rule").click();
      visitor.dialog().getByLabel("Effect").selectOption("deny");
      visitor.dialog().getByLabel("Action").selectOption("all");
      visitor.dialog().getByLabel("Topic filter").fill("plant/#");
      visitor.dialog().locator("button[type=submit]").click();

      assertThat(page.locator("main")).containsText("1 would be denied");
      assertThat(page.getByRole(AriaRole.TABLE)).containsText("panel-1");
      api.post("/api/v1/explain/publish", Api.json("{'topic': 'plant/boiler'}")).is(200);
      assertThat(page.locator(".draft-bar")).isVisible();
      visitor.button("Save…").click();
      visitor.dialog().getByRole(AriaRole.BUTTON, named("Save rules")).click();
      assertThat(page.locator(".draft-bar")).hasCount(0);
      assertThat(visitor.dialog()).hasCount(0);
      visitor.switchTo("/explain?topic=plant%2Fboiler");
      assertThat(page.locator("main")).containsText("The message would be refused.");
      assertThat(page.locator("main")).containsText("rule 1 of 1 decides");
    }
  }

  @Test
  void a_connect_rule_takes_client_ids_and_shows_which_clients_it_would_disconnect() {
    clients.open(ProtocolVersion.MQTT_5).connect("panel-1");
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      visitor.switchTo("/authorization");
      visitor.button("Add rule").click();
      visitor.dialog().getByLabel("Action").selectOption("connect");
      assertThat(visitor.dialog().getByLabel("Topic filter")).hasCount(0);
      visitor.dialog().getByLabel("Client ID").fill("%u");
      visitor.dialog().locator("button[type=submit]").click();

      assertThat(page.locator("main")).containsText("connecting");
      assertThat(page.locator("main")).containsText("1 would be denied");
      assertThat(page.getByRole(AriaRole.TABLE)).containsText("panel-1");
    }
  }

  @Test
  void a_stopped_trace_is_kept_and_retained_messages_are_removed_after_confirmation() {
    MqttSocket boiler = clients.open(ProtocolVersion.MQTT_5);
    boiler.connect("boiler");
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      visitor.switchTo("/traces?clientId=boiler");
      visitor.dialog().getByLabel("Name").fill("monday");
      visitor.dialog().locator("button[type=submit]").click();
      assertThat(visitor.dialog()).hasCount(0);
      assertThat(page.getByRole(AriaRole.TABLE)).containsText("running");
      boiler.publishRetained("plant/1", "x", 1);
      boiler.publishRetained("plant/2", "x", 1);
      boiler.publishRetained("office/1", "x", 1);

      visitor.switchTo("/retained?filter=plant%2F%23");
      visitor.button("Remove all…").click();
      assertThat(visitor.dialog()).containsText("2 retained messages that match plant/#");
      visitor.dialog().getByRole(AriaRole.BUTTON, named("Remove")).click();

      assertThat(page.locator("main")).containsText("No retained messages");
      visitor.switchTo("/retained");
      assertThat(page.getByRole(AriaRole.TABLE)).containsText("office/1");
      visitor.switchTo("/traces");
      visitor.button("Stop monday").click();
      assertThat(page.getByRole(AriaRole.TABLE)).containsText("stopped");
      page.locator("main table").getByText("monday", exact()).click();
      assertThat(page.locator("main")).containsText("PUBLISH");
    }
  }

  @Test
  void a_message_is_published_and_received_in_the_page() {
    MqttSocket other = clients.connected(ProtocolVersion.MQTT_5);
    other.subscribe("plant/#", 0);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      visitor.switchTo("/websocket");
      visitor.button("Connect").click();
      assertThat(page.locator(".ws-title")).containsText("Connected");

      page.getByLabel("Topic filter").fill("plant/#");
      visitor.button("Subscribe").click();
      assertThat(page.locator(".ws-subscription")).containsText("granted");
      page.getByLabel("Topic", new Page.GetByLabelOptions().setExact(true)).fill("plant/boiler");
      page.getByLabel("Payload", new Page.GetByLabelOptions().setExact(true)).fill("{\"v\": 21.5}");
      visitor.button("Publish").click();

      Packet.Publish received = other.expect(Packet.Publish.class);
      org.assertj.core.api.Assertions.assertThat(MqttSocket.text(received))
          .isEqualTo("{\"v\": 21.5}");
      assertThat(page.locator(".ws-topic").first()).containsText("plant/boiler");
      org.assertj.core.api.Assertions.assertThat(
              requireNonNull(page.locator(".ws-payload").first().boundingBox()).width)
          .isGreaterThan(400);
      visitor.switchTo("/");
      visitor.switchTo("/websocket"); // visiting another page must not lose any state
      assertThat(page.locator(".ws-title")).containsText("Connected");
      assertThat(page.locator(".ws-topic").first()).containsText("plant/boiler");

      page.locator("#ws-every").fill("50");
      visitor.button("Repeat").click();
      page.getByLabel("Topic", new Page.GetByLabelOptions().setExact(true)).fill("plant/half");
      for (int i = 0; i < 20; i++) {
        org.assertj.core.api.Assertions.assertThat(other.expect(Packet.Publish.class).topic())
            .hasToString("plant/boiler");
      }
    }
  }

  private static Locator.GetByRoleOptions named(String name) {
    return new Locator.GetByRoleOptions().setName(name).setExact(true);
  }

  private static Locator.GetByTextOptions exact() {
    return new Locator.GetByTextOptions().setExact(true);
  }
}
