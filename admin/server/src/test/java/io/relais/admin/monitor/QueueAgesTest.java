package io.relais.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.KeptState;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueueAgesTest {
  private final QueueAges ages = new QueueAges();

  private long age(int head, int next, int seconds) {
    ages.see(
        List.of(
            new KeptState.Depth(
                new SubscriptionFilter(SubscriptionFilter.Kind.QUEUE, "q", "a"),
                7,
                next - head,
                0,
                head,
                next)),
        seconds);
    return ages.age(7, seconds);
  }

  @Test
  void the_age_is_that_of_the_oldest_remaining_message() {
    assertThat(
            List.of(
                age(0, 5, 10),
                age(0, 9, 20),
                age(4, 9, 30),
                age(5, 9, 31),
                age(9, 9, 40),
                age(9, 10, 50)))
        .containsExactly(0L, 10L, 20L, 11L, 0L, 0L);
  }

  @Test
  void the_age_of_a_long_backlog_is_slightly_overestimated() {
    IntStream.range(0, 10_000).forEach(second -> age(0, second + 1, second));
    assertThat(age(0, 10_000, 10_000)).isEqualTo(10_000);
    assertThat(age(5_000, 10_000, 10_000)).isBetween(5_000L, 5_200L);
  }
}
