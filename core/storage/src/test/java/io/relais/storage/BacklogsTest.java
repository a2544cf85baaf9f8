package io.relais.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.HeapTables;
import io.relais.storage.tools.StoreCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests full and paused backlogs.
class BacklogsTest {
  private static final long NOW = 1_000_000;
  private static final int DISK_BYTES = 2_000_000;

  private final HeapTables tables = new HeapTables();
  private State state = open();

  private State open() {
    return State.open(tables, new RecordedEffects(), _ -> {});
  }

  @AfterEach
  void assertRecordsAreConsistent() {
    assertThat(StoreCheck.check(tables).damages()).isEmpty();
  }

  /// @return the outcome of the last command
  private Outcome batch(Command... commands) {
    Outcome outcome = Outcome.DONE;
    for (Command command : commands) {
      outcome = state.apply(RandomHistory.roundTrip(command), NOW);
    }
    state.commit(NOW);
    return outcome;
  }

  private static Command.WantedStream wanted(String name, String... followers) {
    return new Command.WantedStream(name, name.charAt(0), name + "/#", List.of(followers));
  }

  private static Command want(Command.WantedStream... streams) {
    return new Command.WantStreams("", List.of(streams));
  }

  private static Command publish(String topic, int qos) {
    return new Command.Append(
        Message.of(topic, new byte[10_000], qos, false), null, 0, 0, List.of());
  }

  private StreamState stream(String name) {
    return requireNonNull(state.streams().get(name));
  }

  private Command caughtUp(String name, String follower) {
    return new Command.Followed(stream(name).id(), follower, stream(name).next(), 0, 0, 0);
  }

  private List<Long> storedOffsets(String name) {
    return state.readStream(stream(name).id(), 0, Long.MAX_VALUE).stream()
        .flatMap(block -> block.entries().stream())
        .map(StreamBlock.Entry::offset)
        .toList();
  }

  /// @return how many of 300 messages were accepted
  private long fill(String topic) {
    return Stream.generate(() -> batch(publish(topic, 1)))
        .limit(300)
        .filter(Outcome.Appended.class::isInstance)
        .count();
  }

  @Test
  void a_backlog_is_full_at_four_fifths_of_the_space_and_refuses_only_its_own_topics() {
    batch(new Command.SetDiskCapacity(DISK_BYTES), want(wanted("a", "dead"), wanted("b", "db")));

    long accepted = fill("a/x");
    state = open();

    assertThat(accepted).isBetween(155L, 161L).isEqualTo(stream("a").waiting("dead"));
    assertThat(batch(publish("a/x", 2))).isInstanceOf(Outcome.Refused.class);
    assertThat(batch(new Command.AddToStream('a', Message.of("x", new byte[1], 1, false))))
        .isInstanceOf(Outcome.Refused.class);
    assertThat(batch(publish("b/x", 1))).isInstanceOf(Outcome.Appended.class);
    assertThat(batch(caughtUp("a", "dead"), publish("a/x", 1)))
        .isInstanceOf(Outcome.Appended.class);
  }

  @Test
  void a_backlog_that_has_refused_a_message_refuses_the_rest_of_the_log_entry() {
    batch(new Command.SetDiskCapacity(DISK_BYTES), want(wanted("a", "dead")));
    fill("a/x");

    Outcome outcome =
        batch(
            new Command.BeginBatch("n", 1, 1),
            publish("a/x", 1),
            caughtUp("a", "dead"),
            publish("a/x", 1));

    assertThat(((Outcome.Refused) outcome).cause()).isEqualTo(DropReason.NO_ROOM);
    assertThat(batch(new Command.BeginBatch("n", 1, 2), publish("a/x", 1)))
        .isInstanceOf(Outcome.Appended.class);
  }

  @Test
  void a_disk_that_another_program_fills_deletes_nothing_and_stops_the_recording_of_qos_0() {
    batch(want(wanted("a", "dead")));
    long accepted = fill("a/x");
    List<String> unrecorded = new ArrayList<>();
    state.streams().whenNotRecorded((_, entry) -> unrecorded.add(entry.message().topic()));

    Outcome outcome = batch(new Command.SetDiskCapacity(0), publish("a/qos0", 0));

    assertThat(outcome).isInstanceOf(Outcome.Appended.class);
    assertThat(unrecorded).containsExactly("a/qos0");
    assertThat(storedOffsets("a")).hasSize(300).hasSize((int) accepted);
    assertThat(state.streams().fullBytes(stream("a"))).isLessThan((double) stream("a").bytes());
  }

  @Test
  void a_delayed_message_enters_a_full_backlog() {
    batch(
        new Command.SetDiskCapacity(DISK_BYTES),
        want(wanted("a", "dead")),
        new Command.Delay(Message.of("a/late", new byte[1], 1, false), NOW, null, 0, 0));
    long accepted = fill("a/x");

    batch(new Command.Fire(state.due(NOW, 1).getFirst()));

    assertThat(stream("a").waiting("dead")).isEqualTo(accepted + 1);
  }

  @Test
  void a_removed_follower_keeps_its_messages_and_neither_pins_nor_blocks_the_stream() {
    batch(new Command.SetDiskCapacity(DISK_BYTES), want(wanted("a", "live", "dead")));
    long accepted = fill("a/x");
    batch(caughtUp("a", "live"), want(wanted("a", "live")));

    for (int i = 0; i < 300; i++) {
      assertThat(batch(publish("a/x", 1))).isInstanceOf(Outcome.Appended.class);
      batch(caughtUp("a", "live"));
    }

    assertThat(storedOffsets("a")).hasSize((int) accepted);
    assertThat(batch(new Command.DiscardBacklog('a', "live"))).isEqualTo(new Outcome.Found(false));
    assertThat(batch(new Command.DiscardBacklog('a', "dead")))
        .isEqualTo(new Outcome.Discarded(accepted));
    assertThat(stream("a").bytes()).isZero();
  }

  @Test
  void a_removed_rule_stops_recording_and_each_follower_resumes_where_it_was() {
    batch(want(wanted("a", "live", "dead")), publish("a/x", 1));
    batch(caughtUp("a", "live"));

    batch(want(), publish("a/x", 1), new Command.TrimStreams(Long.MAX_VALUE, 0));
    state = open();
    assertThat(state.durable().hasStream("a/x")).isFalse();
    assertThat(stream("a").paused()).containsExactly("dead");
    batch(want(wanted("a", "live", "dead", "new")), publish("a/x", 1));

    assertThat(Stream.of("dead", "live", "new").map(stream("a")::waiting))
        .containsExactly(2L, 1L, 1L);
  }

  @Test
  void a_new_rule_with_the_name_of_a_removed_one_passes_no_old_message_to_its_sink() {
    batch(want(wanted("a", "acme")), publish("a/x", 1), want());

    batch(want(wanted("a", "globex")));

    assertThat(Stream.of("acme", "globex").map(stream("a")::waiting)).containsExactly(1L, 0L);
  }

  @Test
  void a_sink_that_keeps_up_goes_on_when_another_backlog_has_left_no_room() {
    batch(want(wanted("a", "dead"), wanted("b", "db")));
    fill("a/x");

    batch(new Command.SetDiskCapacity(0), publish("b/x", 1));

    assertThat(batch(publish("b/x", 1))).isInstanceOf(Outcome.Appended.class);
    assertThat(state.streams().fullBytes(stream("b"))).isGreaterThan((double) stream("b").bytes());
  }

  @Test
  void the_streams_of_a_feature_are_independent_of_the_rules_and_their_limits() {
    var hook = new Command.WantedStream("$hook/h", 7, "a/#", List.of("h"));
    batch(new Command.WantFeatureStreams("$hook/", "", List.of(hook)), want(wanted("a", "db")));
    batch(publish("a/x", 1));

    batch(want(), new Command.TrimStreams(1, NOW + 1), publish("a/x", 1));

    assertThat(storedOffsets("$hook/h")).hasSize(2);
  }

  @Test
  void the_stream_of_a_feature_records_each_acknowledged_message_once() {
    var hook = new Command.WantedStream("$hook/h", 7, "a/#\n+/x", List.of("h"));
    batch(new Command.WantFeatureStreams("$hook/", "", List.of(hook)));

    batch(publish("a/x", 0), publish("a/x", 1), publish("b/x", 2));

    assertThat(storedOffsets("$hook/h")).hasSize(2);
    assertThat(state.durable().qosMax("a/x")).isEqualTo(2);
    assertThat(state.durable().hasStream("a/x")).as("QoS 0 needs the store").isFalse();
    batch(new Command.WantFeatureStreams("$hook/", "", List.of()));
    assertThat(state.durable().qosMax("a/x")).isNegative();
  }

  private static Command wantReplay() {
    var stream = new Command.WantedStream("$replay/s", 7, "a/#", List.of(Streams.REPLAY));
    return new Command.WantReplayStreams("", List.of(stream));
  }

  private StreamState replayStream() {
    return requireNonNull(state.replayStreams().get("$replay/s"));
  }

  @Test
  void a_full_replay_stream_deletes_nothing_and_refuses_only_its_own_topics() {
    batch(wantReplay(), want(wanted("b", "db")));
    fill("a/x");
    long bytes = replayStream().bytes();
    assertThat(batch(new Command.SetDiskCapacity(bytes / 4 + 1), publish("a/x", 1)))
        .isInstanceOf(Outcome.Appended.class);

    state = open();

    assertThat(batch(publish("a/x", 1))).isInstanceOf(Outcome.Refused.class);
    assertThat(batch(publish("a/x", 0))).isInstanceOf(Outcome.Appended.class);
    assertThat(batch(publish("b/x", 1))).isInstanceOf(Outcome.Appended.class);
    assertThat(replayStream().waiting(Streams.REPLAY)).isEqualTo(301);
    assertThat(batch(new Command.SetDiskCapacity(bytes), publish("a/x", 1)))
        .isInstanceOf(Outcome.Appended.class);
  }

  @Test
  void a_replay_stream_takes_nothing_from_store_bytes() {
    var limits = new StoreLimits(1, 1, true, 1, 1, 100_000, 1, 1 << 20).withoutQueueLimits();
    batch(new Command.SetLimits(limits), wantReplay());

    assertThat(fill("a/x")).isEqualTo(300);
    assertThat(state.sizes().roomBytes()).isEqualTo(100_000);
  }

  @Test
  void messages_are_not_acknowledged_early_beside_a_replay_stream_that_is_nearly_full() {
    batch(new Command.SetDiskCapacity(24 << 20), wantReplay());
    assertThat(state.sizes().isNearLimit()).isFalse();

    var large = Message.of("a/x", new byte[1 << 20], 0, false);
    IntStream.range(0, 50).forEach(_ -> batch(new Command.RecordMessage(large, 1)));

    assertThat(state.sizes().isNearLimit()).isTrue();
  }

  @Test
  void the_receiving_node_refuses_for_a_full_replay_stream_until_an_upgrade_is_finalized() {
    state.useFormat(ClusterFormats.EIGHTH);
    batch(wantReplay());
    fill("a/x");

    state.admission().begin(1_000);

    assertThat(state.admission().refusal(publish("a/x", 1))).isNotNull();
    var qos0 = new Command.RecordMessage(Message.of("a/x", new byte[1], 0, false), 1);
    assertThat(state.admission().refusal(qos0))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.cause()).isEqualTo(DropReason.NOT_RECORDED));
    assertThat(batch(new Command.SetDiskCapacity(0), publish("a/x", 1)))
        .isInstanceOf(Outcome.Appended.class);
  }

  private static Command wantHook(String filter) {
    var hook = new Command.WantedStream("$hook/h", 7, filter, List.of("h"));
    return new Command.WantFeatureStreams("$hook/", "", List.of(hook));
  }

  @Test
  void the_backlog_of_a_feature_counts_for_its_tenant_until_it_is_discarded() {
    var tenant = new MountUsage();
    state.countFor(Map.of("t/", tenant));
    batch(wantHook("t/#\n$tenant/t/$x"), publish("t/x", 1), publish("t/x", 1));
    assertThat(tenant.bytes()).isPositive().isEqualTo(stream("$hook/h").bytes());
    batch(new Command.Followed(7, "h", 2, 0, 0, 0));
    assertThat(tenant.bytes()).isZero();

    batch(publish("t/x", 1), new Command.WantFeatureStreams("$hook/", "", List.of()));
    state = open();
    var afterRestart = new MountUsage();
    state.countFor(Map.of("t/", afterRestart));
    state.countFor(Map.of("t/", afterRestart, "u/", new MountUsage()));

    assertThat(afterRestart.bytes()).isPositive().isEqualTo(stream("$hook/h").bytes());
    batch(new Command.DiscardBacklog(7, "h"));
    assertThat(afterRestart.bytes()).isZero();
  }

  @Test
  void the_backlog_of_a_feature_is_full_at_the_limit_of_its_tenant_whoever_publishes() {
    var tenant = new MountUsage();
    tenant.limit(15_000, false);
    state.countFor(Map.of("t/", tenant));
    batch(wantHook("t/a/#"), publish("t/a", 1));

    assertThat(state.admission().refusal(publish("t/a", 1))).isNotNull();
    assertThat(state.admission().refusal(publish("t/b", 1))).isNull();
  }

  @Test
  void streams_of_the_operator_do_not_count_for_a_tenant() {
    var tenant = new MountUsage();
    state.countFor(Map.of("a/", tenant));
    batch(wantHook("a/#"), want(wanted("a", "db")), wantReplay(), publish("a/x", 1));

    batch(wantHook("a/#\nb/#"));

    assertThat(tenant.bytes()).isZero();
  }

  @Test
  void a_removed_replay_stream_is_exempt_from_the_size_limit() {
    batch(wantReplay(), publish("a/x", 1));

    batch(
        new Command.WantReplayStreams("", List.of()),
        new Command.TrimReplayStreams(1, List.of()),
        publish("a/x", 1));

    assertThat(batch(new Command.DiscardBacklog(7, Streams.REPLAY)))
        .isEqualTo(new Outcome.Discarded(1));
    assertThat(state.replayStreams().all()).isEmpty();
  }

  @Test
  void a_paused_queue_collects_nothing_until_it_is_opened_again() throws MalformedPacket {
    SubscriptionFilter queue = SubscriptionFilter.parse("$queue/q/a/#");
    batch(new Command.OpenQueue(queue, 1), publish("a/x", 1), new Command.PauseQueue(queue));
    state = open();
    assertRecordsAreConsistent();

    batch(publish("a/x", 1), new Command.OpenQueue(queue, 1), publish("a/x", 1));

    assertThat(open().namedQueues().getFirst().messages()).isEqualTo(2);
  }

  /// The model is the set of offsets that each follower is owed.
  @Test
  void followers_that_come_and_go_get_exactly_the_messages_that_arrived_while_they_were_there() {
    var random = new Random(Long.getLong("relais.seed", 1));
    Map<String, TreeSet<Long>> owed = new TreeMap<>();
    List<String> names = List.of("x", "y", "z");
    names.forEach(name -> owed.put(name, new TreeSet<>()));
    var active = new TreeSet<>(List.of("x"));
    batch(want(wanted("a", "x")));
    for (int round = 0; round < 1_500; round++) {
      String name = names.get(random.nextInt(3));
      TreeSet<Long> offsets = requireNonNull(owed.get(name));
      long next = stream("a").next();
      switch (random.nextInt(8)) {
        case 0 -> {
          if (!active.add(name) && active.size() > 1) {
            active.remove(name);
          }
          batch(want(wanted("a", active.toArray(String[]::new))));
        }
        case 1, 2, 3 -> {
          if (active.contains(name) && !offsets.isEmpty()) {
            long below = offsets.first() + 1 + random.nextInt(12);
            offsets.headSet(Math.min(below, next)).clear();
            var followed = new Command.Followed('a', name, Math.min(below, next), 0, 0, 0);
            batch(followed, followed);
          } else if (!active.contains(name) && random.nextInt(10) == 0) {
            offsets.clear();
            batch(new Command.DiscardBacklog('a', name), new Command.TrimStreams(1L << 40, 0));
          }
        }
        default -> {
          var record = new Command.RecordMessage(Message.of("a", new byte[1], 0, false), 1);
          batch(record, record);
          active.forEach(
              follower -> requireNonNull(owed.get(follower)).addAll(List.of(next, next + 1)));
        }
      }
      state = round % 10 == 0 ? open() : state;

      var needed = new TreeSet<Long>();
      for (String follower : names) {
        TreeSet<Long> expected = requireNonNull(owed.get(follower));
        assertThat(stream("a").waiting(follower)).as("round %d", round).isEqualTo(expected.size());
        expected.forEach(offset -> needed.addAll(List.of(offset & ~1, offset | 1))); // its block
      }
      assertThat(storedOffsets("a")).as("round %d", round).isEqualTo(List.copyOf(needed));
      assertRecordsAreConsistent();
    }
  }
}
