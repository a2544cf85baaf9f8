package io.relais.broker.administration;

import static io.relais.storage.Command.WantedStream.SAME_FILTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.Command;
import io.relais.storage.OffsetRanges;
import io.relais.storage.StreamState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StreamFiltersTest {
  private long nowMillis;
  private boolean isInCharge = true;
  private final StreamFilters filters =
      new StreamFilters("n1", () -> true, nodes -> isInCharge, () -> nowMillis);

  private static StreamState stored(String filter, String... nodes) {
    Map<String, List<String>> wanted = new HashMap<>();
    for (String node : nodes) {
      wanted.put(node, List.of("reader"));
    }
    var followers = Map.of("reader", new StreamState.Position(0, 0, 0, 0, 0, 0));
    return new StreamState(
        1, "log", filter, 0, 0, 0, 0, wanted, followers, Map.of(), OffsetRanges.NONE);
  }

  private String request(String filter, StreamState stream) {
    var request = new Command.WantedStream("log", 1, filter, List.of("reader"));
    return filters.defer(name -> stream, List.of(request)).getFirst().filter();
  }

  private boolean isReplaced(String filter, StreamState stream) {
    return filters.areReplaced(List.of(stream), name -> filter);
  }

  @Test
  void any_node_sets_a_filter_that_it_edits() {
    isInCharge = false;
    request("a", stored("a", "n1", "n2"));

    assertThat(request("b", stored("a", "n1", "n2"))).isEqualTo("b");
  }

  @Test
  void a_node_that_learns_of_an_edit_late_does_not_undo_the_next_one() {
    request("a", stored("a", "n1", "n2"));

    assertThat(request("b", stored("c", "n1", "n2"))).isEqualTo(SAME_FILTER);
  }

  @Test
  void a_node_that_learns_of_a_new_stream_late_does_not_undo_its_first_edit() {
    assertThat(request("a", stored("b", "n2"))).isEqualTo(SAME_FILTER);
  }

  @Test
  void a_filter_that_is_stored_is_not_sent_again_because_an_edit_may_overtake_the_request() {
    request("a", stored("a", "n1", "n2"));

    assertThat(request("b", stored("b", "n1", "n2"))).isEqualTo(SAME_FILTER);
  }

  @Test
  void the_node_in_charge_sets_its_filter_when_it_starts() {
    assertThat(request("b", stored("a", "n1", "n2"))).isEqualTo("b");
  }

  @Test
  void another_node_leaves_the_filter_alone_when_it_starts() {
    isInCharge = false;

    assertThat(request("b", stored("a", "n1", "n2"))).isEqualTo(SAME_FILTER);
  }

  @Test
  void the_only_node_with_a_stream_sets_its_filter() {
    assertThat(request("b", stored("a"))).isEqualTo("b");
  }

  @Test
  void the_node_in_charge_restores_its_filter_two_seconds_after_the_last_edit() {
    request("a", stored("a", "n1", "n2"));
    nowMillis = 10_000;
    assertThat(isReplaced("a", stored("b", "n1", "n2"))).isFalse();
    nowMillis = 12_000;
    assertThat(isReplaced("a", stored("c", "n1", "n2"))).isFalse();
    nowMillis = 14_000;

    assertThat(isReplaced("a", stored("c", "n1", "n2"))).isTrue();
    assertThat(request("a", stored("c", "n1", "n2"))).isEqualTo("a");
  }
}
