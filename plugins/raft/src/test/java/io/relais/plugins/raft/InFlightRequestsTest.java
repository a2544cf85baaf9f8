package io.relais.plugins.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class InFlightRequestsTest {
  private final InFlightRequests sent = new InFlightRequests();

  @BeforeEach
  void completeFirstHeartbeat() {
    sent.onRequest(0, InFlightRequests.NO_ENTRY, 100, 0);
    assertThat(sent.hasRoom()).as("before the follower is heard").isFalse();
    sent.onResponse(0, true, 0);
  }

  @Test
  void a_follower_that_answers_only_heartbeats_gets_a_bounded_number_of_entries() {
    long call = 1;
    for (; sent.hasRoom(); call++) {
      sent.onRequest(call, 10 + call, 100, 0);
      sent.onRequest(-call, InFlightRequests.NO_ENTRY, 100, 0);
      sent.onResponse(-call, true, 0);
    }

    assertThat(call - 1).isEqualTo(8);
    assertThat(sent.firstEntry()).hasValue(11);
  }

  @Test
  void after_a_refusal_one_request_is_sent_at_a_time_and_stale_refusals_are_ignored() {
    sent.onRequest(1, 11, 100, 0);
    sent.onRequest(2, 12, 100, 0);

    assertThat(sent.onResponse(1, false, 0)).hasValue(11);
    sent.onRequest(3, 5, 100, 0);

    assertThat(sent.onResponse(2, false, 0)).isEmpty();
    assertThat(sent.hasRoom()).isFalse();
    assertThat(sent.firstEntry()).hasValue(5);
  }

  @Test
  void notices_count_against_the_socket_buffer_until_a_later_request_gets_a_response() {
    sent.onNotice(20_000);
    sent.onRequest(1, 11, 100, 0);
    assertThat(sent.fitsBuffer()).isFalse();

    sent.onResponse(1, true, 0);

    assertThat(sent.fitsBuffer()).isTrue();
  }

  @Test
  void the_timeout_starts_at_the_first_request_and_a_large_request_gets_more_time() {
    assertThat(sent.isOverdue(60_000)).isFalse();
    sent.onRequest(1, 11, 100, 60_000);
    sent.onRequest(2, 12, 100, 63_000);
    assertThat(sent.isOverdue(63_000)).isFalse();
    assertThat(sent.isOverdue(65_000)).isTrue();

    sent.onRequest(3, 13, 16 << 20, 63_000);

    assertThat(sent.isOverdue(300_000)).isFalse();
    assertThat(sent.hasRoom()).isFalse();
  }
}
