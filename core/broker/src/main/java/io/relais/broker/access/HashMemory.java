package io.relais.broker.access;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Runs Argon2id hashes one at a time while the heap is nearly full, because the memory budgets
/// leave room for only one. Each hash can then cause a full garbage collection, which stops all
/// clients, so the next hash waits several times as long as that collection took.
///
/// Owner: any thread.
final class HashMemory {
  /// Room for a hash on each of the threads that check passwords.
  private static final long PLENTY_BYTES = 100 << 20;

  private static final int WAIT_PER_COLLECTION = 4;
  private static final long WAIT_MILLIS_MAX = 2_000;

  static final HashMemory OF_PROCESS =
      new HashMemory(HashMemory::freeBytes, HashMemory::collectionMillis, HashMemory::after);

  private final LongSupplier freeBytes;
  private final LongSupplier collectionMillis;
  private final LongFunction<CompletableFuture<?>> timer;
  // completes when the next hash may start; guarded by this
  private CompletableFuture<?> pause = CompletableFuture.completedFuture(true);

  /// @param collectionMillis the total time of all garbage collections so far
  /// @param timer returns a future that completes after the given milliseconds
  HashMemory(
      LongSupplier freeBytes,
      LongSupplier collectionMillis,
      LongFunction<CompletableFuture<?>> timer) {
    this.freeBytes = freeBytes;
    this.collectionMillis = collectionMillis;
    this.timer = timer;
  }

  <T> T run(Supplier<T> hash) {
    return freeBytes.getAsLong() >= PLENTY_BYTES ? hash.get() : runInTurn(hash);
  }

  private synchronized <T> T runInTurn(Supplier<T> hash) {
    pause.join();
    long before = collectionMillis.getAsLong();
    T result = hash.get();
    long collected = collectionMillis.getAsLong() - before;
    if (collected > 0) {
      pause = timer.apply(Math.min(WAIT_PER_COLLECTION * collected, WAIT_MILLIS_MAX));
    }
    return result;
  }

  private static CompletableFuture<?> after(long millis) {
    return new CompletableFuture<Boolean>().completeOnTimeout(true, millis, TimeUnit.MILLISECONDS);
  }

  private static long freeBytes() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory();
  }

  private static long collectionMillis() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .mapToLong(GarbageCollectorMXBean::getCollectionTime)
        .sum();
  }
}
