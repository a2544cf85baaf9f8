package io.relais.plugins.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.connectors.BridgeRecord.Route;
import io.relais.runtime.ManualClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoutesTest {
  private static final Route REMOVED = new Route("#", "a/", "old/");

  private final ManualClock clock = new ManualClock();
  private final Routes routes =
      new Routes(
          List.of(new TopicMap("b/#", "a/", "new/", 1)),
          List.of(new Route("#", "a/b/", "changed/"), REMOVED),
          clock);

  @Test
  void a_removed_entry_maps_only_the_acknowledged_messages_that_no_current_entry_matches() {
    assertThat(routes.map("a/b/c", 1)).isEqualTo("new/b/c");
    assertThat(routes.map("a/c", 1)).isEqualTo("old/c");
    assertThat(routes.map("a/c", 0)).isNull();
    assertThat(routes.map("c", 1)).isNull();
  }

  @Test
  void a_removed_entry_is_stored_until_it_is_forgotten() {
    var current = new Route("b/#", "a/", "new/");
    assertThat(routes.toStore()).containsExactly(current, REMOVED);

    routes.forgetRemoved();

    assertThat(routes.toStore()).containsExactly(current);
    assertThat(routes.map("a/c", 1)).isNull();
  }

  @Test
  void silence_counts_only_while_the_sender_has_its_acknowledgements() {
    clock.advance(Duration.ofMinutes(1));
    assertThat(routes.canForgetRemoved(false)).isFalse();
    clock.advance(Duration.ofSeconds(4));
    assertThat(routes.canForgetRemoved(true)).isFalse();

    clock.advance(Duration.ofSeconds(1));

    assertThat(routes.canForgetRemoved(true)).isTrue();
  }

  @Test
  void a_busy_sender_keeps_a_removed_entry_for_a_day_after_its_last_message() {
    clock.advance(Duration.ofHours(23));
    var _ = routes.map("a/c", 1);
    clock.advance(Duration.ofHours(23));
    var _ = routes.map("a/b", 1);
    assertThat(routes.canForgetRemoved(true)).isFalse();

    clock.advance(Duration.ofHours(1));
    var _ = routes.map("a/b", 1);

    assertThat(routes.canForgetRemoved(true)).isTrue();
  }
}
