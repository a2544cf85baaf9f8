package io.relais.storage.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Keys;
import io.relais.storage.RetainedMessages;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Cursor;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Reads tables during a consistency check. A problem with one record is reported, and the check
/// continues with the next record.
///
/// Owner: one thread, while nothing is written.
final class CheckedTables {
  // the first key byte of each table, in key order
  private static final String TABLES = "Zabcdefghijklmnopqrstuvwxyz";

  private final Tables tables;
  private final StoreCheck.Findings found;

  CheckedTables(Tables tables, StoreCheck.Findings found) {
    this.tables = tables;
    this.found = found;
  }

  Tables tables() {
    return tables;
  }

  byte @Nullable [] get(ByteWriter key) {
    return tables.get(key.copy());
  }

  byte @Nullable [] get(byte[] key) {
    return tables.get(key);
  }

  Cursor cursor(char table) {
    return tables.cursor(Keys.first(table), Keys.behind(table));
  }

  /// Thrown when the record that is being read is invalid.
  private static final class InvalidRecordException extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidRecordException(String message) {
      super(message);
    }
  }

  /// Runs one step of the check. If the step fails, the failure is reported as damage and the check
  /// continues.
  ///
  /// @param where names the checked part in the report
  void attempt(String where, Runnable work) {
    try {
      work.run();
    } catch (StoreException | InvalidRecordException e) {
      found.damage(where, String.valueOf(e.getMessage()));
    }
  }

  /// Reads all records of a table.
  ///
  /// @param label what a record of this table is called in the report
  void each(char table, String label, BiConsumer<byte[], byte[]> record) {
    attempt(
        "the table '%c' (%s)".formatted(table, label),
        () -> {
          try (Cursor cursor = cursor(table)) {
            for (; cursor.isValid(); cursor.next()) {
              byte[] at = cursor.key();
              byte[] value = cursor.value();
              if (at.length > 1 || table == Keys.LIMITS) {
                attempt(name(label, at), () -> record.accept(at, value));
              } else {
                found.damage(name(label, at), "the record has no key");
              }
            }
          }
        });
  }

  /// Describes a record by its key, so that the reader of the report can find it.
  static String name(String label, byte[] at) {
    return switch (at[0]) {
      case Keys.SESSION,
          Keys.WILL,
          Keys.WILL_TOPIC,
          Keys.NODE,
          Keys.USER,
          Keys.GROUP,
          Keys.SET_ASIDE_LIST,
          Keys.EXCLUSIVE ->
          "%s '%s'".formatted(label, text(at));
      case Keys.RETAINED -> "%s of '%s'".formatted(label, RetainedMessages.topic(at));
      case Keys.SET_ASIDE -> at.length > Long.BYTES ? label + " " + Keys.setAsideId(at) : label;
      case Keys.SUBSCRIPTION -> subscriptionName(label, at);
      default -> {
        var name = new StringBuilder(label);
        int i = 1;
        for (; at.length - i >= Long.BYTES; i += Long.BYTES) {
          name.append(i == 1 ? " " : ":").append(new ByteReader(at, i).u8());
        }
        if (at.length - i == 2) {
          name.append(':').append(new ByteReader(at, i).u2());
        }
        yield name.toString();
      }
    };
  }

  private static String subscriptionName(String label, byte[] at) {
    try {
      var parts = new ByteReader(at, 1);
      String clientId = parts.string();
      return "%s '%s' of client '%s'".formatted(label, new String(parts.rest(), UTF_8), clientId);
    } catch (StoreException e) {
      return label + " " + Arrays.toString(at);
    }
  }

  static String text(byte[] at) {
    return new String(at, 1, at.length - 1, UTF_8);
  }

  interface Reading<T> {
    T read(ByteReader from);
  }

  /// Reads a value, and fails if any bytes are left after it.
  static <T> T whole(ByteReader from, Reading<T> parts) {
    T read = parts.read(from);
    if (!from.isAtEnd()) {
      throw new InvalidRecordException("%d unexpected trailing bytes".formatted(from.left()));
    }
    return read;
  }

  @SuppressWarnings("AnnotateFormatMethod") // the @FormatMethod annotation would add a dependency
  static void require(boolean condition, String format, Object... values) {
    if (!condition) {
      throw new InvalidRecordException(format.formatted(values));
    }
  }

  /// Skips `count` variable-length numbers.
  static int numbers(ByteReader from, int count) {
    for (int i = 0; i < count; i++) {
      from.variable();
    }
    return count;
  }

  /// Like [#require], but reports the problem without throwing, so that the rest of the record is
  /// still checked.
  @SuppressWarnings("AnnotateFormatMethod")
  void expect(String where, boolean condition, String format, Object... values) {
    if (!condition) {
      found.damage(where, format.formatted(values));
    }
  }

  /// Looks for records that belong to no table.
  void findUnknown() {
    attempt(
        "the tables",
        () -> {
          for (int i = 0; i <= TABLES.length(); i++) {
            byte[] from = i == 0 ? new byte[0] : Keys.behind(TABLES.charAt(i - 1));
            byte[] below =
                i == TABLES.length() ? new byte[] {(byte) 255} : Keys.first(TABLES.charAt(i));
            try (Cursor cursor = tables.cursor(from, below)) {
              if (cursor.isValid()) {
                found.damage(
                    "the record " + Arrays.toString(cursor.key()),
                    "no table of this format has such a key");
              }
            }
          }
        });
  }

  /// Reports damage if the tables contain any record. Called when the metadata record is missing.
  void expectEmpty() {
    attempt(
        "the store metadata record",
        () -> {
          try (Cursor cursor = tables.cursor(new byte[0], new byte[] {(byte) 255})) {
            require(!cursor.isValid(), "it is missing, but other records exist");
          }
        });
  }

  static SubscriptionFilter filter(String text) {
    try {
      return SubscriptionFilter.parse(text);
    } catch (MalformedPacket e) {
      throw new InvalidRecordException(
          "'%s' is not a valid filter: %s".formatted(text, e.getMessage()));
    }
  }
}
