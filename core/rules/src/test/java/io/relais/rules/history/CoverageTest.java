package io.relais.rules.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CoverageTest {
  private final Coverage coverage =
      new Coverage(
          Map.of(
              "whole",
              new Coverage.Part(1, 9, List.of()),
              "plant",
              new Coverage.Part(
                  2, 9, List.of(new Curves.Gap(5_000, 6_000), new Curves.Gap(0, 1_000)))));

  @Test
  void the_last_gap_in_the_range_is_described_and_the_others_are_counted() {
    assertThat(coverage.describeGaps(_ -> true, _ -> false, 0, 5_001))
        .isEqualTo(
            "the history lacks the points of plant that arrived between 1970-01-01T00:00:05Z and 1970-01-01T00:00:06Z (the last of 2 gaps)");
    assertThat(coverage.describeGaps(_ -> true, _ -> false, 0, 5_000))
        .isEqualTo(
            "the history lacks the points of plant that arrived before 1970-01-01T00:00:01Z");
  }

  @Test
  void gaps_of_other_times_and_measurements_are_not_described() {
    assertThat(coverage.describeGaps(_ -> true, _ -> false, 1_000, 5_000)).isNull();
    assertThat(coverage.describeGaps("whole"::equals, _ -> false, 0, Long.MAX_VALUE)).isNull();
  }

  @Test
  void a_later_gap_concerns_a_range_if_the_points_have_their_own_times() {
    assertThat(coverage.describeGaps(_ -> true, _ -> true, 1_000, 5_000)).isNotNull();
    assertThat(coverage.describeGaps(_ -> true, _ -> true, 1_000_000, 2_000_000)).isNull();
  }
}
