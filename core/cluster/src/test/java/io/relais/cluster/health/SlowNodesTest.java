package io.relais.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.peer.Health;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SlowNodesTest {
  private long applied;
  private boolean isServing = true;
  private final SlowNodes slow = new SlowNodes(() -> List.of(other()));

  @Test
  void messages_wait_a_moment_while_a_node_lacks_too_many_bytes() {
    for (int second = 1; second <= 9; second++) {
      apply(second, 10 << 20, second / 4);
    }
    assertThat(slow.holdsBack(0)).isTrue();
    assertThat(slow.holdsBack(SlowNodes.HOLD_MAX.toNanos())).isFalse();

    apply(10, 0, 5);

    assertThat(slow.holdsBack(0)).isFalse();
  }

  @Test
  void a_node_is_slow_if_it_lacks_old_entries() {
    for (int second = 1; second <= 40; second++) {
      apply(second, 1, second / 2);
    }
    assertThat(slow.names()).isEmpty();

    apply(45, 1, 22);

    assertThat(slow.names()).containsExactly("n2");
  }

  @Test
  void nobody_waits_for_a_node_that_is_stuck_or_starting() {
    for (int second = 1; second <= 30; second++) {
      apply(second, 10 << 20, 0);
    }
    assertThat(slow.names()).isEmpty();

    isServing = false;
    apply(31, 10 << 20, 1);

    assertThat(slow.names()).isEmpty();
  }

  /// Simulates that this node applies one log entry per second: `second` is both the time and the
  /// entry's index. The other node has reached the index `appliedByOther`. Then checks for slow
  /// nodes.
  private void apply(int second, int bytes, long appliedByOther) {
    long nanos = Duration.ofSeconds(second).toNanos();
    applied = appliedByOther;
    slow.onApplied(second, bytes, nanos);
    slow.poll(nanos);
  }

  private Presence other() {
    var roster = new Roster(0, 2, Map.of());
    return new Presence(
        "n2",
        Presence.Standing.MEMBER,
        "c",
        true,
        false,
        roster,
        isServing,
        "",
        0,
        "raft",
        2,
        applied,
        null,
        new Health(1, false, false, false, 0, List.of(), 0, -1, Long.MAX_VALUE));
  }
}
