package io.relais.broker.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.relais.broker.count.Drops;
import io.relais.broker.forwarding.RemoteNode;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBackpressure;
import io.relais.broker.loop.NodeBudgets;
import io.relais.broker.settings.SharedPolicy;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.trace.MessageTraces;
import io.relais.broker.trace.Timeline;
import io.relais.cluster.Store;
import io.relais.cluster.peer.Bus;
import io.relais.storage.Message;
import io.relais.storage.table.HeapTables;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that two loops keep running after an internal error. The test runs their tasks.
class LoopTest {
  /// A bus that fails on the first send, and counts the later sends.
  private static final class FailingBus implements Bus {
    boolean hasFailed;
    int sent;

    @Override
    public Set<String> nodes() {
      return Set.of("other");
    }

    @Override
    public void start(Receiver receiver) {}

    @Override
    public boolean send(String node, byte[] frame, boolean mayDrop) {
      if (!hasFailed) {
        hasFailed = true;
        throw new IllegalStateException("as if this had a bug");
      }
      sent++;
      return true;
    }

    @Override
    public void close() {}
  }

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Store store =
      Store.ofSingleNode(
          "loops",
          new HeapTables(),
          0,
          failure -> {
            throw new IllegalStateException(failure);
          });
  private final SubscriptionTree tree = new SubscriptionTree(2, SharedPolicy.ROUND_ROBIN);
  private final Router router = new Router(tree, store.durable(), 2, List.of());
  private final NodeBudgets budgets = new NodeBudgets(16 << 20, false);
  private final Distributor first = distributor(0);
  private final Distributor second = distributor(1);

  private Distributor distributor(int index) {
    Loop loop = loop(index, channel.eventLoop());
    var traces = new MessageTraces(new Timeline(index, 0), 0, 0);
    return new Distributor(loop, router, new PublishTracing(loop, traces, _ -> false));
  }

  private Loop loop(int index, EventLoop thread) {
    return new Loop(
        index,
        store.node(),
        thread,
        store.lane(thread),
        budgets,
        store::logTimeMillis,
        new Drops(),
        tree::meterDrop,
        () -> Tenancy.NONE);
  }

  @BeforeEach
  void start() {
    first.start(List.of(first, second));
    second.start(List.of(first, second));
  }

  private static Message message(int payloadBytes) {
    byte[] topic = "a".getBytes(StandardCharsets.UTF_8);
    return new Message("a", topic, new byte[payloadBytes], new byte[0], 0, false, 0, null);
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  @Test
  void a_loop_keeps_running_after_a_failed_turn() {
    var bus = new FailingBus();
    tree.add("a", new RemoteNode("other", bus, 2));
    first.publish(message(1));
    channel.runPendingTasks();
    assertThat(bus.hasFailed).isTrue();

    first.publish(message(1));
    channel.runPendingTasks();

    assertThat(bus.sent).isEqualTo(1);
  }

  @Test
  void a_subscription_waits_only_for_a_loop_that_is_routing_a_retained_message() {
    List<String> subscribed = new ArrayList<>();
    first.loop().afterRetainedSubmitted(() -> subscribed.add("before"));
    assertThat(channel.hasPendingTasks()).isFalse();

    second.loop().onRetained();
    first.loop().afterRetainedSubmitted(() -> subscribed.add("during"));
    assertThat(subscribed).containsExactly("before");

    channel.runPendingTasks();
    first.loop().afterRetainedSubmitted(() -> subscribed.add("after"));
    assertThat(subscribed).containsExactly("before", "during", "after");
  }

  @Test
  void a_failed_batch_no_longer_counts_as_in_flight() {
    var handOff = new HandOff(first.loop(), second);
    var routerOfOneLoop =
        new Router(
            new SubscriptionTree(1, SharedPolicy.ROUND_ROBIN), store.durable(), 1, List.of());
    Route wrong = routerOfOneLoop.route("a", "a".getBytes(StandardCharsets.UTF_8));
    first.delivery().begin(message(1 << 20), 0);
    budgets.chargeHandOff(handOff.add(first.delivery(), wrong, (byte) 0, null, false));
    handOff.post();
    handOff.wake();
    assertThat(first.isAhead()).isTrue();

    channel.runPendingTasks();

    assertThat(first.isAhead()).isFalse();
  }

  @Test
  void the_applier_waits_while_a_loop_is_far_behind() throws InterruptedException {
    var inflow = new LoopBackpressure(budgets);
    var busy = new CompletableFuture<Boolean>();
    var thread = new DefaultEventLoop();
    Loop slow = loop(0, thread);
    slow.start(List.of(slow), first);
    inflow.execute(slow, 32 << 20, busy::join);

    Thread applier = Thread.ofPlatform().start(() -> inflow.execute(slow, 1, () -> {}));

    try {
      assertThat(applier.join(Duration.ofMillis(100))).isFalse();
      busy.complete(true);
      assertThat(applier.join(Duration.ofSeconds(30))).isTrue();
    } finally {
      busy.complete(true);
      thread.shutdownGracefully();
    }
  }
}
