package io.relais.features.influxql;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.rules.history.Deletion;
import io.relais.rules.history.TagFilter;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Covers what `InfluxOracleTest` cannot compare with a real InfluxDB: errors, limits, queries that
/// use `now()`, and behavior that deliberately differs.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QueryEndpointTest {
  private static final long HEAP_FOR_1000_VALUES = 512_000;

  private final SampleHistory history;

  QueryEndpointTest() throws IOException {
    history = new SampleHistory(Duration.ofMinutes(1));
  }

  @AfterAll
  void close() {
    history.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
"""
SELECT * FROM plant LIMIT 2 | [[00:00,null,"lyon","off",20],[00:30,0,"oslo",null,-3.5]]
SELECT temp FROM plant WHERE time > now() - 2m | [[03:00,21]]
SELECT temp FROM plant WHERE now() - 2 * 1m < time /* note */ -- note | [[03:00,21]]
SELECT count(temp) FROM plant GROUP BY time(2m) | [[00:00,3],[02:00,1],[04:00,0]]
SELECT count(rpm) FROM plant WHERE time < '2024-01-01 00:02:00' GROUP BY time(30s), site | [[01:00,1],[01:30,0]] [[00:30,1],[01:00,0],[01:30,0]]
SELECT max(temp) FROM plant WHERE time >= now() - 4m GROUP BY time(2m, now()) | [[00:30,22],[02:30,21],[04:30,null]]
SELECT max(temp), site FROM plant GROUP BY time(2m) | [[00:00,22,"lyon"],[02:00,21,"lyon"],[04:00,null,null]]
SELECT mean(temp) FROM plant WHERE site = 'lyon' GROUP BY time(1m) fill(linear) | [[00:00,20],[01:00,22],[02:00,21.5],[03:00,21],[04:00,null]]
SELECT cumulative_sum(difference(last(temp))) FROM plant WHERE site = 'lyon' GROUP BY time(1m) | [[01:00,2],[03:00,1]]
SELECT percentile(temp, 25) FROM plant GROUP BY site | [[00:00,20]]
SELECT temp FROM plant WHERE state =~ /^of/ OR rpm % 4 = 3 | [[00:00,20],[01:00,22]]
SELECT temp FROM plant WHERE temp / rpm = 0 | [[00:30,-3.5]]
SELECT temp FROM plant WHERE temp > rpm * 3 AND 1 = 1 | [[01:00,22]]
SELECT temp FROM plant WHERE site = 'lyon' OR site = 'oslo' AND time > now() - 2m | [[03:00,21]]
SELECT temp FROM plant WHERE time < '1960-01-01' | ``
SELECT temp FROM plant WHERE temp = '20' | ``
SELECT last(temp), last(temp::field) * 2 FROM plant | [[03:00,21,42]]
SELECT non_negative_difference(temp) FROM plant LIMIT 1 | [[01:00,25.5]]
SELECT temp FROM plant GROUP BY site OFFSET 2 | [[03:00,21]]
SELECT derivative(temp, 1m) FROM plant WHERE site = 'lyon' | [[01:00,2],[03:00,-0.5]]
SELECT derivative(max(temp)) FROM plant WHERE time >= '2024-01-01 00:01:00' GROUP BY time(1m) | [[01:00,2],[03:00,-0.5]]
SELECT moving_average(temp, 2) FROM plant WHERE site = 'lyon' | [[01:00,21],[03:00,21.5]]
SELECT mean(*) FROM plant | [[00:00,3.5,14.875]]
SELECT temp FROM Plant | ``
SELECT count(DISTINCT state) FROM plant | [[00:00,2]]
SELECT distinct(t) FROM (SELECT round(temp / 10) AS t FROM plant WHERE site = 'lyon') | [[00:00,2]]
SELECT top(t, 1), site FROM (SELECT sum(temp) AS t FROM plant GROUP BY site) | [[00:00,63,"lyon"]]
SELECT bottom(t, site, 2) FROM (SELECT sum(temp) AS t FROM plant GROUP BY site) | [[00:00,-3.5,"oslo"],[00:00,63,"lyon"]]
SELECT top(temp, 2), max(temp) FROM plant | distinct(), top() and bottom() cannot be combined with other functions
SELECT top(temp) FROM plant | the last argument of top() must be a positive integer, as in top(power, 3)
SHOW MEASUREMENTS | [["log"],["odd"],["plant"]]
SHOW MEASUREMENTS ON home | [["state"],["°C"],["°c"]]
SHOW SERIES ON home | [["state,entity_id=door"],["°C,entity_id=hall"],["°c,room=hall"]]
SHOW TAG KEYS ON home | [["entity_id"]] [["entity_id"]] [["room"]]
SHOW FIELD KEYS ON home | [["state","string"]] [["value","float"]] [["state","float"]]
SHOW RETENTION POLICIES ON home | [["autogen","720h0m0s","168h0m0s",1,true]]
SELECT * FROM home.."°C" | [[00:00,"hall",21.5]]
SELECT last(state) FROM home.autogen.state | [[00:02,"unavailable"]]
SELECT * FROM home..plant | ``
SELECT * FROM home | ``
SHOW RETENTION POLICIES ON old | [["years","720h0m0s","168h0m0s",1,true]]
SELECT first(state) FROM old.years.m WHERE time > now() - 4m | [[01:00,"on"]]
SELECT first(state::field) FROM old.autogen.m WHERE time > now() - 4m | [[01:00,"on"]]
SELECT state FROM old..m WHERE room = 'kitchen' AND time > now() - 4m | [[01:00,"on"]]
SELECT count(state) FROM old..m WHERE state = 'on' AND time > now() - 4m AND time < now() - 3m | [["2024-01-01T00:00:30.000000001Z",1]]
SELECT last(state) FROM (SELECT state FROM old..m WHERE room = 'kitchen') WHERE time > now() - 4m | [[01:00,"on"]]
SELECT state FROM old..m WHERE room = 'kitchen' | [[00:00,1]]
SELECT state, state_text FROM old..m WHERE time = '2024-01-01T00:01:00Z' | [[01:00,null,"on"]]
SELECT * FROM old..m WHERE room = 'kitchen' AND time > now() - 4m | [[01:00,null,null,"kitchen",null,"on"]]
SELECT mixed FROM odd WHERE time < '2024-01-01T00:00:01Z' | ``
SELECT mixed, mixed_text FROM odd | [[00:00,null,"starting"],[00:01,1,null]]
SELECT mixed FROM odd WHERE mixed = true | [[00:01,1]]
SELECT twice FROM odd | [[00:01,1],[00:01,2]]
SELECT site, site::tag FROM odd WHERE site::tag = 'lyon' AND site::field = 5 | [[00:00,5,"lyon"]]
SELECT id + 2 FROM odd WHERE id = 9007199254740993 | [[00:02,9007199254740995]]
SELECT last(id), sum(id) FROM odd | [[00:00,9007199254740993,9007199254740993]]
SELECT abs(rpm - 9) FROM plant | [[00:30,9],[01:00,2]]
SELECT sqrt(temp) FROM plant WHERE site = 'oslo' | [[00:30,null]]
SELECT mode(temp) FROM plant | [[00:00,-3.5]]
SELECT integral(rpm) FROM plant | [[00:00,105]]
SELECT integral(temp, 1m) FROM plant WHERE site = 'lyon' GROUP BY time(2m) ORDER BY time DESC | [[02:00,21.25],[00:00,42.75]]
SELECT integral(temp, 1m) FROM plant GROUP BY site | [[00:00,64]] [[00:00,0]]
SELECT sum(t), count(t) FROM (SELECT last(temp) AS t FROM plant GROUP BY time(2m), site) GROUP BY time(2m) | [[00:00,18.5,2],[02:00,21,1],[04:00,null,0]]
SELECT sum(t) FROM (SELECT last(temp) AS t FROM plant GROUP BY site fill(previous)) GROUP BY time(2m) | [[00:00,18.5],[02:00,17.5],[04:00,17.5]]
SELECT sum(a) + sum(b) FROM (SELECT min(temp) AS a, max(temp) AS b FROM plant GROUP BY *) | [[00:00,35]]
SELECT max(t) FROM (SELECT mean(temp) AS t FROM plant GROUP BY time(2m)) WHERE time > '2024-01-01 00:00:45' | [[00:00,22]]
SELECT sum(d) FROM (SELECT difference(temp) AS d FROM plant GROUP BY site) | [[00:00,1]]
SELECT sum(half) FROM (SELECT rpm / 2 AS half FROM plant) | [[00:00,3.5]]
SELECT * FROM (SELECT * FROM (SELECT temp FROM plant) WHERE temp > 20) WHERE temp < 22 | [[03:00,21]]
SELECT median(temp), spread(temp), first(temp), last(temp), percentile(temp, 75), mode(temp) FROM (SELECT temp FROM plant) | [[00:00,20.5,25.5,20,21,21,-3.5]]
SELECT stddev(temp) FROM (SELECT temp FROM plant WHERE site = 'lyon') | [[00:00,1]]
SELECT integral(temp, 1m) FROM (SELECT temp FROM plant WHERE site = 'lyon') GROUP BY time(2m) | [[00:00,42.75],[02:00,21.25]]
SELECT difference(max(temp)) FROM (SELECT temp FROM plant WHERE site = 'lyon') WHERE time >= '2024-01-01 00:01:00' GROUP BY time(1m) | [[01:00,2],[03:00,-1]]
SELECT state FROM (SELECT state FROM plant) WHERE state =~ /^of/ | [[00:00,"off"]]
SHOW SERIES FROM plant | [["plant,site=lyon"],["plant,site=oslo"]]
SHOW FIELD KEYS FROM plant | [["rpm","integer"],["state","string"],["temp","float"]]
SHOW TAG VALUES FROM plant WITH KEY = site WHERE time > now() - 1s | [["site","lyon"],["site","oslo"]]
""")
  void a_statement_returns_its_rows(String query, String rows) {
    assertThat(history.query(query)).isEqualTo(rows);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
"""
SELECT temp FROM other.autogen.plant | database not found: other; use relais
SELECT temp FROM weekly.plant | retention policy not found: weekly; use autogen
SELECT state FROM old.weekly.m | retention policy not found: weekly; use years, or set retention-policy
DROP MEASUREMENT plant | database name required
SELECT mean(state) FROM plant | mean() needs numbers, but "state" has strings
SELECT last(state) * 2 FROM plant | arithmetic needs numbers
SELECT mean(temp), site FROM plant | mixing aggregate and non-aggregate
SELECT 'temp' FROM plant | put names in double quotes
SELECT temp FROM plant GROUP BY time(1m) | GROUP BY requires at least one aggregate function
SELECT derivative(mean(temp)) FROM plant | requires a GROUP BY interval
SELECT moving_average(temp) FROM plant | an integer greater than 1
SELECT mean(abs(temp)) FROM plant | compute other values in a subquery
SELECT pow(temp) FROM plant | expected 2, got 1
SELECT temp FROM (SELECT temp FROM other.autogen.plant) | database not found: other
SELECT percentile(temp, 101) FROM plant | a number from 0 to 100
SELECT temp FROM plant WHERE time < 1s OR time > 2s | OR between time ranges is not supported
SELECT temp FROM plant WHERE time > '2024-02-30' | '2024-02-30' is not a valid time
SELECT temp FROM plant WHERE time > '9999-01-01' | out of range
SELECT mean(temp) FROM plant WHERE time > 0 GROUP BY time(1ns) | buckets, and the limit is 1000000
""")
  void an_invalid_statement_returns_an_error_that_names_the_problem(String query, String error) {
    assertThat(history.query(query)).contains(error);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
"""
relais | DROP MEASUREMENT plant | is read-only
other | DROP MEASUREMENT m | database not found
old | DELETE FROM m WHERE state = 1 | fields not supported in WHERE clause during deletion
old | DELETE FROM m WHERE room = 'hall' | for the tag, write
old | DELETE FROM m WHERE id != \"a\" | a string in single quotes
old | DELETE FROM m WHERE id > 'a' | a string in single quotes
old | DELETE FROM m WHERE true | a string in single quotes
old | DELETE WHERE _name != 'm' | _name is reserved
old | DELETE FROM m WHERE id = 'a' OR time < now() | cannot be part of an OR
old | DELETE FROM m WHERE time > '2024-01-01T00:02:00Z' | Relais deletes whole milliseconds
""")
  void a_deletion_that_could_remove_the_wrong_points_is_refused(
      String database, String query, String error) {
    history.deletions.clear();

    assertThat(history.request(1 << 30, Map.of("db", database, "q", query))).contains(error);
    assertThat(history.deletions).isEmpty();
  }

  @Test
  void the_series_of_a_deletion_are_combined_into_few_filters() {
    history.deletions.clear();

    history.request(1 << 30, Map.of("db", "old", "q", "DROP SERIES WHERE room::tag != 'hall'"));

    assertThat(history.deletions)
        .containsExactly(
            Deletion.ofSeries(
                new TagFilter(Map.of("_measurement", Set.of("m"), "room", Set.of("", "kitchen")))));
  }

  @Test
  void the_response_has_the_json_of_influxdb_and_stops_at_the_first_error() {
    String query =
        "SELECT temp * $factor AS t FROM plant WHERE site = $site GROUP BY *; SHOW TAG KEYS ON x; SHOW DATABASES";

    String response =
        history.request(
            1 << 30,
            Map.of("q", query, "epoch", "s", "params", "{\"site\":\"oslo\",\"factor\":10000001}"));

    assertThat(response)
        .isEqualTo(
"""
{"results":[{"statement_id":0,"series":[{"name":"plant","tags":{"site":"oslo"},"columns":["time","t"],"values":[[1704067230,-35000003.5]]}]},\
{"statement_id":1,"error":"database not found: x; use relais or home or old"},{"statement_id":2,"error":"not executed"}]}
""");
  }

  @Test
  void names_and_strings_that_look_like_sql_are_plain_text() {
    String name = '"' + SampleHistory.HOSTILE.replace("\"", "\\\"") + '"';
    String string = "'" + SampleHistory.HOSTILE.replace("'", "\\'") + "'";

    String rows =
        history.query(
            "SELECT last(%1$s) AS %1$s FROM odd WHERE %1$s = %2$s AND site::tag = %2$s AND %1$s =~ /'\\); DROP/ GROUP BY %1$s"
                .formatted(name, string));

    assertThat(rows).isEqualTo("[[00:03," + name + "]]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT mean(temp) FROM plant GROUP BY time(100ms)",
        "SELECT line FROM log",
        "SELECT count(line) FROM (SELECT line FROM log)",
        "SELECT line FROM log ORDER BY time DESC LIMIT 90",
        "SELECT last(line) FROM log GROUP BY time(1s) fill(none)"
      })
  void a_result_beyond_the_limit_is_an_error_and_is_not_truncated(String query) {
    assertThat(history.query(HEAP_FOR_1000_VALUES, query))
        .startsWith("the statement exceeds the limit of 1000 values");
  }

  @Test
  void a_limit_clause_keeps_a_large_measurement_within_the_limit() {
    assertThat(
            history.query(HEAP_FOR_1000_VALUES, "SELECT line FROM log ORDER BY time DESC LIMIT 1"))
        .startsWith("[[01:39,\"aaa");
    assertThat(history.query(HEAP_FOR_1000_VALUES, "SELECT line FROM log LIMIT 1 OFFSET 90"))
        .startsWith("[[01:30,\"aaa");
    assertThat(
            history.query(HEAP_FOR_1000_VALUES / 10, "SELECT difference(number) FROM log LIMIT 2"))
        .isEqualTo("[[00:01,1],[00:02,1]]");
  }

  @Test
  void the_timeout_also_ends_a_computation_outside_the_database() throws IOException {
    String sum = "(" + "1.5%7+".repeat(50) + "1)";
    String query =
        "SELECT count(temp)%s FROM plant GROUP BY time(300u)"
            .formatted(("+(" + (sum + "+").repeat(7) + "1)").repeat(4));

    try (var shortTimeoutHistory = new SampleHistory(Duration.ofSeconds(1))) {
      assertThat(shortTimeoutHistory.query(query)).contains("telemetry.history.query-timeout");
    }
  }
}
