package io.relais.features.telemetry.history;

import static io.relais.features.telemetry.history.SampleHistories.STREAM;
import static io.relais.features.telemetry.history.SampleHistories.fresh;
import static io.relais.features.telemetry.history.SampleHistories.whole;
import static io.relais.features.telemetry.history.SampleHistories.withGap;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.rules.history.Coverage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests how two histories are compared.
class NodeHistoryTest {
  private static NodeHistory at(long written, long delivered) {
    Map<String, Coverage.Part> parts =
        new HashMap<>(Map.of("other", new Coverage.Part(1, 1, List.of())));
    if (written > 0) {
      parts.put("plant", new Coverage.Part(STREAM, written, List.of()));
    }
    return new NodeHistory(
        "b",
        Map.of("plant", new NodeHistory.Progress(STREAM, delivered)),
        new Coverage(parts),
        false);
  }

  @Test
  void messages_that_still_wait_in_the_store_are_not_missing() {
    assertThat(at(40, 40).lackingFrom(whole("a"))).isEmpty();
    assertThat(at(0, 0).lackingFrom(whole("a"))).isEmpty();
  }

  @Test
  void messages_that_the_store_has_deleted_are_missing_before_a_gap_is_noted() {
    assertThat(at(40, 100).lackingFrom(whole("a"))).containsExactly("plant");
    assertThat(at(0, 100).lackingFrom(whole("a"))).containsExactly("plant");
  }

  @Test
  void a_gap_is_missing_only_if_the_other_history_has_points_in_it() {
    assertThat(withGap("b", 10, 20).includes(whole("a"))).isFalse();
    assertThat(withGap("b", 10, 20).includes(withGap("a", 10, 15))).isFalse();
    assertThat(withGap("b", 10, 20).includes(withGap("a", 0, 30))).isTrue();
  }

  @Test
  void the_points_of_a_deleted_rule_count() {
    var withoutRule = new NodeHistory("b", Map.of(), at(0, 0).coverage(), false);

    assertThat(withoutRule.lackingFrom(whole("a"))).containsExactly("plant");
  }

  @Test
  void a_source_must_have_reached_the_messages_that_the_store_no_longer_delivers() {
    assertThat(at(40, 40).hasCaughtUpWith(fresh("c"))).isFalse();
    assertThat(whole("a").hasCaughtUpWith(fresh("c"))).isTrue();
  }
}
