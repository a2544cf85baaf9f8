package io.relais.systemtests.home;

import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests offline conditions, reminders and heartbeats on a real node.
class InsistentAlarmsTest {
  private static final String RULE =
      "{'filter': 'z/{id}', 'alarms': [{'name': 'Freezer', 'offline': true, 'repeatSeconds': 60, 'channels': ['phone']}]}";
  private static final String OFFLINE = "ntfy Freezer (a): offline";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  @AutoClose private final StandIns services = new StandIns();

  @AutoClose
  private final FakeHttpServer monitor =
      new FakeHttpServer()
          .on("/push", _ -> new Response(200, "OK"))
          .on("/deleted", _ -> new Response(200, "OK (not found)"))
          .on("/wrong", request -> new Response(404, "Cannot GET " + request.uri()));

  private Api api = Api.ready(relais);

  private void retain(String topic, String payload) {
    Map<String, Object> message =
        Map.of("topic", topic, "qos", 1, "retain", true, "payload", payload);
    api.post("/api/v1/publish", Json.MAPPER.writeValueAsString(message)).is(200);
  }

  private String heartbeat(String path) {
    return json("{'type': 'heartbeat', 'url': '" + monitor.url() + path + "'}");
  }

  private void takeFreezerOffline() {
    api.put(
            "/api/v1/channels/phone",
            json("{'type': 'ntfy', 'url': '" + services.url() + "', 'to': 'home'}"))
        .is(204);
    api.put("/api/v1/rules/z", json(RULE)).is(204);
    retain(
        "homeassistant/sensor/a/config",
        json("{'stat_t': 'z/a', 'avty_t': 'status/a', 'dev': {'ids': 'a'}}"));
    soon(
        () -> {
          retain("status/a", "offline");
          assertThat(services.messages).containsExactly(OFFLINE);
        });
  }

  @Test
  void an_offline_device_is_reported_until_it_is_back() {
    takeFreezerOffline();
    assertThat(api.get("/api/v1/alarms").body()).contains("device-offline");
    assertThat(api.get("/api/v1/rules").body()).contains("\"offline\":true,\"repeatSeconds\":60");

    retain("status/a", "online");

    soon(
        () ->
            assertThat(services.messages)
                .containsExactly(OFFLINE, "ntfy Freezer (a): back to normal"));
  }

  @Test
  void a_reminder_interval_under_a_minute_is_refused() {
    assertThat(api.put("/api/v1/rules/z", json(RULE.replace("60", "59"))).is(400).body())
        .contains("alarms[0].repeatSeconds");
  }

  @Test
  @Tag("faults")
  void a_reminder_arrives_after_a_restart(@TempDir Path data) {
    relais.restart("store=disk", "data=" + data);
    api = Api.ready(relais);
    takeFreezerOffline();

    relais.restart("store=disk", "data=" + data);

    await()
        .atMost(Duration.ofSeconds(90))
        .untilAsserted(
            () ->
                assertThat(services.messages)
                    .containsExactly(OFFLINE, "ntfy Reminder: Freezer (a): offline for 1 minute"));
  }

  @Test
  void a_heartbeat_requests_its_url_and_never_shows_it() {
    api.put("/api/v1/channels/kuma", heartbeat("/push/hush?status=up&ping=")).is(204);

    soon(
        () ->
            assertThat(monitor.requests())
                .extracting(request -> request.method() + " " + request.uri())
                .containsExactly("GET /push/hush?status=up&ping="));
    assertThat(api.get("/api/v1/channels").body()).contains("heartbeat").doesNotContain("hush");
    assertThat(api.post("/api/v1/channels/kuma/test", heartbeat("/wrong/hush")).text("problem"))
        .contains("404")
        .doesNotContain("hush");
    assertThat(api.post("/api/v1/channels/kuma/test", heartbeat("/deleted/hush")).text("problem"))
        .contains("not found");
    assertThat(monitor.requests()).hasSize(3);
  }
}
