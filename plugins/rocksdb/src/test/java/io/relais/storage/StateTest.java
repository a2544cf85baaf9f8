package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.plugins.rocksdb.RocksTables;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.HeapTables;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each test runs twice: with the store's data on the heap, and on disk.
@ParameterizedClass
@ValueSource(strings = {"heap", "disk"})
class StateTest {
  private static final String NODE = "n1";

  private final RecordedEffects effects = new RecordedEffects();
  private final State store;

  StateTest(String kind, @TempDir Path folder) {
    store =
        State.open(
            kind.equals("heap") ? new HeapTables() : RocksTables.open(folder, 1 << 20),
            effects,
            restored -> {});
  }

  @AfterEach
  void close() {
    store.close();
  }

  private long now = 1_000_000;

  @Test
  void a_session_resumes_with_its_subscriptions_and_queue() throws Exception {
    long epoch = claim("c", false, 60, null).epoch();
    subscribe("c", epoch, "a/+", 1);
    release("c", epoch, false);
    append("a/b", "1", 1, false);

    Outcome.Claimed again = claim("c", false, 60, null);

    assertThat(again.sessionPresent()).isTrue();
    assertThat(again.subscriptions()).extracting(s -> s.filter().filter()).containsExactly("a/+");
    assertThat(again.nextSequence() - again.headSequence()).isEqualTo(1);
    assertThat(effects.queued).containsExactly("c 0 a/b=1");
  }

  @Test
  void a_user_has_the_last_hash_that_was_put_until_it_is_dropped() {
    assertThat(store.users().isEmpty()).isTrue();

    apply(new Command.PutUser("ann", "first"));
    apply(new Command.PutUser("ann", "second"));

    assertThat(store.users().passwordHash("ann")).isEqualTo("second");
    assertThat(store.users().passwordHash("bob")).isNull();
    assertThat(apply(new Command.DropUser("bob"))).isEqualTo(new Outcome.Found(false));
    assertThat(apply(new Command.DropUser("ann"))).isEqualTo(new Outcome.Found(true));
    assertThat(store.users().isEmpty()).isTrue();
  }

  @Test
  void changing_a_user_keeps_omitted_fields_and_can_require_the_previous_hash() {
    apply(new Command.PutUser("ann", "first", List.of("staff"), true));

    Outcome changed = apply(new Command.ChangeUser("ann", "first", "second", null));
    Outcome late = apply(new Command.ChangeUser("ann", "first", "third", null));
    Outcome moved = apply(new Command.ChangeUser("ann", null, null, List.of("guests", "night")));
    Outcome unknown = apply(new Command.ChangeUser("bob", null, "hash", List.of()));

    assertThat(List.of(changed, late, moved, unknown))
        .containsExactly(
            new Outcome.Found(true),
            new Outcome.Found(false),
            new Outcome.Found(true),
            new Outcome.Found(false));
    assertThat(store.users().passwordHash("ann")).isEqualTo("second");
    assertThat(store.users().groups("ann")).containsExactly("guests", "night");
    assertThat(store.users().groups("bob")).isEmpty();
  }

  @Test
  void a_user_without_groups_is_stored_as_only_the_hash_and_groups_survive_a_round_trip() {
    var old = new ByteWriter(64).sized("hash").copy();
    var plain = new ByteWriter(64);
    var grouped = new ByteWriter(64);
    Users.Kept inGroups = new Users.Kept("hash", List.of("a", "b"));

    Records.user(plain, new Users.Kept("hash", List.of()));
    Records.user(grouped, inGroups);

    assertThat(plain.copy()).isEqualTo(old);
    assertThat(Records.user(new ByteReader(old))).isEqualTo(new Users.Kept("hash", List.of()));
    assertThat(Records.user(new ByteReader(grouped.copy()))).isEqualTo(inGroups);
  }

  @Test
  void user_commands_omit_the_password_hash_from_to_string() {
    assertThat(new Command.ChangeUser("ann", "secret", "secret", null).toString())
        .doesNotContain("secret");
    assertThat(new Command.PutUser("ann", "secret").toString())
        .contains("ann")
        .doesNotContain("secret");
  }

  @Test
  void clean_start_ends_the_stored_session_and_publishes_its_pending_will() throws Exception {
    long epoch = claim("c", false, 60, will("gone", 30)).epoch();
    subscribe("c", epoch, "a", 1);
    release("c", epoch, true);

    Outcome.Claimed fresh = claim("c", true, 60, null);
    append("a", "lost", 1, false);

    assertThat(fresh.sessionPresent()).isFalse();
    assertThat(effects.published).extracting(Message::topic).containsExactly("gone");
    assertThat(effects.queued).isEmpty();
  }

  @Test
  void a_connection_is_notified_when_its_session_is_ended() {
    long epoch = claim("c", false, 60, null).epoch();

    apply(new Command.EndSession("c"));

    assertThat(effects.taken).containsExactly(epoch);
  }

  @Test
  void a_command_of_an_older_epoch_is_refused() throws Exception {
    long older = claim("c", false, 60, null).epoch();
    claim("c", false, 60, null);

    Outcome outcome = apply(new Command.Subscribe("c", older, List.of(subscription("a", 1))));

    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(ReasonCode.SESSION_TAKEN_OVER));
  }

  @Test
  void overlapping_subscriptions_give_one_entry_with_the_highest_qos_and_all_identifiers()
      throws Exception {
    long epoch = claim("c", false, 60, null).epoch();
    apply(
        new Command.Subscribe(
            "c",
            epoch,
            List.of(
                new StoredSubscription(SubscriptionFilter.parse("a/#"), 1, false, false, 0, 7),
                new StoredSubscription(SubscriptionFilter.parse("a/b"), 2, false, false, 0, 9))));

    append("a/b", "x", 2, false);

    List<QueueEntry> page = store.readQueue("c", 0, 10, 1 << 20);
    assertThat(page).hasSize(1);
    assertThat(page.getFirst().qos()).isEqualTo(2);
    assertThat(page.getFirst().subscriptionIds()).containsExactlyInAnyOrder(7, 9);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  void unsent_qos_2_messages_return_to_the_shared_queue_when_the_member_leaves(int sent)
      throws Exception {
    var group = SubscriptionFilter.parse("$share/g/t");
    long epoch = claim("c", false, 60, null).epoch();
    subscribe("c", epoch, group.text(), 2);
    List<Command.Assignment> assignments = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      append("t", "" + i, 2, false);
      assignments.add(new Command.Assignment(SharedQueue.FIRST_SEQUENCE + i, "c", 0));
    }
    apply(new Command.AssignShared(group, queueOf(group), assignments));

    apply(new Command.LeaveSession("c", epoch, Command.Parting.LOST, -1, sent));

    assertThat(payloads(store.readQueue("c", 0, 9, 1 << 20)))
        .isEqualTo(List.of("0", "1", "2").subList(0, sent));
    assertThat(payloads(store.readShared(group, 0, 9, 1 << 20)))
        .isEqualTo(List.of("0", "1", "2").subList(sent, 3));
    assertThat(effects.putBacks)
        .as("other nodes wait until all entries are back")
        .containsExactly("true after 3", "false after " + (6 - sent));
  }

  @Test
  void a_clean_start_does_not_reassign_qos_2_messages_that_may_have_been_sent() throws Exception {
    var group = SubscriptionFilter.parse("$share/g/t");
    subscribe("other", claim("other", false, 60, null).epoch(), group.text(), 2);
    subscribe("c", claim("c", false, 60, null).epoch(), group.text(), 2);
    append("t", "0", 2, false);
    var assignments = List.of(new Command.Assignment(SharedQueue.FIRST_SEQUENCE, "c", 0));
    apply(new Command.AssignShared(group, queueOf(group), assignments));

    claim("c", true, 60, null);

    assertThat(store.readShared(group, 0, 9, 1 << 20)).isEmpty();
  }

  @Test
  void a_subscription_can_be_withdrawn_only_from_an_offline_session() throws Exception {
    long epoch = claim("c", false, 60, null).epoch();
    subscribe("c", epoch, "t", 1);
    subscribe("c", epoch, "u", 1);
    var filters = List.of(SubscriptionFilter.parse("t"), SubscriptionFilter.parse("x"));

    Outcome online = apply(new Command.Withdraw("c", filters));
    release("c", epoch, false);
    Outcome offline = apply(new Command.Withdraw("c", filters));

    assertThat(online).isInstanceOf(Outcome.Refused.class);
    assertThat(offline).isEqualTo(new Outcome.Unsubscribed(List.of(true, false)));
    assertThat(Objects.requireNonNull(store.keptSession("c")).subscriptions()).hasSize(1);
    assertThat(apply(new Command.Withdraw("nobody", filters)))
        .isEqualTo(new Outcome.Unsubscribed(List.of(false, false)));
  }

  @Test
  void ending_a_group_keeps_the_messages_that_arrived_later() throws Exception {
    var group = SubscriptionFilter.parse("$share/g/t");
    long epoch = claim("c", false, 60, null).epoch();
    subscribe("c", epoch, group.text(), 1);
    append("t", "0", 1, false);
    apply(new Command.Unsubscribe("c", epoch, List.of(group)));
    append("t", "1", 1, false);
    long queue = queueOf(group);

    apply(new Command.EndShared(group, queue, SharedQueue.FIRST_SEQUENCE + 1));

    assertThat(payloads(store.readShared(group, 0, 9, 1 << 20))).containsExactly("1");
    assertThat(effects.dropped).containsExactly("$share/g/t t=0 no-member");

    apply(new Command.EndShared(group, queue, SharedQueue.FIRST_SEQUENCE + 2));

    assertThat(effects.dropped)
        .containsExactly("$share/g/t t=0 no-member", "$share/g/t t=1 no-member");
    assertThat(effects.sharedQueues)
        .containsExactly("+$share/g/t", "?$share/g/t", "?$share/g/t", "-$share/g/t");
  }

  @Test
  @Tag("release")
  void ending_a_group_counts_every_message_of_a_large_queue() throws Exception {
    var group = SubscriptionFilter.parse("$share/g/t");
    long epoch = claim("c", false, 60, null).epoch();
    subscribe("c", epoch, group.text(), 1);
    String payload = "x".repeat(1 << 20);
    for (int i = 0; i < 66; i++) {
      append("t", payload, 1, false);
    }
    apply(new Command.Unsubscribe("c", epoch, List.of(group)));

    var end = new Command.EndShared(group, queueOf(group), Long.MAX_VALUE);
    apply(end);
    apply(end); // one command drops at most 64 MiB

    assertThat(effects.dropped.stream().filter(drop -> drop.endsWith("no-member")).count())
        .isEqualTo(66);
  }

  private long queueOf(SubscriptionFilter group) {
    return Objects.requireNonNull(store.durable().queue(group)).queue.id;
  }

  private static List<String> payloads(List<QueueEntry> entries) {
    return entries.stream()
        .map(entry -> new String(entry.message().payload(), StandardCharsets.UTF_8))
        .toList();
  }

  @Test
  void a_qos_0_message_goes_to_connected_sessions_and_is_not_queued() throws Exception {
    long online = claim("here", false, 60, null).epoch();
    subscribe("here", online, "a", 2);
    long offline = claim("away", false, 60, null).epoch();
    subscribe("away", offline, "a", 2);
    release("away", offline, false);

    append("a", "x", 0, false);

    assertThat(effects.queued).containsExactly("here -1 a=x");
    assertThat(store.readQueue("here", 0, 10, 1 << 20)).isEmpty();
    assertThat(store.readQueue("away", 0, 10, 1 << 20)).isEmpty();
  }

  @Test
  void a_received_packet_id_prevents_storing_a_duplicate_until_pubrel() throws Exception {
    long subscriber = claim("s", false, 60, null).epoch();
    subscribe("s", subscriber, "a", 2);
    long epoch = claim("p", false, 60, null).epoch();
    var first = new Command.Append(message("a", "1", 2, false), "p", epoch, 5, List.of());

    Outcome once = apply(first);
    Outcome twice =
        apply(new Command.Append(message("a", "1", 2, false), "p", epoch, 5, List.of()));
    apply(new Command.PubrelReceived("p", epoch, 5));
    Outcome anew = apply(new Command.Append(message("a", "2", 2, false), "p", epoch, 5, List.of()));

    assertThat(once).isEqualTo(new Outcome.Appended(1, false, List.of()));
    assertThat(twice).isEqualTo(new Outcome.Appended(0, true, List.of()));
    assertThat(anew).isEqualTo(new Outcome.Appended(1, false, List.of()));
    assertThat(effects.queued).containsExactly("s 0 a=1", "s 1 a=2");
  }

  @Test
  void a_full_queue_drops_its_oldest_entry_that_is_not_in_flight() throws Exception {
    limit(new StoreLimits(3, 1 << 20, false, 10, 10, 1 << 30, 10, 1 << 20));
    // this helper connects with a limit of 2 messages in flight
    long epoch = claim("c", false, 60, null).epoch();
    subscribe("c", epoch, "a", 1);

    for (int i = 0; i < 5; i++) {
      append("a", "" + i, 1, false);
    }

    assertThat(effects.dropped).containsExactly("c a=2 queue-full", "c a=3 queue-full");
    assertThat(store.readQueue("c", 0, 10, 1 << 20))
        .extracting(QueueEntry::sequence)
        .containsExactly(0L, 1L, 4L);
  }

  @Test
  void sent_messages_are_not_dropped_when_the_client_reconnects_with_a_smaller_window()
      throws Exception {
    limit(new StoreLimits(3, 1 << 20, false, 10, 10, 1 << 30, 10, 1 << 20));
    // this helper connects with a limit of 2 messages in flight
    long epoch = claim("c", false, 60, null).epoch();
    subscribe("c", epoch, "a", 2);
    append("a", "0", 2, false);
    append("a", "1", 2, false);
    apply(new Command.LeaveSession("c", epoch, Command.Parting.LOST, -1, 2));
    apply(new Command.Claim("c", NODE, 1, false, true, 60, 1, null));

    append("a", "2", 2, false);
    append("a", "3", 2, false);

    assertThat(effects.dropped).containsExactly("c a=2 queue-full");
  }

  /// The new message must always be dropped. If a replica kept it depending on whether the replica
  /// had restarted, the states of the replicas would differ.
  @Test
  void a_queue_that_is_full_of_sent_messages_drops_every_new_one() throws Exception {
    limit(new StoreLimits(2, 1 << 20, false, 10, 10, 1 << 30, 10, 1 << 20));
    // this helper connects with a limit of 2 messages in flight
    long epoch = claim("c", false, 60, null).epoch();
    subscribe("c", epoch, "a", 2);
    append("a", "0", 2, false);
    append("a", "1", 2, false);
    apply(new Command.LeaveSession("c", epoch, Command.Parting.LOST, -1, 2));
    apply(new Command.Claim("c", NODE, 1, false, true, 60, 1, null));

    append("a", "2", 2, false);
    append("a", "3", 2, false);

    assertThat(effects.dropped).containsExactly("c a=2 queue-full", "c a=3 queue-full");
  }

  @Test
  void with_reject_a_full_queue_refuses_the_message_for_all() throws Exception {
    limit(new StoreLimits(1, 1 << 20, true, 10, 10, 1 << 30, 10, 1 << 20));
    subscribe("c", claim("c", false, 60, null).epoch(), "a", 1);
    append("a", "0", 1, false);
    subscribe("d", claim("d", false, 60, null).epoch(), "a", 1);

    Outcome outcome = append("a", "1", 1, false);

    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED));
    assertThat(effects.queued).containsExactly("c 0 a=0");
  }

  @Test
  void the_total_byte_limit_applies_and_an_acknowledgement_frees_space() throws Exception {
    int messageBytes = message("a", "x".repeat(100), 1, false).bytes();
    limit(new StoreLimits(100, 1 << 20, true, 10, 10, 2L * messageBytes, 10, 1 << 20));
    long epoch = claim("c", false, 60, null).epoch();
    subscribe("c", epoch, "a", 1);
    append("a", "x".repeat(100), 1, false);
    append("a", "x".repeat(100), 1, false);

    Outcome full = append("a", "x".repeat(100), 1, false);
    apply(new Command.Acknowledge("c", epoch, new long[] {0}));
    Outcome free = append("a", "x".repeat(100), 1, false);

    assertThat(full).isInstanceOf(Outcome.Refused.class);
    assertThat(free).isInstanceOf(Outcome.Appended.class);
  }

  @Test
  void a_will_without_delay_is_published_when_the_connection_ends() {
    long epoch = claim("c", false, 60, will("gone", 0)).epoch();

    release("c", epoch, true);

    assertThat(effects.published).extracting(Message::topic).containsExactly("gone");
  }

  @Test
  void a_will_to_a_delayed_topic_is_published_later_without_the_delay_prefix() {
    long epoch = claim("c", false, 60, will("$delayed/3/gone", 0)).epoch();

    release("c", epoch, true);
    advanceSeconds(2);
    int early = effects.published.size();
    advanceSeconds(2);

    assertThat(early).isZero();
    assertThat(effects.published).extracting(Message::topic).containsExactly("gone");
  }

  @Test
  void a_will_waits_for_its_delay_and_a_reconnect_cancels_it() {
    long epoch = claim("c", false, 60, will("gone", 5)).epoch();
    release("c", epoch, true);
    advanceSeconds(4);
    epoch = claim("c", false, 60, will("gone", 5)).epoch();
    advanceSeconds(10);
    int afterReturn = effects.published.size();

    release("c", epoch, true);
    advanceSeconds(6);

    assertThat(afterReturn).isZero();
    assertThat(effects.published).hasSize(1);
  }

  @Test
  void the_end_of_the_session_brings_a_longer_will_delay_forward() {
    long epoch = claim("c", false, 2, will("gone", 500)).epoch();

    release("c", epoch, true);
    advanceSeconds(3);

    assertThat(effects.published).hasSize(1);
    assertThat(effects.ended).containsExactly("c");
    assertThat(store.hasSession("c")).isFalse();
  }

  @Test
  void a_session_expires_after_its_time_and_not_before() throws Exception {
    long epoch = claim("c", false, 5, null).epoch();
    subscribe("c", epoch, "a", 1);
    release("c", epoch, false);

    advanceSeconds(4);
    boolean before = store.hasSession("c");
    advanceSeconds(2);

    assertThat(before).isTrue();
    assertThat(store.hasSession("c")).isFalse();
    assertThat(append("a", "x", 1, false)).isEqualTo(new Outcome.Appended(0, false, List.of()));
  }

  @Test
  void a_new_incarnation_of_a_node_ends_the_ownership_of_the_older_one() {
    claim("c", false, 60, will("gone", 0));

    apply(new Command.NodeUp(NODE, 2));
    apply(new Command.Disown(NODE, 2, store.ownedBefore(NODE, 2)));
    advanceSeconds(9);
    assertThat(effects.published).as("within the grace").isEmpty();
    advanceSeconds(2);

    assertThat(effects.published).extracting(Message::topic).containsExactly("gone");
    assertThat(store.hasSession("c")).isTrue();
  }

  @Test
  void retained_messages_are_owed_to_a_subscription_until_all_were_queued() throws Exception {
    append("r", "kept", 1, true);
    long epoch = claim("c", false, 60, null).epoch();
    subscribe("c", epoch, "r", 1);

    Outcome.Claimed before = claim("c", false, 60, null);
    apply(new Command.QueueRetained("c", before.epoch(), subscription("r", 1), null));
    Outcome.Claimed after = claim("c", false, 60, null);

    assertThat(before.owed()).containsExactly(Map.entry(SubscriptionFilter.parse("r"), ""));
    assertThat(after.owed()).isEmpty();
  }

  @Test
  void the_last_retained_message_of_a_topic_is_kept_and_an_empty_one_erases_it() {
    append("a/b", "1", 1, true);
    append("a/b", "2", 0, true);
    append("a/c", "3", 1, true);
    append("a/c", "", 1, true);

    List<Message> found = store.readRetained("a/#", null, 10).messages();

    assertThat(found).hasSize(1);
    assertThat(new String(found.getFirst().payload(), StandardCharsets.UTF_8)).isEqualTo("2");
  }

  @Test
  void a_retained_message_is_gone_after_its_expiry() {
    apply(
        new Command.Append(
            message("a", "x", 1, true).withExpiry(now + 1000), null, 0, 0, List.of()));
    int before = store.readRetained("a", null, 10).messages().size();

    advanceSeconds(2);

    assertThat(before).isEqualTo(1);
    assertThat(store.sizes().retainedMessages()).isZero();
    assertThat(store.sizes().bytes()).isZero();
  }

  @Test
  void retained_qos_1_messages_are_queued_and_qos_0_messages_are_returned_directly()
      throws Exception {
    append("a/1", "one", 1, true);
    append("a/0", "zero", 0, true);
    long epoch = claim("c", false, 60, null).epoch();

    Outcome outcome = apply(new Command.QueueRetained("c", epoch, subscription("a/+", 1), null));

    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.RetainedQueued.class,
            queued -> {
              assertThat(queued.direct()).extracting(Message::topic).containsExactly("a/0");
              assertThat(queued.next()).isNull();
              assertThat(queued.firstSequence()).isZero();
              assertThat(queued.endSequence()).isEqualTo(1);
            });
    QueueEntry entry = store.readQueue("c", 0, 10, 1 << 20).getFirst();
    assertThat(entry.retain()).isTrue();
    assertThat(entry.message().topic()).isEqualTo("a/1");
  }

  @Test
  void a_delayed_message_is_published_when_due_and_kept_like_any_other() throws Exception {
    long epoch = claim("c", false, 60, null).epoch();
    subscribe("c", epoch, "a", 1);
    apply(new Command.Delay(message("a", "x", 1, false), now + 3000, "p", 0, 0));

    advanceSeconds(2);
    int early = effects.queued.size();
    advanceSeconds(2);

    assertThat(early).isZero();
    assertThat(effects.queued).containsExactly("c 0 a=x");
    assertThat(effects.published).hasSize(1);
  }

  @Test
  void a_delayed_message_that_is_dropped_is_never_published_and_makes_room() throws Exception {
    apply(new Command.Delay(message("a", "x", 1, false), now + 3000, null, 0, 0));
    apply(new Command.Delay(message("b", "y", 1, false), now + 3000, null, 0, 0));
    advanceSeconds(0);
    List<DelayedMessage> waiting = store.readDelayed(0, 10);
    long id = waiting.getFirst().id();

    Outcome dropped = apply(new Command.DropDelayed(id));
    Outcome again = apply(new Command.DropDelayed(id));
    advanceSeconds(4);

    assertThat(waiting).extracting(delayed -> delayed.message().topic()).containsExactly("a", "b");
    assertThat(store.readDelayed(waiting.getLast().id(), 10)).isEmpty();
    assertThat(dropped).isEqualTo(new Outcome.Found(true));
    assertThat(again).isEqualTo(new Outcome.Found(false));
    assertThat(effects.published).hasSize(1);
    assertThat(store.sizes().delayedMessages()).isZero();
    assertThat(store.sizes().bytes()).isZero();
  }

  @Test
  void a_delayed_message_is_published_once_wherever_a_batch_ends() {
    var first = new Command.Fire(new Command.Due.DelayedDue(now, 1));
    var second = new Command.Fire(new Command.Due.DelayedDue(now, 2));

    store.apply(new Command.Delay(message("a", "x", 1, false), now, null, 0, 0), now);
    store.apply(new Command.Delay(message("b", "y", 1, false), now, null, 0, 0), now);
    store.apply(new Command.DropDelayed(2), now);
    List<Outcome> fired =
        List.of(store.apply(first, now), store.apply(first, now), store.apply(second, now));
    store.commit(now);

    assertThat(fired)
        .containsExactly(
            new Outcome.Found(true), new Outcome.Found(false), new Outcome.Found(false));
    assertThat(effects.published).extracting(Message::topic).containsExactly("a");
    assertThat(store.sizes().bytes()).isZero();
  }

  @Test
  void an_exclusive_filter_has_one_holder_until_the_holder_unsubscribes() throws Exception {
    long first = claim("c", false, 60, null).epoch();
    long second = claim("d", false, 60, null).epoch();
    StoredSubscription exclusive = subscription("$exclusive/a", 1);

    Outcome taken = apply(new Command.Subscribe("c", first, List.of(exclusive)));
    Outcome refused = apply(new Command.Subscribe("d", second, List.of(exclusive)));
    apply(new Command.Unsubscribe("c", first, List.of(exclusive.filter())));
    Outcome free = apply(new Command.Subscribe("d", second, List.of(exclusive)));

    assertThat(reasons(taken)).containsExactly(ReasonCode.GRANTED_QOS_1);
    assertThat(reasons(refused)).containsExactly(ReasonCode.QUOTA_EXCEEDED);
    assertThat(reasons(free)).containsExactly(ReasonCode.GRANTED_QOS_1);
  }

  @Test
  void no_local_keeps_a_message_from_its_publisher() throws Exception {
    long epoch = claim("c", false, 60, null).epoch();
    apply(
        new Command.Subscribe(
            "c",
            epoch,
            List.of(new StoredSubscription(SubscriptionFilter.parse("a"), 1, true, false, 0, 0))));

    apply(new Command.Append(from("c", "mine"), "c", epoch, 0, List.of()));
    apply(new Command.Append(from("d", "other"), "d", 0, 0, List.of()));

    assertThat(effects.queued).containsExactly("c 0 a=other");
  }

  private static Message from(String publisher, String payload) {
    return new Message(
        "a",
        new byte[] {'a'},
        payload.getBytes(StandardCharsets.UTF_8),
        new byte[0],
        1,
        false,
        0,
        publisher);
  }

  @Test
  void reading_retained_messages_in_pages_gives_the_same_result_as_a_single_read() {
    for (int i = 0; i < 57; i++) {
      append("r/" + i % 7 + "/" + i, "x", 0, true);
    }
    append("r", "x", 0, true);
    append("$sys/x", "x", 0, true);
    for (String filter : List.of("#", "r/#", "r/+/+", "+/3/#", "r/3/+", "+", "$sys/#")) {
      List<String> whole = topics(store.readRetained(filter, null, 1000));

      List<String> paged = new ArrayList<>();
      String after = null;
      do {
        State.RetainedPage page = store.readRetained(filter, after, 4);
        paged.addAll(topics(page));
        after = page.next();
      } while (after != null);

      assertThat(paged).as(filter).isEqualTo(whole).doesNotHaveDuplicates();
      assertThat(whole)
          .as(filter)
          .allMatch(topic -> io.relais.protocol.Topics.matches(filter, topic));
    }
    assertThat(topics(store.readRetained("#", null, 1000))).hasSize(58);
  }

  @Test
  void a_page_of_large_messages_ends_before_its_limit() {
    for (int i = 0; i < 12; i++) {
      append("large/" + i, "x".repeat(1 << 20), 0, true);
    }

    State.RetainedPage first = store.readRetained("#", null, 1_000);
    State.RetainedPage second = store.readRetained("#", first.next(), 1_000);

    assertThat(first.messages()).hasSize(8);
    assertThat(second.messages()).hasSize(4);
    assertThat(second.next()).isNull();
  }

  private static List<String> topics(State.RetainedPage page) {
    return page.messages().stream().map(Message::topic).toList();
  }

  private static List<ReasonCode> reasons(Outcome outcome) {
    return outcome instanceof Outcome.Subscribed subscribed ? subscribed.reasons() : List.of();
  }

  private Outcome apply(Command command) {
    Outcome outcome = store.apply(command, now);
    store.commit(now);
    return outcome;
  }

  private void limit(StoreLimits limits) {
    apply(new Command.SetLimits(limits));
  }

  private Outcome.Claimed claim(
      String clientId, boolean cleanStart, long expirySeconds, Command.@Nullable StoredWill will) {
    return (Outcome.Claimed)
        apply(new Command.Claim(clientId, NODE, 1, cleanStart, true, expirySeconds, 2, will));
  }

  private void release(String clientId, long epoch, boolean publishWill) {
    apply(
        new Command.LeaveSession(
            clientId, epoch, publishWill ? Command.Parting.LOST : Command.Parting.GOODBYE, -1, 0));
  }

  private static StoredSubscription subscription(String filter, int qos) throws MalformedPacket {
    return new StoredSubscription(SubscriptionFilter.parse(filter), qos, false, false, 0, 0);
  }

  private void subscribe(String clientId, long epoch, String filter, int qos)
      throws MalformedPacket {
    apply(new Command.Subscribe(clientId, epoch, List.of(subscription(filter, qos))));
  }

  private static Message message(String topic, String payload, int qos, boolean retain) {
    return Message.of(topic, payload.getBytes(StandardCharsets.UTF_8), qos, retain);
  }

  private Outcome append(String topic, String payload, int qos, boolean retain) {
    return apply(new Command.Append(message(topic, payload, qos, retain), null, 0, 0, List.of()));
  }

  private static Command.StoredWill will(String topic, long delaySeconds) {
    return new Command.StoredWill(message(topic, "bye", 0, false), delaySeconds, -1);
  }

  /// Advances the time, and applies a `Command.Fire` for each scheduled event that has become due.
  private void advanceSeconds(int seconds) {
    now += seconds * 1000L;
    for (Command.Due due : store.due(now, 100)) {
      apply(new Command.Fire(due));
    }
  }
}
