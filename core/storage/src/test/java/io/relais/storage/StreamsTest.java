package io.relais.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.table.HeapTables;
import io.relais.storage.tools.StoreCheck;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StreamsTest {
  private final HeapTables tables = new HeapTables();
  private State state = open();
  private long now = 1_000_000;

  private State open() {
    return State.open(tables, new RecordedEffects(), _ -> {});
  }

  @AfterEach
  void assertRecordsAreConsistent() {
    assertThat(StoreCheck.check(tables).damages()).isEmpty();
  }

  private void batch(Command... commands) {
    state.beginBatch(now + 5);
    for (Command command : commands) {
      state.apply(RandomHistory.roundTrip(command), now);
    }
    state.commit(now);
  }

  private static Command.WantedStream wanted(String name, String... followers) {
    return new Command.WantedStream(name, name.hashCode(), name + "/#", List.of(followers));
  }

  private static Command want(String node, Command.WantedStream... streams) {
    return new Command.WantStreams(node, List.of(streams));
  }

  private static Command message(String topic, int bytes) {
    return new Command.RecordMessage(Message.of(topic, new byte[bytes], 0, false), 42);
  }

  private StreamState stream(String name) {
    return requireNonNull(state.streams().get(name));
  }

  private Command followed(String name, String follower, long offset) {
    return new Command.Followed(stream(name).id(), follower, offset, 0, 0, 0);
  }

  private List<String> read(String name) {
    return state.readStream(stream(name).id(), 0, Long.MAX_VALUE).stream()
        .flatMap(block -> block.entries().stream())
        .map(entry -> entry.offset() + " " + entry.message().topic() + " " + entry.arrivalMillis())
        .toList();
  }

  @Test
  void a_new_cluster_delivers_to_each_history_what_the_slowest_history_lacks() {
    batch(want("n1", wanted("a", "db", "history of n1", "history of n3")), message("a/0", 1));
    batch(message("a/1", 1), message("a/2", 1));
    batch(
        followed("a", "db", 2),
        followed("a", "history of n1", 3),
        followed("a", "history of n3", 1));
    long position = State.positionIn(tables);

    State.rewindHistoriesIn(tables);

    state = open();
    assertThat(stream("a").followers().values())
        .extracting(StreamState.Position::offset)
        .containsExactly(2L, 1L, 1L);
    assertThat(read("a")).containsExactly("1 a/1 42", "2 a/2 42");
    assertThat(State.positionIn(tables)).isEqualTo(position);
  }

  @Test
  void matching_messages_of_all_kinds_get_dense_offsets_and_survive_a_restart() {
    batch(
        want("n1", wanted("a", "db")),
        message("a/0", 1),
        message("b", 1),
        new Command.Append(Message.of("a/1", new byte[1], 1, true), null, 0, 0, List.of(), 43),
        new Command.Delay(Message.of("a/late", new byte[1], 1, false), now, null, 0, 0));

    state = open();
    batch(new Command.Fire(state.due(now, 1).getFirst()));

    assertThat(read("a")).containsExactly("0 a/0 42", "1 a/1 43", "2 a/late 1000005");
  }

  @Test
  void a_request_for_the_same_filter_adds_followers_but_creates_no_stream() {
    String same = Command.WantedStream.SAME_FILTER;

    batch(
        want("n1", wanted("a", "db")),
        want(
            "n2",
            new Command.WantedStream("a", 1, same, List.of("web")),
            new Command.WantedStream("b", 2, same, List.of("web"))),
        message("a/0", 1));

    assertThat(stream("a").waiting("web")).isOne();
    assertThat(state.streams().get("b")).isNull();
  }

  @Test
  void a_message_stays_until_all_followers_have_passed_it() {
    batch(want("n1", wanted("a", "fast", "slow")), message("a/0", 1));
    batch(message("a/1", 1));

    batch(followed("a", "fast", 2));
    assertThat(read("a")).hasSize(2);
    batch(followed("a", "slow", 1), followed("a", "slow", 0), followed("a", "slow", 9));

    assertThat(read("a")).containsExactly("1 a/1 42");
  }

  @Test
  void before_the_ninth_format_a_stream_ends_when_no_node_wants_it() {
    state.useFormat(ClusterFormats.EIGHTH);
    batch(want("n1", wanted("a", "db")), want("n2", wanted("a", "db")), message("a/0", 1));

    batch(want("n1"), new Command.TrimStreams(1 << 20, 0));
    assertThat(read("a")).hasSize(1);
    batch(want("n2"), new Command.TrimStreams(1 << 20, 0));

    assertThat(open().streams().all()).isEmpty();
    assertThat(state.durable().hasStream("a/0")).isFalse();
  }

  @Test
  void at_a_limit_only_the_follower_that_is_behind_loses_messages() {
    batch(
        new Command.TrimStreams(105_000, 0),
        want("n1", wanted("a", "live", "dead"), wanted("b", "dead")),
        message("b/0", 1));
    state = open();

    for (int i = 1; i <= 30; i++) {
      now += 1_000;
      batch(message("a/x", 10_000), followed("a", "live", i));
    }
    assertThat(read("a")).hasSize(10);
    assertThat(read("b")).hasSize(1);
    batch(new Command.TrimStreams(105_000, now - 2_000));

    assertThat(read("a")).hasSize(3);
    assertThat(stream("a").followers())
        .containsEntry("dead", new StreamState.Position(0, 27, 27, 0, 0, 0))
        .containsEntry("live", new StreamState.Position(0, 30, 0, 0, 0, 0));
  }

  @Test
  void a_write_in_the_middle_of_a_batch_is_consistent_and_does_not_end_the_block() {
    batch(want("n1", wanted("a", "db")));

    for (int i = 0; i < 20; i++) {
      state.apply(message("a/x", 1), now);
      state.apply(
          new Command.Append(
              Message.of("large/" + i, new byte[1 << 20], 1, true), null, 0, 0, List.of()),
          now);
    }
    assertThat(open().streams().all().getFirst().next()).isBetween(1L, 19L);
    assertRecordsAreConsistent();
    state.commit(now);

    assertThat(state.readStream(stream("a").id(), 0, 1 << 20)).hasSize(1);
    assertThat(read("a")).hasSize(20);
  }

  @Test
  void a_node_that_restarts_has_the_same_streams_as_one_that_does_not() {
    var random = new Random(1);
    State steady = State.open(new HeapTables(), new RecordedEffects(), _ -> {});
    for (int round = 0; round < 2_000; round++) {
      now += random.nextInt(1_000);
      Command[] commands =
          Stream.generate(() -> randomCommand(random))
              .limit(1 + random.nextInt(8))
              .toArray(Command[]::new);
      Arrays.stream(commands).forEach(command -> steady.apply(command, now));
      steady.commit(now);

      batch(commands);
      state = open();

      assertThat(state.streams().all())
          .as("round %d", round)
          .containsExactlyInAnyOrderElementsOf(steady.streams().all());
      assertRecordsAreConsistent();
    }
  }

  private Command randomCommand(Random random) {
    String name = random.nextBoolean() ? "a" : "b";
    String follower = "f" + random.nextInt(2);
    StreamState stream = state.streams().get(name);
    return switch (random.nextInt(12)) {
      case 0 ->
          want(
              "n" + random.nextInt(3),
              new Command.WantedStream(
                  name,
                  random.nextLong(1, Long.MAX_VALUE),
                  random.nextBoolean() ? "#" : name,
                  List.of(follower)));
      case 1 -> new Command.TrimStreams(random.nextInt(300_000), now - random.nextInt(20_000));
      case 2, 3 ->
          stream == null
              ? message(name, 0)
              : followed(name, follower, random.nextLong(stream.first(), stream.next() + 3));
      default -> message(name, random.nextInt(30_000));
    };
  }

  @Test
  void an_added_follower_begins_at_the_end_and_a_renamed_one_keeps_its_backlog() {
    batch(want("n1", wanted("a", "old")), message("a/0", 1));

    batch(want("n1", wanted("a", "old", "added")), want("n1", wanted("a", "renamed", "added")));

    assertThat(stream("a").waiting("added")).isZero();
    assertThat(stream("a").waiting("renamed")).isOne();
    assertThat(stream("a").paused()).containsExactly("old");
  }
}
