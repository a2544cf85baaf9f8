package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldMemoryTest {
  private long nanos;
  private final HeldMemory memory = new HeldMemory(100, () -> nanos);
  private final List<String> crowdedOut = new ArrayList<>();

  private HeldMemory.Holder holder(String name) {
    return () -> crowdedOut.add(name);
  }

  @Test
  void the_new_holder_is_evicted_if_no_other_has_timed_out() {
    assertThat(memory.hold(holder("first"), 50)).isTrue();
    assertThat(memory.hold(holder("second"), 50)).isTrue();

    assertThat(memory.hold(holder("third"), 1)).isFalse();

    assertThat(crowdedOut).containsExactly("third");
    assertThat(memory.bytes()).isEqualTo(100);
  }

  @Test
  void a_timed_out_holder_is_evicted_for_a_client_of_another_loop() {
    var budget = new HeldMemory.Budget(100);
    var first = new HeldMemory(budget, () -> nanos);
    var second = new HeldMemory(budget, () -> nanos);
    first.hold(holder("stuck"), 50);
    first.hold(holder("also stuck"), 50);
    assertThat(second.hold(holder("too early"), 10)).isFalse();
    nanos += HeldMemory.TIMEOUT_NANOS;
    first.makeRoomForOtherLoops();

    assertThat(second.hold(holder("new"), 10)).isTrue();
    first.makeRoomForOtherLoops();

    assertThat(crowdedOut).containsExactly("too early", "stuck");
    assertThat(budget.usedBytes()).isEqualTo(60);
  }

  @Test
  void the_oldest_holder_is_evicted_after_the_timeout() {
    HeldMemory.Holder steady = holder("steady");
    memory.hold(steady, 40);
    memory.hold(holder("stuck"), 40);
    memory.restartTimeout(steady);
    nanos += HeldMemory.TIMEOUT_NANOS;

    assertThat(memory.hold(holder("new"), 50)).isTrue();

    assertThat(crowdedOut).containsExactly("stuck");
    assertThat(memory.bytes()).isEqualTo(90);
  }

  @Test
  void a_single_holder_may_exceed_the_budget() {
    HeldMemory.Holder huge = holder("huge");

    assertThat(memory.hold(huge, 1_000)).isTrue();
    assertThat(memory.hold(holder("small"), 50)).isTrue();

    memory.release(huge);
    assertThat(memory.bytes()).isEqualTo(50);
  }

  @Test
  void released_memory_is_available_again() {
    HeldMemory.Holder holder = holder("one");
    memory.hold(holder, 50);
    memory.hold(holder, 20);
    assertThat(memory.bytes()).isEqualTo(20);

    memory.hold(holder, 0);
    memory.release(holder);

    assertThat(memory.bytes()).isZero();
  }

  /// Stands in for a connection that holds memory. The test sets how many bytes it has received.
  private final class Sender implements HeldMemory.Holder {
    private final String name;
    private long received;

    Sender(String name) {
      this.name = name;
    }

    @Override
    public void onCrowdedOut() {
      crowdedOut.add(name);
    }

    @Override
    public long received() {
      return received;
    }
  }

  @Test
  void a_stalled_sender_is_evicted_but_a_slow_sender_is_not() {
    Sender slow = new Sender("slow");
    Sender stopped = new Sender("stopped");
    memory.hold(slow, 50);
    memory.hold(stopped, 50);
    stopped.received = 10;
    for (int i = 0; i < 4; i++) {
      slow.received += 5;
      nanos += HeldMemory.TIMEOUT_NANOS / 2;
      memory.checkProgress();
    }

    assertThat(memory.hold(holder("new"), 50)).isTrue();
    assertThat(memory.hold(holder("newer"), 50)).isFalse();

    assertThat(crowdedOut).containsExactly("stopped", "newer");
  }
}
