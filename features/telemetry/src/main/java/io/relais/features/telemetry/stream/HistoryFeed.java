package io.relais.features.telemetry.stream;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.cluster.Lane;
import io.relais.cluster.Store;
import io.relais.features.telemetry.imports.Import;
import io.relais.runtime.Clock;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StreamState;
import io.relais.telemetry.rule.Rule;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Adds imports and deletions to the stream of a rule. So the history of every node gets them in
/// the same place among the messages, also that of a node that is down.
///
/// Owner: the thread that has created it. Limits: about [#AHEAD_BYTES_MAX] wait for this node's
/// history.
final class HistoryFeed implements Import.Destination {
  private static final long AHEAD_BYTES_MAX = 16 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration OTHER_NODES_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL = Duration.ofMillis(20);

  private final String rule;
  private final Store store;
  private final Lane lane;
  private final Follower history;
  private final Clock clock;
  private long aheadBytes;

  HistoryFeed(String rule, Store store, Follower history, Clock clock) {
    this.rule = rule;
    this.store = store;
    this.history = history;
    this.clock = clock;
    lane = store.lane(Runnable::run);
  }

  @Override
  public void add(Message entry) throws IOException, InterruptedException {
    var answer = new ArrayBlockingQueue<Outcome>(1);
    lane.submit(new Command.AddToStream(stream().id(), entry), answer::add);
    lane.flush();
    Outcome outcome = answer.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    if (!new Outcome.Found(true).equals(outcome)) {
      throw new IOException(
          outcome instanceof Outcome.Refused refused
              ? refused.why()
              : "the store did not confirm it");
    }
    aheadBytes += entry.payload().length;
    if (aheadBytes > Math.min(AHEAD_BYTES_MAX, store.streams().bytesMax() / 4)) {
      awaitHistory();
    }
  }

  @Override
  public void awaitHistory() throws IOException, InterruptedException {
    long end = stream().next();
    history.schedule.request(stream(), end);
    long deadline = clock.nanos() + TIMEOUT.toNanos();
    while (position().offset() < end) {
      String why = history.problem();
      if (why != null || clock.nanos() - deadline > 0) {
        throw new IOException(requireNonNullElse(why, "the history is far behind"));
      }
      Thread.sleep(POLL);
    }
    aheadBytes = 0;
  }

  /// Gives the histories of the other nodes a moment to come as far as the stream is now.
  void awaitOtherHistories() throws IOException, InterruptedException {
    long end = stream().next();
    long deadline = clock.nanos() + OTHER_NODES_TIMEOUT.toNanos();
    while (clock.nanos() - deadline < 0
        && stream().followers().entrySet().stream()
            .anyMatch(
                follower ->
                    follower.getKey().startsWith(Rule.HISTORY + " ")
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
    if (stream == null || !stream.followers().containsKey(history.task.key())) {
      throw new IOException("the rule no longer writes to the history");
    }
    return stream;
  }

  private StreamState.Position position() throws IOException {
    return requireNonNull(stream().followers().get(history.task.key()));
  }
}
