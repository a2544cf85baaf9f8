package io.relais.cluster.health;

import static io.relais.cluster.TestPresence.healthy;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.TestPresence;
import io.relais.cluster.membership.Majority;
import io.relais.cluster.peer.Milestone;
import io.relais.cluster.peer.Presence;
import io.relais.runtime.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeProblemsTest {
  private final ManualClock clock = new ManualClock();
  private final NodeProblems problems = new NodeProblems(clock);
  private Presence local = healthy("n1");

  private List<String> problemsAfter(Duration after, Presence... others) {
    clock.advance(after);
    problems.update(local, Majority.of(local, List.of(others)).nodes(), Map.of());
    return problems.all().stream().map(problem -> problem.kind() + " " + problem.node()).toList();
  }

  @Test
  void damage_is_shown_while_the_node_is_down_and_for_a_while_after_its_repair() {
    problemsAfter(Duration.ZERO, TestPresence.of("n2").damaged().build());
    assertThat(problemsAfter(Duration.ofDays(3))).containsExactly("DAMAGED n2");

    problemsAfter(Duration.ZERO, TestPresence.of("n2").repaired().build());

    assertThat(problems.all().getFirst().message()).contains("has been replaced");
    assertThat(problemsAfter(Duration.ofMinutes(11), healthy("n2"))).isEmpty();
  }

  @Test
  void a_diverged_node_is_shown_until_it_is_removed() {
    local = TestPresence.of("n1").milestones(new Milestone(2, 601, 9_000)).build();
    problemsAfter(
        Duration.ZERO, TestPresence.of("n3").milestones(new Milestone(1, 900, 5_000)).build());
    assertThat(problemsAfter(Duration.ofDays(3))).containsExactly("DIVERGED n3");

    local = TestPresence.of("n1").among("n1", "n2").build();

    assertThat(problemsAfter(Duration.ZERO)).isEmpty();
  }

  @Test
  void a_full_disk_of_another_node_is_shown_only_if_that_node_does_not_step_aside() {
    Presence full = TestPresence.of("n2").full().build();
    problemsAfter(Duration.ZERO, full);
    assertThat(problemsAfter(Duration.ofSeconds(2), full)).isEmpty();
    assertThat(problemsAfter(Duration.ofSeconds(2), full)).containsExactly("FULL n2");
    assertThat(problemsAfter(Duration.ZERO, TestPresence.of("n2").aside().build()))
        .containsExactly("STEPPED_ASIDE n2");
  }

  @Test
  void a_disk_is_slow_if_it_stays_much_slower_than_that_of_this_node() {
    Presence slow = TestPresence.of("n2").diskWait(400).build();
    problemsAfter(Duration.ZERO, slow);
    assertThat(problemsAfter(Duration.ofSeconds(5), slow)).isEmpty();
    assertThat(problemsAfter(Duration.ofSeconds(5), slow)).containsExactly("SLOW n2");

    local = TestPresence.of("n1").diskWait(200).build();

    assertThat(problemsAfter(Duration.ZERO, slow)).isEmpty();
  }

  @Test
  void with_two_nodes_no_repair_is_promised() {
    Presence intact = TestPresence.of("n1").among("n1", "n2").build();
    Presence damaged = TestPresence.of("n2").among("n1", "n2").damaged().build();

    problems.update(intact, List.of(intact, damaged), Map.of());

    assertThat(problems.all().getFirst().message())
        .contains("relais cluster recover")
        .doesNotContain("copies");
  }
}
