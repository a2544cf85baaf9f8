package io.relais.cluster.ordering;

import io.relais.cluster.ordering.Requests.Submission;
import io.relais.protocol.ReasonCode;
import io.relais.storage.DropReason;
import io.relais.storage.Outcome;
import io.relais.storage.table.Tables;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a reserve of free disk space. If free space falls below the reserve, the broker refuses
/// messages until free space exceeds the reserve by a quarter. This leaves room for
/// acknowledgements and deletions, so no write fails because the disk is full.
///
/// It also measures the disk's capacity for messages, from which the applier derives when a queue
/// is full.
///
/// Owner: the applier. Any thread may call the public methods.
public final class DiskSpace {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);
  static final Outcome FULL =
      new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.DISK_FULL,
          "The broker's disk is nearly full (limits.disk-reserve-bytes)");

  private static final long CHECK_INTERVAL_MILLIS = 200;
  private static final long RECLAIM_INTERVAL_MILLIS = 2_000;

  /// The capacity is measured and logged again when it may be wrong by this fraction of the room.
  private static final int PRECISION = 16;

  /// The tables' write-ahead log may take this fraction of the room.
  private static final int LOG_DIVISOR = 4;

  private static final long NEGLIGIBLE_BYTES = 16 << 10;
  private static final long WORTH_RECLAIMING_BYTES = 1 << 20;

  private final Tables tables;
  private final LongSupplier heldBytes;
  private final long reserveBytes;
  private volatile long usable; // free bytes at the last check
  private volatile long capacityBytes;
  private long heldAtCheck;
  private long heldPeak; // since space was last reclaimed
  private long taken; // bytes submitted since the last check
  // negative, so that a check is due at once on a new node, where the store's clock is still 0
  private long checkedAt = -CHECK_INTERVAL_MILLIS;
  private long reclaimedAt;
  private volatile boolean full;

  /// @param heldBytes see [io.relais.storage.StateSizes#heldBytes]
  DiskSpace(Tables tables, long reserveBytes, LongSupplier heldBytes) {
    this.tables = tables;
    this.heldBytes = heldBytes;
    this.reserveBytes = reserveBytes;
    check(0);
  }

  /// Whether the disk is so full that messages are refused. May be called from any thread.
  public boolean isFull() {
    return full;
  }

  /// Returns the free bytes in excess of the reserve. May be called from any thread.
  public long spareBytes() {
    return Math.max(0, usable - reserveBytes);
  }

  /// Returns this node's value for [io.relais.storage.Command.SetDiskCapacity], or `Long.MAX_VALUE`
  /// for a store in memory. May be called from any thread.
  public long capacityBytes() {
    return capacityBytes;
  }

  /// Whether a measured capacity differs so much from the logged one that it must be logged too.
  boolean isWorthLogging(long measuredBytes, long loggedBytes) {
    long roomBytes = Math.max(0, Math.min(measuredBytes, loggedBytes) - heldAtCheck);
    return Math.abs(measuredBytes - loggedBytes) > roomBytes / PRECISION + NEGLIGIBLE_BYTES;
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
      case REFUSED -> hasRoomForMessage(isFullElsewhere);
    };
  }

  private boolean hasRoomForMessage(boolean isFullElsewhere) {
    if (!full && usable - taken < reserveBytes) {
      markFull();
    }
    return !full && !isFullElsewhere;
  }

  /// Checks the free disk space periodically. Called between batches of commands.
  ///
  /// @return whether the disk was checked
  boolean poll(long nowMillis) {
    // In a cluster, `taken` omits the messages from other nodes.
    long grown = Math.max(taken, heldBytes.getAsLong() - heldAtCheck);
    boolean isDue =
        grown > spareBytes() / PRECISION || nowMillis - checkedAt >= CHECK_INTERVAL_MILLIS;
    if (isDue) {
      check(nowMillis);
    }
    return isDue;
  }

  private void check(long nowMillis) {
    checkedAt = nowMillis;
    taken = 0;
    usable = tables.usableBytes();
    heldAtCheck = heldBytes.getAsLong();
    heldPeak = Math.max(heldPeak, heldAtCheck);
    capacityBytes = usable == Long.MAX_VALUE ? usable : spareBytes() + heldAtCheck;
    if (!full && usable < reserveBytes) {
      markFull();
    } else if (full && usable >= reserveBytes + reserveBytes / 4) {
      full = false;
      LOG.info("The disk has {} MiB free again, so Relais accepts all messages", usable >> 20);
    }
    if (!full) {
      // Otherwise, messages that are long delivered would use up a small room.
      tables.limitLog(spareBytes() / LOG_DIVISOR);
    }
    if (nowMillis - reclaimedAt >= RECLAIM_INTERVAL_MILLIS && (full || hasWaste())) {
      reclaimedAt = nowMillis;
      heldPeak = heldAtCheck;
      tables.reclaim();
    }
  }

  /// Deleted messages count as used space until the files are rewritten. On a tight disk, they
  /// would keep queues full and the history paused. A rewrite of few messages is worth it sooner.
  private boolean hasWaste() {
    long toleratedBytes = Math.clamp(heldAtCheck, spareBytes() / PRECISION, spareBytes() / 2);
    return heldPeak - heldAtCheck > Math.max(WORTH_RECLAIMING_BYTES, toleratedBytes)
        && tables.settledBytes().isPresent();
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
