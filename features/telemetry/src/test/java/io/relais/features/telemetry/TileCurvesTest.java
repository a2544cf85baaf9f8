package io.relais.features.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Board;
import io.relais.api.LatestValues;
import io.relais.telemetry.history.Query;
import io.relais.telemetry.history.TagFilter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

class TileCurvesTest {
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
    var tile =
        new Board.Tile(
            Board.Kind.CHART,
            "Title",
            "m",
            "f",
            null,
            unit,
            null,
            aggregate,
            null,
            null,
            null,
            null);
    var reading = new LatestValues.Reading("f", JsonMapper.shared().readTree(value), Instant.EPOCH);
    var latest = List.of(new LatestValues("m", Map.of(), List.of(reading)));

    var query = TileCurves.additional(tile, TagFilter.ALL, latest, 1_800_000_000_000L);

    assertThat(query.map(Query::aggregate).orElse(null)).isEqualTo(expected);
  }
}
