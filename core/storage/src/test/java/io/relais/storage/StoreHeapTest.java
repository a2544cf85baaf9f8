package io.relais.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.HeapTables;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the limits on the heap that the state and a store in memory need.
class StoreHeapTest {
  private static final long NOW = 1_000_000;

  private HeapTables tables = new HeapTables();
  private State state = open();

  private State open() {
    return State.open(tables, new RecordedEffects(), _ -> {});
  }

  private Outcome apply(Command command) {
    Outcome outcome = state.apply(command, NOW);
    state.commit(NOW);
    return outcome;
  }

  private long subscribe(String clientId, String filter) throws MalformedPacket {
    var claim = new Command.Claim(clientId, "n1", 1, false, true, 60, 1, null, false);
    long epoch = ((Outcome.Claimed) apply(claim)).epoch();
    apply(new Command.Subscribe(clientId, epoch, List.of(subscription(filter))));
    return epoch;
  }

  private static StoredSubscription subscription(String filter) throws MalformedPacket {
    return new StoredSubscription(SubscriptionFilter.parse(filter), 1, false, false, 0, 0);
  }

  private Outcome publish(String topic, boolean retain) {
    Message message = Message.of(topic, new byte[1], 1, retain);
    return apply(new Command.Append(message, null, 0, 0, List.of(), 0));
  }

  @Test
  void entries_that_share_a_message_fill_a_store_in_memory_which_then_refuses_and_keeps_all()
      throws MalformedPacket {
    tables = new HeapTables(200_000);
    state = open();
    for (int i = 0; i < 20; i++) {
      subscribe("c" + i, "t");
    }

    long accepted =
        IntStream.range(0, 500)
            .filter(_ -> publish("t", false) instanceof Outcome.Appended)
            .count();

    assertThat(accepted).isBetween(50L, 150L);
    assertThat(state.sizes().queuedMessages()).isEqualTo(20 * accepted);
    assertThat(publish("other", true)).isInstanceOf(Outcome.Appended.class);
    long epoch = subscribe("c0", "more");
    apply(new Command.Acknowledge("c0", epoch, LongStream.range(0, accepted).toArray()));
    assertThat(publish("more", false)).isEqualTo(new Outcome.Appended(1, false, List.of()));
  }

  @Test
  void clients_take_from_the_heap_of_a_store_whose_retained_messages_can_still_be_read_and_deleted()
      throws MalformedPacket {
    tables = new HeapTables(200_000);
    state = open();
    state.limitHeap(() -> 50_000, 0);
    long epoch = subscribe("c", "r/0");

    IntStream.range(0, 2_000).forEach(n -> publish("r/" + n, true));

    assertThat(tables.heapBytes()).isBetween(45_000L, 50_000L);
    assertThat(publish("other", true)).isEqualTo(Usage.TABLES_FULL);
    assertThat(publish("other", false)).isInstanceOf(Outcome.Appended.class);
    apply(new Command.QueueRetained("c", epoch, subscription("r/0"), null));
    Message deletion = Message.of("r/0", new byte[0], 1, true);
    apply(new Command.Append(deletion, null, 0, 0, List.of(), 0));
    assertThat(state.sizes().queuedMessages()).isEqualTo(3);
  }

  @Test
  void shared_queues_and_unfinished_deliveries_count_also_after_a_restart_and_until_they_end()
      throws MalformedPacket {
    IntStream.range(0, 100).forEach(n -> publish("r/" + n, true));
    long epoch = subscribe("c", "$share/g/t");
    long before = state.sizes().wholeHeapBytes();

    apply(new Command.QueueRetained("c", epoch, subscription("r/#"), null));

    assertThat(before).isGreaterThan(2_000);
    assertThat(state.sizes().wholeHeapBytes() - before)
        .isEqualTo(99L * StoredSession.MAP_ENTRY_BYTES);
    assertThat(open().sizes().wholeHeapBytes()).isEqualTo(state.sizes().wholeHeapBytes());
    apply(new Command.LeaveSession("c", epoch, Command.Parting.GOODBYE, 0, 0));
    assertThat(state.sizes().wholeHeapBytes()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"8, 99", "9, 25"})
  void from_the_ninth_format_retained_messages_get_origins_only_while_the_heap_has_room(
      int format, int origins) throws MalformedPacket {
    state.useFormat(format);
    long heapBytes = 4 * 25 * StoredSession.MAP_ENTRY_BYTES;
    apply(
        new Command.SetLimits(
            new StoreLimits(1_000, 1 << 20, false, 1_000, 1, 1 << 20, 1, heapBytes)));
    IntStream.range(0, 100).forEach(n -> publish("r/" + n, true));
    long epoch = subscribe("c", "r/#");

    apply(new Command.QueueRetained("c", epoch, subscription("r/#"), null));

    assertThat(requireNonNull(state.session("c")).handedOut()).hasSize(origins);
    assertThat(state.sizes().queuedMessages()).isEqualTo(100);
  }

  @Test
  void queues_share_a_budget_for_their_caches() {
    var caches = new QueueCaches(56 * QueueCaches.SLOT_BYTES);
    Queue first = filled(caches);

    Queue second = filled(caches);
    first.endReading();
    Queue third = filled(caches);

    assertThat(second.nearBytes(7)).isPositive();
    assertThat(second.nearBytes(8)).isZero();
    assertThat(third.nearBytes(63)).isPositive();
  }

  private static Queue filled(QueueCaches caches) {
    var queue = new Queue(1);
    queue.beginReading(caches);
    IntStream.range(0, 64).forEach(_ -> queue.added(200, 0));
    return queue;
  }
}
