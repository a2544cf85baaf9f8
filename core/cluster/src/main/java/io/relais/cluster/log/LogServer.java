package io.relais.cluster.log;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A server outside of Relais that keeps the records of an [ExternalLog] in one order, like a topic
/// in Kafka. It may lose its newest records, and give their indexes to others.
///
/// `toString` says where the log is, for messages.
public interface LogServer {
  /// The keys of `cluster.log`, for one type of server.
  interface Settings {
    LogServer server();
  }

  /// A record has at most this size. RabbitMQ takes no more by default.
  int RECORD_BYTES_MAX = 16_000_000;

  /// How long [Connection#read] waits for a record.
  Duration READ_WAIT = Duration.ofMillis(200);

  /// The kind of server, as in the configuration.
  String type();

  /// Whether a confirmed record is synced to the disks of several machines.
  boolean isReplicated();

  /// How long a node waits for an answer.
  Duration timeout();

  /// Creates the log, unless it exists. Only the node that creates a cluster calls this.
  void create() throws IOException, InterruptedException;

  /// Opens a connection that reads from an index on. If that record is deleted, it reads from the
  /// oldest one. If the log is shorter, it reads from the end.
  Connection connect(long from) throws IOException, InterruptedException;

  /// The error for a log that the server does not have.
  default IOException missing() {
    return new IOException(
        "%s does not exist. If the server has lost it, waiting does not help: see 'If the log is lost' in docs/external-log.md"
            .formatted(this));
  }

  /// @param index grows from record to record, usually by one
  record Stored(long index, byte[] bytes) {}

  /// One thread reads and closes, and another one may write. After an exception, the connection is
  /// only closed. It must not hide that the server has failed.
  interface Connection extends AutoCloseable {
    /// Adds a record, and waits until the server confirms it. It must never send it twice.
    void append(byte[] record) throws IOException, InterruptedException;

    /// The next records. Empty if none has come within [#READ_WAIT].
    List<Stored> read() throws IOException, InterruptedException;

    /// Allows the server to delete old records.
    void deleteBefore(long index) throws IOException, InterruptedException;

    /// Does not wait for the server.
    @Override
    void close();
  }
}
