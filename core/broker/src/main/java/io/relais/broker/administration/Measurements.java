package io.relais.broker.administration;

import io.relais.broker.client.ClientMemory;
import io.relais.broker.connection.LoopParts;
import io.relais.broker.count.Counter;
import io.relais.broker.count.TopicMeter;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.listener.ListenerCounters;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.NodeCounters;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.view.BudgetUsage;
import io.relais.broker.view.ControlCharacterUse;
import io.relais.broker.view.HeldBytes;
import io.relais.broker.view.SlowLimits;
import io.relais.broker.view.SlowSubscriber;
import io.relais.cluster.Store;
import io.relais.cluster.state.TimeCounts;
import io.relais.storage.KeptSession;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The counters and measurements of the broker, for operators.
///
/// Owner: any thread.
public final class Measurements {
  private final Store store;
  private final SubscriptionTree tree;
  private final List<LoopParts> loops;
  private final IntSupplier connectionsMax;
  private final ClientMemory clientMemory;
  private final AdminExecutor adminExecutor;
  private final NodeCounters counters;
  private final ListenerCounters listenerCounters;
  private final RemoteNodes remote;
  private final AtomicLong unrefusedDrops = new AtomicLong();
  private volatile SlowLimits slowLimits =
      new SlowLimits(Duration.ZERO, 100, Duration.ofMinutes(5));

  Measurements(
      Store store,
      SubscriptionTree tree,
      List<LoopParts> loops,
      IntSupplier connectionsMax,
      ClientMemory clientMemory,
      AdminExecutor adminExecutor,
      NodeCounters counters,
      ListenerCounters listenerCounters,
      RemoteNodes remote) {
    this.remote = remote;
    this.store = store;
    this.tree = tree;
    this.loops = loops;
    this.connectionsMax = connectionsMax;
    this.clientMemory = clientMemory;
    this.adminExecutor = adminExecutor;
    this.counters = counters;
    this.listenerCounters = listenerCounters;
  }

  // ---- the node

  public long count(Counter counter) {
    return counters.sum(counter);
  }

  /// The number of dropped messages, for all reasons.
  public long droppedMessages() {
    return counters.drops();
  }

  /// Like [#droppedMessages], without the messages whose publishers were told of a refusal.
  public long droppedWithoutRefusal() {
    // The counters are not read at one instant. In this order, the difference can only be too low.
    long drops = counters.drops();
    long refused = counters.sum(Counter.STORE_REFUSED_PUBLISHES);
    return unrefusedDrops.accumulateAndGet(drops - refused, Math::max);
  }

  /// Returns the other nodes that have recently kept this node's subscribers waiting, by being slow
  /// to confirm new subscriptions.
  public Set<String> delayingNodes() {
    return remote.delayingNodes();
  }

  public ListenerCounters listenerCounters() {
    return listenerCounters;
  }

  /// Returns the times from PUBLISH to PUBACK or PUBREC, for a sample of the messages that waited
  /// for the store. The list has one histogram per loop.
  public List<TimeCounts> ackTimes() {
    return loops.stream().map(LoopParts::loop).map(Loop::ackTimes).toList();
  }

  /// Open connections, including those that have not sent CONNECT yet.
  public int connections() {
    return loops.getFirst().connections().countOfNode();
  }

  public int connectionsMax() {
    return connectionsMax.getAsInt();
  }

  public HeldBytes heldBytes() {
    BudgetUsage usage = budgetUsage();
    return new HeldBytes(
        usage.strangers(),
        usage.senders(),
        loops.stream().mapToLong(loop -> loop.buffers().borrowedBytes()).sum());
  }

  public BudgetUsage budgetUsage() {
    return loops.getFirst().budgets().ofNode().usage();
  }

  /// The estimated heap of connected clients: their connections, subscriptions and topic aliases.
  public long clientBytes() {
    return clientMemory.usedBytes();
  }

  /// The value of [#clientBytes] at which the node begins to refuse clients and subscriptions.
  public long clientBytesMax() {
    return clientMemory.bytesMax();
  }

  public int loops() {
    return loops.size();
  }

  /// Submits an empty task to a thread, and completes when the task runs. The delay shows how busy
  /// the thread is.
  ///
  /// @param index the index of a loop, or [#loops()] for the applier
  public CompletableFuture<?> reach(int index) {
    if (index == loops()) {
      return adminExecutor.queryState(state -> Boolean.TRUE);
    }
    return CompletableFuture.runAsync(() -> {}, loops.get(index).loop().eventLoop());
  }

  // ---- topics

  /// Returns which client last sent control characters in the topic or properties of a message or
  /// will, or null if none has.
  public @Nullable ControlCharacterUse controlCharacters() {
    return loops.stream()
        .map(LoopParts::loop)
        .map(Loop::controlCharacters)
        .filter(Objects::nonNull)
        .max(Comparator.comparingLong(ControlCharacterUse::millis))
        .orElse(null);
  }

  /// Starts to count the messages whose topics match the filter.
  public TopicMeter startMeter(String filter) {
    var meter = new TopicMeter(filter, loops.size());
    tree.add(meter);
    updateLoops();
    return meter;
  }

  public void stop(TopicMeter meter) {
    tree.remove(meter);
    updateLoops();
  }

  private void updateLoops() {
    for (LoopParts parts : loops) {
      Distributor distributor = parts.distributor();
      distributor
          .loop()
          .eventLoop()
          .execute(
              () -> distributor.delivery().meterBy(tree.hasMeters() ? distributor.routes() : null));
    }
  }

  // ---- slow subscribers

  /// Replaces the settings for detecting slow subscribers, and forgets the slow subscribers that
  /// were found with the old settings.
  public void setSlowLimits(SlowLimits limits) {
    slowLimits = limits;
    for (LoopParts parts : loops) {
      parts.loop().eventLoop().execute(() -> parts.slow().limit(limits));
    }
  }

  public SlowLimits slowLimits() {
    return slowLimits;
  }

  /// Returns the slowest subscribers of each loop, in no particular order.
  public CompletableFuture<List<SlowSubscriber>> slowSubscribers() {
    return adminExecutor
        .queryLoops(loop -> loop.slow().worst(store.logTimeMillis()))
        .thenCompose(
            slow ->
                adminExecutor
                    .keptSessions(slow.stream().map(SlowSubscriber::clientId).toList())
                    .thenApply(
                        stored ->
                            slow.stream()
                                .map(
                                    subscriber ->
                                        withStored(subscriber, stored.get(subscriber.clientId())))
                                .toList()));
  }

  /// Replaces a slow subscriber's number of waiting messages with the exact number from its stored
  /// session. The loop's own number can be too high, because it is derived from the queue's
  /// sequence numbers, and so includes messages that the store dropped.
  private static SlowSubscriber withStored(
      SlowSubscriber subscriber, @Nullable KeptSession session) {
    return session == null
        ? subscriber
        : subscriber.withStored(
            Math.max(0, session.queuedMessages() - subscriber.inFlightMessages()));
  }

  public CompletableFuture<?> forgetSlowSubscribers() {
    return adminExecutor.queryLoops(
        loop -> {
          loop.slow().clear();
          return List.of();
        });
  }
}
