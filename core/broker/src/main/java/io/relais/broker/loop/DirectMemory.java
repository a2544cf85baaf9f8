package io.relais.broker.loop;

import io.relais.broker.loop.SharedBudget.Share;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/// Tracks the clients whose sockets have not accepted all of their output. The unsent output is
/// held in direct memory.
///
/// When the unsent output fills a quarter of its budget, memory counts as *scarce*, and each
/// [Outbox] passes on only a few KiB at a time. It then takes thousands of such clients to fill the
/// rest. Above three quarters, clients that have stopped reading are disconnected. At the limit,
/// the slowest of the other clients are disconnected too.
///
/// Owner: the loop whose clients it disconnects.
final class DirectMemory {
  /// A client that accepts no bytes for this long counts as having stopped reading.
  static final long STOPPED_MILLIS = 2_000;

  /// Like [#STOPPED_MILLIS], but for a client that only makes other clients wait for
  /// [MessageMemory], which is less urgent.
  static final long STALLED_MILLIS = 10_000;

  /// A client with unsent output.
  interface Reader {
    /// Returns how long the client has accepted no bytes.
    long idleMillis(long nowMillis);

    /// Whether a payload is being written in slices.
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
      // If this loop uses less than its share of the budget, the other loops must make room.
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
