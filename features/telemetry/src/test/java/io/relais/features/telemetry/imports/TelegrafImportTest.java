package io.relais.features.telemetry.imports;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Json;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.rules.history.Column;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Series;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that importing the rows that Telegraf stored for a message gives the same points as
/// reading the original message with the rule.
class TelegrafImportTest {
  private static final long NANOS = 1_772_366_400_000_000_000L;
  private static final String TASMOTA = "{'filter': 'tele/{device}/SENSOR'}";

  @TempDir Path folder;
  private final List<Column> history = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  private record Stored(List<Column> all) implements Measurement {
    @Override
    public String name() {
      return "home";
    }

    @Override
    public NavigableMap<String, Series> series() {
      return new TreeMap<>();
    }

    @Override
    public List<Column> columns(Column.Kind kind) {
      return all.stream().filter(column -> column.kind() == kind).toList();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mqtt_consumer,host=pi,topic=tele/washer/SENSOR ENERGY_Total=5 1772366400000000000",
        "tasmota,dc=home,topic=tele/washer/SENSOR ENERGY_Total=5 1772366400000000000",
        "name,time,ENERGY_Total,host,topic\nmqtt_consumer,1772366400000000000,5,pi,tele/washer/SENSOR",
        "name,tags,time,ENERGY_Total\nmqtt_consumer,\"host=pi,topic=tele/washer/SENSOR\",1772366400000000000,5",
        ",result,table,_time,_value,_field,_measurement,host,topic\n,,0,2026-03-01T12:00:00Z,5,ENERGY_Total,mqtt_consumer,pi,tele/washer/SENSOR",
        ",result,table,_time,_measurement,host,topic,ENERGY_Total\n,,0,2026-03-01T12:00:00Z,mqtt_consumer,pi,tele/washer/SENSOR,5",
        "{\"ENERGY_Total\":5,\"host\":\"pi\",\"time\":\"2026-03-01T12:00:00\",\"topic\":\"tele/washer/SENSOR\"}"
      })
  void every_export_of_influxdb_joins_the_live_series(String file) throws Exception {
    assertThat(imported(TASMOTA, file))
        .isEqualTo(live(TASMOTA, "tele/washer/SENSOR", "{'ENERGY': {'Total': 5}}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      'filter': 'tele/{device}/SENSOR' | tele/a/SENSOR | {'ENERGY': {'Power': [1, 2]}} | ENERGY_Power_0=1,ENERGY_Power_1=2
      'filter': 'tele/{device}/SENSOR' | tele/a/SENSOR | {'SML': {'Total_in': 1, 'power_l1': 2}} | SML_Total_in=1,SML_power_l1=2
      'filter': 'tele/{device}/STATE' | tele/a/STATE | {'Wifi': {'RSSI': 1}} | Wifi_RSSI=1
      'filter': 'tele/+/SENSOR' | tele/a/SENSOR | {'ENERGY': {'Total': 1}} | ENERGY_Total=1
      'filter': 'tele/a/SENSOR' | tele/a/SENSOR | {'ENERGY': {'Total': 1}} | ENERGY_Total=1
      'filter': 'z/{device}' | z/a | {'battery_low': 1, 'temp_1': 2, 'TempC_DS': 3} | battery_low=1,temp_1=2,TempC_DS=3
      'filter': 'home/{room}/{field}' | home/hall/humidity | 40 | value=40
      'filter': 'home/{room}/{field}' | home/hall/air_quality | 21.5 | value="21.5"
      'filter': 'home/{room}/{field}' | home/hall/air | {'co2': 600} | co2=600
      'filter': 'home/{field...}' | home/hall/0/power | 7 | value=7
      'filter': 'home/{room}' | home/hall | 7 | value=7
      'filter': 'N/{id}/{field}', 'value-field': 'value' | N/a/Soc | {'value': 7, 'max': 9} | value=7,max=9
      'filter': 'a', 'name-field': 'n', 'value-field': 'v' | a | {'n': 'temp', 'v': 7} | n="temp",v=7
      'filter': 'a', 'fields': [{'from': 'e.total_in', 'name': 'kwh', 'scale': 0.5}] | a | {'e': {'total_in': 8}, 'x': 1} | e_total_in=8,x=1
      'filter': 'a', 'fields': [{'from': 'up.decoded_payload'}] | a | {'up': {'decoded_payload': {'soil_temp': 8}}} | up_decoded_payload_soil_temp=8
      'filter': 'a', 'fields': [{'from': 'POWER', 'map': ['ON=1']}] | a | {'POWER': 'ON'} | POWER="ON"
      'filter': 'a', 'ignore': ['wifi'], 'time-field': 'ts' | a | {'wifi': {'rssi': 1}, 'ts': 1772366400, 't': 2} | wifi_rssi=1,ts=1772366400,t=2
      'filter': 'a', 'fields': [{'from': 'battery'}] | a | {'battery': 9, 'battery_low': 0} | battery=9,battery_low=0
      'filter': 'a', 'ignore': ['power'] | a | {'power': 9, 'power_factor': 1} | power=9,power_factor=1
      'filter': 'a', 'tags': ['meta.id'] | a | {'meta': {'id': 11}, 't': 2} | meta_id=11,t=2
      """)
  void an_empty_history_gets_the_fields_of_live_messages(
      String settings, String topic, String payload, String fields) throws Exception {
    String rule = "{" + settings + "}";

    assertThat(imported(rule, line(topic, fields))).isEqualTo(live(rule, topic, payload));
  }

  @Test
  void existing_history_columns_decide_which_underscores_mean_nesting() throws Exception {
    String rule = "{'filter': 'shelly/{device}'}";
    stored(Column.Kind.NUMBER, "aenergy.total", "AC_Power");

    assertThat(imported(rule, line("shelly/a", "aenergy_total=1,aenergy_minute_ts=2,AC_Power=3")))
        .isEqualTo(
            live(rule, "shelly/a", "{'aenergy': {'total': 1, 'minute_ts': 2}, 'AC_Power': 3}"));
  }

  @Test
  void rows_go_to_the_live_columns_instead_of_the_columns_of_an_earlier_import() throws Exception {
    stored(Column.Kind.TAG, "device", "host", "topic");
    stored(Column.Kind.NUMBER, "ENERGY_Total", "ENERGY.Total");

    assertThat(imported(TASMOTA, line("tele/a/SENSOR", "ENERGY_Total=5")))
        .isEqualTo(live(TASMOTA, "tele/a/SENSOR", "{'ENERGY': {'Total': 5}}"));
  }

  @Test
  void a_guessed_name_is_reported() throws Exception {
    imported(TASMOTA, line("tele/a/SENSOR", "ENERGY_Total=5"));

    assertThat(notes).anyMatch(note -> note.contains("ENERGY_Total is assumed to be ENERGY.Total"));
  }

  @Test
  void rows_of_other_topics_are_left_out_and_counted() throws Exception {
    String file =
        "cpu,host=pi idle=99 1772366400000000000\n"
            + line("tele/a/STATE", "Heap=25")
            + line("tele/a/SENSOR", "t=5");

    assertThat(imported(TASMOTA, file)).isEqualTo(live(TASMOTA, "tele/a/SENSOR", "{'t': 5}"));
    assertThat(notes).anyMatch(note -> note.matches("2 rows are left out.*tele/a/STATE.*"));
  }

  @Test
  void a_file_without_a_matching_topic_is_refused() {
    assertThatThrownBy(() -> imported(TASMOTA, line("stat/a/RESULT", "t=5")))
        .hasMessageContainingAll("stat/a/RESULT", "tele/{device}/SENSOR");
  }

  @ParameterizedTest
  @ValueSource(strings = {"acme/tele/{device}/SENSOR", "{tenant}/tele/{device}/SENSOR"})
  void topics_get_the_mount_point_of_a_tenant(String filter) throws Exception {
    String rule = "{'filter': '" + filter + "'}";
    String[] tags = filter.startsWith("{") ? new String[] {"tenant:acme"} : new String[0];

    assertThat(imported(rule, line("tele/a/SENSOR", "t=5"), tags))
        .isEqualTo(live(rule, "acme/tele/a/SENSOR", "{'t': 5}"));
  }

  @Test
  void a_tag_that_distinguishes_devices_on_one_topic_is_kept() throws Exception {
    String file = line("radio,id=1", "t=5") + line("radio,id=2", "t=6").replace("=pi", "=nas");

    assertThat(imported("{'filter': 'radio'}", file))
        .map(point -> point.tags().toString())
        .containsExactly("{id=1}", "{id=2}");
  }

  @Test
  void one_tag_value_for_the_topics_of_two_devices_is_refused() {
    String file = line("tele/a/SENSOR", "t=5") + line("tele/b/SENSOR", "t=6");

    assertThatThrownBy(() -> imported(TASMOTA, file, "device:washer"))
        .hasMessageContaining("--tag device:washer would merge");
  }

  @Test
  void a_tag_of_the_rule_in_a_row_of_its_own_is_refused() {
    String file = line("radio", "id=1") + line("radio", "t=6");

    assertThatThrownBy(() -> imported("{'filter': 'radio', 'tags': ['id']}", file))
        .hasMessageContainingAll("Line 1", "tag id", "one row");
  }

  @Test
  void an_option_can_take_a_tag_from_another_column_than_the_topic() throws Exception {
    assertThat(imported(TASMOTA, line("tele/a/SENSOR", "t=5"), "device=host").getFirst().tags())
        .hasToString("{device=pi}");
  }

  @Test
  void options_keep_the_host_or_the_whole_row() throws Exception {
    String file = line("tele/a/SENSOR", "ENERGY_Total=5");

    assertThat(imported(TASMOTA, file, "host").getFirst().tags())
        .hasToString("{device=a, host=pi}");
    assertThat(imported(TASMOTA, file, "topic", "device:x").getFirst().fields())
        .containsExactly(Point.Field.of("ENERGY_Total", 5));
  }

  @Test
  void payloads_in_line_protocol_keep_their_tags_and_names() throws Exception {
    String rule = "{'filter': 'in/{site}'}";
    stored(Column.Kind.TAG, "site", "measurement", "host");

    assertThat(imported(rule, "air,floor=2,host=a,topic=in/x CO2_Level=6 " + NANOS))
        .isEqualTo(live(rule, "in/x", "air,floor=2,host=a CO2_Level=6"));
  }

  @Test
  void an_export_of_relais_is_not_renamed_or_scaled_again() throws Exception {
    String rule = "{'filter': 'a/{site}/{field}/#', 'fields': [{'from': 'air.t', 'scale': 0.5}]}";

    assertThat(imported(rule, "time,site,topic,air.t\n2026-03-01T12:00:00Z,x,a/x/air/1,4"))
        .isEqualTo(live(rule, "a/x/air/1", "{'t': 8}"));
  }

  private void stored(Column.Kind kind, String... names) {
    Stream.of(names).forEach(name -> history.add(new Column(history.size(), kind, name, name)));
  }

  private static String line(String topic, String fields) {
    return "mqtt_consumer,host=pi,topic=%s %s %d\n".formatted(topic, fields, NANOS);
  }

  private static Rule rule(String json) {
    return ConfigurationLoader.rule("home", Json.MAPPER.readTree(json.replace('\'', '"')))
        .rule("home");
  }

  private static List<Point> live(String rule, String topic, String payload) throws Unreadable {
    return new PointReader(rule(rule))
        .read(topic, payload.replace('\'', '"').getBytes(UTF_8), NANOS);
  }

  private List<Point> imported(String rule, String text, String... tags) throws Exception {
    try (var file =
        new FilePoints(
            Files.writeString(folder.resolve("file"), text),
            StandardCharsets.UTF_8,
            false,
            rule(rule),
            history.isEmpty() ? null : new Stored(history),
            new Import.Options(List.of(tags), List.of(), null, null, null, null, false, null),
            NANOS / 1_000_000)) {
      notes.addAll(file.check(_ -> {}).reading().notes());
      List<Point> points = new ArrayList<>();
      file.read(points::add);
      return points;
    }
  }
}
