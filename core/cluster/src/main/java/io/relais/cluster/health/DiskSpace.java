package io.relais.cluster.health;

import io.relais.cluster.Lane;
import io.relais.cluster.ordering.Requests.Submission;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Outcome;
import io.relais.storage.table.Tables;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a part of the disk free. If less is free, the broker refuses messages until there is a
/// quarter more than the reserve. So acknowledgements and deletions always have room, and no write
/// fails because the disk is full.
///
/// Owner: the applier. Any thread may call [#isFull] and [#spareBytes].
public final class DiskSpace {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);
  public static final Outcome FULL =
      new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.DISK_FULL,
          "The broker's disk is nearly full (limits.disk-reserve-bytes)");

  private static final long CHECK_INTERVAL_MILLIS = 200;
  private static final long RECLAIMS_EACH_MILLIS = 2_000;

  private final Tables tables;
  private final long reserveBytes;
  private volatile long usable; // as of the last look
  private long taken; // since then
  private long lookedAt = -CHECK_INTERVAL_MILLIS; // the log time of an empty node begins at 0
  private long reclaimedAt;
  private volatile boolean full;

  public DiskSpace(Tables tables, long reserveBytes) {
    this.tables = tables;
    this.reserveBytes = reserveBytes;
    poll(0, true);
  }

  /// Any thread.
  public boolean isFull() {
    return full;
  }

  /// What is free beyond the reserve. Any thread.
  public long spareBytes() {
    return Math.max(0, usable - reserveBytes);
  }

  /// Counts what a command stores, and says whether there is room for it. If a disk is nearly full,
  /// only messages are refused.
  ///
  /// @param isFullElsewhere whether the disk of another node is nearly full. All nodes store the
  ///   same messages
  public boolean hasRoomFor(Submission submission, boolean isFullElsewhere) {
    int bytes = submission.bytes();
    if (bytes == 0) {
      return true;
    }
    if (submission.command instanceof Command.Claim
        || submission.command instanceof Command.KeepBirth) {
      return takesWill(bytes);
    }
    boolean hasRoom = takes(bytes) && !isFullElsewhere;
    Lane.Series series = submission.series;
    if (series == null) {
      return hasRoom;
    }
    series.isRefused |= !hasRoom;
    return !series.isRefused;
  }

  private boolean takes(int bytes) {
    taken += bytes;
    if (!full && usable - taken < reserveBytes) {
      close();
    }
    return !full;
  }

  /// Wills may use half of the reserve, because clients that connect to empty their queues have
  /// wills too. So may Sparkplug births, because all later data of their device depends on them.
  private boolean takesWill(int bytes) {
    taken += bytes;
    return usable - taken >= reserveBytes / 2;
  }

  /// Called between batches. Checks the disk from time to time.
  public void poll(long nowMillis) {
    poll(nowMillis, usable - 2 * taken < reserveBytes && taken > 0);
  }

  private void poll(long nowMillis, boolean atOnce) {
    if (!atOnce && nowMillis - lookedAt < CHECK_INTERVAL_MILLIS) {
      return;
    }
    lookedAt = nowMillis;
    taken = 0;
    usable = tables.usableBytes();
    if (!full && usable < reserveBytes) {
      close();
    } else if (full && usable >= reserveBytes + reserveBytes / 4) {
      full = false;
      LOG.info("The disk has {} MiB free again, so Relais accepts all messages", usable >> 20);
    }
    if (full && nowMillis - reclaimedAt >= RECLAIMS_EACH_MILLIS) {
      reclaimedAt = nowMillis;
      tables.reclaim();
    }
  }

  private void close() {
    full = true;
    LOG.warn(
        "The disk has only {} MiB free, less than the reserve of {} MiB"
            + " (limits.disk-reserve-bytes): Relais refuses messages that it has to store until"
            + " there is more space",
        Math.max(0, usable - taken) >> 20,
        reserveBytes >> 20);
  }
}
