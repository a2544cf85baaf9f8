package io.relais.plugins.history;

import static io.relais.plugins.history.MeterHistory.DAY;
import static io.relais.plugins.history.MeterHistory.HOUR;
import static io.relais.plugins.history.MeterHistory.MINUTE;
import static io.relais.plugins.history.MeterHistory.NAME;
import static io.relais.plugins.history.MeterHistory.START;
import static io.relais.plugins.history.MeterHistory.YEAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.plugins.history.write.MeasurementWriter;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.Query;
import io.relais.rules.history.TagFilter;
import io.relais.spi.Point;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the summaries (precomputed aggregates) of recorded values: their query results, their
/// size, and how they change when values are deleted or replaced.
class SummariesTest {
  private final MeterHistory meter;

  SummariesTest(@TempDir Path folder) {
    meter = new MeterHistory(folder);
  }

  @AfterEach
  void close() {
    meter.close();
  }

  private static double[] counter(int readings) {
    return IntStream.range(0, readings).mapToDouble(i -> 5_000 + i).toArray();
  }

  private void keepOnlySummariesBeyond(long millis) throws IOException {
    meter.setRetention(millis, 10 * YEAR);
    meter.history.applyRetention(NAME);
    meter.run(0);
  }

  @ParameterizedTest
  @CsvSource({"10, 899", "10, 900", "10, 901", "10, 450", "300, 2", "300, 3", "900, 5"})
  void a_spurious_zero_is_ignored_at_any_position_in_a_summary(int seconds, int position)
      throws IOException {
    double[] values = counter(seconds == 10 ? 6_000 : 12);
    values[position] = 0;
    meter.write(START - 3 * DAY, seconds * 1_000L, values);
    List<Object> expected = List.of(values.length - 1.0);

    assertThat(meter.values("increase", DAY)).as("from points").isEqualTo(expected);
    meter.run(0);
    assertThat(meter.values("increase", DAY)).as("from the cache").isEqualTo(expected);
    keepOnlySummariesBeyond(DAY);
    assertThat(meter.values("increase", DAY)).as("from lasting summaries").isEqualTo(expected);
  }

  @Test
  void a_small_counter_that_jumps_far_past_its_old_value_after_a_zero_counts_as_reset()
      throws IOException {
    meter.write(START - DAY, HOUR, 0.5, 0, 3);

    assertThat(meter.values("increase", DAY)).containsExactly(3.0);
  }

  @Test
  void a_kettle_that_reports_more_often_while_it_is_on_has_a_low_time_weighted_mean()
      throws IOException {
    meter.write(START - DAY, HOUR, new double[8]);
    meter.write(
        START - 16 * HOUR, 10_000, IntStream.range(0, 18).mapToDouble(_ -> 1_920).toArray());
    meter.write(START - 16 * HOUR + 3 * MINUTE, HOUR, new double[16]);

    assertThat((double) meter.values("mean", DAY).getFirst()).isGreaterThan(800);
    assertThat(meter.values(Query.TIME_WEIGHTED_MEAN, DAY)).containsExactly(4.0);
  }

  @ParameterizedTest
  @CsvSource({"10, 1", "1000, 15", "10000, 15", "30000, 60", "60000, 60", "300000, 0"})
  void summaries_are_a_small_fraction_of_the_points(long intervalMillis, long bucketMinutes)
      throws IOException {
    meter.write(START - 60 * DAY, intervalMillis, counter(12_000));
    meter.write(START - 60 * DAY + 12_000 * intervalMillis + 3 * HOUR, 0, 1);
    meter.now = START - 60 * DAY + 12_000 * intervalMillis + 2 * HOUR;

    meter.run(0);

    assertThat(meter.number("SELECT count(*) FROM relais.summaries_1"))
        .isLessThanOrEqualTo(12_000 / 50);
    assertThat(meter.number("SELECT max(bucket_millis) FROM relais.spans"))
        .isEqualTo(bucketMinutes * MINUTE);
  }

  @Test
  void a_deletion_removes_whole_summaries_where_points_have_expired_as_its_preview_shows()
      throws IOException {
    long from = START - 3 * DAY;
    meter.write(from, MINUTE, counter(60));
    keepOnlySummariesBeyond(DAY);
    var deletion = new Deletion(TagFilter.ALL, "kwh", from + 20 * MINUTE, from + 31 * MINUTE);

    assertThat(meter.history.preview(NAME, deletion))
        .isEqualTo(new Deletion.Extent(0, 2, from + 15 * MINUTE, from + 45 * MINUTE));
    meter.history.delete(NAME, deletion);

    assertThat(meter.values("count", DAY)).containsExactly(30.0);
    assertThat(meter.values("increase", DAY)).containsExactly(59.0);
  }

  @Test
  void a_replaced_value_stays_in_one_point_with_the_other_fields() throws IOException {
    meter.write(
        List.of(
            MeterHistory.point(
                START,
                "home",
                List.of(Point.Field.of("kwh", "error"), Point.Field.of("volts", 230)))));

    meter.history.overwrite(
        meter.batch(List.of(MeterHistory.point(START, "home", "kwh", 7))), (_, _) -> {});
    meter.restart();

    assertThat(meter.history.queries().sql("SELECT * EXCLUDE time FROM meter").rows())
        .containsExactly(List.of("home", 230.0, 7.0));
  }

  @Test
  void the_old_format_stays_until_it_may_change_and_its_summaries_survive_the_migration()
      throws IOException {
    meter.keepsOldFormat = true;
    meter.write(START - YEAR, MINUTE, counter(120));
    keepOnlySummariesBeyond(30 * DAY);
    meter.write(START - DAY, 100, counter(MeasurementWriter.CHUNK_ROWS));
    meter.run(0);
    List<List<Object>> before = aggregateResults();
    assertThat(meter.number("SELECT count(*) FROM relais.minutes_1")).isEqualTo(334);
    assertThatThrownBy(() -> meter.number("SELECT area FROM relais.quarters_1"))
        .hasMessageContaining("area");

    meter.keepsOldFormat = false;
    meter.run(0);

    assertThat(aggregateResults()).isEqualTo(before);
    assertThat(before.getFirst()).containsExactly(120.0, 200_000.0);
    assertThatThrownBy(() -> meter.number("FROM relais.minutes_1"))
        .hasMessageContaining("does not exist");
    assertThat(meter.number("SELECT count(*) FROM relais.summaries_1")).isEqualTo(23 + 6);
  }

  private List<List<Object>> aggregateResults() throws IOException {
    List<List<Object>> results = new ArrayList<>();
    for (String aggregate : List.of("count", "mean", "max", "last", "increase")) {
      results.add(meter.values(aggregate, DAY));
    }
    return results;
  }

  @Test
  @Tag("release")
  void downsampling_resumes_after_a_restart_allows_writes_and_frees_disk_space()
      throws IOException {
    var random = new Random(1);
    for (int part = 0; part < 15; part++) {
      meter.write(START - YEAR + part * 100_000_000L, 1_000, random.doubles(100_000).toArray());
    }
    meter.restart();
    long bytes = Files.size(meter.file());
    meter.setRetention(DAY, 10 * YEAR);
    meter.history.applyRetention(NAME);
    meter.tick = 200; // leaves time for only one step in each maintenance run

    for (int turns = 0; turns < 2; turns++) {
      meter.history.maintain();
    }
    meter.write(START, 0, 1);
    meter.restart();

    assertThat(meter.number("SELECT count(*) FROM meter")).isBetween(2L, 1_400_000L);
    assertThat(meter.values("count", 10 * YEAR)).containsExactly(1_500_001.0);
    meter.tick = 0;
    meter.run(0);
    assertThat(meter.points()).isOne();
    assertThat(meter.values("count", 10 * YEAR)).containsExactly(1_500_001.0);
    assertThat(meter.number("SELECT count(*) FROM meter WHERE time < now() + INTERVAL 100 years"))
        .isOne();
    assertThat(Files.size(meter.file())).isLessThan(bytes / 10);
    assertThat(meter.folders()).isEmpty();
  }
}
