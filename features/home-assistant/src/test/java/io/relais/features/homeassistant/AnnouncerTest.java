package io.relais.features.homeassistant;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.runtime.Worker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Tests [Announcer] against a fake Home Assistant Supervisor that is modelled on the Supervisor's
/// source code.
class AnnouncerTest {
  private final ObjectNode service = Json.MAPPER.createObjectNode();
  private final List<String> changes = new ArrayList<>();
  private boolean isDown;
  private int port = 1883;
  private final Announcer announcer =
      new Announcer(
          this::respond,
          user ->
              Json.MAPPER.valueToTree(
                  Map.of("host", "local-relais", "port", port, "username", user)));

  private JsonNode respond(String method, String path, @Nullable JsonNode body) throws IOException {
    if (isDown) {
      throw new IOException("nothing is listening there");
    }
    if (path.equals("/services/mqtt") && service.isEmpty() != method.equals("POST")) {
      return Json.MAPPER.valueToTree(Map.of("result", "error"));
    }
    if (method.equals("DELETE")) {
      service.removeAll();
    } else if (body instanceof ObjectNode requestBody) {
      changes.add(path + " " + requestBody.findPath("username").asString());
      if (requestBody.has("host")) {
        service.setAll(requestBody);
      }
    }
    return Json.MAPPER.valueToTree(Map.of("result", "ok", "data", service));
  }

  @Test
  void the_announcer_replaces_its_own_service_only_if_the_service_has_changed()
      throws InterruptedException {
    announcer.step();
    assertThat(announcer.step()).isEqualTo(Worker.UNTIL_WOKEN);
    assertThat(changes)
        .containsOnlyOnce("/services/mqtt relais-apps")
        .contains("/discovery relais-homeassistant");

    port = 1884;
    announcer.step();

    assertThat(service.get("port").asInt()).isEqualTo(1884);
  }

  @Test
  void the_announcer_waits_until_the_supervisor_is_up_and_mosquitto_is_uninstalled()
      throws InterruptedException {
    service.put("host", "core-mosquitto");
    isDown = true;
    assertThat(announcer.step()).hasSeconds(1);
    isDown = false;
    assertThat(announcer.step()).hasSeconds(2);
    assertThat(changes).isEmpty();

    service.removeAll();

    assertThat(announcer.step()).isEqualTo(Worker.UNTIL_WOKEN);
    assertThat(service.get("host").asString()).isEqualTo("local-relais");
  }
}
