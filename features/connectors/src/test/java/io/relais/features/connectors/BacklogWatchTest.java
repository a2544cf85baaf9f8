package io.relais.features.connectors;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.features.connectors.BacklogWatch.Backlog;
import io.relais.runtime.ManualClock;
import io.relais.storage.StoredQueue;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BacklogWatchTest {
  private final ManualClock clock = new ManualClock();
  private Map<String, StoredQueue> queues = Map.of();
  private final BacklogWatch watch =
      new BacklogWatch(() -> CompletableFuture.completedFuture(queues), clock);

  private Backlog after(int seconds, long queueId, long head, long next) {
    clock.advance(Duration.ofSeconds(seconds));
    long messages = next - head;
    queues =
        Map.of(
            "b",
            new StoredQueue(queueId, "$bridge/b", null, messages, 10 * messages, head, next, true));
    return requireNonNull(watch.measure().join().get("b"));
  }

  @Test
  void the_age_is_that_of_the_oldest_message_that_still_waits() {
    assertThat(after(0, 1, 0, 5)).isEqualTo(new Backlog(5, 50, 0));
    assertThat(after(60, 1, 0, 8)).isEqualTo(new Backlog(8, 80, 60));
    assertThat(after(10, 1, 5, 8)).isEqualTo(new Backlog(3, 30, 10));
    assertThat(after(10, 1, 8, 8)).isEqualTo(Backlog.EMPTY);
  }

  @Test
  void a_queue_that_replaces_a_deleted_one_does_not_inherit_its_age() {
    after(0, 1, 0, 5);

    assertThat(after(60, 2, 0, 5).oldestSeconds()).isZero();
  }
}
