package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.PasswordAttemptLimiter.Verdict;
import org.junit.jupiter.api.Test;

class PasswordAttemptLimiterTest {
  private static final int MAX_ATTEMPTS = 5;
  private static final String ADDRESS = "192.0.2.1";
  private static final long ANN = 1;
  private static final long BOB = 2;

  private final PasswordAttemptLimiter guesses = new PasswordAttemptLimiter();

  private Verdict begin(long user, long password, long nowMillis) {
    return guesses.begin(user, ADDRESS, password, MAX_ATTEMPTS, nowMillis);
  }

  @Test
  void parallel_guesses_count_towards_the_limit() {
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      assertThat(begin(ANN, i, 0)).isEqualTo(Verdict.CHECK);
    }

    assertThat(begin(ANN, 100, 0)).isEqualTo(Verdict.TOO_MANY);
    assertThat(begin(BOB, 100, 0)).isEqualTo(Verdict.CHECK);
    guesses.checked(ANN, ADDRESS, 0, true);
    assertThat(begin(ANN, 100, 0)).isEqualTo(Verdict.CHECK);
  }

  @Test
  void concurrent_logins_with_the_same_password_count_as_one_attempt() {
    for (int i = 1; i < MAX_ATTEMPTS; i++) {
      assertThat(begin(ANN, i, 0)).isEqualTo(Verdict.CHECK);
      guesses.checked(ANN, ADDRESS, i, false);
    }

    for (int i = 0; i < 30; i++) {
      assertThat(begin(ANN, 7, 0)).isEqualTo(Verdict.CHECK);
    }
    assertThat(begin(ANN, 100, 0)).isEqualTo(Verdict.TOO_MANY);
    for (int i = 0; i < 30; i++) {
      guesses.checked(ANN, ADDRESS, 7, true);
    }

    assertThat(begin(ANN, 100, 0)).isEqualTo(Verdict.CHECK);
  }

  @Test
  void a_wrong_password_that_is_checked_twice_at_once_counts_once() {
    for (int i = 2; i < MAX_ATTEMPTS; i++) {
      begin(ANN, i, 0);
      guesses.checked(ANN, ADDRESS, i, false);
    }
    begin(ANN, 7, 0);
    begin(ANN, 7, 0);
    guesses.checked(ANN, ADDRESS, 7, false);

    assertThat(begin(ANN, 100, 0)).isEqualTo(Verdict.CHECK);
  }

  @Test
  void devices_that_repeat_an_old_password_cost_one_check_and_lock_nobody_out() {
    assertThat(begin(ANN, 7, 0)).isEqualTo(Verdict.CHECK);
    guesses.checked(ANN, ADDRESS, 7, false);

    for (int i = 0; i < 1_000; i++) {
      assertThat(begin(ANN, 7, i)).isEqualTo(Verdict.WRONG);
    }

    assertThat(begin(ANN, 8, 1_000)).isEqualTo(Verdict.CHECK);
  }

  @Test
  void the_lockout_ends_with_the_time_window() {
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      assertThat(begin(ANN, i, i)).isEqualTo(Verdict.CHECK);
      guesses.checked(ANN, ADDRESS, i, false);
    }
    assertThat(begin(ANN, 100, PasswordAttemptLimiter.WINDOW_MILLIS - 1))
        .isEqualTo(Verdict.TOO_MANY);

    assertThat(begin(ANN, 100, PasswordAttemptLimiter.WINDOW_MILLIS)).isEqualTo(Verdict.CHECK);
  }

  @Test
  void the_number_of_tracked_names_is_limited_and_successful_logins_are_not_tracked() {
    for (int i = 0; i < 2 * PasswordAttemptLimiter.KNOWN_MAX; i++) {
      begin(i, 7, 0);
      guesses.checked(i, ADDRESS, 7, false);
    }
    assertThat(guesses.size()).isEqualTo(PasswordAttemptLimiter.KNOWN_MAX / 2);
    assertThat(begin(-1, 7, 0)).isEqualTo(Verdict.TOO_MANY);
    assertThat(guesses.begin(-2, "192.0.2.2", 7, MAX_ATTEMPTS, 0)).isEqualTo(Verdict.CHECK);

    begin(-1, 7, PasswordAttemptLimiter.WINDOW_MILLIS);
    guesses.checked(-1, ADDRESS, 7, true);

    assertThat(guesses.size()).isZero();
  }
}
