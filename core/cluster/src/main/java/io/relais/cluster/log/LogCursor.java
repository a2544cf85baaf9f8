package io.relais.cluster.log;

import io.relais.cluster.log.LogServer.Stored;
import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.runtime.Clock;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Reads the records of a [LogServer] one by one, on one connection.
///
/// Owner: the thread that opens it.
public final class LogCursor implements AutoCloseable {
  /// The result of looking for a record on the server.
  public enum Finding {
    PRESENT,
    /// The server has deleted the record: its log now begins at a later index.
    DELETED,
    /// The server has lost the record: its log ends before that index, or has a different record
    /// there.
    LOST
  }

  private final Clock clock;
  private final LogServer server;
  private final LogServer.Connection connection;
  private final ArrayDeque<Stored> fetched = new ArrayDeque<>();
  private long lastReceivedNanos; // start of the last read that returned records

  LogCursor(LogServer server, long from, Clock clock) throws IOException, InterruptedException {
    this.clock = clock;
    this.server = server;
    this.connection = server.connect(from);
    this.lastReceivedNanos = clock.nanos();
  }

  /// Checks whether the server still has a record.
  public static Finding check(LogServer server, UUID cluster, Position at, Clock clock)
      throws IOException, InterruptedException {
    try (var cursor = new LogCursor(server, at.index(), clock)) {
      return cursor.find(cluster, at);
    }
  }

  /// Creates the log of a new cluster, and writes its first record.
  ///
  /// @return the position of that record
  /// @throws LogException if another cluster or program uses the log
  public static Position begin(LogServer server, UUID cluster, Clock clock)
      throws IOException, InterruptedException {
    server.create();
    try (var cursor = new LogCursor(server, 0, clock)) {
      Long probe = null;
      while (true) {
        Stored stored = cursor.next();
        if (stored == null) {
          probe = probe == null ? Long.valueOf(cursor.probe(cluster)) : probe;
          continue;
        }
        LogRecord record = LogRecord.decode(stored);
        if (record == null || record.kind() != LogRecord.Kind.PROBE) {
          throw new LogException(
              "A new cluster needs an empty log, but %s has records from %s. Choose another name in cluster.log. If nobody needs those records, you can also delete that log"
                  .formatted(server, record == null ? "another program" : "another cluster"),
              null);
        }
        if (probe != null && record.stamp() == probe) {
          return new Position(record.stamp(), stored.index());
        }
      }
    }
  }

  /// Checks whether the server still has the record at a position. First appends a probe record to
  /// mark the end of the log, so that reading stops even if the log ends before that position.
  Finding find(UUID cluster, Position at) throws IOException, InterruptedException {
    long probe = probe(cluster);
    while (true) {
      Stored stored = next();
      if (stored == null) {
        continue;
      }
      if (stored.index() > at.index()) {
        return Finding.DELETED;
      }
      LogRecord record = LogRecord.decode(stored);
      if (stored.index() == at.index()) {
        return record != null && record.stamp() == at.term() ? Finding.PRESENT : Finding.LOST;
      }
      if (record != null && record.stamp() == probe) {
        return Finding.LOST;
      }
    }
  }

  private long probe(UUID cluster) throws IOException, InterruptedException {
    long stamp = newStamp();
    connection.append(LogRecord.probe(cluster, stamp).encode());
    lastReceivedNanos = clock.nanos();
    return stamp;
  }

  /// Returns a random record ID (a stamp). It is not negative, and is small enough to be
  /// incremented without overflow.
  static long newStamp() {
    return ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);
  }

  /// Returns the next record, or null if none has arrived after a short wait. The timeout is
  /// checked only before a read, so a slow read still returns its records. Otherwise, a node on a
  /// slow link would never make progress.
  ///
  /// @throws IOException if the read fails, or if no record has arrived within the server's
  ///   timeout. After such a pause of the server or of this process, the server may have a
  ///   different log
  @Nullable Stored next() throws IOException, InterruptedException {
    if (fetched.isEmpty()) {
      long nowNanos = clock.nanos();
      if (nowNanos - lastReceivedNanos > server.timeout().toNanos()) {
        throw new IOException(
            "No record has arrived from %s for %d ms"
                .formatted(server, server.timeout().toMillis()));
      }
      fetched.addAll(connection.read());
      lastReceivedNanos = fetched.isEmpty() ? lastReceivedNanos : nowNanos;
    }
    return fetched.poll();
  }

  LogServer.Connection connection() {
    return connection;
  }

  @Override
  public void close() {
    connection.close();
  }
}
