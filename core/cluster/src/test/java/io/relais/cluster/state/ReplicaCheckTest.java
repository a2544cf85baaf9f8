package io.relais.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.state.ReplicaCheck.Report;
import io.relais.runtime.Clock;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReplicaCheckTest {
  private static final Report OWN = new Report(1, 100);
  private static final Report OTHER = new Report(1, 666);

  private Set<String> voters = Set.of("n1", "n2", "n3");
  private final ReplicaCheck check = new ReplicaCheck("n1", () -> voters, Clock.SYSTEM);

  @BeforeEach
  void applyTwoEntries() {
    check.onApplied(1, 100);
    check.onApplied(2, 200);
  }

  @Test
  void a_node_responds_to_a_differing_digest_once_with_its_own_digest_for_that_entry() {
    assertThat(check.onReport("n2", OTHER, true)).isEmpty();
    assertThat(check.nextReport()).isEqualTo(OWN);

    assertThat(check.onReport("n2", OTHER, true)).isEmpty();

    assertThat(check.nextReport()).isEqualTo(new Report(2, 200));
    assertThat(check.differing()).containsExactly("n2");
  }

  @Test
  void a_node_is_wrong_if_a_majority_has_the_same_other_digest() {
    voters = Set.of("n1", "n2", "n3", "n4", "n5");
    check.onReport("n1", OWN, true);
    check.onReport("non-voting", OTHER, true);
    check.onReport("n2", OTHER, true);
    assertThat(check.onReport("n3", OTHER, true)).isEmpty();

    assertThat(check.onReport("n4", OTHER, true)).containsExactly("n2", "n3", "n4");
  }

  @Test
  void an_outvoted_node_is_wrong_only_after_the_others_have_got_its_digest() {
    check.onReport("n2", OTHER, true);
    assertThat(check.onReport("n3", OTHER, true)).isEmpty();

    assertThat(check.onReport("n1", check.nextReport(), true)).containsExactly("n2", "n3");
  }

  @Test
  void a_digest_that_a_node_reported_while_it_joined_need_not_be_reported_again() {
    check.onReport("n1", OWN, false);
    check.onReport("n2", OTHER, true);

    assertThat(check.onReport("n3", OTHER, true)).containsExactly("n2", "n3");
  }

  @Test
  void nobody_is_wrong_if_all_differ() {
    check.onReport("n1", OWN, true);
    check.onReport("n2", OTHER, true);

    assertThat(check.onReport("n3", new Report(1, 777), true)).isEmpty();
  }

  /// If the data digests that nodes reported in earlier runs counted, then after a restart of all
  /// nodes, each node could find a majority that contradicts its own digest.
  @Test
  void a_node_ignores_reports_from_before_its_start() {
    check.onReport("n3", OTHER, false);

    assertThat(check.onReport("n2", OTHER, false)).isEmpty();
    assertThat(check.owesReport()).isFalse();
    assertThat(check.differing()).isEmpty();
  }
}
