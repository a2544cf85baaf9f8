package io.relais.features.telemetry.history;

import org.jspecify.annotations.Nullable;

/// Counts the bytes of the attempts to copy another node's history.
///
/// Owner: the lock of [Completeness].
final class CopyProgress {
  private @Nullable String source;
  private long copiedBytes;
  private long totalBytes;
  private long mostCopiedBytes; // of all attempts
  private boolean lacksRoom;

  void onStarted(String from, long bytes) {
    source = from;
    totalBytes = bytes;
    lacksRoom = false;
  }

  /// @return whether this attempt is now further than all earlier attempts
  boolean onReceived(long bytes) {
    copiedBytes = Math.min(totalBytes, copiedBytes + bytes);
    boolean isFurther = copiedBytes > mostCopiedBytes;
    mostCopiedBytes = Math.max(mostCopiedBytes, copiedBytes);
    return isFurther;
  }

  void onEnded(boolean isDiskTooSmall) {
    source = null;
    copiedBytes = 0;
    totalBytes = 0;
    lacksRoom = isDiskTooSmall;
  }

  void forgetAttempts() {
    mostCopiedBytes = 0;
    lacksRoom = false;
  }

  /// @return null if no attempt is running
  @Nullable String source() {
    return source;
  }

  long copiedBytes() {
    return copiedBytes;
  }

  long totalBytes() {
    return totalBytes;
  }

  boolean lacksRoom() {
    return lacksRoom;
  }

  /// After the last byte, the node checks and syncs the copy, which reports no progress.
  boolean isFinishing() {
    return totalBytes > 0 && copiedBytes == totalBytes;
  }
}
