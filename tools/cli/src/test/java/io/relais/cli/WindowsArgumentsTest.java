package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WindowsArgumentsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "C:\\My Data\\\\"            | C:\\My Data\\
          data="C:\\My Data"           | data=C:\\My Data
          \\\\server\\share            | \\\\server\\share
          ""                           | ``
          *                            | *
          'home/#'                     | home/#
          'it's "on"'                  | it's "on"
          "'quoted'"                   | 'quoted'
          'tis                         | 'tis
          '{"a": 1}'                   | {"a": 1}
          "{\\"a\\": \\"b c\\"}"       | {"a": "b c"}
          "{""a"": ""b c""}"           | {"a": "b c"}
          {"a":"b c","d":""}           | {"a":"b c","d":""}
          "{"a": "b" , "c": "}\\" "}"  | {"a": "b" , "c": "}\\" "}
          "{ "a": [1, {"b": "°C"}] }"  | { "a": [1, {"b": "°C"}] }
          [1,2,"x"]                    | [1,2,"x"]
          --message={"a":1}            | --message={"a":1}
          "[1, 2]"                     | [1, 2]
          "[::1]:1883"                 | [::1]:1883
          "{"                          | {
          """)
  void what_cmd_and_powershell_pass_becomes_the_argument_that_was_meant(
      String typed, String meant) {
    assertThat(WindowsArguments.split(" -m " + typed + "  -t \"a b\" "))
        .containsExactly("-m", meant, "-t", "a b");
  }

  @Test
  void arguments_that_a_program_has_escaped_are_unchanged() {
    var random = new Random(1);
    String letters = "\"\\ '{}[],=a";
    for (int round = 0; round < 50_000; round++) {
      List<String> arguments =
          Stream.generate(
                  () ->
                      random
                          .ints(random.nextInt(6), 0, letters.length())
                          .mapToObj(index -> letters.substring(index, index + 1))
                          .collect(Collectors.joining()))
              .limit(3)
              .toList();
      String line =
          arguments.stream()
              .map(
                  text ->
                      text.replaceAll("(\\\\*)\"", "$1$1\\\\\"").replaceFirst("(\\\\+)$", "$1$1"))
              .collect(Collectors.joining("\" \"", "\"", "\""));

      assertThat(WindowsArguments.split(line)).as(line).isEqualTo(arguments);
    }
  }
}
