package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Writes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// The keys of the records in the key-value store. The first letter of a key identifies its table.
/// Changing the keys changes the format on disk, see docs/internals/store-format.md.
public final class Keys {
  // a single record with the number of applied commands, the store's clock, and total counts
  public static final char META = (char) Writes.HEAD_KEY;
  // the limits as they were last set, and the record of `diskCapacity`
  public static final char LIMITS = 'l';
  public static final char NODE = 'n'; // node -> number of its latest run
  public static final char USER = 'u'; // user name -> password hash, groups
  public static final char DOCUMENT = 'a'; // collection, id -> content
  public static final char SESSION = 's'; // client id -> session
  public static final char SUBSCRIPTION = 'b'; // client id, filter -> options
  public static final char WILL = 'w'; // client id -> will
  // topic of a will -> when a client last published to it
  public static final char WILL_TOPIC = 'j';
  public static final char EXCLUSIVE = 'e'; // `$exclusive/` filter -> the client that holds it
  // queue ID -> first sequence, next sequence, entry count, bytes
  public static final char QUEUE = 'h';
  public static final char ENTRY = 'q'; // queue, sequence -> entry
  // queue ID, sequence -> no value; marks an entry for which PUBREC was received
  public static final char RELEASED = 'x';
  // queue ID, sequence -> the entry's packet ID, if it is not derived from the sequence
  public static final char PACKET_ID = 'f';
  public static final char GROUP = 'g'; // shared filter -> its queue
  public static final char ORIGIN =
      'o'; // queue ID, sequence -> the shared subscription or replay that the entry came from
  // ID of a session's queue, packet ID -> no value; marks an inbound QoS 2 message that awaits
  // PUBREL
  public static final char RECEIVED = 'i';
  // queue ID -> no value; marks a deleted queue whose entries still have to be removed
  public static final char GARBAGE = 'k';
  public static final char POOLED = 'p'; // message id -> message that several records refer to
  public static final char REFERENCES = 'c'; // message id -> reference count, message size
  public static final char RETAINED = 'r'; // topic -> message
  public static final char DELAYED = 'y'; // message ID -> due time, message
  public static final char DUE = 'd'; // due time, unique number -> scheduled event
  // stream (message log) ID -> name, filter, offsets, readers
  public static final char STREAM = 't';
  public static final char BLOCK =
      // stream (message log) ID, end offset, time stored, size -> block of consecutive messages
      'v';
  public static final char SET_ASIDE_LIST = 'Z'; // destination -> IDs, count, bytes
  public static final char SET_ASIDE = 'z'; // destination, ID -> reason, origin, message

  private Keys() {}

  public static ByteWriter start(ByteWriter key, char table) {
    return key.clear().u1(table);
  }

  public static ByteWriter number(ByteWriter key, char table, long number) {
    return start(key, table).u8(number);
  }

  public static ByteWriter pair(ByteWriter key, char table, long first, long second) {
    return start(key, table).u8(first).u8(second);
  }

  public static ByteWriter text(ByteWriter key, char table, String text) {
    return start(key, table).bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  public static ByteWriter document(ByteWriter key, String collection, String id) {
    return start(key, DOCUMENT).sized(collection).bytes(id.getBytes(StandardCharsets.UTF_8));
  }

  public static ByteWriter subscription(ByteWriter key, String clientId, String filter) {
    return start(key, SUBSCRIPTION).sized(clientId).bytes(filter.getBytes(StandardCharsets.UTF_8));
  }

  public static ByteWriter setAside(ByteWriter key, String destination, long id) {
    return start(key, SET_ASIDE).sized(destination).u8(id);
  }

  /// Extracts the ID from the key of a [#SET_ASIDE] record.
  public static long setAsideId(byte[] key) {
    return new ByteReader(key, key.length - Long.BYTES).u8();
  }

  /// Builds the key of a retained message. Each `/` is replaced with a zero byte, which no topic
  /// contains, so that a topic sorts directly before its subtopics.
  public static ByteWriter retained(ByteWriter key, byte[] topic) {
    start(key, RETAINED);
    for (byte b : topic) {
      key.u1(b == '/' ? 0 : b);
    }
    return key;
  }

  /// The key of the record that says how many bytes the disk can hold.
  public static ByteWriter diskCapacity(ByteWriter key) {
    return start(key, LIMITS).u1('d');
  }

  /// The first key of a table.
  public static byte[] first(char table) {
    return new byte[] {(byte) table};
  }

  /// The first key after a table.
  public static byte[] behind(char table) {
    return new byte[] {(byte) (table + 1)};
  }

  /// The first key after all keys with this prefix. The prefix must contain a byte other than 255.
  public static byte[] behind(byte[] prefix) {
    byte[] behind = Arrays.copyOf(prefix, prefix.length);
    for (int i = behind.length - 1; i >= 0; i--) {
      if (++behind[i] != 0) {
        return Arrays.copyOf(behind, i + 1);
      }
    }
    throw new IllegalArgumentException("Nothing is behind a prefix of 255s");
  }
}
