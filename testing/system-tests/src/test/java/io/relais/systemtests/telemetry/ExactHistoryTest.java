package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests that the history and the sinks get the values that were sent, and that queries return
/// them.
class ExactHistoryTest {
  private static final List<String> SETTINGS =
      List.of("telemetry.rules.plant.filter=plant/{id}", "telemetry.rules.home.database=true");

  @RegisterExtension
  private final EmbeddedRelais relais = EmbeddedRelais.start(SETTINGS.toArray(String[]::new));

  private Api api = Api.ready(relais);

  private void restart(String... settings) {
    relais.restart(Stream.concat(SETTINGS.stream(), Stream.of(settings)).toArray(String[]::new));
    api = Api.ready(relais);
  }

  private void publish(String... payloads) {
    var client = relais.clients().connected(MQTT_5);
    for (String payload : payloads) {
      client.publish("plant/a", Api.json(payload), 1);
    }
  }

  private JsonNode query(String measurement, String field, String aggregate) {
    return api.get(
            "/api/v1/history/query?measurement=%s&field=%s&aggregate=%s"
                .formatted(measurement, field, aggregate))
        .is(200)
        .content();
  }

  private List<String> values(String field) {
    return query("plant", field, "none")
        .at("/series/0/points")
        .valueStream()
        .map(point -> point.get(1).asString())
        .toList();
  }

  private String influxQl(String statement) {
    return api.get("/query?db=home&epoch=s&q=" + URLEncoder.encode(statement, UTF_8))
        .is(200)
        .body();
  }

  @Test
  void a_word_for_no_value_is_a_state_unless_the_field_is_numeric(@TempDir Path data) {
    try (var service = new Service()) {
      String[] settings = {
        "store=disk",
        "data=" + data,
        "telemetry.sinks.out.type=http",
        "telemetry.sinks.out.url=" + service.url(),
        "telemetry.rules.plant.to=history,out"
      };
      restart(settings);
      publish("{'t': 'unavailable', 'fault': 'overheat'}", "{'t': 21}");
      soon(() -> assertThat(service.bodies.toString()).contains("21"));
      restart(settings);
      publish("{'t': 'unavailable', 'fault': 'none'}");

      soon(() -> assertThat(values("fault")).containsExactly("overheat", "none"));
      assertThat(values("t")).containsExactly("unavailable", "21.0");
      assertThat(api.get("/api/v1/history/latest").content().findValuesAsString("value"))
          .containsExactly("none", "21.0");
      soon(() -> assertThat(service.bodies.toString()).contains("\"none\""));
      assertThat(service.bodies.toString()).doesNotContain("unavailable");
      relais.close();
    }
  }

  @Test
  void long_strings_and_large_integers_come_back_whole() {
    String text = "é😀".repeat(20_000);
    restart(
        "telemetry.rules.plant.other-fields=true",
        "telemetry.rules.plant.fields.0.from=n",
        "telemetry.rules.plant.fields.0.type=integer");

    publish("{'id2': 9007199254740993, 'n': 9007199254740993, 's': '" + text + "'}");

    soon(() -> assertThat(values("s")).containsExactly(text));
    assertThat(values("id2")).containsExactly("9007199254740993");
    assertThat(values("n")).containsExactly("9007199254740993");
    assertThat(query("plant", "n", "last").at("/series/0/points/0/1").longValue())
        .isEqualTo(9007199254740993L);
    assertThat(Asking.sql(api, "SELECT s FROM plant")).contains(text);
  }

  @Test
  void an_exported_integer_field_has_numbers() {
    api.post("/write?db=home", "a n=-5i").is(204);

    assertThat(
            api.get("/api/v1/history/export?measurement=home&field=n&aggregate=none")
                .is(200)
                .body())
        .endsWith(",-5\n");
  }

  @Test
  void an_export_does_not_guard_the_numbers_of_a_column_that_it_writes_as_text() {
    api.post("/write?db=home", "a v=9007199254740993i\nb v=-1.5\nc v=\"-x\"").is(204);

    for (String selection : List.of("", "&field=v&aggregate=none")) {
      assertThat(api.get("/api/v1/history/export?measurement=home" + selection).is(200).body())
          .contains(",-1.5", "'-x");
    }
  }

  @Test
  void a_write_skips_a_byte_order_mark_and_refuses_a_line_that_is_not_utf_8() {
    api.post("/write?db=home", "\uFEFFm,room=Kuchyň v=1").is(204);

    Api.Answer refused = api.postBytes("/write?db=home", "m,room=Küche v=2".getBytes(ISO_8859_1));

    assertThat(refused.is(400).body()).contains("not UTF-8");
    assertThat(influxQl("SELECT * FROM m")).endsWith(",\"Kuchyň\",1]]}]}]}\n");
  }

  @Test
  void an_import_keeps_the_plus_sign_of_a_phone_number() {
    api.post(
            "/api/v1/history/import?measurement=plant",
            "time,id,phone,fax,change\n%s,a,+420123456789,+420 123 456 789,+5"
                .formatted(Instant.now().minusSeconds(60)))
        .is(200);

    assertThat(values("phone")).containsExactly("+420123456789");
    assertThat(values("fax")).containsExactly("+420 123 456 789");
    assertThat(values("change")).containsExactly("5.0");
  }

  @Test
  void first_words_leave_room_for_the_numbers_of_their_fields() {
    for (String value : List.of("'unavailable'", "1")) {
      publish(
          IntStream.range(0, 120)
              .mapToObj(i -> "'f" + i + "': " + value)
              .collect(Collectors.joining(",", "{", "}")));
    }

    soon(() -> assertThat(values("f119")).containsExactly("unavailable", "1.0"));
  }

  @Test
  void a_query_says_that_it_omits_points_when_their_strings_exceed_its_limit() {
    String payload = "{'s': '" + "x".repeat(900_000) + "'}";
    publish(Stream.generate(() -> payload).limit(12).toArray(String[]::new));

    soon(() -> assertThat(Asking.sql(api, "SELECT count(*) FROM plant")).isEqualTo("[[12]]"));

    assertThat(query("plant", "s", "none").get("truncated").booleanValue()).isTrue();
    assertThat(values("s")).hasSize(11).allMatch(value -> value.length() == 900_000);
  }

  @Test
  void a_page_of_latest_values_ends_before_its_strings_exceed_its_limit() {
    for (int i = 10; i < 22; i++) {
      api.post("/write?db=home", "m,id=%s s=\"%s\"".formatted(i, "x".repeat(900_000))).is(204);
    }

    Api.Answer first = api.get("/api/v1/history/latest").is(200);
    Api.Answer rest = api.get("/api/v1/history/latest?cursor=" + first.text("next")).is(200);

    for (Api.Answer page : List.of(first, rest)) {
      assertThat(page.content().findValuesAsString("value"))
          .hasSize(6)
          .allMatch(value -> value.length() == 900_000);
    }
  }

  @Test
  void ambiguous_numbers_and_local_times_raise_an_alarm_until_the_rule_has_its_settings() {
    String rule =
        "{'filter': 'meter/{id}', 'timeField': 'time', 'alarms': [{'name': 'high', 'field': 'w', 'above': 500}]%s}";
    api.put("/api/v1/rules/meter", Api.json(rule.formatted(""))).is(204);
    var local = LocalDateTime.now(ZoneOffset.ofHours(2)).truncatedTo(ChronoUnit.SECONDS);
    String payload = Api.json("{'time': '" + local + "', 'w': '%s'}");
    var client = relais.clients().connected(MQTT_5);

    client.publish("meter/a", payload.formatted("900 W"), 1);
    client.publish("meter/b", payload.formatted("1,234 W"), 1);

    soon(
        () ->
            assertThat(api.get("/api/v1/alarms").body())
                .contains("rule-needs-setting", "rule's decimal", "rule's time-zone", "w is 900"));
    assertThat(api.get("/api/v1/history/latest?measurement=meter").content().get("items"))
        .isEmpty();

    api.put(
            "/api/v1/rules/meter",
            Api.json(rule.formatted(", 'decimal': 'point', 'timeZone': 'Etc/GMT-2'")))
        .is(204);
    client.publish("meter/b", payload.formatted("1,234 W"), 1);

    soon(() -> assertThat(Asking.sql(api, "SELECT w FROM meter")).contains("[1234.0]"));
    assertThat(api.get("/api/v1/rules?name=meter").body()).contains("\"decimal\":\"point\"");
    soon(() -> assertThat(api.get("/api/v1/alarms").body()).doesNotContain("rule-needs-setting"));
  }

  @Test
  void each_measurement_of_a_database_keeps_the_types_of_its_fields() {
    api.post("/write?db=home", "a v=9007199254740993i,on=true").is(204);
    assertThat(influxQl("SELECT v FROM a")).contains(",9007199254740993]");

    api.post("/write?db=home", "b v=0.5,on=2i").is(204);

    assertThat(influxQl("SELECT \"on\", v FROM a")).contains(",true,9007199254740993]");
    assertThat(influxQl("SELECT \"on\", v FROM b")).contains(",2,0.5]");
    assertThat(influxQl("SELECT last(v), max(v) FROM a"))
        .contains(",9007199254740993,9007199254740993]");
    assertThat(influxQl("SELECT v FROM a WHERE v = 9007199254740992")).doesNotContain("values");
    assertThat(influxQl("SHOW FIELD KEYS FROM a")).contains("boolean", "integer");
    assertThat(query("home", "v", "none").toString()).contains(",9007199254740993]", ",0.5]");
    assertThat(
            influxQl(
                "SELECT last(\"on\") FROM a WHERE time > now() - 3m GROUP BY time(1m) fill(-1)"))
        .contains(",-1]", ",true]");
    assertThat(influxQl("SELECT last(\"on\") FROM a, b")).contains(",true]", ",2]");
    assertThat(query("home", "v", "max").toString()).contains(",9007199254740993]", ",0.5]");
    for (String line : List.of("a v=0.5", "a on=1", "b v=9007199254740993i", "b on=true")) {
      assertThat(api.post("/write?db=home", line).is(400).body()).contains("field type conflict");
    }
    api.post("/write?db=home", "b on=2.5,v=3i").is(204);
  }

  @Test
  void an_import_changes_neither_stored_booleans_nor_its_own_numbers() {
    api.post("/write?db=home", "door open=true").is(204);
    long nanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() - 1_000);

    api.post("/api/v1/history/import?measurement=home", "door open=5i " + nanos).is(200);

    assertThat(influxQl("SELECT * FROM door")).contains(",true,null]", ",null,\"5\"]");
    api.post("/write?db=home", "door open=false").is(204);
  }

  @Test
  void a_first_word_for_no_value_does_not_turn_imported_numbers_into_strings() {
    publish("{'t': 'unavailable'}");
    soon(() -> assertThat(values("t")).containsExactly("unavailable"));

    api.post(
            "/api/v1/history/import?measurement=plant",
            "time,id,t\n%s,a,21.50".formatted(Instant.now().minusSeconds(60)))
        .is(200);

    assertThat(values("t")).containsExactly("21.5", "unavailable");
  }

  @Test
  void an_exact_deletion_keeps_the_series_with_more_tags() {
    api.post(
            "/api/v1/history/import?measurement=home&defaultTimeZone=Europe/Paris",
            "cpu,host=a load=1 %1$d\ncpu,host=a,a:b=0 load=2 %1$d"
                .formatted(Instant.now().toEpochMilli() * 1_000_000))
        .is(200);

    api.delete("/api/v1/history/measurements/home?exact=true&tag=_measurement:cpu&tag=host:a")
        .is(204);

    assertThat(influxQl("SELECT count(load), sum(load) FROM cpu")).contains(",1,2]");
  }

  @Test
  void a_linear_fill_invents_no_booleans() {
    api.post("/write?db=home&precision=m", "gate open=false 30000000\ngate open=true 30000002")
        .is(204);

    assertThat(
            influxQl(
                "SELECT last(open) FROM gate WHERE time >= 30000000m AND time <= 30000002m GROUP BY time(1m) fill(linear)"))
        .contains("[[1800000000,false],[1800000060,null],[1800000120,true]]");
    assertThat(
            influxQl(
                "SELECT mean(open) FROM gate WHERE time >= 30000000m AND time <= 30000002m GROUP BY time(1m) fill(linear)"))
        .contains("[[1800000000,0],[1800000060,0.5],[1800000120,1]]");
  }
}
