package io.relais.cluster.ordering;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.state.NodeState;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.runtime.ManualClock;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StoredSubscription;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.Tables;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Counts the wake-ups, writes and syncs that the applier needs for stored messages. The test runs
/// that thread's work step by step, and advances the clock.
class LocalOrderTest {
  private record Cost(int wakeUps, int writes, int syncs) {}

  private final ManualClock clock = new ManualClock();
  private final Requests requests = new Requests();
  private final Lane lane = requests.lane(Runnable::run);
  private final LocalOrder order;
  private long timeoutNanos; // the time at which the applier stops waiting
  private long epoch;
  private long acknowledged;
  private long confirmed;
  private int wakeUps;
  private int writes;
  private int syncs;

  LocalOrderTest() throws MalformedPacket {
    var state = new NodeState(countingTables(), clock);
    state.syncSchedule.setInterval(Duration.ofSeconds(10));
    order = new LocalOrder("n", state, requests, 0);
    lane.submit(
        new Command.Claim("c", "n", order.incarnation(), false, true, 60, 10, null),
        outcome -> epoch = ((Outcome.Claimed) outcome).epoch());
    flush();
    var subscription = new StoredSubscription(SubscriptionFilter.parse("t"), 1, false, false, 0, 0);
    lane.submit(new Command.Subscribe("c", epoch, List.of(subscription)), _ -> {});
    flush();
    takeCost();
  }

  @Test
  void an_acknowledgement_shares_the_write_of_the_next_message() {
    for (int i = 0; i < 100; i++) {
      publish();
      acknowledge();
      advanceTime(1);
    }

    assertThat(takeCost()).isEqualTo(new Cost(100, 100, 100));
    assertThat(confirmed).isEqualTo(99);
  }

  @Test
  void without_another_message_an_acknowledgement_costs_one_write_within_five_milliseconds() {
    publish();
    acknowledge();
    advanceTime(5);

    assertThat(confirmed).isEqualTo(1);
    assertThat(takeCost()).isEqualTo(new Cost(2, 2, 2));
    assertThat(order.pauseNanos()).as("an idle applier").isEqualTo(TimeUnit.SECONDS.toNanos(1));
  }

  @Test
  void a_late_acknowledgement_is_synced_within_five_milliseconds_too() {
    publish();
    advanceTime(20);
    acknowledge();
    assertThat(confirmed).isZero();

    advanceTime(5);

    assertThat(confirmed).isEqualTo(1);
  }

  @Test
  void a_write_without_a_sync_does_not_extend_the_wait_of_an_acknowledgement() {
    publish();
    acknowledge();
    advanceTime(4);
    lane.submitLater(new Command.RecordMessage(message(0), clock.millis()), _ -> {});
    flush();
    advanceTime(1);

    assertThat(confirmed).isEqualTo(1);
  }

  @Test
  void a_subscriber_with_a_window_of_one_gets_its_next_message_at_once() {
    publish();
    publish();
    acknowledge();
    List<Long> page = new ArrayList<>();

    lane.readQueue("c", 0, 1, 1_000, entries -> page.add(entries.getFirst().sequence()));
    flush();

    assertThat(page).containsExactly(1L);
  }

  @Test
  void a_stopping_node_stores_the_waiting_acknowledgements() {
    publish();
    acknowledge();

    order.run(() -> true);

    assertThat(confirmed).isEqualTo(1);
  }

  private void publish() {
    List<Outcome> outcomes = new ArrayList<>();
    lane.submit(new Command.Append(message(1), null, 0, 0, List.of()), outcomes::add);
    flush();
    assertThat(outcomes).as("the outcome, without any delay").hasSize(1);
  }

  private static Message message(int qos) {
    return Message.of("t", new byte[24], qos, false);
  }

  private void acknowledge() {
    lane.submitLater(
        new Command.Acknowledge("c", epoch, new long[] {acknowledged++}), _ -> confirmed++);
    flush();
  }

  private void flush() {
    lane.flush();
    if (requests.isWoken()) {
      requests.await(0);
      runApplier();
    }
  }

  private void runApplier() {
    wakeUps++;
    boolean isBusy = true;
    while (isBusy) {
      isBusy = order.step(false);
    }
    timeoutNanos = clock.nanos() + order.pauseNanos();
  }

  private void advanceTime(int millis) {
    for (int i = 0; i < millis; i++) {
      clock.advance(Duration.ofMillis(1));
      if (clock.nanos() - timeoutNanos >= 0) {
        runApplier();
      }
    }
  }

  private Cost takeCost() {
    var cost = new Cost(wakeUps, writes, syncs);
    wakeUps = 0;
    writes = 0;
    syncs = 0;
    return cost;
  }

  private Tables countingTables() {
    var tables = new HeapTables();
    return (Tables)
        Proxy.newProxyInstance(
            Tables.class.getClassLoader(),
            new Class<?>[] {Tables.class},
            (_, method, arguments) -> {
              if (method.getName().equals("write")) {
                writes++;
                syncs += (boolean) arguments[1] ? 1 : 0;
              }
              return method.invoke(tables, arguments);
            });
  }
}
