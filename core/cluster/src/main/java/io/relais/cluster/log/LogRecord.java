package io.relais.cluster.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.cluster.log.Leadership.Claim;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A record that a node writes to a [LogServer].
///
/// @param stamp a value that is unique to this record. Finding the same stamp at the same index
///   proves that the server's log is unchanged up to that index
/// @param sentNanos when the record was sent, on the writer's clock. Only the writer can interpret
///   it
/// @param keepFrom the index of the writer's oldest checkpoint, and so of the first record that the
///   writer still needs
/// @param claim the current leader and its term, according to the writer
/// @param entry the log entry, or empty unless the kind is [Kind#ENTRY]
record LogRecord(
    UUID cluster,
    Kind kind,
    long stamp,
    String node,
    long sentNanos,
    long keepFrom,
    Claim claim,
    byte[] entry) {
  /// The maximum encoded size of all fields except the entry.
  static final int HEAD_BYTES_MAX = 4_096;

  static final byte[] NO_ENTRY = {};
  private static final int MAGIC = 0x52_4C_4F_47; // "RLOG" in ASCII
  private static final int FORMAT = 1;

  /// The record type. It is encoded as its ordinal.
  enum Kind {
    /// Written by a node that has just connected. When the node reads this record back, it knows
    /// that it has reached the end of the log. Other nodes ignore the record.
    PROBE,
    HEARTBEAT,
    /// Carries a log entry, and also counts as a heartbeat.
    ENTRY
  }

  static LogRecord probe(UUID cluster, long stamp) {
    return new LogRecord(cluster, Kind.PROBE, stamp, "", 0, 0, Claim.NONE, NO_ENTRY);
  }

  byte[] encode() {
    ByteBuffer to = ByteBuffer.allocate(HEAD_BYTES_MAX).putInt(MAGIC).put((byte) FORMAT);
    to.putLong(cluster.getMostSignificantBits()).putLong(cluster.getLeastSignificantBits());
    to.put((byte) kind.ordinal()).putLong(stamp);
    put(node, to).putLong(sentNanos).putLong(keepFrom).putLong(claim.term());
    int head = put(claim.node(), to).position();
    byte[] bytes = Arrays.copyOf(to.array(), head + entry.length);
    System.arraycopy(entry, 0, bytes, head, entry.length);
    return bytes;
  }

  private static ByteBuffer put(String text, ByteBuffer to) {
    byte[] bytes = text.getBytes(UTF_8);
    return to.putChar((char) bytes.length).put(bytes);
  }

  /// @return the record, or null if another program wrote it
  /// @throws LogException if the record is damaged, or has a format that this build cannot read
  static @Nullable LogRecord decode(LogServer.Stored stored) {
    ByteBuffer from = ByteBuffer.wrap(stored.bytes());
    if (from.remaining() <= Integer.BYTES || from.getInt() != MAGIC) {
      return null;
    }
    try {
      if (from.get() != FORMAT) {
        throw new IllegalArgumentException("unknown format");
      }
      return new LogRecord(
          new UUID(from.getLong(), from.getLong()),
          Kind.values()[from.get()],
          from.getLong(),
          readString(from),
          from.getLong(),
          from.getLong(),
          new Claim(from.getLong(), readString(from)),
          Arrays.copyOfRange(from.array(), from.position(), from.limit()));
    } catch (RuntimeException e) {
      throw new LogException(
          "Record %d of the cluster's log is damaged, or comes from a later version of Relais"
              .formatted(stored.index()),
          e);
    }
  }

  private static String readString(ByteBuffer from) {
    byte[] bytes = new byte[from.getChar()];
    from.get(bytes);
    return new String(bytes, UTF_8);
  }
}
