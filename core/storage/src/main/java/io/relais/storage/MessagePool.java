package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.StoreException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Messages that several records use. Each is stored once, with the number of records, and is
/// deleted with the last of them. A message that only one record uses is stored there, not here.
///
/// Owner: the applier. Limits: the counts of [#KNOWN_MAX] messages are in memory, and those that
/// the current batch has changed. Messages that were read take [#RECENT_BYTES_MAX].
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

  /// What was read in this batch. All queues that have a message drop it at about the same time.
  private final LinkedHashMap<Long, Message> recent = new LinkedHashMap<>();

  private long recentBytes;

  MessagePool(Batch batch, Progress progress, Usage usage) {
    this.batch = batch;
    this.progress = progress;
    this.usage = usage;
  }

  /// Stores a message that several records will use. Call [#refer] for each of them.
  ///
  /// @return its ID
  long add(Message message) {
    long id = progress.newNumber();
    Keys.number(batch.key, Keys.POOLED, id);
    Records.writeMessage(batch.value.clear(), message);
    batch.put();
    known.put(id, new Count(message.bytes(), 0));
    return id;
  }

  /// Stores a message that was in a single record until now. That record is already counted, and
  /// must refer to the message from now on.
  ///
  /// @return its ID
  long takeOver(Message message) {
    long id = add(message);
    addReference(id);
    return id;
  }

  /// Counts a new record that uses a message.
  ///
  /// @param id 0: the message is in the record itself
  void refer(long id, Message message) {
    if (id == 0 || addReference(id) == 1) {
      usage.addMessage(message.bytes());
    }
  }

  private int addReference(long id) {
    Count count = count(id);
    count.references++;
    note(id, count);
    return count.references;
  }

  /// Must be called when a record that uses a message was deleted. Deletes the message with its
  /// last record.
  ///
  /// @param id 0: the message was in the record itself
  /// @param messageBytes the size of the message
  void release(long id, int messageBytes) {
    if (id != 0) {
      Count count = count(id);
      count.references--;
      if (count.references > 0) {
        note(id, count);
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

  private void note(long id, Count count) {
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
      recentBytes += message.bytes();
      while (recentBytes > RECENT_BYTES_MAX && !recent.isEmpty()) {
        recentBytes -= recent.pollFirstEntry().getValue().bytes();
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

  /// Forgets messages and the oldest counts. Call it after the batch has been written.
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
