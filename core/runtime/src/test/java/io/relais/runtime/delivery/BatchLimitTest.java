package io.relais.runtime.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchLimitTest {
  private static final int BATCH = 5_000;
  private static final long TIMEOUT_MILLIS = 30_000;

  private final BatchLimit limit = new BatchLimit();
  private int timeouts;

  /// @param millis how long the server needs for a number of items
  /// @return the number of items that have arrived
  private long attempt(int times, LongUnaryOperator millis) {
    long arrived = 0;
    for (int i = 0; i < times; i++) {
      long sent = Math.min(BATCH, limit.items());
      long needed = millis.applyAsLong(sent);
      if (needed > TIMEOUT_MILLIS) {
        timeouts++;
        limit.onNoAnswer(sent, Duration.ofMillis(TIMEOUT_MILLIS));
      } else {
        arrived += sent;
        limit.onAnswer(sent, Duration.ofMillis(needed));
      }
    }
    return arrived;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 100, 700, 4_999})
  void a_slow_line_is_kept_busy_and_times_out_rarely(int capacity) {
    long arrived = attempt(2_000, items -> items * TIMEOUT_MILLIS / capacity);

    assertThat(arrived).isGreaterThan(800L * capacity);
    assertThat(timeouts).isLessThan(40);
  }

  @Test
  void batches_are_full_again_soon_after_an_outage() {
    attempt(50, _ -> Long.MAX_VALUE);

    attempt(2, _ -> 50);

    assertThat(attempt(1, _ -> 50)).isEqualTo(BATCH);
  }

  @Test
  void a_server_that_hangs_at_random_keeps_getting_large_batches() {
    var random = new Random(1);

    long arrived = attempt(3_000, _ -> random.nextInt(3) == 0 ? Long.MAX_VALUE : 50);

    assertThat(arrived).isGreaterThan(1_500L * BATCH);
  }

  @Test
  void batches_grow_although_every_response_is_slow() {
    attempt(50, _ -> Long.MAX_VALUE);

    attempt(80, _ -> 20_000);

    assertThat(attempt(1, _ -> 20_000)).isEqualTo(BATCH);
  }

  @Test
  void a_quick_failure_does_not_shrink_the_batch() {
    limit.onNoAnswer(BATCH, Duration.ofMillis(999));

    assertThat(limit.items()).isGreaterThan(BATCH);
  }

  @Test
  void the_limit_ends_when_a_response_takes_longer_than_the_failure() {
    limit.onNoAnswer(BATCH, Duration.ofSeconds(2));

    limit.onAnswer(1, Duration.ofSeconds(3));

    assertThat(limit.items()).isGreaterThan(BATCH);
  }
}
