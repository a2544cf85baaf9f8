package io.relais.cli.influxdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A server with prepared responses takes the place of InfluxDB. `FromInfluxDbTest` uses the real
/// one.
class InfluxDatabaseTest {
  private final Map<String, String> responsesByPrefix = new HashMap<>();
  private final List<String> selects = Collections.synchronizedList(new ArrayList<>());
  private final StringWriter export = new StringWriter();
  @AutoClose private final FakeHttpServer http = new FakeHttpServer().on("/query", this::respond);

  @AutoClose
  private final InfluxServer server = new InfluxServer(URI.create(http.url()), "db", null);

  @BeforeEach
  void start() {
    responsesByPrefix.put("SHOW RETENTION", rows("['autogen', false], ['week', true]"));
    responsesByPrefix.put("SHOW FIELD", rows("['v', 'float']"));
  }

  @Test
  void the_export_keeps_types_and_escapes_names() throws IOException {
    responsesByPrefix.put(
        "SHOW FIELD", rows("['a b', 'string'], ['n', 'integer'], ['on', 'boolean']"));
    responsesByPrefix.put(
        "SELECT",
        """
        {'results': [{'series': [{'tags': {'id': 'x,y', 'empty': ''}, 'values': [
          [1, 'say \\'hi\\'', 9007199254740993, true], [2, null, null, null], [3, null, 1, null]]}]}]}
        """);
    var database = new InfluxDatabase(server, null);

    assertThat(database.export("m 1", export)).isEqualTo(2);

    assertThat(export)
        .hasToString(
            """
            m\\ 1,id=x\\,y a\\ b="say \\"hi\\"",n=9007199254740993i,on=true 1
            m\\ 1,id=x\\,y n=1i 3
            """);
    assertThat(selects).singleElement().asString().contains("FROM \"week\".\"m 1\"");
    assertThat(database.otherPolicies()).containsExactly("autogen");
  }

  @Test
  void a_wide_measurement_is_read_by_tag_value_including_the_series_without_the_tag()
      throws IOException {
    responsesByPrefix.put(
        "SHOW FIELD",
        rows(
            IntStream.range(0, 21).mapToObj(i -> "['f" + i + "', 'float']").collect(joining(","))));
    responsesByPrefix.put("SHOW TAG", rows("['domain', 'a'], ['id', 'x'], ['id', 'y']"));
    responsesByPrefix.put("SELECT", rows(""));

    new InfluxDatabase(server, null).export("m", export);

    assertThat(selects)
        .extracting(query -> query.replaceAll(".* WHERE | GROUP BY .*", ""))
        .containsExactly("\"id\" = ''", "\"id\" = 'x'", "\"id\" = 'y'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'results': [{'partial': true}]} | ended the result
          {'results': [{'partial': true}]}{'results': [{'error': 'timeout'}]} | timeout
          {'results': [{'series': [ | is incomplete
          <html> | is not from InfluxDB 1
          """)
  void an_incomplete_result_fails_the_export(String response, String reason) {
    responsesByPrefix.put("SELECT", response);

    assertThatThrownBy(() -> new InfluxDatabase(server, null).export("m", export))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void an_unknown_retention_policy_is_refused_with_the_existing_ones() {
    assertThatThrownBy(() -> new InfluxDatabase(server, "year"))
        .hasMessageEndingWith("--retention-policy: autogen, week");
  }

  private static String rows(String values) {
    return "{'results': [{'series': [{'values': [" + values + "]}]}]}";
  }

  private Response respond(Request request) {
    String query = URLDecoder.decode(request.body().substring("q=".length()), UTF_8);
    if (query.startsWith("SELECT")) {
      selects.add(query);
    }
    String prefix =
        responsesByPrefix.keySet().stream().filter(query::startsWith).findFirst().orElseThrow();
    return new Response(200, requireNonNull(responsesByPrefix.get(prefix)).replace('\'', '"'));
  }
}
