package io.relais.broker.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.broker.count.Counter;
import io.relais.broker.loop.LoopBackpressure;
import io.relais.broker.loop.NodeBudgets;
import io.relais.broker.routing.Subscription;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DispatcherTest {
  private static final String GROUP = "$share/g/t";
  private static final String NAMED = "$queue/q/t";

  private OneLoop node = new OneLoop();
  private final List<QueueEntry> queue = new ArrayList<>();

  @AfterEach
  void close() {
    node.close();
  }

  private void enqueue(int qos, String... payloads) {
    for (String payload : payloads) {
      queue.add(OneLoop.entry(queue.size(), OneLoop.message(payload, qos, 0)));
    }
  }

  private void begin(String filter) throws MalformedPacket {
    node.dispatchers.begin(SubscriptionFilter.parse(filter), 1);
    settle();
  }

  /// Answers the dispatcher's reads of the shared subscription's queue, until no read is pending.
  private void settle() {
    node.runTasks();
    while (node.lane.hasReads()) {
      node.lane.answerRead(queue);
      node.runTasks();
    }
  }

  /// Returns the sequence numbers of the queued messages that the pending `RemoveShared` commands
  /// would remove.
  private List<Long> removing() {
    return node.lane.commands().stream()
        .flatMapToLong(command -> Arrays.stream(((Command.RemoveShared) command).sequences()))
        .boxed()
        .toList();
  }

  @Test
  void members_take_turns() throws MalformedPacket {
    var first = node.connect("one");
    var other = node.connect("other");
    first.subscribe(GROUP, 1);
    other.subscribe(GROUP, 1);
    enqueue(1, "a", "b", "c", "d");

    begin(GROUP);

    assertThat(first.payloads()).containsExactly("a", "c");
    assertThat(other.payloads()).containsExactly("b", "d");
  }

  @ParameterizedTest
  @ValueSource(strings = {GROUP, NAMED})
  void a_member_gets_its_whole_window(String filter) throws MalformedPacket {
    node.close();
    node = new OneLoop(new OneLoop.Options(1_000, false, 1_000, 0));
    var member = node.connect("member");
    member.subscribe(filter, 1);
    IntStream.range(0, 1_020).forEach(_ -> enqueue(1, "a"));

    begin(filter);

    assertThat(member.payloads().size()).isEqualTo(1_000);
  }

  @Test
  void few_entries_wait_for_a_paced_member() throws MalformedPacket {
    node.close();
    node = new OneLoop(new OneLoop.Options(1_000, true, 1_000, 0));
    var member = node.connect("member");
    member.subscribe(GROUP, 1);
    IntStream.range(0, 1_020).forEach(_ -> enqueue(1, "a"));

    begin(GROUP);

    assertThat(member.outbound.waitingMessages()).isEqualTo(256);
  }

  @ParameterizedTest
  @ValueSource(strings = {GROUP, NAMED})
  void entries_evicted_from_memory_return_to_the_queue_and_stay_in_order(String filter)
      throws MalformedPacket {
    node.close();
    node = new OneLoop(null, 4 << 20, new OneLoop.Options(100, true, 100, 0), false);
    var member = node.connect("member");
    member.subscribe(filter, 1);
    List<String> jobs = IntStream.range(0, 30).mapToObj(i -> "job " + i).toList();
    jobs.forEach(job -> enqueue(1, job));
    begin(filter);
    List<String> received = new ArrayList<>(member.payloads());

    node.holdElsewhere(1 << 20);
    settle();
    assertThat(member.outbound.waitingMessages()).isZero();
    for (int packetId = 1; packetId <= jobs.size(); packetId++) {
      member.outbound.acks().onPuback(packetId);
      settle();
      received.addAll(member.payloads());
    }

    assertThat(received).isEqualTo(jobs);
  }

  @ParameterizedTest
  @ValueSource(strings = {GROUP, NAMED})
  void entries_that_cannot_be_cached_are_read_again_only_when_a_member_has_room(String filter)
      throws MalformedPacket {
    var member = node.connect("member", ProtocolVersion.MQTT_5, false, OneLoop.receiveMaximum(1));
    member.outbound.session().loop().budgets().readAhead().charge(1L << 40);
    member.subscribe(filter, 1);
    enqueue(1, "a", "b", "c");
    begin(filter);
    node.advanceTime(1_000);
    node.runTasks();
    assertThat(node.lane.hasReads()).isFalse();

    for (int packetId = 1; packetId <= 2; packetId++) {
      member.outbound.acks().onPuback(packetId);
      node.runTasks();
      assertThat(node.lane.hasReads()).isTrue();
      settle();
    }

    assertThat(member.payloads()).containsExactly("a", "b", "c");
  }

  @Test
  void a_small_entry_does_not_overtake_a_large_one_that_waits_for_memory() throws MalformedPacket {
    node.close();
    node = new OneLoop(null, 4 << 20);
    var member = node.connect("member");
    member.subscribe(GROUP, 1);
    Runnable endDownload = node.sendElsewhere(512 << 10);
    String image = "x".repeat(300_000);
    enqueue(1, image, "later");
    begin(GROUP);
    assertThat(member.payloads()).isEmpty();

    endDownload.run();
    node.advanceTime(1_000);
    node.runTasks();
    settle();

    List<String> received = new ArrayList<>(member.payloads());
    member.outbound.drain();
    received.addAll(member.payloads());
    assertThat(received).containsExactly(image, "later");
  }

  @ParameterizedTest
  @ValueSource(strings = {GROUP, NAMED})
  void a_member_that_stays_behind_gets_entries_in_its_turn_but_a_hung_member_gets_none(
      String filter) throws MalformedPacket {
    node.close();
    node = new OneLoop(new OneLoop.Options(100, true, 1_000, 0));
    var member = node.connect("member", ProtocolVersion.MQTT_5, false, OneLoop.receiveMaximum(1));
    Subscription plain = member.subscribe("t", 1);
    member.subscribe(filter, 1);
    Runnable publish =
        () -> member.outbound.offer(node.deliveryOf(OneLoop.message("plain", 1, 0)), plain);
    IntStream.range(0, 5).forEach(_ -> publish.run());
    enqueue(1, "job 1", "job 2");
    begin(filter);
    node.advanceTime(10_000);
    node.runTasks();
    assertThat(member.outbound.waitingMessages()).isEqualTo(4);

    for (int packetId = 1; packetId < 15; packetId++) {
      publish.run();
      member.outbound.acks().onPuback(packetId);
      settle();
    }

    assertThat(member.payloads()).containsSubsequence("job 1", "job 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {GROUP, NAMED})
  void a_turn_has_no_more_entries_than_the_member_can_have_in_flight(String filter)
      throws MalformedPacket {
    node.close();
    node = new OneLoop(new OneLoop.Options(100, true, 1_000, 0));
    var busy = node.connect("busy", ProtocolVersion.MQTT_5, false, OneLoop.receiveMaximum(2));
    Subscription plain = busy.subscribe("t", 1);
    busy.subscribe(filter, 1);
    for (int i = 0; i < 300; i++) {
      busy.outbound.offer(node.deliveryOf(OneLoop.message("status", 1, 0)), plain);
    }
    enqueue(1, "a", "b", "c", "d", "e");
    begin(filter);
    for (int packetId = 1; packetId < 100; packetId++) {
      busy.outbound.acks().onPuback(packetId);
      settle();
    }

    var idle = node.connect("idle");
    idle.subscribe(filter, 1);
    settle();

    assertThat(idle.payloads()).containsExactly("c", "d", "e");
  }

  @Test
  void nothing_is_distributed_between_the_parts_of_a_put_back() throws MalformedPacket {
    var member = node.connect("member");
    member.subscribe(NAMED, 1);
    begin(NAMED);

    node.dispatchers.putBack(SubscriptionFilter.parse(NAMED), true);
    offer(5, "b");
    node.dispatchers.putBack(SubscriptionFilter.parse(NAMED), false);
    offer(4, "a");

    assertThat(member.payloads()).containsExactly("a", "b");
  }

  @Test
  void entries_wait_for_the_first_member() throws MalformedPacket {
    enqueue(1, "a");
    begin(GROUP);
    var member = node.connect("member");

    member.subscribe(GROUP, 1);
    settle();

    assertThat(member.payloads()).containsExactly("a");
  }

  @Test
  void puback_removes_an_entry_and_makes_room_for_the_next() throws MalformedPacket {
    var member = node.connect("member", ProtocolVersion.MQTT_5, false, OneLoop.receiveMaximum(1));
    member.subscribe(GROUP, 1);
    enqueue(1, "a", "b");
    begin(GROUP);
    assertThat(member.payloads()).containsExactly("a");
    assertThat(removing()).isEmpty();

    member.outbound.acks().onPuback(1);

    assertThat(member.payloads()).containsExactly("b");
    assertThat(removing()).containsExactly(0L);
  }

  @Test
  void a_qos_2_entry_is_removed_before_it_is_sent() throws MalformedPacket {
    var member = node.connect("member");
    member.subscribe(GROUP, 2);
    enqueue(2, "a", "gone");
    begin(GROUP);
    assertThat(member.payloads()).isEmpty();
    assertThat(removing()).containsExactly(0L, 1L);

    node.lane.answer(new Outcome.SharedRemoved(List.of(true, false)));

    assertThat(member.payloads()).containsExactly("a");
  }

  @Test
  void unacknowledged_entries_of_a_leaving_member_go_to_another_member() throws MalformedPacket {
    var leaving = node.connect("leaving");
    Subscription subscription = leaving.subscribe(GROUP, 1);
    enqueue(1, "a", "b");
    begin(GROUP);
    assertThat(leaving.payloads()).containsExactly("a", "b");
    leaving.outbound.acks().onPuback(1);
    var staying = node.connect("staying");
    staying.subscribe(GROUP, 1);

    leaving.leave(subscription);
    settle();

    assertThat(staying.payloads()).containsExactly("b");
  }

  @ParameterizedTest
  @ValueSource(strings = {GROUP, NAMED})
  void entries_return_in_order_if_the_dispatcher_runs_while_their_member_leaves(String filter)
      throws MalformedPacket {
    var leaving = node.connect("leaving");
    Subscription subscription = leaving.subscribe(filter, 1);
    enqueue(1, "a", "b", "c", "d");
    begin(filter);
    var staying = node.connect("staying");
    staying.subscribe(filter, 1);

    leaving.endSession();
    settle();
    leaving.leaveGroup(subscription);
    leaving.release();
    settle();

    assertThat(staying.payloads()).containsExactly("a", "b", "c", "d");
  }

  @Test
  void later_entries_wait_until_the_store_has_returned_those_of_a_persistent_member()
      throws MalformedPacket {
    var leaving = node.connect("leaving", ProtocolVersion.MQTT_5, true, Properties.NONE);
    Subscription subscription = leaving.subscribe(NAMED, 1);
    queue.add(OneLoop.entry(10, OneLoop.message("a", 1, 0)));
    begin(NAMED);
    node.lane.answer(new Outcome.SharedAssigned(List.of(0L)));
    var staying = node.connect("staying");
    staying.subscribe(NAMED, 1);

    leaving.endSession();
    leaving.leaveGroup(subscription);
    offer(11, "b");
    offer(9, "a");
    leaving.release();

    assertThat(staying.payloads()).containsExactly("a", "b");
  }

  @Test
  void later_entries_wait_for_an_assignment_that_reaches_the_store_after_its_member_has_left()
      throws MalformedPacket {
    var leaving = node.connect("leaving", ProtocolVersion.MQTT_5, true, Properties.NONE);
    Subscription subscription = leaving.subscribe(NAMED, 1);
    enqueue(1, "a");
    begin(NAMED);
    var staying = node.connect("staying");
    staying.subscribe(NAMED, 1);

    leaving.leave(subscription);
    offer(1, "b");
    node.lane.answer(new Outcome.SharedAssigned(List.of(Outcome.NO_MEMBER)));

    assertThat(staying.payloads()).containsExactly("a", "b");
  }

  @Test
  void the_wait_for_a_member_that_leaves_is_limited() throws MalformedPacket {
    var leaving = node.connect("leaving");
    Subscription subscription = leaving.subscribe(NAMED, 1);
    enqueue(1, "a");
    begin(NAMED);
    var staying = node.connect("staying");
    staying.subscribe(NAMED, 1);
    leaving.endSession();
    leaving.leaveGroup(subscription);
    settle();
    assertThat(staying.payloads()).isEmpty();

    node.advanceTime(3_000);
    node.runTasks();
    settle();

    assertThat(staying.payloads()).containsExactly("a");
  }

  @Test
  void a_member_that_never_got_an_entry_delays_nothing_by_leaving() throws MalformedPacket {
    var leaving = node.connect("leaving");
    leaving.subscribe(NAMED, 1);
    var staying = node.connect("staying");
    staying.subscribe(NAMED, 1);
    begin(NAMED);

    leaving.endSession();
    offer(0, "a");

    assertThat(staying.payloads()).containsExactly("a");
  }

  @Test
  void removed_entries_that_arrive_after_their_member_has_left_are_put_back_in_order()
      throws MalformedPacket {
    node.storeQueue(NAMED);
    var leaving = node.connect("leaving");
    Subscription subscription = leaving.subscribe(NAMED, 2);
    leaving.leave(subscription);

    leaving.outbound.groupMember().offerRemoved(OneLoop.message("a", 2, 0), subscription);
    leaving.outbound.groupMember().offerRemoved(OneLoop.message("b", 2, 0), subscription);
    node.runTasks();

    assertThat(putBack()).containsExactly("a", "b");
  }

  @Test
  void moved_entries_that_a_member_cannot_get_are_put_back_in_order() throws MalformedPacket {
    node.close();
    node = OneLoop.withClusteredDispatchers();
    var member = node.connect("member");
    member.subscribe(NAMED, 1);
    queue.add(OneLoop.entry(0, OneLoop.message("a", 1, node.nowMillis + 1)));
    queue.add(OneLoop.entry(1, OneLoop.message("b", 1, node.nowMillis + 1)));
    begin(NAMED);

    // expire both messages, which is handled as if the subscriber had lost its permission to
    // receive them
    node.nowMillis += 10;
    node.lane.answer(new Outcome.SharedAssigned(List.of(0L, 1L)));
    node.runTasks();

    assertThat(putBack()).containsExactly("a", "b");

    node.lane.answer(new Outcome.Refused(ReasonCode.QUOTA_EXCEEDED, DropReason.TOO_LARGE, ""));
    node.runTasks();

    assertThat(node.lane.commands()).as("the originals are not deleted").isEmpty();
  }

  /// Simulates the store adding a message to the queue of the [#NAMED] filter.
  private void offer(long sequence, String payload) throws MalformedPacket {
    node.dispatchers.offered(
        SubscriptionFilter.parse(NAMED), OneLoop.entry(sequence, OneLoop.message(payload, 1, 0)));
    node.dispatchers.flush(new LoopBackpressure(new NodeBudgets(1 << 30, false)));
    node.runTasks();
  }

  /// Returns the payloads that the pending `PutBack` commands would place at the front of the
  /// queue.
  private List<String> putBack() {
    List<String> front = new ArrayList<>();
    for (Command command : node.lane.commands()) {
      if (command instanceof Command.PutBack back) {
        front.addAll(
            0,
            back.messages().stream().map(message -> new String(message.payload(), UTF_8)).toList());
      }
    }
    return front;
  }

  @Test
  void a_member_that_has_left_still_returns_its_unacknowledged_entry() throws MalformedPacket {
    var former = node.connect("former");
    Subscription subscription = former.subscribe(GROUP, 1);
    enqueue(1, "a");
    begin(GROUP);
    var other = node.connect("other");
    other.subscribe(GROUP, 1);

    former.leaveGroup(subscription);
    former.outbound.groupMember().leave(subscription.stored.filter());
    former.outbound.end();
    settle();

    assertThat(former.outbound.groupMember().placeOf(subscription.stored.filter())).isNull();
    assertThat(other.payloads()).containsExactly("a");
  }

  @Test
  void the_store_moves_an_entry_to_a_persistent_member() throws MalformedPacket {
    var member = node.connect("member", ProtocolVersion.MQTT_5, true, Properties.NONE);
    member.subscribe(GROUP, 1);
    enqueue(1, "a");

    begin(GROUP);

    assertThat(node.lane.commands())
        .containsExactly(
            new Command.AssignShared(
                SubscriptionFilter.parse(GROUP),
                1,
                List.of(new Command.Assignment(0, "member", 0))));
    assertThat(member.received()).isEmpty();
  }

  @Test
  void an_expired_entry_is_removed_and_counted() throws MalformedPacket {
    var member = node.connect("member");
    member.subscribe(GROUP, 1);
    queue.add(OneLoop.entry(0, OneLoop.message("old", 1, node.nowMillis - 1)));
    enqueue(1, "a");

    begin(GROUP);

    assertThat(member.payloads()).containsExactly("a");
    assertThat(removing()).containsExactly(0L);
    assertThat(node.count(Counter.DROPPED_EXPIRED)).isEqualTo(1);
  }

  @Test
  void a_named_queue_keeps_an_entry_until_a_member_accepts_it() throws MalformedPacket {
    var small =
        node.connect(
            "small",
            ProtocolVersion.MQTT_5,
            false,
            Properties.builder().add(Property.MAXIMUM_PACKET_SIZE, 20).build());
    small.subscribe(NAMED, 1);
    String large = "x".repeat(20);
    enqueue(1, large, "a");
    begin(NAMED);
    assertThat(small.payloads()).containsExactly("a");
    var other = node.connect("other");

    other.subscribe(NAMED, 1);
    settle();

    assertThat(other.payloads()).containsExactly(large);
  }

  @Test
  void a_group_gives_an_entry_to_a_member_that_accepts_it() throws MalformedPacket {
    var denied = node.connect("denied");
    denied.subscribe(GROUP, 1);
    node.denyMessages(denied);
    var reader = node.connect("reader");
    reader.subscribe(GROUP, 1);
    enqueue(1, "a", "b", "c");

    begin(GROUP);

    assertThat(reader.payloads()).containsExactly("a", "b", "c");
  }

  @Test
  void a_group_drops_an_entry_that_none_of_its_members_may_read() throws MalformedPacket {
    var denied = node.connect("denied");
    denied.subscribe(GROUP, 1);
    node.denyMessages(denied);
    enqueue(1, "a");

    begin(GROUP);

    assertThat(removing()).containsExactly(0L);
    node.lane.answer(new Outcome.SharedRemoved(List.of(true)));
    assertThat(node.count(Counter.DROPPED_NOT_AUTHORIZED)).isOne();
  }

  @Test
  void entries_that_wait_for_a_member_return_when_it_loses_access() throws MalformedPacket {
    var first = node.connect("first");
    first.subscribe(GROUP, 1);
    first.connection.setBlocked(true);
    enqueue(1, "a", "b");
    begin(GROUP);
    var reader = node.connect("reader");
    reader.subscribe(GROUP, 1);

    node.denyMessages(first);
    first.connection.setBlocked(false);
    first.outbound.drain();
    settle();

    assertThat(reader.payloads()).containsExactly("a", "b");
  }

  @Test
  void the_members_of_a_deleted_named_queue_are_disconnected() throws MalformedPacket {
    var member = node.connect("member");
    member.subscribe(NAMED, 1);
    begin(NAMED);

    node.dispatchers.end(SubscriptionFilter.parse(NAMED));
    node.runTasks();

    assertThat(member.connection.endedWith).isEqualTo(ReasonCode.ADMINISTRATIVE_ACTION);
  }
}
