package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HashMemoryTest {
  private long freeBytes = 20 << 20;
  private long collectionMillis;
  private final List<Long> pauses = new ArrayList<>();
  private CompletableFuture<Boolean> pause = CompletableFuture.completedFuture(true);
  private final HashMemory memory =
      new HashMemory(
          () -> freeBytes,
          () -> collectionMillis,
          millis -> {
            pauses.add(millis);
            return pause;
          });

  @Test
  void on_a_full_heap_a_pause_begins_after_each_hash_in_proportion_to_its_collections() {
    assertThat(hashesAlone(50)).isTrue();
    assertThat(hashesAlone(0)).isTrue();
    assertThat(hashesAlone(60_000)).isTrue();

    assertThat(pauses).containsExactly(200L, 2_000L);
  }

  @Test
  void the_next_hash_waits_for_the_end_of_the_pause() {
    pause = new CompletableFuture<>();
    assertThat(hashesAlone(50)).isTrue();

    CompletableFuture<Boolean> next =
        CompletableFuture.supplyAsync(() -> hashesAlone(0), Thread.ofVirtual()::start);
    await().until(() -> pause.getNumberOfDependents() == 1);
    assertThat(next).isNotDone();
    pause.complete(true);

    assertThat(next.join()).isTrue();
  }

  @Test
  void hashes_run_in_parallel_and_at_once_when_the_heap_has_room_again() {
    pause = new CompletableFuture<>();
    assertThat(hashesAlone(50)).isTrue();
    freeBytes = 200 << 20;

    assertThat(hashesAlone(50)).isFalse();
    assertThat(pauses).containsExactly(200L);
  }

  /// Runs a hash that causes collections of this duration.
  ///
  /// @return whether the hash excluded all others
  private boolean hashesAlone(long millis) {
    return memory.run(
        () -> {
          collectionMillis += millis;
          return Thread.holdsLock(memory);
        });
  }
}
