package io.relais.features.webhooks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StreamBacklogTest {
  private static final Set<String> CONFIGURING = Set.of("n2", "n3");

  private static List<String> replacements(String leader, String... up) {
    return CONFIGURING.stream()
        .filter(List.of(up)::contains)
        .filter(
            node -> StreamBacklog.replacesLeader(node, leader, CONFIGURING, List.of(up)::contains))
        .toList();
  }

  @Test
  void the_first_running_node_with_the_webhook_replaces_a_leader_that_lacks_it() {
    assertThat(replacements("n1", "n1", "n2", "n3")).containsExactly("n2");
    assertThat(replacements("n1", "n1", "n3")).containsExactly("n3");
  }

  @Test
  void no_node_replaces_a_leader_that_has_the_webhook_or_a_missing_leader() {
    assertThat(replacements("n3", "n1", "n2", "n3")).isEmpty();
    assertThat(replacements(null, "n2")).isEmpty();
  }
}
