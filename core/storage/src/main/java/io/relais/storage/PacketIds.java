package io.relais.storage;

import java.util.Arrays;
import java.util.BitSet;

/// A set of packet IDs, whose memory depends on their number. A `BitSet` would need 8 KiB for one
/// high ID.
///
/// Owner: one thread. Limits: a client's Receive Maximum bounds the size.
public final class PacketIds {
  private static final char[] NONE = {};
  private static final int CAPACITY_MIN = 8;

  private char[] sorted = NONE;
  private int size;

  public boolean contains(int packetId) {
    return indexOf(packetId) >= 0;
  }

  public void add(int packetId) {
    int at = -indexOf(packetId) - 1;
    if (at < 0) {
      return;
    }
    if (size == sorted.length) {
      sorted = Arrays.copyOf(sorted, Math.max(CAPACITY_MIN, 2 * size));
    }
    System.arraycopy(sorted, at, sorted, at + 1, size++ - at);
    sorted[at] = (char) packetId;
  }

  /// @return whether the set contained the ID
  public boolean remove(int packetId) {
    int at = indexOf(packetId);
    if (at >= 0) {
      System.arraycopy(sorted, at + 1, sorted, at, --size - at);
    }
    return at >= 0;
  }

  private int indexOf(int packetId) {
    return Arrays.binarySearch(sorted, 0, size, (char) packetId);
  }

  int heapBytes() {
    return Character.BYTES * sorted.length;
  }

  BitSet toBits() {
    var bits = new BitSet(0);
    for (int i = size - 1; i >= 0; i--) {
      bits.set(sorted[i]);
    }
    return bits;
  }
}
