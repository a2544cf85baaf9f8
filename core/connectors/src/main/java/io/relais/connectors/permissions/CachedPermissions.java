package io.relais.connectors.permissions;

import io.relais.runtime.Clock;
import io.relais.runtime.TokenBucket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Caches the responses of one permission source. Clients with the same query share one request.
///
/// Owner: any thread. Limits: the total size of the responses, beyond which the oldest are evicted;
/// the rate of [#refresh]; and [#CLEARED_USERS_MAX] users whose entries were cleared individually,
/// beyond which the whole cache is cleared.
public final class CachedPermissions {
  static final int CLEARED_USERS_MAX = 10_000;
  static final int REPEATED_REFRESHES_PER_SECOND = 10;
  private static final Duration REFRESH_PAUSE = Duration.ofSeconds(1);
  private static final Duration FAILURES_KEPT = Duration.ofSeconds(1);

  /// @param timeout how long the source may respond to no request at all before queued requests
  ///   fail. See [PermissionRequests]
  public record Limits(Duration cacheTime, long cacheBytes, Duration timeout) {}

  private static final class Cached {
    final CompletableFuture<Permissions> result = new CompletableFuture<>();
    final long generation; // how often clear() had been called when this entry was requested
    final boolean isRefreshed; // whether this entry replaced one that had not expired
    volatile long completedNanos; // set before the future completes
    volatile long expiryNanos; // set before the future completes
    volatile @Nullable CompletableFuture<Boolean> refresh;
    long bytes;

    Cached(long generation, boolean isRefreshed) {
      this.generation = generation;
      this.isRefreshed = isRefreshed;
    }
  }

  private final PermissionRequests requests;
  private final List<String> dependsOn;
  private final Limits limits;
  private final Clock clock;
  private final TokenBucket repeatedRefreshes; // guarded by its own lock
  private final Map<List<String>, Cached> entries = new ConcurrentHashMap<>();
  // guarded by this
  private final LinkedHashMap<List<String>, Cached> byAge = new LinkedHashMap<>();
  private long bytes; // guarded by this

  // Counts the calls of clear(). Each entry records the count at the time of its request. A cache
  // key need not contain the user name, so the entries of one user cannot be found and removed.
  // Instead, lookups for a cleared user ignore all entries that were requested before that clear.
  private volatile long generation;
  private volatile long clearedGeneration;
  private final Map<String, Long> clearedUsers = new ConcurrentHashMap<>();

  /// @param threads schedules a task fairly among clients, given the client's tenant or address. It
  ///   returns false if it cannot accept the task
  public CachedPermissions(
      String name,
      PermissionSource source,
      Limits limits,
      BiPredicate<String, Runnable> threads,
      Clock clock) {
    this.requests = new PermissionRequests(name, source, limits.timeout, threads, clock);
    this.dependsOn = source.dependsOn();
    this.limits = limits;
    this.clock = clock;
    this.repeatedRefreshes = TokenBucket.perSecond(clock, REPEATED_REFRESHES_PER_SECOND);
  }

  /// Returns the cached response, or requests it. Does not block.
  CompletableFuture<Permissions> getOrRequest(TopicQuestion query, boolean isBackground) {
    List<String> key = key(query);
    Cached known = validEntry(key, query);
    if (known != null) {
      return known.result;
    }
    var fresh = new Cached(generation, false);
    CompletableFuture<Permissions> response = requests.submit(query, bytes(key), isBackground);
    if (response.isCompletedExceptionally()) {
      return response; // the queue is full
    }
    entries.put(key, fresh);
    var unused = response.whenComplete((result, failure) -> complete(key, fresh, result, failure));
    return fresh.result;
  }

  /// @return the response, or null if it is neither cached nor already requested
  @Nullable CompletableFuture<Permissions> peek(TopicQuestion query) {
    Cached known = validEntry(key(query), query);
    return known == null ? null : known.result;
  }

  /// Refreshes a cached response, because that response would deny an operation. The old response
  /// stays in use during the request. If the request fails, the old response stays in use until it
  /// expires.
  ///
  /// The first refresh of an entry is always allowed. Further refreshes are rate-limited, so that
  /// clients that keep being denied cannot flood the source.
  ///
  /// @return a future that completes when the request has finished, or null if no refresh is
  ///   allowed now
  @Nullable CompletableFuture<?> refresh(TopicQuestion query) {
    List<String> key = key(query);
    Cached old = validEntry(key, query);
    if (old == null
        || !old.result.isDone()
        || old.isRefreshed && clock.nanos() - old.completedNanos < REFRESH_PAUSE.toNanos()) {
      return null;
    }
    CompletableFuture<Boolean> ended;
    synchronized (repeatedRefreshes) {
      ended = old.refresh;
      if (ended != null) {
        return ended.isDone() ? null : ended;
      }
      if (old.isRefreshed && !repeatedRefreshes.take()) {
        return null;
      }
      ended = new CompletableFuture<>();
      old.refresh = ended;
    }
    replace(key, old, query, ended);
    return ended;
  }

  private void replace(
      List<String> key, Cached old, TopicQuestion query, CompletableFuture<Boolean> ended) {
    var fresh = new Cached(generation, true);
    var unused =
        requests
            .submit(query, bytes(key), false)
            .whenComplete(
                (result, failure) -> {
                  if (result != null && entries.replace(key, old, fresh)) {
                    complete(key, fresh, result, null);
                  }
                  ended.complete(true);
                });
  }

  private List<String> key(TopicQuestion query) {
    return dependsOn.stream().map(query::value).toList();
  }

  private static long bytes(List<String> key) {
    return 300 + key.stream().mapToLong(text -> 50 + 2L * text.length()).sum();
  }

  private @Nullable Cached validEntry(List<String> key, TopicQuestion query) {
    Cached entry = entries.get(key);
    return entry != null
            && entry.generation >= clearedUsers.getOrDefault(query.value("username"), 0L)
            && entry.generation >= clearedGeneration
            && (!entry.result.isDone() || clock.nanos() - entry.expiryNanos < 0)
        ? entry
        : null;
  }

  private void complete(
      List<String> key, Cached entry, @Nullable Permissions result, @Nullable Throwable failure) {
    if (result == null) {
      keep(key, entry, 0, FAILURES_KEPT);
      entry.result.completeExceptionally(failure);
    } else {
      keep(key, entry, result.bytes(), limits.cacheTime);
      entry.result.complete(result);
    }
  }

  private synchronized void keep(
      List<String> key, Cached entry, long responseBytes, Duration time) {
    long now = clock.nanos();
    entry.completedNanos = now;
    entry.expiryNanos = now + time.toNanos();
    if (entries.get(key) != entry) {
      return; // do not cache the response: the entry was cleared or replaced during the request
    }
    entry.bytes = bytes(key) + responseBytes;
    Cached before = byAge.putLast(key, entry);
    bytes += entry.bytes - (before == null ? 0 : before.bytes);
    while (!byAge.isEmpty()
        && (bytes > limits.cacheBytes || now - byAge.firstEntry().getValue().expiryNanos >= 0)) {
      Map.Entry<List<String>, Cached> oldest = byAge.pollFirstEntry();
      bytes -= oldest.getValue().bytes;
      entries.remove(oldest.getKey(), oldest.getValue());
    }
  }

  public synchronized void clear() {
    clearedGeneration = nextGeneration();
    clearedUsers.clear();
    entries.clear();
    byAge.clear();
    bytes = 0;
  }

  /// Invalidates the cache for one user. No response that was requested before this call is used
  /// for that user again.
  public synchronized void clear(String username) {
    clearedUsers.put(username, nextGeneration());
    if (clearedUsers.size() > CLEARED_USERS_MAX) {
      long oldest =
          entries.values().stream().mapToLong(entry -> entry.generation).min().orElse(generation);
      clearedGeneration = Math.max(clearedGeneration, oldest);
      clearedUsers.values().removeIf(cleared -> cleared <= oldest);
    }
    if (clearedUsers.size() > CLEARED_USERS_MAX) {
      clear();
    }
  }

  private synchronized long nextGeneration() {
    long next = generation + 1;
    generation = next;
    return next;
  }

  public String name() {
    return requests.name();
  }

  public long requests() {
    return requests.sent();
  }

  public long failures() {
    return requests.failures();
  }

  /// Returns the reason if the source has failed within the last minute, otherwise null.
  public @Nullable String problem() {
    return requests.problem();
  }
}
