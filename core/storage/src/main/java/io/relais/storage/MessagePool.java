package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.StoreException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Stores the messages that several records refer to. Each message is stored once with a reference
/// count, and is deleted with its last reference. A message that only one record uses is stored in
/// that record, not in the pool.
///
/// Owner: the applier. Limits: the reference counts of [#KNOWN_MAX] messages are cached, plus the
/// counts that the current batch has changed. The cache of messages that were read uses up to
/// [#RECENT_BYTES_MAX].
final class MessagePool {
  private static final int KNOWN_MAX = 50_000;
  private static final long RECENT_BYTES_MAX = 8 << 20;

  private static final class Count {
    final int bytes;
    int references;
    boolean changed;

    Count(int bytes, int references) {
      this.bytes = bytes;
      this.references = references;
    }
  }

  private final Batch batch;
  private final Progress progress;
  private final Usage usage;
  private final Map<Long, Count> known = new LinkedHashMap<>();
  private final List<Long> changed = new ArrayList<>();

  /// A cache of the pooled messages that were read in this batch. Dropping a message from a queue
  /// reads the message, and all queues that contain it tend to drop it at about the same time.
  private final LinkedHashMap<Long, Message> recent = new LinkedHashMap<>();

  private long recentBytes;

  MessagePool(Batch batch, Progress progress, Usage usage) {
    this.batch = batch;
    this.progress = progress;
    this.usage = usage;
  }

  /// Stores a message that several records will use. Call [#refer] for each of these records.
  ///
  /// @return the ID of the pooled message
  long add(Message message) {
    long id = progress.newNumber();
    Keys.number(batch.key, Keys.POOLED, id);
    Records.writeMessage(batch.value.clear(), message);
    batch.put();
    known.put(id, new Count(message.bytes(), 0));
    return id;
  }

  /// Moves a message that was stored in a single record into the pool. That record is counted as
  /// the first reference, and must refer to the pooled message from now on.
  ///
  /// @return the ID of the pooled message
  long takeOver(Message message) {
    long id = add(message);
    addReference(id);
    return id;
  }

  /// Counts a new record that uses a message.
  ///
  /// @param id the ID of the pooled message, or 0 if the message is stored in the record itself
  void refer(long id, Message message) {
    if (id == 0 || addReference(id) == 1) {
      usage.addMessage(message.bytes());
    }
  }

  private int addReference(long id) {
    Count count = count(id);
    count.references++;
    markChanged(id, count);
    return count.references;
  }

  /// Must be called after a record that uses a message has been deleted. Deletes the message when
  /// its last reference is gone.
  ///
  /// @param id the ID of the pooled message, or 0 if the message was stored in the record itself
  /// @param messageBytes the size of the message
  void release(long id, int messageBytes) {
    if (id != 0) {
      Count count = count(id);
      count.references--;
      if (count.references > 0) {
        markChanged(id, count);
        return;
      }
      Keys.number(batch.key, Keys.POOLED, id);
      batch.deleteOnce();
      Keys.number(batch.key, Keys.REFERENCES, id);
      batch.delete();
      known.remove(id);
    }
    usage.removeMessage(messageBytes);
  }

  /// The number of records that use a pooled message.
  int references(long id) {
    return count(id).references;
  }

  private void markChanged(long id, Count count) {
    if (!count.changed) {
      count.changed = true;
      changed.add(id);
    }
  }

  private Count count(long id) {
    Count count = known.get(id);
    if (count == null) {
      Keys.number(batch.key, Keys.REFERENCES, id);
      byte[] stored = batch.get();
      if (stored == null) {
        throw new StoreException("Message " + id + " is referenced but missing");
      }
      var record = new ByteReader(stored);
      int references = record.variableInt();
      count = new Count(record.variableInt(), references);
      known.put(id, count);
    }
    return count;
  }

  Message read(long id) {
    Message message = recent.get(id);
    if (message == null) {
      message = load(id);
      recentBytes += message.heapBytes();
      while (recentBytes > RECENT_BYTES_MAX && !recent.isEmpty()) {
        recentBytes -= recent.pollFirstEntry().getValue().heapBytes();
      }
      recent.put(id, message);
    }
    return message;
  }

  private Message load(long id) {
    Keys.number(batch.key, Keys.POOLED, id);
    byte[] stored = batch.get();
    if (stored == null) {
      throw new StoreException("Message " + id + " is referenced but missing");
    }
    return Records.readMessage(new ByteReader(stored));
  }

  /// Writes the changed counts to the batch.
  void flush() {
    for (long id : changed) {
      Count count = known.get(id);
      if (count != null && count.changed) {
        count.changed = false;
        Keys.number(batch.key, Keys.REFERENCES, id);
        batch.value.clear().variable(count.references).variable(count.bytes);
        batch.put();
      }
    }
    changed.clear();
  }

  /// Clears the message cache, and evicts the oldest cached counts. Call this after the batch has
  /// been written.
  void trim() {
    if (!recent.isEmpty()) {
      recent.clear();
      recentBytes = 0;
    }
    Iterator<Long> oldest = known.keySet().iterator();
    while (known.size() > KNOWN_MAX) {
      oldest.next();
      oldest.remove();
    }
  }
}
