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

/// Reads tables for a check. What is wrong with one record is noted, and the next one is read.
///
/// Owner: one thread, while nothing is written.
final class CheckedTables {
  private static final String TABLES = "abcdefghijklmnopqrstuvwxy"; // in their order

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

  /// Something is wrong with the record that is being read.
  private static final class Wrong extends RuntimeException {
    private static final long serialVersionUID = 1;

    Wrong(String message) {
      super(message);
    }
  }

  /// Does a part of the work. What is wrong there is noted, and the check goes on.
  ///
  /// @param where names the part
  void attempt(String where, Runnable work) {
    try {
      work.run();
    } catch (StoreException | Wrong e) {
      found.damage(where, String.valueOf(e.getMessage()));
    }
  }

  /// Reads all records of a table.
  ///
  /// @param label a record is called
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

  /// Names a record so that a reader can find it.
  static String name(String label, byte[] at) {
    return switch (at[0]) {
      case Keys.SESSION,
          Keys.WILL,
          Keys.WILL_TOPIC,
          Keys.NODE,
          Keys.USER,
          Keys.GROUP,
          Keys.EXCLUSIVE ->
          "%s '%s'".formatted(label, text(at));
      case Keys.RETAINED -> "%s of '%s'".formatted(label, RetainedMessages.topic(at));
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

  /// Reads a value that must hold nothing else.
  static <T> T whole(ByteReader from, Reading<T> parts) {
    T read = parts.read(from);
    if (!from.isAtEnd()) {
      throw new Wrong("%d unexpected trailing bytes".formatted(from.left()));
    }
    return read;
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a dependency
  static void require(boolean condition, String format, Object... values) {
    if (!condition) {
      throw new Wrong(format.formatted(values));
    }
  }

  /// Reads some numbers of variable length.
  static int numbers(ByteReader from, int count) {
    for (int i = 0; i < count; i++) {
      from.variable();
    }
    return count;
  }

  /// Notes what is wrong, where the rest of the record can still be checked.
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

  /// Looks for records where there should be none.
  void findAny() {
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
      throw new Wrong("'%s' is not a valid filter: %s".formatted(text, e.getMessage()));
    }
  }
}
