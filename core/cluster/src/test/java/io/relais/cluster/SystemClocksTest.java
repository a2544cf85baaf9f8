package io.relais.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SystemClocksTest {
  private final SystemClocks clocks = new SystemClocks();

  @Test
  void a_clock_that_is_behind_does_not_count() {
    clocks.onEntry("n1", 100, 5_100);

    assertThat(clocks.onEntry("n2", 200, 7)).isEqualTo(5_200);
  }

  @Test
  void a_clock_that_was_ahead_counts_only_until_it_is_corrected() {
    clocks.onEntry("n1", 100, 5_100);

    assertThat(clocks.onEntry("n2", 200, 9_200)).isEqualTo(9_200);
    assertThat(clocks.onEntry("n2", 300, 5_300)).isEqualTo(5_300);
  }
}
