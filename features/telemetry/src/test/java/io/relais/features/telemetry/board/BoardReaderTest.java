package io.relais.features.telemetry.board;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Alarm;
import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.Curves;
import io.relais.api.Json;
import io.relais.api.StoredField;
import io.relais.features.telemetry.historyapi.LatestReadings;
import io.relais.features.telemetry.stream.StreamTails;
import io.relais.node.feature.Trouble;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.rules.history.Query;
import io.relais.rules.rule.Rule;
import io.relais.runtime.ManualClock;
import io.relais.spi.Point;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BoardReaderTest {
  private final ManualClock clock = new ManualClock();
  private final List<StreamTails.Value> points = new ArrayList<>();
  private final List<Alarm.Watch> alarms = new ArrayList<>();
  private final List<Trouble.Origin> counting = new ArrayList<>();
  private final List<Rule> rules = new ArrayList<>();
  private final List<Query> queries = new ArrayList<>();
  private Map<String, Double> aggregates = Map.of("mean", 50.0);
  private final BoardReader reader =
      new BoardReader(
          _ -> new LatestReadings(Map.of("plug", points), List.of()),
          new BoardCurves(this::query, (_, _) -> {}, 10 << 10, clock),
          () -> new TileAlarms(alarms, counting, rules),
          clock);

  private Curves query(Query query) {
    queries.add(query);
    List<Object> point = List.of(clock.millis(), aggregates.getOrDefault(query.aggregate(), 0.0));
    Instant now = clock.instant();
    return new Curves(
        List.of(new Curves.Curve(Map.of(), List.of(point))),
        now,
        now,
        query.stepMillis(),
        now,
        false,
        List.of(),
        query.aggregate(),
        null);
  }

  private void report(double power, long timeNanos) {
    var point =
        new Point(timeNanos, new TreeMap<>(), List.of(new Point.Field("power", power, null)));
    points.add(new StreamTails.Value(point, points.size(), true));
  }

  private static Board.Tile tile(String size, String device) {
    return Json.MAPPER.readValue(
        """
        {"kind": "value", "title": "", "measurement": "plug", "field": "power", "size": "%s", "device": "%s"}
        """
            .formatted(size, device),
        Board.Tile.class);
  }

  private List<BoardValues.Tile> read(List<Board.Tile> tiles, boolean withCurves) {
    return reader.read(new Board("Home", tiles, false, false), _ -> null, withCurves, null).tiles();
  }

  private BoardValues.Tile readOne(boolean withCurves) {
    return read(List.of(tile("medium", "d")), withCurves).getFirst();
  }

  private static double value(BoardValues.Tile tile) {
    return tile.latest().getFirst().values().getFirst().value().doubleValue();
  }

  @Test
  void values_and_alarms_are_current_while_the_sparkline_is_cached() {
    report(94.1, 1);
    BoardValues.Tile before = readOne(true);
    queries.clear();

    report(2_000, 2);
    alarms.add(
        new Alarm.Watch("Overload", new StoredField("plug", "power", List.of()), "W", false, 0));
    BoardValues.Tile after = readOne(true);

    assertThat(value(after)).isEqualTo(2_000);
    assertThat(after.alarms()).containsExactly("Overload");
    assertThat(after.sparkline()).isNotEmpty().isEqualTo(before.sparkline());
    assertThat(queries).isEmpty();
  }

  @Test
  void a_series_that_an_alarm_only_counts_is_marked_too() {
    String setting =
        "{\"filter\": \"plug\", \"alarms\": [{\"name\": \"Overload\", \"field\": \"power\", \"above\": 1000}]}";
    rules.add(ConfigurationLoader.rule("plug", Json.MAPPER.readTree(setting)).rule("plug"));
    counting.add(new Trouble.Origin("plug", "Overload", null));

    report(94.1, 1);
    assertThat(readOne(false).alarms()).isEmpty();

    report(2_000, 2);
    assertThat(readOne(false).alarms()).containsExactly("Overload");
  }

  @Test
  void reading_only_the_values_runs_no_query() {
    report(94.1, 1);

    assertThat(value(readOne(false))).isEqualTo(94.1);
    assertThat(queries).isEmpty();
  }

  @Test
  void a_late_point_does_not_replace_a_newer_value() {
    report(5, 2);
    report(7, 1);

    assertThat(value(readOne(false))).isEqualTo(5);
  }

  @Test
  void the_sparkline_of_a_state_shows_last_values_instead_of_means() {
    aggregates = Map.of("mean", 0.4, "last", 1.0);
    report(1, 1);

    assertThat(readOne(true).sparkline()).containsExactly(List.of(clock.millis(), 1.0));
  }

  @Test
  void a_device_card_has_one_sparkline_and_a_board_with_many_cards_has_none() {
    report(94.1, 1);
    List<Board.Tile> twoCards =
        List.of(tile("compact", "a"), tile("compact", "a"), tile("compact", "b"));
    List<Board.Tile> manyCards =
        IntStream.range(0, 61).mapToObj(number -> tile("compact", "d" + number)).toList();

    assertThat(read(twoCards, true))
        .map(tile -> tile.sparkline() != null)
        .containsExactly(true, false, true);
    assertThat(read(manyCards, true)).allMatch(tile -> tile.sparkline() == null);
  }

  @Test
  void charts_beyond_the_memory_of_a_board_say_so_and_are_not_queried() {
    report(1, 1);
    Board.Tile chart =
        Json.MAPPER.readValue(
            """
            {"kind": "chart", "title": "", "measurement": "plug", "field": "power"}
            """,
            Board.Tile.class);

    List<BoardValues.Tile> tiles = read(Collections.nCopies(30, chart), true);

    assertThat(tiles.getFirst().curves()).isNotEmpty();
    assertThat(tiles.getLast().problem()).contains("another board");
    assertThat(queries).hasSizeLessThan(15);
  }
}
