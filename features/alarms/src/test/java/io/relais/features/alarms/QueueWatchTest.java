package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.node.feature.Trouble;
import io.relais.runtime.ManualClock;
import io.relais.storage.StoreLimits;
import io.relais.storage.StoredQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// The store has one queue, which needs an alarm from ten messages on.
class QueueWatchTest {
  private final ManualClock clock = new ManualClock();
  private final List<CompletableFuture<List<StoredQueue>>> searches = new ArrayList<>();
  private int topicReads;
  private boolean leads = true;
  private final QueueWatch watch =
      new QueueWatch(
          () ->
              new QueueCapacity(
                  StoreLimits.defaults().withoutQueueLimits(),
                  1 << 30,
                  1 << 30,
                  10,
                  1 << 30,
                  _ -> null),
          _ -> {
            searches.add(new CompletableFuture<>());
            return searches.getLast();
          },
          queues -> {
            topicReads++;
            StoredQueue queue = queues.getFirst();
            return CompletableFuture.completedFuture(Map.of(queue, "topic/" + queue.head()));
          },
          () -> leads,
          clock);

  QueueWatchTest() {
    var _ = watch.troubles();
  }

  /// Completes the running search a minute later.
  private List<String> afterFinding(long head, long next) {
    clock.advance(Duration.ofMinutes(1));
    long messages = next - head;
    var queue = new StoredQueue(1, "pump", null, messages, messages * 1_000, head, next, true);
    searches.getLast().complete(List.of(queue));
    return watch.troubles().stream().map(Trouble::message).toList();
  }

  @Test
  void a_slow_store_keeps_the_last_alarms_and_gets_no_second_search() {
    assertThat(afterFinding(0, 20)).hasSize(1);

    assertThat(watch.troubles()).hasSize(1);

    assertThat(searches).hasSize(2);
    assertThat(afterFinding(19, 20)).isEmpty();
  }

  @Test
  void the_topic_of_the_oldest_message_is_read_once() {
    assertThat(afterFinding(0, 20)).singleElement().asString().contains("'topic/0'");
    assertThat(afterFinding(0, 30)).singleElement().asString().contains("'topic/0'");
    assertThat(afterFinding(5, 30)).singleElement().asString().contains("'topic/5'");

    assertThat(topicReads).isEqualTo(2);
  }

  @Test
  void a_follower_raises_no_alarm_but_knows_the_trend_when_it_becomes_the_leader() {
    leads = false;
    assertThat(afterFinding(0, 20)).isEmpty();

    leads = true;

    assertThat(afterFinding(0, 40)).singleElement().asString().contains("At this rate");
  }

  @Test
  void a_failed_search_is_reported_once_and_repeated() {
    searches.getLast().completeExceptionally(new IllegalStateException("damaged"));

    assertThatThrownBy(watch::troubles).hasMessageContaining("damaged");

    assertThat(afterFinding(0, 20)).hasSize(1);
  }

  @Test
  void one_upgraded_node_raises_the_alarms_while_an_earlier_release_leads() {
    Set<String> upgraded = Set.of("n2", "n3");

    assertThat(QueueWatch.replacesLeader("n2", "n1", upgraded)).isTrue();
    assertThat(QueueWatch.replacesLeader("n3", "n1", upgraded)).isFalse();
    assertThat(QueueWatch.replacesLeader("n2", "n3", upgraded)).isFalse();
  }
}
