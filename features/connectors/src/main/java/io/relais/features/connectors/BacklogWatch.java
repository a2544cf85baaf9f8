package io.relais.features.connectors;

import io.relais.node.feature.QueueAge;
import io.relais.runtime.Clock;
import io.relais.storage.StoredQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Measures the backlogs of the bridges. Queued messages have no timestamp, so it follows the
/// queues over time. Every node does that, so that a new leader knows the ages too.
///
/// Owner: the `relais-alarms` thread for [#sample]. Any thread may call [#measure].
final class BacklogWatch {
  /// @param oldestSeconds how long this node has seen the oldest message wait
  record Backlog(long messages, long bytes, long oldestSeconds) {
    static final Backlog EMPTY = new Backlog(0, 0, 0);
  }

  private final Supplier<CompletableFuture<Map<String, StoredQueue>>> queues;
  private final Clock clock;
  private final long startNanos;
  private Map<Long, QueueAge> agesByQueue = Map.of(); // guarded by this object's lock
  private CompletableFuture<?> sampling = CompletableFuture.completedFuture(null);

  /// @param queues reads the queues, by bridge name
  BacklogWatch(Supplier<CompletableFuture<Map<String, StoredQueue>>> queues, Clock clock) {
    this.queues = queues;
    this.clock = clock;
    startNanos = clock.nanos();
  }

  /// Starts a measurement without waiting for it, unless the store has not responded to the last.
  void sample() {
    if (sampling.isDone()) {
      sampling = measure();
    }
  }

  /// Returns the backlogs by bridge name.
  CompletableFuture<Map<String, Backlog>> measure() {
    return queues.get().thenApply(this::see);
  }

  private synchronized Map<String, Backlog> see(Map<String, StoredQueue> byBridge) {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.nanos() - startNanos);
    Map<Long, QueueAge> ages = new HashMap<>();
    Map<String, Backlog> backlogs = new HashMap<>();
    byBridge.forEach(
        (bridge, queue) -> {
          if (queue.messages() == 0) {
            backlogs.put(bridge, Backlog.EMPTY);
            return;
          }
          QueueAge age = agesByQueue.getOrDefault(queue.id(), new QueueAge());
          age.see(queue.head(), queue.next(), seconds);
          ages.put(queue.id(), age);
          backlogs.put(bridge, new Backlog(queue.messages(), queue.bytes(), age.seconds(seconds)));
        });
    agesByQueue = ages;
    return backlogs;
  }
}
