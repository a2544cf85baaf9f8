package io.relais.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.runtime.ManualClock;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ScrubberTest {
  private final ManualClock clock = new ManualClock();
  private final StoreHealth health = new StoreHealth();
  private final List<Duration> waits = new ArrayList<>();
  private int intactPasses;
  private StoreException failure = StoreException.damage("9.sst has a wrong checksum", null);
  private final Tables tables =
      (Tables)
          Proxy.newProxyInstance(
              getClass().getClassLoader(), new Class<?>[] {Tables.class}, new TwoFiles());

  /// Simulates tables that consist of two files of 64 MiB each.
  private final class TwoFiles implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
      if (intactPasses-- == 0) {
        throw failure;
      }
      var afterFile = (LongPredicate) arguments[0];
      assertThat(LongStream.of(64 << 20, 64 << 20).allMatch(afterFile)).isTrue();
      return null;
    }
  }

  @Test
  void a_clean_pass_clears_a_read_error() {
    failure = StoreException.readError("9.sst: Input/output error", null);
    List<Boolean> wasDamaged = new ArrayList<>();

    new Scrubber(tables, health, clock)
        .run(time -> wasDamaged.add(health.damage() != null) && time.toMinutes() == 0);

    assertThat(wasDamaged).containsExactly(false, true, true, true, false);
  }

  @Test
  void the_scrubber_limits_its_read_rate_records_clean_passes_and_stops_at_damage() {
    intactPasses = 1;
    long startMillis = clock.millis();

    new Scrubber(tables, health, clock)
        .run(
            time -> {
              clock.advance(time);
              return waits.add(time);
            });

    assertThat(waits).extracting(Duration::toSeconds).containsExactly(10L, 4L, 4L, 800L, 600L);
    assertThat(health.cleanScrubMillis()).isEqualTo(startMillis + 18_000);
    assertThat(health.damage()).contains("9.sst");
  }
}
