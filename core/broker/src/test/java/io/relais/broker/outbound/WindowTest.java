package io.relais.broker.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.loop.LoopBudgets;
import io.relais.broker.loop.NodeBudgets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WindowTest {
  private final LoopBudgets budgets = new LoopBudgets(new NodeBudgets(16, false), Runnable::run);
  private final Window window = new Window(budgets);

  private Window.Sent send(long sequence) {
    return send(window, sequence);
  }

  private static Window.Sent send(Window window, long sequence) {
    return window.add(sequence, Window.usualId(sequence), Window.State.SENT_QOS_1, 0, 0, "t");
  }

  private static List<Window.Sent> sendAndAcknowledge(Window window, long from, int count) {
    var all =
        LongStream.range(from, from + count).mapToObj(sequence -> send(window, sequence)).toList();
    all.forEach(window::finish);
    all.forEach(window::free);
    return all;
  }

  @Test
  void a_packet_id_is_never_0_and_repeats_after_65535_sequences() {
    assertThat(Window.usualId(0)).isEqualTo(1);
    assertThat(Window.usualId(65_534)).isEqualTo(65_535);
    assertThat(Window.usualId(65_535)).isEqualTo(1);
  }

  @Test
  void skipped_sequences_are_not_in_flight() {
    var sent = List.of(send(3), send(200_000));

    assertThat(window.unacknowledged()).isEqualTo(sent);
    assertThat(window.get(Window.usualId(5))).isNull();
  }

  @Test
  void a_packet_id_is_free_only_after_the_store_has_recorded_the_acknowledgement() {
    Window.Sent sent = send(0);
    window.finish(sent);
    assertThat(window.unacknowledged()).isEmpty();
    assertThat(window.firstFree(65_535)).isEqualTo(65_536);

    window.free(sent);

    assertThat(window.firstFree(65_535)).isEqualTo(65_535);
  }

  @Test
  void ending_a_window_releases_its_memory_only_once() {
    Window.Sent sent = send(0);

    window.end();
    assertThat(budgets.hasWindowRoom()).isTrue();

    // simulates a late store response, which frees the message after `end()` has already released
    // its memory
    window.free(sent);
    send(1);
    assertThat(budgets.hasWindowRoom()).isFalse();
  }

  @Test
  void a_busy_window_reuses_objects_within_the_budget_and_a_quiet_window_pools_none() {
    int spareBytes = 64 + 66; // a pooled Sent object (64), plus the topic string that it keeps (66)
    var budgetForForty =
        new LoopBudgets(new NodeBudgets(128L * 40 * spareBytes, false), Runnable::run);
    var quiet = new Window(budgetForForty);
    var busy = new Window(budgetForForty);
    List<Window.Sent> few = sendAndAcknowledge(quiet, 0, 4);
    List<Window.Sent> many = sendAndAcknowledge(busy, 0, 64);

    assertThat(sendAndAcknowledge(quiet, 4, 4)).doesNotContainAnyElementsOf(few);
    assertThat(sendAndAcknowledge(busy, 64, 64)).filteredOn(many::contains).hasSize(40);
    assertThat(busy.unacknowledged()).isEmpty();
    assertThat(budgetForForty.takeSpare(1)).isFalse();

    busy.end();
    assertThat(budgetForForty.takeSpare(40 * spareBytes)).isTrue();
    assertThat(budgetForForty.takeSpare(1)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 100_000, 1 << 30})
  void it_behaves_like_a_map_from_ids_to_messages_over_random_histories(long memoryBytes) {
    var window = new Window(new LoopBudgets(new NodeBudgets(memoryBytes, false), Runnable::run));
    long seed = Long.getLong("relais.seed", 1);
    var random = new Random(seed);
    List<Window.Sent> model = new ArrayList<>();
    Window.Sent stuck = send(window, 0);
    long next = 1;
    for (int step = 0; step < 200_000; step++) {
      if (model.size() < 50 && random.nextBoolean()) {
        next = window.firstFree(next + random.nextInt(1, 3));
        model.add(send(window, next));
      } else if (!model.isEmpty()) {
        Window.Sent sent = model.remove(random.nextInt(model.size()));
        int packetId = sent.packetId;
        assertThat(packetId).isEqualTo(Window.usualId(sent.sequence));
        assertThat(window.get(packetId)).as("seed %d, step %d", seed, step).isSameAs(sent);
        window.finish(sent);
        window.free(sent);
        assertThat(window.get(packetId)).isNull();
        assertThat(window.get(0)).isNull();
      }
      assertThat(window.inFlight()).as("seed %d, step %d", seed, step).isEqualTo(model.size() + 1);
      assertThat(window.get(1)).isSameAs(stuck);
    }
  }
}
