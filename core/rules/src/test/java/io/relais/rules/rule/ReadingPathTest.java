package io.relais.rules.rule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadingPathTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      *.data  | id | [{"id":"a","data":[{"t":1},{"t":2}]}]              | {id=a} t=1; {id=a} t=2
      d.*.b.r | id | {"d":[{"id":"a","b":{"v":3,"r":[{"t":1}]}}]}       | {id=a} b.v=3 t=1
      d.*.r   | id | {"d":[{"id":"a","t":1},{"id":"b","r":[2]}]}        | {id=a} t=1; {id=b} value=2
      d       | id | {"d":[{"id":"a","d":{"t":1}}]}                     | {id=a} d.t=1
      d       | id | {"load":5,"d":[{"id":"a","t":1}]}                  | {id=a} t=1 load=5
      {id}    | id | {"{id}":[{"t":1}]}                                 | {} t=1
      """)
  void the_readings_setting_traverses_arrays(
      String path, String tag, String payload, String expected) throws Unreadable {
    assertThat(read(path, null, tag, payload)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      {id}       | id        | {"a":{"t":1},"b.c":{"t":2}}                | {id=a} t=1; {id=b.c} t=2
      s.{id}     | id        | {"s":{"a":1,"b":2}}                        | {id=a} value=1; {id=b} value=2
      {id}.*     | id        | {"a":[{"t":1}],"b":[],"fw":{"v":2}}        | {id=a} t=1; {} fw.v=2
      {id}.log.* | id        | {"a":{"v":3,"log":[{"t":1}]},"b":{"v":4}}  | {id=a} v=3 t=1; {id=b} v=4
      {id}       | id        | [{"t":1},{"t":2}]                          | {id=0} t=1; {id=1} t=2
      d.*        | id        | {"load":5,"d":[{"id":"a","t":1}]}          | {id=a} t=1; {} load=5
      d.*        | id        | {"load":5}                                 | {} load=5
      [*]        | id        | {"id":"a","t":[1,2],"h":[3]}               | {id=a} t=1 h=3; {id=a} t=2
      {time}     | time      | {"sn":7,"1772366400":1}                    | {time=1772366400} value=1; {} sn=7
      *.d.*      | parent.id | [{"id":"a","d":[{"id":7}]}]                | {parent.id=a} id=7
      """)
  void a_reading_path_also_traverses_objects(
      String path, String tag, String payload, String expected) throws Unreadable {
    assertThat(read(null, path, tag, payload)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"data, like data.*", "a..*, has the part ''", "{a b}, has the part '{a b}'"})
  void an_invalid_path_is_refused(String path, String message) {
    assertThatThrownBy(() -> ReadingPath.parse(path)).hasMessageContaining(message);
  }

  @Test
  void inherited_values_count_towards_the_limit_of_a_payload() {
    String values = IntStream.range(0, 400).mapToObj(i -> "\"k" + i + "\":1").collect(joining(","));
    String payload = "{\"a\":{" + values + ",\"log\":[" + "{},".repeat(400) + "{}]}}";

    assertThatThrownBy(() -> read(null, "{id}.log.*", "id", payload))
        .hasMessageContaining("100,000 values");
  }

  private static String read(
      @Nullable String readings, @Nullable String readingPath, String tag, String payload)
      throws Unreadable {
    var layout =
        new Layout(
            Format.AUTO,
            null,
            null,
            readings,
            null,
            null,
            List.of(tag),
            List.of(),
            null,
            null,
            readingPath,
            null);
    var rule =
        new Rule(
            "r", "a", List.of(), null, List.of(), false, null, null, List.of(), layout, null, null,
            null, List.of(), null);
    return new PointReader(rule)
        .read("a", payload.getBytes(UTF_8), 0).stream()
            .map(
                point ->
                    point.tags()
                        + point.fields().stream()
                            .map(field -> " " + field.name() + "=" + Trees.text(field.number()))
                            .collect(joining()))
            .collect(joining("; "));
  }
}
