package io.relais.features.telemetry.proposal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.ProposedRule;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.NoLibraries;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.TimeSpellings;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleProposalTest {
  private static final String OBJECT = "{\"t\":1}";

  private static Arrival message(String topic, String payload) {
    return Arrival.now(topic, payload.getBytes(UTF_8), null, _ -> "");
  }

  private static Rule propose(Stream<Arrival> messages, String... taken) {
    return RuleProposal.of(
        messages.toList(), "", null, List.of(taken), new NoLibraries(), new Questions(Map.of()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      plant/boiler                                            | {"t":1} | plant/{machine}
      plant/lyon/press                                        | {"t":1} | plant/{site}/{machine}
      zigbee2mqtt/bedroom                                     | {"t":1} | zigbee2mqtt/{device}
      tele/plug/SENSOR                                        | {"t":1} | tele/{device}/SENSOR
      plant/lyon/m1                                           | {"t":1} | plant/{site}/{machine}
      plant/lyon/press plant/nantes/robot                     | {"t":1} | plant/{site}/{machine}
      plant/lyon/press plant/nantes/press                     | {"t":1} | plant/{site}/{machine}
      tele/plug/SENSOR tele/lamp/SENSOR tele/lamp/STATE       | {"t":1} | tele/{device}/SENSOR
      acme/meters/east acme/meters/west                       | {"t":1} | acme/meters/{meter}
      acme/line1/line2                                        | {"t":1} | acme/{line}/{line2}
      home/kitchen/light home/hall/noise                      | 21      | home/{room}/{field}
      home/temperature/kitchen home/humidity/hall             | 21      | home/{field}/{room}
      garage/sensor/distance/state                            | 21      | {device}/sensor/{field}/state
      garage/sensor/temperature/state attic/sensor/humidity/state | 21      | {device}/sensor/{field}/state
      home/garage/distance/state                              | 21      | home/{room}/{field}/state
      temperature/north temperature/south                     | 21      | temperature/{device}
      /sensors/17                                             | 21      | /sensors/{sensor}
      alone                                                   | ON      | alone
      864636060329170/update                                  | {"t":1} | {device}/update
      north/data south/data                                   | {"t":1} | {device}/data
      v/1/2/3/4/5/6/7/8/9 v/1/2/3/4/5/6/7/8/0                 | {"t":1} | v/{site}/{area}/{group}/{device}/{level}/{level2}/{level3}/{level4}/{level5}
      a/{b                                                    | {"t":1} | a/{device}
      shellies/plug-A1/relay/0/power                          | 1       | shellies/{device}/relay/{channel}/{field}
      shellyplus1-0a0b/status/switch:0                        | {"t":1} | {device}/status/{component}
      N/0a0b/battery/1/Soc                                    | {"t":1} | N/{portal}/{service}/{instance}/{field}
      homie/probe/temperature/degrees                         | 1       | homie/{device}/{node}/{field}
      """)
  void topic_levels_get_names_in_the_proposed_filter(String topics, String payload, String filter) {
    assertThat(propose(Stream.of(topics.split(" ")).map(topic -> message(topic, payload))).filter())
        .isEqualTo(filter);
  }

  @Test
  void many_entities_become_series_instead_of_columns() {
    assertThat(
            propose(
                    IntStream.range(0, 300)
                        .mapToObj(i -> message("house/sensor/e" + i + "/state", "1")))
                .filter())
        .isEqualTo("{device}/sensor/{entity}/state");
  }

  @Test
  void topics_with_other_payloads_do_not_widen_a_filter() {
    assertThat(
            propose(
                    Stream.of(
                        message("plant/a", OBJECT),
                        message("plant/b", "{\"command\":1}"),
                        message("plant/c", "on")))
                .filter())
        .isEqualTo("plant/a");
  }

  @Test
  void a_list_of_tags_is_read_by_name() {
    Rule rule =
        propose(
            Stream.of(
                message(
                    "plc",
                    """
        {"values": [{"id": "a", "v": 1, "t": 1772366400000}, {"id": "b", "v": 2, "t": 1772366400000}]}""")));

    assertThat(
            Stream.of(
                rule.layout().readings(),
                rule.layout().nameField(),
                rule.layout().valueField(),
                rule.timeField()))
        .containsExactly("values", "id", "v", "t");
  }

  @ParameterizedTest
  @CsvSource({
    "Île Nord/a, ile-nord",
    "工場/a, values",
    "plant/m1/state, plant-state",
    "plant/m1, plant-3"
  })
  void a_name_is_plain_and_not_taken(String topic, String name) {
    assertThat(propose(Stream.of(message(topic, OBJECT)), "plant", "plant-2").name())
        .isEqualTo(name);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"950 W | 1.2 kW", "1.234,5 kWh | 1.235 kWh", "1,234 kWh | 1,234.5 kWh"})
  void strings_that_would_convert_to_wrong_numbers_get_no_type(String first, String second) {
    assertThat(propose(Stream.of(message("a", first), message("a", second))).fields()).isEmpty();
  }

  @Test
  void a_clock_time_among_key_value_pairs_does_not_prevent_detecting_the_format() {
    assertThat(propose(Stream.of(message("a", "p1=1,w1=23,f1=23:59,e1="))).layout().format())
        .isEqualTo(Format.PAIRS);
  }

  @Test
  void a_time_after_a_dash_is_not_read_as_a_zone_offset() {
    assertThat(TimeSpellings.read("2026-12-29-16:55:21"))
        .isEqualTo(TimeSpellings.read("2026-12-29 16:55:21"));
  }

  @Test
  void a_time_field_is_detected_even_if_its_value_is_wrapped_in_an_object() {
    String payload = "{'id':{'val':'%s'},'ts':{'val':'%s'},'u':{'val':'3.5'}}".replace('\'', '"');
    Rule rule =
        propose(
            Stream.of("17080008", "17080009")
                .map(id -> message("extapi/data/sso", payload.formatted(id, Instant.now()))));

    assertThat(rule.timeField()).isEqualTo("ts.val");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    {"id": {"val": "1708000%d"}, "u": {"val": "3.5"}}    | tag:id.val
    {"t": 4.%d, "1": [4.02, 9.9, "2026-03-01 12:00:00"]} | ignore:1
    """)
  void a_wrapped_id_and_a_list_with_a_time_lead_to_a_question(String payload, String id) {
    var questions = new Questions(Map.of());

    RuleProposal.of(
        Stream.of(1, 7, 1, 7).map(digit -> message("a/b", payload.formatted(digit))).toList(),
        "",
        null,
        List.of(),
        new NoLibraries(),
        questions);

    assertThat(questions.asked()).map(ProposedRule.Question::id).contains(id);
  }
}
