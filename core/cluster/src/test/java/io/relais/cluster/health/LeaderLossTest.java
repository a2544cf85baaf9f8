package io.relais.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaderLossTest {
  private final LeaderLoss loss = new LeaderLoss();
  private long nanos;

  @Test
  void transfers_cause_no_warning() {
    for (int i = 0; i < 5; i++) {
      assertThat(warningsIn(1, true) + warningsIn(2, false)).isZero();
    }
  }

  @Test
  void each_lasting_loss_causes_one_warning() {
    for (int i = 0; i < 2; i++) {
      assertThat(warningsIn(10, true)).isZero();
      assertThat(warningsIn(10, false)).isOne();
    }
  }

  @Test
  void a_node_that_has_not_had_a_leader_yet_does_not_warn() {
    assertThat(warningsIn(10, false)).isZero();
  }

  private int warningsIn(int seconds, boolean hasLeader) {
    int warnings = 0;
    for (int i = 0; i < seconds; i++) {
      nanos += TimeUnit.SECONDS.toNanos(1);
      warnings += loss.needsWarning(hasLeader, nanos) ? 1 : 0;
    }
    return warnings;
  }
}
