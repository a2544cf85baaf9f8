package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.systemtests.api.Api.json;

import com.microsoft.playwright.Locator;
import io.relais.protocol.Packet;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests navigating from a figure on the overview page to the device that caused it.
@ExtendWith(Chromium.class)
@Tag("browser")
class ClientsPageTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private final Api api = Api.ready(relais);

  @Test
  void refusals_and_duplicate_ids_lead_to_their_devices() {
    api.put(
            "/api/v1/authorization/rules",
            json(
                "[{'effect': 'deny', 'action': 'publish', 'filter': 'secret/#'},"
                    + " {'effect': 'allow', 'action': 'all', 'filter': '#'}]"))
        .is(204);
    MqttSocket spy = connect("spy").publish("secret/a", "x", 1).publish("heat", "21.5 C", 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator main = visitor.page().locator("main");
      Locator count = main.locator(".stat:has-text('Refused messages') .stat-value");

      assertThat(count).hasText("1");
      count.click();
      main.getByText("spy").click();
      assertThat(main).containsText("deny publish 'secret/#'");
      assertThat(main).containsText("21.5 C");

      main.getByText("Timeline").click();
      assertThat(main.locator(".badge-bad")).hasCount(1);
      spy.publish("secret/b", "x", 1).publish("secret/c", "x", 1);
      assertThat(main.locator(".badge-bad")).hasCount(3);

      for (int i = 0; i < 5; i++) {
        connect("twin");
      }
      visitor.switchTo("/clients?only=duplicate");
      main.getByText("twin").click();
      assertThat(main).containsText("Two devices are probably using this client ID");

      visitor.switchTo("/");
      assertThat(main.locator(".stat:has-text('Messages in') .stat-value"))
          .hasText(Pattern.compile("^[1-9][\\d.]* /min$"));
    }
  }

  @Test
  void the_page_of_a_client_explains_its_owner_and_releases_the_session() {
    api.post("/api/v1/users", json("{'username': 'ann', 'password': 'long enough'}")).is(201);
    for (String id : new String[] {"pump", "valve"}) {
      MqttSocket device = clients.open(MQTT_3_1_1);
      device.connect(id, options -> options.persistent().username("ann").password("long enough"));
      device.disconnect();
    }
    clients.open(MQTT_3_1_1).sendConnect("pump", options -> options).expect(Packet.Connack.class);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator main = visitor.switchTo("/clients/pump").page().locator("main");
      Locator submit = visitor.page().locator("dialog button[type=submit]");
      assertThat(main).containsText("This session belongs to the user ann");

      main.getByText("Release session").click();
      submit.click();
      assertThat(main).containsText("none until a user logs in");

      visitor.switchTo("/clients/valve");
      main.getByText("Release all of this owner").click();
      submit.click();
      assertThat(main).containsText("none until a user logs in");
    }
  }

  @Test
  void the_client_list_shows_refused_clients_and_sessions_across_all_its_pages() {
    api.post("/api/v1/bans", json("{'kind': 'client', 'value': 'burglar'}")).is(201);
    MqttSocket burglar = clients.open(MQTT_3_1_1);
    burglar.sendConnect("burglar", options -> options);
    burglar.expect(Packet.Connack.class);
    for (int i = 100; i <= 200; i++) {
      connect("lamp-" + i);
    }
    // Expect a 404, because a refused client has no session that the page could load.
    try (Visitor visitor =
        Visitor.of(relais).expecting(fault -> fault.contains("status of 404")).signedIn()) {
      Locator main = visitor.switchTo("/devices").page().locator("main");

      main.locator("a[href='/clients']").click();
      assertThat(main.locator("tr:has-text('burglar')")).containsText("Banned");
      main.getByText("lamp-198").scrollIntoViewIfNeeded();
      assertThat(main.locator("tbody input[type=checkbox]")).hasCount(101);

      visitor.switchTo("/clients/burglar");
      assertThat(main.locator(".card:has(h2:text-is('Login refused'))")).containsText("Banned");
      visitor.page().goBack();
      assertThat(visitor.heading("Clients")).isVisible();
    }
  }

  @Test
  void a_stuck_message_and_the_api_keys_created_by_another_key_are_shown() {
    MqttSocket device = connect("esp").subscribe("#", 1);
    MqttSocket publisher = connect("control").publish("firmware", "x".repeat(300), 1);
    device.expectPublish();
    for (int i = 0; i < 100; i++) {
      publisher.publish("small", "x", 1);
      device.receive();
    }
    String maker =
        api.post("/api/v1/keys", json("{'name': 'maker', 'role': 'administrator'}")).text("key");
    relais
        .closing(api.as(maker))
        .post("/api/v1/keys", json("{'name': 'gateway', 'role': 'viewer'}"))
        .is(201);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator main = visitor.switchTo("/clients/esp").page().locator("main");
      assertThat(main).containsText("has not acknowledged a message on firmware");

      visitor.switchTo("/keys").button("Remove API key maker").click();
      assertThat(visitor.dialog()).containsText("gateway");
      visitor.dialog().getByText("Also revoke these API keys").click();
      visitor.dialog().locator("button:text-is('Remove'), button:has(:text-is('Remove'))").click();
      assertThat(main).containsText("No API keys");
    }
  }

  @Test
  void demoting_an_account_offers_to_revoke_its_api_keys() {
    String ann = json("{'username': 'ann', 'password': 'long enough for ann'}");
    api.post("/api/v1/accounts", ann.replace("}", json(", 'role': 'administrator'}"))).is(201);
    Api anns = relais.closing(api.as(api.post("/api/v1/session", ann).text("token")));
    String key =
        anns.post("/api/v1/keys", json("{'name': 'gateway', 'role': 'administrator'}")).text("key");
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/accounts").button("Edit ann").click();

      visitor.dialog().locator("select").selectOption("operator");
      assertThat(visitor.dialog()).containsText("queues and their messages");
      assertThat(visitor.dialog()).containsText("gateway");
      visitor.dialog().getByText("Also revoke these API keys").click();
      visitor.button("Save").click();

      assertThat(visitor.page().getByText("ann has been updated")).isVisible();
    }
    relais.closing(api.as(key)).get("/api/v1/session").is(401);
  }

  private MqttSocket connect(String id) {
    MqttSocket client = clients.open(MQTT_3_1_1);
    client.connect(id);
    return client;
  }
}
