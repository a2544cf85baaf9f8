package io.relais.node.settings;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.broker.administration.Administration;
import io.relais.broker.administration.ReplayStreams;
import io.relais.node.config.Configuration;
import io.relais.protocol.SubscriptionFilter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the `queues` and `streams` settings.
public final class QueuesAndStreams {
  private static final Logger LOG = LoggerFactory.getLogger(QueuesAndStreams.class);
  private static final long TIMEOUT_SECONDS = 10;

  private QueuesAndStreams() {}

  /// Returns once the store has started keeping messages for the queues and streams, or after a
  /// timeout if the cluster has no majority.
  public static void follow(Configuration configuration, Administration broker) {
    List<SubscriptionFilter> queues = new ArrayList<>();
    configuration
        .queues()
        .forEach(
            (name, queue) ->
                queues.add(
                    new SubscriptionFilter(SubscriptionFilter.Kind.QUEUE, name, queue.filter())));
    Set<String> shared = new HashSet<>(configuration.queues().keySet());
    shared.removeIf(name -> !requireNonNull(configuration.queues().get(name)).share());
    List<ReplayStreams.Wanted> streams = new ArrayList<>();
    configuration
        .streams()
        .forEach(
            (name, stream) ->
                streams.add(new ReplayStreams.Wanted(name, stream.filter(), stream.retention())));
    long streamBytes = requireNonNullElse(configuration.limits().streamBytes(), Long.MAX_VALUE);
    try {
      CompletableFuture.allOf(
              broker.queues().configure(queues, shared),
              broker.streams().configure(streams, streamBytes))
          .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException unused) {
      LOG.warn("The queues and streams take effect when the store responds again");
    } catch (ExecutionException e) {
      LOG.error("A configured queue was not created", e.getCause());
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
    }
  }
}
