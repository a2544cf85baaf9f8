package io.relais.storage;

/// The size of the store's data, for metrics. The applier writes it, and any thread may read it.
public final class StateSizes {
  volatile int sessions;
  volatile int subscriptions;
  volatile long heapBytes;
  volatile long deliveryBytes;
  volatile long tablesHeapBytes;
  volatile long tablesHeapBytesMax = Long.MAX_VALUE;
  volatile long queuedMessages;
  volatile long bytes;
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
