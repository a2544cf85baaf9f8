package io.relais.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CommandLineTest {
  private record Parsed(boolean quick, int rounds, double seconds, List<String> parts) {}

  @Test
  void an_omitted_option_has_its_default() {
    assertThat(parse("--quick")).isEqualTo(new Parsed(true, 3, 1.5, List.of("b")));
  }

  @Test
  void options_come_in_any_order_and_the_last_value_applies() {
    assertThat(parse("--only c,a, --rounds 7 --seconds 0.5 --rounds 1e2"))
        .isEqualTo(new Parsed(false, 100, 0.5, List.of("a", "c")));
  }

  @Test
  void operands_are_the_arguments_that_belong_to_no_option() {
    var line = new CommandLine(List.of("first", "--only", "c,a", "--quick", "second"));

    assertThat(line.flag("--quick")).isTrue();
    assertThat(line.list("--only", List.of())).containsExactly("c", "a");
    assertThat(line.operands(2)).containsExactly("first", "second");
    assertThatThrownBy(() -> line.operands(1)).hasMessageContaining("'second'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --fast 1           | unknown option '--fast'
          --quick yes        | unknown option 'yes'
          --rounds           | --rounds needs a value
          --rounds --quick 2 | --rounds needs a value
          --rounds many      | --rounds needs a number, not 'many'
          --rounds 2.5       | --rounds needs a whole number, not 2.5
          --rounds -1        | --rounds must be between 1 and 100, not -1
          --rounds 101       | --rounds must be between 1 and 100, not 101
          --seconds NaN      | --seconds must be between 0.5 and 60, not NaN
          --only ,           | --only needs at least one name
          --only a,d         | --only needs some of a,b,c, not 'a,d'
          """)
  void a_usage_error_names_the_option(String words, String message) {
    assertThatThrownBy(() -> parse(words))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith(message);
  }

  private static Parsed parse(String words) {
    return CommandLine.parse(
        List.of(words.split(" ")),
        line ->
            new Parsed(
                line.flag("--quick"),
                line.integer("--rounds", 3, 1, 100),
                line.decimal("--seconds", 1.5, 0.5, 60),
                line.someOf("--only", List.of("b"), List.of("a", "b", "c"))));
  }
}
