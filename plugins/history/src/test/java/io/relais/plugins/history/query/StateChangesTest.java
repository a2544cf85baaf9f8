package io.relais.plugins.history.query;

import static io.relais.plugins.history.MeterHistory.DAY;
import static io.relais.plugins.history.MeterHistory.HOUR;
import static io.relais.plugins.history.MeterHistory.MINUTE;
import static io.relais.plugins.history.MeterHistory.NAME;
import static io.relais.plugins.history.MeterHistory.START;
import static io.relais.plugins.history.MeterHistory.YEAR;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.plugins.history.MeterHistory;
import io.relais.rules.history.Query;
import io.relais.rules.history.TagFilter;
import io.relais.spi.Point;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests queries for the times at which a field's value changes, for example from `open` to
/// `closed`.
class StateChangesTest {
  private static final long FROM = START - 30 * DAY;

  private final MeterHistory meter;

  StateChangesTest(@TempDir Path folder) {
    meter = new MeterHistory(folder);
  }

  @AfterEach
  void close() {
    meter.close();
  }

  private List<List<Object>> changes() throws IOException {
    var query = new Query(NAME, "kwh", TagFilter.ALL, FROM, START, Query.CHANGES, HOUR, null, true);
    return meter.history.queries().curves(query).series().getFirst().points();
  }

  @Test
  void a_ten_second_change_keeps_its_exact_times_in_a_month_and_repeats_are_omitted()
      throws IOException {
    meter.write(FROM - DAY, 1, 0);
    meter.write(FROM + DAY, 10_000, 0, 0, 1, 0, 0);

    assertThat(changes())
        .containsExactly(
            List.of(FROM - DAY, 0.0),
            List.of(FROM + DAY, 0.0),
            List.of(FROM + DAY + 20_000, 1.0),
            List.of(FROM + DAY + 30_000, 0.0));
  }

  @Test
  void a_busy_step_keeps_a_rare_value_and_its_last_value_and_marks_what_it_omits()
      throws IOException {
    double[] values = IntStream.range(0, 1_000).mapToDouble(i -> i == 500 ? 7 : i % 2).toArray();
    meter.write(FROM, 1_000, values);

    assertThat(changes())
        .hasSize(8)
        .startsWith(List.of(FROM, 0.0))
        .endsWith(
            List.of(FROM + 5_000, 1.0, true),
            List.of(FROM + 500_000, 7.0, true),
            List.of(FROM + 999_000, 1.0));
  }

  @Test
  void strings_that_all_differ_give_a_bounded_result() throws IOException {
    meter.write(
        IntStream.range(0, 100)
            .mapToObj(
                i -> MeterHistory.point(FROM + i, "home", List.of(Point.Field.of("kwh", "s" + i))))
            .toList());

    assertThat(changes())
        .hasSize(7)
        .endsWith(List.of(FROM + 5, "s5", true), List.of(FROM + 99, "s99"));
  }

  @Test
  void a_change_within_a_summary_is_marked_after_its_points_have_expired() throws IOException {
    meter.write(FROM, MINUTE, 0, 1, 0, 0);
    meter.setRetention(DAY, YEAR);
    meter.history.applyRetention(NAME);
    meter.run(0);

    assertThat(changes())
        .containsExactly(List.of(FROM, 0.0, true), List.of(FROM + 3 * MINUTE, 0.0));
  }
}
