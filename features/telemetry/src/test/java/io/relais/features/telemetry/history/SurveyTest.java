package io.relais.features.telemetry.history;

import static io.relais.features.telemetry.history.SampleHistories.damaged;
import static io.relais.features.telemetry.history.SampleHistories.fresh;
import static io.relais.features.telemetry.history.SampleHistories.survey;
import static io.relais.features.telemetry.history.SampleHistories.whole;
import static io.relais.features.telemetry.history.SampleHistories.withGap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.rules.history.Coverage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests which members may be removed.
class SurveyTest {
  @Test
  void the_last_copy_of_a_point_cannot_be_removed() {
    for (NodeHistory remaining : List.of(fresh("b"), withGap("b", 0, 50), damaged(whole("b")))) {
      assertThatThrownBy(() -> survey(whole("a"), remaining).checkRemoval("a"))
          .hasMessageContainingAll("whole history of a", "points of plant", "--discard-history");
    }
  }

  @Test
  void one_remaining_node_must_have_all_points_because_histories_are_not_merged() {
    assertThatThrownBy(
            () -> survey(whole("a"), withGap("b", 0, 10), withGap("c", 20, 30)).checkRemoval("a"))
        .hasMessageContaining("would be lost");
    assertThat(survey(whole("a"), fresh("b"), whole("c")).checkRemoval("a")).isNull();
  }

  @Test
  void a_node_that_lacks_the_history_can_be_removed() {
    assertThat(survey(whole("a"), fresh("b")).checkRemoval("b")).isNull();
  }

  @Test
  void a_running_node_that_does_not_answer_is_kept() {
    var survey = new Survey(Set.of("a", "b"), List.of(whole("b")), Set.of("a"), Set.of(), true);

    assertThatThrownBy(() -> survey.checkRemoval("a"))
        .hasMessageContaining("did not report its history");
  }

  @Test
  void an_unreachable_node_causes_a_warning_unless_the_cluster_records_nothing() {
    assertThat(survey(fresh("b")).checkRemoval("a")).contains("a could not be reached");
    assertThat(survey(new NodeHistory("b", Map.of(), Coverage.NONE, false)).checkRemoval("a"))
        .isNull();
  }
}
