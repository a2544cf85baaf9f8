package io.relais.cluster.log;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A server outside of Relais that stores the records of an [ExternalLog] in a single order, like a
/// Kafka topic. The server may lose its newest records, and reuse their indexes.
///
/// `toString` returns the location of the log, for use in error and log messages.
public interface LogServer {
  /// The `cluster.log` settings for one type of server.
  interface Settings {
    LogServer server();
  }

  /// The maximum size of a record. RabbitMQ accepts nothing larger by default.
  int RECORD_BYTES_MAX = 16_000_000;

  /// How long [Connection#read] waits for a record.
  Duration READ_WAIT = Duration.ofMillis(200);

  /// Returns the server type, as written in the configuration.
  String type();

  /// Whether a confirmed record is synced to the disks of several machines.
  boolean isReplicated();

  /// Returns how long a node waits for a response from the server.
  Duration timeout();

  /// Creates the log, unless it exists. Only the node that creates a cluster calls this.
  void create() throws IOException, InterruptedException;

  /// Opens a connection that starts reading at the given index. If that record has been deleted,
  /// reading starts at the oldest record. If the log ends before that index, reading starts at the
  /// end.
  Connection connect(long from) throws IOException, InterruptedException;

  /// Returns the exception to throw if the log does not exist on the server.
  default IOException missing() {
    return new IOException(
        "%s does not exist. If the server has lost it, waiting does not help: see 'If the log is lost' in docs/external-log.md"
            .formatted(this));
  }

  /// @param index the record's position in the log. It increases with each record, usually by one
  record Stored(long index, byte[] bytes) {}

  /// A connection to the server. One thread reads from it and closes it, and another thread may
  /// write. After an exception, callers only close the connection. Implementations must not hide
  /// server failures.
  interface Connection extends AutoCloseable {
    /// Appends a record, and waits until the server confirms it. Must never send the record twice.
    void append(byte[] record) throws IOException, InterruptedException;

    /// Returns the next records, or an empty list if none has arrived within [#READ_WAIT].
    List<Stored> read() throws IOException, InterruptedException;

    /// Allows the server to delete the records before the given index.
    void deleteBefore(long index) throws IOException, InterruptedException;

    /// Closes the connection without waiting for the server.
    @Override
    void close();
  }
}
