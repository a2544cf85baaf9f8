package io.relais.features.telemetry.history;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.ClusterView;
import io.relais.features.telemetry.stream.Follower;
import io.relais.runtime.Clock;
import io.relais.storage.StreamState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tells a query how current this node's history is, and warns it if acknowledged points may be
/// missing from its result.
///
/// Owner: any thread. No method blocks.
public final class HistoryFreshness {
  /// The delay with which messages normally reach the history, at most. It causes no warning.
  private static final Duration USUAL_DELAY = Duration.ofSeconds(2);

  private static final String INCOMPLETE = "the result may be incomplete: ";

  private final Store store;
  private final Follower follower;
  private final @Nullable HistoryRepair repair;
  private final HistoryLossCheck lossCheck;
  private final Clock clock;

  /// @param repair null if the node is not in a cluster
  public HistoryFreshness(
      Store store,
      Follower follower,
      @Nullable HistoryRepair repair,
      HistoryLossCheck lossCheck,
      Clock clock) {
    this.store = store;
    this.follower = follower;
    this.repair = repair;
    this.lossCheck = lossCheck;
    this.clock = clock;
  }

  /// Returns a time such that all of the measurement's messages that arrived earlier are in the
  /// history.
  public Instant upTo(String measurement) {
    long known = follower.upToMillis(measurement);
    if (known != 0) {
      return Instant.ofEpochMilli(known);
    }
    StreamState stream = store.streams().get(measurement);
    if (stream == null
        || !stream.isActive(follower.task.key())
        || stream.passed() == stream.next()) {
      return clock.instant();
    }
    return clock.instant().minusMillis(store.logTimeMillis() - stream.oldestMillis());
  }

  /// Returns the streams of the chosen measurements as they are now, for [#warning].
  public List<StreamState> streams(Predicate<String> isChosen) {
    return store.streams().all().stream()
        .filter(stream -> stream.isActive(follower.task.key()) && isChosen.test(stream.name()))
        .toList();
  }

  /// Returns the warning for a query, or null if it needs none.
  ///
  /// @param expected the streams as they were when the query arrived. Their messages should have
  ///   been written by now
  public @Nullable String warning(Predicate<String> isChosen, List<StreamState> expected) {
    String doubt = repair == null ? null : repair.doubtAbout(isChosen);
    if (doubt != null) {
      return INCOMPLETE + doubt;
    }
    ClusterView cluster = store.cluster();
    if (cluster != null
        && (cluster.isCutOff() || cluster.isBehind())
        && !streams(isChosen).isEmpty()) {
      return INCOMPLETE
          + "this node is cut off from the cluster or behind it, so it may lack the newest points";
    }
    String problem = follower.problem();
    Instant usual = clock.instant().minus(USUAL_DELAY);
    for (StreamState stream : expected) {
      if (!follower.hasWritten(stream)
          && (problem != null || upTo(stream.name()).isBefore(usual))) {
        return INCOMPLETE
            + "acknowledged points of %s are still waiting to be written%s"
                .formatted(
                    stream.name(),
                    problem == null ? "" : ", because the history is paused: " + problem);
      }
    }
    return lossCheck.isPending() ? INCOMPLETE + "this node has not checked its history yet" : null;
  }
}
