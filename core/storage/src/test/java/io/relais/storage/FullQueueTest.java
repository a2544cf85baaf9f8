package io.relais.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.table.HeapTables;
import io.relais.storage.tools.StoreCheck;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests when a queue is full, and what each way into a queue does then.
class FullQueueTest {
  private static final long NOW = 1_000;
  private static final int SPACE = 1_000_000;
  private static final int WINDOW = 2;
  private static final int COUNT_MAX = 10; // of retained messages, and of delayed messages

  private HeapTables tables = new HeapTables();
  private final RecordedEffects effects = new RecordedEffects();
  private State state = State.open(tables, effects, restored -> {});

  @AfterEach
  void check() {
    assertThat(StoreCheck.check(tables).damages()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"store-bytes", "disk", "heap"})
  void an_abandoned_queue_stops_at_four_fifths_of_the_space_and_others_go_on(String limit) {
    if (limit.equals("heap")) {
      tables = new HeapTables(SPACE);
      state = State.open(tables, effects, restored -> {});
    }
    noQueueLimits(limit.equals("store-bytes") ? SPACE : 1L << 40);
    apply(new Command.SetDiskCapacity(limit.equals("disk") ? SPACE : 1L << 40));
    subscribe("abandoned", "a");
    subscribe("small", "b");

    int accepted = fill("a");

    assertThat(queued("abandoned")).isEqualTo(accepted);
    assertThat(state.sizes().bytes()).isBetween(SPACE * 72L / 100, SPACE * 80L / 100);
    assertThat(append(message("b"))).isInstanceOf(Outcome.Appended.class);
    assertThat(append(Message.of("a", new byte[1], 0, true))).isInstanceOf(Outcome.Appended.class);
    assertThat(effects.dropped).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"$share/g/a", "$queue/q/a"})
  void a_full_shared_queue_refuses_until_there_is_room(String filter) {
    noQueueLimits(SPACE);
    if (filter.startsWith("$queue")) {
      apply(new Command.OpenQueue(Records.filter(filter), 1));
    }
    subscribe("member", filter);
    fill("a");
    assertThat(append(message("a")))
        .isInstanceOfSatisfying(
            Outcome.Refused.class, refused -> assertThat(refused.why()).contains(filter, "room"));

    noQueueLimits(2 * SPACE);

    assertThat(append(message("a"))).isInstanceOf(Outcome.Appended.class);
    assertThat(effects.dropped).isEmpty();
  }

  @Test
  void a_long_queue_without_members_is_dropped_in_parts() {
    noQueueLimits(1L << 40);
    subscribe("member", "$share/g/a");
    for (int i = 0; i < 66; i++) {
      append(Message.of("a", new byte[1 << 20], 1, false));
    }
    apply(new Command.EndSession("member"));
    KeptState.Depth queue = state.depths(1).getFirst();
    var end = new Command.EndShared(queue.filter(), queue.id(), queue.next());

    apply(end);
    assertThat(state.depths(1)).map(KeptState.Depth::messages).containsExactly(2);
    apply(end);
    assertThat(state.depths(1)).isEmpty();
  }

  @Test
  void a_full_store_refuses_only_messages_that_need_room() {
    noQueueLimits(SPACE);
    subscribe("c", "kept");
    append(Message.of("kept", new byte[SPACE - 200], 1, true));

    assertThat(append(message("unqueued"))).isInstanceOf(Outcome.Appended.class);
    assertThat(append(message("kept"))).isInstanceOf(Outcome.Refused.class);
    assertThat(append(Message.of("kept", new byte[0], 1, true)))
        .isInstanceOf(Outcome.Appended.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void accepted_messages_exceed_a_full_queue_and_reach_the_other_queues(boolean hasLimit) {
    if (hasLimit) {
      limit(10, true, SPACE);
    } else {
      noQueueLimits(SPACE);
    }
    subscribe("full", "a");
    apply(new Command.Delay(message("a"), NOW, null, 0, 0));
    loseAfter(() -> {}, "$delayed/0/a");
    int[] accepted = {0};

    loseAfter(
        () -> {
          accepted[0] = fill("a");
          subscribe("other", "a");
        },
        "a");
    state.due(NOW, 10).forEach(due -> apply(new Command.Fire(due)));
    apply(new Command.Append(message("a"), null, 0, 0, List.of(), 0, true));

    assertThat(queued("other")).isEqualTo(4);
    assertThat(queued("full")).isEqualTo(accepted[0] + 4);
    assertThat(effects.dropped).isEmpty();
    assertThat(state.sizes().isNearLimit()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"will", "$delayed/0/will"})
  void an_accepted_will_exceeds_the_limit_on_retained_messages(String topic) {
    noQueueLimits(SPACE);
    var claimed = (Outcome.Claimed) claimWithWill(retained(topic));
    fillRetained();

    lose(claimed);
    state.due(NOW, 10).forEach(due -> apply(new Command.Fire(due)));

    assertThat(state.sizes().retainedMessages()).isEqualTo(COUNT_MAX + 1);
    assertThat(effects.dropped).isEmpty();
  }

  @Test
  void an_accepted_will_exceeds_the_limit_on_delayed_messages() {
    noQueueLimits(SPACE);

    loseAfter(this::fillDelayed, "$delayed/5/will");

    assertThat(state.sizes().delayedMessages()).isEqualTo(COUNT_MAX + 1);
    assertThat(effects.dropped).isEmpty();
  }

  @Test
  void a_client_is_refused_only_if_its_will_would_exceed_a_number_of_messages() {
    noQueueLimits(SPACE);
    fillRetained();
    assertThat(List.of(claimWithWill(retained("new")), claimWithWill(retained("$delayed/5/new"))))
        .allSatisfy(outcome -> assertThat(why(outcome)).contains("limits.retained-messages"));
    assertThat(claimWithWill(retained("$delayed/5/kept/0"))).isInstanceOf(Outcome.Claimed.class);

    fillDelayed();

    assertThat(why(claimWithWill(message("$delayed/5/new")))).contains("limits.delayed-messages");
    assertThat(List.of(claimWithWill(retained("kept/0")), claimWithWill(message("new"))))
        .hasOnlyElementsOfType(Outcome.Claimed.class);
  }

  @Test
  void without_retained_messages_a_will_is_accepted_and_published_but_not_retained() {
    apply(new Command.SetLimits(new StoreLimits(10, SPACE, true, 0, 10, SPACE, 10, 1 << 20)));
    subscribe("c", "will");

    lose((Outcome.Claimed) claimWithWill(retained("will")));

    assertThat(queued("c")).isOne();
    assertThat(state.sizes().retainedMessages()).isZero();
  }

  @Test
  void a_full_queue_refuses_new_delayed_and_direct_messages_and_makes_a_data_rule_wait() {
    noQueueLimits(SPACE);
    var stream = new Command.WantedStream("rule", 7, "in", List.of("republish"));
    apply(new Command.WantStreams("n", List.of(stream)));
    append(message("in"));
    subscribe("full", "a");
    fill("a");
    var republish =
        new Command.Republish(
            0, new Command.Followed(7, "republish", 1, 0, 1, 0), List.of(message("a")));

    assertThat(
            List.of(
                apply(new Command.Delay(message("a"), NOW, null, 0, 0)),
                apply(new Command.QueueFor("full", message("a"))),
                apply(republish)))
        .hasOnlyElementsOfType(Outcome.Refused.class);

    noQueueLimits(2 * SPACE);
    assertThat(apply(republish)).isEqualTo(new Outcome.Found(true));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_subscription_to_a_retained_message_deletes_nothing_from_a_full_store(boolean rejects) {
    limit(100_000, rejects, SPACE);
    append(Message.of("kept", new byte[1_000], 1, true));
    long epoch = subscribe("c", "a");
    for (int i = 0; i < 100; i++) {
      append(message("a"));
    }
    limit(100_000, rejects, state.sizes().bytes());

    apply(new Command.QueueRetained("c", epoch, subscription("kept"), null));

    assertThat(queued("c")).isEqualTo(101);
    assertThat(effects.dropped).isEmpty();
  }

  @Test
  void queues_that_share_messages_lose_only_what_exceeds_the_store() {
    int capacity = 300;
    limit(100_000, false, (long) capacity * message("a").bytes());
    List.of("x", "y", "z").forEach(client -> subscribe(client, "a"));

    for (int i = 0; i < capacity + 50; i++) {
      assertThat(append(message("a"))).isInstanceOf(Outcome.Appended.class);
    }

    assertThat(List.of(queued("x"), queued("y"), queued("z")))
        .allSatisfy(count -> assertThat(count).isBetween(capacity - 1, capacity));
  }

  @Test
  void a_queue_keeps_a_shared_message_while_another_queue_has_older_ones() {
    limit(100_000, false, 300L * message("a/1").bytes() + 100);
    subscribe("early", "a/1");
    subscribe("early", "a/2");
    subscribe("large", "a/2");
    subscribe("large", "a/3");
    for (int i = 0; i < 320; i++) {
      append(message(i < 50 ? "a/1" : i < 100 ? "a/2" : "a/3"));
    }

    assertThat(queued("large")).isEqualTo(270);
    assertThat(queued("early")).isEqualTo(80);
  }

  @Test
  void with_drop_oldest_a_small_queue_takes_its_room_from_the_largest() {
    limit(100_000, false, 100L * message("a").bytes() + 100);
    subscribe("abandoned", "a");
    subscribe("small", "b");

    for (int i = 0; i < 110; i++) {
      append(message(i < 100 ? "a" : "b"));
    }

    assertThat(List.of(queued("abandoned"), queued("small"))).containsExactly(90, 10);
  }

  @Test
  void with_drop_oldest_a_queue_keeps_retained_messages_whose_loss_would_free_nothing() {
    limit(100_000, false, 12L * message("a/0").bytes());
    subscribe("states", "a/#");
    subscribe("events", "b/0");
    for (int i = 0; i < 8; i++) {
      append(Message.of("a/" + i, new byte[1_000], 1, true));
    }

    for (int i = 0; i < 10; i++) {
      assertThat(append(message("b/0"))).isInstanceOf(Outcome.Appended.class);
    }

    assertThat(queued("states")).isEqualTo(8);
    assertThat(queued("events")).isBetween(3, 4);
  }

  @Test
  void with_drop_oldest_a_retained_message_does_not_shield_the_rest_of_its_queue() {
    limit(100_000, false, 12L * message("a/0").bytes());
    subscribe("c", "a/#");

    for (int i = 0; i < 20; i++) {
      assertThat(append(Message.of("a/" + i % 10, new byte[1_000], 1, i == WINDOW)))
          .isInstanceOf(Outcome.Appended.class);
    }
  }

  @Test
  void a_queue_that_has_refused_a_message_refuses_the_rest_of_the_log_entry() {
    limit(1, true, SPACE);
    long epoch = subscribe("c", "a");
    apply(new Command.BeginBatch("n", 1, 1));
    fill("a");
    apply(new Command.Acknowledge("c", epoch, new long[] {0}));

    assertThat(append(message("a"))).isInstanceOf(Outcome.Refused.class);
    apply(new Command.BeginBatch("n", 1, 2));
    assertThat(append(message("a"))).isInstanceOf(Outcome.Appended.class);
  }

  @Test
  void before_the_upgrade_is_finalized_the_receiving_node_refuses_for_a_full_queue() {
    state.useFormat(ClusterFormats.EIGHTH);
    noQueueLimits(1L << 40);
    subscribe("abandoned", "a");
    subscribe("small", "b");
    state.admission().begin(120_000);
    for (int i = 0; i < 100; i++) {
      append(message("a"));
    }

    state.admission().begin(20_000);

    assertThat(refusal("a", null)).isNotNull();
    assertThat(refusal("b", null)).isNull();
  }

  @Test
  void the_queue_of_a_tenant_is_full_at_its_limit_for_publishers_outside_the_tenant() {
    var tenant = new MountUsage();
    tenant.limit(2_500, false);
    state.countFor(Map.of("acme/", tenant));
    subscribe("$tenant/acme/c", "acme/a");
    subscribe("operator", "acme/b");
    append(message("acme/a"));

    assertThat(refusal("acme/a", "outsider")).isNull();
    assertThat(refusal("acme/a", "outsider")).as("behind an admitted message").isNotNull();
    assertThat(refusal("acme/b", "outsider")).as("for a queue outside the tenant").isNull();
    assertThat(tenant.refusedMessages()).isOne();
  }

  private @Nullable Outcome refusal(String topic, @Nullable String publisher) {
    return state
        .admission()
        .refusal(new Command.Append(message(topic), publisher, 0, 0, List.of()));
  }

  /// Connects a client with a will, runs the action, and loses the connection.
  private void loseAfter(Runnable action, String willTopic) {
    var claimed = (Outcome.Claimed) claimWithWill(message(willTopic));
    action.run();
    lose(claimed);
  }

  private Outcome claimWithWill(Message message) {
    var will = new Command.StoredWill(message, 0, -1);
    return apply(new Command.Claim("w", "n", 1, true, false, 0, 1, will));
  }

  private void lose(Outcome.Claimed claimed) {
    apply(new Command.LeaveSession("w", claimed.epoch(), Command.Parting.LOST, -1, 0));
  }

  private void fillRetained() {
    for (int i = 0; i < COUNT_MAX; i++) {
      append(retained("kept/" + i));
    }
  }

  private void fillDelayed() {
    for (int i = 0; i < COUNT_MAX; i++) {
      apply(new Command.Delay(message("later"), 2 * NOW, null, 0, 0));
    }
  }

  private static String why(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Refused.class);
    return ((Outcome.Refused) outcome).why();
  }

  private static Message retained(String topic) {
    return Message.of(topic, new byte[1], 1, true);
  }

  /// @return the number of messages before the first refusal
  private int fill(String topic) {
    int accepted = 0;
    while (accepted < 2_000 && append(message(topic)) instanceof Outcome.Appended) {
      accepted++;
    }
    assertThat(accepted).isLessThan(2_000);
    return accepted;
  }

  private int queued(String clientId) {
    return requireNonNull(state.keptSession(clientId)).queuedMessages();
  }

  private static Message message(String topic) {
    return Message.of(topic, new byte[1_000], 1, false);
  }

  private Outcome append(Message message) {
    return apply(new Command.Append(message, null, 0, 0, List.of()));
  }

  private static StoredSubscription subscription(String filter) {
    return new StoredSubscription(Records.filter(filter), 1, false, false, 2, 0);
  }

  private long subscribe(String clientId, String filter) {
    var claim = new Command.Claim(clientId, "n", 1, false, true, 60, WINDOW, null);
    long epoch = ((Outcome.Claimed) apply(claim)).epoch();
    apply(new Command.Subscribe(clientId, epoch, List.of(subscription(filter))));
    return epoch;
  }

  private static StoreLimits limits(int messages, boolean rejects, long totalBytes) {
    return new StoreLimits(
        messages, 1 << 30, rejects, COUNT_MAX, COUNT_MAX, totalBytes, 10, 1 << 20);
  }

  private void limit(int messages, boolean rejects, long totalBytes) {
    apply(new Command.SetLimits(limits(messages, rejects, totalBytes)));
  }

  private void noQueueLimits(long totalBytes) {
    apply(new Command.SetLimits(limits(1, false, totalBytes).withoutQueueLimits()));
  }

  private Outcome apply(Command command) {
    Outcome outcome = state.apply(command, NOW);
    state.commit(NOW);
    return outcome;
  }
}
