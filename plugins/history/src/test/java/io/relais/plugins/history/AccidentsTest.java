package io.relais.plugins.history;

import static io.relais.plugins.history.MeterHistory.DAY;
import static io.relais.plugins.history.MeterHistory.HOUR;
import static io.relais.plugins.history.MeterHistory.MINUTE;
import static io.relais.plugins.history.MeterHistory.NAME;
import static io.relais.plugins.history.MeterHistory.START;
import static io.relais.plugins.history.MeterHistory.YEAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.file.HistoryCheck;
import io.relais.rules.history.Curves;
import io.relais.rules.history.Damage;
import io.relais.rules.history.PendingDeletion;
import io.relais.rules.history.QueryException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that no operator mistake, wrong clock or power cut can destroy three years of recorded
/// meter values.
@Tag("modules")
class AccidentsTest {
  private static final int DAYS = 1_095;

  private final MeterHistory meter;

  AccidentsTest(@TempDir Path folder) throws IOException {
    meter = new MeterHistory(folder);
    meter.setRetention(10 * YEAR, 0);
    meter.write(
        START - DAYS * DAY + HOUR, DAY, IntStream.range(0, DAYS).asDoubleStream().toArray());
    meter.run(0);
  }

  @AfterEach
  void close() {
    meter.close();
  }

  @Test
  void a_shorter_retention_announces_the_deletion_and_performs_it_after_a_week()
      throws IOException {
    meter.setRetention(30 * DAY, 0);

    assertThat(meter.history.pendingDeletions())
        .containsExactly(
            new PendingDeletion(
                NAME,
                DAYS - 30,
                0,
                false,
                START - DAYS * DAY + HOUR,
                START - 30 * DAY,
                START + 7 * DAY));
    meter.restart();
    meter.run(0);
    meter.run(7 * DAY - 1);
    assertThat(meter.points()).isEqualTo(DAYS);
    assertThat(meter.history.knownPendingDeletions()).hasSize(1);

    meter.run(1);
    assertThat(meter.points()).isEqualTo(23);
    assertThat(meter.history.knownPendingDeletions()).isEmpty();
  }

  @Test
  void a_shorter_retention_of_summaries_is_also_delayed_and_can_be_undone() throws IOException {
    meter.setRetention(30 * DAY, 10 * YEAR);
    assertThat(meter.history.pendingDeletions())
        .singleElement()
        .matches(PendingDeletion::keepsSummaries);
    meter.history.applyRetention(null);
    meter.run(0);
    assertThat(meter.points()).isEqualTo(30);

    meter.setRetention(30 * DAY, 0);
    assertThat(meter.history.pendingDeletions())
        .extracting(PendingDeletion::summaries)
        .containsExactly(DAYS - 30L);
    meter.run(6 * DAY);
    meter.setRetention(30 * DAY, 10 * YEAR);
    meter.run(6 * DAY);

    assertThat(meter.values("count", DAY)).hasSize(DAYS);
    assertThat(meter.history.pendingDeletions()).isEmpty();
  }

  @Test
  void downtime_does_not_count_towards_the_week_before_a_deletion() throws IOException {
    meter.close();
    meter.now += 20 * DAY;
    meter.start();
    meter.setRetention(30 * DAY, 0);

    meter.run(0);
    meter.run(2 * DAY);

    assertThat(meter.points()).isEqualTo(DAYS);
  }

  @Test
  void a_start_with_the_clock_twelve_years_ahead_deletes_nothing_until_it_is_confirmed()
      throws IOException {
    meter.clockError = 12 * YEAR;
    for (int starts = 0; starts < 2; starts++) {
      meter.restart();
      meter.run(0);
      meter.run(100 * DAY);
    }

    assertThat(meter.points()).isEqualTo(DAYS);
    assertThat(meter.history.knownPendingDeletions())
        .extracting(PendingDeletion::points, PendingDeletion::dueMillis)
        .containsExactly(tuple((long) DAYS, null));
    meter.history.trustClock();
    meter.run(0);
    assertThat(meter.points()).isZero();
  }

  @Test
  void downtime_counts_towards_retention_once_the_node_has_run_for_a_day() throws IOException {
    meter.setRetention(DAYS * DAY, 0);
    meter.history.applyRetention(NAME);
    meter.close();
    meter.now += 20 * DAY;
    meter.start();

    meter.run(0);
    assertThat(meter.points()).isEqualTo(DAYS);
    meter.run(DAY / 2);
    meter.restart();
    meter.run(0);
    meter.run(DAY / 2);
    assertThat(meter.points()).isEqualTo(DAYS - 21);
  }

  @Test
  void a_reading_with_the_clock_in_1970_does_not_end_its_series() throws IOException {
    meter.clockError = -START;
    meter.restart();
    meter.write(MINUTE, 0, 7);
    meter.clockError = 0;

    meter.run(HOUR);

    assertThat(meter.points()).isEqualTo(DAYS);
    assertThat(meter.history.knownPendingDeletions()).isEmpty();
  }

  /// Writes two more points in separate transactions, and cuts the power while both are only in the
  /// write-ahead log.
  ///
  /// @return the size of the log after the first point, in bytes
  private int cutPowerAfterTwoPoints() throws IOException {
    meter.restart();
    meter.write(START, 0, 1);
    int size = (int) Files.size(meter.log());
    meter.write(START + 1, 0, 2);
    meter.cutPower();
    return size;
  }

  @Test
  void a_log_that_ends_in_zeros_loses_only_its_last_write() throws IOException {
    int firstBytes = cutPowerAfterTwoPoints();
    byte[] log = Files.readAllBytes(meter.log());
    Arrays.fill(log, firstBytes + 30, log.length, (byte) 0);
    Files.write(meter.log(), log);

    meter.start();

    assertThat(meter.points()).isEqualTo(DAYS + 1);
    assertThat(meter.history.damages()).isEmpty();
    assertThat(meter.curves("none", 1).gaps()).isEmpty();
    assertThat(meter.folder.resolve(meter.folders().getFirst()).resolve("history.duckdb.wal"))
        .hasBinaryContent(log);
  }

  @Test
  void damage_within_the_log_keeps_the_database_and_is_reported_with_its_gap() throws IOException {
    int firstBytes = cutPowerAfterTwoPoints();
    byte[] log = Files.readAllBytes(meter.log());
    log[firstBytes - 1] ^= 1;
    Files.write(meter.log(), log);
    meter.now += MINUTE;

    meter.start();
    meter.history.reportLoss(meter.batch(List.of()));

    assertThat(meter.points()).isEqualTo(DAYS);
    assertThat(meter.history.damages())
        .singleElement()
        .asString()
        .contains("Older points are intact");
    assertThat(meter.history.damaged()).isEmpty();
    assertThat(meter.curves("none", 1).gaps())
        .containsExactly(new Curves.Gap(START, START + MINUTE));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 8, 16, 24, 40, 64})
  void damage_at_the_start_of_the_log_keeps_the_database(int position) throws IOException {
    var _ = cutPowerAfterTwoPoints();
    byte[] log = Files.readAllBytes(meter.log());
    Arrays.fill(log, position, position + 4, (byte) 0x55);
    Files.write(meter.log(), log);

    meter.start();

    assertThat(meter.points()).isBetween((long) DAYS, DAYS + 2L);
  }

  @Test
  void a_bad_sector_is_found_by_a_check_and_by_queries_but_costs_no_other_data() throws Exception {
    meter.write(START - YEAR, 1_000, new Random(1).doubles(130_000).toArray());
    meter.write(START - HOUR, 1, new Random(2).doubles(70_000).toArray());
    meter.run(MINUTE);
    meter.write(START, 0, 1);
    meter.close();
    assertThat(HistoryCheck.of(meter.folder, 64 << 20)).isEmpty();
    long block;
    try (Database database = Database.openToRead(meter.file(), 64 << 20)) {
      block =
          database.number(
              "SELECT block_id FROM pragma_storage_info('relais.points_1') WHERE row_group_id = 0 AND column_name = 'c1' AND segment_type = 'DOUBLE' ORDER BY segment_id LIMIT 1 OFFSET 2",
              -1);
    }
    byte[] bytes = Files.readAllBytes(meter.file());
    bytes[(int) (3 * 4096 + block * Database.BLOCK_BYTES + 600)] ^= 1;
    Files.write(meter.file(), bytes);

    assertThat(HistoryCheck.of(meter.folder, 64 << 20))
        .extracting(Damage::subject)
        .containsExactly("history.duckdb, table points_1");
    meter.start();
    assertThatThrownBy(() -> meter.number("SELECT 'Corrupt'::INT"))
        .isInstanceOf(QueryException.class);
    assertThat(meter.history.damages()).isEmpty();
    assertThatThrownBy(() -> meter.number("SELECT sum(kwh) FROM meter"))
        .isInstanceOf(IOException.class);
    meter.restart();
    assertThat(meter.history.damages()).singleElement().matches(Damage::isInUse);

    meter.setRetention(30 * DAY, 10 * YEAR);
    meter.history.applyRetention(NAME);
    for (int i = 1; i <= 3; i++) {
      meter.run(DAY);
    }
    meter.write(meter.now, 0, 2);
    assertThat(meter.history.damaged()).isEmpty();
    assertThat(meter.number("SELECT count(kwh) FROM meter WHERE time >= '2027-01-01'"))
        .isEqualTo(2);
  }

  @Test
  void the_storage_version_stays_fixed_when_duckdb_is_upgraded() throws IOException {
    meter.close();

    byte[] head = Files.readAllBytes(meter.file());

    // Changing the storage format requires a decision record and an entry under Upgrading in the
    // changelog.
    assertThat(ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getLong(4096 + 56))
        .as("the number of the storage version %s", Database.STORAGE_VERSION)
        .isEqualTo(69);
  }
}
