package io.relais.broker;

import io.relais.broker.administration.AdminExecutor;
import io.relais.broker.count.Counter;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.RemoteMembers;
import io.relais.broker.routing.SharedGroup;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.session.ConfiguredQueues;
import io.relais.cluster.Store;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.KeptQueue;
import io.relais.storage.KeptState;
import io.relais.storage.Outcome;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The queues of `$queue` filters, for operators and the configuration.
///
/// Owner: any thread.
public final class NamedQueues {
  private final Store store;
  private final SubscriptionTree tree;
  private final ConfiguredQueues configuredQueues;
  private final Loop loop;
  private final AdminExecutor adminExecutor;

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
  }

  /// Creates the configured queues. A queue that is no longer configured is kept, with its
  /// messages.
  public CompletableFuture<Void> configure(List<SubscriptionFilter> queues) {
    return configure(queues, Set.of());
  }

  /// @param shared the names of the queues that `$share` subscriptions consume too
  public CompletableFuture<Void> configure(List<SubscriptionFilter> queues, Set<String> shared) {
    configuredQueues.set(queues, shared);
    return CompletableFuture.allOf(
        queues.stream()
            .filter(queue -> !store.durable().hasQueue(queue))
            .map(
                queue ->
                    adminExecutor
                        .submit(new Command.OpenQueue(queue, Integer.MAX_VALUE))
                        .thenAccept(Administration.Refused::throwIf))
            .toArray(CompletableFuture<?>[]::new));
  }

  public boolean isConfigured(SubscriptionFilter queue) {
    return queue.equals(configuredQueues.withNameOf(queue));
  }

  public CompletableFuture<List<KeptQueue>> list() {
    return adminExecutor.queryState(KeptState::namedQueues);
  }

  /// Returns the sizes of the queues of `$queue` subscriptions and shared subscriptions.
  public CompletableFuture<List<KeptState.Depth>> depths(int limit) {
    return adminExecutor.queryState(state -> state.depths(limit));
  }

  /// Returns the number of connected clients, on all nodes, that subscribe to this queue.
  public int consumers(SubscriptionFilter queue) {
    SharedGroup localGroup = tree.group(queue);
    return (localGroup == null ? 0 : localGroup.size())
        + tree.elsewhere(queue).stream().mapToInt(RemoteMembers::count).sum();
  }

  /// Deletes a queue with its messages and subscriptions, and disconnects its consumers.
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
