package io.relais.broker.rate;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The limits of all clients, users, addresses or listeners, by name. They are forgotten when no
/// connection uses them and everything is paid for.
///
/// Owner: any loop, when clients connect or disconnect. Messages do not use it. Limits: a number of
/// names. All further ones share one limit. Use that waits for the other nodes is forgotten above
/// [#USED_BYTES_MAX].
final class Allowances {
  private static final int LOOKED_AT = 4; // of those that wait, for each that comes

  private static final int USED_BYTES_MAX = 4 << 20;

  /// Use that the other nodes do not know yet.
  private record Use(String name, Allowance.Kind kind, long nanos) {
    int bytes() {
      return 64 + name.length();
    }
  }

  private record Waiting(String name, long atMillis) {}

  private final RateLimits limits;
  private final int loops;
  private final long namesMax;
  private final ConcurrentHashMap<String, Allowance> byName = new ConcurrentHashMap<>();
  private final ConcurrentLinkedQueue<Waiting> unused = new ConcurrentLinkedQueue<>();
  private final Allowance ofOthers;
  private final boolean shared;
  private final ConcurrentLinkedQueue<Use> used = new ConcurrentLinkedQueue<>();
  private final AtomicInteger usedBytes = new AtomicInteger();

  /// @param shared whether the limits apply to all nodes of a cluster together
  Allowances(RateLimits limits, int loops, long namesMax, boolean shared) {
    this.shared = shared;
    this.limits = limits;
    this.loops = loops;
    this.namesMax = namesMax;
    this.ofOthers = new Allowance(limits, loops, null);
  }

  /// @param name null: unlimited
  boolean mayConnect(@Nullable String name, long nowMillis) {
    if (name == null || limits.connections() == 0) {
      return true;
    }
    forget(nowMillis);
    return of(name, nowMillis, 0).mayConnect(nowMillis);
  }

  /// Returns the limits for a connection, which must [#release] them.
  ///
  /// @return null: unlimited
  @Nullable Allowance use(@Nullable String name, long nowMillis) {
    if (name == null
        || limits.messages() == 0 && limits.messageBytes() == 0 && limits.subscribes() == 0) {
      return null;
    }
    forget(nowMillis);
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
              await(name, allowance, nowMillis);
              return allowance;
            });
    return found == null ? ofOthers : found;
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
            await(name, allowance, nowMillis);
          }
          return allowance;
        });
  }

  private void await(String name, Allowance allowance, long nowMillis) {
    if (allowance.connections == 0 && !allowance.waits) {
      allowance.waits = true;
      unused.add(new Waiting(name, nowMillis + 1_000));
    }
  }

  private void forget(long nowMillis) {
    for (int i = 0; i < LOOKED_AT; i++) {
      Waiting next = unused.peek();
      if (next == null || nowMillis < next.atMillis || !unused.remove(next)) {
        return;
      }
      byName.computeIfPresent(
          next.name,
          (name, allowance) -> {
            allowance.waits = false;
            if (allowance.connections == 0 && allowance.isQuiet(nowMillis)) {
              return null;
            }
            await(name, allowance, nowMillis);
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

  /// See [Rates#writeUse].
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
      forget(nowMillis);
      of(from.string(), nowMillis, 0).pay(kinds[from.u1()], from.variable(), nowMillis);
    }
  }
}
