package io.relais.features.telemetry.history;

import static io.relais.features.telemetry.history.SampleHistories.STREAM;
import static io.relais.features.telemetry.history.SampleHistories.fresh;
import static io.relais.features.telemetry.history.SampleHistories.whole;
import static io.relais.features.telemetry.history.SampleHistories.withGap;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.rules.history.Coverage;
import io.relais.rules.history.Coverage.Mark;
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

  /// A history whose rule is removed.
  ///
  /// @param stream 0 if the measurement was dropped
  private static NodeHistory removed(long stream, long offset, Mark... marks) {
    Map<String, Coverage.Part> parts =
        stream == 0 ? Map.of() : Map.of("plant", new Coverage.Part(stream, offset, List.of()));
    return new NodeHistory("b", Map.of(), new Coverage(parts, List.of(marks)), false);
  }

  private static Mark mark(Mark.Kind kind, long offset) {
    return new Mark("plant", STREAM, offset, kind, kind == Mark.Kind.DELETED ? 1 : 0);
  }

  private static void assertFuller(NodeHistory fuller, NodeHistory other) {
    assertThat(other.lackingFrom(fuller)).containsExactly("plant");
    assertThat(fuller.lackingFrom(other)).isEmpty();
  }

  @Test
  void the_last_messages_of_a_removed_rule_are_missing_even_after_it_has_returned() {
    NodeHistory returned = removed(STREAM + 1, 5, mark(Mark.Kind.ENDED, 100));

    assertFuller(removed(STREAM, 100), removed(STREAM, 10));
    assertFuller(returned, removed(STREAM, 10));
    assertFuller(returned, removed(STREAM + 1, 5, mark(Mark.Kind.ENDED, 10)));
    assertFuller(returned, removed(STREAM + 1, 5));
  }

  @Test
  void a_history_that_has_missed_a_deletion_is_the_one_that_lacks_something() {
    Mark deleted = mark(Mark.Kind.DELETED, 100);

    assertFuller(removed(0, 0, mark(Mark.Kind.EMPTIED, 100)), removed(STREAM, 10));
    assertFuller(removed(STREAM, 100, deleted), removed(STREAM, 100));
    assertFuller(removed(0, 0, mark(Mark.Kind.EMPTIED, 100), deleted), removed(STREAM, 100));
  }

  @Test
  void points_that_have_expired_earlier_on_one_node_cause_no_copy() {
    NodeHistory expired = removed(0, 0, mark(Mark.Kind.EMPTIED, 100));

    assertThat(expired.includes(removed(STREAM, 100))).isTrue();
    assertThat(removed(STREAM, 100).includes(expired)).isTrue();
    assertThat(removed(0, 0).includes(expired)).isTrue();
  }

  @Test
  void a_node_that_cannot_send_its_marks_is_not_assumed_to_lack_them() {
    var older = new NodeHistory("a", Map.of(), removed(STREAM + 1, 5).coverage(), false, false);

    assertThat(older.includes(removed(STREAM + 1, 5, mark(Mark.Kind.ENDED, 100)))).isTrue();
  }

  @Test
  void a_history_of_an_earlier_release_may_have_streams_that_it_has_not_recorded() {
    NodeHistory full =
        removed(STREAM + 1, 5, new Mark("plant", STREAM + 1, 2, Mark.Kind.INHERITED, 0));
    NodeHistory poorer =
        removed(STREAM + 1, 5, mark(Mark.Kind.INHERITED, 10), mark(Mark.Kind.ENDED, 10));

    assertThat(full.includes(poorer)).isTrue();
  }

  @Test
  void a_history_that_was_poorer_before_the_upgrade_replaces_no_other() {
    NodeHistory fuller = removed(STREAM, 100, mark(Mark.Kind.INHERITED, 100));
    NodeHistory poorer = removed(STREAM, 10, mark(Mark.Kind.INHERITED, 10));
    NodeHistory cleaned =
        removed(STREAM, 10, mark(Mark.Kind.INHERITED, 10), mark(Mark.Kind.DELETED, 10));

    assertFuller(fuller, poorer);
    assertThat(poorer.newlyLackingFrom(fuller)).isEmpty();
    assertThat(fuller.newlyLackingFrom(cleaned)).containsExactly("plant");
    assertThat(cleaned.includes(fuller)).isFalse();
  }

  @Test
  void a_rule_that_came_and_went_may_have_deleted_the_points_of_its_predecessor() {
    var later = new Mark("plant", STREAM + 1, 3, Mark.Kind.EMPTIED, 0);

    assertFuller(removed(0, 0, mark(Mark.Kind.EMPTIED, 100), later), removed(STREAM, 100));
  }

  @Test
  void a_rule_that_differs_from_its_measurement_in_case_still_delivers_its_stream() {
    var progress = Map.of("Plant", new NodeHistory.Progress(STREAM, 90));
    var slower = new NodeHistory("b", progress, removed(STREAM, 90).coverage(), false);

    assertThat(slower.includes(whole("a"))).isTrue();
  }
}
