package io.relais.rules.rule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.spi.Point;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PointReaderTest {
  /// 2026-01-01T00:00:00Z.
  private static final long ARRIVAL = 1_767_225_600_000_000_000L;

  private static final Rule PLANT = Rule.of("plant", "plant/{site}");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      plant/{site}/{machine} | plant/lyon/m1 | 1       | {machine=m1, site=lyon} value=1.0
      plant/{site}/{machine} | plant//m1     | 1       | {machine=m1} value=1.0
      plant/{site}/+         | plant/lyon/   | 1       | {site=lyon, topic=plant/lyon/} value=1.0
      plant/{site}/#         | plant/lyon    | 1       | {site=lyon, topic=plant/lyon} value=1.0
      plant/{site}           | plant/lyon/m1 | 1       | {topic=plant/lyon/m1} value=1.0
      plant/{field}          | plants/lyon   | 1       | {topic=plants/lyon} value=1.0
      plant/{site}           | plant         | 1       | {topic=plant} value=1.0
      home/{room}/{field}    | home/hall/lux | 1       | {room=hall} lux=1.0
      home/{room}/{field}    | home/hall/air | {"t":1} | {room=hall} air.t=1.0
      """)
  void the_topic_gives_tags_and_names(String filter, String topic, String payload, String expected)
      throws Unreadable {
    List<Point> points =
        new PointReader(Rule.of("r", filter)).read(topic, payload.getBytes(UTF_8), ARRIVAL);

    assertThat(points).map(point -> point.tags() + " " + fields(point)).containsExactly(expected);
    assertThat(points.getFirst().timeNanos()).isEqualTo(ARRIVAL);
  }

  @Test
  void named_levels_become_wildcards_in_the_mqtt_filter() {
    assertThat(Rule.of("r", "/a/{b}/+/{field}/#").topicFilter()).isEqualTo("/a/+/+/+/#");
  }

  @Test
  void the_empty_filter_of_a_database_matches_no_topic() {
    assertThat(List.of("", "/", "a")).noneMatch(new NamedFilter("")::matches);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"$SYS/#", "a/#/b", "a+", "a{b}", "{}", "{a}/{A}", "{time}", "{topic}/+", "a\0"})
  void invalid_filters_are_refused(String filter) {
    assertThatThrownBy(() -> new NamedFilter(filter)).isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      {"a":{"b":[1,{"c":true}]},"n":null}   | a.b.0=1.0 a.b.1.c=1.0
      [{"a":1},{"a":false}]                 | 0.a=1.0 1.a=0.0
      {"a":1,"a":2,"huge":1e999}            | a=2.0
      ["21.5","-3","0","007","12E4","+49"]  | 0=21.5 1=-3.0 2=0.0 3="007" 4="12E4" 5="+49"
      ["8901234567890123456","1.2.3",""]    | 0="8901234567890123456" 1="1.2.3" 2=""
      [[[[[[[[1,[2]]]]]]]]]                 | 0.0.0.0.0.0.0.0=1.0
      +021.5                                | value=21.5
      "21.5"                                | value=21.5
      True                                  | value=1.0
      door is open                          | value="door is open"
      a=b                                   | value="a=b"
      12f                                   | value="12f"
      plant a=1i,b=2u,c=F,d="x, y",e=-1.5e1 | a=1.0 b=2.0 c=0.0 d="x, y" e=-15.0
      """)
  void payloads_give_fields(String payload, String expected) throws Unreadable {
    assertThat(read(PLANT, payload)).map(PointReaderTest::fields).containsExactly(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " \n", "{}", "[]", "null", "{\"a\":null}"})
  void a_payload_without_values_is_not_a_failure(String payload) throws Unreadable {
    assertThat(read(PLANT, payload)).isEmpty();
  }

  @Test
  void lines_have_their_own_tags_and_times_but_cannot_override_the_topic() throws Unreadable {
    List<Point> points =
        read(
            PLANT,
            """
        # a comment
        plant,site=oslo,Site=oslo a=1\r
        air,in\\ room=a\\,b say="\\"hi\\"" 1767225500000000001

        plant b=2
        """);

    assertThat(points)
        .map(point -> point.tags() + " " + fields(point))
        .containsExactly(
            "{payload_Site=oslo, payload_site=oslo, site=lyon} a=1.0",
            "{in room=a,b, measurement=air, site=lyon} say=\"\"hi\"\"",
            "{site=lyon} b=2.0");
    assertThat(points)
        .map(Point::timeNanos)
        .containsExactly(ARRIVAL, 1767225500000000001L, ARRIVAL);
  }

  @Test
  void fields_are_chosen_renamed_and_scaled() throws Unreadable {
    String payload = "{\"t\":2,\"u\":3}";

    assertThat(fields(read(scaling(false), payload).getFirst())).isEqualTo("temp=21.0");
    assertThat(fields(read(scaling(true), payload).getFirst())).isEqualTo("temp=21.0 u=3.0");
    assertThat(read(scaling(false), "[" + "1,".repeat(300) + "1]")).isEmpty();
    assertFails(scaling(false), "{\"t\":1e308}", "invalid-number", "temp");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1767225500.123",
        "1767225500123",
        "\"1767225500123000\"",
        "1767225500123000000",
        "1.767225500123e9",
        "\"2025-12-31T23:58:20.123Z\"",
        "\"2025-12-31 23:58:20.123\"",
        "\"2026-01-01T05:28:20.123+05:30\"",
        "\"2026-01-01T00:58:20.123+0100\""
      })
  void times_are_read_exactly(String time) throws Unreadable {
    assertThat(read(timed(null), "{\"ts\":" + time + ",\"a\":1}"))
        .map(point -> point.timeNanos() + " " + fields(point))
        .containsExactly("1767225500123000000 a=1.0");
  }

  @Test
  void with_a_time_field_each_object_of_an_array_is_a_point() throws Unreadable {
    assertThat(
            read(
                timed(TimeUnit.SECONDS),
                "[ {\"ts\":1767225601,\"a\":1},{\"b\":2,\"ts\":1767225602}]"))
        .map(point -> (point.timeNanos() - ARRIVAL) + " " + fields(point))
        .containsExactly("1000000000 a=1.0", "2000000000 b=2.0");
  }

  @Test
  void failures_say_what_is_wrong() {
    assertFails(PLANT, "{\"a\":1,\n}", "invalid-json", "line 2, column 1");
    assertFails(PLANT, "{}{}", "invalid-json", "more than one");
    assertFails(PLANT, "a\1", "binary", "byte 2");
    assertFails(PLANT, "nan", "invalid-number", "value");
    assertFails(PLANT, "m a=1\nm a=\"x", "invalid-line-protocol", "line 2, column 7");
    assertFails(PLANT, "m a=1 12345", "wrong-clock", "before the year 2000");
    assertFails(PLANT, "m a=1 1767312001", "wrong-clock", "more than a day");
    assertFails(PLANT, "m a=1 1e999999999999", "wrong-clock", "more than a day");
    assertFails(timed(TimeUnit.MILLISECONDS), "m a=1 1767225600", "wrong-clock", "before");
    assertFails(timed(null), "{\"a\":1}", "invalid-time", "missing");
    assertFails(timed(null), "{\"a\":1,\"ts\":\"2025-02-30T00:00\"}", "invalid-time", "2025-02-30");
    assertThatThrownBy(() -> new PointReader(PLANT).read("a", new byte[] {'a', -1}, ARRIVAL))
        .hasMessageContaining("byte 2 is not valid UTF-8");
  }

  @Test
  void a_message_cannot_grow_without_limit() throws Unreadable {
    assertThat(read(PLANT, numbered("m,t=N a=1\n", 5_000))).hasSize(5_000);
    assertThat(read(PLANT, "x".repeat(1_023) + "😀").getFirst().fields().getFirst().text())
        .hasSize(1_025);
    assertFails(PLANT, "x".repeat(2_000_001), "too-large", "2,000,000");
    assertThat(read(PLANT, "m " + "x".repeat(201) + "=1")).isEmpty();
    assertFails(PLANT, numbered("m,t=N a=1\n", 5_001), "too-large", "5,000 points");
    assertFails(PLANT, numbered("m aN=1\n", 201), "too-large", "200 fields");
    assertFails(PLANT, "[" + "1,".repeat(200) + "1]", "too-large", "200 fields");
    assertFails(PLANT, "plant" + numbered(",tN=x", 16) + " a=1", "too-large", "16 tags");
    assertFails(PLANT, "m".repeat(1_024) + " a=1", "too-large", "1,024 characters");
    assertFails(PLANT, "[" + "{},".repeat(100_000) + "1]", "too-large", "100,000 values");
    assertFails(PLANT, numbered("m".repeat(900) + "N a=1\n", 3_000), "too-large", "2,000,000");
    assertFails(PLANT, "[".repeat(100_000), "too-large", "nested");
  }

  @Test
  @Tag("modules")
  void random_payloads_give_valid_points_or_a_failure() {
    long seed = Long.getLong("relais.seed", 1);
    Random random = new Random(seed);
    List<String> samples =
        List.of(
            "{\"t\":1e30,\"b\":[true,\"2.5\",{\"c\":\"x\"}],\"ts\":1767225600}",
            "[{\"ts\":\"2026-01-01T00:00:00Z\",\"a\":\"x\"},{}]",
            "m,k=v t=1i,s=\"x\" 1767225600\nm b=t",
            "-1.5e3");
    String[] pieces =
        "{|}|[|]|\"|\\|,|:|=| |\n|\t|#|e|.|-|9||\\u0000|\\ud800|\\n|😀".split("\\|", -1);
    List<Rule> rules = List.of(PLANT, timed(null), scaling(true));
    Set<String> outcomes = new TreeSet<>();

    for (int i = 0; i < 30_000; i++) {
      StringBuilder payload = new StringBuilder(samples.get(i % samples.size()));
      for (int edits = random.nextInt(4); edits >= 0; edits--) {
        int at = random.nextInt(payload.length() + 1);
        payload.replace(
            at,
            at + random.nextInt(random.nextInt(8) == 0 ? 60 : 2),
            pieces[random.nextInt(pieces.length)]);
      }
      try {
        for (Point point : read(rules.get(i % rules.size()), payload.toString())) {
          assertValid(point);
          outcomes.add("point");
        }
      } catch (Unreadable e) {
        outcomes.add(e.reason());
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("Seed " + seed + ": " + payload, e);
      }
    }

    assertThat(outcomes).contains("point", "invalid-json", "invalid-line-protocol", "wrong-clock");
  }

  private static void assertValid(Point point) {
    List<String> names = new ArrayList<>();
    for (Point.Field field : point.fields()) {
      names.add(field.name());
      assertThat(field.number()).isFinite();
      assertThat(String.valueOf(field.text())).matches("[^\\x00\\p{Cs}]*");
    }
    assertThat(names).isNotEmpty().doesNotHaveDuplicates();
    names.addAll(point.tags().keySet());
    names.addAll(point.tags().values());
    assertThat(names).allMatch(name -> name.matches("[^\\p{Cc}\\p{Cs}]+"));
  }

  private static Rule timed(@Nullable TimeUnit unit) {
    return new Rule("r", "#", List.of(), null, List.of(), false, "ts", unit, List.of());
  }

  private static Rule scaling(boolean otherFields) {
    return new Rule(
        "r",
        "#",
        List.of(),
        null,
        List.of(new Rule.Mapping("t", "temp", 10, 1)),
        otherFields,
        null,
        null,
        List.of());
  }

  private static String numbered(String text, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> text.replace("N", "" + i))
        .collect(Collectors.joining());
  }

  private static List<Point> read(Rule rule, String payload) throws Unreadable {
    return new PointReader(rule).read("plant/lyon", payload.getBytes(UTF_8), ARRIVAL);
  }

  private static void assertFails(Rule rule, String payload, String reason, String detail) {
    assertThatThrownBy(() -> read(rule, payload))
        .hasMessageContaining(detail)
        .isInstanceOfSatisfying(Unreadable.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  private static String fields(Point point) {
    return point.fields().stream()
        .map(
            field ->
                field.name()
                    + "="
                    + (field.text() == null
                        ? String.valueOf(field.number())
                        : '"' + field.text() + '"'))
        .collect(Collectors.joining(" "));
  }

  @Test
  void a_payload_can_neither_fill_an_empty_level_nor_overwrite_a_renamed_field() throws Unreadable {
    var rule =
        new Rule(
            "f",
            "f/{site}/{d}",
            List.of(),
            null,
            List.of(new Rule.Mapping("raw", "t", 2, 0)),
            true,
            null,
            null,
            List.of());

    Point point =
        new PointReader(rule)
            .read("f//m1", "f,site=lyon raw=1,t=666".getBytes(StandardCharsets.UTF_8), 1)
            .getFirst();

    assertThat(point.tags()).containsOnlyKeys("d", "payload_site");
    assertThat(point.fields()).containsExactly(Point.Field.of("t", 2));
  }

  @Test
  void fields_without_a_measurement_are_not_valid_line_protocol() {
    assertThatThrownBy(() -> read(PLANT, "temp=21 hum=40"))
        .hasMessageContaining("a measurement before the fields");
  }
}
