package io.relais.storage;

import io.relais.storage.Command.Due;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.util.function.BiConsumer;

/// Migrates the records of store format 1 whose layout is different in format 5.
///
/// In format 1, a session record contains its will, and the will is not counted in the size of the
/// store. Also, a retained message does not refer to its expiry event in the [Schedule], so the
/// schedule still contains the events of retained messages that were replaced.
///
/// An interrupted migration leaves a mix of both formats, so [Migration] runs this class on a copy
/// of the tables.
///
/// Owner: one thread. Limits: writes in batches of [#BATCH_BYTES].
final class FormatOne {
  private static final int BATCH_BYTES = 1 << 20;
  private static final int SESSION_CONNECTED = 2;

  private final Tables tables;
  private final Meta before;
  private final Writes writes = new Writes();
  private final ByteWriter key = new ByteWriter(256);
  private final ByteWriter value = new ByteWriter(4096);
  private long lastNumber;
  private long bytes;

  private FormatOne(Tables tables, Meta before) {
    this.tables = tables;
    this.before = before;
    this.lastNumber = before.lastNumber();
    this.bytes = before.bytes();
  }

  static void rewrite(Tables tables) {
    byte[] meta = tables.get(Keys.first(Keys.META));
    if (meta != null) {
      new FormatOne(tables, Meta.read(new ByteReader(meta))).run();
    }
  }

  private void run() {
    forEachRecord(Keys.SESSION, this::moveWill);
    forEachRecord(Keys.DUE, this::dropRetainedExpiry);
    forEachRecord(Keys.RETAINED, this::scheduleRetained);
    write(true);
  }

  private void forEachRecord(char table, BiConsumer<byte[], byte[]> record) {
    try (Cursor cursor = tables.cursor(Keys.first(table), Keys.behind(table))) {
      for (; cursor.isValid(); cursor.next()) {
        record.accept(cursor.key(), cursor.value());
        if (writes.length() > BATCH_BYTES) {
          write(false);
        }
      }
    }
  }

  private void moveWill(byte[] at, byte[] session) {
    var from = new ByteReader(session);
    int flags = from.u1();
    // skip the queue ID and the number that identifies the session's connection
    from.skip(2 * Long.BYTES);
    if ((flags & SESSION_CONNECTED) != 0) {
      from.sized(); // skip the name of the client's node
    }
    // skip four fields: the node's run number, the session expiry, the in-flight limit and
    // `sentBelow`
    for (int i = 0; i < 4; i++) {
      from.variable();
    }
    from.skip(4 * Long.BYTES); // skip the scheduled events for the will and for the session's end
    int beforeWill = session.length - from.left();
    int willBytes = 0;
    long delaySeconds = 0;
    if (from.u1() != 0) {
      Command.StoredWill will = Records.readWill(from);
      Records.writeWill(value.clear(), will);
      writes.put(Keys.start(key, Keys.WILL).bytes(at, 1, at.length - 1), value);
      willBytes = will.message().bytes();
      delaySeconds = will.delaySeconds();
      bytes += willBytes;
    }
    value.clear().bytes(session, 0, beforeWill).variable(willBytes).variable(delaySeconds);
    writes.put(key.clear().bytes(at), value);
  }

  private void dropRetainedExpiry(byte[] at, byte[] due) {
    var parts = new ByteReader(at, 1);
    if (Records.readDue(parts.u8(), parts.u8(), new ByteReader(due))
        instanceof Due.RetainedExpired) {
      writes.delete(key.clear().bytes(at));
    }
  }

  private void scheduleRetained(byte[] at, byte[] retained) {
    var from = new ByteReader(retained);
    from.skip(1 + Long.BYTES); // skip the flags and the time of storage
    from.variable(); // skip the size of the message
    long expiresAtMillis = from.u8();
    long number = expiresAtMillis == 0 ? 0 : ++lastNumber;
    value.clear().bytes(retained, 0, retained.length - from.left());
    writes.put(key.clear().bytes(at), value.variable(number).bytes(from.rest()));
    if (number != 0) {
      var expiry = new Due.RetainedExpired(RetainedMessages.topic(at), expiresAtMillis, number);
      Records.writeDue(value.clear(), expiry);
      writes.put(Keys.pair(key, Keys.DUE, expiresAtMillis, number), value);
    }
  }

  private void write(boolean sync) {
    writes.head(
        new Meta(
                before.position(),
                before.position(),
                before.logTimeMillis(),
                before.wallMillis(),
                lastNumber,
                before.queuedMessages(),
                bytes,
                before.retainedMessages(),
                before.retainedBytes(),
                before.delayedMessages())
            .numbers());
    tables.write(writes, sync);
  }
}
