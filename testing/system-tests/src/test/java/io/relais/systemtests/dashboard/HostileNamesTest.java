package io.relais.systemtests.dashboard;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Devices can choose any name. Checks that the dashboard shows such names as plain text and that
/// they do not break the layout.
@ExtendWith(Chromium.class)
@Tag("browser")
class HostileNamesTest {
  private static final String MARKUP = "<img src=x onerror=\"window.broken=1\"><b>bold</b>";
  private static final String RIGHT_TO_LEFT =
      "\u202Ecod.exe \u05D0\u05D1\u05D2/\u0645\u0631\u062D\u0628\u0627";
  private static final String LONG = "long/" + "x".repeat(60_000);

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private final Api api = Api.ready(relais);

  @Test
  void markup_right_to_left_and_very_long_names_are_shown_as_text_and_break_no_page() {
    api.put("/api/v1/rules/" + "x".repeat(60), Api.json("{'filter': '<b>bold/{site}'}")).is(204);
    api.put("/api/v1/rules/all", Api.json("{'filter': '#'}")).is(204);
    for (String name : List.of(MARKUP, "x".repeat(100))) {
      HistoryPagesTest.publish(
          api,
          name,
          io.relais.api.Json.MAPPER.writeValueAsString(
              java.util.Map.of(name, MARKUP, RIGHT_TO_LEFT, 2)));
      HistoryPagesTest.publish(api, name, "{" + MARKUP);
    }
    HistoryPagesTest.awaitSeries(api, 2);
    List<String> ids = new ArrayList<>();
    for (String name : List.of(MARKUP, RIGHT_TO_LEFT, LONG)) {
      MqttSocket client = clients.open(ProtocolVersion.MQTT_5);
      client.connect(name, options -> options.sessionExpiry(600).username(name));
      client.subscribe(name, 1);
      ids.add(name);
    }
    clients.connected(ProtocolVersion.MQTT_5).subscribe("$queue/" + MARKUP + RIGHT_TO_LEFT, 1);
    for (String name : List.of(MARKUP, RIGHT_TO_LEFT, LONG)) {
      api.post(
              "/api/v1/publish",
              io.relais.api.Json.MAPPER.writeValueAsString(
                  java.util.Map.of("topic", name, "payload", name, "retain", true, "qos", 1)))
          .is(200);
    }
    api.post(
            "/api/v1/users",
            io.relais.api.Json.MAPPER.writeValueAsString(
                java.util.Map.of("username", MARKUP, "password", "a password")))
        .is(201);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      List<String> pages =
          new ArrayList<>(
              List.of(
                  "/",
                  "/devices",
                  "/clients",
                  "/subscriptions",
                  "/topics",
                  "/subscriptions?tab=filters",
                  "/retained",
                  "/queues",
                  "/history",
                  "/history?tab=latest",
                  "/history?tab=sql",
                  "/rules/all",
                  "/rules",
                  "/sinks",
                  "/configuration?q=telemetry.rules",
                  "/users",
                  "/audit",
                  "/drops",
                  "/slow-subscribers",
                  "/explain?tab=messages"));
      ids.stream()
          // skip the long client ID, because the server rejects a URL of 60,000 characters
          .limit(2)
          .map(
              id -> "/clients/" + URLEncoder.encode(id, StandardCharsets.UTF_8).replace("+", "%20"))
          .forEach(pages::add);
      String markup = URLEncoder.encode(MARKUP, StandardCharsets.UTF_8);
      pages.add("/clients/" + markup.replace("+", "%20") + "?tab=subscriptions");
      pages.add("/topics?topic=" + markup);
      pages.add("/history?measurement=all&field=" + markup + "&tag=topic:" + markup);
      List<String> problems = new ArrayList<>();

      for (String path : pages) {
        for (int width : new int[] {1_440, 360}) {
          visitor.page().setViewportSize(width, 800);
          visitor.switchTo(path);
          EveryPageTest.settle(visitor.page());
          Object wider =
              visitor.page().evaluate("document.documentElement.scrollWidth - innerWidth");
          Object injected =
              visitor
                  .page()
                  .evaluate(
                      "document.querySelectorAll('main img, main b').length + (window.broken ??"
                          + " 0)");
          if (((Number) requireNonNull(wider)).intValue() > 0) {
            problems.add(path + " is wider than " + width + " by " + wider);
          }
          if (!Integer.valueOf(0).equals(injected)) {
            problems.add(path + " took markup for its own");
          }
        }
      }

      assertThat(problems).isEmpty();
      visitor.switchTo("/clients");
      EveryPageTest.settle(visitor.page());
      assertThat(visitor.page().locator("main table").innerText())
          .contains("<img src=x onerror=")
          .doesNotContain("\u202E")
          .hasSizeLessThan(10_000);
    }
  }
}
