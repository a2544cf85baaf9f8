package io.relais.broker.count;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DropsTest {
  private final Drops drops = new Drops();

  private void note(Counter reason, long nowMillis, String topic) {
    drops.note(reason, nowMillis, topic, "c", null, 1, 7);
  }

  @Test
  void a_limited_number_of_drops_is_kept_per_second_and_reason() {
    List<Drop> reported = new ArrayList<>();
    drops.setSampleListener(reported::add);

    for (int i = 0; i < 1_000; i++) {
      note(Counter.DROPPED_QUEUE_FULL, 5_000, "full/" + i);
    }
    note(Counter.DROPPED_EXPIRED, 5_999, "old");
    note(Counter.DROPPED_QUEUE_FULL, 6_000, "full/later");

    List<Drop> recent = drops.recent();
    assertThat(recent).hasSize(Drops.RECORDS_PER_SECOND + 2);
    assertThat(recent.getFirst().topic()).isEqualTo("full/later");
    assertThat(recent.get(1).reason()).isEqualTo(Counter.DROPPED_EXPIRED);
    assertThat(recent.getLast())
        .isEqualTo(new Drop(1, 5_000, Counter.DROPPED_QUEUE_FULL, "full/0", "c", null, 1, 7));
    assertThat(reported).hasSameSizeAs(recent);
  }

  @Test
  void the_oldest_drop_is_evicted_separately_for_each_reason() {
    note(Counter.DROPPED_EXPIRED, 0, "first");

    for (int i = 0; i < 3 * Drops.KEPT; i++) {
      note(Counter.DROPPED_EVENTS, i * 1_000L, "e" + i);
    }

    List<Drop> recent = drops.recent();
    assertThat(recent).hasSize(Drops.KEPT + 1);
    assertThat(recent.getFirst().topic()).isEqualTo("e" + (3 * Drops.KEPT - 1));
    assertThat(recent.getLast().topic()).isEqualTo("first");
  }

  @Test
  void long_names_are_truncated() {
    String longName = "x".repeat(60_000);

    drops.note(Counter.DROPPED_EXPIRED, 0, longName, longName, longName, 1, 7);

    Drop recorded = drops.recent().getFirst();
    assertThat(recorded.topic()).hasSizeLessThan(300);
    assertThat(recorded.clientId()).hasSizeLessThan(300);
    assertThat(recorded.publisher()).hasSizeLessThan(300);
    assertThat(recorded.isOf(longName)).isTrue();
  }
}
