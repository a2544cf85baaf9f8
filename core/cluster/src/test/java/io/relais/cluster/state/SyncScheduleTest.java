package io.relais.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SyncScheduleTest {
  private final SyncSchedule schedule = new SyncSchedule();

  SyncScheduleTest() {
    schedule.setInterval(Duration.ofSeconds(10));
    schedule.onSync(1_000);
  }

  @Test
  void a_write_is_synced_one_interval_after_the_last_sync() {
    assertThat(schedule.isPending()).isFalse();

    schedule.onUnsyncedWrite();

    assertThat(schedule.dueMillis()).isEqualTo(11_000);
    schedule.onSync(11_000);
    assertThat(schedule.isPending()).isFalse();
  }

  @Test
  void an_outcome_that_needs_the_sync_does_not_wait_for_the_interval() {
    schedule.onUnsyncedWrite();
    schedule.onOutcomeHeld(2_000);
    schedule.onOutcomeHeld(2_003);

    assertThat(schedule.dueMillis()).isEqualTo(2_005);
  }
}
