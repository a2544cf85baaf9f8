package io.relais.systemtests.telemetry;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.formats.Csv;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/// Sends generated values through a rule, `/write` and imports. Every reader must return exactly
/// the values that were accepted. Each value is the field `v` of its own series, which has the tag
/// `id`. `-Drelais.seed` and `-Drelais.seeds` choose other values.
class ArbitraryValuesTest {
  private static final int VALUES = 90;

  private final Service sink = new Service();
  private final String[] settings;
  private final EmbeddedRelais relais;
  private final Map<String, Object> sent = new TreeMap<>(); // the accepted values, by `id`
  private Api api;

  ArbitraryValuesTest(@TempDir Path data) {
    settings =
        new String[] {
          "store=disk",
          "data=" + data,
          "telemetry.sinks.out.type=http",
          "telemetry.sinks.out.url=" + sink.url(),
          "telemetry.rules.plant.filter=plant/{id}",
          "telemetry.rules.plant.to=history,out",
          "telemetry.rules.imported.filter=imported/{id}",
          "telemetry.rules.home.database=true",
          "telemetry.rules.copy.database=true"
        };
    relais = EmbeddedRelais.start(settings);
    api = Api.ready(relais);
  }

  @AfterEach
  void stop() {
    relais.close();
    sink.close();
  }

  static LongStream seeds() {
    long first = Long.getLong("relais.seed", 1);
    return LongStream.range(first, first + Long.getLong("relais.seeds", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_values_of_messages_come_back_and_survive_an_export_and_an_import(long seed)
      throws Csv.InvalidCsvException {
    var values = new ArbitraryValues(seed);
    var client = relais.clients().connected(MQTT_5);
    List<Object> all = Stream.generate(values::next).limit(VALUES).toList();
    // Strings come first, because a word like `none` is a missing value in a field with numbers,
    // and a sink gets it only for a field that has had strings.
    for (List<Object> group :
        List.of(
            List.<Object>of("first"),
            all.stream().filter(value -> meaning(value) instanceof String).toList(),
            all.stream().filter(value -> !(meaning(value) instanceof String)).toList())) {
      for (Object value : group) {
        String id = "d" + sent.size();
        client.publish("plant/" + id, Json.MAPPER.writeValueAsString(Map.of("v", value)), 1);
        sent.put(id, meaning(value));
      }
      Asking.settled(api, "plant");
    }

    assertSame(Map.of("the sink", receivedBySink()));
    assertSame(readers("plant"));
    String file = api.get("/api/v1/history/export?raw=true&measurement=plant").is(200).body();
    // The column `v_text` belongs to `v` only in a history that has that column.
    client.publish("imported/other", "{\"v\": 1}", 1);
    client.publish("imported/other", "{\"v\": \"a\"}", 1);
    Asking.settled(api, "imported");
    api.post("/api/v1/history/import?raw=true&measurement=imported", file).is(200);
    api.delete("/api/v1/history/measurements/imported?tag=id:other").is(204);
    restart();
    assertSame(readers("plant"));
    assertSame(readers("imported"));
  }

  /// A rule reads a number in quotes as a number, because many devices send numbers that way.
  private static Object meaning(Object value) {
    return value instanceof String text && text.matches("[1-9]\\d*(\\.\\d+)?")
        ? Double.valueOf(text)
        : value;
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_values_of_lines_come_back_or_are_refused(long seed) throws Csv.InvalidCsvException {
    var values = new ArbitraryValues(seed);
    for (int i = 0; i < VALUES; i++) {
      Object value = values.next();
      String measurement = values.oneOf(List.of("mixed", value.getClass().getSimpleName()));
      String line = "%s,id=d%s v=%s".formatted(measurement, i, inLineProtocol(value));
      Api.Answer answer = api.post("/write?db=home", line);
      if (answer.status() == 204) {
        sent.put("d" + i, value);
      } else {
        assertThat(answer.is(400).body()).containsPattern("field type conflict|64|range");
      }
    }

    assertThat(sent.size()).isGreaterThan(VALUES / 3);
    assertSame(readers("home"));
    assertSame(influxQlReaders("home"));
    String file = api.get("/api/v1/history/line-protocol?measurement=home").is(200).body();
    api.post("/api/v1/history/import?measurement=copy", file).is(200);
    restart();
    for (String database : List.of("home", "copy")) {
      assertSame(readers(database));
      assertSame(influxQlReaders(database));
    }
  }

  private static String inLineProtocol(Object value) {
    return switch (value) {
      case String text -> '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
      case BigInteger integer -> integer + "i";
      default -> value.toString();
    };
  }

  private void restart() {
    relais.restart(settings);
    api = Api.ready(relais);
  }

  /// @param readers the values that each reader returns, by `id`
  private void assertSame(Map<String, Map<String, String>> readers) {
    var softly = new SoftAssertions();
    readers.forEach(
        (reader, found) -> {
          sent.forEach(
              (id, value) ->
                  softly
                      .assertThat(found.containsKey(id))
                      .as("%s lacks %.200s", reader, value)
                      .isTrue());
          found.forEach(
              (id, value) ->
                  softly
                      .assertThat(isSame(sent.get(id), value))
                      .as("%s has %.200s for %.200s", reader, value, sent.get(id))
                      .isTrue());
        });
    softly.assertAll();
  }

  /// A number may be written in any notation that reads as the same number.
  private static boolean isSame(@Nullable Object value, String read) {
    return switch (value) {
      case Boolean on -> read.matches(on ? "true|1(\\.0)?" : "false|0(\\.0)?");
      case Double number -> Double.parseDouble(read) == number;
      case BigInteger integer ->
          (read.matches("-?\\d+") ? new BigDecimal(read) : new BigDecimal(Double.parseDouble(read)))
                  .compareTo(new BigDecimal(integer))
              == 0;
      case null, default -> read.equals(value);
    };
  }

  private Map<String, String> receivedBySink() {
    Map<String, String> found = new TreeMap<>();
    for (String body : sink.bodies) {
      for (JsonNode point : Json.MAPPER.readTree(body).get("points")) {
        found.put(point.at("/tags/id").asString(), point.at("/fields/v").asString());
      }
    }
    return found;
  }

  private Map<String, Map<String, String>> readers(String rule) throws Csv.InvalidCsvException {
    String range = "measurement=%s&to=%s".formatted(rule, Instant.now().plusSeconds(60));
    String query = "/api/v1/history/query?field=v&" + range;
    String export = "/api/v1/history/export?raw=true&" + range;
    String sql = Json.MAPPER.writeValueAsString(Map.of("sql", "FROM " + rule));
    return Map.of(
        "the query", values(query + "&aggregate=none", "series", "/points/0/1"),
        "the query of last", values(query + "&aggregate=last", "series", "/points/0/1"),
        "latest", values("/api/v1/history/latest?measurement=" + rule, "items", "/values/0/value"),
        "the export", csv(api.get(export), false),
        "the export of a field", csv(api.get(export + "&field=v&aggregate=none"), false),
        "SQL", sql(api.post("/api/v1/history/sql", sql)),
        "the export of SQL", csv(api.post("/api/v1/history/sql/export?raw=true", sql), true));
  }

  private Map<String, String> values(String path, String list, String pointer) {
    Map<String, String> found = new TreeMap<>();
    for (JsonNode series : api.get(path).is(200).get(list)) {
      found.put(series.at("/tags/id").asString(), series.at(pointer).asString());
    }
    return found;
  }

  private static List<String> valueColumns(boolean isOfSql) {
    return isOfSql ? List.of("v_exact", "v_text", "v") : List.of("v_text", "v");
  }

  private static Map<String, String> sql(Api.Answer answer) {
    List<String> columns =
        answer.is(200).get("columns").valueStream().map(JsonNode::asString).toList();
    Map<String, String> found = new TreeMap<>();
    for (JsonNode row : answer.get("rows")) {
      for (String column : valueColumns(true)) {
        JsonNode value = row.path(columns.indexOf(column));
        if (value.isString() || value.isNumber()) {
          found.putIfAbsent(row.get(columns.indexOf("id")).asString(), value.asString());
        }
      }
    }
    return found;
  }

  private static Map<String, String> csv(Api.Answer answer, boolean isOfSql)
      throws Csv.InvalidCsvException {
    var rows = new Csv(answer.is(200).body(), ',');
    List<String> columns = requireNonNull(rows.next()).cells();
    Map<String, String> found = new TreeMap<>();
    for (Csv.Row row; (row = rows.next()) != null; ) {
      for (String column : valueColumns(isOfSql)) {
        int at = columns.indexOf(column);
        if (at >= 0 && (row.quoted().get(at) || !row.cells().get(at).isEmpty())) {
          found.putIfAbsent(row.cells().get(columns.indexOf("id")), row.cells().get(at));
        }
      }
    }
    return found;
  }

  private Map<String, Map<String, String>> influxQlReaders(String database) {
    return Map.of(
        "InfluxQL", influxQl(database, "v"), "InfluxQL's last", influxQl(database, "last(v)"));
  }

  private Map<String, String> influxQl(String database, String selected) {
    String statement = URLEncoder.encode("SELECT " + selected + " FROM /./ GROUP BY id", UTF_8);
    Map<String, String> found = new TreeMap<>();
    for (JsonNode series :
        api.get("/query?db=" + database + "&q=" + statement)
            .is(200)
            .content()
            .at("/results/0/series")) {
      found.put(series.at("/tags/id").asString(), series.at("/values/0/1").asString());
    }
    return found;
  }
}
