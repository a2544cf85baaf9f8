package io.relais.storage;

import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.Overlay;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import org.jspecify.annotations.Nullable;

/// The tables and the changes of the current batch. Reads do not see these changes until [#see] is
/// called. A batch is written in the middle of a command only if that command [#isOverlong].
///
/// Owner: the applier.
final class Batch {
  private static final int LONG_BYTES = 8 << 20;
  private static final int KEPT_VALUE_BYTES_MAX = 4 << 20;

  private final Tables tables;
  private final Writes writes = new Writes();
  private final Overlay overlay;

  // Reused for every record, so copy what you want to keep.
  final ByteWriter key = new ByteWriter(256);
  final ByteWriter value = new ByteWriter(4096);

  Batch(Tables tables) {
    this.tables = tables;
    this.overlay = new Overlay(tables, writes);
  }

  /// Writes [#value] for [#key].
  void put() {
    writes.put(key, value);
  }

  /// Writes another value for [#key].
  void put(ByteWriter other) {
    writes.put(key, other);
  }

  /// Deletes [#key].
  void delete() {
    writes.delete(key);
  }

  /// Deletes [#key]. This is faster, but the key must have been written exactly once since its last
  /// deletion.
  void deleteOnce() {
    writes.deleteOnce(key);
  }

  /// Makes the current changes of the batch visible for reads.
  void see() {
    overlay.see();
  }

  /// The value at [#key].
  byte @Nullable [] get() {
    return overlay.get(key.copy());
  }

  /// A cursor over the records that [#get] finds.
  Cursor cursor(byte[] from, byte[] below) {
    return overlay.cursor(from, below);
  }

  /// Whether the batch should be written before the next command, because it is large.
  boolean isLong() {
    return writes.length() >= LONG_BYTES;
  }

  /// Whether the batch should be written even before the rest of the command.
  boolean isOverlong() {
    return writes.length() >= 2 * LONG_BYTES;
  }

  /// @param head the numbers for [Writes#head]
  void write(boolean sync, long... head) {
    writes.head(head);
    value.clearAndShrink(KEPT_VALUE_BYTES_MAX); // first, because the write needs memory too
    tables.write(writes, sync);
    overlay.clear();
  }
}
