package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.table.HeapTables;
import io.relais.storage.tools.StoreCheck;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that the data of a release that dropped old messages does not stop publishers at once.
class InheritedBytesTest {
  private static final long SPACE = 1_000_000;
  private static final long HUGE = 1L << 40;

  private final HeapTables tables = new HeapTables();
  private State state = open();

  @AfterEach
  void check() {
    assertThat(StoreCheck.check(tables).damages()).isEmpty();
  }

  @Test
  void a_queue_at_the_limit_can_grow_and_is_full_later() {
    inheritQueue();
    upgrade(withoutQueueLimits(SPACE), HUGE);
    state = open();

    assertThat(fill("a")).isBetween(500, 600);
    assertThat(publish("b")).isTrue();
  }

  @Test
  void a_queue_on_a_tight_disk_gets_four_fifths_of_the_room_that_is_left() {
    inheritQueue();
    upgrade(withoutQueueLimits(HUGE), SPACE + SPACE / 5);

    assertThat(fill("a")).isBetween(110, 170);
    assertThat(publish("b")).isTrue();
  }

  @Test
  void a_new_queue_on_a_tight_disk_leaves_room_for_small_queues() {
    inheritQueue();
    upgrade(withoutQueueLimits(HUGE), SPACE + SPACE / 2);
    subscribe("c");
    fill("c");

    assertThat(state.sizes().heldBytes()).isLessThan(SPACE + SPACE / 2);
    assertThat(publish("b")).isTrue();
  }

  @Test
  void a_backlog_far_beyond_the_limit_stops_nobody() {
    state.useFormat(ClusterFormats.EIGHTH);
    apply(new Command.SetLimits(limits(false, SPACE / 10)));
    subscribe("b");
    apply(
        new Command.WantStreams(
            "n1", List.of(new Command.WantedStream("rule", 1, "a", List.of("sink")))));
    for (int i = 0; i < 1_000; i++) {
      publish("a");
    }
    upgrade(withoutQueueLimits(SPACE / 10), HUGE);

    assertThat(List.of(publish("a"), publish("b"), publish("b"))).containsOnly(true);
  }

  @Test
  void the_limit_applies_again_once_the_queue_is_gone() {
    inheritQueue();
    upgrade(withoutQueueLimits(SPACE), HUGE);

    apply(new Command.EndSession("a"));
    while (state.hasGarbage()) {
      apply(new Command.Sweep());
    }
    subscribe("a");
    state = open();
    fill("a");

    assertThat(state.sizes().bytes()).isBetween(SPACE * 72 / 100, SPACE * 80 / 100);
  }

  @Test
  void a_limit_at_which_the_earlier_release_refused_messages_stays() {
    inheritQueue();
    upgrade(limits(true, SPACE), HUGE);

    fill("a");

    assertThat(state.sizes().bytes()).isLessThanOrEqualTo(SPACE);
  }

  @Test
  void a_cluster_that_is_not_finalized_admits_messages_on_a_tight_disk() {
    inheritQueue();
    apply(new Command.SetLimits(withoutQueueLimits(HUGE)));

    state.admission().begin(SPACE / 5);

    assertThat(state.admission().refusal(append("a"))).isNull();
  }

  private void inheritQueue() {
    state.useFormat(ClusterFormats.EIGHTH);
    apply(new Command.SetLimits(limits(false, SPACE)));
    subscribe("a");
    subscribe("b");
    for (int i = 0; i < 1_100; i++) {
      publish("a");
    }
  }

  private void upgrade(StoreLimits limits, long diskBytes) {
    state = open();
    apply(new Command.SetLimits(limits));
    apply(new Command.SetDiskCapacity(diskBytes));
  }

  private static StoreLimits limits(boolean rejects, long totalBytes) {
    return new StoreLimits(100_000, 256 << 20, rejects, 9, 9, totalBytes, 9, 1 << 20);
  }

  private static StoreLimits withoutQueueLimits(long totalBytes) {
    return limits(false, totalBytes).withoutQueueLimits();
  }

  /// @return the number of accepted messages
  private int fill(String topic) {
    int accepted = 0;
    while (publish(topic)) {
      assertThat(++accepted).isLessThan(10_000);
    }
    return accepted;
  }

  private boolean publish(String topic) {
    return apply(append(topic)) instanceof Outcome.Appended;
  }

  private static Command append(String topic) {
    return new Command.Append(Message.of(topic, new byte[1_000], 1, false), null, 0, 0, List.of());
  }

  private void subscribe(String name) {
    var claim = new Command.Claim(name, "n", 1, false, true, 60, 2, null);
    long epoch = ((Outcome.Claimed) apply(claim)).epoch();
    var subscription = new StoredSubscription(Records.filter(name), 1, false, false, 2, 0);
    apply(new Command.Subscribe(name, epoch, List.of(subscription)));
  }

  private State open() {
    return State.open(tables, new RecordedEffects(), restored -> {});
  }

  private Outcome apply(Command command) {
    Outcome outcome = state.apply(command, 1);
    state.commit(1);
    return outcome;
  }
}
