package io.relais.storage.table;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The changes of one batch, in the format that RocksDB expects: eight bytes for the batch's
/// sequence number, four for the number of records (little-endian), then the records. Each record
/// has a tag and a key, and a value unless it deletes the key. Keys and values are prefixed with
/// their lengths.
///
/// The first record is the *head*, which has the key [#HEAD_KEY]. It contains the number of
/// commands applied so far, the number of commands known to be synced to disk, and the store's
/// timestamps and totals. When the write-ahead log is checked after a crash, the two command counts
/// show whether an unreadable part had already been synced. If so, the log is damaged; otherwise
/// only its tail is incomplete.
///
/// Owner: the applier.
public final class Writes {
  public static final int HEADER = 12;
  static final int DELETE = 0;
  public static final int PUT = 1;
  static final int DELETE_ONCE = 7;
  private static final int KEPT_MAX = 4 << 20;

  /// The key of the head, which is the first record of every batch and contains the store's
  /// metadata.
  public static final byte HEAD_KEY = 'm';

  /// The number of `long` values in the head, which is the first record of every batch.
  public static final int HEAD_NUMBERS = 10;

  /// The byte offset in the batch at which the value of the first record (the head) begins.
  public static final int HEAD_AT = HEADER + 4;

  /// The byte offset of the batch's second record, which follows the metadata record (the head).
  private static final int FIRST_AT = HEAD_AT + HEAD_NUMBERS * Long.BYTES;

  private ByteWriter bytes = new ByteWriter(64 * 1024);
  private int count;

  public Writes() {
    clear();
  }

  public void clear() {
    if (bytes.array().length > KEPT_MAX) {
      bytes = new ByteWriter(64 * 1024);
    }
    bytes.clear().u8(0).u2(0).u2(0);
    bytes.u1(PUT).u1(1).u1(HEAD_KEY).u1(HEAD_NUMBERS * Long.BYTES);
    for (int i = 0; i < HEAD_NUMBERS; i++) {
      bytes.u8(0);
    }
    count = 1;
  }

  /// Sets the values of the batch's metadata record: first the number of commands applied so far,
  /// then the number known to be synced to disk, then the other numbers.
  public void head(long... numbers) {
    if (numbers.length != HEAD_NUMBERS) {
      throw new IllegalArgumentException("The head has " + HEAD_NUMBERS + " numbers");
    }
    var head = new ByteWriter(HEAD_NUMBERS * Long.BYTES);
    for (long number : numbers) {
      head.u8(number);
    }
    System.arraycopy(head.array(), 0, bytes.array(), HEAD_AT, head.length());
  }

  public boolean isEmpty() {
    return count == 1;
  }

  public int length() {
    return bytes.length();
  }

  public void put(ByteWriter key, ByteWriter value) {
    count++;
    bytes.u1(PUT).variable(key.length()).bytes(key.array(), 0, key.length());
    bytes.variable(value.length()).bytes(value.array(), 0, value.length());
  }

  public void delete(ByteWriter key) {
    count++;
    bytes.u1(DELETE).variable(key.length()).bytes(key.array(), 0, key.length());
  }

  /// Deletes a key that was written exactly once since its last deletion. RocksDB can then discard
  /// the value together with its deletion marker early, so later reads need not skip them.
  public void deleteOnce(ByteWriter key) {
    count++;
    bytes.u1(DELETE_ONCE).variable(key.length()).bytes(key.array(), 0, key.length());
  }

  /// Passes the records to a visitor, except for the metadata record at the start of the batch.
  ///
  /// @param from the result of the previous call, or 0 to start with the first record
  /// @return the offset at which the next record will begin
  int forEach(int from, Visitor visitor) {
    int unusedBytes = bytes.array().length - bytes.length(); // unused capacity of the array
    var records = new ByteReader(bytes.array(), Math.max(from, FIRST_AT));
    while (records.left() > unusedBytes) {
      int tag = records.u1();
      visitor.onRecord(records.sized(), tag == PUT ? records.sized() : null);
    }
    return bytes.length();
  }

  interface Visitor {
    /// @param value the new value, or null if the key is deleted
    void onRecord(byte[] key, byte @Nullable [] value);
  }

  public byte[] toByteArray() {
    byte[] all = Arrays.copyOf(bytes.array(), bytes.length());
    for (int i = 0; i < 4; i++) {
      all[8 + i] = (byte) (count >>> 8 * i);
    }
    return all;
  }
}
