package io.relais.features.telemetry.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.features.telemetry.SampleRules;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExactValuesTest {
  private static final long NOON =
      TimeUnit.SECONDS.toNanos(Instant.parse("2026-07-01T12:00:00Z").getEpochSecond());
  private static final String NUMBER = "'fields': [{'from': 'v', 'type': 'number'}]";

  /// Returns the first value, or the reason and message of the failure.
  private static String read(String keys, String payload) {
    try {
      Point.Field field = point(keys, payload).fields().getFirst();
      return field.text() != null
          ? '"' + field.text() + '"'
          : field.integer() != null ? field.integer() + "i" : Double.toString(field.number());
    } catch (Unreadable e) {
      return e.reason() + ": " + e.getMessage();
    }
  }

  private static Point point(String keys, String payload) throws Unreadable {
    return new PointReader(SampleRules.air(keys))
        .read("air/hall", payload.replace('\'', '"').getBytes(UTF_8), NOON)
        .getFirst();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      {'v': 9007199254740991}      | 9.007199254740991E15
      {'v': 9007199254740993}      | "9007199254740993"
      {'v': -9007199254740993}     | "-9007199254740993"
      {'v': -9223372036854775808}  | "-9223372036854775808"
      {'v': 1e300}                 | 1.0E300
      air v=9007199254740993i      | "9007199254740993"
      air v=18446744073709551615u  | "18446744073709551615"
      air v=12i                    | 12.0
      """)
  void an_integer_that_a_double_cannot_hold_stays_text(String payload, String expected) {
    assertThat(read("'ignore': []", payload)).isEqualTo(expected);
  }

  @Test
  void a_field_that_must_be_a_number_refuses_an_integer_that_it_would_round() {
    String watched = "'alarms': [{'name': 'a', 'field': 'v', 'above': 1}]";

    assertThat(read(NUMBER, "{'v': 9007199254740993}"))
        .startsWith("invalid-number")
        .contains("type: integer");
    assertThat(read(NUMBER, "{'v': '9007199254740993 Wh'}")).startsWith("invalid-number");
    assertThat(read(watched, "{'v': 9007199254740993}")).startsWith("invalid-number");
    assertThat(read(NUMBER, "{'v': 9007199254740994}")).isEqualTo("9.007199254740994E15");
    assertThat(read("'fields': [{'from': 'v', 'type': 'integer'}]", "{'v': 9007199254740993}"))
        .isEqualTo("9007199254740993i");
  }

  @Test
  void a_long_string_stays_whole() {
    String text = "é".repeat(300_000);

    assertThat(read("'ignore': []", "{'v': '" + text + "'}")).isEqualTo('"' + text + '"');
  }

  @ParameterizedTest
  @CsvSource({"a\\u0000b", "a\\ud800"})
  void a_string_that_databases_cannot_hold_is_refused(String escaped) {
    assertThat(read("'ignore': []", "{'v': '" + escaped + "'}"))
        .startsWith("invalid-payload")
        .contains("\"v\"", "character 2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      1,234 W   | needs-decimal | 1234.0  | 1.234
      -123,456  | needs-decimal | -123456.0 | -123.456
      1.234 W   | 1.234   | 1.234   | 1234.0
      0,234     | 0.234   | 0.234   | 0.234
      0.234     | 0.234   | 0.234   | 0.234
      1234,567  | 1234.567 | 1234.567 | 1234.567
      9,5       | 9.5     | 9.5     | 9.5
      21.5      | 21.5    | 21.5    | 21.5
      1,234.5   | 1234.5  | 1234.5  | 1234.5
      1.234,567 | 1234.567 | 1234.567 | 1234.567
      1,234,567 | 1234567.0 | 1234567.0 | 1234567.0
      """)
  void the_decimal_setting_decides_an_ambiguous_number(
      String text, String unset, String point, String comma) {
    String payload = "{'v': '" + text + "'}";

    assertThat(read(NUMBER, payload).split(":", -1)[0]).isEqualTo(unset);
    assertThat(read(NUMBER + ", 'decimal': 'point'", payload)).isEqualTo(point);
    assertThat(read(NUMBER + ", 'decimal': 'comma'", payload)).isEqualTo(comma);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      21,5           | 21.5
      1.234          | 1234.0
      {'v': '1.234'} | 1234.0
      {'v': 1.234}   | 1.234
      {'v': '007'}   | "007"
      {'v': '1,2,3'} | "1,2,3"
      950 W          | 950.0
      1.000.000      | 1000000.0
      1.234e3        | 1234.0
      192.168.100.200 | "192.168.100.200"
      """)
  void a_decimal_comma_applies_to_fields_without_a_type_but_not_to_json_numbers(
      String payload, String expected) {
    assertThat(read("'decimal': 'comma'", payload)).isEqualTo(expected);
  }

  @Test
  void a_decimal_comma_applies_to_the_cells_of_text_formats() {
    assertThat(read("'decimal': 'comma', 'format': 'csv'", "1.234;5")).isEqualTo("1234.0");
    assertThat(read("'decimal': 'comma', 'format': 'pairs'", "v=1.234")).isEqualTo("1234.0");
  }

  @Test
  void a_tab_at_the_start_of_a_row_follows_an_empty_cell() throws Unreadable {
    assertThat(point("'format': 'csv'", "\t40\t1013\n").fields())
        .map(Point.Field::name)
        .containsExactly("1", "2");
  }

  @Test
  void a_plain_integer_keeps_its_digits_if_it_is_written_with_a_fraction() {
    assertThat(read("'fields': [{'from': 'value', 'type': 'integer'}]", "9007199254740993.0"))
        .isEqualTo("9007199254740993i");
  }

  @Test
  void with_a_decimal_point_a_list_stays_text() {
    assertThat(read("'decimal': 'point'", "{'v': '1,2'}")).isEqualTo("\"1,2\"");
    assertThat(read("'decimal': 'point'", "{'v': '1,234.5'}")).isEqualTo("1234.5");
    assertThat(read("'decimal': 'point'", "950.5 W")).isEqualTo("950.5");
  }

  @Test
  void a_template_prints_numbers_with_a_point_whatever_the_setting() {
    String keys =
        "'decimal': 'comma', 'fields': [{'from': '#', 'name': 'v', 'template': '{{ value_json.v }}'}]";

    assertThat(read(keys, "{'v': 1.234}")).isEqualTo("1.234");
    assertThat(read(keys, "{'v': '1,234'}")).isEqualTo("1.234");
  }

  @Test
  void a_local_time_that_is_ahead_of_its_arrival_needs_a_time_zone() throws Unreadable {
    String timed = "'time-field': 't'";
    String local = "{'t': '2026-07-01T14:00:00', 'v': 1}";

    assertThat(read(timed, local)).startsWith("needs-time-zone").contains("time-zone");
    assertThat(point(timed + ", 'time-zone': 'Europe/Paris'", local).timeNanos()).isEqualTo(NOON);
    assertThat(read(timed + ", 'time-zone': 'UTC'", local)).isEqualTo("1.0");
    assertThat(read(timed, "{'t': '2026-07-01T14:00:00Z', 'v': 1}")).isEqualTo("1.0");
    assertThat(read(timed, "{'t': '2026-07-01T12:10:00', 'v': 1}")).isEqualTo("1.0");
  }
}
