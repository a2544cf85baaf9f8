package io.relais.features.telemetry.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.Command;
import io.relais.storage.OffsetRanges;
import io.relais.storage.StreamState;
import io.relais.storage.StreamState.Position;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AbsentHistoriesTest {
  private static final Set<String> MEMBERS = Set.of("n1", "n2", "n3");
  private static final Map<String, Position> FOLLOWERS =
      Map.of(
          "history of n1", at(100), "history of n2", at(90), "history of n3", at(10), "db", at(0));

  private static Position at(long offset) {
    return new Position(0, offset, 0, 0, 0, 0);
  }

  /// A stream with 100 messages of 10 bytes.
  private static StreamState requestedBy(Set<String> nodes) {
    Map<String, List<String>> wanted =
        nodes.stream()
            .collect(Collectors.toMap(node -> node, _ -> List.copyOf(FOLLOWERS.keySet())));
    return new StreamState(
        7, "r", "#", 0, 100, 1_000, 0, wanted, FOLLOWERS, Map.of(), OffsetRanges.NONE);
  }

  @Test
  void an_absent_history_moves_to_the_slowest_present_one_once_its_messages_take_room() {
    List<StreamState> streams = List.of(requestedBy(MEMBERS));

    assertThat(AbsentHistories.passOver(streams, MEMBERS, node -> !node.equals("n3"), 801))
        .isEmpty();
    assertThat(AbsentHistories.passOver(streams, MEMBERS, node -> !node.equals("n3"), 800))
        .containsExactly(new Command.Followed(7, "history of n3", 90, 0, 0, 0));
  }

  @Test
  void nothing_is_passed_over_if_all_nodes_or_none_are_present() {
    List<StreamState> streams = List.of(requestedBy(MEMBERS));

    assertThat(AbsentHistories.passOver(streams, MEMBERS, _ -> true, 0)).isEmpty();
    assertThat(AbsentHistories.passOver(streams, MEMBERS, _ -> false, 0)).isEmpty();
  }

  @Test
  void a_member_without_the_rule_counts_as_absent() {
    List<StreamState> streams = List.of(requestedBy(Set.of("n1", "n2")));

    assertThat(AbsentHistories.passOver(streams, MEMBERS, _ -> true, 0))
        .extracting(Command.Followed::follower)
        .containsExactly("history of n3");
  }

  @Test
  void only_the_history_of_a_former_member_is_replaced_by_the_others() {
    StreamState stream = requestedBy(MEMBERS);

    assertThat(FOLLOWERS.keySet())
        .filteredOn(name -> AbsentHistories.isReplaced(stream, name, Set.of("n1", "n2")))
        .containsExactly("history of n3");
    assertThat(AbsentHistories.isReplaced(stream, "history of n3", Set.of("n4"))).isFalse();
  }

  @Test
  void a_history_frees_only_the_messages_that_no_sink_needs() {
    Map<String, Position> followers =
        Map.of("history of n1", at(20), "history of n2", at(0), "db", at(70));
    var stream =
        new StreamState(
            7,
            "r",
            "#",
            0,
            100,
            1_000,
            0,
            Map.of("n1", List.copyOf(followers.keySet())),
            followers,
            Map.of(),
            OffsetRanges.NONE);

    assertThat(StreamKeeper.bytesOnlyForHistories(stream, "history of n1")).isEqualTo(500);
    assertThat(StreamKeeper.bytesOnlyForHistories(stream, "history of n3")).isZero();
    assertThat(StreamKeeper.bytesOnlyForHistories(requestedBy(MEMBERS), "history of n3")).isZero();
  }
}
