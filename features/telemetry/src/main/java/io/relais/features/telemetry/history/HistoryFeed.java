package io.relais.features.telemetry.history;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.features.telemetry.imports.Import;
import io.relais.features.telemetry.stream.DeletionEntry;
import io.relais.features.telemetry.stream.Follower;
import io.relais.features.telemetry.stream.ReadSchedule;
import io.relais.rules.history.Deletion;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Clock;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Appends imports, deletions and InfluxDB write requests to a data rule's stream (its replicated
/// message log). The history of every node therefore applies them in the same order relative to the
/// rule's messages, even if the node is currently down.
///
/// Owner: the thread that created it. Limits: at most about [#AHEAD_BYTES_MAX] appended bytes wait
/// to be written on this node.
public final class HistoryFeed implements Import.Destination {
  private static final long AHEAD_BYTES_MAX = 16 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration OTHER_NODES_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration QUICK_POLL = Duration.ofMillis(2);

  /// InfluxDB write requests must wait while more than this many bytes are queued for the history.
  /// The limit is small because a query first waits until the queued data is written.
  private static final long WRITE_BACKLOG_BYTES_MAX = 4 << 20;

  private static final int WRITE_ENTRY_BYTES_MAX = 512 << 10;

  private final String rule;
  private final boolean isDatabase;
  private final Store store;
  private final Lane lane;
  private final Follower history;
  private final Clock clock;
  private long aheadBytes;

  public HistoryFeed(String rule, boolean isDatabase, Store store, Follower history, Clock clock) {
    this.rule = rule;
    this.isDatabase = isDatabase;
    this.store = store;
    this.history = history;
    this.clock = clock;
    lane = store.lane(Runnable::run);
  }

  @Override
  public void add(Message entry) throws IOException, InterruptedException {
    if (isDatabase) {
      // Use only half of the allowed backlog, so that InfluxDB write requests still have room
      // during an import.
      awaitBacklog(writeBacklogBytesMax() / 2, TIMEOUT);
    }
    submit(entry, TIMEOUT);
    aheadBytes += entry.payload().length;
    if (aheadBytes > Math.min(AHEAD_BYTES_MAX, store.streams().capacityBytes() / 4)) {
      awaitHistory();
    }
  }

  /// Queues the lines of one InfluxDB write request for the history. First waits until the data
  /// that is already queued is below its limit.
  public void addWrite(Message entry, Duration backlogTimeout)
      throws IOException, InterruptedException {
    awaitBacklog(writeBacklogBytesMax(), backlogTimeout);
    submit(entry, WRITE_TIMEOUT);
  }

  private long writeBacklogBytesMax() {
    return Math.min(WRITE_BACKLOG_BYTES_MAX, store.streams().fairShareBytes() / 2);
  }

  private void awaitBacklog(long bytesMax, Duration timeout)
      throws IOException, InterruptedException {
    long deadline = clock.nanos() + timeout.toNanos();
    while (ReadSchedule.waitingBytes(stream(), position().offset()) > bytesMax) {
      requireWorkingHistory();
      if (clock.nanos() - deadline > 0) {
        throw new IOException("the backlog of the history is too high");
      }
      history.wakeNow();
      Thread.sleep(QUICK_POLL);
    }
  }

  /// Returns the maximum size of one queued message. It is only a fraction of the data rule's share
  /// of the space, so that one message does not fill the backlog.
  public int entryBytesMax() {
    return (int) Math.min(WRITE_ENTRY_BYTES_MAX, store.streams().fairShareBytes() / 4);
  }

  public void requireWorkingHistory() throws IOException {
    String problem = history.problem();
    if (problem != null) {
      throw new IOException("the history is paused: " + problem);
    }
  }

  /// Makes the history write all waiting messages of the data rule, and waits until it has done so.
  /// A timeout is not an error, because the messages are safe in the store, and failing writes
  /// raise an alarm.
  public void catchUp(Duration timeout) throws InterruptedException {
    StreamState stream = store.streams().get(rule);
    if (stream == null) {
      return;
    }
    BooleanSupplier isDone = history.request(stream);
    long deadline = clock.nanos() + timeout.toNanos();
    while (!isDone.getAsBoolean() && clock.nanos() - deadline < 0) {
      Thread.sleep(QUICK_POLL);
    }
  }

  /// Waits until this node's store has every message that any node has acknowledged.
  public void awaitAcknowledged() throws IOException, InterruptedException {
    var isCurrent = new CountDownLatch(1);
    lane.catchUp();
    lane.look(unused -> true, unused -> isCurrent.countDown());
    lane.flush();
    if (!isCurrent.await(WRITE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new IOException("this node cannot catch up with the cluster");
    }
  }

  /// Queues deletions behind all acknowledged messages, and waits until this node's history has
  /// applied them. Neither a full backlog nor a paused history delays them.
  public void delete(List<Deletion> deletions) throws IOException, InterruptedException {
    for (Deletion deletion : deletions) {
      submit(DeletionEntry.of(deletion), TIMEOUT);
    }
    try {
      awaitDeletions();
    } catch (IOException e) {
      throw new IOException(
          "the deletion is recorded, but has not been applied to this node's history yet: "
              + e.getMessage(),
          e);
    }
    awaitOtherHistories();
  }

  private void awaitDeletions() throws IOException, InterruptedException {
    StreamState stream = stream();
    var unused = history.request(stream);
    long deadline = clock.nanos() + TIMEOUT.toNanos();
    while (!history.hasDeleted(stream)) {
      if (clock.nanos() - deadline > 0) {
        throw new IOException("the history is far behind");
      }
      Thread.sleep(POLL);
    }
  }

  private void submit(Message entry, Duration timeout) throws IOException, InterruptedException {
    var outcomes = new ArrayBlockingQueue<Outcome>(1);
    lane.submit(new Command.AddToStream(stream().id(), entry), outcomes::add);
    lane.flush();
    Outcome outcome = outcomes.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
    if (!new Outcome.Found(true).equals(outcome)) {
      throw new IOException(
          outcome instanceof Outcome.Refused refused
              ? refused.why()
              : "the store did not confirm it");
    }
  }

  @Override
  public void awaitHistory() throws IOException, InterruptedException {
    StreamState stream = stream();
    long end = stream.next();
    var unused = history.request(stream);
    long deadline = clock.nanos() + TIMEOUT.toNanos();
    while (position().offset() < end) {
      String problem = history.problem();
      if (problem != null || clock.nanos() - deadline > 0) {
        throw new IOException(requireNonNullElse(problem, "the history is far behind"));
      }
      Thread.sleep(POLL);
    }
    aheadBytes = 0;
  }

  /// Waits briefly until the other nodes have written all current messages of the data rule to
  /// their history.
  public void awaitOtherHistories() throws IOException, InterruptedException {
    long end = stream().next();
    long deadline = clock.nanos() + OTHER_NODES_TIMEOUT.toNanos();
    while (clock.nanos() - deadline < 0
        && stream().followers().entrySet().stream()
            .anyMatch(
                follower ->
                    Rule.isHistory(follower.getKey())
                        && !follower.getKey().equals(history.task.key())
                        && follower.getValue().offset() < end)) {
      Thread.sleep(POLL);
    }
  }

  @Override
  public long rejectedPoints() throws IOException {
    return position().rejected();
  }

  private StreamState stream() throws IOException {
    StreamState stream = store.streams().get(rule);
    if (stream == null || !stream.isActive(history.task.key())) {
      throw new IOException("the rule no longer writes to the history");
    }
    return stream;
  }

  private StreamState.Position position() throws IOException {
    return requireNonNull(stream().followers().get(history.task.key()));
  }
}
