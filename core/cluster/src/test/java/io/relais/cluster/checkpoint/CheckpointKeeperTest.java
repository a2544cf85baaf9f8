package io.relais.cluster.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.runtime.ManualClock;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests when checkpoints are due. This needs neither storage nor a thread.
class CheckpointKeeperTest {
  private final ManualClock clock = new ManualClock();

  @SuppressWarnings("NullAway")
  private final CheckpointKeeper keeper =
      new CheckpointKeeper(null, Map::of, null, () -> {}, null, clock);

  @Test
  void a_quiet_node_needs_no_checkpoint() {
    clock.advance(Duration.ofDays(1));

    assertThat(keeper.needsEntry()).isFalse();
    assertThat(keeper.takeDue()).isFalse();
  }

  @Test
  void a_disk_that_loses_its_room_gets_two_checkpoints_at_once() {
    keeper.onDiskChecked(100 << 20);
    keeper.onApplied(20);
    keeper.onDiskChecked(85 << 20);
    assertThat(keeper.takeDue()).isFalse();

    for (boolean isDue : new boolean[] {true, true, false}) {
      keeper.onDiskChecked(75 << 20);
      keeper.onApplied(20);
      assertThat(keeper.takeDue()).isEqualTo(isDue);
    }
  }

  @Test
  void a_renewal_makes_two_checkpoints_soon_even_on_a_quiet_node() {
    keeper.renewAll();

    for (int i = 0; i < 2; i++) {
      assertThat(keeper.needsEntry()).isTrue();
      keeper.onApplied(20);
      assertThat(keeper.needsEntry()).isFalse();
      assertThat(keeper.takeDue()).isFalse();
      clock.advance(Duration.ofSeconds(10));
      assertThat(keeper.takeDue()).isTrue();
    }

    assertThat(keeper.needsEntry()).isFalse();
    keeper.onApplied(20);
    clock.advance(Duration.ofSeconds(119));
    assertThat(keeper.takeDue()).isFalse();
    clock.advance(Duration.ofSeconds(1));
    assertThat(keeper.takeDue()).isTrue();
  }
}
