package io.relais.connectors.permissions;

import io.relais.broker.access.FairBudget;
import io.relais.connectors.Remote;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks one source on other threads, and remembers its answers. Clients with the same question wait
/// for one answer.
///
/// Owner: any thread. Limits: the bytes of answers, beyond which the oldest go; and the bytes of
/// questions that wait, beyond which they fail.
public final class CachedPermissions {
  static final long WAITING_BYTES_MAX = 32 << 20;
  private static final Logger LOG = LoggerFactory.getLogger(CachedPermissions.class);
  private static final Duration FAILURES_KEPT = Duration.ofSeconds(1);
  private static final Duration PROBLEM_SHOWN = Duration.ofMinutes(1);

  /// @param timeout how long a question may wait for a thread
  public record Limits(Duration cacheTime, long cacheBytes, Duration timeout) {}

  private record Failed(String why, long atNanos) {}

  private static final class Cached {
    final CompletableFuture<Permissions> answer = new CompletableFuture<>();
    volatile long untilNanos; // set before the answer
    long bytes;
  }

  private final String name;
  private final PermissionSource source;
  private final List<String> dependsOn;
  private final Limits limits;
  private final BiPredicate<String, Runnable> threads;
  private final Clock clock;
  private final Interval warnings;
  private final Map<List<String>, Cached> entries = new ConcurrentHashMap<>();
  private final LinkedHashMap<List<String>, Cached> byAge = new LinkedHashMap<>(); // under the lock
  private long bytes; // under the lock
  private final FairBudget waiting = new FairBudget(WAITING_BYTES_MAX);
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private volatile @Nullable Failed last;

  /// @param threads runs a task for a tenant or an address, or returns false
  public CachedPermissions(
      String name,
      PermissionSource source,
      Limits limits,
      BiPredicate<String, Runnable> threads,
      Clock clock) {
    this.name = name;
    this.source = source;
    this.dependsOn = source.dependsOn();
    this.limits = limits;
    this.threads = threads;
    this.clock = clock;
    this.warnings = new Interval(clock, Duration.ofSeconds(10));
  }

  /// Does not wait.
  CompletableFuture<Permissions> ask(TopicQuestion question) {
    List<String> key = dependsOn.stream().map(question::value).toList();
    long now = clock.nanos();
    Cached known = entries.get(key);
    if (known != null && (!known.answer.isDone() || now - known.untilNanos < 0)) {
      return known.answer;
    }
    var fresh = new Cached();
    fresh.bytes = 300 + key.stream().mapToLong(text -> 50 + 2L * text.length()).sum();
    String party = party(question);
    if (!waiting.take(party, fresh.bytes)) {
      return CompletableFuture.failedFuture(noted("too many clients wait for it"));
    }
    entries.put(key, fresh);
    if (!threads.test(party, () -> fetch(question, key, fresh, now))) {
      fresh.answer.completeExceptionally(new IOException("the node is stopping"));
    }
    return fresh.answer;
  }

  private void fetch(TopicQuestion question, List<String> key, Cached entry, long askedNanos) {
    waiting.giveBack(party(question), entry.bytes);
    try {
      if (clock.nanos() - askedNanos > limits.timeout.toNanos()) {
        throw new IOException("it answers too slowly for this many clients");
      }
      requests.incrementAndGet();
      Permissions answer = source.fetch(question);
      entry.bytes += answer.bytes();
      keep(key, entry, limits.cacheTime);
      entry.answer.complete(answer);
    } catch (IOException | RuntimeException e) {
      IOException failure = noted(Remote.oneLine(String.valueOf(e.getMessage())));
      if (warnings.tryStart()) {
        LOG.warn(
            "{} gives no decision about {}: {}",
            name,
            Remote.oneLine(question.client().clientId()),
            failure.getMessage());
      }
      keep(key, entry, FAILURES_KEPT);
      entry.answer.completeExceptionally(failure);
    }
  }

  /// Tenants take turns, and so do the addresses of other clients.
  private static String party(TopicQuestion question) {
    return question.client().mount() == null
        ? question.client().network()
        : question.value("mountpoint");
  }

  private IOException noted(String why) {
    failures.incrementAndGet();
    last = new Failed(why, clock.nanos());
    return new IOException(why);
  }

  private synchronized void keep(List<String> key, Cached entry, Duration time) {
    long now = clock.nanos();
    entry.untilNanos = now + time.toNanos();
    if (entries.get(key) != entry) {
      return; // it was asked before a clear
    }
    Cached before = byAge.putLast(key, entry);
    bytes += entry.bytes - (before == null ? 0 : before.bytes);
    while (!byAge.isEmpty()
        && (bytes > limits.cacheBytes || now - byAge.firstEntry().getValue().untilNanos >= 0)) {
      Map.Entry<List<String>, Cached> oldest = byAge.pollFirstEntry();
      bytes -= oldest.getValue().bytes;
      entries.remove(oldest.getKey(), oldest.getValue());
    }
  }

  public synchronized void clear() {
    entries.clear();
    byAge.clear();
    bytes = 0;
  }

  public String name() {
    return name;
  }

  public long requests() {
    return requests.get();
  }

  public long failures() {
    return failures.get();
  }

  /// Why it has failed within the last minute, or null.
  public @Nullable String problem() {
    Failed failed = last;
    return failed != null && clock.nanos() - failed.atNanos < PROBLEM_SHOWN.toNanos()
        ? failed.why
        : null;
  }
}
