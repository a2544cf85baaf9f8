package io.relais.broker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueReadSchedulerTest {
  private static final int HALF = QueueReadScheduler.ENTRIES_MAX / 2;

  private final QueueReadScheduler turns = new QueueReadScheduler();
  private final List<String> began = new ArrayList<>();

  private void await(String reader, int entries) {
    turns.await(
        () -> {
          began.add(reader);
          return entries;
        });
  }

  @Test
  void sessions_read_in_the_order_in_which_they_came_and_few_at_once() {
    await("a", HALF);
    await("b", HALF);
    await("c", HALF);
    await("d", HALF);
    assertThat(began).containsExactly("a", "b");

    turns.end(HALF);
    assertThat(began).containsExactly("a", "b", "c");

    turns.end(HALF);
    assertThat(began).containsExactly("a", "b", "c", "d");
  }

  @Test
  void a_session_that_has_nothing_to_read_any_more_leaves_its_turn_to_the_next() {
    await("a", 2 * HALF);
    await("gone", 0);
    await("b", 2 * HALF);

    turns.end(2 * HALF);

    assertThat(began).containsExactly("a", "gone", "b");
  }

  @Test
  void pages_of_single_entries_are_bounded_too() {
    for (int i = 0; i < QueueReadScheduler.ENTRIES_MAX; i++) {
      await("one of many", 1);
    }
    assertThat(began).hasSize(QueueReadScheduler.ENTRIES_MAX / QueueReadScheduler.PAGE_MIN);

    turns.end(1);

    assertThat(began).hasSize(QueueReadScheduler.ENTRIES_MAX / QueueReadScheduler.PAGE_MIN + 1);
  }
}
