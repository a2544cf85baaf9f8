package io.relais.features.telemetry.imports;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.features.telemetry.SampleRules;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.Rule;
import io.relais.spi.Point;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FieldMoveTest {
  private static final long SINCE_NANOS = 60_000_000_000L;

  private static FieldMove moveTo(String field) {
    Rule before = SampleRules.air("'fields': [{'from': 'p', 'scale': 0.5, 'offset': 1}]");
    Rule after = SampleRules.air("'fields': [" + field + "]");
    return FieldMove.of(before, after, Map.of("p", "p_2"), 60_000);
  }

  private final FieldMove move = moveTo("{'from': 'p', 'name': 'p_2'}");
  private final FieldMove.Pair pair = move.fields().getFirst();

  @Test
  void a_later_value_goes_to_the_new_field_without_the_old_scale() {
    assertThat(move.placed(pair, pair.from(), SINCE_NANOS, 6))
        .isEqualTo(Point.Field.of("p_2", 10.0));
    assertThat(move.placed(pair, pair.to(), SINCE_NANOS, 10))
        .isEqualTo(Point.Field.of("p_2", 10.0));
  }

  @Test
  void an_earlier_value_goes_to_the_old_field_with_its_scale() {
    assertThat(move.placed(pair, pair.to(), SINCE_NANOS - 1, 10))
        .isEqualTo(Point.Field.of("p", 6.0));
    assertThat(move.placed(pair, pair.from(), SINCE_NANOS - 1, 6))
        .isEqualTo(Point.Field.of("p", 6.0));
  }

  @Test
  void only_the_times_that_are_copied_are_deleted() {
    assertThat(move.deletions(63_000))
        .containsExactly(
            new Deletion(TagFilter.ALL, "p", 60_000, 63_000),
            new Deletion(TagFilter.ALL, "p_2", 50_000, 60_000));
  }

  @Test
  void a_field_that_read_another_value_is_left_alone() {
    assertThat(moveTo("{'from': 'q', 'name': 'p_2'}").deletions(63_000)).isEmpty();
  }
}
