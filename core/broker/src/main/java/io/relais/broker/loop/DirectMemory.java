package io.relais.broker.loop;

import io.relais.broker.loop.SharedBudget.Share;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/// Watches the clients whose sockets have not accepted all of their output. That output is in
/// direct memory.
///
/// When it fills a quarter of its budget, memory is *scarce*, and each [Outbox] passes on only a
/// few KiB at a time. So it takes thousands of such clients to fill the rest. From three quarters
/// on, clients that have stopped reading are disconnected, and at the limit, also the slowest
/// others.
///
/// Owner: the loop whose clients it disconnects.
final class DirectMemory {
  /// A client that accepts nothing for this long has stopped reading.
  static final long STOPPED_MILLIS = 2_000;

  /// The same for a client that only makes others wait for [MessageMemory], which is less urgent.
  static final long STALLED_MILLIS = 10_000;

  /// A client with unsent output.
  interface Reader {
    /// How long the client has accepted nothing.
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
  private long bytesOfLoop;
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

  /// The unsent output of a client has changed its size.
  void onUnsent(Reader reader, long bytesBefore, long bytes) {
    budget.charge(bytes - bytesBefore);
    bytesOfLoop += bytes - bytesBefore;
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
      // If this loop has less than its part, the other loops must make room.
      boolean mustShrink = wasFull && bytesOfLoop > budget.bytesMax() / 4 * 3 / messages.loops();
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
