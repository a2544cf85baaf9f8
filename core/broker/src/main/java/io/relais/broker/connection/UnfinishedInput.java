package io.relais.broker.connection;

import io.netty.buffer.ByteBuf;
import io.relais.broker.access.HeldMemory;
import io.relais.broker.loop.BufferPool;
import io.relais.broker.loop.HugePackets;
import io.relais.broker.loop.LoopBudgets;

/// Buffers bytes from a client that cannot be handled yet: the beginning of a packet, or everything
/// that arrives while reading is paused. The array grows only as bytes arrive, so a client cannot
/// use memory just by announcing a large packet.
///
/// Owner: the connection's loop. Limits: [HeldMemory] limits the total for all connections. A
/// connection that holds at most [#FREE_BYTES] does not count towards this total.
final class UnfinishedInput implements HeldMemory.Holder {
  private static final byte[] NONE = {};
  private static final int SPARE_BYTES = 256;
  // Extra room in the array, because the last read of a packet may include bytes that follow it.
  private static final int OVERSHOOT_BYTES = 64 * 1024;
  static final int FREE_BYTES = 1024;

  private final BufferPool buffers;
  private final LoopBudgets budgets;
  private final Connection connection;
  private HeldMemory memory;
  private byte[] array = NONE; // borrowed from the loop's BufferPool
  private int length;
  // the size of the first packet, or 0 if the size is unknown or the packet is complete
  private int needs;
  // memory that the connection uses besides the array until it is logged in
  private int additionalBytes;
  private boolean holds;

  UnfinishedInput(BufferPool buffers, LoopBudgets budgets, Connection connection) {
    this.buffers = buffers;
    this.budgets = budgets;
    this.connection = connection;
    this.memory = budgets.strangers();
  }

  byte[] array() {
    return array;
  }

  int length() {
    return length;
  }

  /// @param bytes the size of the first packet, or 0 if it is unknown
  void needs(int bytes) {
    needs = bytes;
  }

  /// Whether this many bytes are enough to complete the first packet. Also true if the packet's
  /// size is not known yet.
  boolean isEnough(int bytes) {
    return bytes >= needs;
  }

  /// Appends received bytes. Once a quarter of a packet has arrived, this reserves room for the
  /// whole packet.
  ///
  /// @return false if there is not enough memory, in which case the connection ends
  boolean append(ByteBuf in, int n) {
    // Check again for each part of the packet, because the heap can fill up during a slow upload.
    if (needs > HugePackets.BYTES_MIN && !connection.admitHugePacket(needs, array.length, 1)) {
      return false;
    }
    int all = length + n;
    if (all > array.length) {
      boolean reservesWholePacket = all < needs && needs / 4 <= all;
      int preferredSize =
          reservesWholePacket ? needs + OVERSHOOT_BYTES : Math.min(2 * length, 1 << 28);
      int size = Math.max(all, preferredSize);
      byte[] larger = reservesWholePacket ? buffers.borrowClosely(size) : buffers.borrow(size);
      System.arraycopy(array, 0, larger, 0, length);
      if (!replace(larger)) {
        return false;
      }
    }
    in.readBytes(array, length, n);
    length = all;
    return true;
  }

  /// Buffers the unhandled input from `start` to `end`, which may already be in [#array()].
  ///
  /// @return false if there is not enough memory, in which case the connection ends
  boolean keep(byte[] from, int start, int end) {
    int rest = end - start;
    if (rest == 0) {
      drop();
      return true;
    }
    if (from == array) {
      // A large packet that is still arriving starts at 0, and is not copied. If packets before
      // `start` were handled, move the rest to an array that fits its size.
      if (start > 0) {
        byte[] moved = buffers.borrow(rest);
        System.arraycopy(from, start, moved, 0, rest);
        if (!replace(moved)) {
          return false;
        }
      }
    } else {
      if ((rest > array.length || array.length > 4 * Math.max(rest, SPARE_BYTES))
          && !replace(buffers.borrow(rest))) {
        return false;
      }
      System.arraycopy(from, start, array, 0, rest);
    }
    if (holds && start > 0) {
      memory.restartTimeout(this);
    }
    length = rest;
    return true;
  }

  private boolean replace(byte[] replacement) {
    if (!hold(replacement.length)) {
      buffers.giveBack(replacement);
      return false;
    }
    if (array.length > 0) {
      buffers.giveBack(array);
    }
    array = replacement;
    return true;
  }

  private boolean hold(int arrayBytes) {
    long bytes = (long) arrayBytes + additionalBytes;
    if (bytes <= FREE_BYTES) {
      release();
      return true;
    }
    holds = memory.hold(this, bytes);
    return holds;
  }

  private void release() {
    if (holds) {
      holds = false;
      memory.release(this);
    }
  }

  /// Counts memory besides the array, such as the TLS state and the decoded CONNECT, against the
  /// budget for clients that are not logged in yet.
  ///
  /// @return false if there is not enough memory, in which case the connection ends
  boolean holdBesides(int bytes) {
    additionalBytes = bytes;
    return hold(array.length);
  }

  /// Called when the client is connected. From now on, its input is charged to the budget for
  /// connected clients, and the memory from [#holdBesides] no longer counts.
  ///
  /// @return false if there is not enough memory, in which case the connection ends
  boolean onOpen() {
    release();
    memory = budgets.unfinished();
    additionalBytes = 0;
    return hold(array.length);
  }

  @Override
  public long received() {
    return length;
  }

  @Override
  public void onCrowdedOut() {
    connection.onCrowdedOut();
  }

  private void drop() {
    if (array.length > 0) {
      buffers.giveBack(array);
    }
    forget();
    hold(0);
  }

  private void forget() {
    array = NONE;
    length = 0;
    needs = 0;
  }

  /// Releases all memory.
  ///
  /// @param isRead whether a caller is still reading the array, in which case the array must not be
  ///   reused
  void end(boolean isRead) {
    additionalBytes = 0;
    if (isRead) {
      buffers.forget(array);
      forget();
      release();
    } else {
      drop();
    }
  }
}
