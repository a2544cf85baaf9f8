package io.relais.broker.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AnswerDelaysTest {
  private static final long SECOND = 1_000_000_000;

  private final AnswerDelays delays = new AnswerDelays();

  @Test
  void a_single_pause_that_delays_many_requests_does_not_mark_a_node_as_slow() {
    for (int request = 0; request < 100; request++) {
      delays.onLastAnswer("n2", SECOND, request);
    }
    assertThat(delays.slowNodes(SECOND)).isEmpty();
  }

  @Test
  void a_node_that_is_repeatedly_late_is_reported_as_slow_until_it_recovers() {
    for (int second = 0; second < 3; second++) {
      delays.onLastAnswer("n2", SECOND / 100, second * SECOND);
      delays.onLastAnswer("n3", SECOND / 4, second * SECOND);
    }
    assertThat(delays.slowNodes(3 * SECOND)).containsExactly("n3");
    assertThat(delays.slowNodes(31 * SECOND)).isEmpty();
  }
}
