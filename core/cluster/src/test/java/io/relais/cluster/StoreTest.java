package io.relais.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.ordering.Lane;
import io.relais.cluster.ordering.PageReads;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Effects;
import io.relais.storage.KeptSession;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import io.relais.storage.State;
import io.relais.storage.StoreLimits;
import io.relais.storage.StoredSubscription;
import io.relais.storage.table.HeapTables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StoreTest {
  /// A loop whose tasks wait until the test runs them.
  private static final class ManualLoop {
    final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    void runOne() throws InterruptedException {
      Runnable task = tasks.poll(10, TimeUnit.SECONDS);
      if (task == null) {
        throw new AssertionError("no task came within 10 s");
      }
      task.run();
    }
  }

  /// Records the notifications that the store sends while it applies commands. Fails like a broken
  /// disk when a message is published on the topic `fail`.
  private static final class RecordingEffects implements Effects {
    final BlockingQueue<String> notes = new LinkedBlockingQueue<>();

    @Override
    public void queued(String clientId, long epoch, QueueEntry entry) {
      notes.add("queued " + clientId + " " + entry.message().topic());
    }

    @Override
    public void dropped(String clientId, Message message, DropReason reason) {
      notes.add("dropped " + clientId);
    }

    @Override
    public void published(Message message, List<SubscriptionFilter> groups) {
      if (message.topic().equals("fail")) {
        throw new IllegalStateException("as if the disk had failed");
      }
      notes.add("published " + message.topic());
    }

    @Override
    public void offered(SubscriptionFilter filter, QueueEntry entry) {
      notes.add("offered " + filter.text());
    }

    @Override
    public void sharedQueueBegan(SubscriptionFilter filter, long queue) {
      notes.add("queue " + filter.text());
    }

    @Override
    public void sharedQueueOrphaned(SubscriptionFilter filter, long below) {
      notes.add("orphaned " + filter.text());
    }

    @Override
    public void sharedQueueEnded(SubscriptionFilter filter) {
      notes.add("no queue " + filter.text());
    }

    @Override
    public void taken(String clientId, long epoch) {
      notes.add("taken " + clientId);
    }

    @Override
    public void ended(String clientId) {
      notes.add("ended " + clientId);
    }

    @Override
    public void userChanged(String username) {}

    @Override
    public void documentChanged(String collection) {}

    @Override
    public void flush() {
      notes.add("flush");
    }
  }

  private final RecordingEffects effects = new RecordingEffects();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final CountDownLatch failed = new CountDownLatch(1);
  private final Store store =
      Store.ofSingleNode(
          "n1",
          new HeapTables(),
          0,
          error -> {
            failure.set(error);
            failed.countDown();
          });
  private final ManualLoop loop = new ManualLoop();
  private final Lane lane = store.lane(loop.tasks::add);

  @BeforeEach
  void start() {
    store.start(StoreLimits.defaults(), effects);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void reads_wait_until_the_loops_have_handled_earlier_pages_but_commands_do_not()
      throws Exception {
    Message large = Message.of("large", new byte[(int) PageReads.BYTES_MAX], 0, true);
    lane.submit(new Command.Append(large, "", 0, 0, List.of(), 0), _ -> {});
    lane.flush();
    loop.runOne();
    var busyLoop = new ManualLoop();
    Lane busy = store.lane(busyLoop.tasks::add);
    busy.readRetained("large", null, 1, _ -> {});
    busy.flush();
    List<String> answers = new ArrayList<>();

    lane.readRetained("large", null, 1, page -> answers.add(page.messages().getFirst().topic()));
    lane.submit(
        new Command.Append(Message.of("small", new byte[1], 1, true), "", 0, 0, List.of(), 0),
        _ -> answers.add("stored"));
    lane.flush();
    loop.runOne();
    assertThat(answers).containsExactly("stored");

    busyLoop.runOne();
    loop.runOne();
    assertThat(answers).containsExactly("stored", "large");
  }

  @Test
  void nothing_is_sent_before_the_flush_and_outcomes_arrive_in_order_as_one_task()
      throws Exception {
    List<String> order = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      int n = i;
      lane.submit(retain("t/" + i), outcome -> order.add("outcome " + n));
    }
    assertThat(loop.tasks).isEmpty();

    lane.flush();
    loop.runOne();

    assertThat(order).hasSize(100).startsWith("outcome 0", "outcome 1").endsWith("outcome 99");
    assertThat(store.sizes().retainedMessages()).isEqualTo(100);
  }

  @Test
  void qos_0_waits_for_the_sync_interval_but_qos_1_is_synced_before_its_outcome() throws Exception {
    store.setSyncInterval(Duration.ofMinutes(10));
    List<Long> syncsAtOutcome = new ArrayList<>();
    for (int qos : List.of(1, 0, 0, 1)) {
      lane.submit(
          new Command.Append(Message.of("t", new byte[1], qos, true), null, 0, 0, List.of(), 0),
          _ -> syncsAtOutcome.add(store.syncs().count()));
      lane.flush();
      loop.runOne();
    }

    assertThat(syncsAtOutcome).containsExactly(1L, 1L, 1L, 2L);
  }

  @Test
  void a_callback_that_throws_does_not_block_the_next_outcome() throws Exception {
    List<Outcome> answers = new ArrayList<>();
    lane.submit(
        retain("t/1"),
        outcome -> {
          throw new IllegalStateException("as if this had a bug");
        });
    lane.submit(retain("t/2"), answers::add);

    lane.flush();
    loop.runOne();

    assertThat(answers).hasSize(1);
  }

  @Test
  void large_messages_that_are_due_at_once_go_out_a_few_at_a_time() throws Exception {
    for (int i = 0; i < 12; i++) {
      lane.submit(
          new Command.Delay(Message.of("d" + i, new byte[1 << 20], 1, false), 0, null, 0, 0),
          outcome -> {});
    }
    lane.flush();

    int published = 0;
    int inBatch = 0;
    while (published < 12) {
      String note = effects.notes.poll(10, TimeUnit.SECONDS);
      assertThat(note).as("after %d messages", published).isNotNull();
      boolean isPublished = note.startsWith("published d");
      published += isPublished ? 1 : 0;
      inBatch = isPublished ? inBatch + 1 : 0;
      assertThat(inBatch).isLessThanOrEqualTo(4);
    }
  }

  @Test
  void a_read_sees_what_was_submitted_before_it() throws Exception {
    List<String> topics = new ArrayList<>();

    lane.submit(retain("a/1"), outcome -> {});
    lane.submit(retain("a/2"), outcome -> {});
    lane.readRetained("a/+", null, 10, page -> page.messages().forEach(m -> topics.add(m.topic())));
    lane.flush();
    loop.runOne();

    assertThat(topics).containsExactly("a/1", "a/2");
  }

  @Test
  void a_session_is_woken_before_the_outcomes_of_the_batch_are_delivered() throws Exception {
    List<String> outcomes = new ArrayList<>();
    lane.submit(
        new Command.Claim("c", "n1", 1, false, true, 60, 10, null),
        outcome -> outcomes.add(outcome.getClass().getSimpleName()));
    lane.flush();
    loop.runOne();
    // A connection's epoch is the number of the `Claim` command that gave it the session. That is
    // the fourth command, after the three that the store applies at startup.
    long epoch = 4;
    var queue = new StoredSubscription(SubscriptionFilter.parse("q"), 1, false, false, 0, 0);
    effects.notes.clear();

    lane.submit(
        new Command.Subscribe("c", epoch, List.of(queue)),
        outcome -> outcomes.add(outcome.getClass().getSimpleName()));
    lane.submit(
        new Command.Append(Message.of("q", new byte[] {1}, 1, false), null, 0, 0, List.of()),
        outcome -> outcomes.add(outcome.getClass().getSimpleName()));
    lane.flush();
    Runnable answers = loop.tasks.poll(10, TimeUnit.SECONDS);

    assertThat(effects.notes).containsExactly("queued c q", "flush");
    assertThat(answers).isNotNull();
    if (answers != null) {
      answers.run();
    }
    assertThat(outcomes).containsExactly("Claimed", "Subscribed", "Appended");
  }

  @Test
  void a_delayed_message_is_published_when_due_without_further_commands() throws Exception {
    delay("later", 50);

    // the first flush comes from the batch that stores the delayed message
    assertThat(effects.notes.poll(10, TimeUnit.SECONDS)).isEqualTo("flush");
    assertThat(effects.notes.poll(10, TimeUnit.SECONDS)).isEqualTo("published later");
  }

  @Test
  void closing_applies_what_was_flushed() {
    List<Outcome> outcomes = new ArrayList<>();
    lane.submit(retain("x"), outcomes::add);
    lane.flush();

    store.close();

    loop.tasks.forEach(Runnable::run);
    assertThat(outcomes).containsExactly(new Outcome.Appended(0, false, List.of()));
  }

  @Test
  void an_applier_failure_is_reported_and_later_commands_get_no_outcome() throws Exception {
    List<Outcome> outcomes = new ArrayList<>();
    delay("fail", 0);
    assertThat(failed.await(10, TimeUnit.SECONDS)).isTrue();
    loop.tasks.clear();

    lane.submit(retain("x"), outcomes::add);
    lane.flush();
    store.close();

    assertThat(failure.get()).hasMessage("as if the disk had failed");
    assertThat(loop.tasks).isEmpty();
    assertThat(outcomes).isEmpty();
  }

  @Test
  void a_renamed_node_releases_the_sessions_and_exclusive_filters_of_its_old_name()
      throws Exception {
    var tables = new HeapTables();
    State before = State.open(tables, new RecordingEffects(), restored -> {});
    before.apply(new Command.NodeUp("old", 1), 1);
    before.apply(new Command.Claim("c", "old", 1, false, true, 60, 10, null), 1);
    before.apply(new Command.TakeExclusive("transient", "old", 1, "store"), 1);
    before.commit(System.currentTimeMillis());
    List<Object> found = new ArrayList<>();

    try (var renamed = Store.ofSingleNode("new", tables, 0, error -> {})) {
      renamed.start(StoreLimits.defaults(), new RecordingEffects());
      Lane renamedLane = renamed.lane(loop.tasks::add);
      renamedLane.submit(new Command.TakeExclusive("other", "new", 1, "store"), found::add);
      renamedLane.look(
          state -> {
            KeptSession session = state.keptSession("c");
            return session != null && session.owner() == null && session.endsAtMillis() > 0;
          },
          found::add);
      renamedLane.flush();
      loop.runOne();
    }

    assertThat(found).containsExactly(Outcome.DONE, true);
  }

  @Test
  void a_start_after_a_kill_releases_all_sessions_that_were_connected() {
    int clients = 2 * Command.DISOWNED_MAX + 1;
    var tables = new HeapTables();
    State killed = State.open(tables, new RecordingEffects(), restored -> {});
    killed.apply(new Command.NodeUp("n1", 1), 1);
    for (int i = 0; i < clients; i++) {
      killed.apply(new Command.Claim("c" + i, "n1", 1, false, true, 60, 10, null), 1);
    }
    killed.commit(1);

    assertThat(killed.ownedBefore("n1", 2)).hasSize(clients);

    Store.ofSingleNode("n1", tables, 0, error -> {});
    State after = State.open(tables, new RecordingEffects(), restored -> {});
    assertThat(after.ownedBefore("n1", Long.MAX_VALUE)).isEmpty();
    assertThat(after.clientIds()).hasSize(clients);
  }

  private void delay(String topic, long millis) {
    Message message = Message.of(topic, new byte[] {1}, 0, false);
    lane.submit(
        new Command.Delay(message, store.logTimeMillis() + millis, null, 0, 0), outcome -> {});
    lane.flush();
  }

  private static Command retain(String topic) {
    return new Command.Append(Message.of(topic, new byte[] {1}, 0, true), null, 0, 0, List.of());
  }
}
