package io.relais.features.telemetry.history;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.rules.history.History;
import io.relais.rules.sink.StreamBatch;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.util.List;

/// The messages that wait for this node's history although their rule is removed. The history
/// writes them if the rule returns.
///
/// Owner: any thread that may block.
public record RemovedRuleBacklogs(Store store, History history, String follower, Clock clock) {
  /// Gives up the messages whose points a copy of another history has brought.
  void releaseCopied() throws IOException {
    for (StreamState stream : store.streams().all()) {
      if (stream.paused().contains(follower) && history.isUsed()) {
        release(stream, history.offset(stream.name(), stream.id()));
      }
    }
  }

  /// Keeps the waiting messages from bringing back the points of a deletion.
  ///
  /// @param isOfAllPoints whether the whole measurement is deleted, which includes these messages
  /// @throws ApiException if only some points are deleted, because without the rule, it is unknown
  ///   which messages have them
  public void beforeDeletion(String measurement, boolean isOfAllPoints)
      throws IOException, InterruptedException {
    for (StreamState stream : store.streams().all()) {
      long waiting = stream.name().equalsIgnoreCase(measurement) ? stream.waiting(follower) : 0;
      if (waiting > 0 && !isOfAllPoints) {
        throw ApiException.conflict(
            "%d messages of the removed rule %s still wait for the history, and could bring these points back. Create the rule again, delete the whole measurement, or run 'relais ctl backlogs delete rule %2$s' first"
                .formatted(waiting, stream.name()));
      }
      if (waiting > 0) {
        // Records the offset, so that the rule can return without a gap.
        long end = stream.next();
        long now = clock.millis();
        history.write(
            new StreamBatch(stream.name(), stream.id(), end, end, now, now, List.of(), List.of()),
            (count, reason) -> {});
        release(stream, end);
      }
    }
  }

  private void release(StreamState stream, long below) {
    Lane lane = store.lane(Runnable::run);
    lane.submit(new Command.Followed(stream.id(), follower, below, 0, 0, 0), unused -> {});
    lane.flush();
  }
}
