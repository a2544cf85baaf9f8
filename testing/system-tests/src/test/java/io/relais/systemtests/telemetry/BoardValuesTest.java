package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.rule;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.util.Collections;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class BoardValuesTest {
  private static final String BOARD = "/api/v1/boards/Home";
  private static final String TILE =
      "{'kind': 'value', 'title': 'Power', 'measurement': 'plug', 'field': 'value'}";

  @TempDir private static Path folder;

  @RegisterExtension
  private final EmbeddedRelais relais =
      EmbeddedRelais.start(
          "store=disk",
          "data=" + folder.resolve(UUID.randomUUID().toString()),
          "admin.password=" + Api.PASSWORD,
          "mqtt.sync-interval=10m");

  private final Api api = relais.closing(Api.ready(relais, Api.PASSWORD));

  private static JsonNode firstTile(Api caller, String path) {
    return caller.get(path).is(200).content().at("/tiles/0");
  }

  private static double value(JsonNode tile) {
    return tile.at("/latest/0/values/0/value").asDouble(Double.NaN);
  }

  private Api.Answer put(String tiles) {
    return api.put(BOARD, json("{'tiles': [" + tiles + "]}"));
  }

  @Test
  void an_open_board_and_its_link_show_a_qos_0_value_before_the_next_sync() {
    rule(api, "plug", "{'filter': 'plug'}");
    put(TILE).is(204);
    Api wall = relais.closing(api.as(api.post(BOARD + "/link", "").is(201).text("token")));
    MqttSocket plug = relais.clients().connected(MQTT_5).publish("plug", "94.1", 1);
    soon(() -> assertThat(firstTile(api, BOARD).has("sparkline")).isTrue());

    plug.publish("plug", "0", 0);

    soon(() -> assertThat(value(firstTile(api, BOARD))).isZero());
    JsonNode onWall = firstTile(wall, "/api/v1/wall?curves=false");
    assertThat(value(onWall)).isZero();
    assertThat(onWall.has("sparkline")).isFalse();
    assertThat(firstTile(wall, "/api/v1/wall").has("sparkline")).isTrue();
  }

  @Test
  void a_board_takes_1000_tiles_and_only_a_device_tile_can_be_compact_or_untitled() {
    put(String.join(",", Collections.nCopies(1_000, TILE))).is(204);
    put("{'kind': 'value', 'title': '', 'measurement': '', 'field': '', 'size': 'compact', 'device': 'd', 'entity': 'e'}")
        .is(204);

    assertThat(put(String.join(",", Collections.nCopies(1_001, TILE))).is(400).body())
        .contains("up to 1000 tiles");
    assertThat(put(TILE.replace("'Power'", "'', 'size': 'compact'")).is(400).body())
        .contains("tiles[0].title", "tiles[0].size");
  }
}
