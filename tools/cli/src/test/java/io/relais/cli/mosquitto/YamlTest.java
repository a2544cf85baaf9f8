package io.relais.cli.mosquitto;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.dataformat.yaml.YAMLMapper;

class YamlTest {
  @Test
  void lists_are_indented_and_a_path_is_written_as_a_string() {
    var values = List.of("a/b", "null", "a/#", "", 5, Path.of("ca.crt"), Map.of("none", List.of()));

    String yaml = Yaml.of(Map.of("values", values));

    assertThat(yaml)
        .isEqualTo(
            """
            values:
              - "a/b"
              - "null"
              - "a/#"
              - ""
              - 5
              - "ca.crt"
              - none: []
            """);
  }

  @Test
  void every_string_is_read_back_unchanged() {
    int[] alphabet = "a \t\r\n#:-\"'\\\0\177\205\240\u2028\uFEFF\uFFFF😀".codePoints().toArray();
    var random = new Random(Long.getLong("relais.seed", 1));
    var reader = new YAMLMapper();

    for (int i = 0; i < 5_000; i++) {
      int[] points = random.ints(i % 6, 0, alphabet.length).map(at -> alphabet[at]).toArray();
      String text = new String(points, 0, points.length);

      String yaml = Yaml.of(Map.of("rules", List.of(Map.of("filter", text), "next")));

      assertThat(reader.readTree(yaml).at("/rules/0/filter").asString()).as(yaml).isEqualTo(text);
    }
  }
}
