package io.relais.features.alarms;

import io.relais.api.LongQueue;
import io.relais.broker.administration.Administration;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.settings.LimitsConfiguration;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.Tenant;
import io.relais.broker.tenant.TenantSettings;
import io.relais.cluster.ClusterControl;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.ClusterView;
import io.relais.features.alarms.QueueAlarms.Due;
import io.relais.features.alarms.QueueCapacity.TenantRoom;
import io.relais.features.alarms.QueueTrends.Trend;
import io.relais.node.feature.Trouble;
import io.relais.protocol.SubscriptionFilter;
import io.relais.runtime.Clock;
import io.relais.storage.ClusterFormats;
import io.relais.storage.StoredQueue;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Measures the longest stored queues, for [QueueAlarms] and the REST API. All nodes of a cluster
/// have the same queues, so only the leader raises alarms. The other nodes measure too, so that
/// they know the trends when they respond to a request or become the leader.
///
/// Owner: the `relais-alarms` thread for [#troubles]. Any thread may call [#measure].
final class QueueWatch {
  /// Identifies the first message of a queue.
  private record Head(long queue, long sequence) {
    static Head of(StoredQueue queue) {
      return new Head(queue.id(), queue.head());
    }
  }

  private final Supplier<QueueCapacity> capacity;
  private final Function<QueueCapacity, CompletableFuture<List<StoredQueue>>> search;
  private final Function<List<StoredQueue>, CompletableFuture<Map<StoredQueue, String>>> readTopics;
  private final BooleanSupplier raisesAlarms;
  private final Clock clock;
  private final QueueTrends trends = new QueueTrends();
  // Only the running check uses these two fields.
  private final QueueAlarms alarms = new QueueAlarms();
  private final Map<Head, String> oldestTopics = new HashMap<>();
  private CompletableFuture<List<Trouble>> check = CompletableFuture.completedFuture(List.of());
  private List<Trouble> troubles = List.of();

  /// @param search finds the largest and the most urgent queues
  /// @param readTopics reads the topic of each queue's first message
  QueueWatch(
      Supplier<QueueCapacity> capacity,
      Function<QueueCapacity, CompletableFuture<List<StoredQueue>>> search,
      Function<List<StoredQueue>, CompletableFuture<Map<StoredQueue, String>>> readTopics,
      BooleanSupplier raisesAlarms,
      Clock clock) {
    this.capacity = capacity;
    this.search = search;
    this.readTopics = readTopics;
    this.raisesAlarms = raisesAlarms;
    this.clock = clock;
  }

  static QueueWatch of(
      Administration broker, Supplier<LimitsConfiguration> configuration, Clock clock) {
    Store store = broker.store();
    return new QueueWatch(
        () -> capacityOf(broker, configuration.get()),
        limits ->
            store.sizes().queuedMessages() == 0
                ? CompletableFuture.completedFuture(List.of())
                : broker.queues().longest(queue -> limits.fillOf(queue).urgency()),
        broker.queues()::oldestTopics,
        () -> store.leads() || replacesLeader(store),
        clock);
  }

  /// Until an upgrade is finalized, the leader may be a node that does not have these alarms.
  private static boolean replacesLeader(Store store) {
    ClusterView cluster = store.cluster();
    ClusterControl control = store.control();
    return store.format() < ClusterFormats.NINTH
        && cluster != null
        && control != null
        && replacesLeader(
            store.node(), cluster.leader(), control.nodesSupporting(ClusterFormats.NINTH));
  }

  /// @param upgraded the running nodes that have these alarms, including `node`
  static boolean replacesLeader(String node, @Nullable String leader, Set<String> upgraded) {
    return leader != null && !upgraded.contains(leader) && node.equals(Collections.min(upgraded));
  }

  /// Returns the result of the last completed check, and starts the next check. It does not wait,
  /// so that a slow store delays no other alarm.
  List<Trouble> troubles() {
    if (check.isDone()) {
      CompletableFuture<List<Trouble>> completed = check;
      check = measure().thenCompose(this::describe);
      troubles = completed.join();
    }
    return troubles;
  }

  /// Returns the largest and the most urgent queues, sorted by descending size.
  CompletableFuture<List<Trend>> measure() {
    return search
        .apply(capacity.get())
        .thenApply(
            queues ->
                trends.see(
                    queues.stream().map(capacity.get()::fillOf).toList(),
                    TimeUnit.NANOSECONDS.toMillis(clock.nanos())));
  }

  private static QueueCapacity capacityOf(Administration broker, LimitsConfiguration limits) {
    Store store = broker.store();
    Tenancy tenancy = broker.access().tenancy();
    return new QueueCapacity(
        store.limits(),
        store.sizes().roomBytes(),
        store.sizes().physicalRoomBytes(),
        limits.queueMessages(),
        limits.queueBytes(),
        queue -> roomOf(broker, tenancy, queue));
  }

  private static @Nullable TenantRoom roomOf(
      Administration broker, Tenancy tenancy, StoredQueue queue) {
    SubscriptionFilter filter = queue.filter();
    Tenant tenant = filter == null ? tenancy.of(queue.name()) : tenancy.ofTopic(filter.filter());
    if (tenant == null) {
      return null;
    }
    TenantSettings settings = tenant.settings();
    boolean evicts =
        settings.evicts() && filter == null && broker.clients().nodeOf(queue.name()) == null;
    // With eviction, the other queues can take the room of offline sessions.
    long usedBytes =
        tenant.stored().bytes()
            - (settings.evicts() && !evicts ? tenant.stored().offlineBytes() : 0);
    long limit = settings.storedBytes();
    return new TenantRoom(
        settings.name(), limit == 0 ? Long.MAX_VALUE : Math.max(0, limit - usedBytes), evicts);
  }

  private CompletableFuture<List<Trouble>> describe(List<Trend> measured) {
    List<Due> chosen = alarms.choose(raisesAlarms.getAsBoolean() ? measured : List.of());
    if (chosen.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    // Reading a topic loads the whole message, so read each message only once.
    List<StoredQueue> queues = chosen.stream().map(Due::queue).toList();
    oldestTopics.keySet().retainAll(queues.stream().map(Head::of).collect(Collectors.toSet()));
    List<StoredQueue> unread =
        queues.stream().filter(queue -> !oldestTopics.containsKey(Head.of(queue))).toList();
    CompletableFuture<Map<StoredQueue, String>> read =
        unread.isEmpty() ? CompletableFuture.completedFuture(Map.of()) : readTopics.apply(unread);
    return read.thenApply(
        topics -> {
          topics.forEach((queue, topic) -> oldestTopics.put(Head.of(queue), topic));
          return chosen.stream().map(this::trouble).toList();
        });
  }

  private Trouble trouble(Due due) {
    return QueueAlarms.trouble(due, oldestTopics.get(Head.of(due.queue())), clock.instant());
  }

  static LongQueue.Kind kindOf(StoredQueue queue) {
    SubscriptionFilter filter = queue.filter();
    if (filter == null) {
      return queue.name().startsWith(ConnectionControl.BRIDGE_PREFIX)
          ? LongQueue.Kind.BRIDGE
          : LongQueue.Kind.SESSION;
    }
    return filter.kind() == SubscriptionFilter.Kind.QUEUE
        ? LongQueue.Kind.QUEUE
        : LongQueue.Kind.SHARE;
  }
}
