package io.relais.plugins.history.summary;

import static io.relais.plugins.history.duckdb.TimeRange.HOUR;
import static io.relais.plugins.history.duckdb.TimeRange.MINUTE;
import static io.relais.plugins.history.duckdb.TimeRange.QUARTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.plugins.history.duckdb.TimeRange;
import org.junit.jupiter.api.Test;

class SpansTest {
  private final Spans spans = new Spans();

  SpansTest() {
    spans.add(new TimeRange(0, HOUR), new Spans.Buckets(QUARTER, false));
    spans.add(new TimeRange(HOUR, 2 * HOUR), new Spans.Buckets(QUARTER, false));
    spans.add(new TimeRange(2 * HOUR, 5 * HOUR), new Spans.Buckets(MINUTE, true));
  }

  @Test
  void a_query_gets_only_whole_buckets_of_the_largest_size_that_fits() {
    var range = new TimeRange(MINUTE, 4 * HOUR + MINUTE);

    assertThat(spans.summarized(range, _ -> true))
        .containsExactly(
            new Spans.Part(new TimeRange(QUARTER, 2 * HOUR), false),
            new Spans.Part(new TimeRange(2 * HOUR, 4 * HOUR), true));
    assertThat(spans.summarized(range, size -> size == MINUTE))
        .containsExactly(new Spans.Part(new TimeRange(2 * HOUR, 4 * HOUR + MINUTE), false));
  }

  @Test
  void a_late_point_invalidates_only_its_bucket() {
    assertThat(spans.removeBucketAt(20 * MINUTE)).isTrue();
    assertThat(spans.removeBucketAt(21 * MINUTE)).isFalse();

    assertThat(spans.firstGap(0)).isEqualTo(new TimeRange(QUARTER, 2 * QUARTER));
    assertThat(spans.firstGap(2 * QUARTER).from()).isEqualTo(5 * HOUR);
  }

  @Test
  void a_deletion_that_ends_between_two_buckets_invalidates_neither() {
    assertThat(spans.removeBucketAcross(QUARTER)).isFalse();
    assertThat(spans.removeBucketAcross(2 * HOUR + QUARTER)).isTrue();

    assertThat(spans.firstGap(0)).isEqualTo(new TimeRange(2 * HOUR, 3 * HOUR));
  }
}
