package io.relais.storage;

import io.relais.storage.table.Cursor;
import io.relais.storage.table.Tables;
import java.util.function.Consumer;

/// Reads all records, with each queue entry as its own record. Equal states can differ in their
/// runs of entries, which depend on where batches ended and on restarts.
final class UnpackedRecords {
  private UnpackedRecords() {}

  static void forEach(Tables tables, Consumer<Cursor> record) {
    forEach(tables.cursor(new byte[0], Keys.first(Keys.ENTRY)), record);
    forEach(EntryCursor.of(tables), record);
    forEach(tables.cursor(Keys.behind(Keys.ENTRY), new byte[] {(byte) 255}), record);
  }

  private static void forEach(Cursor cursor, Consumer<Cursor> record) {
    try (cursor) {
      for (; cursor.isValid(); cursor.next()) {
        record.accept(cursor);
      }
    }
  }
}
