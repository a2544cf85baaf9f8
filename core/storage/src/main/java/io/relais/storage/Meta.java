package io.relais.storage;

import io.relais.storage.table.ByteReader;

/// The [Keys#META] record, which every batch rewrites. It contains the position, the time, and the
/// size of the state.
///
/// @param syncedPosition the last position that is known to be synced
/// @param logTimeMillis the log time of the last command
/// @param wallMillis the system time of the last commit, or 0 if there has been none
/// @param lastNumber the last unique number that was assigned to a queue, a message or a scheduled
///   event
/// @param queuedMessages the number of entries in all queues, excluding queues that have ended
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
