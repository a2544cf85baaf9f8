package io.relais.features.telemetry.history;

import io.relais.cluster.Store;
import io.relais.features.telemetry.alarm.TelemetryHealth;
import io.relais.node.feature.Trouble;
import io.relais.rules.history.History;
import io.relais.rules.rule.Rule;
import io.relais.rules.sink.StreamBatch;
import io.relais.runtime.Clock;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks once after startup whether the history lacks messages that the store has marked as
/// written to it. If so, the history has lost points that the store can no longer supply, for
/// example because the disk lost synced data. Without this check, the gap would go unnoticed until
/// the data rule's next message.
///
/// Owner: the thread that writes the history. Any thread may call [#troubles] and [#isPending].
public final class HistoryLossCheck {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryLossCheck.class);

  private final Store store;
  private final History history;
  private final String follower;
  private final Clock clock;
  private final Set<String> lacking = new ConcurrentSkipListSet<>(); // rule names
  private final Map<Long, Long> endsAtStart = new HashMap<>(); // by stream ID
  private volatile boolean isDone;

  /// @param follower the name under which the store keeps the read offsets of this node's history
  public HistoryLossCheck(Store store, History history, String follower, Clock clock) {
    this.store = store;
    this.history = history;
    this.follower = follower;
    this.clock = clock;
    store.streams().all().forEach(stream -> endsAtStart.put(stream.id(), stream.next()));
  }

  public void runOnce() throws IOException, InterruptedException {
    if (isDone || !history.isUsed()) {
      return;
    }
    for (StreamState stream : store.streams().all()) {
      StreamState.Position position = stream.followers().get(follower);
      if (position != null && position.offset() > position.start()) {
        check(stream, position.offset());
      }
      if (position != null && store.isShared()) {
        long end = endsAtStart.getOrDefault(stream.id(), Long.MAX_VALUE);
        rewind(stream, Math.max(end, position.offset()));
      }
    }
    isDone = true;
  }

  /// Whether a single node has yet to find out if its history has a new gap.
  public boolean isPending() {
    return !isDone && !store.isShared() && !endsAtStart.isEmpty() && history.isUsed();
  }

  /// After a recovery, the history can be ahead of the store, which then reuses those offsets. A
  /// node that copies this history would skip the new messages.
  private void rewind(StreamState stream, long end) throws IOException, InterruptedException {
    if (history.offset(stream.name(), stream.id()) > end) {
      history.write(emptyBatch(stream, end), (count, reason) -> {});
    }
  }

  private StreamBatch emptyBatch(StreamState stream, long offset) {
    long now = clock.millis();
    return new StreamBatch(
        stream.name(), stream.id(), offset, offset, now, now, List.of(), List.of());
  }

  private void check(StreamState stream, long offset) throws IOException {
    long historyOffset = history.offset(stream.name(), stream.id());
    // In a cluster, an empty history is not a loss, because a new node starts empty
    // and copies the data from another node.
    if (historyOffset < offset && (historyOffset > 0 || !store.isShared())) {
      LOG.warn(
          "The history is missing the last {} messages of the rule {}",
          offset - historyOffset,
          stream.name());
      lacking.add(stream.name());
      history.reportLoss(emptyBatch(stream, offset));
    }
  }

  /// Reports the loss until the next start. A member of a cluster has [Completeness] instead.
  public List<Trouble> troubles() {
    return lacking.isEmpty() || store.isShared()
        ? List.of()
        : List.of(
            new Trouble(
                TelemetryHealth.HISTORY_INCOMPLETE,
                Rule.HISTORY,
                "at startup, the history lacked points of %s that it had stored. Its files were removed, damaged or replaced, or a backup without the history was restored. If you need those points, check the disk and restore a backup. This alarm ends with the next restart"
                    .formatted(Survey.listed(lacking))));
  }
}
