package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The entries of all message queues, for sessions and shared subscriptions. The time to add, read
/// or delete an entry does not depend on the length of the queue.
///
/// After a queue has been deleted, [#sweep] removes its entries a few at a time. Until then, they
/// are called garbage.
///
/// Owner: the applier. Limits: none are enforced here, so the caller must check the queue limits.
public final class Queues {
  private final Batch batch;
  private final Progress progress;
  private final MessagePool pool;
  private final EntryRecords records;
  final SweepIndex sweepIndex;
  private final List<Queue> changed = new ArrayList<>();
  // IDs of deleted queues whose entries still have to be removed
  private final TreeSet<Long> garbage = new TreeSet<>();
  private long count;
  private long sweptQueue; // the deleted queue whose leftover entries were removed most recently
  private long sweptBelow; // `sweptQueue` has no entries below this sequence

  Queues(Batch batch, Progress progress, MessagePool pool) {
    this.batch = batch;
    this.progress = progress;
    this.records = new EntryRecords(batch);
    this.pool = pool;
    this.sweepIndex = new SweepIndex(progress);
  }

  /// Restores the queues from the tables.
  ///
  /// @return the queues by ID. A queue that has never had an entry has no record, so it is not
  ///   included
  Map<Long, Queue> restore(Restoration tables, long entries) {
    count = entries;
    Map<Long, Queue> queues = new HashMap<>();
    tables.each(
        Keys.QUEUE,
        "queues",
        (key, value) -> {
          Queue queue = decode(key, value);
          queues.put(queue.id, queue);
        });
    tables.each(
        Keys.RELEASED,
        "",
        (key, value) -> {
          var parts = new ByteReader(key, 1);
          Queue queue = queues.get(parts.u8());
          if (queue != null) {
            queue.release(parts.u8());
          }
        });
    tables.each(
        Keys.PACKET_ID,
        "",
        (key, value) -> {
          var parts = new ByteReader(key, 1);
          Queue queue = queues.get(parts.u8());
          if (queue != null) {
            queue.renumber(parts.u8(), new ByteReader(value).u2());
          }
        });
    tables.each(Keys.GARBAGE, "", (key, value) -> garbage.add(new ByteReader(key, 1).u8()));
    return queues;
  }

  /// The number of entries in all queues, excluding queues that have ended.
  long count() {
    return count;
  }

  private void markChanged(Queue queue) {
    if (!queue.changed) {
      queue.changed = true;
      changed.add(queue);
    }
  }

  /// Adds an entry with a record of its own, at the end or at the front of a shared queue.
  ///
  /// @param pooledId the ID in the [MessagePool], or 0 if the message is stored in the entry
  void add(Queue queue, QueueEntry entry, long pooledId) {
    writeAlone(queue, entry, pooledId);
    onAdded(queue, entry, pooledId);
  }

  /// Adds an entry at the end of a queue whose entries are usually removed in order.
  ///
  /// @param pooledId see [#add]
  void append(Queue queue, QueueEntry entry, long pooledId) {
    writeAtEnd(queue, entry, pooledId);
    onAdded(queue, entry, pooledId);
  }

  private void writeAlone(Queue queue, QueueEntry entry, long pooledId) {
    if (entry.sequence() < queue.head() && queue.count() > 0 && !queue.beginsWithRecord) {
      // The removed entries of a run would return if the head moved in front of them.
      var unused = records.single(queue, queue.head());
      queue.beginsWithRecord = true;
    }
    records.put(queue, entry, pooledId);
  }

  private void writeAtEnd(Queue queue, QueueEntry entry, long pooledId) {
    // A full queue drops its entries one by one, which would split every run.
    if (queue.dropsFrom == Queue.UNKNOWN && progress.format() >= ClusterFormats.EIGHTH) {
      records.append(queue, entry, pooledId);
    } else {
      records.put(queue, entry, pooledId);
    }
  }

  private void onAdded(Queue queue, QueueEntry entry, long pooledId) {
    onInserted(queue, entry, pooledId);
    count++;
    pool.refer(pooledId, entry.message());
  }

  private void onInserted(Queue queue, QueueEntry entry, long pooledId) {
    if (entry.sequence() == queue.next()) {
      queue.added(entry.bytes(), pooledId);
    } else if (entry.sequence() < queue.head()) {
      queue.addedFirst(entry.sequence(), entry.bytes());
    } else {
      throw new IllegalStateException(
          "An entry goes to the end of the queue, %d, or before its head, %d, not to %d"
              .formatted(queue.next(), queue.head(), entry.sequence()));
    }
    sweepIndex.onAdded(queue, entry);
    markChanged(queue);
  }

  /// Removes an entry.
  ///
  /// @return false if the entry is not there
  boolean remove(Queue queue, long sequence) {
    boolean existed = removeAny(queue, sequence);
    if (existed) {
      queue.dropsFrom = Queue.UNKNOWN;
    }
    return existed;
  }

  /// @return false if the entry is not there
  private boolean removeAny(Queue queue, long sequence) {
    if (queue.isGone(sequence)) {
      return false;
    }
    if (sequence >= queue.writtenNext) {
      records.writePending(queue);
    } else if (sequence == queue.head() && queue.isCacheEmpty()) {
      cacheFirstRun(queue);
    }
    int messageBytes = queue.nearBytes(sequence) - QueueEntry.OVERHEAD_BYTES;
    long pooledId;
    int recordLength = 1;
    if (messageBytes > 0 && (sequence == queue.head() || queue.nearRecordLength(sequence) == 1)) {
      pooledId = queue.nearPooled(sequence);
      recordLength = queue.nearRecordLength(sequence);
    } else {
      byte[] stored = records.single(queue, sequence);
      if (stored == null) {
        // The entry was removed before the last restart, so `isGone` did not know about it.
        return false;
      }
      Records.EntryHead head = Records.readEntryHead(new ByteReader(stored));
      messageBytes = head.messageBytes();
      pooledId = head.pooledId();
    }
    delete(queue, sequence, messageBytes, recordLength);
    count--;
    pool.release(pooledId, messageBytes);
    return true;
  }

  /// Caches the entries at the head, so that their runs need not be split. This is for the nodes
  /// that apply a client's acknowledgements without having read its messages.
  private void cacheFirstRun(Queue queue) {
    long bytes = 0;
    long below = Math.min(queue.writtenNext, queue.head() + EntryRecords.RUN_ENTRIES_MAX);
    try (EntryCursor cursor = records.cursor(queue, queue.head(), below)) {
      while (cursor.isValid()) {
        byte[] stored = cursor.value();
        if (!queue.isGone(cursor.sequence())) {
          cache(queue, cursor, Records.readEntryHead(new ByteReader(stored)));
        }
        bytes += stored.length;
        if (bytes >= EntryRecords.RUN_BYTES_MAX) {
          return;
        }
        cursor.next();
      }
    }
  }

  private static void cache(Queue queue, EntryCursor cursor, Records.EntryHead head) {
    queue.cacheNear(
        cursor.sequence(),
        head.messageBytes() + QueueEntry.OVERHEAD_BYTES,
        head.pooledId(),
        cursor.following() > 0 ? 0 : cursor.recordLength());
  }

  /// @param recordLength see [Queue#nearRecordLength]
  private void delete(Queue queue, long sequence, int messageBytes, int recordLength) {
    queue.beginsWithRecord &= recordLength > 0;
    if (recordLength > 0) {
      records.delete(queue.id, sequence, recordLength);
    }
    if (queue.isReleased(sequence)) {
      Keys.pair(batch.key, Keys.RELEASED, queue.id, sequence);
      batch.deleteOnce();
    }
    if (queue.otherPacketId(sequence) != 0) {
      Keys.pair(batch.key, Keys.PACKET_ID, queue.id, sequence);
      batch.delete();
    }
    queue.removed(sequence, messageBytes + QueueEntry.OVERHEAD_BYTES);
    markChanged(queue);
    if (queue.count() == 0) {
      sweepIndex.forget(queue);
    } else if (sequence < queue.gapsBelow) {
      findGapAt(queue, queue.firstFrom(sequence + 1));
    }
  }

  /// Finds out whether the entries after a removed entry are missing. Otherwise, the head would
  /// stop at such a gap, and every later removal would leave a hole in the heap.
  private void findGapAt(Queue queue, long from) {
    if (from >= queue.gapsBelow || from < queue.writtenHead || queue.nearBytes(from) > 0) {
      return;
    }
    long below;
    try (EntryCursor cursor = records.cursor(queue, from, queue.writtenNext)) {
      below = cursor.isValid() ? cursor.sequence() : queue.writtenNext;
    }
    if (below > from) {
      queue.addGap(from, below);
    }
  }

  /// Frees the heap that many scattered removals have taken.
  void forgetHoles(Queue queue, long from, long below) {
    batch.makeChangesVisible(); // Reads must no longer find the removed entries.
    queue.forgetHoles(from, below);
  }

  /// Lets reads see the changes that the current batch has made to a queue.
  void makeVisible(Queue queue) {
    records.makeVisible(queue);
  }

  /// @return the entry's QoS, or -1 if the entry does not exist
  int qos(Queue queue, long sequence) {
    byte[] stored = queue.isGone(sequence) ? null : records.single(queue, sequence);
    return stored == null ? -1 : Records.readEntryHead(new ByteReader(stored)).qos();
  }

  /// An entry that is being moved from one queue to another.
  record Taken(QueueEntry entry, long pooledId) {}

  /// Takes an entry out of its queue. The caller must [#put] it into another one.
  ///
  /// @return null if the entry does not exist
  @Nullable Taken take(Queue queue, long sequence) {
    byte[] stored = queue.isGone(sequence) ? null : records.single(queue, sequence);
    if (stored == null) {
      return null;
    }
    var record = new ByteReader(stored);
    Records.EntryHead head = Records.readEntryHead(record);
    QueueEntry entry = entry(queue, sequence, head, record);
    delete(queue, sequence, head.messageBytes(), 1);
    queue.dropsFrom = Queue.UNKNOWN;
    return new Taken(entry, head.pooledId());
  }

  /// Like [#take], but does not split the run of the first entry.
  ///
  /// @param read the entry, as [#read] has returned it during this command
  @Nullable Taken take(Queue queue, QueueEntry read) {
    long sequence = read.sequence();
    if (sequence != queue.head() || queue.nearBytes(sequence) == 0) {
      return take(queue, sequence);
    }
    var taken = new Taken(read, queue.nearPooled(sequence));
    int messageBytes = queue.nearBytes(sequence) - QueueEntry.OVERHEAD_BYTES;
    delete(queue, sequence, messageBytes, queue.nearRecordLength(sequence));
    queue.dropsFrom = Queue.UNKNOWN;
    return taken;
  }

  /// Adds an entry that was taken out of another queue.
  ///
  /// @param entry the new entry, which contains the same message as `taken`
  void put(Queue queue, QueueEntry entry, Taken taken) {
    if (entry.sequence() == queue.next()) {
      writeAtEnd(queue, entry, taken.pooledId);
    } else {
      writeAlone(queue, entry, taken.pooledId);
    }
    onInserted(queue, entry, taken.pooledId);
  }

  /// Records that the client has sent PUBREC for an entry.
  ///
  /// @return false if the entry does not exist
  boolean release(Queue queue, long sequence) {
    if (queue.isGone(sequence)
        || queue.nearBytes(sequence) == 0 && records.single(queue, sequence) == null) {
      return false;
    }
    if (!queue.isReleased(sequence)) {
      queue.release(sequence);
      Keys.pair(batch.key, Keys.RELEASED, queue.id, sequence);
      batch.value.clear();
      batch.put();
    }
    return true;
  }

  /// @return false if the entry does not exist
  boolean renumber(Queue queue, long sequence, int packetId) {
    if (qos(queue, sequence) < 0) {
      return false;
    }
    queue.renumber(sequence, packetId);
    Keys.pair(batch.key, Keys.PACKET_ID, queue.id, sequence);
    batch.value.clear().u2(packetId);
    batch.put();
    return true;
  }

  /// Reads a page of entries. Entries added in the current batch are not visible, unless
  /// [Batch#makeChangesVisible] was called.
  List<QueueEntry> read(Queue queue, long from, int entriesMax, long bytesMax) {
    List<QueueEntry> page = new ArrayList<>(Math.min(entriesMax, queue.count()));
    long first = queue.firstFrom(from);
    if (first >= queue.next() || entriesMax <= 0) {
      return page;
    }
    long size = 0;
    try (EntryCursor cursor = records.cursor(queue, first, queue.next())) {
      while (cursor.isValid() && page.size() < entriesMax && size < bytesMax) {
        long sequence = cursor.sequence();
        if (queue.isGone(sequence)) { // skip the whole range of removed entries
          cursor.seek(records.key(queue.id, queue.firstFrom(sequence)));
          continue;
        }
        var record = new ByteReader(cursor.value());
        Records.EntryHead head = Records.readEntryHead(record);
        cache(queue, cursor, head);
        QueueEntry entry = entry(queue, sequence, head, record);
        page.add(entry);
        size += entry.heapBytes();
        // Advance the cursor only if the page has room, because advancing loads the next entry,
        // which may be large.
        if (size < bytesMax) {
          cursor.next();
        }
      }
    }
    return page;
  }

  /// @param next the sequence at which the next page begins
  record Page(List<QueueEntry> entries, long bytes, long next) {}

  /// Like [#scan], for a read that nobody needs, so damage must not stop the node. The scrubber
  /// finds and reports the same damage.
  ///
  /// @return an empty last page if the range is damaged
  Page scanIfIntact(Queue queue, long from, long below, int entriesMax, long bytesMax) {
    try {
      return scan(queue, from, below, entriesMax, bytesMax);
    } catch (StoreException e) {
      if (!e.isDamage()) {
        throw e;
      }
      return new Page(List.of(), 0, below);
    }
  }

  /// Like [#read], but for a range that no client is about to acknowledge, so it caches nothing.
  Page scan(Queue queue, long from, long below, int entriesMax, long bytesMax) {
    List<QueueEntry> entries = new ArrayList<>();
    long first = queue.firstFrom(from);
    long end = Math.min(below, queue.next());
    if (queue.gone || first >= end) {
      return new Page(entries, 0, below);
    }
    long bytes = 0;
    try (EntryCursor cursor = records.cursor(queue, first, end + EntryRecords.RUN_ENTRIES_MAX)) {
      for (; cursor.isValid() && cursor.sequence() < end; cursor.next()) {
        long sequence = cursor.sequence();
        if (!queue.isGone(sequence)) {
          var record = new ByteReader(cursor.value());
          entries.add(entry(queue, sequence, Records.readEntryHead(record), record));
          bytes += entries.getLast().heapBytes();
          if (entries.size() >= entriesMax || bytes >= bytesMax) {
            return new Page(entries, bytes, sequence + 1);
          }
        }
      }
    }
    return new Page(entries, bytes, below);
  }

  /// Returns the sequence of the first entry. After a restart, [Queue#head] may be lower, because
  /// the stored queue record does not say which entries after the head were deleted.
  long first(Queue queue) {
    if (queue.count() == 0 || queue.head() < queue.writtenHead) {
      return queue.head();
    }
    long first = queue.firstFrom(queue.writtenNext);
    try (EntryCursor cursor = records.cursor(queue, queue.head(), queue.writtenNext)) {
      for (; cursor.isValid(); cursor.next()) {
        long sequence = cursor.sequence();
        if (!queue.isGone(sequence)) {
          first = sequence;
          break;
        }
      }
    }
    queue.startsAt(first);
    return first;
  }

  /// The sequence after the first `window` entries.
  long endOfWindow(Queue queue, int window) {
    if (queue.count() <= window) {
      return queue.next();
    }
    int ahead = 0;
    try (EntryCursor cursor = records.cursor(queue, queue.head(), queue.writtenNext)) {
      while (cursor.isValid()) {
        long sequence = cursor.sequence();
        if (queue.isGone(sequence)) {
          cursor.seek(records.key(queue.id, queue.firstFrom(sequence)));
        } else if (++ahead > window) {
          return sequence;
        } else {
          cursor.next();
        }
      }
    }
    // Continue with the queue entries that the current batch has added, which are not in the
    // key-value store yet.
    long sequence = queue.firstFrom(queue.writtenNext);
    while (sequence < queue.next() && ++ahead <= window) {
      sequence = queue.firstFrom(sequence + 1);
    }
    return sequence;
  }

  /// Returns the sequence number below which the session's queue entries may have been sent. While
  /// the client is connected, this covers as many entries as the client may have in flight.
  long sentBelow(StoredSession session) {
    return session.owner == null
        ? session.sentBelow
        : Math.max(session.sentBelow, endOfWindow(session.queue, session.window));
  }

  /// Removes the oldest entry that is not in flight.
  ///
  /// @param window how many entries at the head may be in flight
  /// @param from the lowest sequence that may be removed
  /// @param spared the sequences of further entries that must stay
  /// @return the removed entry, or null if no entry can be removed
  @Nullable QueueEntry dropOldest(Queue queue, int window, long from, Set<Long> spared) {
    QueueEntry oldest = oldest(queue, window, from, spared);
    if (oldest == null || !removeAny(queue, oldest.sequence())) {
      return null;
    }
    queue.dropsFrom = oldest.sequence() + 1;
    return oldest;
  }

  /// Returns the entry that [#dropOldest] would remove.
  @Nullable QueueEntry oldest(Queue queue, int window, long from, Set<Long> spared) {
    if (queue.count() <= window) {
      return null;
    }
    if (queue.dropsFrom == Queue.UNKNOWN) {
      if (queue.head() < queue.writtenHead) {
        // The oldest entry was added at the front in this batch, so reads would not see it yet.
        records.makeVisible(queue);
      }
      queue.dropsFrom = Math.max(from, endOfWindow(queue, window));
    }
    QueueEntry oldest = firstFrom(queue, queue.dropsFrom, spared);
    if (oldest == null) {
      queue.dropsFrom = Queue.UNKNOWN;
    }
    return oldest;
  }

  /// @return the ID of an entry's message in the [MessagePool], or 0 if it is not in the pool
  long pooledId(Queue queue, long sequence) {
    byte[] stored = records.single(queue, sequence);
    return stored == null ? 0 : Records.readEntryHead(new ByteReader(stored)).pooledId();
  }

  private @Nullable QueueEntry firstFrom(Queue queue, long from, Set<Long> spared) {
    for (long sequence = queue.firstFrom(from); ; ) {
      while (spared.contains(sequence)) {
        sequence = queue.firstFrom(sequence + 1);
      }
      QueueEntry first = firstFrom(queue, sequence);
      if (first == null || !spared.contains(first.sequence())) {
        return first;
      }
      sequence = first.sequence();
    }
  }

  private @Nullable QueueEntry firstFrom(Queue queue, long from) {
    long sequence = queue.firstFrom(from);
    byte[] stored = queue.isGone(sequence) ? null : records.single(queue, sequence);
    if (stored != null) {
      var record = new ByteReader(stored);
      return entry(queue, sequence, Records.readEntryHead(record), record);
    }
    // The entry was removed before the last restart, so search for the next one. That entry may
    // have been added in this batch, so make the batch visible.
    records.makeVisible(queue);
    List<QueueEntry> next = read(queue, sequence, 1, Long.MAX_VALUE);
    return next.isEmpty() ? null : next.getFirst();
  }

  private QueueEntry entry(
      Queue queue, long sequence, Records.EntryHead head, ByteReader afterHead) {
    Message message =
        head.pooledId() == 0 ? Records.readMessage(afterHead) : pool.read(head.pooledId());
    return new QueueEntry(
        sequence,
        message,
        head.qos(),
        head.retain(),
        head.ids(),
        queue.isReleased(sequence),
        queue.otherPacketId(sequence));
  }

  /// Ends a queue. Its entries are deleted later.
  void end(Queue queue) {
    if (queue.count() > 0) {
      records.trim(queue);
    }
    count -= queue.count();
    Keys.number(batch.key, Keys.QUEUE, queue.id);
    batch.delete();
    for (long sequence : queue.released()) {
      Keys.pair(batch.key, Keys.RELEASED, queue.id, sequence);
      batch.deleteOnce();
    }
    for (long sequence : queue.renumbered()) {
      Keys.pair(batch.key, Keys.PACKET_ID, queue.id, sequence);
      batch.delete();
    }
    queue.gone = true;
    sweepIndex.forget(queue);
    queue.endReading();
    queue.countFor(null, false);
    if (queue.count() > 0) {
      garbage.add(queue.id);
      Keys.number(batch.key, Keys.GARBAGE, queue.id);
      batch.value.clear();
      batch.put();
    }
  }

  boolean hasGarbage() {
    return !garbage.isEmpty();
  }

  /// Removes up to [Command#SWEPT_MAX] leftover entries of deleted queues.
  void sweep() {
    if (garbage.isEmpty()) {
      return;
    }
    batch.makeChangesVisible(); // Entries that were added in the current batch must be deleted too.
    long queueId = garbage.first();
    // Continue after the last deleted entry, so that the cursor need not skip everything that was
    // deleted before.
    long from = queueId == sweptQueue ? sweptBelow : 0;
    int swept = 0;
    try (EntryCursor cursor = records.leftovers(queueId, from)) {
      for (; cursor.isValid() && swept < Command.SWEPT_MAX; cursor.next(), swept++) {
        sweptQueue = queueId;
        sweptBelow = cursor.sequence() + 1;
        Records.EntryHead head = Records.readEntryHead(new ByteReader(cursor.value()));
        pool.release(head.pooledId(), head.messageBytes());
        if (cursor.following() == 0) {
          records.delete(queueId, cursor.sequence(), cursor.recordLength());
        }
      }
      records.dropEarlier(queueId, cursor);
    }
    if (swept < Command.SWEPT_MAX) {
      garbage.remove(queueId);
      Keys.number(batch.key, Keys.GARBAGE, queueId);
      batch.delete();
    }
  }

  /// Writes the records of changed queues to the batch.
  void flush() {
    for (Queue queue : changed) {
      records.writePending(queue);
      queue.changed = false;
      queue.written();
      if (queue.gone) {
        continue;
      }
      Keys.number(batch.key, Keys.QUEUE, queue.id);
      encode(batch.value.clear(), queue.head(), queue.next(), queue.count(), queue.bytes());
      batch.put();
    }
    changed.clear();
  }

  /// Writes a record of [Keys#QUEUE].
  public static void encode(ByteWriter to, long head, long next, int count, long bytes) {
    to.variable(head).variable(next).variable(count).variable(bytes);
  }

  /// Decodes a record of the [Keys#QUEUE] table.
  public static Queue decode(byte[] key, byte[] value) {
    long id = new ByteReader(key, 1).u8();
    var record = new ByteReader(value);
    return new Queue(
        id, record.variable(), record.variable(), record.variableInt(), record.variable());
  }
}
