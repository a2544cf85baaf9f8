package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.IntToLongFunction;

/// The limits of the store. They are stored and replicated with the data, so every node applies the
/// same limits.
///
/// @param queueMessages the maximum number of entries in a session's queue
/// @param queueBytes the maximum size of a session's queue
/// @param rejectWhenFull whether a full queue refuses new messages. If false, it drops the oldest
///   entry that is not in flight
/// @param retainedMessages the maximum number of topics with a retained message
/// @param delayedMessages the maximum number of messages that are waiting to be published later
/// @param totalBytes the maximum size of all messages. A message counts once, even if several
///   queues contain it
/// @param sessions the maximum number of persistent sessions
/// @param heapBytes the maximum memory for sessions and subscriptions; see [Usage]. User accounts
///   may take an additional quarter of this amount, and each collection of [Documents], such as the
///   API keys, a sixteenth
public record StoreLimits(
    int queueMessages,
    long queueBytes,
    boolean rejectWhenFull,
    int retainedMessages,
    int delayedMessages,
    long totalBytes,
    int sessions,
    long heapBytes) {
  private static final int HEAP = 7; // the index with which the `number` method returns `heapBytes`

  public StoreLimits {
    if (queueMessages < 1 || queueBytes < 1 || totalBytes < 1 || sessions < 1) {
      throw new IllegalArgumentException("Queue, byte and session limits must be at least 1");
    }
  }

  /// The constructor of release 5b12257, kept for compatibility.
  public StoreLimits(
      int queueMessages,
      long queueBytes,
      boolean rejectWhenFull,
      int retainedMessages,
      int delayedMessages,
      long totalBytes) {
    this(
        queueMessages,
        queueBytes,
        rejectWhenFull,
        retainedMessages,
        delayedMessages,
        totalBytes,
        1_000_000,
        defaults().heapBytes);
  }

  /// Returns a copy of these limits in which each value that differs between `from` and `to` is
  /// taken from `to`.
  public StoreLimits withChanges(StoreLimits from, StoreLimits to) {
    return of(i -> from.number(i) == to.number(i) ? number(i) : to.number(i));
  }

  /// Merges the limits of several nodes into a copy of these limits. A limit changes only if all
  /// elements of `all` have the same value for it. The exception is the heap limit, which always
  /// becomes the smallest value in `all`.
  public StoreLimits withAgreed(List<StoreLimits> all) {
    return of(
        i -> {
          LongSummaryStatistics theirs =
              all.stream().mapToLong(limits -> limits.number(i)).summaryStatistics();
          return i == HEAP || theirs.getMin() == theirs.getMax() ? theirs.getMin() : number(i);
        });
  }

  private long number(int index) {
    long[] all = {
      queueMessages,
      queueBytes,
      rejectWhenFull ? 1 : 0,
      retainedMessages,
      delayedMessages,
      totalBytes,
      sessions,
      heapBytes
    };
    return all[index];
  }

  private static StoreLimits of(IntToLongFunction number) {
    return new StoreLimits(
        (int) number.applyAsLong(0),
        number.applyAsLong(1),
        number.applyAsLong(2) != 0,
        (int) number.applyAsLong(3),
        (int) number.applyAsLong(4),
        number.applyAsLong(5),
        (int) number.applyAsLong(6),
        number.applyAsLong(HEAP));
  }

  long userBytes() {
    return heapBytes / 4;
  }

  long originBytes() {
    return heapBytes / 4;
  }

  long queueCacheBytes() {
    return heapBytes / 8;
  }

  long collectionBytes() {
    return heapBytes / 16;
  }

  public void write(ByteWriter to) {
    to.variable(queueMessages).variable(queueBytes).u1(rejectWhenFull ? 1 : 0);
    to.variable(retainedMessages).variable(delayedMessages).variable(totalBytes);
    to.variable(sessions).variable(heapBytes);
  }

  public static StoreLimits read(ByteReader from) {
    try {
      return new StoreLimits(
          from.variableInt(),
          from.variable(),
          from.u1() != 0,
          from.variableInt(),
          from.variableInt(),
          from.variable(),
          from.variableInt(),
          from.variable());
    } catch (IllegalArgumentException e) {
      throw new StoreException("The stored limits are invalid: " + e.getMessage(), e);
    }
  }

  public static StoreLimits defaults() {
    return defaults(Runtime.getRuntime().maxMemory());
  }

  /// @param heap the heap size that the node may use, in bytes
  public static StoreLimits defaults(long heap) {
    return new StoreLimits(
        100_000, 256L << 20, false, 1_000_000, 100_000, heap / 2, 1_000_000, heap / 5 * 2);
  }
}
