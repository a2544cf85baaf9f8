package io.relais.storage;

/// The size of the store's data, for metrics. The applier writes it, and any thread may read it.
public final class StateSizes {
  volatile int sessions;
  volatile int subscriptions;
  volatile long heapBytes;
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

  /// The estimated heap usage of sessions and subscriptions.
  public long heapBytes() {
    return heapBytes;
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
