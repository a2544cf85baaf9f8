package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WorkersTest {
  @Test
  void addresses_take_turns_however_many_tasks_each_has() throws Exception {
    var started = new CountDownLatch(1);
    var proceed = new CountDownLatch(1);
    var order = new LinkedBlockingQueue<String>();
    try (var workers = new Workers("test-", 1)) {
      workers.execute(
          "busy",
          () -> {
            started.countDown();
            try {
              proceed.await();
            } catch (InterruptedException _) {
              Thread.currentThread().interrupt();
            }
          });
      started.await();
      for (String task : new String[] {"busy 1", "busy 2", "busy 3", "other 1", "third 1"}) {
        workers.execute(task.substring(0, task.indexOf(' ')), () -> order.add(task));
      }

      proceed.countDown();

      for (String next : new String[] {"busy 1", "other 1", "third 1", "busy 2", "busy 3"}) {
        assertThat(order.poll(20, TimeUnit.SECONDS)).isEqualTo(next);
      }
    }
  }

  @Test
  void tasks_are_rejected_after_close() {
    var workers = new Workers("test-", 1);

    workers.close();

    assertThat(workers.execute("a", () -> {})).isFalse();
  }
}
