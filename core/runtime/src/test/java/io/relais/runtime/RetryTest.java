package io.relais.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetryTest {
  private final ManualClock clock = new ManualClock();
  private final Retry retry =
      new Retry(clock, new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(60)));

  @Test
  void pauses_double_up_to_the_maximum_and_stay_there() {
    int limit = 2;
    for (int i = 0; i < 2_000; i++) {
      assertThat(secondsAfterFailure()).isBetween(limit / 2, limit);
      limit = Math.min(60, 2 * limit);
    }
    assertThat(retry.problem()).isEqualTo("down");
  }

  @Test
  void a_success_resets_the_backoff() {
    for (int i = 0; i < 10; i++) {
      retry.onFailure("down");
    }
    retry.onSuccess();
    assertThat(retry.isDue()).isTrue();
    assertThat(retry.problem()).isNull();
    assertThat(secondsAfterFailure()).isBetween(1, 2);
  }

  private int secondsAfterFailure() {
    retry.onFailure("down");
    int seconds = 0;
    for (; !retry.isDue(); seconds++) {
      clock.advance(Duration.ofSeconds(1));
    }
    return seconds;
  }
}
