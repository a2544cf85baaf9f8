package io.relais.storage;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The in-memory part of a message queue: where it begins and ends, and how much it contains. The
/// entries are in the key-value store. While a client reads the queue, this object also caches
/// details of the first entries, because they will soon be acknowledged and deleted.
///
/// Owner: the applier. Limits: [#NEAR_MAX] cached entries near the head. Beyond [#NEAR_MIN], they
/// count against [QueueCaches].
public final class Queue {
  static final long UNKNOWN = -1;

  private static final int NEAR_MAX = 4096;
  private static final int NEAR_MIN = 8;
  private static final int HOLES_KEPT = 4;
  private static final int LONG_HOLE = 1024;
  private static final int[] NO_BYTES = {};
  private static final long[] NO_IDS = {};
  private static final byte[] NO_RECORDS = {};

  public final long id;
  private long head; // no entry has a lower sequence; equals `next` in an empty queue
  private long next;
  private int count;
  private long bytes;
  private @Nullable MountUsage tenant;
  private boolean isOfOfflineSession;
  // the gaps that removed entries have left after the head: first sequence -> exclusive end
  private @Nullable TreeMap<Long, Long> holes;
  private @Nullable Set<Long> released;
  // packet IDs that are not derived from the entry's sequence, keyed by sequence
  private @Nullable Map<Long, Integer> otherPacketIds;

  boolean changed; // whether the queue changed in the current batch
  EntryRecords.@Nullable PendingRun pending;

  // Queue entries from `writtenHead` to `writtenNext` have been written to the key-value store. The
  // others are still in the pending write batch.
  long writtenHead;
  long writtenNext;

  // Cache for the queue entries from `nearFrom` to `nearTo`: their sizes (0 if unknown or deleted),
  // the IDs of their messages in the `MessagePool`, and the values of `nearRecordLength`.
  private int[] nearBytes = NO_BYTES;
  private long[] nearPooled = NO_IDS;
  private byte[] nearRecords = NO_RECORDS;
  private long nearFrom;
  private long nearTo;
  private @Nullable QueueCaches caches; // null unless a client is reading the queue

  /// The sequence number at which to look for the next entry to drop when the queue is full. It is
  /// reset to [#UNKNOWN], and then recomputed, if an entry is removed for another reason or the
  /// client's in-flight limit changes.
  long dropsFrom = UNKNOWN;

  /// Whether it is certain that the head is not inside a run.
  boolean beginsWithRecord;

  boolean gone;

  @Nullable QueueOwner owner;
  boolean isLimited; // whether the owner's `SessionRights` deny anything
  boolean dropsUnreadable; // whether these rights are also certain enough to delete messages
  SweepIndex.@Nullable Ranges sweepRanges;

  /// Below this sequence number, entries may be missing that [#isGone] does not know about.
  long gapsBelow;

  public Queue(long id) {
    this(id, 0);
  }

  public Queue(long id, long firstSequence) {
    this(id, firstSequence, firstSequence, 0, 0);
  }

  public Queue(long id, long head, long next, int count, long bytes) {
    this.id = id;
    this.head = head;
    this.next = next;
    this.count = count;
    this.bytes = bytes;
    this.writtenHead = head;
    this.writtenNext = next;
    this.gapsBelow = count < next - head ? next : 0;
  }

  boolean mayRead(String topic) {
    return !(owner instanceof StoredSession session) || session.rights.mayRead(topic);
  }

  void written() {
    writtenHead = head;
    writtenNext = next;
  }

  public long head() {
    return head;
  }

  public long next() {
    return next;
  }

  public int count() {
    return count;
  }

  public long bytes() {
    return bytes;
  }

  /// Starts caching the first entries, because a client is reading the queue.
  void beginReading(QueueCaches budget) {
    caches = budget;
  }

  void endReading() {
    if (caches != null) {
      caches.giveBack(Math.max(0, nearBytes.length - NEAR_MIN));
    }
    caches = null;
    nearBytes = NO_BYTES;
    nearPooled = NO_IDS;
    nearRecords = NO_RECORDS;
    nearFrom = nearTo;
  }

  /// @param pooledId the ID in the [MessagePool], or 0 if the message is stored in the entry
  void added(int entryBytes, long pooledId) {
    // An entry behind a backlog would keep the entries before it out of the cache.
    if (count == 0 || (nearTo == next && nearFrom < nearTo)) {
      cacheNear(next, entryBytes, pooledId, 1);
    }
    next++;
    count++;
    addBytes(entryBytes);
  }

  /// Records that an entry was added before the head. There may be unused sequences between the new
  /// entry and the old head.
  void addedFirst(long sequence, int entryBytes) {
    if (sequence + 1 < head) {
      TreeMap<Long, Long> all = holes;
      if (all == null) {
        all = new TreeMap<>();
        holes = all;
      }
      all.put(sequence + 1, head);
    }
    head = sequence;
    count++;
    addBytes(entryBytes);
    dropsFrom = UNKNOWN;
  }

  /// Advances the head of the queue, once it is known that no entries below `sequence` are stored.
  void startsAt(long sequence) {
    head = Math.max(head, sequence);
  }

  /// Whether it is certain that this entry does not exist.
  boolean isGone(long sequence) {
    if (sequence < head || sequence >= next) {
      return true;
    }
    if (holes == null) {
      return false;
    }
    Map.Entry<Long, Long> hole = holes.floorEntry(sequence);
    return hole != null && hole.getValue() > sequence;
  }

  /// Returns the lowest sequence at or after `sequence` that is not known to be removed.
  long firstFrom(long sequence) {
    long from = Math.max(sequence, head);
    if (holes != null) {
      Map.Entry<Long, Long> hole = holes.floorEntry(from);
      if (hole != null && hole.getValue() > from) {
        return hole.getValue();
      }
    }
    return from;
  }

  void removed(long sequence, int entryBytes) {
    count--;
    addBytes(-entryBytes);
    if (sequence >= nearFrom && sequence < nearTo) {
      nearBytes[slot(sequence)] = 0;
    }
    if (released != null) {
      released.remove(sequence);
    }
    if (otherPacketIds != null) {
      otherPacketIds.remove(sequence);
    }
    if (count == 0) {
      head = next;
      holes = null;
    } else if (sequence == head) {
      head++;
      while (holes != null && !holes.isEmpty() && holes.firstKey() <= head) {
        Map.Entry<Long, Long> hole = holes.pollFirstEntry();
        head = Math.max(head, hole.getValue());
      }
    } else {
      addHole(sequence);
    }
    if (nearFrom < head) {
      nearFrom = Math.min(head, nearTo);
    }
  }

  private void addHole(long sequence) {
    TreeMap<Long, Long> all = holes;
    if (all == null) {
      all = new TreeMap<>();
      holes = all;
    }
    long from = sequence;
    long to = sequence + 1;
    Map.Entry<Long, Long> before = all.lowerEntry(sequence);
    if (before != null && before.getValue() == sequence) {
      from = before.getKey();
    }
    Long after = all.remove(to);
    all.put(from, after == null ? to : after);
  }

  /// Records that the queue has no entries from `from` to `below` (exclusive).
  void addGap(long from, long below) {
    TreeMap<Long, Long> all = holes == null ? new TreeMap<>() : holes;
    long first = from;
    long end = below;
    for (Map.Entry<Long, Long> hole = all.floorEntry(end);
        hole != null && hole.getValue() >= first;
        hole = all.floorEntry(end)) {
      first = Math.min(first, hole.getKey());
      end = Math.max(end, hole.getValue());
      all.remove(hole.getKey());
    }
    if (first <= head) {
      head = Math.max(head, end);
      nearFrom = Math.max(nearFrom, Math.min(head, nearTo));
    } else {
      all.put(first, end);
    }
    holes = all.isEmpty() ? null : all;
  }

  /// Forgets the short holes among written entries, as a restart does, if there are many holes.
  void forgetHoles(long from, long below) {
    if (holes != null && holes.size() > HOLES_KEPT && from < below) {
      holes
          .subMap(from, below)
          .entrySet()
          .removeIf(
              hole ->
                  hole.getKey() >= writtenHead
                      && hole.getValue() <= writtenNext
                      && hole.getValue() - hole.getKey() < LONG_HOLE);
      gapsBelow = Math.max(gapsBelow, Math.min(below, writtenNext - LONG_HOLE) + LONG_HOLE);
    }
  }

  /// Whether the cache is in use, but has no entries.
  boolean isCacheEmpty() {
    return caches != null && nearFrom == nearTo;
  }

  /// @param recordLength see [#nearRecordLength]
  void cacheNear(long sequence, int entryBytes, long pooledId, int recordLength) {
    if (caches == null) {
      return;
    }
    if (nearTo == nearFrom) {
      nearFrom = sequence;
      nearTo = sequence;
    }
    if (sequence < nearTo || sequence - nearFrom >= NEAR_MAX) {
      return; // The entry is already cached, or is too far from the head to be cached.
    }
    int needed = (int) (sequence - nearFrom + 1);
    if (needed > nearBytes.length && !grow(needed, caches)) {
      return;
    }
    for (; nearTo < sequence; nearTo++) {
      nearBytes[slot(nearTo)] = 0;
    }
    nearBytes[slot(sequence)] = entryBytes;
    nearPooled[slot(sequence)] = pooledId;
    nearRecords[slot(sequence)] = (byte) recordLength;
    nearTo = sequence + 1;
  }

  /// @return false if there is no memory for a larger cache
  private boolean grow(int needed, QueueCaches budget) {
    int size = Math.max(NEAR_MIN, nearBytes.length);
    while (size < needed) {
      size *= 2;
    }
    if (size > NEAR_MIN && !budget.take(size - Math.max(NEAR_MIN, nearBytes.length))) {
      return false;
    }
    int[] moreBytes = new int[size];
    long[] morePooled = new long[size];
    byte[] moreRecords = new byte[size];
    for (long i = nearFrom; i < nearTo; i++) {
      moreBytes[(int) (i & size - 1)] = nearBytes[slot(i)];
      morePooled[(int) (i & size - 1)] = nearPooled[slot(i)];
      moreRecords[(int) (i & size - 1)] = nearRecords[slot(i)];
    }
    nearBytes = moreBytes;
    nearPooled = morePooled;
    nearRecords = moreRecords;
    return true;
  }

  /// Returns the cached size of an entry near the head, or 0 if it is unknown.
  int nearBytes(long sequence) {
    return sequence >= nearFrom && sequence < nearTo ? nearBytes[slot(sequence)] : 0;
  }

  /// Returns the cached ID of a queue entry's message in the [MessagePool], or 0 if the message is
  /// stored in the entry. Valid only if the entry is cached, that is, if [#nearBytes] is not 0.
  long nearPooled(long sequence) {
    return nearPooled[slot(sequence)];
  }

  /// Returns the length of the record that ends with a cached entry, or 0 if the entry's run
  /// continues.
  int nearRecordLength(long sequence) {
    return nearRecords[slot(sequence)];
  }

  void onRunWritten(long last, int length) {
    for (long i = Math.max(nearFrom, last - length + 1); i <= last && i < nearTo; i++) {
      nearRecords[slot(i)] = (byte) (i == last ? length : 0);
    }
  }

  void onRunSplit(long last, int length) {
    for (long i = Math.max(nearFrom, last - length + 1); i <= last && i < nearTo; i++) {
      nearRecords[slot(i)] = 1;
    }
  }

  private int slot(long sequence) {
    return (int) (sequence & nearBytes.length - 1);
  }

  void release(long sequence) {
    Set<Long> all = released;
    if (all == null) {
      all = new HashSet<>(4);
      released = all;
    }
    all.add(sequence);
  }

  boolean isReleased(long sequence) {
    return released != null && released.contains(sequence);
  }

  Set<Long> released() {
    return released == null ? Set.of() : released;
  }

  void renumber(long sequence, int packetId) {
    if (otherPacketIds == null) {
      otherPacketIds = new HashMap<>(4);
    }
    otherPacketIds.put(sequence, packetId);
  }

  /// @return the packet ID that was assigned by [#renumber], or 0 if the entry has its default
  ///   packet ID
  int otherPacketId(long sequence) {
    return otherPacketIds == null ? 0 : otherPacketIds.getOrDefault(sequence, 0);
  }

  Set<Long> renumbered() {
    return otherPacketIds == null ? Set.of() : otherPacketIds.keySet();
  }

  /// Estimates the heap for entries that were acknowledged out of order, released or renumbered.
  long deliveryBytes() {
    int entries = (holes == null ? 0 : holes.size()) + released().size() + renumbered().size();
    return (long) StoredSession.MAP_ENTRY_BYTES * entries;
  }

  /// The usage of the tenant that owns this queue, or null if it belongs to no tenant.
  @Nullable MountUsage tenant() {
    return tenant;
  }

  private void addBytes(long deltaBytes) {
    bytes += deltaBytes;
    if (tenant != null) {
      tenant.add(deltaBytes, isOfOfflineSession);
    }
  }

  /// Changes which tenant's usage includes the bytes of this queue.
  ///
  /// @param next the usage of the new tenant, or null if the bytes count towards no tenant
  void countFor(@Nullable MountUsage next, boolean isOffline) {
    if (tenant != next || isOfOfflineSession != isOffline) {
      long all = bytes;
      addBytes(-all);
      tenant = next;
      isOfOfflineSession = isOffline;
      addBytes(all);
    }
  }
}
