package io.relais.features.telemetry.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.limit.MessageLimits;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.features.telemetry.lines.SeriesKeyCache;
import io.relais.rules.RuleErrors;
import io.relais.rules.rule.NoLibraries;
import io.relais.rules.rule.Rule;
import io.relais.runtime.ManualClock;
import io.relais.spi.Batch;
import io.relais.spi.Sink;
import io.relais.storage.Command;
import io.relais.storage.Effects;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StoreLimits;
import io.relais.storage.StreamState;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests how a [Follower] delivers messages from an in-memory store to a sink. The test calls
/// `step()` itself instead of starting a thread. The topic of each message is a number.
class FollowerTest {
  private final ManualClock clock = new ManualClock();
  private final Store store =
      Store.ofSingleNode(
          "n",
          new HeapTables(),
          0,
          failure -> {
            throw new IllegalStateException(failure);
          });
  private final Lane lane = store.lane(Runnable::run);
  private final List<Integer> accepted = new ArrayList<>();
  private final List<Duration> expiries = new ArrayList<>();
  private final Follower follower;
  private IntPredicate refuses = n -> n < 0;
  private IntPredicate failsAt = _ -> false;
  private IOException failure = new IOException("down");
  private long offsetOfSink;
  private int writes;
  private int itemsInTime = Integer.MAX_VALUE; // how many a slow line takes in four seconds
  private boolean failsMaintenance;

  private final class Destination implements Sink {
    @Override
    public void write(Batch batch, Rejections rejections) throws IOException {
      writes++;
      int items = batch.entries().size();
      clock.advance(Duration.ofMillis(4_000L * Math.min(items, itemsInTime) / itemsInTime));
      if (items > itemsInTime) {
        throw failure;
      }
      if (batch.entries().stream().mapToInt(Destination::number).anyMatch(failsAt)) {
        throw failure;
      }
      for (Batch.Entry entry : batch.entries()) {
        if (refuses.test(number(entry))) {
          rejections.refuse(entry, "bad");
        } else {
          accepted.add(number(entry));
          Optional.ofNullable(entry.message().expiry()).ifPresent(expiries::add);
        }
      }
    }

    @Override
    public long offset(String measurement, long stream) {
      return offsetOfSink;
    }

    @Override
    public void maintain() throws IOException {
      if (failsMaintenance) {
        throw failure;
      }
    }

    private static int number(Batch.Entry entry) {
      return Integer.parseInt(entry.message().topic());
    }
  }

  FollowerTest() {
    var noEffects =
        (Effects)
            Proxy.newProxyInstance(
                Effects.class.getClassLoader(), new Class<?>[] {Effects.class}, (_, _, _) -> true);
    store.start(StoreLimits.defaults(), noEffects);
    follower =
        new Follower(
            new Follower.Task("s", "s", 100, Duration.ofSeconds(1), () -> true),
            new Destination(),
            store,
            clock);
    follower.setRules(
        List.of(
            new ActiveRule(
                Rule.of("r", "{device}", "s"),
                new RuleErrors(),
                new NoLibraries(),
                new MessageLimits(1_000, MessageLimits.PAYLOAD_SETTING, 200, false),
                List.of(),
                Map.of(),
                new SeriesKeyCache(0))));
    awaitStore();
  }

  @AfterEach
  void close() {
    store.close();
  }

  /// Makes the store record messages for the test's data rule, if it does not yet, and waits until
  /// all earlier commands have been applied.
  private void awaitStore() {
    var outcome = new CompletableFuture<Outcome>();
    lane.submit(
        new Command.WantStreams("", List.of(new Command.WantedStream("r", 1, "+", List.of("s")))),
        outcome::complete);
    lane.flush();
    outcome.join();
  }

  private void publish(int from, int below) {
    publish(from, below, "1");
  }

  private void publish(int from, int below, String payload) {
    for (int n = from; n < below; n++) {
      lane.submit(
          new Command.RecordMessage(
              Message.of("" + n, payload.getBytes(UTF_8), 0, false), clock.millis()),
          _ -> {});
    }
    awaitStore();
  }

  private void runTwoMinutes() throws InterruptedException {
    for (int i = 0; i < 1_200; i++) {
      follower.step();
      clock.advance(Duration.ofMillis(100));
    }
  }

  private void assertStored(long offset, long written, long rejected) {
    awaitStore();
    StreamState.Position position =
        requireNonNull(requireNonNull(store.streams().get("r")).followers().get("s"));
    assertThat(List.of(position.offset(), position.written(), position.rejected()))
        .containsExactly(offset, written, rejected);
  }

  private static List<Integer> numbers(int below) {
    return IntStream.range(0, below).boxed().toList();
  }

  /// Records a message as a QoS 0 publish does, which causes no sync.
  private void record(int number) {
    var outcome = new CompletableFuture<Outcome>();
    lane.submitLater(
        new Command.RecordMessage(
            Message.of("" + number, "1".getBytes(UTF_8), 0, false), clock.millis()),
        outcome::complete);
    lane.flush();
    outcome.join();
  }

  private void batchSyncs() throws InterruptedException {
    store.setSyncInterval(Duration.ofMinutes(10));
    follower.step();
  }

  @Test
  void a_sink_gets_the_expiry_interval_even_if_the_system_clock_differs_from_log_time()
      throws Exception {
    clock.set(Instant.ofEpochMilli(store.logTimeMillis()).plus(Duration.ofDays(30)));
    Message message =
        Message.of("0", "1".getBytes(UTF_8), 0, false)
            .withExpiry(store.logTimeMillis() + Duration.ofHours(1).toMillis());
    lane.submit(new Command.RecordMessage(message, clock.millis()), _ -> {});
    awaitStore();

    runTwoMinutes();

    assertThat(expiries)
        .singleElement()
        .satisfies(
            expiry -> assertThat(expiry).isBetween(Duration.ofMinutes(55), Duration.ofMinutes(65)));
  }

  @Test
  void a_message_waits_for_the_next_sync_and_reading_it_causes_no_extra_sync() throws Exception {
    batchSyncs();
    record(0);
    runTwoMinutes();
    assertThat(accepted).isEmpty();

    awaitStore();
    long syncs = store.syncs().count();
    record(1);
    runTwoMinutes();

    assertThat(accepted).containsExactly(0);
    assertThat(store.syncs().count()).isEqualTo(syncs);
  }

  @Test
  void a_flush_or_a_full_batch_forces_the_sync() throws Exception {
    batchSyncs();
    long syncs = store.syncs().count();
    record(0);
    assertThat(follower.flush(_ -> true, false).getAsBoolean()).as("nothing is synced").isTrue();
    assertThat(follower.flush(_ -> true, true).getAsBoolean()).isFalse();
    follower.step();
    assertThat(accepted).containsExactly(0);
    assertThat(store.syncs().count()).isEqualTo(syncs + 1);

    IntStream.rangeClosed(1, 100).forEach(this::record);
    follower.step();

    assertThat(accepted).isEqualTo(numbers(101));
  }

  @Test
  void synced_messages_wait_for_the_write_interval_unless_they_are_flushed() throws Exception {
    batchSyncs();
    follower.schedule.setWriteInterval(() -> Duration.ofMinutes(3));
    publish(0, 1);
    follower.step();
    publish(1, 2);
    runTwoMinutes();
    assertThat(accepted).containsExactly(0);
    runTwoMinutes();
    assertThat(accepted).containsExactly(0, 1);

    publish(2, 3);
    var _ = follower.flush("r"::equals, false);
    follower.step();

    assertThat(accepted).containsExactly(0, 1, 2);
  }

  @Test
  void a_sink_polls_rarely_between_regular_writes_unless_many_messages_arrive() throws Exception {
    batchSyncs();
    follower.schedule.setWriteInterval(() -> Duration.ofMinutes(3));
    Duration beforeFirstWrite = follower.step();
    publish(0, 1);
    follower.step();
    publish(1, 2);
    assertThat(follower.step())
        .isEqualTo(follower.task.batchTime())
        .isGreaterThan(beforeFirstWrite);

    publish(2, 101);
    follower.step();

    assertThat(accepted).hasSize(101);
    assertThat(follower.step()).isEqualTo(beforeFirstWrite);
  }

  @Test
  void the_retry_waits_for_the_pause_that_the_destination_requests() throws Exception {
    failure = new Sink.TryLater("busy", Duration.ofMinutes(3));
    failsAt = _ -> writes == 1;
    publish(0, 1);

    runTwoMinutes();
    assertThat(writes).isOne();
    runTwoMinutes();

    assertStored(1, 1, 0);
  }

  @Test
  void a_batch_is_sent_when_it_is_full_or_its_delay_has_passed() throws Exception {
    publish(0, 1);
    follower.step();
    publish(1, 100);
    follower.step();
    assertThat(accepted).hasSize(1);
    publish(100, 101);
    follower.step();
    publish(101, 102);
    follower.step();
    assertThat(accepted).hasSize(101);
    clock.advance(Duration.ofSeconds(1));
    follower.step();
    assertStored(102, 102, 0);
  }

  @Test
  void a_backlog_waits_while_everything_is_refused() throws Exception {
    refuses = _ -> true;
    publish(0, 230);
    runTwoMinutes();
    assertThat(follower.problem()).isEqualTo("bad");
    assertStored(0, 0, 0);
    refuses = _ -> false;
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(230));
    assertThat(follower.problem()).isNull();
  }

  @Test
  void the_offset_passes_refused_messages_only_after_a_good_one_and_their_last_try()
      throws Exception {
    publish(-210, 0);
    runTwoMinutes();
    failsAt = _ -> !accepted.isEmpty();
    publish(0, 5);
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(5));
    assertStored(0, 0, 0);
    failsAt = _ -> false;
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(5));
    assertStored(215, 5, 210);
    assertThat(follower.rejection()).isEqualTo("bad");
    clock.advance(Duration.ofMinutes(5));
    assertThat(follower.rejection()).isNull();
  }

  @Test
  void a_good_message_is_found_behind_more_than_a_batch_of_bad_ones() throws Exception {
    publish(-210, 5);
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(5));
    assertStored(215, 5, 210);
  }

  @Test
  void a_message_without_points_does_not_make_a_refusal_final() throws Exception {
    publish(-1, 0);
    runTwoMinutes();
    publish(0, 1, "{}");
    runTwoMinutes();
    assertStored(0, 0, 0);
    assertThat(follower.problem()).isEqualTo("bad");
    publish(1, 2);
    runTwoMinutes();
    assertStored(3, 1, 1);
  }

  @Test
  void a_message_that_fails_its_batch_does_not_hide_good_messages_behind_refused_ones()
      throws Exception {
    failsAt = n -> n == 99;
    publish(-1, 0);
    runTwoMinutes();
    publish(0, 100);
    runTwoMinutes();
    assertStored(2, 1, 1);
  }

  @Test
  void a_skip_sets_aside_the_message_that_fails_the_batch_but_nothing_in_a_later_outage()
      throws Exception {
    failsAt = n -> n < 0;
    publish(0, 2);
    publish(-1, 0);
    publish(2, 3);
    runTwoMinutes();
    assertThat(writes).as("the shortest pauses allow no more").isLessThanOrEqualTo(15);
    assertThat(follower.failures.skip(5)).isTrue();
    runTwoMinutes();
    assertThat(follower.failures.skip(1)).isFalse();
    publish(-2, -1);
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(3));
    assertThat(follower.failures.last())
        .map(last -> last.topic() + " " + last.reason())
        .containsExactly("-1 skipped");
    assertThat(store.setAside().get("sink/s").messages()).isOne();
    assertStored(4, 3, 1);
  }

  @Test
  void messages_that_a_sink_stored_without_confirming_are_not_sent_again() throws Exception {
    failsAt = _ -> true;
    publish(0, 5);
    follower.step();
    failsAt = _ -> false;
    offsetOfSink = 3;
    runTwoMinutes();
    assertThat(accepted).containsExactly(3, 4);
  }

  @Test
  void the_sink_is_queried_for_its_offset_after_its_maintenance_has_failed() throws Exception {
    publish(0, 1);
    runTwoMinutes();
    failsMaintenance = true;
    follower.step();
    failsMaintenance = false;
    offsetOfSink = 3;
    publish(1, 5);
    runTwoMinutes();
    assertThat(accepted).containsExactly(0, 3, 4);
  }

  @Test
  void an_exception_without_a_message_is_reported_by_its_class() throws Exception {
    failure = new IOException();
    failsMaintenance = true;
    publish(0, 1);
    runTwoMinutes();
    assertThat(follower.problem()).isEqualTo("java.io.IOException");
  }

  @Test
  void a_problem_ends_when_its_messages_expire() throws Exception {
    publish(-3, 0);
    runTwoMinutes();
    lane.submit(new Command.TrimStreams(1 << 20, Long.MAX_VALUE), _ -> {});
    awaitStore();
    follower.step();
    assertThat(follower.problem()).isNull();
  }

  @Test
  void a_follower_without_rules_wakes_less_often_but_several_times_a_second()
      throws InterruptedException {
    Duration withRules = follower.step();

    follower.setRules(List.of());

    assertThat(follower.step()).isGreaterThan(withRules).isLessThan(Duration.ofMillis(500));
  }

  @Test
  void a_backlog_drains_although_a_full_batch_exceeds_the_timeout() throws Exception {
    itemsInTime = 40;
    publish(0, 300);

    runTwoMinutes();

    assertThat(accepted).isEqualTo(numbers(300));
  }
}
