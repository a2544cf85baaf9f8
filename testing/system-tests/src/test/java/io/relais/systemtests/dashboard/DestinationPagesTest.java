package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests what the dashboard shows of sinks, bridges and webhooks whose server fails or refuses
/// messages.
@ExtendWith(Chromium.class)
@Tag("browser")
class DestinationPagesTest {
  private volatile Function<Request, Response> responses =
      request -> new Response(request.body().contains("bad") ? 400 : 204);

  @AutoClose
  private final FakeHttpServer service =
      new FakeHttpServer().on("/", request -> responses.apply(request));

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);
  private final MqttSocket device = relais.clients().connected(MQTT_5);

  @BeforeEach
  void addSinkAndWebhook() {
    change(
        "telemetry.sinks.archive",
        "{'type': 'http', 'url': '%s', 'batch-time': '100ms'}".formatted(service.url()));
    change("telemetry.rules.plant", "{'filter': 'p/{device}', 'to': ['archive']}");
    change(
        "webhooks",
        "[{'name': 'shop', 'url': '%s', 'events': ['message.published'], 'topics': ['p/#'], 'retry-wait': '50ms'}]"
            .formatted(service.url()));
  }

  private void change(String key, String json) {
    api.send(
            "PATCH",
            "/api/v1/configuration",
            Api.json("{'changes': {'%s': %s}}".formatted(key, json)))
        .is(200);
  }

  @Test
  void set_aside_messages_are_shown_downloaded_retried_and_discarded() throws IOException {
    EmbeddedRelais remote =
        relais.closing(
            EmbeddedRelais.start(
                "authorization.rules.0.effect=allow",
                "authorization.rules.0.action=all",
                "authorization.rules.0.filter=p/good"));
    change(
        "bridges.garage",
        "{'url': 'mqtt://127.0.0.1:%d', 'topics': [{'filter': 'p/#'}]}"
            .formatted(remote.tcp().getPort()));
    soon(() -> assertThat(api.get("/api/v1/bridges").body()).contains("\"connected\":true"));
    device.publish("p/bad1", "1", 1).publish("p/bad2", "2", 1).publish("p/bad3", "3", 1);
    device.publish("p/good", "0", 1);

    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Page page = visitor.page();
      Locator main = page.locator("main");
      Locator rows = page.locator(".set-aside tbody tr");
      List<String> changes = new ArrayList<>();
      page.onRequest(
          request -> {
            if (!request.method().equals("GET") && request.url().contains("/set-aside/")) {
              changes.add(request.method() + " " + request.url().replaceAll(".*/set-aside/", ""));
            }
          });

      visitor.switchTo("/sinks");
      assertThat(main).containsText("archive HTTP 3 set aside");
      visitor.button("Show messages").click();
      assertThat(rows).containsText(new String[] {"p/bad1", "p/bad2", "p/bad3"});
      assertThat(rows.first()).containsText("400");
      var download = page.waitForDownload(() -> visitor.button("Download").click());
      assertThat(Files.readAllLines(download.path())).hasSize(3);
      visitor.button("Discard this message").first().click();
      visitor.button("Discard").dblclick();
      assertThat(rows).containsText(new String[] {"p/bad2", "p/bad3"});
      assertThat(rows).hasCount(2);

      visitor.switchTo("/bridges");
      assertThat(main).containsText("garage MQTT 3 set aside");
      visitor.button("Discard all").click();
      assertThat(visitor.dialog()).containsText("Bridge garage: this deletes 3 messages");
      secondClickOn(visitor.button("Discard"));
      device.publish("p/bad4", "4", 1).publish("p/good", "0", 1);
      assertThat(main).containsText("4 messages are set aside");
      visitor.button("Discard").click();
      assertThat(main).containsText("1 message is set aside");

      visitor.switchTo("/webhooks");
      assertThat(main.locator("tbody")).containsText("working4 set aside");
      main.getByText("4 set aside").click();
      visitor.button("Show messages").click();
      responses = request -> new Response(request.body().contains("bad4") ? 400 : 204);
      visitor.button("Retry this message").first().click();
      assertThat(rows).hasCount(3);
      secondClickOn(visitor.button("Retry this message").first());
      visitor.button("Retry all").dblclick();
      assertThat(visitor.dialog()).containsText("1 message is set aside");
      assertThat(changes)
          .containsExactly(
              "DELETE sink/archive?id=1",
              "DELETE bridge/garage?through=3",
              "POST webhook/shop/retry?id=1",
              "POST webhook/shop/retry");

      change("bridges.garage", "null");
      visitor.switchTo("/alarms");
      page.locator(".alarm", new Page.LocatorOptions().setHasText("bridge garage"))
          .getByText("Set-aside messages")
          .click();
      assertThat(visitor.heading("Bridges")).isVisible();
      assertThat(main).containsText("removed destinationsBridge garage1 message is set aside");
      assertThat(visitor.button("Retry all")).hasCount(0);
    }

    api.post(
            "/api/v1/accounts",
            Api.json(
                "{'username': 'vera', 'role': 'viewer', 'password': '%s'}".formatted(Api.PASSWORD)))
        .is(201);
    try (Visitor viewer = Visitor.of(relais).go("/queues").signIn("vera", Api.PASSWORD)) {
      Locator panel = viewer.page().locator(".set-aside");
      assertThat(panel).containsText("1 message is set aside");
      assertThat(panel.locator("button")).hasCount(0);
    }
  }

  /// Sends the second click of a double click to a button that the first click has brought under
  /// the pointer.
  private static void secondClickOn(Locator button) {
    button.dispatchEvent("click", Map.of("detail", 2));
  }

  @Test
  void a_webhook_and_a_data_rule_are_failing_until_the_server_recovers() {
    responses = _ -> new Response(503, "", Map.of("Retry-After", "1"));
    device.publish("p/good", "0", 1);

    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator row = visitor.page().locator("main tbody");
      // By the browser's clock, every error is old.
      visitor.page().clock().setSystemTime(System.currentTimeMillis() + 600_000);
      visitor.switchTo("/webhooks");
      assertThat(row).containsText("shopfailing");
      visitor.switchTo("/rules");
      assertThat(row).containsText("plantFailing");

      visitor.page().clock().setSystemTime(System.currentTimeMillis());
      responses = _ -> new Response(204);

      assertThat(row).containsText("plantWorking");
      visitor.switchTo("/webhooks");
      assertThat(row).containsText("shopworking");
    }
  }
}
