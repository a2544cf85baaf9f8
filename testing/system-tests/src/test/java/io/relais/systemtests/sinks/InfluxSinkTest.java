package io.relais.systemtests.sinks;

import static io.relais.systemtests.sinks.Writing.point;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.Sink;
import io.relais.testkit.InfluxProcess;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests the InfluxDB sink against a real InfluxDB 1.
@Tag("servers")
class InfluxSinkTest {
  private static final String DATABASE = "the \"plant\" & more";
  private static final int TAG_VALUES_MAX = 2_000;
  private static InfluxProcess influx;

  private final Writing sink =
      new Writing(destination(DATABASE, InfluxProcess.USER, InfluxProcess.PASSWORD));

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    influx = new InfluxProcess(directory, "max-values-per-tag = " + TAG_VALUES_MAX);
  }

  @AfterEach
  void closeSink() {
    sink.close();
  }

  @AfterAll
  static void stop() {
    influx.close();
  }

  private static Sink.Settings destination(String database, String user, String password) {
    return Writing.configured(
        Writing.TIMEOUT,
        "type=influxdb",
        "url=" + influx.url(),
        "database=" + database,
        "username=" + user,
        "password=" + password);
  }

  private static JsonNode series(String query) throws Exception {
    return JsonMapper.shared().readTree(influx.query(DATABASE, query)).at("/results/0/series/0");
  }

  private static int count(String measurement, String field) throws Exception {
    return series("SELECT count(%s) FROM %s".formatted(field, measurement))
        .at("/values/0/1")
        .asInt(0);
  }

  @Test
  void points_arrive_once_in_a_new_database_with_nanoseconds_and_floats() throws Exception {
    Point whole = point(1, "a", Field.of("t", 21), Field.of("state", "on"));

    sink.write("plain", whole);
    sink.write("plain", whole, point(2, "a", Field.of("t", -2.5e-30)));

    assertThat(series("SELECT * FROM plain").path("values").toString())
        .isEqualTo(
            "[[1750000000000000001,\"a\",\"on\",21],[1750000000000000002,\"a\",null,-2.5E-30]]");
    assertThat(sink.rejected).isZero();
  }

  @Test
  void hostile_names_and_values_are_stored_unchanged() throws Exception {
    List<String> strings = Writing.hostileStrings();
    List<Point> values = new ArrayList<>();
    List<Point> fields = new ArrayList<>();
    List<Point> tags = new ArrayList<>();
    for (String text : strings) {
      values.add(point(values.size(), text, Field.of("text", text)));
      fields.add(point(fields.size(), "a", Field.of(text, text), Field.of("n", 1)));
      tags.add(point(tags.size(), Map.of(text, text), Field.of("n", 1)));
    }

    sink.write("in_values", values);
    sink.write("in_fields", fields);
    sink.write("in_tags", tags);

    assertThat(sink.reason).isEmpty();
    assertThat(column("SELECT * FROM in_values", 1)).isEqualTo(strings);
    assertThat(column("SELECT * FROM in_values", 2)).isEqualTo(strings);
    assertThat(column("SHOW FIELD KEYS FROM in_fields", 0))
        .containsAll(strings)
        .hasSize(strings.size() + 1);
    assertThat(column("SHOW TAG KEYS FROM in_tags", 0))
        .containsExactlyInAnyOrderElementsOf(strings);
  }

  private static List<String> column(String query, int index) throws Exception {
    return series(query)
        .path("values")
        .valueStream()
        .map(row -> URLDecoder.decode(row.path(index).asString(), UTF_8))
        .toList();
  }

  @Test
  void reserved_names_get_a_suffix() throws Exception {
    sink.write(
        "reserved",
        point(
            0,
            Map.of("_field", "a", "site", "b"),
            Field.of("time", 1),
            Field.of("time_", 2),
            Field.of("site", 3)));

    assertThat(series("SELECT * FROM reserved").path("columns"))
        .map(JsonNode::asString)
        .containsExactly("time", "_field_", "site", "site_field", "time_", "time__");
  }

  @Test
  void a_field_that_changes_its_type_does_not_cause_other_fields_to_be_lost() throws Exception {
    sink.write("types", point(0, "a", Field.of("t", 1), Field.of("a \"b\"", "on")));

    sink.write(
        "types",
        point(1, "a", Field.of("t", "broken"), Field.of("n", 1)),
        point(2, "a", Field.of("t", "broken"), Field.of("a \"b\"", 0), Field.of("n", 2)),
        point(3, "a", Field.of("t", "broken")),
        point(4, "a", Field.of("t", 2), Field.of("n", 3)));

    assertThat(count("types", "n")).isEqualTo(3);
    assertThat(count("types", "t")).isEqualTo(2);
    assertThat(count("types", "t_text")).isEqualTo(3);
    assertThat(sink.rejected).isZero();
  }

  @Test
  void a_new_field_may_have_both_types_in_its_first_batch() throws Exception {
    sink.write(
        "both",
        point(1, "b", Field.of("t", "x"), Field.of("n", 1)),
        point(2, "a", Field.of("t", 1), Field.of("n", 2)),
        point(3, "a", Field.of("t", 3), Field.of("n", 3)));

    assertThat(count("both", "n")).isEqualTo(3);
    assertThat(count("both", "t")).isEqualTo(2);
    assertThat(count("both", "t_text")).isOne();
  }

  @Test
  void thousands_of_conflicting_points_cost_one_more_request() throws Exception {
    sink.write("flood", point(0, "a", Field.of("n", "text")));
    int before = writeRequests();

    sink.write("flood", Writing.numbered("b", 5000));

    assertThat(count("flood", "n_number")).isEqualTo(5000);
    assertThat(writeRequests() - before).isEqualTo(2);
  }

  private static int writeRequests() throws Exception {
    JsonNode stats = series("SHOW STATS FOR 'httpd'");
    return stats
        .at(
            "/values/0/"
                + stats
                    .path("columns")
                    .valueStream()
                    .map(JsonNode::asString)
                    .toList()
                    .indexOf("writeReq"))
        .asInt();
  }

  @Test
  void points_that_influxdb_cannot_parse_are_found_and_counted() throws Exception {
    List<Point> points = new ArrayList<>(Writing.numbered("a", 100));
    points.add(30, point(0, "x".repeat(70_000), Field.of("n", 1)));
    points.add(60, point(Long.MAX_VALUE - Writing.TIME, "a", Field.of("n", 1)));

    sink.write("unparsed", points);

    assertThat(count("unparsed", "n")).isEqualTo(100);
    assertThat(sink.rejected).isEqualTo(2);
  }

  @Test
  void the_points_beyond_the_retention_are_found_with_few_requests() throws Exception {
    influx.query("", "CREATE DATABASE brief WITH DURATION 1d");
    long now = System.currentTimeMillis() * 1_000_000 - Writing.TIME;
    List<Point> points =
        IntStream.range(0, 5000)
            .mapToObj(i -> point(i < 1700 ? i : now + i, "d" + i % 500, Field.of("n", i)))
            .toList();
    int before = writeRequests();

    try (var brief =
        new Writing(destination("brief", InfluxProcess.USER, InfluxProcess.PASSWORD))) {
      brief.write("old", points);

      assertThat(brief.rejected).isEqualTo(1700);
      assertThat(Set.copyOf(brief.refused)).isEqualTo(Set.copyOf(points.subList(0, 1700)));
      assertThat(brief.reason).contains("beyond retention policy");
    }
    assertThat(influx.query("brief", "SELECT count(n) FROM old")).contains("[[0,3300]]");
    assertThat(writeRequests() - before).isEqualTo(4);
  }

  @Test
  void devices_beyond_the_limit_of_tag_values_are_found_once_and_then_cost_few_requests()
      throws Exception {
    int known = TAG_VALUES_MAX;
    sink.write(
        "crowd",
        IntStream.range(0, known).mapToObj(i -> point(0, "d" + i, Field.of("n", 0))).toList());
    IntFunction<List<Point>> batch =
        time ->
            IntStream.range(0, known)
                .mapToObj(i -> point(time, (i % 250 == 0 ? "new" : "d") + i, Field.of("n", 1)))
                .toList();
    int beforeFirst = writeRequests();

    sink.write("crowd", batch.apply(1));
    int beforeSecond = writeRequests();
    sink.write("crowd", batch.apply(2));

    int newDevices = known / 250;
    assertThat(sink.refused)
        .hasSize(2 * newDevices)
        .allMatch(point -> point.tags().toString().contains("new"));
    assertThat(sink.reason).contains("max-values-per-tag");
    assertThat(count("crowd", "n")).isEqualTo(3 * known - 2 * newDevices);
    assertThat(beforeSecond - beforeFirst).isLessThan(20 * newDevices);
    assertThat(writeRequests() - beforeSecond).isEqualTo(4);
  }

  @Test
  void the_connection_test_reports_what_is_wrong() throws Exception {
    influx.query("", "CREATE USER guest WITH PASSWORD 'of-the-guest'");

    assertThat(destination(DATABASE, InfluxProcess.USER, InfluxProcess.PASSWORD).test())
        .contains("accepts writes");
    assertThatThrownBy(destination(DATABASE, "guest", "wrong")::test)
        .hasMessageContaining("responded with 401");
    assertThatThrownBy(destination(DATABASE, "guest", "of-the-guest")::test)
        .hasMessageContaining("responded with 403");
    assertThatThrownBy(destination("missing", "guest", "of-the-guest")::test)
        .hasMessageContaining("'missing' does not exist, and Relais cannot create it");
  }

  @Test
  void a_sink_appends_to_another_writers_integer_field_in_the_configured_measurement_and_policy()
      throws Exception {
    influx.query(
        "",
        "CREATE DATABASE telegraf; CREATE RETENTION POLICY long ON telegraf DURATION INF REPLICATION 1");
    Sink.Settings settings =
        Writing.configured(
            Writing.TIMEOUT,
            "type=influxdb",
            "url=" + influx.url(),
            "database=telegraf",
            "username=" + InfluxProcess.USER,
            "password=" + InfluxProcess.PASSWORD,
            "measurement=mqtt_consumer",
            "retention-policy=long");

    try (var earlier = new Writing(settings);
        var later = new Writing(settings)) {
      earlier.write("a", point(0, "a", Field.ofInteger("n", 9_007_199_254_740_993L)));
      later.write("b", point(1, "a", Field.of("n", 2)));
    }

    assertThat(influx.query("telegraf", "SELECT n FROM long.mqtt_consumer"))
        .contains("[[1750000000000000000,9007199254740993],[1750000000000000001,2]]");
  }
}
