package io.relais.cluster.log;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// An in-memory [LogServer] with which a test can simulate all the failures of a real server.
///
/// Owner: any thread, guarded by this object's lock.
final class MemoryServer implements LogServer {
  private final TreeMap<Long, byte[]> records = new TreeMap<>();
  private long next;
  private int run; // a restart increments this, which breaks older connections
  private boolean confirms = true;
  private boolean hasUnconfirmed;
  private boolean delivers = true;
  private volatile Duration delay = Duration.ZERO;

  @Override
  public String type() {
    return "memory";
  }

  @Override
  public boolean isReplicated() {
    return false;
  }

  @Override
  public Duration timeout() {
    return delay.isZero() ? Duration.ofSeconds(60) : delay.dividedBy(2);
  }

  @Override
  public void create() {}

  synchronized long add(byte[] record) {
    records.put(next, record);
    notifyAll();
    return next++;
  }

  synchronized long first() {
    return records.firstKey();
  }

  synchronized long end() {
    return next;
  }

  /// Simulates a restart that breaks all connections and loses the records from index `from` on.
  synchronized void restartWithout(long from) {
    records.tailMap(from).clear();
    next = from;
    run++;
    notifyAll();
  }

  /// Advances the next index without storing records.
  synchronized void skip(int indexes) {
    next += indexes;
  }

  /// Deletes all records without notifying the readers, as retention does.
  synchronized void deleteAll() {
    records.clear();
  }

  /// @param enabled whether to confirm writes. If false, entries are stored, but their writers keep
  ///   waiting
  synchronized void confirm(boolean enabled) {
    confirms = enabled;
    notifyAll();
  }

  synchronized boolean hasUnconfirmed() {
    return hasUnconfirmed;
  }

  /// @param enabled whether to deliver records. If false, writers get their confirmations, but
  ///   readers get nothing
  synchronized void deliver(boolean enabled) {
    delivers = enabled;
    notifyAll();
  }

  /// Delays connecting, and each read that returns records, by `by`.
  void slowDown(Duration by) {
    delay = by;
  }

  synchronized List<LogRecord> from(long index) {
    return records.tailMap(index).entrySet().stream()
        .map(
            entry ->
                Objects.requireNonNull(
                    LogRecord.decode(new Stored(entry.getKey(), entry.getValue()))))
        .toList();
  }

  /// Overwrites a record, and leaves the connections open.
  synchronized void replace(long index, byte[] record) {
    records.put(index, record);
  }

  @Override
  public Connection connect(long from) throws InterruptedException {
    Thread.sleep(delay);
    synchronized (this) {
      return new Link(Math.min(from, next));
    }
  }

  private final class Link implements Connection {
    private final MemoryServer server = MemoryServer.this;
    private final int connectedRun = run;
    private long from;

    Link(long from) {
      this.from = from;
    }

    @Override
    public void append(byte[] record) throws IOException, InterruptedException {
      synchronized (server) {
        requireRun();
        LogRecord added = LogRecord.decode(new Stored(add(record), record));
        while (!confirms && added != null && added.kind() == LogRecord.Kind.ENTRY) {
          hasUnconfirmed = true;
          server.wait();
          requireRun();
        }
      }
    }

    @Override
    // after a spurious wakeup, read() may simply return no records
    @SuppressWarnings("WaitNotInLoop")
    public List<Stored> read() throws IOException, InterruptedException {
      synchronized (server) {
        if (!delivers || records.tailMap(from).isEmpty()) {
          server.wait(READ_WAIT.toMillis());
        }
        requireRun();
        List<Stored> found = new ArrayList<>();
        if (delivers) {
          records.tailMap(from).forEach((index, bytes) -> found.add(new Stored(index, bytes)));
        }
        from = found.isEmpty() ? from : found.getLast().index() + 1;
        Thread.sleep(found.isEmpty() ? Duration.ZERO : delay);
        return found;
      }
    }

    private void requireRun() throws IOException {
      if (run != connectedRun) {
        throw new IOException("The server has restarted");
      }
    }

    @Override
    public void deleteBefore(long index) {
      synchronized (server) {
        records.headMap(index).clear();
      }
    }

    @Override
    public void close() {}
  }
}
