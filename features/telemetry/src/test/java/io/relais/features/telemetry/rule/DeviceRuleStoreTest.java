package io.relais.features.telemetry.rule;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.node.feature.MemoryDocuments;
import io.relais.rules.rule.Rule;
import io.relais.storage.ClusterFormats;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeviceRuleStoreTest {
  private final MemoryDocuments documents = new MemoryDocuments();
  private final DeviceRuleStore store = new DeviceRuleStore(documents);
  private final Rule withSink = Rule.of("lamp", "z/lamp", Rule.HISTORY, "influx");

  @Test
  void a_rule_with_an_unknown_sink_is_left_to_the_configuration() {
    assertThat(store.accepts(withSink, Set.of("influx"))).isTrue();
    assertThat(store.accepts(withSink, Set.of("postgres"))).isFalse();
  }

  @Test
  void sinks_and_their_tags_wait_for_the_end_of_a_rolling_upgrade() {
    documents.format = ClusterFormats.FOURTH;

    store.putSinkTags(Map.of("lamp", Map.of("device", "Lamp")));

    assertThat(store.sinkTags()).isEmpty();
    assertThat(store.accepts(withSink, Set.of("influx"))).isFalse();
  }
}
