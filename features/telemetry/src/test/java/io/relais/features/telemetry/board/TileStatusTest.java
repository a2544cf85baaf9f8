package io.relais.features.telemetry.board;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.Json;
import io.relais.api.LatestValues;
import io.relais.api.ValueStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TileStatusTest {
  @ParameterizedTest
  @CsvSource({
    "7200,,,OK",
    "7201,,,STALE",
    "7201,86400,,OK",
    "7201,,OK,OK",
    "61,60,OK,STALE",
    "61,60,OFFLINE,OFFLINE",
    "7201,86400,STALE,UNKNOWN"
  })
  void a_value_is_old_as_its_tile_or_else_its_device_says(
      long age, @Nullable Long limit, @Nullable ValueStatus ofDevice, ValueStatus expected) {
    var tile =
        new Board.Tile(
            Board.Kind.VALUE,
            "T",
            "m",
            "f",
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            limit);
    var latest =
        new LatestValues(
            "m",
            Map.of(),
            List.of(new LatestValues.Reading("f", Json.MAPPER.valueToTree(1), Instant.EPOCH)));

    BoardValues.Live live =
        TileStatus.of(
            tile,
            List.of(latest),
            ofDevice == null ? null : new BoardValues.Live(ofDevice, "", null, null, null),
            Instant.ofEpochSecond(age));

    assertThat(live.status()).isEqualTo(expected);
  }
}
