package io.relais.storage;

/// Gives room to the data that a store held when the room was first measured. Up to 1.4.0, queues
/// dropped messages at `limits.store-bytes` or at their own limit, and backlogs did not count. Such
/// data must not stop publishers at the upgrade, before an alarm could warn anybody.
///
/// The inherited size shrinks with the store, and never grows. It is 0 in a new installation.
public final class InheritedBytes {
  /// A queue is full at the latest when it holds about four times this many times the room, so that
  /// small queues go on.
  private static final int ROOM_FACTOR_MAX = 16;

  /// The inherited size follows the store in steps of this fraction, because each step is a write.
  private static final int STEP_DIVISOR = 16;

  private InheritedBytes() {}

  /// Returns the value that applies in place of `limits.store-bytes`.
  public static long raisedLimit(long totalBytes, long inheritedBytes) {
    return Math.max(totalBytes, 2 * inheritedBytes);
  }

  /// Returns the room on a disk against which queues are measured, so that only their growth
  /// counts.
  static long raisedRoom(long roomBytes, long inheritedBytes) {
    long extraBytes = inheritedBytes / StateSizes.FULL_FACTOR;
    if (roomBytes > Long.MAX_VALUE - extraBytes) {
      return Long.MAX_VALUE;
    }
    return roomBytes + Math.min(extraBytes, Math.min(roomBytes, extraBytes) * ROOM_FACTOR_MAX);
  }

  static boolean hasShrunk(long heldBytes, long inheritedBytes) {
    return heldBytes < inheritedBytes - inheritedBytes / STEP_DIVISOR;
  }
}
