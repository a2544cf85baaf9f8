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
  void in_a_rush_it_is_the_newcomer_who_must_go() {
    assertThat(memory.hold(holder("first"), 50)).isTrue();
    assertThat(memory.hold(holder("second"), 50)).isTrue();

    assertThat(memory.hold(holder("third"), 1)).isFalse();

    assertThat(crowdedOut).containsExactly("third");
    assertThat(memory.bytes()).isEqualTo(100);
  }

  @Test
  void a_holder_whose_time_is_over_makes_room_for_a_client_of_another_loop() {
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
  void who_began_first_makes_room_once_it_had_its_time() {
    HeldMemory.Holder steady = holder("steady");
    memory.hold(steady, 40);
    memory.hold(holder("stuck"), 40);
    memory.beginAnew(steady);
    nanos += HeldMemory.TIMEOUT_NANOS;

    assertThat(memory.hold(holder("new"), 50)).isTrue();

    assertThat(crowdedOut).containsExactly("stuck");
    assertThat(memory.bytes()).isEqualTo(90);
  }

  @Test
  void who_needs_more_than_there_is_can_come_alone() {
    HeldMemory.Holder huge = holder("huge");

    assertThat(memory.hold(huge, 1_000)).isTrue();
    assertThat(memory.hold(holder("small"), 50)).isTrue();

    memory.release(huge);
    assertThat(memory.bytes()).isEqualTo(50);
  }

  @Test
  void what_is_held_no_more_can_be_held_by_others() {
    HeldMemory.Holder holder = holder("one");
    memory.hold(holder, 50);
    memory.hold(holder, 20);
    assertThat(memory.bytes()).isEqualTo(20);

    memory.hold(holder, 0);
    memory.release(holder);

    assertThat(memory.bytes()).isZero();
  }

  /// A holder whose received byte count is set by the test.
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
  void who_goes_on_sending_stays_and_who_stopped_makes_room() {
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
