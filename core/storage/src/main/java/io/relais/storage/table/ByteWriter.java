package io.relais.storage.table;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A growable byte buffer. Fixed-width numbers are big-endian, so that keys sort in numeric order.
public final class ByteWriter {
  private static final int RESERVE_BYTES_MAX = 256 * 1024;

  /// If a single write is larger than this, the array grows only by about the size of that write
  /// instead of doubling. Doubling would waste memory, because a writer gets only a few such
  /// writes.
  private static final int HUGE_BYTES = 2 << 20;

  private byte[] array;
  private int length;

  public ByteWriter(int capacity) {
    array = new byte[capacity];
  }

  public byte[] array() {
    return array;
  }

  public int length() {
    return length;
  }

  public ByteWriter clear() {
    length = 0;
    return this;
  }

  /// Clears the writer, and frees its array if the array is larger than `capacityMax`.
  public void clearAndShrink(int capacityMax) {
    clear();
    if (array.length > capacityMax) {
      array = new byte[0];
    }
  }

  /// Truncates the content to the given length.
  public void cut(int to) {
    length = to;
  }

  public byte[] copy() {
    return Arrays.copyOf(array, length);
  }

  private void ensureCapacity(int extraBytes) {
    if (array.length - length < extraBytes) {
      // Allocate a little extra space. Otherwise, a large payload would fill the array exactly, and
      // the next few bytes would double the array.
      int reserve = Math.min(extraBytes / 16, RESERVE_BYTES_MAX);
      int doubled = extraBytes > HUGE_BYTES ? 0 : array.length * 2;
      array = Arrays.copyOf(array, Math.max(doubled, length + extraBytes + reserve));
    }
  }

  public ByteWriter u1(int value) {
    ensureCapacity(1);
    array[length++] = (byte) value;
    return this;
  }

  public ByteWriter u2(int value) {
    return u1(value >> 8).u1(value);
  }

  public ByteWriter u8(long value) {
    ensureCapacity(8);
    for (int shift = 56; shift >= 0; shift -= 8) {
      array[length++] = (byte) (value >>> shift);
    }
    return this;
  }

  /// Writes a varint: seven bits per byte, lowest bits first, at most ten bytes.
  public ByteWriter variable(long value) {
    ensureCapacity(10);
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      array[length++] = (byte) (rest & 0x7F | 0x80);
      rest >>>= 7;
    }
    array[length++] = (byte) rest;
    return this;
  }

  public ByteWriter bytes(byte[] value) {
    return bytes(value, 0, value.length);
  }

  public ByteWriter bytes(byte[] value, int from, int count) {
    ensureCapacity(count);
    System.arraycopy(value, from, array, length, count);
    length += count;
    return this;
  }

  /// Writes the bytes, prefixed with their length.
  public ByteWriter sized(byte[] value) {
    return variable(value.length).bytes(value);
  }

  public ByteWriter sized(String value) {
    return sized(value.getBytes(StandardCharsets.UTF_8));
  }
}
