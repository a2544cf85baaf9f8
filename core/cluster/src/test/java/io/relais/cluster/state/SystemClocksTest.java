package io.relais.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SystemClocksTest {
  private final SystemClocks clocks = new SystemClocks(0, 5_000);

  @Test
  void a_clock_that_is_behind_is_ignored_even_in_the_first_entry_after_startup() {
    assertThat(clocks.onEntry("n2", 200, 7)).isEqualTo(5_200);
  }

  @Test
  void two_node_clocks_override_the_clock_reading_from_startup() {
    clocks.onEntry("n1", 100, 1_100);

    assertThat(clocks.onEntry("n2", 200, 1_200)).isEqualTo(1_200);
  }

  @Test
  void a_clock_that_is_behind_is_ignored() {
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
