package io.relais.systemtests.home;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.telemetry.Asking;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests what happens to the dashboard tiles, data rules and alarms of a discovered device that is
/// renamed or removed.
class DeviceLifecycleTest {
  private static final String DEVICES = "/api/v1/discovery/devices";
  private static final String FREEZER = DEVICES + "/ha:freezer";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private Api api = Api.ready(relais);

  private void restart(String... settings) {
    relais.restart(settings);
    api = Api.ready(relais);
  }

  private MqttSocket announce(String... ids) {
    MqttSocket gateway = relais.clients().connected(MQTT_5);
    for (String id : ids) {
      gateway.publishRetained(
          "homeassistant/sensor/" + id + "/config",
          json("{'name': 'T', 'stat_t': 'home/ID', 'dev': {'ids': 'ID', 'name': 'ID', 'sa': 'Cellar'}}")
              .replace("ID", id),
          1);
      gateway.publishRetained("home/" + id, "1", 1);
    }
    soon(() -> assertThat(api.get(DEVICES).content().findValues("value")).hasSize(ids.length));
    return gateway;
  }

  private List<String> alarms() {
    return api.get("/api/v1/alarms")
        .is(200)
        .get("items")
        .valueStream()
        .filter(alarm -> !alarm.hasNonNull("clearedAt"))
        .map(alarm -> alarm.path("subject").asString(""))
        .filter(subject -> subject.contains("/"))
        .toList();
  }

  private void putBoard() {
    api.put(
            "/api/v1/boards/Home",
            json(
                """
                {'tiles': [
                  {'kind': 'value', 'title': 'freezer', 'room': 'Cellar', 'measurement': '', 'field': '', 'device': 'ha:freezer', 'entity': 't'},
                  {'kind': 'value', 'title': 'Other', 'measurement': 'all', 'field': 'value'}]}"""))
        .is(204);
  }

  @Test
  void removing_a_device_ends_its_alarms_permanently_and_deletes_tiles_and_rules_on_request(
      @TempDir Path data) {
    restart("store=disk", "data=" + data);
    MqttSocket gateway = announce("freezer", "oven");
    api.post(FREEZER + "/history", "").is(200);
    api.put(
            "/api/v1/rules/freezer",
            json(
                "{'filter': 'home/freezer', 'alarms': [{'name': 'warm', 'field': 'value', 'above': 5}]}"))
        .is(204);
    api.put(
            "/api/v1/rules/all",
            json(
                "{'filter': 'home/{id}', 'alarms': [{'name': 'silent', 'silenceSeconds': 1}, {'name': 'own', 'tags': ['id:freezer'], 'silenceSeconds': 1}]}"))
        .is(204);
    putBoard();
    gateway.publish("home/freezer", "9", 1);
    gateway.publish("home/oven", "9", 1);
    soon(() -> assertThat(alarms()).hasSize(4));

    api.delete(FREEZER).is(204);

    soon(() -> assertThat(alarms()).containsExactly("all/silent id:oven"));
    restart("store=disk", "data=" + data);
    soon(() -> assertThat(alarms()).containsExactly("all/silent id:oven"));
    assertThat(api.get("/api/v1/discovery/leftovers").content().findValuesAsString("name"))
        .containsExactly("freezer", "Home", "freezer", "warm", "own");
    Api operator = key("{'name': 'o', 'role': 'operator'}");
    operator.delete(FREEZER + "?tiles=true&rules=true").is(403);
    key("{'name': 's', 'role': 'administrator', 'scopes': ['discovery:write']}")
        .delete(FREEZER + "?tiles=true")
        .is(403);
    api.delete(FREEZER).is(404);

    api.delete(FREEZER + "?tiles=true&rules=true").is(204);

    assertThat(api.get("/api/v1/boards").content().findValuesAsString("title"))
        .containsExactly("Other");
    assertThat(api.get("/api/v1/rules").content().findValuesAsString("name"))
        .containsExactly("all", "silent");
    assertThat(api.get("/api/v1/discovery/leftovers").get("items")).isEmpty();
    assertThat(Asking.sql(api, "SELECT max(value) FROM freezer")).isEqualTo("[[9.0]]");
  }

  private Api key(String definition) {
    return relais.closing(api.as(api.post("/api/v1/keys", json(definition)).text("key")));
  }

  @Test
  void tiles_and_the_tags_for_sinks_follow_a_rename_and_the_history_stays_one_series()
      throws IOException {
    try (var influx = new StandIns()) {
      restart();
      api.send(
              "PATCH",
              "/api/v1/configuration",
              json(
                  "{'changes': {'telemetry.sinks.db': {'type': 'influxdb', 'version': 1, 'database': 'home', 'url': '%s'}}}"
                      .formatted(influx.url())))
          .is(200);
      MqttSocket gateway = announce("freezer");
      api.put("/api/v1/rules/all", json("{'filter': 'other/{id}', 'to': ['db']}")).is(204);
      putBoard();
      api.put("/api/v1/discovery/history", json("{'filters': ['home/#']}")).is(204);
      soon(() -> assertThat(Asking.sql(api, "SELECT t FROM freezer")).isEqualTo("[[1.0]]"));
      api.put("/api/v1/discovery/history", json("{'filters': ['home/#'], 'sinks': ['bd']}"))
          .is(400);
      api.put("/api/v1/discovery/history", json("{'filters': ['home/#'], 'sinks': ['db']}"))
          .is(204);

      api.send("PATCH", FREEZER, json("{'name': 'Ice box', 'room': 'Garage'}")).is(200);
      gateway.publish("home/freezer", "2", 1);
      gateway.publish("other/a", "3", 1);

      assertThat(api.get("/api/v1/boards").body()).contains("Ice box", "Garage");
      soon(
          () ->
              assertThat(String.join("\n", influx.messages))
                  .contains("freezer,device=Ice\\ box,room=Garage t=2", "all,id=a value=3"));
      soon(
          () ->
              assertThat(Asking.sql(api, "SELECT * EXCLUDE (time) FROM freezer ORDER BY time"))
                  .isEqualTo("[[1.0],[2.0]]"));
      api.delete("/api/v1/rules/all").is(204);
      assertThat(
              api.send(
                      "PATCH",
                      "/api/v1/configuration",
                      json("{'changes': {'telemetry.sinks.db': null}}"))
                  .is(409)
                  .body())
          .contains("freezer");
    }
  }
}
