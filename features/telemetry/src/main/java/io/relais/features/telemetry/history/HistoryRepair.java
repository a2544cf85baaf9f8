package io.relais.features.telemetry.history;

import io.relais.api.HistoryStatus;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.cluster.peer.Transfers;
import io.relais.rules.history.History;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.Retry;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces this node's history with a copy from another node that has all of this node's points
/// and more. This is needed if the node is new, has lost its disk, or was offline for longer than
/// the store keeps waiting messages. The history is compared with that of every other node after
/// startup, whenever it has missed messages, and every [#SURVEY_INTERVAL].
///
/// The copy does not have to be fully up to date. It only has to reach this node's read offset for
/// each data rule, because the store still holds all later messages.
///
/// Owner: the `relais-history-check` thread compares, so that a slow node does not delay writes.
/// The thread that writes the history calls [#copyIfDue]. It writes nothing during a copy, so the
/// read offsets do not advance. Any thread may call the other methods.
public final class HistoryRepair implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryRepair.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
  private static final Duration QUICK_CHECK_INTERVAL = Duration.ofMillis(500);
  private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(30);
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30));
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private static final class NoRoom extends IOException {
    private static final long serialVersionUID = 1;

    NoRoom(long bytes) {
      super(
          "the copy needs %d MiB of disk space, plus 128 MiB and limits.disk-reserve-bytes; free up space or enlarge the disk"
              .formatted(Math.ceilDiv(bytes, 1 << 20)));
    }
  }

  private final Clock clock;
  private final RemovedRuleBacklogs removedRules;
  private final History history;
  private final Lane lane;
  private final HistoryPeers peers;
  private final Completeness completeness;
  private final Worker checks = Worker.platform("history-check", this::check);
  // Keeps a comparison that began before a copy from reporting after it.
  private final ReentrantLock comparing = new ReentrantLock();
  private final Interval surveys;
  private final Retry retry;
  private boolean hasCompared;
  private int attempts;

  /// @param isFollowed tests whether this node writes the messages of a rule to its history
  public HistoryRepair(
      Store store,
      Transfers transfers,
      History history,
      Predicate<String> isFollowed,
      RemovedRuleBacklogs removedRules,
      Clock clock) {
    this.clock = clock;
    this.removedRules = removedRules;
    this.history = history;
    lane = store.lane(Runnable::run);
    peers = new HistoryPeers(store, transfers, history, isFollowed);
    completeness = new Completeness(clock);
    surveys = new Interval(clock, SURVEY_INTERVAL);
    retry = new Retry(clock, BACKOFF);
  }

  // ---- comparing

  public void start() {
    checks.start();
  }

  private Duration check() {
    if (!completeness.isCopying()) {
      var unused = compare(false);
    }
    return completeness.isAboutToKnow() ? QUICK_CHECK_INTERVAL : CHECK_INTERVAL;
  }

  /// @param always whether to ask the other nodes even if that is not due
  /// @return the answers of the other nodes, or null if they were not asked
  private @Nullable Survey compare(boolean always) {
    comparing.lock();
    try {
      completeness.onLocal(peers.local(), history.damaged().stream().map(Path::toString).toList());
      if (!(surveys.tryStart() || always || completeness.wantsSurvey())) {
        return null;
      }
      Survey survey = peers.survey();
      completeness.onSurvey(survey);
      return survey;
    } catch (IOException e) {
      completeness.onLocalFailure(String.valueOf(e.getMessage()));
      return null;
    } finally {
      comparing.unlock();
    }
  }

  // ---- copying

  /// @return whether this node's history was replaced with a copy from another node
  public boolean copyIfDue() throws IOException, InterruptedException {
    if (!hasCompared) {
      // Compare before the first write, while an empty history can still be recognized as new.
      hasCompared = true;
      var unused = compare(false);
      removedRules.releaseCopied();
    }
    List<String> sources = completeness.sources();
    if (sources.isEmpty() || !retry.isDue()) {
      return false;
    }
    String source = sources.get(attempts++ % sources.size());
    try {
      if (!awaitSource(source)) {
        var unused = compare(true);
        return false;
      }
      copyFrom(source);
    } catch (IOException e) {
      String reason = e.getMessage() == null ? "the connection ended" : e.getMessage();
      LOG.warn("The history of {} could not be copied: {}. This node will retry", source, reason);
      retry.onFailure(reason);
      completeness.onCopyFailed(reason, e instanceof NoRoom);
      return false;
    }
    retry.onSuccess();
    comparing.lock();
    try {
      completeness.onCopied();
    } finally {
      comparing.unlock();
    }
    checks.wake();
    // Wait until this node has caught up with the cluster's log, because the copied data may come
    // from messages that this node's store has not received yet.
    var caughtUp = new CountDownLatch(1);
    lane.catchUp();
    lane.look(unused -> true, unused -> caughtUp.countDown());
    lane.flush();
    caughtUp.await();
    removedRules.releaseCopied();
    return true;
  }

  /// Waits until the source has written every message that this node has written or skipped.
  ///
  /// @return false if this node lacks nothing from the source any more
  private boolean awaitSource(String source) throws IOException, InterruptedException {
    long start = clock.nanos();
    while (true) {
      NodeHistory local = peers.local();
      NodeHistory remote = peers.ask(source);
      if (local.includes(remote)) {
        return false;
      }
      if (remote.includes(local) && remote.hasCaughtUpWith(local)) {
        return true;
      }
      if (clock.nanos() - start > CATCH_UP_TIMEOUT.toNanos()) {
        throw new IOException(source + " has not written the newest points yet");
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private void copyFrom(String source) throws IOException {
    LOG.info("Copying the history of {}, which is more complete than this node's history", source);
    var progress =
        new HistoryPeers.Progress() {
          @Override
          public void onStart(long totalBytes) throws IOException {
            if (!history.hasRoomFor(totalBytes)) {
              throw new NoRoom(totalBytes);
            }
            completeness.onCopyStarted(source, totalBytes);
          }

          @Override
          public void onReceived(long bytes) {
            completeness.onReceived(bytes);
          }
        };
    history.replace(into -> peers.download(source, into, progress));
    LOG.info("Copied the history of {}", source);
  }

  // ---- for operators

  public HistoryStatus status() {
    return completeness.status();
  }

  /// See [Completeness#doubtAbout].
  @Nullable String doubtAbout(Predicate<String> isChosen) {
    return completeness.doubtAbout(isChosen);
  }

  /// See [io.relais.node.feature.HistoryKeeper#checkBackup].
  public @Nullable String checkBackup() {
    Survey survey = compare(true);
    String doubt = completeness.doubtAbout(unused -> true);
    if (doubt == null) {
      return null;
    }
    NodeHistory fullest = survey == null || status().source() == null ? null : survey.fullest();
    if (fullest != null && completeness.sources().contains(fullest.node())) {
      throw ApiException.conflict(
          "A backup of this node would lack points, because %s. Take the backup from %s, or back up the store alone with --without-history"
              .formatted(doubt, fullest.node()));
    }
    return "the history in this backup may be incomplete: " + doubt;
  }

  /// See [io.relais.node.feature.HistoryKeeper#checkRemoval].
  public @Nullable String checkRemoval(String member) {
    return peers.survey().checkRemoval(member);
  }

  @Override
  public void close() {
    checks.close();
  }
}
