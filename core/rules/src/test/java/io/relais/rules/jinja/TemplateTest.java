package io.relais.rules.jinja;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.rules.rule.TemplateInput;
import io.relais.rules.rule.Unreadable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TemplateTest {
  static List<String> lines() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/templates.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("lines")
  void a_template_gives_the_expected_result_or_error(String line) throws Unreadable {
    String[] parts = line.split(" => ", 3);
    var input = TemplateInput.of(parts[1].getBytes(UTF_8), 1_772_366_400_000L);

    if (parts[2].startsWith("!")) {
      assertThatThrownBy(() -> input.renderStrictly(new Template(parts[0])))
          .isInstanceOf(TemplateException.class)
          .hasMessageContaining(parts[2].substring(1));
    } else {
      assertThat(input.renderStrictly(new Template(parts[0]))).isEqualTo(parts[2]);
    }
  }

  @Test
  void the_length_has_a_limit() throws Unreadable {
    String longest = "a".repeat(Template.CHARS_MAX);

    assertThat(new TemplateInput(Map.of(), 0).render(new Template(longest))).isEqualTo(longest);
    assertThatThrownBy(() -> new Template(longest + "a")).hasMessageContaining("8,192");
  }
}
