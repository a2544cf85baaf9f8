package io.relais.plugins.history;

import static io.relais.plugins.history.MeterHistory.DAY;
import static io.relais.plugins.history.MeterHistory.START;
import static io.relais.plugins.history.MeterHistory.YEAR;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.plugins.history.duckdb.Database;
import io.relais.rules.history.Growth;
import io.relais.spi.Units;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a history for which nobody has chosen a retention.
@Tag("modules")
class UnlimitedHistoryTest {
  private static final HistorySettings UNLIMITED =
      new HistorySettings(Units.NEVER, 10_000, 256 << 20, Duration.ofSeconds(60));

  private final MeterHistory meter;

  UnlimitedHistoryTest(@TempDir Path folder) {
    meter = new MeterHistory(folder);
  }

  @AfterEach
  void close() {
    meter.close();
  }

  @Test
  void the_old_default_no_longer_deletes_the_points_of_a_removed_rule()
      throws IOException, SQLException {
    recordWithRetention(30 * DAY);
    startAsUpgradeWithoutRule();

    meter.run(YEAR);

    assertThat(meter.points()).isEqualTo(2);
  }

  @Test
  void a_removed_rule_keeps_a_retention_that_was_chosen_before_the_upgrade()
      throws IOException, SQLException {
    recordWithRetention(90 * DAY);
    startAsUpgradeWithoutRule();

    meter.run(YEAR);

    assertThat(meter.points()).isZero();
  }

  @Test
  void a_removed_rule_keeps_thirty_days_that_were_chosen_since_the_upgrade() throws IOException {
    recordWithRetention(30 * DAY);
    meter.restart();
    meter.history.change(UNLIMITED, List.of());
    meter.run(0);

    meter.run(YEAR);

    assertThat(meter.history.queries().measurements()).isEmpty();
  }

  @Test
  void the_growth_of_the_last_week_is_known_after_a_restart() throws IOException {
    meter.run(0);
    meter.run(8 * DAY);
    meter.write(START, 1_000, new Random(1).doubles(100_000).toArray());
    meter.restart();
    meter.run(0);

    meter.run(2 * DAY);

    Growth growth = requireNonNull(meter.history.growth());
    assertThat(growth.observed()).isEqualTo(Duration.ofDays(2));
    assertThat(growth.grownBytes()).isBetween(500_000L, growth.bytes());
    assertThat(growth.bytesPerDay()).isBetween(250_000L, growth.bytes() / 2);
  }

  private void recordWithRetention(long millis) throws IOException {
    meter.setRetention(millis, 0);
    meter.write(START - 2 * DAY, DAY, 1, 2);
    meter.run(0);
  }

  private void startAsUpgradeWithoutRule() throws IOException, SQLException {
    meter.close();
    try (Database database = Database.open(meter.file(), List.of(), 64 << 20)) {
      database.run("DROP TABLE relais.chosen_retentions");
    }
    meter.start();
    meter.history.change(UNLIMITED, List.of());
    meter.run(0);
  }
}
