package io.relais.cluster.checkpoint;

import static io.relais.cluster.TestPresence.healthy;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.TestPresence;
import io.relais.cluster.peer.Presence;
import io.relais.runtime.ManualClock;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CopySourcesTest {
  private final ManualClock clock = new ManualClock();
  private final CopySources sources = new CopySources(clock);

  @Test
  void after_a_bad_copy_from_the_leader_another_node_is_tried() {
    Map<String, Presence> others = Map.of("n1", healthy("n1"), "n3", healthy("n3"));
    assertThat(sources.choose("n3", others)).isEqualTo("n3");

    sources.onUnusable("n3");
    assertThat(sources.choose("n3", others)).isEqualTo("n1");
    sources.onUnusable("n1");
    assertThat(sources.choose("n3", others)).isNull();

    clock.advance(CopySources.EXCLUSION_PERIOD);
    assertThat(sources.choose("n3", others)).isEqualTo("n3");
  }

  @Test
  void a_leader_that_is_known_to_be_damaged_is_chosen_last() {
    Presence damaged = TestPresence.of("n1").damaged().build();
    assertThat(sources.choose("n1", Map.of("n1", damaged, "n3", healthy("n3")))).isEqualTo("n3");
    assertThat(sources.choose("n1", Map.of("n1", damaged))).isEqualTo("n1");
  }
}
