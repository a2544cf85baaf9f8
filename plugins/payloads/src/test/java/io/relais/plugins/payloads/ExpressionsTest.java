package io.relais.plugins.payloads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.rules.rule.JsonPayload;
import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExpressionsTest {
  private final Libraries libraries = new PayloadSettings(Duration.ofSeconds(10));

  private String result(String expression) throws Unreadable {
    Object input =
        JsonPayload.read(
            "{\"t\": 21.50, \"none\": null, \"list\": [{\"n\": 1}, {\"n\": 2}]}", false);
    return Trees.json(
        libraries
            .expression(expression)
            .evaluate(input, Map.of("topic", "a/b"), 1_772_366_400_000L));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      {"f": $round(t * 1.8 + 32, 1), "x": none} | {"f":70.7,"x":null}
      $sum(list[n > 0].n)                       | 3
      $split($topic, "/") ~> $join("-")         | "a-b"
      $replace($topic, /(a)/, "$1$1")           | "aa/b"
      $pad($string($round(t)), -4, "0")         | "0022"
      $now()                                    | "2026-03-01T12:00:00.000Z"
      $fromMillis($millis(), "[H01]", "+0100")  | "13"
      missing > 1                               | null
      """)
  void usual_expressions_work(String expression, String expected) throws Unreadable {
    assertThat(result(expression)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {">", ">="})
  void a_function_sorts_many_equal_values(String operator) throws Unreadable {
    for (int seed = 0; seed < 50; seed++) {
      List<Integer> values = new Random(seed).ints(100, 0, 5).boxed().toList();

      assertThat(result("$sort(%s, function($a, $b) { $a %s $b })".formatted(values, operator)))
          .isEqualTo(values.stream().sorted().toList().toString().replace(" ", ""));
    }
  }

  @Test
  void equal_values_keep_their_order() throws Unreadable {
    assertThat(
            result(
                "$sort(['b1', 'a', 'b2', 'b3'], function($a, $b) { $length($a) > $length($b) })"))
        .isEqualTo("[\"a\",\"b1\",\"b2\",\"b3\"]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "($f := function() { $f() }; $f())",
        "($f := function() { 1 + $f() }; $f())",
        "($f := function($s) { $f($s & $s) }; $f('a'))",
        "($f := function($s) { $f({'a': $s, 'b': $s}) }; $f(1))",
        "[1..9000000]",
        "$pad('', 2000000000)",
        "$replace($pad('', 50000), ' ', $pad('', 50000))",
        "$contains($pad('', 60, 'a'), /(.*a){25}b/)"
      })
  void expressions_that_use_too_many_resources_are_aborted(String expression) {
    assertThatThrownBy(() -> result(expression))
        .isInstanceOfSatisfying(
            Unreadable.class, failure -> assertThat(failure.reason()).isEqualTo("too-large"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$eval('1')",
        "$random()",
        "t + 'a'",
        "$contains('a', function() { 1 })",
        "$assert(false, 'no')"
      })
  void a_failing_expression_makes_its_message_unreadable(String expression) {
    assertThatThrownBy(() -> result(expression))
        .isInstanceOf(Unreadable.class)
        .hasMessageStartingWith("The expression failed");
  }

  @Test
  void a_schema_check_that_takes_too_many_steps_is_aborted() {
    Libraries.Schema schema = libraries.schema("{\"pattern\": \"(.*a){25}b\"}");

    assertThatThrownBy(() -> schema.check("a".repeat(60))).hasMessageContaining("too many steps");
  }

  @Test
  void a_pattern_can_repeat_a_group_for_each_character_of_a_long_text() throws Unreadable {
    String text = "ab\n".repeat(10_000);
    Libraries.Schema schema = libraries.schema("{\"pattern\": \"^(.|\\\\n)*b\\\\n$\"}");

    schema.check(text);
    assertThatThrownBy(() -> schema.check(text + "c")).hasMessageContaining("does not match");
    assertThatThrownBy(() -> schema.check(text.repeat(100)))
        .hasMessageContaining("repeats a group too often");
    assertThat(
            libraries
                .expression("$contains(t, /^(.|\\n)*$/)")
                .evaluate(Map.of("t", text), Map.of(), 0))
        .isEqualTo(true);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://json-schema.org/schema#",
        "https://json-schema.org/draft-07/schema",
        "http://json-schema.org/draft/2019-09/schema#"
      })
  void a_json_schema_draft_is_recognized_in_each_spelling_of_its_url(String draft)
      throws Unreadable {
    Libraries.Schema schema =
        libraries.schema("{\"$schema\": \"" + draft + "\", \"items\": [{\"type\": \"number\"}]}");

    schema.check(List.of(1));
    assertThatThrownBy(() -> schema.check(List.of("a"))).hasMessageContaining("number expected");
  }
}
