package io.relais.cluster.ordering;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterViewTest {
  private static final Set<String> CONFIGURING = Set.of("n2", "n3");

  private static List<String> inCharge(@Nullable String leader, String... up) {
    var view =
        new ClusterView(
            leader,
            Set.of("n1", "n2", "n3"),
            Set.of(),
            Map.of(),
            0,
            0,
            null,
            Set.of(),
            Set.of(),
            null,
            false,
            Duration.ZERO);
    return CONFIGURING.stream()
        .filter(List.of(up)::contains)
        .filter(node -> view.isInCharge(node, CONFIGURING, List.of(up)::contains))
        .toList();
  }

  @Test
  void the_leader_is_in_charge_of_an_entry_that_it_has() {
    assertThat(inCharge("n3", "n1", "n2", "n3")).containsExactly("n3");
  }

  @Test
  void the_first_running_node_with_the_entry_replaces_a_leader_that_lacks_it() {
    assertThat(inCharge("n1", "n1", "n2", "n3")).containsExactly("n2");
    assertThat(inCharge("n1", "n1", "n3")).containsExactly("n3");
  }

  @Test
  void nobody_is_in_charge_without_a_leader() {
    assertThat(inCharge(null, "n2", "n3")).isEmpty();
  }
}
