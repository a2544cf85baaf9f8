package io.relais.cluster.health;

import io.relais.storage.SetAsideList;
import io.relais.storage.State;
import io.relais.storage.StreamState;
import io.relais.storage.table.Tables;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Reclaims the disk space of deleted data. The store's tables compact their files only while new
/// data arrives, so an idle node would otherwise never free that space.
///
/// The files are rewritten when they are more than twice as large as their live data. A rewrite
/// then writes fewer bytes than it frees. The amount of live data is an estimate that can be too
/// low, so any excess that remains after a rewrite counts as live, and does not trigger another
/// rewrite.
///
/// Owner: the applier.
public final class SpaceReclaimer {
  static final long CHECK_INTERVAL_MILLIS = 20_000;

  /// How much wasted disk space is tolerated without rewriting the tables' files. This is larger
  /// than the tables' write buffer, because the tables free that much space by themselves.
  static final long TOLERATED_BYTES = 80 << 20;

  private static final int QUEUE_ENTRY_BYTES = 40;

  private final Tables tables;
  private final LongSupplier liveBytes;
  private long checkedAtMillis;
  private boolean wasWasteful; // whether the files wasted too much space at the last check
  private boolean isReclaiming;
  private long liveBytesAtReclaim;
  private long unexplainedBytes;

  public SpaceReclaimer(Tables tables, State state) {
    this(tables, () -> liveBytes(state));
  }

  SpaceReclaimer(Tables tables, LongSupplier liveBytes) {
    this.tables = tables;
    this.liveBytes = liveBytes;
  }

  private static long liveBytes(State state) {
    return state.sizes().bytes()
        + state.sizes().heapBytes()
        + state.sizes().queuedMessages() * QUEUE_ENTRY_BYTES
        + state.setAside().all().stream().mapToLong(SetAsideList::bytes).sum()
        + Stream.concat(state.streams().all().stream(), state.replayStreams().all().stream())
            .mapToLong(StreamState::bytes)
            .sum();
  }

  /// Rewrites the tables' files if they waste too much space. Called between batches of commands.
  ///
  /// @return whether a rewrite has ended since the last call
  public boolean poll(long nowMillis) {
    if (nowMillis - checkedAtMillis < CHECK_INTERVAL_MILLIS) {
      return false;
    }
    checkedAtMillis = nowMillis;
    OptionalLong fileBytes = tables.settledBytes();
    if (fileBytes.isEmpty()) {
      return false;
    }
    boolean hasEnded = isReclaiming;
    if (hasEnded) {
      isReclaiming = false;
      unexplainedBytes = Math.max(0, fileBytes.getAsLong() - 2 * liveBytesAtReclaim);
    }
    long live = liveBytes.getAsLong();
    long excess = Math.max(0, fileBytes.getAsLong() - 2 * live);
    unexplainedBytes = Math.min(unexplainedBytes, excess);
    boolean isWasteful = excess > unexplainedBytes + TOLERATED_BYTES;
    // wait for a second check, because a busy node often compacts by itself meanwhile
    if (isWasteful && wasWasteful) {
      isReclaiming = true;
      liveBytesAtReclaim = live;
      tables.reclaim();
    }
    wasWasteful = isWasteful && !isReclaiming;
    return hasEnded;
  }
}
