package io.relais.cluster.log;

import io.relais.cluster.log.LogCursor.Finding;
import io.relais.cluster.log.LogRecord.Kind;
import io.relais.cluster.log.LogServer.Stored;
import io.relais.cluster.peer.Receipt;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log of a cluster, stored by a [LogServer]. Every node writes to the server and reads from
/// it, so a node needs no majority.
///
/// The server can lose records that this node has applied. So each connection begins by checking
/// that the last applied entry is still on the server, with the same unique ID (its stamp, see
/// [LogRecord]). If it is not, the node stops. Until the check has passed, the node writes nothing
/// that another node would act on.
///
/// Owner: the reading thread, which also connects. Any thread may call the public methods.
public final class ExternalLog implements ReplicatedLog {
  private static final Logger LOG = LoggerFactory.getLogger(ExternalLog.class);
  private static final long RETRY_MILLIS = 500;
  private static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);
  private static final long REPORT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

  /// @param members the names of all nodes, including this one
  /// @param applied receives the position of the last applied entry, a few times per second
  /// @param loss describes the records that the server had lost when this node started, or null if
  ///   it had lost none
  public record Settings(
      UUID cluster,
      String node,
      LogServer server,
      Supplier<Set<String>> members,
      Consumer<Position> applied,
      @Nullable String loss) {}

  private final Clock clock;
  private final Settings settings;
  private final LogServer server;
  private final Replica replica;
  private final Consumer<Throwable> failed;
  private final Leadership leadership;
  private final Thread reader;
  private final long firstStamp = LogCursor.newStamp();
  private final AtomicLong nextStamp = new AtomicLong(firstStamp);
  private final AtomicBoolean wantsCheckpoint = new AtomicBoolean();
  private volatile @Nullable LogWriter writer; // null while not connected
  private volatile @Nullable String problem;
  private volatile long keepFrom;
  private volatile long readIndex;
  private volatile boolean closed;

  // Used only by the reader thread. The last log entry that was passed on to be applied; initially,
  // the checkpoint's last entry.
  private Position lastApplied;
  // The known gaps in the record indexes after `lastApplied`. Maps the index before each gap to the
  // index after it.
  private final Map<Long, Long> gaps = new HashMap<>();
  private final Interval warnings;
  private Position lastReported = Position.NONE;
  private long reportedNanos;

  /// Starts to read the log entries after the newest checkpoint, and passes them to `replica`,
  /// which applies them. A checkpoint must exist.
  ///
  /// @param failed called if the server no longer has an entry that this node has applied or needs
  ///   next
  public ExternalLog(Settings settings, Replica replica, Consumer<Throwable> failed, Clock clock) {
    this.clock = clock;
    this.warnings = new Interval(clock, WARNING_INTERVAL);
    this.reportedNanos = clock.nanos();
    this.settings = settings;
    this.server = settings.server();
    this.replica = replica;
    this.failed = failed;
    this.leadership = new Leadership(settings.node(), settings.members());
    this.lastApplied = replica.newestCheckpoint();
    this.keepFrom = lastApplied.index();
    this.readIndex = lastApplied.index();
    this.reader = Thread.ofPlatform().daemon().name("relais-log-reader").start(this::run);
  }

  private void run() {
    try {
      while (!closed) {
        try {
          follow();
        } catch (IOException e) {
          onProblem(String.valueOf(e.getMessage()));
          TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      if (!closed) {
        failed.accept(
            e instanceof LogException ? e : new LogException("The log cannot be read: " + e, e));
      }
    }
  }

  /// Opens a connection, checks that the server still has the last applied entry, and then reads
  /// records. Returns at an unexplained gap in the record indexes, so that the caller reconnects
  /// and repeats the check.
  private void follow() throws IOException, InterruptedException {
    try (var cursor = new LogCursor(server, lastApplied.index(), clock)) {
      require(cursor.find(settings.cluster(), lastApplied));
      readIndex = lastApplied.index();
      try (var currentWriter =
          new LogWriter(
              cursor.connection(),
              this::record,
              () -> leadership.neededFrom(clock.nanos()),
              clock)) {
        writer = currentWriter;
        while (!closed) {
          currentWriter.requireWorking();
          if (wantsCheckpoint.getAndSet(false)) {
            keepFrom = Math.max(keepFrom, replica.makeCheckpoint().index());
          }
          Stored next = cursor.next();
          if (next != null) {
            if (isAfterNewGap(next)) {
              return;
            }
            onRecord(next, currentWriter);
            readIndex = next.index();
          }
          if (clock.nanos() - reportedNanos >= REPORT_INTERVAL_NANOS) {
            reportApplied();
          }
        }
      } finally {
        writer = null;
        reportApplied();
      }
    }
  }

  private void reportApplied() {
    if (!closed && !lastApplied.equals(lastReported)) {
      lastReported = lastApplied;
      reportedNanos = clock.nanos();
      settings.applied().accept(lastApplied);
    }
  }

  private void require(Finding finding) {
    switch (finding) {
      case PRESENT -> {}
      case DELETED ->
          throw new LogException(
              "This node fell so far behind that %s no longer has record %d. Start the node again: it copies the data from another node"
                  .formatted(server, lastApplied.index()),
              null);
      case LOST ->
          throw new LogException(
              "This node has applied record %d, but %s has lost it. Acknowledged messages may be lost. Start the node again: it continues with what the log has"
                  .formatted(lastApplied.index(), server),
              null);
    }
  }

  /// Whether the record follows an index gap that has not been seen before. The server may have
  /// used the missing indexes internally, or may have deleted records that this node needs. To tell
  /// which, the caller checks that the server still has the last applied entry. If so, nothing is
  /// missing, because the server deletes the oldest records first.
  private boolean isAfterNewGap(Stored next) {
    return next.index() != readIndex + 1
        && !Long.valueOf(next.index()).equals(gaps.put(readIndex, next.index()));
  }

  private void onRecord(Stored stored, LogWriter currentWriter)
      throws IOException, InterruptedException {
    LogRecord record = LogRecord.decode(stored);
    if (record == null
        || record.kind() == Kind.PROBE
        || !record.cluster().equals(settings.cluster())) {
      return;
    }
    boolean isOwn = record.stamp() >= firstStamp && record.stamp() < nextStamp.get();
    if (isOwn && record.kind() == Kind.ENTRY) {
      // Wait for the server's confirmation first, because applying the entry acknowledges its
      // commands to clients.
      currentWriter.awaitConfirmed(record.stamp(), server.timeout());
    }
    if (isOwn) {
      currentWriter.onReadBack(record.stamp());
    }
    Leadership.Claim known = leadership.claim();
    leadership.onRecord(record, isOwn, clock.nanos());
    if (!leadership.claim().equals(known)) {
      currentWriter.beat();
    }
    if (isOwn && problem != null) {
      problem = null;
      LOG.info("This node can reach {} again", server);
    }
    if (record.kind() == Kind.ENTRY) {
      lastApplied = new Position(record.stamp(), stored.index());
      gaps.keySet().removeIf(before -> before < stored.index());
      replica.apply(lastApplied, record.entry());
    }
  }

  private void onProblem(String reason) {
    if (!closed && (problem == null || warnings.tryStart())) {
      warnings.endAfter(WARNING_INTERVAL);
      LOG.warn("This node cannot use the cluster's log, so it acknowledges nothing: {}", reason);
    }
    problem = reason;
  }

  private LogRecord record(Kind kind, byte[] entry) {
    return new LogRecord(
        settings.cluster(),
        kind,
        nextStamp.getAndIncrement(),
        settings.node(),
        clock.nanos(),
        keepFrom,
        leadership.claim(),
        entry);
  }

  @Override
  public Status status() {
    return new Status(
        leader(), leadership.claim().term(), settings.members().get(), readIndex, readIndex);
  }

  @Override
  public External external() {
    return new External(server.toString(), server.isReplicated(), problem, settings.loss());
  }

  @Override
  public int entryBytesMax() {
    return LogServer.RECORD_BYTES_MAX - LogRecord.HEAD_BYTES_MAX;
  }

  @Override
  public @Nullable String leader() {
    return leadership.leader(clock.nanos());
  }

  @Override
  public Receipt propose(byte[] entry) {
    LogWriter currentWriter = writer;
    if (currentWriter != null) {
      currentWriter.offer(entry);
    }
    return Receipt.UNKNOWN;
  }

  @Override
  public Set<String> silent(Duration since) {
    return leadership.silent(since, clock.nanos());
  }

  @Override
  public void requestCheckpoint() {
    wantsCheckpoint.set(true);
  }

  /// Does nothing, because an external log has no voters.
  @Override
  public void setMembers(List<String> members) {}

  /// Waits until the new leader has confirmed, because this node may stop right after the call.
  @Override
  public void transferLeadership(String to) {
    LogWriter currentWriter = writer;
    if (currentWriter == null || leader() == null) {
      throw new LogException("This node cannot reach " + server, null);
    }
    leadership.handTo(to);
    currentWriter.beat();
    try {
      if (!leadership.awaitLeading(to, clock)) {
        throw new LogException(
            "The node '" + to + "' has not confirmed that it is the leader", null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LogException("The transfer was interrupted", e);
    }
  }

  @Override
  public void close() {
    closed = true;
    reader.interrupt();
    try {
      // wait only briefly, because the reader may be blocked on the server
      var unused = reader.join(CLOSE_WAIT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
