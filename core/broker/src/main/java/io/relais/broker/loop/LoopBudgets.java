package io.relais.broker.loop;

import io.relais.broker.access.ByteBudget;
import io.relais.broker.access.HeldMemory;

/// How much memory the clients of a loop may hold together. The loops get equal parts of the
/// broker's memory.
///
/// Owner: the loop.
public final class LoopBudgets {
  private static final long STRANGERS_BYTES_MIN = 1 << 20; // where many loops share a small heap
  private static final long UNFINISHED_BYTES_MIN = 4 << 20;
  private static final long LONG_NAMES_BYTES_MIN = 1 << 20;

  private final HeldMemory strangers;
  private final HeldMemory unfinished;
  private final ByteBudget longNames;
  private final ByteBudget newerRetained;
  private final QueueReadScheduler readingTurns = new QueueReadScheduler();
  private final long backlogBytesMax;
  private long windowBytesLeft;
  private long spareBytesLeft;
  private long backlogBytes; // of all messages that wait in backlogs

  /// @param memoryBytes of the whole broker
  public LoopBudgets(long memoryBytes, int loops) {
    this.strangers = held(memoryBytes / 8 / loops, STRANGERS_BYTES_MIN);
    this.unfinished = held(memoryBytes / 8 / loops, UNFINISHED_BYTES_MIN);
    this.longNames = new ByteBudget(Math.max(memoryBytes / 16 / loops, LONG_NAMES_BYTES_MIN));
    this.newerRetained = new ByteBudget(Math.max(memoryBytes / 32 / loops, 1));
    this.backlogBytesMax = memoryBytes / 4 / loops;
    this.windowBytesLeft = memoryBytes / 16 / loops;
    this.spareBytesLeft = memoryBytes / 128 / loops;
  }

  private static HeldMemory held(long share, long atLeast) {
    return new HeldMemory(Math.max(share, atLeast), System::nanoTime);
  }

  /// Memory of clients that are not logged in yet.
  public HeldMemory strangers() {
    return strangers;
  }

  /// Memory for incomplete packets.
  public HeldMemory unfinished() {
    return unfinished;
  }

  /// Memory for long filters and topic aliases, see `LongNames`.
  public ByteBudget longNames() {
    return longNames;
  }

  /// Memory for the messages that `RetainedOrder` keeps.
  public ByteBudget newerRetained() {
    return newerRetained;
  }

  /// Limits the pages that are read from queues at a time.
  public QueueReadScheduler readingTurns() {
    return readingTurns;
  }

  public boolean hasBacklogRoomFor(long bytes) {
    return backlogBytes + bytes <= backlogBytesMax;
  }

  /// @param bytes negative if messages leave a backlog
  public void chargeBacklog(long bytes) {
    backlogBytes += bytes;
  }

  /// Whether memory is left for in-flight windows. If not, each client's in-flight messages are
  /// limited to the number that the client has been observed to acknowledge.
  public boolean hasWindowRoom() {
    return windowBytesLeft > 0;
  }

  /// @param bytes negative if a message leaves a `Window`
  public void chargeWindow(int bytes) {
    windowBytesLeft -= bytes;
  }

  /// Whether a `Window` may keep an object for its next message.
  public boolean takeSpare(int bytes) {
    if (spareBytesLeft < bytes) {
      return false;
    }
    spareBytesLeft -= bytes;
    return true;
  }

  public void returnSpare(int bytes) {
    spareBytesLeft += bytes;
  }
}
