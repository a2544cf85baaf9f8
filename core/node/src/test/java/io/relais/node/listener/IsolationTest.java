package io.relais.node.listener;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IsolationTest {
  private static final long TIMEOUT = Isolation.TIMEOUT.toNanos();

  private final Isolation isolation = new Isolation();

  @Test
  void clients_stay_unless_they_may_find_a_node_that_works() {
    isolation.observe(true, 0);
    isolation.observe(true, TIMEOUT);

    assertThat(isolation.disconnects(true, false)).isTrue();
    assertThat(isolation.disconnects(false, true)).isTrue();
    assertThat(isolation.disconnects(false, false)).isFalse();
  }

  @Test
  void short_elections_do_not_add_up() {
    isolation.observe(true, 0);
    isolation.observe(false, TIMEOUT - 2);
    isolation.observe(true, TIMEOUT - 1);
    isolation.observe(true, 2 * TIMEOUT - 2);

    assertThat(isolation.disconnects(true, true)).isFalse();
  }
}
