package io.relais.admin.monitor;

import static java.util.Objects.requireNonNull;

import io.relais.api.Overview;
import io.relais.broker.administration.Administration;
import io.relais.node.feature.Meters;
import io.relais.protocol.SubscriptionFilter;
import io.relais.runtime.Clock;
import io.relais.storage.KeptState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The metrics of the queues of `$queue` subscriptions and shared subscriptions.
///
/// Owner: any thread. Limits: at most [#QUEUES_MAX] queues are reported, because clients choose the
/// queue names.
public final class QueueWatch implements MetricsSampler.Watcher {
  private static final int QUEUES_MAX = 1_000;
  private static final int LABEL_MAX = 512;

  private final Administration broker;
  private final Clock clock;
  private final QueueAges ages = new QueueAges();
  private CompletableFuture<List<KeptState.Depth>> reading =
      CompletableFuture.completedFuture(List.of());

  public QueueWatch(Administration broker, Clock clock) {
    this.broker = broker;
    this.clock = clock;
  }

  private long seconds() {
    return TimeUnit.NANOSECONDS.toSeconds(clock.nanos());
  }

  private synchronized CompletableFuture<List<KeptState.Depth>> read() {
    if (reading.isDone()) {
      reading =
          broker
              .queues()
              .depths(QUEUES_MAX + 1)
              .thenApply(
                  all -> {
                    ages.see(all, seconds());
                    return all;
                  });
    }
    return reading;
  }

  @Override
  public void onSample(Overview now) {
    if (broker.store().sizes().queuedMessages() > 0) {
      var unused = read();
    }
  }

  /// Reports the queue metrics. Waits at most a second, so that an unresponsive store does not
  /// delay the other metrics.
  public void measure(Meters meters) {
    Optional<List<KeptState.Depth>> found =
        read()
            .thenApply(Optional::of)
            .completeOnTimeout(Optional.empty(), 1, TimeUnit.SECONDS)
            .join();
    List<KeptState.Depth> shown =
        found.orElse(List.of()).stream()
            .filter(depth -> depth.filter().text().length() <= LABEL_MAX)
            .limit(QUEUES_MAX)
            .toList();
    meters.gauge(
        "queues.incomplete",
        "1 while per-queue series are missing, because there are more than 1000 queues or the store is"
            + " not responding",
        found.equals(Optional.of(shown)) ? 0 : 1);
    for (KeptState.Depth depth : shown) {
      SubscriptionFilter filter = depth.filter();
      String[] tags = {
        "queue",
        requireNonNull(filter.group()),
        "filter",
        filter.filter(),
        "kind",
        filter.kind() == SubscriptionFilter.Kind.QUEUE ? "queue" : "share"
      };
      meters.gauge(
          "queue.messages",
          "Messages in a queue that no consumer has received yet, on all nodes",
          depth.messages(),
          tags);
      meters.gauge("queue.bytes", "Size of the messages in a queue", depth.bytes(), tags);
      meters.gauge(
          "queue.consumers",
          "Consumers of a queue, on all nodes",
          broker.queues().consumers(filter),
          tags);
      meters.gauge(
          "queue.oldest.age.seconds",
          "How long the oldest message in a queue has waited, capped at this node's uptime",
          ages.age(depth.id(), seconds()),
          tags);
    }
  }
}
