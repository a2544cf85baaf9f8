package io.relais.storage;

import io.relais.protocol.ReasonCode;
import io.relais.storage.Command.Due;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.Cursor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Messages that are published later (`$delayed/...`). They stay in the key-value store until then.
///
/// Owner: the applier.
final class DelayedMessages {
  private final Batch batch;
  private final Progress progress;
  private final Usage usage;
  private final Schedule schedule;
  private final Sessions sessions;
  private final Messages messages;
  // the IDs of the messages that changed in the current batch
  private final Set<Long> changed = new HashSet<>();
  private int count;

  DelayedMessages(
      Batch batch,
      Progress progress,
      Usage usage,
      Schedule schedule,
      Sessions sessions,
      Messages messages) {
    this.batch = batch;
    this.progress = progress;
    this.usage = usage;
    this.schedule = schedule;
    this.sessions = sessions;
    this.messages = messages;
  }

  void restore(Meta meta) {
    count = meta.delayedMessages();
  }

  int count() {
    return count;
  }

  /// Called after the batch has been written.
  void onWritten() {
    changed.clear();
  }

  Outcome delay(Command.Delay c) {
    StoredSession publisher = sessions.owned(c.clientId(), c.epoch());
    if (publisher == null && c.epoch() != 0) {
      return Sessions.moved(c.clientId());
    }
    StoredSession receiver = c.receivedId() == 0 ? null : publisher;
    if (receiver != null && receiver.hasReceived(c.receivedId())) {
      return Outcome.Appended.DUPLICATE; // [MQTT-4.3.3-10]
    }
    if (usage.areTablesFull()) {
      return Usage.TABLES_FULL;
    }
    // Once accepted, the message exceeds the limits of its queues, so check them now.
    Outcome refusal =
        progress.format() < ClusterFormats.NINTH ? null : messages.refusal(c.message());
    if (refusal != null) {
      return refusal;
    }
    int maxMessages = usage.limits().delayedMessages();
    if (count >= maxMessages || !usage.hasRoomFor(c.message())) {
      return new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.STORE_FULL,
          "The limit of " + maxMessages + " delayed messages, or the byte limit, is reached");
    }
    if (receiver != null) {
      sessions.receive(receiver, c.receivedId());
    }
    return add(c.message(), c.dueAtMillis());
  }

  /// Whether a client may connect with a will to a `$delayed` topic. Wills may exceed the number of
  /// delayed messages by a sixteenth.
  boolean hasReserve() {
    long max = usage.limits().delayedMessages();
    return count < max + max / 16;
  }

  /// Stores a will with a `$delayed` topic. The limits were checked when its client connected.
  Outcome delayWill(Message will, long dueAtMillis) {
    return progress.format() >= ClusterFormats.NINTH
        ? add(will, dueAtMillis)
        : delay(new Command.Delay(will, dueAtMillis, null, 0, 0));
  }

  private Outcome add(Message message, long dueAtMillis) {
    usage.addMessage(message.bytes());
    usage.mounts.onBytes(message.topic(), message.bytes());
    count++;
    long id = progress.newNumber();
    schedule.add(dueAtMillis, id, new Due.DelayedDue(dueAtMillis, id));
    Keys.number(batch.key, Keys.DELAYED, id);
    batch.value.clear().u8(dueAtMillis);
    Records.writeMessage(batch.value, message);
    batch.put();
    changed.add(id);
    return new Outcome.Appended(0, false, List.of());
  }

  Outcome drop(Command.DropDelayed c) {
    byte[] stored = get(c.id());
    if (stored == null) {
      return new Outcome.Found(false);
    }
    var record = new ByteReader(stored);
    schedule.remove(record.u8(), c.id());
    remove(c.id(), Records.readMessage(record));
    return new Outcome.Found(true);
  }

  /// Publishes a message that is due, unless it has expired.
  ///
  /// @return false if the message had already been deleted
  boolean publish(Due.DelayedDue due) {
    byte[] stored = get(due.id());
    if (stored != null) {
      Message message = Records.readMessage(new ByteReader(stored, Long.BYTES));
      if (!message.isExpired(progress.nowMillis())) {
        messages.publish(message);
      }
      remove(due.id(), message);
    }
    // Remove the scheduled event last. A long command can be written in parts, and after a crash
    // between them, the event must fire again.
    schedule.remove(due.atMillis(), due.id());
    return stored != null;
  }

  /// Reads a stored message, including changes that are not written yet, because a command's result
  /// must not depend on how the commands are grouped into batches.
  private byte @Nullable [] get(long id) {
    if (changed.contains(id)) {
      batch.makeChangesVisible();
    }
    Keys.number(batch.key, Keys.DELAYED, id);
    return batch.get();
  }

  private void remove(long id, Message message) {
    changed.add(id);
    usage.removeMessage(message.bytes());
    usage.mounts.onBytes(message.topic(), -message.bytes());
    count--;
    Keys.number(batch.key, Keys.DELAYED, id);
    batch.delete();
  }

  /// Reads a page of the delayed messages, in the order in which they were received.
  List<DelayedMessage> read(long afterId, int limit) {
    List<DelayedMessage> found = new ArrayList<>();
    byte[] from = Keys.number(batch.key, Keys.DELAYED, afterId + 1).copy();
    try (Cursor cursor = batch.cursor(from, Keys.behind(Keys.DELAYED))) {
      for (; cursor.isValid() && found.size() < limit; cursor.next()) {
        long id = new ByteReader(cursor.key(), 1).u8();
        var record = new ByteReader(cursor.value());
        found.add(new DelayedMessage(id, record.u8(), Records.readMessage(record)));
      }
    }
    return found;
  }

  void countFor(MountUsages mounts) {
    try (Cursor cursor = batch.cursor(Keys.first(Keys.DELAYED), Keys.behind(Keys.DELAYED))) {
      for (; cursor.isValid(); cursor.next()) {
        Message message = Records.readMessage(new ByteReader(cursor.value(), Long.BYTES));
        mounts.onBytes(message.topic(), message.bytes());
      }
    }
  }
}
