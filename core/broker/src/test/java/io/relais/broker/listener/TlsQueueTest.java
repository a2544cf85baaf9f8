package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.relais.broker.access.HeldMemory;
import io.relais.broker.listener.Trial.Options;
import io.relais.broker.settings.Transport;
import io.relais.runtime.ManualClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TlsQueueTest {
  private final ConnectionAcceptor acceptor =
      new ConnectionAcceptor(
          Options.of(Transport.TCP).settings(),
          new ListenerCounters(),
          new ManualClock(),
          () -> false);
  private final EmbeddedChannel socket = new EmbeddedChannel(acceptor);
  private final HeldMemory memory = new HeldMemory(100, () -> 0);
  private final List<Runnable> computing = new ArrayList<>();
  private final List<Integer> answered = new ArrayList<>();
  private final TlsQueue queue =
      new TlsQueue(socket.eventLoop(), computing::add, memory, acceptor::addWaiting);

  @Test
  void concurrent_handshakes_are_limited_and_accepting_pauses_while_many_wait() {
    for (int i = 0; i < TlsQueue.COMPUTING_MAX + ConnectionAcceptor.WAITING_MAX; i++) {
      queue.add(client(i));
    }
    runLoop();
    assertThat(socket.config().isAutoRead()).isFalse();

    computing.removeFirst().run();
    runLoop();

    assertThat(answered).containsExactly(0);
    assertThat(computing).hasSize(TlsQueue.COMPUTING_MAX);
    assertThat(socket.config().isAutoRead()).isTrue();
  }

  @Test
  void no_handshake_is_computed_for_a_client_that_has_left() {
    Runnable client = client(0);
    queue.add(client);

    queue.remove(client);
    runLoop();

    assertThat(computing).isEmpty();
  }

  @Test
  void clients_that_never_finish_slow_the_others_down_but_do_not_stop_them() {
    socket.freezeTime();
    memory.hold(() -> {}, 30);
    memory.hold(() -> {}, 30);
    queue.add(client(0));
    queue.add(client(1));

    socket.advanceTimeBy(TlsQueue.CROWDED_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    runLoop();

    assertThat(computing).hasSize(1);
  }

  private Runnable client(int number) {
    return () -> queue.compute(() -> null, _ -> answered.add(number));
  }

  /// Runs the pending tasks twice, because scheduled tasks run last and can add further tasks.
  private void runLoop() {
    socket.runPendingTasks();
    socket.runPendingTasks();
  }
}
