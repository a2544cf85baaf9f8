package io.relais.runtime.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchLimitTest {
  private static final int BATCH = 5_000;

  private final BatchLimit limit = new BatchLimit();
  private int timeouts;

  /// @param capacity the most items that arrive within the timeout
  /// @return the number of items that have arrived
  private long attempt(int times, long capacity) {
    long arrived = 0;
    for (int i = 0; i < times; i++) {
      long sent = Math.min(BATCH, limit.items());
      if (sent > capacity) {
        timeouts++;
        limit.onNoAnswer(sent);
      } else {
        arrived += sent;
        limit.onAnswer(sent);
      }
    }
    return arrived;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 100, 700, 4_999})
  void a_slow_line_is_kept_busy_and_times_out_rarely(int capacity) {
    long arrived = attempt(2_000, capacity);

    assertThat(arrived).isGreaterThan(900L * capacity);
    assertThat(timeouts).isLessThan(20);
  }

  @Test
  void batches_are_full_again_soon_after_an_outage() {
    attempt(2_000, 700);
    attempt(50, 0);

    attempt(13, BATCH);

    assertThat(attempt(1, BATCH)).isEqualTo(BATCH);
  }

  @Test
  void batches_grow_when_a_slow_line_becomes_fast() {
    attempt(2_000, 100);

    attempt(270, BATCH);

    assertThat(attempt(1, BATCH)).isEqualTo(BATCH);
  }

  @Test
  void small_batches_do_not_prove_that_large_ones_get_through() {
    limit.onNoAnswer(400);

    for (int i = 0; i < 100; i++) {
      limit.onAnswer(3);
    }

    assertThat(limit.items()).isEqualTo(100);
  }
}
