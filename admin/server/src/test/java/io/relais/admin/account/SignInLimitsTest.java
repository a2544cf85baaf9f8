package io.relais.admin.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.runtime.problem.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SignInLimitsTest {
  private final AtomicLong seconds = new AtomicLong(1_000);
  private final SignInLimits limits = new SignInLimits(seconds::get);
  private final AtomicInteger checked = new AtomicInteger();

  private void guess(String account, String address) {
    String right =
        limits.attempt(
            account,
            address,
            () -> {
              checked.incrementAndGet();
              return null;
            });
    assertThat(right).isNull();
  }

  @Test
  void concurrent_guesses_count_towards_the_limit() throws InterruptedException {
    List<Future<?>> all = new ArrayList<>();
    int refused = 0;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 300; i++) {
        all.add(threads.submit(() -> guess("admin", "192.0.2.1")));
      }
      for (Future<?> future : all) {
        try {
          future.get();
        } catch (ExecutionException e) {
          assertThat(e.getCause())
              .isInstanceOfSatisfying(
                  ApiException.class, f -> assertThat(f.status()).isEqualTo(429));
          refused++;
        }
      }
    }

    assertThat(checked).hasValue(5);
    assertThat(refused).isEqualTo(295);
    guess("admin", "192.0.2.2");
    guess("bob", "192.0.2.1");
    assertThat(checked).hasValue(7);
  }

  @Test
  void checks_in_progress_block_only_the_same_account_at_the_same_address() throws Exception {
    var release = new CountDownLatch(1);
    var inProgress = new CountDownLatch(105);
    List<Future<?>> all = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int i = 0; i < 105; i++) {
          String account = i < 5 ? "bob" : "nobody" + i;
          all.add(
              threads.submit(
                  () ->
                      limits.attempt(
                          account,
                          "192.0.2.1",
                          () -> {
                            inProgress.countDown();
                            await(release);
                            return "right";
                          })));
        }
        assertThat(inProgress.await(30, TimeUnit.SECONDS)).isTrue();

        assertThatThrownBy(() -> guess("bob", "192.0.2.1")).isInstanceOf(ApiException.class);
        guess("bob", "192.0.2.2");
        guess("admin", "192.0.2.1");
      } finally {
        release.countDown();
      }
      for (Future<?> future : all) {
        future.get();
      }
    }
    guess("bob", "192.0.2.1");
    assertThat(checked).hasValue(3);
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void the_lockout_doubles_and_the_correct_password_resets_it() {
    for (int i = 0; i < 5; i++) {
      guess("admin", "192.0.2.1");
    }
    seconds.addAndGet(1);
    guess("admin", "192.0.2.1");
    seconds.addAndGet(1);

    assertThatThrownBy(() -> guess("admin", "192.0.2.1")).isInstanceOf(ApiException.class);
    seconds.addAndGet(1);
    assertThat(limits.attempt("admin", "192.0.2.1", () -> "right")).isEqualTo("right");

    guess("admin", "192.0.2.1");
    guess("admin", "192.0.2.1");
    assertThat(checked).hasValue(8);
  }
}
