package io.relais.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests that API keys show when they were last used.
class KeyUseTest {
  private static JsonNode lastUse(Api api) {
    return api.get("/api/v1/keys").get("items").get(0).path("lastUsedAt");
  }

  @Test
  void only_a_valid_key_updates_the_last_use_and_the_time_survives_a_restart(@TempDir Path data) {
    try (var relais = EmbeddedRelais.start("store=disk", "data=" + data)) {
      Api api = Api.ready(relais);
      String key =
          api.post("/api/v1/keys", Api.json("{'name': 'grafana', 'role': 'viewer'}")).text("key");
      relais.closing(api.as(key + "x")).get("/api/v1/session").is(401);
      assertThat(lastUse(api).isMissingNode()).isTrue();
      Instant before = Instant.now().truncatedTo(ChronoUnit.SECONDS);

      relais.closing(api.as(key)).get("/api/v1/session").is(200);

      JsonNode used = lastUse(api);
      assertThat(Instant.parse(used.stringValue())).isBetween(before, Instant.now());
      relais.restart("store=disk", "data=" + data);
      assertThat(lastUse(api.on(relais))).isEqualTo(used);
    }
  }
}
