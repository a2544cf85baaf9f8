package io.relais.broker.rate;

import io.relais.broker.settings.RateConfiguration;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The token buckets for one kind of rate limit (per client, user, address or listener), keyed by
/// client ID, user name, address or listener name. An entry is evicted when no connection uses it
/// and its buckets have refilled completely.
///
/// Owner: any loop, when clients connect or disconnect. Publishing a message needs no lookup here.
/// Limits: at most `namesMax` names. All further names share one [Allowance]. Reports of consumed
/// tokens that are waiting to be sent to the other nodes are capped at [#USED_BYTES_MAX], and
/// further reports are discarded.
final class Allowances {
  private static final int EVICTION_CHECKS_MAX = 4; // eviction candidates checked per lookup

  private static final int USED_BYTES_MAX = 4 << 20;

  /// Tokens that were consumed on this node and have not been reported to the other nodes yet.
  private record Use(String name, Allowance.Kind kind, long nanos) {
    int bytes() {
      return 64 + name.length();
    }
  }

  private record Waiting(String name, long atMillis) {}

  private final RateConfiguration limits;
  private final int loops;
  private final long namesMax;
  private final ConcurrentHashMap<String, Allowance> byName = new ConcurrentHashMap<>();
  private final ConcurrentLinkedQueue<Waiting> unused = new ConcurrentLinkedQueue<>();
  private final Allowance overflow;
  private final boolean shared;
  private final ConcurrentLinkedQueue<Use> used = new ConcurrentLinkedQueue<>();
  private final AtomicInteger usedBytes = new AtomicInteger();

  /// @param shared whether the limits apply to all nodes of a cluster together
  Allowances(RateConfiguration limits, int loops, long namesMax, boolean shared) {
    this.shared = shared;
    this.limits = limits;
    this.loops = loops;
    this.namesMax = namesMax;
    this.overflow = new Allowance(limits, loops, null);
  }

  /// Takes a token for a connection attempt, and returns whether one was available.
  ///
  /// @param name the client ID, user name, address or listener, or null if no limit applies
  boolean mayConnect(@Nullable String name, long nowMillis) {
    if (name == null || limits.connections() == 0) {
      return true;
    }
    evictUnused(nowMillis);
    return of(name, nowMillis, 0).mayConnect(nowMillis);
  }

  /// Returns the allowance for a connection, which must later [#release] it.
  ///
  /// @return null if no limit applies
  @Nullable Allowance use(@Nullable String name, long nowMillis) {
    if (name == null
        || limits.messages() == 0 && limits.messageBytes() == 0 && limits.subscribes() == 0) {
      return null;
    }
    evictUnused(nowMillis);
    return of(name, nowMillis, 1);
  }

  private Allowance of(String name, long nowMillis, int connections) {
    boolean full = byName.mappingCount() >= namesMax;
    Allowance found =
        byName.compute(
            name,
            (unused, existing) -> {
              if (existing == null && full) {
                return null;
              }
              Allowance allowance = existing == null ? create(name) : existing;
              allowance.connections += connections;
              queueForEviction(name, allowance, nowMillis);
              return allowance;
            });
    return found == null ? overflow : found;
  }

  private Allowance create(String name) {
    return new Allowance(
        limits, loops, shared ? (kind, nanos) -> onUsed(new Use(name, kind, nanos)) : null);
  }

  void release(String name, Allowance held, long nowMillis) {
    byName.computeIfPresent(
        name,
        (unused, allowance) -> {
          if (allowance == held) {
            allowance.connections--;
            queueForEviction(name, allowance, nowMillis);
          }
          return allowance;
        });
  }

  private void queueForEviction(String name, Allowance allowance, long nowMillis) {
    if (allowance.connections == 0 && !allowance.isEvictionQueued) {
      allowance.isEvictionQueued = true;
      unused.add(new Waiting(name, nowMillis + 1_000));
    }
  }

  private void evictUnused(long nowMillis) {
    for (int i = 0; i < EVICTION_CHECKS_MAX; i++) {
      Waiting next = unused.peek();
      if (next == null || nowMillis < next.atMillis || !unused.remove(next)) {
        return;
      }
      byName.computeIfPresent(
          next.name,
          (name, allowance) -> {
            allowance.isEvictionQueued = false;
            if (allowance.connections == 0 && allowance.isFull(nowMillis)) {
              return null;
            }
            queueForEviction(name, allowance, nowMillis);
            return allowance;
          });
    }
  }

  int size() {
    return byName.size();
  }

  // ---- other nodes

  private void onUsed(Use use) {
    if (usedBytes.get() < USED_BYTES_MAX) {
      usedBytes.addAndGet(use.bytes());
      used.add(use);
    }
  }

  boolean hasUse() {
    return !used.isEmpty();
  }

  /// Writes the token consumption that has not been reported to the other nodes yet, see
  /// [Rates#writeUse].
  boolean writeUse(ByteWriter to) {
    int count = used.size();
    to.variable(count);
    for (int i = 0; i < count; i++) {
      Use use = used.remove();
      usedBytes.addAndGet(-use.bytes());
      to.sized(use.name).u1(use.kind.ordinal()).variable(use.nanos);
    }
    return count > 0;
  }

  void readUse(ByteReader from, long nowMillis) {
    Allowance.Kind[] kinds = Allowance.Kind.values();
    for (int left = from.variableInt(); left > 0; left--) {
      evictUnused(nowMillis);
      of(from.string(), nowMillis, 0).chargeRemote(kinds[from.u1()], from.variable(), nowMillis);
    }
  }
}
