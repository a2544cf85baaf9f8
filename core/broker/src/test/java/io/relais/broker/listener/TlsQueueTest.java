package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TlsQueueTest {
  private static final int A_TURN = TlsQueue.ANSWERS_A_TURN;
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final TlsQueue queue = new TlsQueue(channel.eventLoop());
  private final List<Integer> answered = new ArrayList<>();

  private List<Runnable> come(int count) {
    List<Runnable> clients = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int number = i;
      clients.add(() -> answered.add(number));
    }
    clients.forEach(queue::add);
    return clients;
  }

  private void turn() {
    channel.advanceTimeBy(1, TimeUnit.MICROSECONDS);
    channel.runScheduledPendingTasks();
  }

  @Test
  void a_few_clients_are_answered_in_each_turn_in_the_order_in_which_they_came() {
    come(2 * A_TURN + 1);

    assertThat(answered).hasSize(A_TURN);
    turn();
    assertThat(answered).hasSize(2 * A_TURN);
    turn();
    assertThat(answered).hasSize(2 * A_TURN + 1).isSorted();
  }

  @Test
  void who_leaves_while_waiting_takes_no_turn() {
    List<Runnable> clients = come(A_TURN + 2);

    queue.remove(clients.get(A_TURN));
    turn();

    assertThat(answered).hasSize(A_TURN + 1).endsWith(A_TURN + 1);
  }
}
