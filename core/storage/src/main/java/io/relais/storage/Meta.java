package io.relais.storage;

import io.relais.storage.table.ByteReader;

/// The record of [Keys#META], which every batch writes again. It contains the position, the time,
/// and the size of the state.
///
/// @param syncedPosition the last position that is known to be synced
/// @param logTimeMillis the log time of the last command
/// @param wallMillis the system time of the last commit; 0: there was none
/// @param lastNumber the last number that was assigned
/// @param queuedMessages entries of all queues, except those that have ended
/// @param bytes size of all messages and wills, each counted once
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

  /// The numbers in the order of the batch's head.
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
