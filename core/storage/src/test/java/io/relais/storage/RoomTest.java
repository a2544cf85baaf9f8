package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.table.HeapTables;
import io.relais.storage.tools.StoreCheck;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoomTest {
  private static final Message MESSAGE = Message.of("t", new byte[1_000], 1, true);

  private HeapTables tables = new HeapTables();
  private State state = open();

  @Test
  void the_room_is_the_smaller_of_what_the_limit_and_the_disk_leave() {
    limit(50_000);
    apply(new Command.SetDiskCapacity(1 << 20));
    apply(new Command.Append(MESSAGE, null, 0, 0, List.of()));
    assertThat(state.sizes().roomBytes()).isEqualTo(50_000 - MESSAGE.bytes());

    apply(new Command.SetDiskCapacity(20_000));
    assertThat(state.sizes().roomBytes()).isEqualTo(20_000 - MESSAGE.bytes());

    apply(new Command.SetDiskCapacity(10));
    assertThat(state.sizes().roomBytes()).isZero();
  }

  @Test
  void the_disk_capacity_survives_a_restart() {
    limit(50_000);
    apply(new Command.SetDiskCapacity(20_000));

    state = open();

    assertThat(state.sizes().roomBytes()).isEqualTo(20_000);
    assertThat(StoreCheck.check(tables).damages()).isEmpty();
  }

  @Test
  void the_heap_limits_the_room_of_a_store_in_memory() {
    tables = new HeapTables(30_000);
    state = open();

    limit(50_000);

    assertThat(state.sizes().roomBytes()).isEqualTo(30_000 - tables.heapBytes());
  }

  @Test
  void a_queue_is_full_at_four_times_the_room() {
    assertThat(StateSizes.isFull(3_999, 1_000)).isFalse();
    assertThat(StateSizes.isFull(4_000, 1_000)).isTrue();
  }

  private State open() {
    return State.open(tables, new RecordedEffects(), restored -> {});
  }

  private void limit(long totalBytes) {
    apply(new Command.SetLimits(new StoreLimits(9, 9_999, true, 9, 9, totalBytes, 9, 1 << 20)));
  }

  private void apply(Command command) {
    state.apply(command, 1);
    state.commit(1);
  }
}
