package io.relais.features.telemetry.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.features.telemetry.SampleRules;
import io.relais.runtime.ManualClock;
import io.relais.spi.Point;
import io.relais.telemetry.rule.Unreadable;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RowPointsTest {
  private final RowPoints rows =
      new RowPoints(
          SampleRules.air("'time-zone': 'Europe/Paris'"),
          null,
          new Import.Options(List.of(), null, null, null),
          new ManualClock().millis());

  private String timeOf(String local) throws Unreadable {
    Point point =
        rows.read(Map.of("date", "2025-10-26", "time", local, "room", "attic", "t", 1.5))
            .getFirst();
    return Instant.EPOCH.plusNanos(point.timeNanos()).toString().substring(11, 16);
  }

  @Test
  void a_file_goes_on_through_the_hour_that_comes_twice() throws Unreadable {
    assertThat(
            List.of(timeOf("01:30:00"), timeOf("02:30:00"), timeOf("02:30:00"), timeOf("03:30:00")))
        .containsExactly("23:30", "00:30", "01:30", "02:30");
  }

  @Test
  void a_missing_tag_or_time_is_named() {
    assertThatThrownBy(() -> rows.read(Map.of("t", 1.5)))
        .hasMessageContaining("no column for the tag room");
    assertThatThrownBy(() -> rows.read(Map.of("room", "attic", "t", 1.5)))
        .hasMessageContaining("time column");
  }
}
