package io.relais.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.StreamState.Position;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StreamFollowersTest {
  private final StreamFollowers followers =
      new StreamFollowers(
          new StreamState(
              1, "r", "#", 0, 0, 0, 0, Map.of(), Map.of(), Map.of(), OffsetRanges.NONE));

  StreamFollowersTest() {
    request(0, "live", "dead");
  }

  private void request(long next, String... names) {
    followers.set("n1", List.of(names), next, true);
  }

  private void catchUp(String name, long next) {
    followers.onFollowed(new Command.Followed(1, name, next, 0, 0, 0), next);
  }

  private Position position(String name) {
    return requireNonNull(followers.positions.get(name));
  }

  @Test
  void a_rewound_follower_skips_only_what_all_the_others_skip() {
    request(10, "other");
    request(30, "live", "dead", "other");
    catchUp("live", 40);
    request(40, "live", "other");

    followers.rewindTogether(Set.of("live", "dead"));

    assertThat(position("live").offset()).isZero();
    assertThat(requireNonNull(followers.skipped.get("live")).ranges())
        .containsExactly(new OffsetRanges.Range(10, 30));
  }

  @Test
  void a_paused_follower_needs_only_the_messages_that_were_waiting() {
    request(10, "live");

    catchUp("live", 30);

    assertThat(followers.firstNeeded(0)).isZero();
    assertThat(followers.firstUnneeded(0)).isEqualTo(10);
    assertThat(followers.firstNeeded(10)).isEqualTo(30);
  }

  @Test
  void a_resumed_follower_skips_the_messages_of_its_pause_without_losing_them() {
    request(10, "live");
    request(30, "live", "dead");

    followers.onFollowed(new Command.Followed(1, "dead", 10, 0, 0, 0), 40);

    assertThat(position("dead").offset()).isEqualTo(30);
    assertThat(position("dead").lost()).isZero();
  }

  @Test
  void a_paused_follower_remembers_its_losses_and_pins_nothing() {
    request(10, "live");
    catchUp("live", 20);

    followers.onDeletedBelow(20, 20);
    catchUp("live", 30);

    assertThat(followers.positions).containsKey("dead");
    assertThat(followers.firstNeeded(0)).isEqualTo(30);
    request(40, "live", "dead");
    assertThat(position("dead").offset()).isEqualTo(40);
    assertThat(position("dead").lost()).isEqualTo(10);
  }

  @Test
  void losses_do_not_keep_an_empty_stream_that_no_node_requests() {
    request(10);

    followers.onDeletedBelow(10, 10);

    assertThat(followers.positions).isEmpty();
  }

  @Test
  void a_follower_whose_messages_were_discarded_is_forgotten() {
    request(10, "live");
    followers.onDeletedBelow(5, 10);

    followers.discard("dead", 20);

    assertThat(followers.positions).containsOnlyKeys("live");
  }

  @Test
  void a_replacement_starts_at_the_slowest_follower_and_an_addition_at_the_end() {
    catchUp("live", 10);

    request(10, "live", "renamed");
    request(20, "live", "renamed", "added");

    assertThat(position("renamed").offset()).isZero();
    assertThat(position("added").offset()).isEqualTo(20);
  }

  @Test
  void a_follower_is_not_paused_while_another_node_requests_it() {
    followers.set("n2", List.of("dead"), 0, true);

    request(10, "live");

    assertThat(followers.skipped).isEmpty();
  }
}
