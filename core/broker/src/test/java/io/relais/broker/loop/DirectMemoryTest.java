package io.relais.broker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DirectMemoryTest {
  private static final long NOW_MILLIS = 1_000_000;
  private static final int BUDGET_BYTES = 1 << 20;

  private final NodeBudgets node = new NodeBudgets(2 * BUDGET_BYTES, false);
  private final LoopBudgets budgets = new LoopBudgets(node, Runnable::run);
  private final DirectMemory memory = budgets.directMemory();
  private final List<String> crowdedOut = new ArrayList<>();

  private void add(String name, int percent, long idleMillis, boolean holdsPayload) {
    long bytes = (long) BUDGET_BYTES * percent / 100;
    var reader =
        new DirectMemory.Reader() {
          @Override
          public long idleMillis(long nowMillis) {
            return idleMillis;
          }

          @Override
          public boolean holdsPayload() {
            return holdsPayload;
          }

          @Override
          public void crowdOut() {
            crowdedOut.add(name);
            memory.onUnsent(this, bytes, 0);
          }
        };
    memory.onUnsent(reader, 0, bytes);
  }

  @Test
  void nobody_is_disconnected_while_there_is_room() {
    add("stopped", 70, 60_000, true);

    memory.onTick(NOW_MILLIS);

    assertThat(memory.isScarce()).isTrue();
    assertThat(crowdedOut).isEmpty();
  }

  @Test
  void near_the_limit_only_clients_that_have_stopped_reading_are_disconnected() {
    add("slow", 80, 500, false);
    add("stopped", 10, DirectMemory.STOPPED_MILLIS, false);

    memory.onTick(NOW_MILLIS);

    assertThat(crowdedOut).containsExactly("stopped");
  }

  @Test
  void at_the_limit_the_slowest_clients_are_disconnected_without_waiting_for_a_tick() {
    add("slow", 40, 100, false);
    add("slowest", 40, 500, false);
    add("fast", 30, 0, false);

    assertThat(crowdedOut).containsExactly("slowest");
  }

  @Test
  void a_loop_does_not_disconnect_its_readers_for_the_memory_of_another_loop() {
    new LoopBudgets(node, Runnable::run);
    node.unsent.newShare().charge(BUDGET_BYTES);

    add("healthy", 5, 0, false);

    assertThat(crowdedOut).isEmpty();
  }

  @Test
  void a_stalled_client_loses_its_payload_only_when_another_session_waits_for_the_memory() {
    var _ = budgets.messages().beginSending(new byte[BUDGET_BYTES]);
    add("stalled", 1, DirectMemory.STALLED_MILLIS, true);
    add("without a payload", 1, DirectMemory.STALLED_MILLIS, false);
    add("slow", 1, DirectMemory.STALLED_MILLIS - 1, true);
    memory.onTick(NOW_MILLIS);
    assertThat(crowdedOut).isEmpty();

    budgets.messages().onRoomWanted(NOW_MILLIS);
    memory.onTick(NOW_MILLIS);

    assertThat(crowdedOut).containsExactly("stalled");
  }
}
