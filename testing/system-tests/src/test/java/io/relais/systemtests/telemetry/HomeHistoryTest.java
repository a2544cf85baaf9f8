package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.alarms;
import static io.relais.systemtests.telemetry.Asking.rule;
import static io.relais.systemtests.telemetry.Asking.settled;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the time series features for home use: meter readings, days in a local time zone, and
/// spreadsheet import and export.
class HomeHistoryTest {
  @RegisterExtension
  private static final EmbeddedRelais RELAIS =
      EmbeddedRelais.start("admin.password=" + Api.PASSWORD, "telemetry.history.retention=never");

  @AutoClose private static final Api API = Api.ready(RELAIS.api());

  @TempDir Path folder;

  private final MqttSocket device =
      RELAIS.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT);

  private static Api.Answer upload(String query, String file) {
    return API.post("/api/v1/history/import?measurement=" + query, file);
  }

  private static List<String> curve(String query) {
    return API.get("/api/v1/history/query?measurement=" + query)
        .is(200)
        .content()
        .at("/series/0/points")
        .valueStream()
        .map(point -> Instant.ofEpochMilli(point.get(0).asLong()) + " " + point.get(1).asString())
        .toList();
  }

  @Test
  void a_counter_gives_the_consumption_of_local_days_across_summer_time_and_a_reset() {
    rule(API, "meter", "{'filter': 'meter'}");
    upload(
            "meter&timeZone=Europe/Paris",
            """
        Meter readings
        Date;Time;kwh
        20.03.2026;12:00;100
        28.03.2026;00:30;101,5
        28.03.2026;23:30;110
        29.03.2026;00:30;112
        29.03.2026;12:00;3
        29.03.2026;23:30;5
        30.03.2026;00:30;6
        """)
        .is(200);

    assertThat(
            curve(
                "meter&field=kwh&aggregate=increase&step=1d&timeZone=Europe/Paris&from=2026-03-27T23:00:00Z&to=2026-04-01T00:00:00Z"))
        .containsExactly(
            "2026-03-27T23:00:00Z 10.0", "2026-03-28T23:00:00Z 7.0", "2026-03-29T22:00:00Z 1.0");
  }

  @Test
  void a_range_can_begin_with_the_last_state_before_it() {
    rule(API, "door", "{'filter': 'door'}");
    upload("door", "time,state\n2026-01-01,closed\n2026-01-02,open\n").is(200);
    String query = "door&field=state&aggregate=none&from=2026-03-01T00:00:00Z";

    assertThat(curve(query)).isEmpty();
    assertThat(curve(query + "&previous=true")).containsExactly("2026-01-02T00:00:00Z open");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "time = '2026-03-01T12:00:00+01:00'",
        "time BETWEEN '2026-03-01 06:00-05' AND '2026-03-01 06:01-05'",
        "time = TIMESTAMPTZ '2026-03-01 12:00:00+01'",
        "time >= to_timestamp(1772362800)",
        "hour(time AT TIME ZONE 'Europe/Paris') = 12",
        "note = '2026-03-01T12:00:00+01:00'"
      })
  void sql_supports_offsets_and_time_zones(String condition) {
    rule(API, "zones", "{'filter': 'zones', 'timeField': 'at', 'timeZone': 'Europe/Paris'}");
    device.publish(
        "zones",
        json(
            "[{'at': '2026-03-01 11:00', 'n': 1}, {'at': '2026-03-01 12:00', 'n': 2, 'note': '2026-03-01T12:00:00+01:00'}]"),
        1);
    settled(API, "zones");

    assertThat(sql(API, "SELECT n FROM zones WHERE " + condition)).isEqualTo("[[2.0]]");
  }

  @Test
  void a_buffer_that_is_sent_again_counts_once() {
    rule(API, "buffer", "{'filter': 'buffer', 'timeField': 'ts', 'readings': 'r'}");
    String first = "{'battery': 9, 'r': [{'ts': 1772366400, 'n': 1}, {'ts': 1772366401, 'n': 2}";
    device.publish("buffer", json(first + "]}"), 1).publish("buffer", json(first + "]}"), 1);
    settled(API, "buffer");

    device.publish("buffer", json(first + ", {'ts': 1772366402, 'n': 4}]}"), 1);

    settled(API, "buffer");
    assertThat(sql(API, "SELECT count(*), sum(n) FROM buffer")).isEqualTo("[[3,7.0]]");
    assertThat(curve("buffer&field=n&aggregate=sum&step=1d&from=2026-03-01T00:00:00Z"))
        .containsExactly("2026-03-01T00:00:00Z 7.0");
  }

  @Test
  void exported_strings_do_not_become_formulas_and_are_imported_unchanged() {
    rule(API, "sheet", "{'filter': 'sheet/{name}'}");
    rule(API, "copy", "{'filter': 'copy/{name}'}");
    device.publish("sheet/@a", json("{'=b': '=1+1', 'n': -2}"), 1);
    settled(API, "sheet");
    String export = "/api/v1/history/export?measurement=sheet";

    String file = API.get(export).is(200).body();

    assertThat(file).startsWith("time,name,'=b,n\n").endsWith(",'@a,'=1+1,-2.0\n");
    assertThat(API.get(export + "&raw=true").body()).isEqualTo(file.replace("'", ""));
    assertThat(API.post("/api/v1/history/sql/export", json("{'sql': 'FROM sheet'}")).body())
        .contains("'=b", ",'@a,'=1+1,-2.0");
    upload("copy", file).is(200);
    assertThat(sql(API, "FROM copy")).isEqualTo(sql(API, "FROM sheet"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      yesterday,1     | is not a time
      2026-01-02,1,5  | the header has 2 columns
      2026-01-02,"1   | unclosed quotation mark
      """)
  void an_invalid_line_is_reported_and_nothing_is_imported(String line, String cause) {
    rule(API, "wrong", "{'filter': 'wrong'}");

    assertThat(upload("wrong", "time,n\r\n2026-01-01,1\r\n" + line).is(400).body())
        .contains("Line 3", cause);
    assertThat(settled(API, "wrong").get("received").asInt()).isZero();
  }

  @Test
  void alarms_handle_a_decimal_comma_and_a_sensor_that_only_reports_unavailable() {
    rule(
        API,
        "fridge",
        "{'filter': 'fridge', 'alarms': [{'name': 'warm', 'field': 'value', 'above': 8}, {'name': 'dead', 'silenceSeconds': 2}]}");

    device.publish("fridge", "9,5 °C", 1);

    soon(
        () -> {
          device.publish("fridge", "unavailable", 1);
          assertThat(alarms(API))
              .contains("value-out-of-range fridge/warm", "value-missing fridge/dead");
        });
  }

  @Test
  @Tag("faults")
  void wide_rules_leave_columns_for_the_others() {
    try (var small = EmbeddedRelais.start()) {
      Api api = Api.ready(small);
      MqttSocket client = small.clients().connected(MQTT_5);
      IntStream.range(0, 11).forEach(i -> rule(api, "wide" + i, "{'filter': 'wide'}"));
      rule(api, "narrow", "{'filter': 'narrow'}");
      client.publish("wide", Collections.nCopies(200, 1).toString(), 1);
      IntStream.range(0, 11).forEach(i -> settled(api, "wide" + i));

      client.publish("narrow", "[1, 2, 3]", 1);

      settled(api, "narrow");
      assertThat(sql(api, "SELECT \"2\" FROM narrow")).isEqualTo("[[3.0]]");
    }
  }

  @Test
  void an_import_keeps_its_order_through_the_repeated_hour_at_the_end_of_summer_time() {
    rule(API, "autumn", "{'filter': 'autumn'}");

    upload(
            "autumn&timeZone=Europe/Paris",
            Stream.of("01:30,1", "02:00,2", "02:30,3", "02:00,4", "02:30,5", "03:00,6")
                .map(row -> "2026-10-25," + row + "\n")
                .collect(Collectors.joining("", "Date,Hour,n\n", "")))
        .is(200);

    assertThat(sql(API, "SELECT n::INT FROM autumn ORDER BY time"))
        .isEqualTo("[[1],[2],[3],[4],[5],[6]]");
    assertThat(upload("autumn", "time;n\n2026-01-01;1.001\n2026-01-02;950").is(400).body())
        .contains("Line 2", "thousands");
  }

  @Test
  void a_value_of_bad_quality_is_left_out() {
    rule(API, "plc", "{'filter': 'plc', 'nameField': 'id', 'valueField': 'v'}");

    device.publish(
        "plc", json("[{'id': 'a', 'v': 5, 'q': true}, {'id': 'b', 'v': 0, 'q': false}]"), 1);

    settled(API, "plc");
    assertThat(sql(API, "SELECT * EXCLUDE time FROM plc")).isEqualTo("[[5.0]]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"csv", "parquet"})
  @Tag("tools")
  void exported_data_is_imported_unchanged_and_without_duplicates(String format)
      throws IOException {
    List<String> pieces =
        List.of(
            "", " ", "x", ";", "=1+1", "'", "\"", ",", "21", "007", "1.250", "9,5", "true", "none",
            "-", "@", "é", "\\", " kW", "\t", "\n", "\r", "#");
    var random = new Random(format.hashCode());
    IntFunction<String> text =
        kinds ->
            random
                .ints(1 + random.nextInt(3), 0, kinds)
                .mapToObj(pieces::get)
                .collect(Collectors.joining());
    rule(
        API,
        format,
        "{'filter': '"
            + format
            + "', 'tags': ['tag'], 'timeField': 'at', 'otherFields': true, 'fields': [{'from': 's', 'type': 'text'}]}");
    rule(API, format + "2", "{'filter': 'nothing/{tag}'}");
    List<Map<String, Object>> readings = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      readings.add(
          Map.of(
              "at",
              random.nextLong(1L << 60, 3L << 59),
              "tag",
              text.apply(pieces.size()),
              "s",
              text.apply(pieces.size()),
              "a;=b, c",
              i % 2 == 0
                  ? random.nextInt(9_999) / 1e3
                  : Math.scalb(random.nextGaussian(), random.nextInt(-200, 200))));
    }
    device.publish(format, Json.MAPPER.writeValueAsString(readings), 1);
    settled(API, format);
    Path file = folder.resolve("export");
    try (var client = new ApiClient(URI.create("http://127.0.0.1:" + RELAIS.api().getPort()))) {
      client.signIn("admin", Api.PASSWORD);
      client.download(
          "GET",
          "/api/v1/history/export?from=2000-01-01T00:00:00Z&measurement="
              + format
              + "&format="
              + format,
          null,
          file);
      for (String into : List.of(format + "2", format + "2", format)) {
        client.upload("POST", "/api/v1/history/import?measurement=" + into, file);
      }
    }

    String rows = "SELECT time, tag, s, \"a;=b, c\" FROM " + format;
    assertThat(sql(API, rows + " EXCEPT " + rows + "2")).isEqualTo("[]");
    assertThat(sql(API, "SELECT count(*) FROM (" + rows + " UNION ALL " + rows + "2)"))
        .isEqualTo("[[2000]]");
    if (format.equals("csv")) {
      assertThat(Files.readString(file)).doesNotContainPattern("[;\\t\\n]\"*[=@]");
    }
  }

  @Test
  void local_times_have_a_fixed_width_and_can_be_imported_across_the_repeated_hour() {
    rule(API, "clocks", "{'filter': 'clocks'}");
    rule(API, "clocks2", "{'filter': 'clocks2'}");
    upload(
            "clocks",
            """
        time,t
        2025-03-30T00:59:59.999Z,1
        2025-03-30T01:00:00Z,2
        2025-10-26T00:00:00Z,3
        2025-10-26T00:30:00.5Z,4
        2025-10-26T01:00:00Z,5
        2025-10-26T01:30:00.5Z,6
        2025-10-26T02:00:00Z,7
        """)
        .is(200);

    String file = exportLocal("clocks&from=2025-01-01&timeZone=Europe/Paris").is(200).body();
    upload("clocks2&timeZone=Europe/Paris", file).is(200);

    assertThat(file)
        .isEqualTo(
            """
        time,t
        2025-03-30 01:59:59.999,1.0
        2025-03-30 03:00:00.000,2.0
        2025-10-26 02:00:00.000,3.0
        2025-10-26 02:30:00.500,4.0
        2025-10-26 02:00:00.000,5.0
        2025-10-26 02:30:00.500,6.0
        2025-10-26 03:00:00.000,7.0
        """);
    assertThat(sql(API, "FROM clocks2 ORDER BY t")).isEqualTo(sql(API, "FROM clocks ORDER BY t"));
  }

  @ParameterizedTest
  @CsvSource({
    "from=2025-01-01&aggregate=none, 2025-07-01 23:59:59.999",
    "from=2025-01-01&aggregate=none&timeZone=-03:30&raw=true, 2025-07-01 20:29:59.999",
    "from=2025-01-01&step=500ms, 2025-07-01 23:59:59.500",
    "from=2025-01-01&step=1d&aggregate=last&timeZone=Asia/Kathmandu, 2025-07-02 00:00:00",
    "from=2025-06-01&step=1y&timeZone=Europe/Paris, 2025-01-01 00:00:00",
    "from=2025-12-01&previous=true&timeZone=Europe/Paris, 2025-07-02 01:59:59.999"
  })
  void local_times_have_milliseconds_unless_all_are_steps_of_whole_seconds(
      String query, String expected) {
    rule(API, "precise", "{'filter': 'precise'}");
    upload("precise", "time,t\n2025-07-01T23:59:59.999999999Z,1\n").is(200);

    String file = exportLocal("precise&field=t&" + query).is(200).body();

    assertThat(file.lines()).containsExactly("time,t", expected + ",1.0");
  }

  @Test
  void an_export_can_name_its_value_column() {
    rule(API, "named", "{'filter': 'named'}");
    upload("named", "time,e\n2025-07-01T12:00:00Z,1\n").is(200);

    String file =
        exportLocal("named&field=e&from=2025-01-01&label=e%20(sum,%20kWh)").is(200).body();

    assertThat(file).startsWith("time,\"e (sum, kWh)\"\n");
    assertThat(exportLocal("named&label=e").is(400).body()).contains("needs a field");
  }

  @Test
  void local_times_are_refused_for_parquet() {
    assertThat(exportLocal("any&format=parquet").is(400).body()).contains("applies only to CSV");
  }

  private static Api.Answer exportLocal(String query) {
    return API.get("/api/v1/history/export?localTime=true&measurement=" + query);
  }

  @Test
  void a_dry_run_shows_how_a_file_is_read_and_writes_nothing() {
    rule(API, "dry", "{'filter': 'dry/{room}'}");

    assertThat(
            upload("dry&dryRun=true", "Time,Room,p\n2026-01-01 12:00,hall,1 kW\n").is(200).body())
        .contains("\"series\":1", "number in kW", "Room is the tag room", "2026-01-01T12:00:00Z");
    assertThat(settled(API, "dry").get("received").asInt()).isZero();
  }

  @Test
  void rules_that_would_trigger_each_other_publish_once_and_raise_an_alarm() {
    IntStream.range(0, 8)
        .forEach(
            i ->
                rule(
                    API,
                    "echo" + i,
                    "{'filter': 'echo/#', 'republish': {'topic': 'echo/" + i + "'}}"));

    device.publish("echo/in", "1", 1);

    soon(() -> assertThat(settled(API, "echo0").at("/failures/loop").asInt(0)).isEqualTo(7));
    soon(() -> assertThat(alarms(API)).contains("limit-reached telemetry.rules.echo0"));
    assertThat(settled(API, "echo0").get("received").asInt()).isEqualTo(9);
  }
}
