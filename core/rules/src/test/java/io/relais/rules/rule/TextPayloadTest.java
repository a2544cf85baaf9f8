package io.relais.rules.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextPayloadTest {
  private static final BigDecimal TEMPERATURE = new BigDecimal("21.5");

  @ParameterizedTest
  @ValueSource(strings = {",", ";", "\t", " ", ", ", " ; ", "   "})
  void a_quoted_cell_is_one_string_whatever_it_contains(String separator) throws Unreadable {
    for (String cell : List.of("Hall, north", "a;b", "a\tb", "a\r\nb", "5\" pipe", "40", "")) {
      String quoted = '"' + cell.replace("\"", "\"\"") + '"';

      assertThat(TextPayload.csv(quoted + separator + "21.5"))
          .isEqualTo(List.of(cell, TEMPERATURE));
      assertThat(TextPayload.csv("21.5" + separator + quoted))
          .isEqualTo(List.of(TEMPERATURE, cell));
    }
  }

  @Test
  void empty_cells_and_lines_keep_their_positions() throws Unreadable {
    assertThat(TextPayload.csv(";21.5\n\n5\" pipe;"))
        .isEqualTo(
            List.of(
                Arrays.asList(null, TEMPERATURE),
                Arrays.asList((Object) null),
                Arrays.asList("5\" pipe", null)));
  }

  @Test
  void a_broken_quote_is_refused_with_its_line() {
    assertThatThrownBy(() -> TextPayload.csv("1,2\n\"Hall,21.5"))
        .hasMessageContainingAll("Line 2", "unclosed quotation mark");
    assertThatThrownBy(() -> TextPayload.csv("\"21\"5,40"))
        .hasMessageContainingAll("Line 1", "text after a closing quotation mark");
  }

  @Test
  void a_line_has_at_most_a_thousand_values() throws Unreadable {
    assertThat((List<?>) TextPayload.csv("1,".repeat(999) + "1")).hasSize(1_000);
    assertThatThrownBy(() -> TextPayload.csv("1,".repeat(1_000) + "1"))
        .hasMessageContaining("more than 1,000 values");
  }

  @Test
  void a_quoted_value_of_a_pair_is_not_split() throws Unreadable {
    assertThat(TextPayload.pairs("note=\"door open, t=3\", t=21.5"))
        .isEqualTo(Map.of("note", "door open, t=3", "t", TEMPERATURE));
  }
}
