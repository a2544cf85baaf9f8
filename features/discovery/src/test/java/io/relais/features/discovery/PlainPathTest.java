package io.relais.features.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlainPathTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
      {{value_json.a.b}}                                                ; a.b   ; 1
      {{ value_json["a b"][0] | is_defined }}                           ; a b.0 ; 1
      {{ value_json.get('a') }}                                         ; a     ; 1
      {{ value_json.a | default('',True) | string | truncate(254) }}    ; a     ; 1
      {{ (value | float(0) * 0.1) | round(1) }}                         ; ``    ; 0.1
      {{ value_json.a if value_json.a is defined else None }}           ; a     ; 1
      {{ value_json.a * 1.8 + 32 }}                                     ;       ; 1
      {{ value_json.a | abs }}                                          ;       ; 1
      {{ value | int(0, 16) }}                                          ;       ; 1
      {{ value.split(',')[1] }}                                         ;       ; 1
      """)
  void only_a_simple_template_is_a_path(String template, String path, double scale) {
    var entity =
        new Entity(
            "",
            "",
            "",
            "",
            Entity.Category.MAIN,
            List.of(),
            List.of(new ValueSource("t", template)),
            List.of(),
            new Liveness(Liveness.Mode.ALL, List.of(), 0, 0),
            List.of());

    assertThat(PlainPath.of(entity))
        .isEqualTo(path == null ? null : new PlainPath(path, scale, List.of()));
  }
}
