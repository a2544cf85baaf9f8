package io.relais.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ManyConnectionsTest {
  @Test
  void nodes_keep_some_open_files_for_themselves() {
    assertThat(ManyConnections.nodesFor(100_000, 20_000)).isEqualTo(6);
  }

  @Test
  void a_limit_that_is_too_low_for_any_cluster_is_refused() {
    assertThatThrownBy(() -> ManyConnections.nodesFor(100_000, 256))
        .hasMessageContaining("--count");
  }
}
