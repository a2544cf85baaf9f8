package io.relais.features.telemetry.board;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.LatestValues;
import io.relais.api.ValueStatus;
import io.relais.rules.history.Query;
import io.relais.rules.history.TagFilter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

class TileCurvesTest {
  private static final long NOW_MILLIS = 1_800_000_000_000L;

  @ParameterizedTest
  @CsvSource({
    "1, , , changes",
    "0, , mean, changes",
    "'\"heating\"', , last, changes",
    "120, kWh, , increase",
    "120, kWh, last, ",
    "0, W, , ",
    "1, , count, ",
    "21.5, , , "
  })
  void states_and_meters_get_a_further_curve(
      String value, @Nullable String unit, @Nullable String aggregate, @Nullable String expected) {
    Board.Tile tile = chart("f", unit, aggregate);

    var query =
        TileCurves.additional(
            tile,
            TagFilter.ALL,
            values("[" + value + "]", new BoardValues.Live(ValueStatus.OK, "", null, null, null)),
            NOW_MILLIS);

    assertThat(query.map(Query::aggregate).orElse(null)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/chart-kinds.txt", delimiter = '|')
  void a_tile_draws_a_field_like_the_history_page(
      String field,
      @Nullable String unit,
      @Nullable String stateClass,
      @Nullable String deviceClass,
      String latest,
      String expected) {
    var source = new BoardValues.Source("Device", field, List.of(), false, false, stateClass);
    var live =
        new BoardValues.Live(
            ValueStatus.OK, deviceClass == null ? "" : deviceClass, null, null, null, source);

    var query =
        TileCurves.additional(
            chart(field, unit, null), TagFilter.ALL, values(latest, live), NOW_MILLIS);

    assertThat(query.map(Query::aggregate).orElse("mean")).isEqualTo(expected);
  }

  private static Board.Tile chart(String field, @Nullable String unit, @Nullable String aggregate) {
    return new Board.Tile(
        Board.Kind.CHART, "Title", "m", field, null, unit, null, aggregate, null, null, null, null);
  }

  private static BoardValues.Tile values(String jsonArray, BoardValues.Live live) {
    List<LatestValues> latest =
        JsonMapper.shared()
            .readTree(jsonArray)
            .valueStream()
            .map(value -> new LatestValues.Reading("f", value, Instant.EPOCH))
            .map(reading -> new LatestValues("m", Map.of(), List.of(reading)))
            .toList();
    return new BoardValues.Tile(latest, List.of(), List.of(), null, null, live);
  }
}
