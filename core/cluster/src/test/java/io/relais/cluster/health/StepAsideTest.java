package io.relais.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.membership.LeaderRequest;
import io.relais.runtime.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StepAsideTest implements StepAside.Node {
  private final ManualClock clock = new ManualClock();
  private final List<String> events = new ArrayList<>();
  private boolean consents = true;
  private long applied;
  private final StepAside stepAside =
      new StepAside(
          this, new LeaderRequest(() -> CompletableFuture.completedFuture(consents), clock), clock);

  @Override
  public void handOver() {
    events.add("hand over");
  }

  @Override
  public void pauseLog(boolean isPaused) {
    events.add(isPaused ? "pause" : "resume");
  }

  private void advanceTime(int seconds, boolean isDiskFull, boolean isSpared) {
    for (int i = 0; i < 5 * seconds; i++) {
      clock.advance(Duration.ofMillis(200));
      stepAside.step(isDiskFull, isSpared, applied, 1_000);
    }
  }

  @Test
  void a_node_with_a_full_disk_hands_over_its_clients_first_and_returns_when_it_has_room() {
    advanceTime(1, true, true);
    assertThat(events).containsExactly("hand over");
    assertThat(stepAside.refusesClients()).isTrue();
    advanceTime(60, true, true);
    assertThat(stepAside.isAside()).isTrue();

    advanceTime(1, false, true);

    assertThat(events).containsExactly("hand over", "pause", "resume");
    assertThat(stepAside.refusesClients()).isTrue();
    applied = 1_000;
    advanceTime(1, false, true);
    assertThat(stepAside.refusesClients()).isFalse();
  }

  @Test
  void a_node_keeps_voting_unless_the_leader_consents_and_the_others_have_a_majority() {
    advanceTime(60, true, false);
    consents = false;
    advanceTime(60, true, true);
    assertThat(events).isEmpty();
  }

  @Test
  void a_node_stays_aside_during_an_election_but_returns_if_needed_and_then_needs_new_consent() {
    advanceTime(5, true, true);
    advanceTime(2, true, false);
    advanceTime(1, true, true);
    assertThat(stepAside.isAside()).isTrue();

    advanceTime(4, true, false);
    consents = false;
    advanceTime(60, true, true);

    assertThat(events).containsExactly("hand over", "pause", "resume");
  }
}
