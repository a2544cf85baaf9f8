package io.relais.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ManyConnectionsTest {
  @Test
  void the_node_count_reserves_file_descriptors_for_the_nodes_own_use() {
    assertThat(ManyConnections.nodesFor(100_000, 20_000)).isEqualTo(6);
  }

  @Test
  void a_limit_that_is_too_low_for_any_cluster_is_refused() {
    assertThatThrownBy(() -> ManyConnections.nodesFor(100_000, 256))
        .hasMessageContaining("--count");
  }
}
