package io.relais.broker.inbound;

import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.PauseReason;
import io.relais.cluster.ordering.Lane;
import java.util.ArrayList;
import java.util.List;

/// Keeps the order of a publisher's messages that were raised from QoS 0 to 1. A message that the
/// store refuses is delivered at QoS 0 instead. So that no later message overtakes it, the store
/// refuses the rest of its [Lane.Series] too, and the publisher is paused until that series is
/// settled.
///
/// Owner: the session's loop. Limits: see [Lane#canOffer].
final class UpgradedMessages {
  private final ConnectionControl connection;
  private final List<Runnable> afterPending = new ArrayList<>();
  private Lane.Series series = Lane.Series.offered();
  private int pending;
  private boolean wasRefused;

  UpgradedMessages(ConnectionControl connection) {
    this.connection = connection;
  }

  /// Returns the series with which the caller submits its message.
  Lane.Series begin() {
    pending++;
    return series;
  }

  void onOutcome(boolean isRefused) {
    wasRefused |= isRefused;
    if (--pending > 0) {
      if (isRefused) {
        connection.pause(PauseReason.UPGRADE);
      }
      return;
    }
    if (wasRefused) {
      wasRefused = false;
      series = Lane.Series.offered();
    }
    List<Runnable> tasks = List.copyOf(afterPending);
    afterPending.clear();
    tasks.forEach(Runnable::run);
    connection.resume(PauseReason.UPGRADE);
  }

  /// Runs a task when the store has responded for all messages, and pauses the publisher until
  /// then.
  void afterPending(Runnable task) {
    if (pending == 0) {
      task.run();
    } else {
      afterPending.add(task);
      connection.pause(PauseReason.UPGRADE);
    }
  }

  /// Lets QoS 0 messages flow while the cluster has no majority.
  void onSilentStore() {
    connection.resume(PauseReason.UPGRADE);
  }
}
