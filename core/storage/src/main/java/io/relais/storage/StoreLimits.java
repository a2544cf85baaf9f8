package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.IntToLongFunction;

/// The limits of the state. They are a part of it, so every node applies the same ones.
///
/// @param queueMessages entries in the queue of a session
/// @param queueBytes size of the queue of a session
/// @param rejectWhenFull if a queue is full: true: refuse new messages; false: drop the oldest
///   entry that is not in flight
/// @param retainedMessages topics with a retained message
/// @param delayedMessages messages that are published later
/// @param totalBytes size of all messages, each counted once
/// @param sessions persistent sessions
/// @param heapBytes memory for sessions and subscriptions, see [Usage]. Users may use an additional
///   quarter of this, and each collection of documents a sixteenth
public record StoreLimits(
    int queueMessages,
    long queueBytes,
    boolean rejectWhenFull,
    int retainedMessages,
    int delayedMessages,
    long totalBytes,
    int sessions,
    long heapBytes) {
  private static final int HEAP = 7; // the index of its field

  public StoreLimits {
    if (queueMessages < 1 || queueBytes < 1 || totalBytes < 1 || sessions < 1) {
      throw new IllegalArgumentException("Queue, byte and session limits must be at least 1");
    }
  }

  /// As in release 5b12257.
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

  /// These limits, with the values that differ between two others taken from the second.
  public StoreLimits withChanges(StoreLimits from, StoreLimits to) {
    return of(i -> from.number(i) == to.number(i) ? number(i) : to.number(i));
  }

  /// These limits, with each value that all of the others have. The heap is the smallest of theirs.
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

  /// @param heap how much of it the node may use
  public static StoreLimits defaults(long heap) {
    return new StoreLimits(
        100_000, 256L << 20, false, 1_000_000, 100_000, heap / 2, 1_000_000, heap / 5 * 2);
  }
}
