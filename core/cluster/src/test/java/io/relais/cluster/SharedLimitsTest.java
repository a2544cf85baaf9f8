package io.relais.cluster;

import static io.relais.storage.ClusterFormats.EIGHTH;
import static io.relais.storage.ClusterFormats.NINTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.StoreLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedLimitsTest {
  private static final StoreLimits DROPS = new StoreLimits(100_000, 9, false, 1, 1, 9, 1, 9);
  private static final StoreLimits REJECTS = new StoreLimits(100_000, 9, true, 1, 1, 9, 1, 9);
  private static final StoreLimits NONE = DROPS.withoutQueueLimits();

  @Test
  void the_default_of_the_previous_release_does_not_keep_queues_dropping() {
    assertThat(keeps(NONE, DROPS, EIGHTH)).isFalse();
    assertThat(keeps(NONE, NONE, NINTH)).isFalse();
  }

  @Test
  void one_node_without_the_setting_does_not_lift_a_configured_limit() {
    assertThat(keeps(NONE, DROPS, NINTH)).isTrue();
    assertThat(keeps(NONE, REJECTS, EIGHTH)).isTrue();
    assertThat(keeps(DROPS, NONE, NINTH)).isTrue();
    assertThat(SharedLimits.keepsQueueLimits(NONE, List.of(TestPresence.healthy("starting"))))
        .isTrue();
  }

  @Test
  void an_upgrade_raises_the_limit_once_if_the_store_is_more_than_half_full() {
    assertThat(SharedLimits.totalBytesDuringUpgrade(100, 100, 40)).isEqualTo(100);
    assertThat(SharedLimits.totalBytesDuringUpgrade(100, 100, 90)).isEqualTo(180);
    assertThat(SharedLimits.totalBytesDuringUpgrade(100, 180, 140)).isEqualTo(180);
  }

  private static boolean keeps(StoreLimits local, StoreLimits other, int otherFormat) {
    return SharedLimits.keepsQueueLimits(
        local, List.of(TestPresence.of("n2").limits(other, otherFormat).build()));
  }
}
