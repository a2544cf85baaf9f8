package io.relais.broker.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.peer.Bus;
import io.relais.storage.table.ByteReader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the leases between the `Barrier` instances of two nodes. A lease is a node's short-lived
/// promise to send no SUBACK for a subscription that the other node does not know yet. The test
/// advances the clock and passes the frames between the nodes.
class LeaseTest {
  private final class Node implements Bus, Barrier.Duties {
    final ArrayDeque<byte[]> sent = new ArrayDeque<>();
    final Barrier barrier = new Barrier(this, this, () -> nanos);

    @Override
    public Set<String> nodes() {
      return members;
    }

    @Override
    public void start(Receiver receiver) {}

    @Override
    public boolean send(String node, byte[] frame, boolean mayDrop) {
      return sent.add(frame);
    }

    @Override
    public void close() {}

    @Override
    public void flush(Runnable onDone) {
      onDone.run();
    }

    @Override
    public void release(Takeover takeover, Runnable onDone) {
      onDone.run();
    }

    void deliverTo(Node other) {
      while (!sent.isEmpty()) {
        var frame = new ByteReader(sent.remove());
        other.barrier.received("other", Objects.requireNonNull(Frame.read(frame)), frame);
      }
    }
  }

  private long nanos;
  private Set<String> members = Set.of("other");
  private final Node publisher = new Node();
  private final Node subscriber = new Node();
  private final AtomicBoolean done = new AtomicBoolean();

  LeaseTest() {
    publisher.barrier.opened("other");
    subscriber.barrier.opened("other");
    exchange();
  }

  private void exchange() {
    publisher.deliverTo(subscriber);
    subscriber.deliverTo(publisher);
    publisher.deliverTo(subscriber);
  }

  private void advanceTime(long millis) {
    nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    publisher.barrier.tick();
    subscriber.barrier.tick();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_node_that_receives_no_frames_loses_its_lease_before_the_suback(boolean subscriberNotices) {
    assertThat(publisher.barrier.knowsAllSubscribers()).isTrue();
    if (subscriberNotices) {
      subscriber.barrier.closed("other");
    }

    subscriber.barrier.announce(false, () -> done.set(true));

    for (int millis = 0; millis < 1_100; millis += 10) {
      assertThat(done.get() && publisher.barrier.knowsAllSubscribers())
          .as("after %d ms", millis)
          .isFalse();
      advanceTime(10);
    }
    assertThat(done).isTrue();
  }

  @Test
  void an_idle_node_ticks_less_often_and_keeps_its_lease() {
    int ticks = 0;
    for (; nanos < TimeUnit.SECONDS.toNanos(30); ticks++) {
      Duration pause = publisher.barrier.tick();
      exchange();
      nanos += pause.toNanos();
    }

    assertThat(ticks).isBetween(100, 105);
    assertThat(publisher.barrier.knowsAllSubscribers()).isTrue();
    assertThat(publisher.barrier.tick()).as("after the lease was used").isEqualTo(Barrier.TICK);
  }

  @Test
  void a_node_that_waits_for_a_response_or_has_no_lease_is_not_idle() {
    nanos += TimeUnit.MILLISECONDS.toNanos(300);
    subscriber.barrier.announce(false, () -> done.set(true));
    publisher.barrier.closed("other");

    assertThat(subscriber.barrier.tick()).isEqualTo(Barrier.TICK);
    assertThat(publisher.barrier.tick()).isEqualTo(Barrier.TICK);
  }

  @Test
  void a_late_response_does_not_grant_a_lease() {
    advanceTime(100);
    publisher.deliverTo(subscriber);

    advanceTime(500);
    subscriber.deliverTo(publisher);

    assertThat(publisher.barrier.knowsAllSubscribers()).isFalse();
  }

  @Test
  void a_lease_does_not_count_until_a_durable_subscription_is_applied() {
    subscriber.barrier.onApplied(7);

    subscriber.barrier.announce(true, () -> done.set(true));
    exchange();

    assertThat(done).isTrue();
    assertThat(publisher.barrier.knowsAllSubscribers()).isFalse();
    publisher.barrier.onApplied(7);
    assertThat(publisher.barrier.knowsAllSubscribers()).isTrue();
  }

  @Test
  void a_node_that_lags_gets_no_new_lease() {
    subscriber.barrier.onApplied(7);

    advanceTime(600);
    exchange();

    assertThat(publisher.barrier.knowsAllSubscribers()).isFalse();
  }

  @Test
  void a_new_member_must_give_a_lease_too() {
    members = Set.of("other", "new");

    publisher.barrier.onApplied(1);

    assertThat(publisher.barrier.knowsAllSubscribers()).isFalse();
  }

  @Test
  void catching_up_ends_at_the_position_of_the_other_node() {
    publisher.barrier.onApplied(7);

    subscriber.barrier.catchUp(() -> done.set(true));
    exchange();
    subscriber.barrier.onApplied(6);

    assertThat(done).isFalse();
    subscriber.barrier.onApplied(7);
    assertThat(done).isTrue();
  }

  @Test
  void nobody_waits_for_a_node_that_has_been_silent_for_a_second() {
    advanceTime(1_000);

    subscriber.barrier.announce(false, () -> done.set(true));

    assertThat(done).isTrue();
  }

  @Test
  void the_delays_of_a_node_are_forgotten_when_it_restarts() {
    for (int second = 0; second < 15; second++) {
      subscriber.barrier.catchUp(() -> done.set(true));
      advanceTime(500);
      exchange();
      advanceTime(500);
      exchange();
    }
    assertThat(subscriber.barrier.delayingNodes()).containsExactly("other");

    subscriber.barrier.closed("other");
    subscriber.barrier.opened("other");

    assertThat(subscriber.barrier.delayingNodes()).isEmpty();
  }
}
