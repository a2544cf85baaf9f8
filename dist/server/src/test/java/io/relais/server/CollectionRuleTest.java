package io.relais.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CollectionRuleTest {
  private static final int OWN_MIB = 30;

  private final CollectionRule rule = new CollectionRule();
  private long ownMib = OWN_MIB;
  private long usedMib = OWN_MIB;
  private boolean leads;

  /// Returns the number of collections while each period adds garbage.
  private int run(Duration time, int cpuPercent, long garbageMib, long clientMib) {
    int collections = 0;
    usedMib = Math.max(usedMib, ownMib + clientMib);
    for (long left = time.dividedBy(CollectionRule.PERIOD); left > 0; left--) {
      usedMib += garbageMib;
      Duration cpu = CollectionRule.PERIOD.multipliedBy(cpuPercent).dividedBy(100);
      if (rule.isDue(new CollectionRule.Sample(cpu, usedMib << 20, clientMib << 20, leads))) {
        usedMib = ownMib + clientMib;
        rule.onCollected(usedMib << 20, clientMib << 20);
        collections++;
      }
    }
    return collections;
  }

  @Test
  void the_memory_of_a_burst_returns_once_although_a_little_traffic_stays() {
    assertThat(run(Duration.ofHours(1), 60, 1, 0)).isZero();

    assertThat(run(CollectionRule.PERIOD, 3, 0, 0)).isOne();
    assertThat(run(Duration.ofDays(1), 3, 0, 0)).isZero();
  }

  @Test
  void the_memory_of_backlogs_returns_after_their_subscribers_have_left() {
    assertThat(run(Duration.ofMinutes(5), 0, 0, 200)).isOne();
    assertThat(run(Duration.ofMinutes(5), 0, 0, 400)).as("the pause would be long").isZero();

    assertThat(run(CollectionRule.PERIOD, 0, 0, 0)).isOne();
    assertThat(usedMib).isEqualTo(OWN_MIB);
  }

  @Test
  void steady_garbage_from_light_work_causes_few_collections() {
    assertThat(run(Duration.ofHours(1), 2, 40, 0)).isLessThan(10);
    assertThat(run(Duration.ofHours(10), 2, 40, 0)).isLessThan(40);
  }

  @Test
  void a_node_whose_own_data_was_large_once_measures_it_again_hours_later() {
    ownMib = 300;
    assertThat(run(Duration.ofHours(1), 0, 0, 0)).isOne();
    ownMib = OWN_MIB;
    assertThat(run(Duration.ofHours(4), 0, 0, 0)).isZero();
    leads = true;
    assertThat(run(Duration.ofDays(1), 0, 0, 0)).as("the pause might be long").isZero();
    leads = false;

    assertThat(run(Duration.ofDays(1), 0, 0, 0)).isOne();
    assertThat(usedMib).isEqualTo(OWN_MIB);
  }

  @Test
  void a_leader_learns_from_the_jvms_own_collection_that_its_data_has_shrunk() {
    leads = true;
    ownMib = 150;
    assertThat(run(Duration.ofHours(1), 0, 1, 0)).isOne();
    ownMib = OWN_MIB;
    usedMib = OWN_MIB;

    assertThat(run(Duration.ofMinutes(10), 0, 1, 0)).isOne();
  }

  @Test
  void a_leader_pauses_only_with_little_live_data() {
    leads = true;

    assertThat(run(Duration.ofMinutes(5), 0, 0, 150)).isZero();
    assertThat(run(Duration.ofMinutes(5), 0, 0, 20)).isOne();
  }
}
