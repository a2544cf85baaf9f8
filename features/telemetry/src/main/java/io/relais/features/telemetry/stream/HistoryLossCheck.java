package io.relais.features.telemetry.stream;

import io.relais.cluster.Store;
import io.relais.runtime.Clock;
import io.relais.storage.StreamState;
import io.relais.telemetry.history.History;
import io.relais.telemetry.sink.StreamBatch;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks once after startup whether the history is behind the offsets that the store has recorded
/// for it. If so, the history has lost points that the backlog can no longer supply, for example
/// because the disk lost synced data. Without this check, the gap would go unnoticed until the
/// rule's next message.
///
/// Owner: the history's follower.
final class HistoryLossCheck {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryLossCheck.class);

  private final Store store;
  private final History history;
  private final String follower;
  private final Clock clock;
  private boolean isDone;

  /// @param follower the name under which the history follows streams
  HistoryLossCheck(Store store, History history, String follower, Clock clock) {
    this.store = store;
    this.history = history;
    this.follower = follower;
    this.clock = clock;
  }

  void runOnce() throws IOException {
    if (isDone || !history.isUsed()) {
      return;
    }
    for (StreamState stream : store.streams().all()) {
      StreamState.Position position = stream.followers().get(follower);
      if (position != null && position.offset() > position.start()) {
        check(stream, position.offset());
      }
    }
    isDone = true;
  }

  private void check(StreamState stream, long offset) throws IOException {
    long historyOffset = history.offset(stream.name(), stream.id());
    // An empty history is not a loss in a cluster, because a new node has no history yet, and
    // copies it from another node.
    if (historyOffset < offset && (historyOffset > 0 || !store.isShared())) {
      LOG.warn(
          "The history is missing the last {} messages of the rule {}",
          offset - historyOffset,
          stream.name());
      long now = clock.millis();
      history.reportLoss(
          new StreamBatch(
              stream.name(), stream.id(), offset, offset, now, now, List.of(), List.of()));
    }
  }
}
