package io.relais.cluster.ordering;

import io.relais.cluster.Lane;
import io.relais.cluster.ordering.Requests.Submission;
import io.relais.protocol.ReasonCode;
import io.relais.storage.DropReason;
import io.relais.storage.Outcome;
import io.relais.storage.table.Tables;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a reserve of free disk space. If free space falls below the reserve, the broker refuses
/// messages until free space exceeds the reserve by a quarter. This leaves room for
/// acknowledgements and deletions, so no write fails because the disk is full.
///
/// Owner: the applier. Any thread may call [#isFull] and [#spareBytes].
public final class DiskSpace {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);
  static final Outcome FULL =
      new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.DISK_FULL,
          "The broker's disk is nearly full (limits.disk-reserve-bytes)");

  private static final long CHECK_INTERVAL_MILLIS = 200;
  private static final long RECLAIM_INTERVAL_MILLIS = 2_000;

  private final Tables tables;
  private final long reserveBytes;
  private volatile long usable; // free bytes at the last check
  private long taken; // bytes submitted since the last check
  // negative, so that a check is due at once on a new node, where the store's clock is still 0
  private long checkedAt = -CHECK_INTERVAL_MILLIS;
  private long reclaimedAt;
  private volatile boolean full;

  DiskSpace(Tables tables, long reserveBytes) {
    this.tables = tables;
    this.reserveBytes = reserveBytes;
    poll(0, true);
  }

  /// Whether the disk is so full that messages are refused. May be called from any thread.
  public boolean isFull() {
    return full;
  }

  /// Returns the free bytes in excess of the reserve. May be called from any thread.
  public long spareBytes() {
    return Math.max(0, usable - reserveBytes);
  }

  /// Counts the bytes that a command stores, and returns whether there is room for them. If a disk
  /// is nearly full, only messages are refused.
  ///
  /// @param isFullElsewhere whether the disk of another node is nearly full, which matters because
  ///   all nodes store the same messages
  boolean hasRoomFor(Submission submission, boolean isFullElsewhere) {
    long bytes = submission.bytes();
    taken += bytes;
    return switch (submission.cost.onFullDisk()) {
      case ACCEPTED -> true;
      case USES_HALF_OF_RESERVE -> usable - taken >= reserveBytes / 2;
      case REFUSED -> hasRoomForMessage(submission, isFullElsewhere);
    };
  }

  private boolean hasRoomForMessage(Submission submission, boolean isFullElsewhere) {
    if (!full && usable - taken < reserveBytes) {
      markFull();
    }
    boolean hasRoom = !full && !isFullElsewhere;
    Lane.Series series = submission.series;
    if (series == null) {
      return hasRoom;
    }
    series.isRefused |= !hasRoom;
    return !series.isRefused;
  }

  /// Checks the free disk space periodically. Called between batches of commands.
  void poll(long nowMillis) {
    poll(nowMillis, usable - 2 * taken < reserveBytes && taken > 0);
  }

  private void poll(long nowMillis, boolean atOnce) {
    if (!atOnce && nowMillis - checkedAt < CHECK_INTERVAL_MILLIS) {
      return;
    }
    checkedAt = nowMillis;
    taken = 0;
    usable = tables.usableBytes();
    if (!full && usable < reserveBytes) {
      markFull();
    } else if (full && usable >= reserveBytes + reserveBytes / 4) {
      full = false;
      LOG.info("The disk has {} MiB free again, so Relais accepts all messages", usable >> 20);
    }
    if (full && nowMillis - reclaimedAt >= RECLAIM_INTERVAL_MILLIS) {
      reclaimedAt = nowMillis;
      tables.reclaim();
    }
  }

  private void markFull() {
    full = true;
    LOG.warn(
        "The disk has only {} MiB free, less than the reserve of {} MiB"
            + " (limits.disk-reserve-bytes): Relais refuses messages that it has to store until"
            + " there is more space",
        Math.max(0, usable - taken) >> 20,
        reserveBytes >> 20);
  }
}
