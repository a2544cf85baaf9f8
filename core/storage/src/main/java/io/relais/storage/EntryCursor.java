package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads the table [Keys#ENTRY] as if each entry had its own record. It unpacks the runs that
/// [EntryRecords] has written, and skips their entries before the head of the queue.
///
/// Owner: one thread. Limits: one run is in memory.
public final class EntryCursor implements Cursor {
  private static final int SEQUENCE_AT = 1 + Long.BYTES;
  private static final int KEY_BYTES = SEQUENCE_AT + Long.BYTES;

  private final Cursor records;
  private final LongUnaryOperator heads;
  private byte[] recordKey = {};
  private int runLength; // 0 if the record is not a run
  private int index;
  private byte @Nullable [][] unpacked;

  private EntryCursor(Cursor records, LongUnaryOperator heads) {
    this.records = records;
    this.heads = heads;
  }

  /// Opens a cursor at the first entry of the first queue.
  public static EntryCursor of(Tables tables) {
    byte[] first = Keys.first(Keys.ENTRY);
    return open(tables.cursor(first, Keys.behind(Keys.ENTRY)), id -> headIn(tables, id), 0);
  }

  /// @param heads returns the head of the queue with the given ID
  /// @param from the sequence at which `records` was opened
  static EntryCursor open(Cursor records, LongUnaryOperator heads, long from) {
    var cursor = new EntryCursor(records, heads);
    try {
      cursor.enter(from);
      return cursor;
    } catch (StoreException e) {
      records.close();
      throw e;
    }
  }

  /// Whether the tables contain an entry.
  public static boolean exists(Tables tables, long queue, long sequence) {
    byte[] key = Keys.pair(new ByteWriter(KEY_BYTES), Keys.ENTRY, queue, sequence).copy();
    Cursor records = tables.cursor(key, Keys.behind(Arrays.copyOf(key, SEQUENCE_AT)));
    try (EntryCursor cursor = open(records, id -> headIn(tables, id), sequence)) {
      return cursor.isValid() && Arrays.equals(cursor.key(), key);
    }
  }

  private static long headIn(Tables tables, long queue) {
    byte[] key = Keys.number(new ByteWriter(SEQUENCE_AT), Keys.QUEUE, queue).copy();
    byte[] value = tables.get(key);
    return value == null ? 0 : Queues.decode(key, value).head();
  }

  /// Moves to the first entry of the current record that is neither below `from` nor removed. The
  /// last entry of a run is never skipped, because a run is deleted with that entry.
  private void enter(long from) {
    runLength = 0;
    index = 0;
    unpacked = null;
    if (records.isValid()) {
      recordKey = records.key();
      if (recordKey.length == KEY_BYTES + 1 && recordKey[KEY_BYTES] > 1) {
        runLength = recordKey[KEY_BYTES];
        long start = Math.max(from, heads.applyAsLong(queue()));
        index = Math.clamp(start - sequence(), 0, runLength - 1);
      }
    }
  }

  private long queue() {
    return new ByteReader(recordKey, 1).u8();
  }

  long sequence() {
    return new ByteReader(recordKey, SEQUENCE_AT).u8() - following();
  }

  /// The number of entries after the current one in the same record.
  int following() {
    return runLength == 0 ? 0 : runLength - 1 - index;
  }

  /// Whether the current record is a run that begins before the current entry.
  boolean isInsideRun() {
    return index > 0;
  }

  /// The number of entries that the current record was written with.
  int recordLength() {
    return Math.max(1, runLength);
  }

  @Override
  public boolean isValid() {
    return records.isValid();
  }

  @Override
  public byte[] key() {
    return runLength == 0
        ? recordKey
        : Keys.pair(new ByteWriter(KEY_BYTES), Keys.ENTRY, queue(), sequence()).copy();
  }

  @Override
  public byte[] value() {
    if (runLength == 0) {
      return records.value();
    }
    if (unpacked == null) {
      unpacked = unpack(new ByteReader(records.value()));
    }
    return unpacked[index];
  }

  private byte[][] unpack(ByteReader run) {
    byte[][] entries = new byte[runLength][];
    for (int i = 0; i < runLength; i++) {
      entries[i] = run.bytes(run.u2());
    }
    if (!run.isAtEnd()) {
      throw new StoreException(
          "The run with entry %d of queue %d has %d unexpected trailing bytes"
              .formatted(sequence(), queue(), run.left()));
    }
    return entries;
  }

  @Override
  public void next() {
    if (following() > 0) {
      index++;
    } else {
      records.next();
      enter(0);
    }
  }

  @Override
  public void seek(byte[] key) {
    records.seek(key);
    boolean isInSameQueue =
        key.length == KEY_BYTES
            && records.isValid()
            && Arrays.mismatch(key, records.key()) >= SEQUENCE_AT;
    enter(isInSameQueue ? new ByteReader(key, SEQUENCE_AT).u8() : 0);
  }

  @Override
  public void close() {
    records.close();
  }
}
