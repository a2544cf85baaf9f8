package io.relais.broker.loop;

import io.relais.broker.loop.SharedBudget.Share;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/// Tracks the clients whose sockets have not accepted all of their output. The unsent output is
/// held in direct memory, which has a budget.
///
/// When a quarter of the budget is used, memory counts as *scarce*, and each [Outbox] writes only a
/// few KiB at a time to its channel. It then takes thousands of slow clients to fill the rest of
/// the budget. Above three quarters, clients that have stopped reading are disconnected. When the
/// budget is full, the slowest of the other clients are disconnected too.
///
/// Owner: the loop whose clients it disconnects.
final class DirectMemory {
  /// A client that accepts no bytes for this long counts as having stopped reading.
  static final long STOPPED_MILLIS = 2_000;

  /// A client that accepts no bytes of a large payload for this long is disconnected if other
  /// clients are waiting for the [MessageMemory] that the payload occupies. This is less urgent
  /// than running out of direct memory, so the time is longer than [#STOPPED_MILLIS].
  static final long STALLED_MILLIS = 10_000;

  /// A client with unsent output.
  interface Reader {
    /// Returns how long the client has accepted no bytes.
    long idleMillis(long nowMillis);

    /// Whether a large payload is being written to this client piece by piece, and so is being kept
    /// in memory.
    boolean holdsPayload();

    /// Ends the connection, and releases its memory.
    void crowdOut();
  }

  private final Share budget;
  private final MessageMemory messages;
  private final Executor loop;
  private final Set<Reader> readers = new HashSet<>();
  private long loopBytes;
  private long nowMillis;
  private boolean isCheckScheduled;

  DirectMemory(Share budget, MessageMemory messages, Executor loop) {
    this.budget = budget;
    this.messages = messages;
    this.loop = loop;
  }

  boolean isScarce() {
    return budget.usedBytes() > budget.bytesMax() / 4;
  }

  /// Called when the size of a client's unsent output has changed.
  void onUnsent(Reader reader, long bytesBefore, long bytes) {
    budget.charge(bytes - bytesBefore);
    loopBytes += bytes - bytesBefore;
    if (bytes == 0) {
      readers.remove(reader);
    } else if (bytesBefore == 0) {
      readers.add(reader);
    }
    if (bytes > bytesBefore && budget.isFull() && !isCheckScheduled) {
      isCheckScheduled = true;
      loop.execute(this::check); // later, because the caller may be in the middle of a delivery
    }
  }

  void onTick(long millis) {
    nowMillis = millis;
    check();
  }

  private void check() {
    isCheckScheduled = false;
    if (!isNearlyFull() && !messages.isRoomWanted(nowMillis)) {
      return;
    }
    record Idle(Reader reader, long millis) {}
    List<Idle> longestFirst =
        readers.stream()
            .map(reader -> new Idle(reader, reader.idleMillis(nowMillis)))
            .sorted(Comparator.comparingLong(Idle::millis).reversed())
            .toList();
    boolean wasFull = budget.isFull();
    for (Idle idle : longestFirst) {
      // When the budget is full, disconnect clients that are still reading only if this loop uses
      // more than its share. Otherwise, the other loops must make room.
      boolean mustShrink = wasFull && loopBytes > budget.bytesMax() / 4 * 3 / messages.loops();
      boolean blocksOutput = isNearlyFull() && (mustShrink || idle.millis >= STOPPED_MILLIS);
      boolean blocksPayloads =
          idle.millis >= STALLED_MILLIS
              && idle.reader.holdsPayload()
              && messages.isRoomWanted(nowMillis);
      if (blocksOutput || blocksPayloads) {
        idle.reader.crowdOut();
      }
    }
  }

  private boolean isNearlyFull() {
    return budget.usedBytes() > budget.bytesMax() / 4 * 3;
  }
}
