package io.relais.features.influxql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.relais.api.Json;
import io.relais.features.telemetry.database.Databases;
import io.relais.features.telemetry.database.WriteResult;
import io.relais.plugins.history.DuckHistory;
import io.relais.plugins.history.HistorySettings;
import io.relais.rest.Call;
import io.relais.rules.history.Deletion;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.Layout;
import io.relais.rules.rule.Rule;
import io.relais.rules.sink.StreamBatch;
import io.relais.spi.Point;
import io.relais.spi.Units;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// In-memory history with a few points in the first minutes of 2024, which tests query through a
/// [QueryEndpoint].
final class SampleHistory implements AutoCloseable {
  static final String HOSTILE = "x'); DROP TABLE \"plant\"; --%s $1 ?";

  private static final Instant START = Instant.parse("2024-01-01T00:00:00Z");
  private static final Instant NOW = START.plusSeconds(270);

  /// The deletions that statements have asked for. They are not carried out.
  final List<Deletion> deletions = new ArrayList<>();

  private final QueryEndpoint.Changes changes =
      new QueryEndpoint.Changes() {
        @Override
        public void create(Statement.CreateDatabase statement) {
          throw new UnsupportedOperationException();
        }

        @Override
        public void delete(String database, List<Deletion> requested) {
          deletions.addAll(requested);
        }
      };

  private final DuckHistory history;
  private final Databases databases =
      new Databases() {
        @Override
        public List<String> names() {
          return List.of("home", "old");
        }

        @Override
        public boolean exists(String name) {
          return names().contains(name);
        }

        @Override
        public Duration retention(String name) {
          return Duration.ofDays(30);
        }

        @Override
        public String retentionPolicy(String name) {
          return name.equals("old") ? "years" : "autogen";
        }

        @Override
        public @Nullable String writeProblem() {
          return null;
        }

        @Override
        public @Nullable String prepareDeletion(String name) {
          return null;
        }

        @Override
        public void delete(Call call, String name, List<Deletion> deletions, String query) {
          throw new UnsupportedOperationException();
        }

        @Override
        public void create(Call call, String name, Duration retention, String retentionPolicy) {
          throw new UnsupportedOperationException();
        }

        @Override
        public WriteResult write(String name, InputStream lines, long bytes, long unitNanos) {
          throw new UnsupportedOperationException();
        }

        @Override
        public @Nullable String catchUp(String name) {
          return null;
        }
      };

  SampleHistory(Duration timeout) throws IOException {
    var settings = new HistorySettings(Units.NEVER, 1_000, 256 << 20, timeout);
    history = new DuckHistory(null, settings, () -> Long.MAX_VALUE, 1L << 30);
    history.change(
        settings,
        List.of(
            rule("plant"),
            rule("odd"),
            rule("log"),
            Rule.of("home", "", Rule.HISTORY),
            Rule.of("old", "", Rule.HISTORY)));
    // In the first minute, `room` is a field and `state` is a number. Later, they are a tag and a
    // string.
    Point off = inDatabase(120, "m", "room", "hall", Point.Field.of("state", "off"));
    write(
        "old",
        List.of(
            inDatabase(
                0, "m", "id", "a", Point.Field.of("room", "kitchen"), Point.Field.of("state", 1)),
            inDatabase(60, "m", "room", "kitchen", Point.Field.of("state", "on")),
            off,
            new Point(off.timeNanos() + 10, off.tags(), off.fields())));
    write(
        "home",
        List.of(
            inDatabase(0, "°C", "entity_id", "hall", Point.Field.of("value", 21.5)),
            inDatabase(1, "°c", "room", "hall", Point.Field.of("state", 1)),
            inDatabase(2, "state", "entity_id", "door", Point.Field.of("state", "unavailable"))));
    write(
        "plant",
        List.of(
            point(0, "lyon", Point.Field.of("temp", 20), Point.Field.of("state", "off")),
            point(30, "oslo", Point.Field.of("temp", -3.5), Point.Field.ofInteger("rpm", 0)),
            point(60, "lyon", Point.Field.of("temp", 22), Point.Field.ofInteger("rpm", 7)),
            point(180, "lyon", Point.Field.of("temp", 21), Point.Field.of("state", "on"))));
    write(
        "odd",
        List.of(
            point(0, "lyon", Point.Field.of("mixed", "starting"), Point.Field.of("site", 5)),
            point(1, "lyon", Point.Field.of("mixed", 1), Point.Field.of("twice", 1)),
            point(1, "lyon", Point.Field.of("twice", 2)),
            point(2, "lyon", Point.Field.ofInteger("id", 9_007_199_254_740_993L)),
            point(3, HOSTILE, Point.Field.of(HOSTILE, HOSTILE))));
    write(
        "log",
        IntStream.range(0, 100)
            .mapToObj(
                i ->
                    point(
                        i,
                        "lyon",
                        Point.Field.of("line", "a".repeat(1_000)),
                        Point.Field.of("number", i)))
            .toList());
  }

  private static Rule rule(String name) {
    return new Rule(
        name,
        name,
        List.of(Rule.HISTORY),
        null,
        List.of(),
        false,
        null,
        null,
        List.of(),
        Layout.of(Format.AUTO, null, null),
        null,
        null,
        null,
        List.of(),
        null);
  }

  private static Point point(int second, String site, Point.Field... fields) {
    return new Point(
        TimeLiterals.nanos(START.plusSeconds(second)),
        new TreeMap<>(Map.of("site", site)),
        List.of(fields));
  }

  private static Point inDatabase(
      int second, String measurement, String tag, String value, Point.Field... fields) {
    return new Point(
        TimeLiterals.nanos(START.plusSeconds(second)),
        new TreeMap<>(Map.of(Rule.MEASUREMENT_TAG, measurement, tag, value)),
        List.of(fields));
  }

  private void write(String measurement, List<Point> points) throws IOException {
    long arrival = NOW.toEpochMilli();
    history.write(
        new StreamBatch(measurement, 1, 0, 1, arrival, arrival, points, List.of()),
        (_, reason) -> {
          throw new AssertionError(reason);
        });
  }

  /// Makes a rule miss the messages of the second minute.
  void missSecondMinute(String rule) throws IOException {
    for (int minute = 1; minute <= 2; minute++) {
      long arrival = START.plusSeconds(60L * minute).toEpochMilli();
      long offset = minute == 1 ? 1 : 5;
      history.reportLoss(
          new StreamBatch(rule, 1, offset, offset, arrival, arrival, List.of(), List.of()));
    }
  }

  String request(long heapBytes, Map<String, String> parameters) {
    var response = new ByteArrayOutputStream();
    try {
      new QueryEndpoint(history, _ -> null, databases, () -> NOW, heapBytes)
          .respond(QueryEndpoint.parse(parameters), parameters, changes, response);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    return response.toString(UTF_8);
  }

  /// Runs a query and returns the result rows, with times shortened to minutes and seconds. Returns
  /// the error message if the query fails.
  String query(String query) {
    return query(1 << 30, query);
  }

  String query(long heapBytes, String query) {
    JsonNode response = Json.MAPPER.readTree(request(heapBytes, Map.of("q", query)));
    JsonNode error = response.findPath("error");
    return error.isString()
        ? error.stringValue()
        : response.findValues("values").stream()
            .map(JsonNode::toString)
            .collect(joining(" "))
            .replaceAll("\"(?:2024|1970)-01-01T00:(\\d\\d:\\d\\d)Z\"", "$1");
  }

  @Override
  public void close() {
    history.close();
  }
}
