package io.relais.storage.tools;

import io.relais.storage.EntryCursor;
import io.relais.storage.Keys;
import io.relais.storage.Records;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.Tables;
import java.util.Arrays;
import java.util.function.LongPredicate;

/// Counts the references to each message in the [MessagePool] by scanning all queue entries and
/// retained messages. Each scan counts only a limited range of message IDs (a window), and the scan
/// is repeated for the next range. This keeps memory use independent of the number of messages.
///
/// Owner: the thread that created it. Limits: [#WINDOW] messages are counted at a time.
public final class PoolReferences {
  static final int WINDOW = 1_000_000;

  /// Receives the results.
  public interface Found {
    /// @param references the number of records that refer to the message; may be 0
    void message(long id, int references);

    /// Called when a record refers to a message that does not exist.
    ///
    /// @param key the key of the queue entry or retained message
    void missing(byte[] key, long id);
  }

  private final Tables tables;
  private final int window;
  private final LongPredicate queues;

  /// @param window how many messages to count at a time
  /// @param queues tests a queue ID for whether the references in that queue count
  public PoolReferences(Tables tables, int window, LongPredicate queues) {
    this.tables = tables;
    this.window = window;
    this.queues = queues;
  }

  public void count(Found found) {
    long[] ids = new long[1024];
    long above = -1; // the last message ID of the previous window
    while (true) {
      int size = 0;
      byte[] from = key(above + 1);
      try (Cursor cursor = tables.cursor(from, Keys.behind(Keys.POOLED))) {
        for (; cursor.isValid() && size < window; cursor.next()) {
          if (size == ids.length) {
            ids = Arrays.copyOf(ids, Math.min(window, size * 2));
          }
          ids[size++] = new ByteReader(cursor.key(), 1).u8();
        }
      }
      boolean isLast = size < window;
      long maxId = isLast ? Long.MAX_VALUE : ids[size - 1];
      int[] counts = count(ids, size, above, maxId, found);
      for (int i = 0; i < size; i++) {
        found.message(ids[i], counts[i]);
      }
      if (isLast) {
        return;
      }
      above = maxId;
    }
  }

  private static byte[] key(long id) {
    return Keys.number(new ByteWriter(16), Keys.POOLED, id).copy();
  }

  /// Counts the references to the messages with IDs from `above` (exclusive) to `maxId`
  /// (inclusive).
  private int[] count(long[] ids, int size, long above, long maxId, Found found) {
    int[] counts = new int[size];
    try (Cursor entries = EntryCursor.of(tables)) {
      for (; entries.isValid(); entries.next()) {
        byte[] key = entries.key();
        if (queues.test(new ByteReader(key, 1).u8())) {
          long id = Records.readEntryHead(new ByteReader(entries.value())).pooledId();
          count(ids, counts, id, id > above && id <= maxId, key, found);
        }
      }
    }
    try (Cursor retained = tables.cursor(Keys.first(Keys.RETAINED), Keys.behind(Keys.RETAINED))) {
      for (; retained.isValid(); retained.next()) {
        long id = Records.readRetainedHead(new ByteReader(retained.value())).pooledId();
        count(ids, counts, id, id > above && id <= maxId, retained.key(), found);
      }
    }
    return counts;
  }

  private static void count(
      long[] ids, int[] counts, long id, boolean isWithin, byte[] key, Found found) {
    if (id == 0 || !isWithin) {
      return;
    }
    int at = Arrays.binarySearch(ids, 0, counts.length, id);
    if (at >= 0) {
      counts[at]++;
    } else {
      found.missing(key, id);
    }
  }
}
