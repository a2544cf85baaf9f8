package io.relais.broker.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LocalClientsTest {
  private final OneLoop loop = new OneLoop();

  private boolean flushesAtOnce(boolean isDrained) {
    var isFlushed = new AtomicBoolean();
    loop.localClients(isDrained).flush(() -> isFlushed.set(true));
    loop.runTasks();
    loop.runTasks(); // runs the tasks that the scheduled tasks added
    return isFlushed.get();
  }

  @Test
  void a_drained_node_answers_a_catch_up_without_its_store() {
    assertThat(flushesAtOnce(true)).isTrue();
    assertThat(loop.lane.looks).isZero();
  }

  @Test
  void a_node_that_is_not_drained_waits_for_its_store() {
    assertThat(flushesAtOnce(false)).isFalse();
    assertThat(loop.lane.looks).isOne();
  }
}
