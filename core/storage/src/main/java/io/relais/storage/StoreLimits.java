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
/// @param queueMessages the maximum number of entries in a queue, see [#withoutQueueLimits]
/// @param queueBytes the maximum size of a queue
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
  // the indexes with which the `number` method returns `totalBytes` and `heapBytes`
  private static final int TOTAL = 5;
  private static final int HEAP = 7;

  /// The most entries that a queue without limits accepts from publishers. A queue counts its
  /// entries in an `int`, whose remaining range is for messages that were accepted earlier.
  private static final int QUEUE_MESSAGES_MAX = 2_000_000_000;

  private static final long QUEUE_BYTES_MAX = 1L << 60;

  public StoreLimits {
    if (queueMessages < 1 || queueBytes < 1 || totalBytes < 1 || sessions < 1) {
      throw new IllegalArgumentException("Queue, byte and session limits must be at least 1");
    }
  }

  /// Returns these limits for queues that drop nothing and have no limit of their own. Earlier
  /// releases understand these values too, so they also work before an upgrade is finalized.
  public StoreLimits withoutQueueLimits() {
    return new StoreLimits(
        QUEUE_MESSAGES_MAX,
        QUEUE_BYTES_MAX,
        true,
        retainedMessages,
        delayedMessages,
        totalBytes,
        sessions,
        heapBytes);
  }

  public StoreLimits withTotalBytes(long bytes) {
    return of(i -> i == TOTAL ? bytes : number(i));
  }

  public boolean hasQueueLimits() {
    return queueMessages != QUEUE_MESSAGES_MAX || queueBytes != QUEUE_BYTES_MAX || !rejectWhenFull;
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
        number.applyAsLong(TOTAL),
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
        QUEUE_MESSAGES_MAX,
        QUEUE_BYTES_MAX,
        true,
        1_000_000,
        100_000,
        heap / 2,
        1_000_000,
        heap / 5 * 2);
  }
}
