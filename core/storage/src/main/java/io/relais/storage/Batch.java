package io.relais.storage;

import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.Overlay;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import org.jspecify.annotations.Nullable;

/// Collects the changes that a batch of commands makes to the key-value store, so that they are
/// written together. Reads do not see these changes until [#makeChangesVisible] is called. A batch
/// is written in the middle of a command only if [#isOverlong] is true.
///
/// Owner: the applier.
final class Batch {
  private static final int LONG_BYTES = 8 << 20;
  private static final int KEPT_VALUE_BYTES_MAX = 4 << 20;

  private final Tables tables;
  private final Writes writes = new Writes();
  private final Overlay overlay;
  private long reservedBytes;

  // These buffers are reused for every record, so copy anything that you want to keep.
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

  /// Writes `other` instead of [#value] for [#key].
  void put(ByteWriter other) {
    writes.put(key, other);
  }

  /// Deletes [#key].
  void delete() {
    writes.delete(key);
  }

  /// Like [#delete], but faster. The key must have been written exactly once since its last
  /// deletion.
  void deleteOnce() {
    writes.deleteOnce(key);
  }

  /// Counts memory that the batch needs besides its records, until the batch is written.
  void reserve(int deltaBytes) {
    reservedBytes += deltaBytes;
  }

  /// Makes the current changes of the batch visible for reads.
  void makeChangesVisible() {
    overlay.see();
  }

  /// The value at [#key].
  byte @Nullable [] get() {
    return overlay.get(key.copy());
  }

  /// Returns a cursor over a range of keys. It sees the same records as [#get].
  Cursor cursor(byte[] from, byte[] below) {
    return overlay.cursor(from, below);
  }

  /// See [Tables#heapBytes].
  long tablesHeapBytes() {
    return tables.heapBytes();
  }

  long tablesHeapBytesMax() {
    return tables.heapBytesMax();
  }

  /// Whether the batch should be written before the next command, because it is large.
  boolean isLong() {
    return writes.length() + reservedBytes >= LONG_BYTES;
  }

  /// Whether the batch is so large that it should be written even in the middle of a command.
  boolean isOverlong() {
    return writes.length() + reservedBytes >= 2 * LONG_BYTES;
  }

  /// Writes the batch to the key-value store.
  ///
  /// @param head the values of the [Meta] record, such as the number of applied commands. Every
  ///   write begins with this record
  void write(boolean sync, long... head) {
    writes.head(head);
    // Shrink the value buffer first, to free memory for the write.
    value.clearAndShrink(KEPT_VALUE_BYTES_MAX);
    tables.write(writes, sync);
    overlay.clear();
    reservedBytes = 0;
  }
}
