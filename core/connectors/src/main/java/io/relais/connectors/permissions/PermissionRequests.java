package io.relais.connectors.permissions;

import io.relais.broker.access.FairBudget;
import io.relais.connectors.Remote;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Queues the requests to one permission source, sends them on other threads, and counts their
/// failures.
///
/// A long queue does not mean that the source is down. So a queued request times out only if the
/// source has not responded to any request for the whole timeout.
///
/// Owner: any thread. Limits: requests that clients are waiting for may occupy [#WAITING_BYTES_MAX]
/// in total, and fail after [#WAIT_MAX] in the queue. The broker limits the number of background
/// requests.
final class PermissionRequests {
  static final long WAITING_BYTES_MAX = 32 << 20;
  static final Duration WAIT_MAX = Duration.ofMinutes(1);
  private static final Logger LOG = LoggerFactory.getLogger(PermissionRequests.class);
  private static final Duration PROBLEM_SHOWN = Duration.ofMinutes(1);

  /// The key for fair scheduling that all background requests share. No client is waiting for these
  /// requests. Other requests use the client's address or its tenant's topic prefix as their key,
  /// which never equals this name.
  private static final String BACKGROUND = "$background";

  private record Failure(String reason, long atNanos) {}

  private final String name;
  private final PermissionSource source;
  private final Duration timeout;
  private final BiPredicate<String, Runnable> threads;
  private final Clock clock;
  private final Interval warnings;
  private final FairBudget waiting = new FairBudget(WAITING_BYTES_MAX);
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private volatile long lastResponseNanos;
  private volatile @Nullable Failure lastFailure;

  /// @param threads schedules a task fairly among clients, given the client's tenant or address. It
  ///   returns false if it cannot accept the task
  PermissionRequests(
      String name,
      PermissionSource source,
      Duration timeout,
      BiPredicate<String, Runnable> threads,
      Clock clock) {
    this.name = name;
    this.source = source;
    this.timeout = timeout;
    this.threads = threads;
    this.clock = clock;
    this.warnings = new Interval(clock, Duration.ofSeconds(10));
    this.lastResponseNanos = clock.nanos();
  }

  /// Queues a request. Does not block.
  ///
  /// @param bytes the memory that the request occupies while it is queued
  CompletableFuture<Permissions> submit(TopicQuestion query, long bytes, boolean isBackground) {
    String party = isBackground ? BACKGROUND : party(query);
    if (!isBackground && !waiting.take(party, bytes)) {
      return CompletableFuture.failedFuture(countFailure("too many clients are waiting for it"));
    }
    var response = new CompletableFuture<Permissions>();
    long queuedNanos = clock.nanos();
    Runnable task =
        () -> {
          if (!isBackground) {
            waiting.giveBack(party, bytes);
          }
          try {
            response.complete(send(query, queuedNanos, isBackground));
          } catch (IOException | RuntimeException e) {
            IOException failure = countFailure(Remote.oneLine(String.valueOf(e.getMessage())));
            warn("{} returned no decision for {}: {}", query, failure.getMessage());
            response.completeExceptionally(failure);
          }
        };
    if (!threads.test(party, task)) {
      response.completeExceptionally(new IOException("the node is stopping"));
    }
    return response;
  }

  /// Returns the key for fair scheduling: the client's tenant if it has one, otherwise its network
  /// address.
  private static String party(TopicQuestion query) {
    return query.client().mount() == null ? query.client().network() : query.value("mountpoint");
  }

  private Permissions send(TopicQuestion query, long queuedNanos, boolean isBackground)
      throws IOException {
    long now = clock.nanos();
    if (Math.min(now - queuedNanos, now - lastResponseNanos) > timeout.toNanos()) {
      throw new IOException(
          "it has not responded to any request for " + timeout.toMillis() + " ms");
    }
    if (!isBackground && now - queuedNanos > WAIT_MAX.toNanos()) {
      throw new IOException(
          "it responds too slowly for this many clients; raise pool-size or cache-time");
    }
    sent.incrementAndGet();
    Permissions response = source.fetch(query);
    lastResponseNanos = clock.nanos();
    response
        .problem()
        .ifPresent(
            problem -> warn("{} has an invalid row for {}: {}", query, Remote.oneLine(problem)));
    return response;
  }

  private IOException countFailure(String reason) {
    failures.incrementAndGet();
    lastFailure = new Failure(reason, clock.nanos());
    return new IOException(reason);
  }

  private void warn(String format, TopicQuestion query, @Nullable String reason) {
    if (warnings.tryStart()) {
      LOG.warn(format, name, Remote.oneLine(query.client().clientId()), reason);
    }
  }

  String name() {
    return name;
  }

  long sent() {
    return sent.get();
  }

  long failures() {
    return failures.get();
  }

  /// Returns the reason if a request has failed within the last minute, otherwise null.
  @Nullable String problem() {
    Failure failure = lastFailure;
    return failure != null && clock.nanos() - failure.atNanos < PROBLEM_SHOWN.toNanos()
        ? failure.reason
        : null;
  }
}
