package io.relais.storage;

import io.relais.storage.table.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes and deletes the records of the table [Keys#ENTRY].
///
/// Most of the cost of a small entry is per record. So the consecutive entries that one batch adds
/// to a queue share a record, called a run. Removing the head of a queue does not change its run,
/// which is deleted with its last entry. Any other access to one entry of a run first splits the
/// run into a record for each entry, so a run has no gaps.
///
/// Runs depend on where batches end, so replicas have different runs. No result may depend on them.
///
/// Owner: the applier. Limits: [#RUN_ENTRIES_MAX] and [#RUN_BYTES_MAX] per run.
final class EntryRecords {
  static final int RUN_ENTRIES_MAX = 64;
  static final int RUN_BYTES_MAX = 16 << 10;

  /// The heap that a record needs, besides its value, once its batch has made it visible.
  private static final int VISIBLE_RECORD_BYTES = 128;

  /// The entries that the current batch has added to a queue, and that have no record yet.
  static final class PendingRun {
    private final List<byte[]> entries = new ArrayList<>();
    private int bytes;
    private long lastSequence;
  }

  private final Batch batch;
  private final ByteWriter runValue = new ByteWriter(RUN_BYTES_MAX);

  EntryRecords(Batch batch) {
    this.batch = batch;
  }

  /// Writes a record with one entry.
  void put(Queue queue, QueueEntry entry, long pooledId) {
    encode(entry, pooledId);
    putEncoded(queue, entry.sequence());
  }

  /// Adds the entry with the sequence [Queue#next] to the queue's pending run, if it is small.
  void append(Queue queue, QueueEntry entry, long pooledId) {
    encode(entry, pooledId);
    if (batch.value.length() > RUN_BYTES_MAX / 4) {
      putEncoded(queue, entry.sequence());
      return;
    }
    int bytes = Short.BYTES + batch.value.length();
    PendingRun run = queue.pending;
    if (run == null || run.entries.size() == RUN_ENTRIES_MAX || run.bytes + bytes > RUN_BYTES_MAX) {
      writePending(queue);
      run = new PendingRun();
      queue.pending = run;
    }
    run.entries.add(batch.value.copy());
    run.bytes += bytes;
    run.lastSequence = entry.sequence();
    batch.reserve(bytes);
  }

  private void encode(QueueEntry entry, long pooledId) {
    Message message = entry.message();
    Records.writeEntry(
        batch.value.clear(),
        new Records.EntryHead(
            entry.qos(), entry.retain(), message.bytes(), pooledId, entry.subscriptionIds()),
        pooledId == 0 ? message : null);
  }

  private void putEncoded(Queue queue, long sequence) {
    writePending(queue);
    setKey(queue.id, sequence, 1);
    batch.put();
  }

  /// Writes the queue's pending run to the batch, without changing [Batch#value].
  void writePending(Queue queue) {
    PendingRun run = queue.pending;
    if (run == null) {
      return;
    }
    queue.pending = null;
    batch.reserve(-run.bytes);
    int length = run.entries.size();
    runValue.clear();
    for (byte[] entry : run.entries) {
      if (length > 1) {
        runValue.u2(entry.length);
      }
      runValue.bytes(entry);
    }
    setKey(queue.id, run.lastSequence, length);
    batch.put(runValue);
    queue.onRunWritten(run.lastSequence, length);
  }

  /// A run has the key of its last entry, so that a seek to any of its entries finds the run.
  private ByteWriter setKey(long queue, long lastSequence, int length) {
    ByteWriter key = Keys.pair(batch.key, Keys.ENTRY, queue, lastSequence);
    return length == 1 ? key : key.u1(length);
  }

  /// Returns an entry, which has its own record afterwards.
  ///
  /// @return null if the entry does not exist
  byte @Nullable [] single(Queue queue, long sequence) {
    if (sequence >= queue.writtenNext || sequence < queue.writtenHead) {
      makeVisible(queue);
    }
    setKey(queue.id, sequence, 1);
    byte[] stored = batch.get();
    if (stored != null || !splitRunOf(queue, sequence)) {
      return stored;
    }
    setKey(queue.id, sequence, 1);
    return batch.get();
  }

  /// @return false if the entry is in no run
  private boolean splitRunOf(Queue queue, long sequence) {
    try (EntryCursor cursor = cursor(queue, sequence, sequence + RUN_ENTRIES_MAX)) {
      if (!cursor.isValid() || cursor.sequence() != sequence) {
        return false;
      }
      long last = sequence + cursor.following();
      int length = cursor.recordLength();
      cursor.seek(key(queue.id, last - length + 1));
      split(queue.id, cursor);
      queue.onRunSplit(last, length);
    }
    return true;
  }

  /// Writes the pending run, and removes the entries before the head from the first run. Call this
  /// before deleting the queue's record, which is the only place that says where the queue begins.
  void trim(Queue queue) {
    writePending(queue);
    if (queue.head() >= queue.writtenNext) {
      batch.makeChangesVisible();
    }
    try (EntryCursor cursor = cursor(queue, queue.head(), queue.head() + RUN_ENTRIES_MAX)) {
      dropEarlier(queue.id, cursor);
    }
  }

  /// Removes the entries before the cursor from the run that the cursor is in.
  void dropEarlier(long queue, EntryCursor cursor) {
    if (cursor.isValid() && cursor.isInsideRun()) {
      split(queue, cursor);
    }
  }

  /// Replaces the cursor's run with a record for each entry from the cursor on.
  private void split(long queue, EntryCursor cursor) {
    delete(queue, cursor.sequence() + cursor.following(), cursor.recordLength());
    while (true) {
      batch.value.clear().bytes(cursor.value());
      setKey(queue, cursor.sequence(), 1);
      batch.put();
      batch.reserve(VISIBLE_RECORD_BYTES + batch.value.length());
      if (cursor.following() == 0) {
        break;
      }
      cursor.next();
    }
    batch.makeChangesVisible(); // The run must not be found again.
  }

  /// Deletes a record.
  ///
  /// @param length the number of entries that the record was written with
  void delete(long queue, long lastSequence, int length) {
    setKey(queue, lastSequence, length);
    batch.deleteOnce();
  }

  /// Lets reads see the changes that the current batch has made to a queue.
  void makeVisible(Queue queue) {
    writePending(queue);
    batch.makeChangesVisible();
  }

  /// Opens a cursor at an entry. It reads the records that end below the sequence `below`.
  EntryCursor cursor(Queue queue, long from, long below) {
    long head = queue.head();
    return EntryCursor.open(
        batch.cursor(key(queue.id, from), key(queue.id, below)), unused -> head, from);
  }

  /// Opens a cursor at an entry of a queue that has ended.
  EntryCursor leftovers(long queue, long from) {
    byte[] behind = Keys.behind(Keys.number(batch.key, Keys.ENTRY, queue).copy());
    return EntryCursor.open(batch.cursor(key(queue, from), behind), unused -> 0, from);
  }

  /// The key to seek to for an entry.
  byte[] key(long queue, long sequence) {
    return setKey(queue, sequence, 1).copy();
  }
}
