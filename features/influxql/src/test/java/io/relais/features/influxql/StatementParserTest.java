package io.relais.features.influxql;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Json;
import io.relais.rules.history.QueryException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementParserTest {
  static List<Statement> parse(String query) {
    return StatementParser.parse(query, new Namespace("", ""), Json.MAPPER.createObjectNode());
  }

  private static void assertRefused(String query, String message) {
    assertThatThrownBy(() -> parse(query))
        .isInstanceOf(QueryException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
"""
SELECT v FROM a, (SELECT v FROM b) | a subquery in SHOW or next to a measurement is not supported (line 1, char 18)
SELECT v INTO b FROM a | INTO is not supported
SELECT mean(elapsed(v)) FROM a | the function elapsed() is not supported
SELECT SAMPLE(v, 3) FROM a | the function sample() is not supported
SELECT v::integer FROM a | the cast ::integer is not supported
SELECT v & 4 FROM a | a bitwise operator is not supported
SELECT v FROM a ORDER BY v | only ORDER BY time is supported
SHOW SERIES CARDINALITY | CARDINALITY is not supported
SHOW CONTINUOUS QUERIES | is not supported
SHOW TAG VALUES CARDINALITY WITH KEY = a | CARDINALITY is not supported
EXPLAIN SELECT v FROM a | EXPLAIN is not supported
SHOW DATABASES; drop database relais | DROP DATABASE is not supported
CREATE CONTINUOUS QUERY q ON home BEGIN | a continuous query is not supported
CREATE RETENTION POLICY year ON home DURATION 52w | a second retention policy is not supported
DELETE | expected FROM, WHERE
DELETE FROM autogen.a | a deletion cannot name a database or a retention policy
DROP SERIES FROM a WHERE room = 'a' AND time < 5 | DROP SERIES doesn't support time
CREATE DATABASE home WITH DURATION 5m | DURATION needs INF, or a duration of at least 1h
CREATE USER ann WITH PASSWORD 'x' | CREATE USER is not supported
SELECT v FROM living-room | put a name with a hyphen in double quotes
from(bucket: "relais") | Flux is not supported
SELECT FROM a | found FROM, expected identifier
SELECT v FROM a WHERE s = 'open | the closing ' is missing
SELECT v FROM a WHERE $timeFilter | missing parameter: timeFilter
SELECT v FROM a WHERE time > now() - 1y | 1y is not a valid number or duration
SELECT mean(v) FROM a GROUP BY time(0s) | time() needs a positive duration
SELECT v FROM a tz('Paris') | unable to find time zone Paris
SELECT v FROM /(a/ | invalid regular expression (missing closing )
SELECT v FROM /((a{1000}){1000}){1000}/ | repetitions exceed the limit
SELECT v FROM /(?i)ᲀ/ | U+1C80
SELECT v FROM /(?i)[a-温]/ | U+1C80
""")
  void an_error_names_the_construct(String query, String message) {
    assertRefused(query, message);
  }

  @Test
  void an_error_has_the_line_and_the_column() {
    assertRefused("SELECT v\r\nFROM a\r\n  HAVING v", "found HAVING, expected ; at line 3, char 3");
  }

  @Test
  void a_query_beyond_a_limit_is_refused() {
    assertRefused("SELECT " + "v".repeat(65_536), "the limit is 65536");
    assertRefused("SHOW DATABASES;".repeat(101), "the limit of 100 statements");
    assertRefused("SELECT " + "(".repeat(30_000), "the limit of 64 levels");
    assertRefused("SELECT v FROM (".repeat(9), "the limit of 8 nested subqueries");
    assertRefused("SELECT " + "- ".repeat(30_000), "the limit of 64 levels");
    assertRefused("SELECT " + "v+".repeat(30_000), "the limit of 64 levels");
    assertRefused("SELECT v FROM /" + "(".repeat(30_000) + "/", "more than 100 groups");
  }

  @Test
  void a_grafana_variable_may_have_thousands_of_values() {
    String regex =
        IntStream.range(0, 3_000).mapToObj(i -> "plug \\(" + i + "\\)").collect(joining("|"));
    String alternatives =
        IntStream.range(0, 3_000).mapToObj(i -> "id = '" + i + "'").collect(joining(" OR "));

    assertThat(parse("SELECT v FROM a WHERE id =~ /^(" + regex + ")$/")).hasSize(1);
    assertThat(parse("SELECT v FROM a WHERE " + alternatives)).hasSize(1);
  }
}
