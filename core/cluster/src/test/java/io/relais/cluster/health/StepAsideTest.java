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

  private void pass(int seconds, boolean isDiskFull, boolean isSpared) {
    for (int i = 0; i < 5 * seconds; i++) {
      clock.advance(Duration.ofMillis(200));
      stepAside.step(isDiskFull, isSpared, applied, 1_000);
    }
  }

  @Test
  void a_full_node_sends_its_clients_away_first_and_returns_when_it_has_room() {
    pass(1, true, true);
    assertThat(events).containsExactly("hand over");
    assertThat(stepAside.refusesClients()).isTrue();
    pass(60, true, true);
    assertThat(stepAside.isAside()).isTrue();

    pass(1, false, true);

    assertThat(events).containsExactly("hand over", "pause", "resume");
    assertThat(stepAside.refusesClients()).isTrue();
    applied = 1_000;
    pass(1, false, true);
    assertThat(stepAside.refusesClients()).isFalse();
  }

  @Test
  void it_keeps_voting_without_the_consent_of_the_leader_or_a_majority_of_others() {
    pass(60, true, false);
    consents = false;
    pass(60, true, true);
    assertThat(events).isEmpty();
  }

  @Test
  void it_sits_out_an_election_but_returns_if_it_is_needed_and_then_needs_consent_again() {
    pass(5, true, true);
    pass(2, true, false);
    pass(1, true, true);
    assertThat(stepAside.isAside()).isTrue();

    pass(4, true, false);
    consents = false;
    pass(60, true, true);

    assertThat(events).containsExactly("hand over", "pause", "resume");
  }
}
