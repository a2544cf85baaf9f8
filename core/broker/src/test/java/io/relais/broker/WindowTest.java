package io.relais.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WindowTest {
  private final LoopBudgets budgets = new LoopBudgets(16, 1);
  private final Window window = new Window(budgets);

  private Window.Sent send(long sequence) {
    var sent =
        new Window.Sent(sequence, Window.usualId(sequence), Window.State.SENT_QOS_1, 0, 0, "t");
    window.add(sent);
    return sent;
  }

  @Test
  void a_packet_id_is_never_0_and_comes_again_after_65535_sequences() {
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
  void an_id_is_free_only_when_the_store_knows_of_its_end() {
    Window.Sent sent = send(0);
    window.finish(sent);
    assertThat(window.unacknowledged()).isEmpty();
    assertThat(window.firstFree(65_535)).isEqualTo(65_536);

    window.free(sent);

    assertThat(window.firstFree(65_535)).isEqualTo(65_535);
  }

  @Test
  void its_end_gives_the_memory_back_once() {
    Window.Sent sent = send(0);

    window.end();
    assertThat(budgets.hasWindowRoom()).isTrue();

    window.free(sent); // the answer of the store comes later
    send(1);
    assertThat(budgets.hasWindowRoom()).isFalse();
  }

  @Test
  void it_behaves_like_a_map_from_ids_to_messages_over_random_histories() {
    long seed = Long.getLong("relais.seed", 1);
    var random = new Random(seed);
    List<Window.Sent> model = new ArrayList<>();
    Window.Sent stuck = send(0);
    long next = 1;
    for (int step = 0; step < 200_000; step++) {
      if (model.size() < 50 && random.nextBoolean()) {
        next = window.firstFree(next + random.nextInt(1, 3));
        model.add(send(next));
      } else if (!model.isEmpty()) {
        Window.Sent sent = model.remove(random.nextInt(model.size()));
        assertThat(window.get(sent.packetId)).as("seed %d, step %d", seed, step).isSameAs(sent);
        window.finish(sent);
        window.free(sent);
        assertThat(window.get(sent.packetId)).isNull();
      }
      assertThat(window.inFlight()).as("seed %d, step %d", seed, step).isEqualTo(model.size() + 1);
      assertThat(window.get(1)).isSameAs(stuck);
    }
  }
}
