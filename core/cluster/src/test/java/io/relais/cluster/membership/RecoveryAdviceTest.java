package io.relais.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.TestPresence;
import io.relais.cluster.membership.RecoveryAdvice.Copy;
import io.relais.cluster.peer.Presence;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryAdviceTest {
  private static RecoveryAdvice advice(Copy local, Presence... others) {
    var membership =
        new Membership(
            Membership.Phase.MEMBER,
            TestPresence.CLUSTER,
            "n1",
            TestPresence.roster("n1", "n2", "n3", "n4", "n5"),
            Presence.OWN_LOG);
    return new RecoveryAdvice(membership, local, List.of(others));
  }

  @Test
  void the_advice_names_the_command_the_newest_intact_node_and_the_silent_nodes() {
    RecoveryAdvice advice =
        advice(
            new Copy("n1", true, 10),
            TestPresence.of("n2").applied(20).build(),
            TestPresence.of("n3").applied(30).damaged().build());

    assertThat(advice.isNeeded()).isTrue();
    assertThat(advice.text())
        .contains(
            "run `relais cluster recover` on n2",
            "Not responding: [n4, n5]",
            "damaged node n3 had newer data");
  }

  @Test
  void without_intact_data_the_advice_suggests_a_backup() {
    assertThat(advice(new Copy("n1", false, 10)).text())
        .contains("relais store restore", "stop n1");
  }

  @Test
  void a_cluster_that_is_being_created_needs_no_advice() {
    assertThat(
            advice(new Copy("n1", false, -1), TestPresence.of("n2").applied(0).build()).isNeeded())
        .isFalse();
  }

  @Test
  void an_intact_majority_needs_no_advice() {
    assertThat(
            advice(new Copy("n1", true, 1), TestPresence.healthy("n2"), TestPresence.healthy("n3"))
                .isNeeded())
        .isFalse();
  }
}
