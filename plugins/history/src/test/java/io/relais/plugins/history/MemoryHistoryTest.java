package io.relais.plugins.history;

import static io.relais.plugins.history.MeterHistory.DAY;
import static io.relais.plugins.history.MeterHistory.HOUR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.plugins.history.retention.RetentionClock;
import io.relais.rules.rule.Rule;
import io.relais.rules.sink.StreamBatch;
import io.relais.spi.Point;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a history in memory that fills up before its retention applies.
@Tag("modules")
class MemoryHistoryTest {
  private static final int BATCH_POINTS = 20_000;
  private static final HistorySettings SETTINGS =
      new HistorySettings(Duration.ofDays(30), 10_000, 64 << 20, Duration.ofSeconds(60));

  private final Random random = new Random(1);
  private long now = MeterHistory.START;
  private long batches;

  @AutoClose
  private final DuckHistory history =
      new DuckHistory(
          null, SETTINGS, () -> Long.MAX_VALUE, 1L << 30, new RetentionClock(() -> now, () -> now));

  @Test
  void a_full_history_pauses_keeps_its_points_and_resumes_when_they_expire() throws IOException {
    history.change(SETTINGS, List.of(Rule.of("meter", "meter/{site}", Rule.HISTORY)));
    List<Double> shares = new ArrayList<>();

    assertThatThrownBy(
            () -> {
              while (batches < 60) {
                write();
                run(6 * HOUR);
                shares.add(history.memoryShare());
              }
            })
        .hasMessageContaining("telemetry.history.memory-bytes");
    run(8 * DAY);

    assertThat(shares).anyMatch(share -> share >= 0.5 && share < 1);
    assertThat(String.valueOf(history.queries().sql("SELECT count(*) FROM meter").rows()))
        .isEqualTo("[[%d]]", batches * BATCH_POINTS);
    run(21 * DAY);
    write();
  }

  private void write() throws IOException {
    List<Point> points = new ArrayList<>();
    for (int i = 0; i < BATCH_POINTS; i++) {
      List<Point.Field> fields =
          IntStream.range(0, 8)
              .mapToObj(n -> Point.Field.of("f" + n, random.nextDouble()))
              .toList();
      points.add(MeterHistory.point(now - BATCH_POINTS + i, "home", fields));
    }
    history.write(
        new StreamBatch("meter", 7, batches, batches + 1, now, now, points, List.of()),
        (_, reason) -> {
          throw new AssertionError(reason);
        });
    batches++;
  }

  private void run(long millis) throws IOException {
    now += millis;
    for (int turns = 0; !history.maintainOnce(); turns++) {
      assertThat(turns).as("turns of maintenance").isLessThan(1_000);
    }
  }
}
