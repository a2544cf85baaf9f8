package io.relais.storage.tools;

import static io.relais.storage.tools.CheckedTables.require;
import static io.relais.storage.tools.CheckedTables.whole;

import io.relais.storage.EntryCursor;
import io.relais.storage.Keys;
import io.relais.storage.Message;
import io.relais.storage.Queue;
import io.relais.storage.QueueEntry;
import io.relais.storage.Queues;
import io.relais.storage.Records;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks that each queue's record agrees with the queue's entries, as part of [RecordCheck].
///
/// Owner: one thread. Limits: the IDs of all queues are in memory.
final class QueueCheck {
  /// The session or shared subscription that a queue belongs to.
  record Place(String name, boolean isSession) {}

  private final CheckedTables tables;
  private final StoreCheck.Findings found;
  private final ByteWriter key = new ByteWriter(64);
  private final Map<Long, Place> places = new HashMap<>(); // keyed by queue ID
  // deleted queues whose entries have not been removed yet
  private final Set<Long> gone = new HashSet<>();
  // shared subscriptions whose queues are not empty
  private final Set<String> nonEmptyGroups = new HashSet<>();

  QueueCheck(CheckedTables tables, StoreCheck.Findings found) {
    this.tables = tables;
    this.found = found;
  }

  void addGarbage(long queue) {
    gone.add(queue);
  }

  void add(long queue, Place place) {
    Place other = places.putIfAbsent(queue, place);
    require(other == null, "its queue %d belongs to %s too", queue, other);
  }

  void requireSession(long queue) {
    Place place = places.get(queue);
    require(place != null && place.isSession(), "queue %d belongs to no session", queue);
  }

  /// Whether a shared subscription's queue has entries. Valid only after [#run].
  boolean hasEntries(String group) {
    return nonEmptyGroups.contains(group);
  }

  /// Scans the queue records and the entries in step, like a merge join.
  void run() {
    try (Cursor heads = tables.cursor(Keys.QUEUE);
        Cursor entries = EntryCursor.of(tables.tables())) {
      while (heads.isValid() || entries.isValid()) {
        boolean isHead = heads.isValid();
        if (isHead && entries.isValid()) {
          isHead =
              Arrays.compareUnsigned(
                      heads.key(), 1, heads.key().length, entries.key(), 1, entries.key().length)
                  <= 0;
        }
        byte[] at = isHead ? heads.key() : entries.key();
        if (at.length < 1 + Long.BYTES) {
          found.damage("the record " + Arrays.toString(at), "its key is too short");
          (isHead ? heads : entries).next();
          continue;
        }
        long id = new ByteReader(at, 1).u8();
        Queue queue = null;
        if (isHead) {
          queue = head(heads);
          heads.next();
        }
        queue(id, queue, entries);
      }
    }
  }

  private @Nullable Queue head(Cursor heads) {
    byte[] at = heads.key();
    byte[] value = heads.value();
    Queue[] read = new Queue[1];
    tables.attempt(
        CheckedTables.name("queue", at),
        () -> {
          whole(new ByteReader(value), from -> CheckedTables.numbers(from, 4));
          read[0] = Queues.decode(at, value);
        });
    return read[0];
  }

  /// @param queue the queue as described by its record, or null if the record is missing or
  ///   unreadable
  private void queue(long id, @Nullable Queue queue, Cursor entries) {
    Place place = places.get(id);
    String where =
        "queue %d%s".formatted(id, place == null || gone.contains(id) ? "" : " of " + place.name());
    boolean isGone = gone.contains(id);
    int count = 0;
    long size = 0;
    for (; entries.isValid(); entries.next()) {
      byte[] at = entries.key();
      if (at.length < 1 + Long.BYTES || new ByteReader(at, 1).u8() != id) {
        break;
      }
      byte[] value = entries.value();
      int[] messageBytes = {0};
      tables.attempt(
          "entry %s of %s".formatted(CheckedTables.name("", at).strip(), where),
          () -> messageBytes[0] = entry(at, value, isGone ? null : queue));
      count++;
      size += messageBytes[0] + QueueEntry.OVERHEAD_BYTES;
    }
    if (isGone) {
      tables.expect(where, queue == null, "it is marked for deletion, but still has a record");
      return;
    }
    found.queues++;
    found.queuedMessages += count;
    tables.expect(where, place != null, "it belongs to no session or group");
    if (place != null && !place.isSession() && count > 0) {
      nonEmptyGroups.add(place.name());
    }
    if (queue == null) {
      tables.expect(where, count == 0, "it has %d entries but no record", count);
      return;
    }
    tables.expect(
        where,
        queue.head() <= queue.next(),
        "it begins at %d, but its next sequence number is %d",
        queue.head(),
        queue.next());
    tables.expect(
        where, queue.count() == count, "expected %d entries, found %d", queue.count(), count);
    tables.expect(where, queue.bytes() == size, "expected %d bytes, found %d", queue.bytes(), size);
  }

  /// @return the size of the entry's message in bytes
  private int entry(byte[] at, byte[] value, @Nullable Queue queue) {
    require(at.length == 1 + 2 * Long.BYTES, "its key has %d bytes, not 17", at.length);
    long sequence = new ByteReader(at, 1 + Long.BYTES).u8();
    var record = new ByteReader(value);
    Records.EntryHead head = Records.readEntryHead(record);
    if (head.pooledId() == 0) {
      Message message = whole(record, Records::readMessage);
      found.bytes += message.bytes();
      require(
          message.bytes() == head.messageBytes(),
          "its message should have %d bytes, but has %d",
          head.messageBytes(),
          message.bytes());
    } else {
      require(record.isAtEnd(), "%d unexpected trailing bytes", record.left());
      byte[] counted = tables.get(Keys.number(key, Keys.REFERENCES, head.pooledId()));
      if (counted != null) { // a missing record is reported by RecordCheck
        var count = new ByteReader(counted);
        count.variable();
        long pooledBytes = count.variable();
        require(
            pooledBytes == head.messageBytes(),
            "message %d should have %d bytes, but has %d",
            head.pooledId(),
            head.messageBytes(),
            pooledBytes);
      }
    }
    require(head.qos() == 1 || head.qos() == 2, "its QoS is %d", head.qos());
    require(
        queue == null || sequence >= queue.head() && sequence < queue.next(),
        "it is outside its queue, which runs from %d to %d (exclusive)",
        queue == null ? 0 : queue.head(),
        queue == null ? 0 : queue.next());
    return head.messageBytes();
  }
}
