package io.relais.plugins.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.metrics.MetricRegistries;
import org.junit.jupiter.api.Test;

class NoMetricsTest {
  @Test
  void ratis_uses_the_registries_that_record_nothing() {
    assertThat(MetricRegistries.global()).isInstanceOf(NoMetrics.class);
  }
}
