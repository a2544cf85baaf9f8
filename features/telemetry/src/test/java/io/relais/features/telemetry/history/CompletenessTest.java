package io.relais.features.telemetry.history;

import static io.relais.features.telemetry.history.SampleHistories.STREAM;
import static io.relais.features.telemetry.history.SampleHistories.damaged;
import static io.relais.features.telemetry.history.SampleHistories.fresh;
import static io.relais.features.telemetry.history.SampleHistories.survey;
import static io.relais.features.telemetry.history.SampleHistories.whole;
import static io.relais.features.telemetry.history.SampleHistories.withGap;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.HistoryStatus;
import io.relais.rules.history.Coverage;
import io.relais.runtime.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests the state of the history of node `b`.
class CompletenessTest {
  private static final Duration LONG = Completeness.STALL.plusSeconds(1);

  private final ManualClock clock = new ManualClock();
  private final Completeness completeness = new Completeness(clock);

  private void compare(NodeHistory local, NodeHistory... others) {
    completeness.onLocal(local, List.of());
    completeness.onSurvey(survey(others));
  }

  private String state() {
    return completeness.status().state();
  }

  @Test
  void a_new_node_is_complete_only_after_it_has_copied_and_compared() {
    assertThat(state()).isEqualTo("checking");

    compare(fresh("b"), whole("a"));
    completeness.onCopyStarted("a", 1_000);
    completeness.onReceived(400);

    assertThat(completeness.status())
        .isEqualTo(
            new HistoryStatus(
                "copying", "a", 400, 1_000, "this node is still copying the history of a"));
    assertThat(completeness.doubtAbout("plant"::equals)).contains("still copying");
    assertThat(completeness.doubtAbout("other"::equals)).isNull();
    completeness.onCopied();
    assertThat(state()).isEqualTo("checking");
    compare(whole("b"), whole("a"));
    assertThat(state()).isEqualTo("complete");
    assertThat(completeness.doubtAbout(_ -> true)).isNull();
    assertThat(completeness.wantsSurvey()).isFalse();
  }

  @Test
  void a_slow_copy_does_not_stall_but_one_that_always_fails_does() {
    compare(fresh("b"), whole("a"));
    completeness.onCopyStarted("a", 1_000);
    for (int i = 0; i < 10; i++) {
      clock.advance(Completeness.STALL);
      completeness.onReceived(1);
      assertThat(state()).isEqualTo("copying");
    }

    completeness.onCopyFailed("the connection ended", false);
    clock.advance(LONG);
    completeness.onCopyStarted("a", 1_000);
    completeness.onReceived(10);

    assertThat(state()).isEqualTo("stalled");
    assertThat(completeness.status().detail()).endsWith("the connection ended");
  }

  @Test
  void a_disk_that_is_too_small_stalls_the_copy_at_once() {
    compare(fresh("b"), whole("a"));

    completeness.onCopyFailed("no room", true);

    assertThat(state()).isEqualTo("stalled");
  }

  @Test
  void a_fuller_member_is_remembered_until_it_leaves_the_cluster() {
    compare(fresh("b"), whole("a"));
    clock.advance(LONG);

    compare(fresh("b"));

    assertThat(completeness.status().detail()).endsWith("history of a: a is unreachable");
    assertThat(completeness.sources()).isEmpty();
    completeness.onSurvey(new Survey(Set.of("b"), List.of(), Set.of(), Set.of(), true));
    assertThat(state()).isEqualTo("complete");
  }

  @Test
  void after_a_restart_a_history_with_losses_waits_for_an_unreachable_member() {
    var withoutA =
        new Survey(Set.of("a", "b", "c"), List.of(fresh("c")), Set.of(), Set.of("a"), true);
    completeness.onLocal(fresh("b"), List.of());
    completeness.onSurvey(withoutA);
    clock.advance(LONG);

    assertThat(state()).isEqualTo("checking");
    assertThat(completeness.doubtAbout("plant"::equals)).contains("unreachable members (a)");

    compare(fresh("b"), fresh("a"));
    completeness.onSurvey(withoutA);

    assertThat(state()).isEqualTo("complete");
  }

  @Test
  void a_history_is_not_replaced_by_one_that_lacks_other_points_or_is_damaged() {
    compare(withGap("b", 0, 10), withGap("a", 20, 30), damaged(whole("c")));
    assertThat(state()).isEqualTo("checking");
    compare(withGap("b", 0, 10), withGap("a", 20, 30), damaged(whole("c")));

    assertThat(state()).isEqualTo("partial");
    assertThat(completeness.wantsSurvey()).isTrue();
    assertThat(completeness.sources()).isEmpty();
  }

  @Test
  void a_member_that_does_not_answer_leaves_only_a_history_with_losses_in_doubt() {
    var unanswered = new Survey(Set.of("a", "b"), List.of(), Set.of("a"), Set.of(), true);
    completeness.onLocal(whole("b"), List.of());
    completeness.onSurvey(unanswered);
    assertThat(state()).isEqualTo("complete");

    completeness.onLocal(withGap("b", 0, 10), List.of());
    completeness.onSurvey(unanswered);

    assertThat(state()).isEqualTo("checking");
    clock.advance(LONG);
    assertThat(state()).isEqualTo("stalled");
  }

  @Test
  void a_loss_after_a_year_is_compared_at_once_and_does_not_begin_as_stalled() {
    compare(whole("b"), whole("a"));
    clock.advance(Duration.ofDays(365));

    completeness.onLocal(fresh("b"), List.of("damaged-1"));

    assertThat(completeness.wantsSurvey()).isTrue();
    completeness.onSurvey(survey(whole("a")));
    assertThat(state()).isEqualTo("copying");
    assertThat(completeness.sources()).containsExactly("a");
  }

  @Test
  void a_deleted_measurement_is_not_copied_back_from_a_node_that_still_has_it() {
    var emptied = new Coverage.Mark("plant", STREAM, 100, Coverage.Mark.Kind.EMPTIED, 0);

    compare(
        new NodeHistory("b", Map.of(), new Coverage(Map.of(), List.of(emptied)), false),
        whole("a"));

    assertThat(state()).isEqualTo("complete");
  }
}
