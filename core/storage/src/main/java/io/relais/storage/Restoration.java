package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.storage.table.Cursor;
import io.relais.storage.table.Tables;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Reads the records of the key-value store at startup, so that the [State] can rebuild its
/// in-memory data. Each of its components, such as the sessions or the users, reads its own records
/// through this class.
///
/// Owner: the thread that opens the state.
final class Restoration {
  private static final int REPORT_INTERVAL = 50_000;

  private final Tables tables;
  private final Consumer<String> progress;

  /// @param progress receives periodic reports of how many records have been read
  Restoration(Tables tables, Consumer<String> progress) {
    this.tables = tables;
    this.progress = progress;
  }

  /// Passes each record of a table to `record`, in key order.
  ///
  /// @param label the name of the records in progress reports
  void each(char table, String label, BiConsumer<byte[], byte[]> record) {
    int count = 0;
    try (Cursor cursor = tables.cursor(Keys.first(table), Keys.behind(table))) {
      for (; cursor.isValid(); cursor.next()) {
        record.accept(cursor.key(), cursor.value());
        if (++count % REPORT_INTERVAL == 0) {
          progress.accept(count + " " + label);
        }
      }
    }
  }

  /// Decodes a key that consists of the table prefix and a single string.
  static String text(byte[] key) {
    return new String(key, 1, key.length - 1, UTF_8);
  }
}
