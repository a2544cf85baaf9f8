package io.relais.formats;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.StringReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CsvTest {
  @Test
  void a_quoted_cell_keeps_separators_quotes_and_line_breaks() throws Csv.InvalidCsvException {
    var csv = new Csv("\"Hall, \"\"north\"\"\nwing\",21.5,\"\",\r\nnext", ',');

    Csv.Row first = requireNonNull(csv.next());

    assertThat(first.cells()).containsExactly("Hall, \"north\"\nwing", "21.5", "", "");
    assertThat(first.quoted().stream()).containsExactly(0, 2);
    assertThat(requireNonNull(csv.next()).line()).isEqualTo(3);
    assertThat(csv.next()).isNull();
  }

  @Test
  void title_lines_need_not_be_csv_and_count_as_lines() throws Csv.InvalidCsvException {
    Csv.Row row = requireNonNull(new Csv(new StringReader("\"A title\na;b"), ';', 1).next());

    assertThat(row.cells()).containsExactly("a", "b");
    assertThat(row.line()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"'\"secret', unclosed quotation mark", "'\"secret\"x', text after a closing"})
  void an_error_names_the_line_and_quotes_nothing(String line, String problem)
      throws Csv.InvalidCsvException {
    var csv = new Csv("a\n" + line, ',');
    assertThat(requireNonNull(csv.next()).cells()).containsExactly("a");

    assertThatThrownBy(csv::next)
        .isInstanceOfSatisfying(
            Csv.InvalidCsvException.class, e -> assertThat(e.line()).isEqualTo(2))
        .hasMessageContaining(problem)
        .hasMessageNotContaining("secret");
  }

  @Test
  void a_row_has_a_maximum_length() {
    assertThatThrownBy(new Csv("a,".repeat(Csv.ROW_CHARS_MAX), ',')::next)
        .hasMessageContaining("more than a million characters");
  }
}
