package io.relais.broker.administration;

import io.relais.broker.count.Counter;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.RemoteMembers;
import io.relais.broker.routing.SharedGroup;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.session.ConfiguredQueues;
import io.relais.cluster.Store;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.KeptQueue;
import io.relais.storage.KeptState;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import io.relais.storage.Records;
import io.relais.storage.StoredQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The queues of `$queue` and `$share` filters, and the longest of all stored queues, for operators
/// and the configuration.
///
/// Owner: any thread. This object's lock guards the configured queues.
public final class NamedQueues {
  private static final long POLL_INTERVAL_SECONDS = 1;

  private final Store store;
  private final SubscriptionTree tree;
  private final ConfiguredQueues configuredQueues;
  // tells configured queues from those that clients have created
  private final ConfiguredNames configuredByNodes;
  private final Loop loop;
  private final AdminExecutor adminExecutor;
  private List<SubscriptionFilter> configured = List.of();
  private @Nullable CompletableFuture<Void> updating;

  NamedQueues(
      Store store,
      SubscriptionTree tree,
      ConfiguredQueues configuredQueues,
      Loop loop,
      AdminExecutor adminExecutor) {
    this.store = store;
    this.tree = tree;
    this.configuredQueues = configuredQueues;
    this.loop = loop;
    this.adminExecutor = adminExecutor;
    configuredByNodes = new ConfiguredNames(store, adminExecutor::submit, "configured-queues");
  }

  /// Creates the configured queues. A queue that no node configures any more keeps its messages,
  /// and is paused unless it has consumers.
  public CompletableFuture<Void> configure(List<SubscriptionFilter> queues) {
    return configure(queues, Set.of());
  }

  /// @param shared the names of the queues that `$share` subscriptions consume too
  public synchronized CompletableFuture<Void> configure(
      List<SubscriptionFilter> queues, Set<String> shared) {
    configuredQueues.set(queues, shared);
    if (updating == null && store.isShared()) {
      var unused =
          loop.eventLoop()
              .scheduleWithFixedDelay(
                  this::poll, POLL_INTERVAL_SECONDS, POLL_INTERVAL_SECONDS, TimeUnit.SECONDS);
    }
    configured = List.copyOf(queues);
    updating = update();
    return updating;
  }

  /// Follows the other nodes. A queue can lose its last node when that node leaves the cluster, can
  /// be paused only once an upgrade is finalized, and may be paused just as this node adds it.
  private synchronized void poll() {
    if (updating != null && updating.isDone() && store.hasQuorum()) {
      updating = update();
    }
  }

  private CompletableFuture<Void> update() {
    List<CompletableFuture<?>> steps = new ArrayList<>();
    for (SubscriptionFilter queue : configured) {
      if (!store.durable().hasQueue(queue) || store.durable().isPaused(queue)) {
        steps.add(submit(new Command.OpenQueue(queue, Integer.MAX_VALUE)));
      }
    }
    steps.add(record());
    return CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new));
  }

  /// Stores which queues this node configures, and pauses those that have lost their last node.
  private CompletableFuture<Void> record() {
    boolean canPause = store.format() >= ClusterFormats.NINTH;
    return configuredByNodes
        .replace(
            configured.stream().map(SubscriptionFilter::text).toList(),
            name -> !canPause && store.durable().hasQueue(Records.filter(name)))
        .thenCompose(
            removed ->
                CompletableFuture.allOf(
                    removed.stream()
                        .filter(unused -> canPause)
                        .map(this::pauseIfUnused)
                        .toArray(CompletableFuture<?>[]::new)));
  }

  private CompletableFuture<Void> pauseIfUnused(String filter) {
    SubscriptionFilter queue = Records.filter(filter);
    return isConfigured(queue) || consumers(queue) > 0
        ? CompletableFuture.allOf()
        : submit(new Command.PauseQueue(queue));
  }

  private CompletableFuture<Void> submit(Command command) {
    return adminExecutor.submit(command).thenAccept(Administration.Refused::throwIf);
  }

  /// Whether any node configures this queue.
  public boolean isConfigured(SubscriptionFilter queue) {
    return queue.equals(configuredQueues.withNameOf(queue)) || !configuringNodes(queue).isEmpty();
  }

  /// Returns the nodes of a cluster that configure this queue. That is unknown until an upgrade is
  /// finalized.
  public List<String> configuringNodes(SubscriptionFilter queue) {
    return store.isShared() && store.format() >= ClusterFormats.NINTH
        ? configuredByNodes.nodesOf(queue.text())
        : List.of();
  }

  public CompletableFuture<List<KeptQueue>> list() {
    return adminExecutor.queryState(KeptState::namedQueues);
  }

  /// Returns the sizes of the queues of `$queue` subscriptions and shared subscriptions.
  public CompletableFuture<List<KeptState.Depth>> depths(int limit) {
    return adminExecutor.queryState(state -> state.depths(limit));
  }

  /// See [KeptState#longestQueues].
  ///
  /// @param urgency runs on the applier
  public CompletableFuture<List<StoredQueue>> longest(ToDoubleFunction<StoredQueue> urgency) {
    return adminExecutor.queryState(state -> state.longestQueues(urgency));
  }

  /// Returns the topic of each queue's first message. Queues that have become empty are omitted.
  public CompletableFuture<Map<StoredQueue, String>> oldestTopics(List<StoredQueue> queues) {
    return adminExecutor.queryState(
        state -> {
          Map<StoredQueue, String> topics = new HashMap<>();
          queues.forEach(queue -> topics.computeIfAbsent(queue, state::oldestTopic));
          return topics;
        });
  }

  /// Returns the queues of these sessions, by client ID. Unknown clients are omitted.
  public CompletableFuture<Map<String, StoredQueue>> ofSessions(List<String> clientIds) {
    return adminExecutor.queryState(
        state -> {
          Map<String, StoredQueue> queues = new HashMap<>();
          clientIds.forEach(clientId -> queues.computeIfAbsent(clientId, state::sessionQueue));
          return queues;
        });
  }

  /// Reads a page of a queue, from a sequence number on.
  public CompletableFuture<List<QueueEntry>> read(SubscriptionFilter queue, long from, int limit) {
    return adminExecutor.queryState(
        state -> state.readShared(queue, from, limit, Clients.QUEUE_PAGE_BYTES_MAX));
  }

  /// Returns the queues of the `$share` subscriptions with this group name.
  public CompletableFuture<List<StoredQueue>> ofGroup(String group) {
    return adminExecutor.queryState(state -> state.groupQueues(group));
  }

  /// See [io.relais.storage.KeptState#queuesEndingWith].
  public CompletableFuture<List<StoredQueue>> endingWith(String clientId) {
    return adminExecutor.queryState(state -> state.queuesEndingWith(clientId));
  }

  /// Returns the number of connected clients, on all nodes, that subscribe to this queue.
  public int consumers(SubscriptionFilter queue) {
    SharedGroup localGroup = tree.group(queue);
    return (localGroup == null ? 0 : localGroup.size())
        + tree.elsewhere(queue).stream().mapToInt(RemoteMembers::count).sum();
  }

  /// Returns the IDs of the clients on this node that subscribe to this queue.
  public List<String> localConsumers(SubscriptionFilter queue) {
    SharedGroup group = tree.group(queue);
    return group == null
        ? List.of()
        : Stream.of(group.members()).map(member -> member.subscriber.clientId()).toList();
  }

  /// Deletes a queue with its messages and subscriptions, and disconnects its consumers. See
  /// [Command.DropQueue] for `$share` filters.
  public CompletableFuture<Void> delete(SubscriptionFilter queue) {
    return adminExecutor
        .submit(new Command.DropQueue(queue))
        .thenAcceptAsync(
            outcome -> {
              Administration.Refused.throwIf(outcome);
              if (outcome instanceof Outcome.QueueDropped(int messages)) {
                loop.counters().add(Counter.DROPPED_QUEUE_DELETED, messages);
              }
            },
            loop.eventLoop());
  }
}
