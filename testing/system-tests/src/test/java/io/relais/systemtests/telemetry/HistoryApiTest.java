package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.alarms;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.DataDirectory;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests on one node that published messages are recorded as time series and returned by the REST
/// API (`/api/v1/history`).
class HistoryApiTest {
  private static final String RULE = "telemetry.rules.plant.filter=plant/{site}/{machine}";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start(RULE);
  private Api api = Api.ready(relais);

  private MqttSocket client() {
    return relais.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT);
  }

  private JsonNode get(String path) {
    return api.get("/api/v1/" + path).is(200).content();
  }

  private void restart(String... settings) {
    relais.restart(Stream.concat(Stream.of(RULE), Stream.of(settings)).toArray(String[]::new));
    api = Api.ready(relais);
  }

  @Test
  void each_way_to_publish_gives_exactly_one_point() {
    MqttSocket client = client();
    for (int qos = 0; qos <= 2; qos++) {
      client.publish("plant/a/b", "1" + qos, qos).publishRetained("plant/a/b", "2" + qos, qos);
      api.post(
              "/api/v1/publish",
              Api.json("{'topic': 'plant/a/b', 'payload': '3%d', 'qos': %d}".formatted(qos, qos)))
          .is(200);
    }
    client
        .publishRetained("plant/a/b", "", 1)
        .publish("plant/other", "0", 1)
        .publish("$delayed/1/plant/a/b", "40", 1);
    relais.clients().connected(MQTT_5, options -> options.will("plant/a/b", "50", 0, false)).cut();

    soon(
        () ->
            assertThat(
                    sql(
                        api,
                        "SELECT min(value)::INT FROM plant WHERE time BETWEEN now() - INTERVAL 5 minutes AND now() GROUP BY time ORDER BY 1"))
                .isEqualTo("[[10],[11],[12],[20],[21],[22],[30],[31],[32],[40],[50]]"));
  }

  @Test
  void series_can_be_listed_queried_exported_and_deleted() {
    client()
        .publish("plant/lyon/m1", "{\"t\": 1, \"on\": true}", 1)
        .publish("plant/lyon/m2", "{\"t\": 2}", 1)
        .publish("plant/oslo/m1", "{\"t\": 3}", 1);
    Instant published = Instant.now();
    String query = "history/query?measurement=plant&field=t";

    soon(() -> assertThat(Instant.parse(get(query).get("upTo").asString())).isAfter(published));

    assertThat(get(query + "&tag=site:lyon&tag=site:oslo&tag=machine:m1").get("series"))
        .extracting(series -> series.at("/points/0/1").asInt())
        .containsExactly(1, 3);
    assertThat(get(query).get("stepMillis").asInt()).isEqualTo(5_000);
    JsonNode page = get("history/series?measurement=plant&limit=2");
    assertThat(page.at("/items/0"))
        .hasToString(
            Api.json(
                "{'measurement':'plant','tags':{'machine':'m1','site':'lyon'},'fields':['on','t']}"));
    assertThat(
            get("history/series?cursor=" + page.get("next").asString())
                .findValuesAsString("machine"))
        .containsExactly("m2");
    assertThat(get("history/latest?filter=OSL").at("/items/0/values/0/value").asInt()).isEqualTo(3);
    assertThat(api.get("/api/v1/history/export?measurement=plant&tag=site:oslo").is(200).body())
        .matches("time,machine,site,t,on\n20\\S+Z,m1,oslo,3.0,\n");
    assertThat(
            api.get("/api/v1/" + query + "&aggregate=avg&step=0s&from=today")
                .is(400)
                .content()
                .findValuesAsString("field"))
        .containsExactly("from", "aggregate", "step");
    api.delete("/api/v1/history/measurements/plant?tag=site:lyon").is(204);
    assertThat(sql(api, "SELECT t FROM plant")).isEqualTo("[[3.0]]");
  }

  @Test
  void unreadable_messages_are_counted_and_the_last_five_are_kept() {
    MqttSocket client = client();

    IntStream.range(0, 2_000).forEach(i -> client.publish("plant/a/b", "{broken " + i, 0));
    client.publish("plant/a/b", "1", 0);

    soon(
        () ->
            assertThat(get("rules").toString())
                .contains(
                    Api.json(
                        "'received':2001,'written':1,'failed':2000,'backlog':0,'backlogBytes':0"),
                    "\"invalid-json\":2000"));
    assertThat(get("rules/plant/failures").findValuesAsString("payload"))
        .hasSize(5)
        .startsWith("{broken 1999");
    soon(
        () ->
            assertThat(api.get("/metrics").body())
                .contains("relais_rule_messages_failed_total{rule=\"plant\"} 2000"));
  }

  @Test
  @Tag("release")
  void ten_thousand_series_arrive_at_qos_0() {
    MqttSocket client = client();

    IntStream.range(0, 30_000)
        .forEach(i -> client.publish("plant/s" + i % 100 + "/m" + i / 100 % 100, "" + i, 0));

    soon(
        () ->
            assertThat(sql(api, "SELECT count(*), count(DISTINCT (site, machine)) FROM plant"))
                .isEqualTo("[[30000,10000]]"));
  }

  @Test
  void alarms_on_values_and_silence_reach_events_and_webhooks() throws IOException {
    try (var service = new Service()) {
      restart(
          "webhooks.0.name=pager",
          "webhooks.0.url=" + service.url(),
          "webhooks.0.events=alarm.raised, alarm.cleared");
      api.put(
              "/api/v1/rules/fridge",
              Api.json(
                  "{'filter': 'fridge/{id}', 'alarms': [{'name': 'warm', 'field': 'value', 'above': 8}, {'name': 'quiet', 'silenceSeconds': 2}]}"))
          .is(204);
      MqttSocket events = client().subscribe("$events/alarm/raised", 0);

      MqttSocket fridge = client().publish("fridge/1", "9.5", 1);

      soon(() -> assertThat(MqttSocket.text(events.receive())).contains("value is 9.5, above 8"));
      soon(
          () ->
              assertThat(alarms(api))
                  .contains(
                      "value-out-of-range fridge/warm id:1", "value-missing fridge/quiet id:1"));
      fridge.publish("fridge/1", "4", 1);
      soon(
          () ->
              assertThat(service.bodies.toString())
                  .containsPattern("alarm.cleared[^}]*fridge/warm"));
    }
  }

  @Test
  void a_backlog_raises_an_alarm_before_it_loses_its_oldest_messages() throws IOException {
    try (var service = new Service()) {
      service.status = 503;
      restart(
          "telemetry.backlog-bytes=1MiB",
          "telemetry.sinks.web.type=http",
          "telemetry.sinks.web.url=" + service.url(),
          "telemetry.rules.plant.to=history, web");
      MqttSocket client = client();
      IntConsumer publish =
          i -> client.publish("plant/a/b", "{\"value\": " + i + " ".repeat(10_000) + "}", 1);

      IntStream.range(0, 70).forEach(publish);
      soon(() -> assertThat(alarms(api)).contains("backlog-high plant"));
      soon(() -> assertThat(sql(api, "SELECT count(*) FROM plant")).isEqualTo("[[70]]"));
      assertThat(get("rules").at("/items/0/lost").asInt()).isZero();
      IntStream.range(70, 140).forEach(publish);
      service.status = 204;

      soon(() -> assertThat(get("rules").at("/items/0/backlog").asInt()).isZero());
      int lost = get("sinks").at("/items/1/lost").asInt();
      assertThat(lost).isBetween(30, 45);
      assertThat(service.values()).containsAll(IntStream.range(lost, 140).boxed().toList());
      assertThat(sql(api, "SELECT count(*) FROM plant")).isEqualTo("[[140]]");
    }
  }

  @Test
  void a_backlog_loses_messages_that_are_too_old() {
    restart(
        "telemetry.backlog-age=1s",
        "telemetry.sinks.web.type=http",
        "telemetry.sinks.web.url=http://127.0.0.1:" + ServerProcess.freePort(),
        "telemetry.rules.plant.to=web");

    client().publish("plant/a/b", "1", 1);

    soon(
        () ->
            assertThat(get("rules").toString())
                .contains(Api.json("'backlog':0,'backlogBytes':0,'lost':1")));
  }

  @Test
  void an_older_store_under_a_newer_history_loses_no_new_point(@TempDir Path home)
      throws IOException {
    Path data = home.resolve("data");
    restart("store=disk", "data=" + data);
    MqttSocket client = client().publish("plant/a/b", "1", 1);
    relais.administration().store().checkpoint(home.resolve("backup"));
    client.publish("plant/a/b", "2", 1).publish("plant/a/b", "3", 1);
    soon(() -> assertThat(sql(api, "SELECT count(*) FROM plant")).isEqualTo("[[3]]"));
    restart();
    DataDirectory.delete(data.resolve("state"));
    Files.move(home.resolve("backup"), data.resolve("state"));

    restart("store=disk", "data=" + data);
    client().publish("plant/a/b", "4", 1);

    soon(
        () ->
            assertThat(sql(api, "SELECT value::INT FROM plant ORDER BY 1"))
                .isEqualTo("[[1],[2],[3],[4]]"));
    relais.close();
  }

  @Test
  void a_new_alarm_checks_the_history_but_ignores_the_series_of_an_earlier_filter() {
    MqttSocket client = client();
    List<String> filters = List.of("fridge/+", "fridge/{id}");
    for (String filter : filters) {
      api.put("/api/v1/rules/fridge", Api.json("{'filter': '" + filter + "'}")).is(204);
      int series = filters.indexOf(filter) + 1;
      soon(
          () -> {
            client.publish("fridge/1", "9", 1);
            assertThat(get("history/series").get("items")).hasSize(series);
          });
    }

    api.put(
            "/api/v1/rules/fridge",
            Api.json(
                "{'filter': 'fridge/{id}', 'alarms': [{'name': 'warm', 'field': 'value', 'above': 8}]}"))
        .is(204);

    soon(
        () ->
            assertThat(alarms(api))
                .filteredOn(alarm -> alarm.startsWith("value"))
                .containsExactly("value-out-of-range fridge/warm id:1"));
  }

  @Test
  void a_sink_keeps_its_backlog_when_its_address_is_corrected() throws IOException {
    try (var service = new Service()) {
      Consumer<String> setUrl =
          url ->
              api.send(
                      "PATCH",
                      "/api/v1/configuration",
                      Api.json(
                          "{'changes': {'telemetry.sinks.web': {'type': 'http', 'url': '"
                              + url
                              + "'}}}"))
                  .is(200);
      setUrl.accept("http://127.0.0.1:" + ServerProcess.freePort());
      api.put("/api/v1/rules/home", Api.json("{'filter': 'home', 'to': ['web']}")).is(204);
      client().publish("home", "7", 1);
      soon(() -> assertThat(get("sinks").at("/items/1/failing").asBoolean()).isTrue());

      setUrl.accept(service.url());

      soon(() -> assertThat(service.values()).containsExactly(7));
    }
  }
}
