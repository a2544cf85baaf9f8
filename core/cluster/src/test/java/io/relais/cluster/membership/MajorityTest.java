package io.relais.cluster.membership;

import static io.relais.cluster.TestPresence.healthy;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.TestPresence;
import io.relais.cluster.peer.Milestone;
import io.relais.cluster.peer.Presence;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MajorityTest {
  private static final Set<String> VOTERS = Set.of("n1", "n2", "n3");

  private static Majority of(Presence local, Presence... others) {
    return Majority.of(local, List.of(others));
  }

  @Test
  void a_full_node_can_step_aside_only_if_both_others_vote_and_have_room() {
    Presence n1 = healthy("n1");
    assertThat(of(n1, healthy("n2")).hasRoomWithout("n3", VOTERS)).isTrue();

    assertThat(of(n1, healthy("n3")).hasRoomWithout("n3", VOTERS)).isFalse();
    assertThat(of(n1, healthy("n2")).hasRoomWithout("n3", Set.of("n1", "n3"))).isFalse();
    for (TestPresence n2 :
        List.of(
            TestPresence.of("n2").full(),
            TestPresence.of("n2").aside(),
            TestPresence.of("n2").damaged())) {
      assertThat(of(n1, n2.build()).hasRoomWithout("n3", VOTERS)).isFalse();
    }
  }

  @Test
  void a_damaged_node_keeps_its_vote_while_another_one_is_down_or_has_no_data() {
    Presence n3 = healthy("n3");
    assertThat(of(n3, healthy("n2")).canRepair("n1", VOTERS)).isTrue();

    assertThat(of(n3).canRepair("n1", VOTERS)).isFalse();
    assertThat(of(n3, TestPresence.of("n2").empty().build()).canRepair("n1", Set.of("n1", "n3")))
        .isFalse();
  }

  @Test
  void damaged_nodes_are_repaired_one_by_one_and_only_from_a_good_one() {
    Presence n1 = TestPresence.of("n1").damaged().build();
    Presence n2 = TestPresence.of("n2").damaged().build();

    assertThat(of(healthy("n3"), n1, n2).canRepair("n1", VOTERS)).isTrue();
    assertThat(of(healthy("n3"), n1, n2).canRepair("n2", VOTERS)).isFalse();
    assertThat(of(TestPresence.of("n3").damaged().build(), n1, n2).canRepair("n1", VOTERS))
        .isFalse();
  }

  @Test
  void a_node_that_cannot_vote_is_repaired_before_a_witness_whatever_their_names() {
    for (List<String> names : List.of(List.of("n2", "n3"), List.of("n3", "n2"))) {
      Presence witness = TestPresence.of(names.getFirst()).damaged().build();
      Presence withoutLog = TestPresence.of(names.getLast()).damaged().leaderless().build();
      Majority cluster = of(healthy("n1"), witness, withoutLog);

      assertThat(cluster.canRepair(withoutLog.node(), VOTERS)).isTrue();
      assertThat(cluster.canRepair(witness.node(), VOTERS)).isFalse();
    }
  }

  @Test
  void one_of_two_nodes_can_be_repaired() {
    Presence n2 = TestPresence.of("n2").among("n1", "n2").build();
    assertThat(of(n2).canRepair("n1", Set.of("n1", "n2"))).isTrue();
  }

  @Test
  void only_a_majority_can_contradict_a_node() {
    var restarted = new Milestone(2, 601, 9_000);
    Presence n1 = TestPresence.of("n1").milestones(restarted).build();
    Presence n2 = TestPresence.of("n2").milestones(restarted).build();
    Presence n3 = TestPresence.of("n3").milestones(new Milestone(1, 900, 5_000)).build();

    assertThat(of(n3, n1, n2).contradicting(n3)).containsExactly("n1", "n2");
    assertThat(of(n3, n1).contradicting(n3)).isEmpty();
    assertThat(of(n1, n2, n3).contradicting(n1)).isEmpty();
  }

  @Test
  void a_single_follower_that_is_ahead_does_not_make_this_node_lag() {
    Map<String, Presence> others =
        Map.of(
            "n2", TestPresence.of("n2").applied(610).build(),
            "n3", TestPresence.of("n3").applied(900).build());

    assertThat(Majority.newestApplied(others, VOTERS, "n1")).isEqualTo(610);
    assertThat(Majority.newestApplied(others, VOTERS, "n2")).isEqualTo(610);
    assertThat(Majority.newestApplied(others, VOTERS, "n3")).isEqualTo(900);
  }
}
