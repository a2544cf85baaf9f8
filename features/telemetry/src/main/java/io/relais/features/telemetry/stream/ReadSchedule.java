package io.relais.features.telemetry.stream;

import io.relais.cluster.Store;
import io.relais.runtime.Clock;
import io.relais.storage.StreamState;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Decides how far a sink may read the stored messages of its data rules when the store batches its
/// disk syncs. Reading an unsynced message forces a sync, so a sink normally reads only messages
/// that are already synced. It reads further if the messages have been requested, or if many are
/// waiting.
///
/// Owner: the thread that writes to the sink. Any thread may call [#request] and [#isBacklogLarge].
public final class ReadSchedule {
  private static final long LARGE_BACKLOG_BYTES = 1 << 20;

  /// How long after a large backlog the next one is expected.
  private static final Duration BUSY_TIME = Duration.ofMinutes(1);

  private final Store store;
  private final Clock clock;
  private final Follower.Task task;
  // requested end offsets, by stream ID
  private final Map<Long, Long> requested = new ConcurrentHashMap<>();
  private volatile Supplier<Duration> writeInterval = () -> Duration.ZERO;
  private long nextWriteNanos;
  private long busyUntilNanos;
  private boolean isWriteDue;

  ReadSchedule(Store store, Clock clock, Follower.Task task) {
    this.store = store;
    this.clock = clock;
    this.task = task;
    nextWriteNanos = clock.nanos();
    busyUntilNanos = nextWriteNanos;
  }

  /// Sets the minimum interval between regular writes to the sink. Even messages that the store has
  /// already synced to disk wait for it. This saves syncs for a sink that syncs each of its own
  /// writes, such as the history.
  public void setWriteInterval(Supplier<Duration> interval) {
    writeInterval = interval;
  }

  /// Requests that all messages before the given offset be written immediately.
  public void request(StreamState stream, long below) {
    requested.merge(stream.id(), below, Math::max);
  }

  /// Starts one pass over the sink's data rules. It decides once, for all rules, whether a regular
  /// write is due, so that their messages can share one write.
  void beginTurn() {
    isWriteDue = clock.nanos() - nextWriteNanos >= 0;
  }

  /// Whether messages that were requested with [#request] have not been written to the sink yet.
  ///
  /// @param offset the offset up to which the messages in `stream` have been written
  boolean isRequested(StreamState stream, long offset) {
    Long below = requested.get(stream.id());
    if (below != null && below <= offset) {
      requested.remove(stream.id(), below);
    }
    return below != null && below > offset;
  }

  /// Returns the offset (exclusive) up to which the messages in `stream` may now be read for the
  /// sink.
  long end(StreamState stream, long offset) {
    if (offset >= stream.next() || task.forcesSyncs() || store.syncDelay().isZero()) {
      return stream.next();
    }
    if (isBacklogLarge(stream, offset)) {
      busyUntilNanos = clock.nanos() + BUSY_TIME.toNanos();
      return stream.next();
    }
    long synced = store.streams().syncedOffset(stream);
    long end = Math.clamp(requested.getOrDefault(stream.id(), offset), offset, stream.next());
    if (isWriteDue && synced > offset) {
      nextWriteNanos = clock.nanos() + writeInterval.get().toNanos();
      return Math.max(end, synced);
    }
    return end;
  }

  /// Whether few messages arrive, and no regular write is due within the given time.
  boolean isQuietFor(Duration time) {
    long now = clock.nanos();
    return now - busyUntilNanos >= 0 && nextWriteNanos - now >= time.toNanos();
  }

  /// Whether a full batch is waiting, or so much data that a further delay could make the backlog
  /// reach its size limit or become full.
  boolean isBacklogLarge(StreamState stream, long offset) {
    return stream.next() - offset >= task.batchPoints()
        || waitingBytes(stream, offset)
            >= Math.min(LARGE_BACKLOG_BYTES, store.streams().fairShareBytes() / 4);
  }

  /// Estimates the size of the messages from the given offset to the end of the stream.
  public static long waitingBytes(StreamState stream, long offset) {
    return stream.bytesOf(stream.gaps().countOutside(offset, stream.next()));
  }
}
