package io.relais.storage;

import io.relais.storage.table.ByteReader;

/// The [Keys#META] record, which is rewritten with every batch of commands. It contains the number
/// of applied commands (`position`), the time, and the size of the stored data.
///
/// @param syncedPosition the number of commands that are known to be synced to disk
/// @param logTimeMillis the time on the store's clock after the last command
/// @param wallMillis the system time of the last commit, or 0 if there has been none
/// @param lastNumber the last unique number that was assigned to a queue, a message or a scheduled
///   event
/// @param queuedMessages the number of entries in all queues, excluding deleted queues
/// @param bytes the size of all messages and wills. A message counts once, even if several queues
///   contain it
public record Meta(
    long position,
    long syncedPosition,
    long logTimeMillis,
    long wallMillis,
    long lastNumber,
    long queuedMessages,
    long bytes,
    int retainedMessages,
    long retainedBytes,
    int delayedMessages) {

  public static final Meta EMPTY = new Meta(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  /// Returns the values in the order in which they appear in the batch header.
  public long[] numbers() {
    return new long[] {
      position,
      syncedPosition,
      logTimeMillis,
      wallMillis,
      lastNumber,
      queuedMessages,
      bytes,
      retainedMessages,
      retainedBytes,
      delayedMessages
    };
  }

  public static Meta read(ByteReader from) {
    return new Meta(
        from.u8(),
        from.u8(),
        from.u8(),
        from.u8(),
        from.u8(),
        from.u8(),
        from.u8(),
        (int) from.u8(),
        from.u8(),
        (int) from.u8());
  }
}
