package io.relais.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WorkerTest implements Worker.Task {
  private final BlockingQueue<Supplier<Duration>> results = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final Worker worker = Worker.virtual("test", this);

  @Override
  public Duration step() throws InterruptedException {
    events.add("begins");
    Duration pause = results.take().get();
    events.add("ends");
    return pause;
  }

  @Override
  public void onStop() {
    events.add("stopped");
  }

  @BeforeEach
  void start() throws InterruptedException {
    worker.start();
    expect("begins");
  }

  @AfterEach
  void close() throws InterruptedException {
    worker.close();
    assertThat(worker.awaitEnd(Duration.ofSeconds(30))).isTrue();
  }

  @Test
  void the_next_step_follows_the_pause() throws InterruptedException {
    results.add(() -> Duration.ofMillis(1));
    expect("ends", "begins");
  }

  @Test
  void a_wake_during_a_step_is_not_lost() throws InterruptedException {
    worker.wake();
    results.add(() -> Worker.UNTIL_WOKEN);
    expect("ends", "begins");
  }

  @Test
  void a_step_that_throws_is_repeated() throws InterruptedException {
    worker.wake();
    results.add(
        () -> {
          throw new IllegalStateException("on purpose");
        });
    expect("begins");
  }

  @Test
  void stop_lets_the_step_finish() throws InterruptedException {
    worker.stop();
    results.add(() -> Worker.UNTIL_WOKEN);
    expect("ends", "stopped");
  }

  @Test
  void close_interrupts_the_step() throws InterruptedException {
    worker.close();
    expect("stopped");
  }

  private void expect(String... expected) throws InterruptedException {
    for (String event : expected) {
      assertThat(events.take()).isEqualTo(event);
    }
  }
}
