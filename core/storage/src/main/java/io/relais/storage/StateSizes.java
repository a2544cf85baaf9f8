package io.relais.storage;

/// The size of the store's data, for metrics. The applier writes it, and any thread may read it.
public final class StateSizes {
  /// A queue or a backlog is full when it holds this many times the room that is left. One
  /// abandoned queue therefore stops at 80% of the space, and smaller queues go on.
  public static final int FULL_FACTOR = 4;

  volatile int sessions;
  volatile int subscriptions;
  volatile long heapBytes;
  volatile long deliveryBytes;
  volatile long tablesHeapBytes;
  volatile long tablesHeapBytesMax = Long.MAX_VALUE;
  volatile long queuedMessages;
  volatile long bytes;
  volatile long heldBytes;
  volatile long roomBytes = Long.MAX_VALUE;
  volatile long physicalRoomBytes = Long.MAX_VALUE;
  volatile boolean isNearLimit;
  volatile int retainedMessages;
  volatile long retainedBytes;
  volatile int delayedMessages;

  /// The number of persistent sessions.
  public int sessions() {
    return sessions;
  }

  public int subscriptions() {
    return subscriptions;
  }

  /// The estimated heap usage of sessions, subscriptions and shared queues.
  public long heapBytes() {
    return heapBytes;
  }

  /// Like [#heapBytes], plus the state of unfinished deliveries. That part can differ between
  /// replicas, and after a restart.
  public long wholeHeapBytes() {
    return heapBytes + deliveryBytes;
  }

  /// The heap that the records of a store in memory need, or 0 for a store on disk.
  public long tablesHeapBytes() {
    return tablesHeapBytes;
  }

  /// The value of [#tablesHeapBytes] from which the store refuses new messages.
  public long tablesHeapBytesMax() {
    return tablesHeapBytesMax;
  }

  public long queuedMessages() {
    return queuedMessages;
  }

  /// The size of all messages and wills. A message counts once, even if several queues contain it.
  public long bytes() {
    return bytes;
  }

  /// [#bytes], plus the backlogs and the set-aside messages.
  public long heldBytes() {
    return heldBytes;
  }

  /// How many more bytes the store can hold, see [Usage#roomBytes].
  public long roomBytes() {
    return roomBytes;
  }

  /// Like [#roomBytes], but without regard to `limits.store-bytes`.
  public long physicalRoomBytes() {
    return physicalRoomBytes;
  }

  /// Whether the store holds so much that it may refuse a message.
  public boolean isNearLimit() {
    return isNearLimit;
  }

  static boolean isFull(long queueBytes, long roomBytes) {
    return queueBytes > 0 && queueBytes / FULL_FACTOR >= roomBytes;
  }

  /// The size at which a queue or a backlog becomes full, if nothing else uses up the room.
  ///
  /// @param roomBytes the room that is left while it holds `queueBytes`
  public static double fullBytes(long queueBytes, long roomBytes) {
    return ((double) queueBytes + (double) roomBytes) * FULL_FACTOR / (FULL_FACTOR + 1);
  }

  public int retainedMessages() {
    return retainedMessages;
  }

  public long retainedBytes() {
    return retainedBytes;
  }

  public int delayedMessages() {
    return delayedMessages;
  }
}
