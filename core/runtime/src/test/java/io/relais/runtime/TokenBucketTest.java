package io.relais.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TokenBucketTest {
  private final ManualClock clock = new ManualClock();

  @Test
  void a_token_bucket_allows_a_burst_of_one_second_and_then_refills_at_its_rate() {
    TokenBucket bucket = TokenBucket.perSecond(clock, 10);

    assertThat(taken(bucket, 100)).isEqualTo(10);
    clock.advance(Duration.ofMillis(250));
    assertThat(taken(bucket, 100)).isEqualTo(2);
    clock.advance(Duration.ofMillis(50));
    assertThat(taken(bucket, 100)).isEqualTo(1);
    clock.advance(Duration.ofDays(1));
    assertThat(taken(bucket, 100)).isEqualTo(10);
  }

  private static int taken(TokenBucket bucket, int tries) {
    int taken = 0;
    for (int i = 0; i < tries; i++) {
      taken += bucket.take() ? 1 : 0;
    }
    return taken;
  }
}
