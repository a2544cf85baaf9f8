package io.relais.cluster.log;

import io.relais.cluster.log.LogRecord.Kind;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the entries and heartbeats of a node to one connection of a [LogServer], one at a time.
/// The writer stops at the first failure.
///
/// Owner: guarded by this object's lock. The writer has its own thread. Limits: at most one entry
/// is pending.
final class LogWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);
  private static final Duration HEARTBEAT = Duration.ofMillis(500);
  private static final Duration DELETE_RETRY = Duration.ofSeconds(30);

  /// Creates each record, and fills in its unique ID and the status that this node reports to the
  /// other nodes.
  interface Author {
    LogRecord record(Kind kind, byte[] entry);
  }

  private final Clock clock;
  private final LogServer.Connection connection;
  private final Author author;
  private final LongSupplier neededFrom;
  private final Thread thread =
      Thread.ofPlatform().daemon().name("relais-log-writer").unstarted(this::run);
  // the next entry to write: null if there is none, NO_ENTRY for a heartbeat
  private byte @Nullable [] waiting = LogRecord.NO_ENTRY;
  private byte @Nullable [] writing;
  // the last log entry that the server has confirmed, or null if the server has since lost that
  // entry
  private byte @Nullable [] written;
  private @Nullable LogRecord confirmed; // the last record that the server has confirmed
  // the stamp (record ID) of the last entry that the server has confirmed
  private long confirmedEntry = -1;
  // the stamp (record ID) of the last own record that this node has read back
  private long readBack = -1;
  private @Nullable IOException failure;

  // Used only by the writer thread.
  private long deletedBefore;
  private final Interval deletions; // backoff after a failed deletion

  /// @param neededFrom supplies the index before which the server may delete records
  LogWriter(LogServer.Connection connection, Author author, LongSupplier neededFrom, Clock clock) {
    this.clock = clock;
    this.deletions = new Interval(clock, Duration.ZERO);
    this.connection = connection;
    this.author = author;
    this.neededFrom = neededFrom;
    thread.start();
  }

  /// Queues a log entry for writing, without blocking. If the same entry is passed repeatedly, it
  /// is written only once, so that a slow server or reader does not get more work.
  synchronized void offer(byte[] entry) {
    if (entry != writing && entry != written) {
      waiting = entry;
      notifyAll();
    }
  }

  /// Requests an immediate heartbeat, unless an entry is pending.
  synchronized void beat() {
    if (waiting == null) {
      waiting = LogRecord.NO_ENTRY;
      notifyAll();
    }
  }

  /// Called when this node has read one of its own records back from the server. If the last log
  /// entry that the server confirmed was written before this record but was never read back, the
  /// server has lost that entry. [#offer] then allows it to be written again.
  synchronized void onReadBack(long stamp) {
    if (readBack < confirmedEntry && confirmedEntry < stamp) {
      written = null;
    }
    readBack = stamp;
  }

  private void run() {
    try {
      while (true) {
        byte[] entry = take();
        LogRecord record = author.record(entry.length == 0 ? Kind.HEARTBEAT : Kind.ENTRY, entry);
        connection.append(record.encode());
        onConfirmed(record);
        deleteOldRecords();
      }
    } catch (IOException e) {
      onFailed(e);
    } catch (InterruptedException | RuntimeException e) {
      onFailed(new IOException("The log cannot be written: " + e, e));
    }
  }

  private synchronized byte[] take() throws InterruptedException {
    long endNanos = clock.nanos() + HEARTBEAT.toNanos();
    for (long left; waiting == null && (left = endNanos - clock.nanos()) > 0; ) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    if (failure != null) {
      throw new InterruptedException();
    }
    byte[] next = waiting == null ? LogRecord.NO_ENTRY : waiting;
    writing = next;
    waiting = null;
    return next;
  }

  private synchronized void onConfirmed(LogRecord record) {
    writing = null;
    confirmed = record;
    if (record.kind() == Kind.ENTRY) {
      written = record.entry();
      confirmedEntry = record.stamp();
    }
    notifyAll();
  }

  private synchronized void onFailed(IOException cause) {
    failure = failure == null ? cause : failure;
    notifyAll();
  }

  private void deleteOldRecords() throws InterruptedException {
    if (!deletions.tryStart()) {
      return;
    }
    long index = neededFrom.getAsLong();
    if (index > deletedBefore) {
      try {
        connection.deleteBefore(index);
        deletedBefore = index;
      } catch (IOException e) {
        deletions.endAfter(DELETE_RETRY);
        LOG.warn("The log is growing, because old records cannot be deleted: {}", e.getMessage());
      }
    }
  }

  /// Waits until the server has confirmed the write of an entry that this node has just read back.
  /// This is needed because a server can deliver a record to readers before its replicas have it.
  /// If the entry's confirmation was lost, the confirmation of a later record is sufficient.
  synchronized void awaitConfirmed(long stamp, Duration timeout)
      throws IOException, InterruptedException {
    long readNanos = clock.nanos();
    while (confirmedEntry != stamp
        && (confirmed == null || confirmed.sentNanos() - readNanos < 0)) {
      requireWorking();
      long left = readNanos + timeout.toNanos() - clock.nanos();
      if (left <= 0) {
        throw new IOException("The log server is not confirming writes");
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  synchronized void requireWorking() throws IOException {
    if (failure != null) {
      throw new IOException(failure.getMessage(), failure);
    }
  }

  @Override
  public void close() {
    onFailed(new IOException("The connection is closed"));
    thread.interrupt();
  }
}
