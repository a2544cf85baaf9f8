package io.relais.broker;

import io.relais.broker.trace.MessageTrace;
import io.relais.cluster.Lane;
import io.relais.cluster.Store;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps the messages of one publisher in order in a cluster. They have two paths: through the log,
/// or directly to subscribers. Either can be faster. So while messages are in the log, later ones
/// of the same QoS follow them there. And a retained QoS 0 message enters the log only after
/// earlier ones have crossed the links.
///
/// Owner: the publisher's loop.
final class ClusterPaths implements PublishPaths {
  /// A fast publisher always has messages in the log. After this many that only follow others, it
  /// pauses until it has none.
  private static final int FOLLOWERS_MAX = 256;

  /// Nobody waits for a link longer than this, see [Barrier].
  private static final long CROSSING_MILLIS = 1_000;

  private final ConnectionControl connection;
  private final Distributor distributor;
  private final Loop loop;
  private final Store store;
  private final RemoteNodes remote;
  private final AppliedMessages applied;
  private final int[] inLog = new int[3]; // by QoS
  private final int[] followers = new int[3];
  private long crossesUntilMillis;
  private long stored; // a position at or after the publisher's last message in the log

  private boolean paused;

  ClusterPaths(
      ConnectionControl connection,
      Distributor distributor,
      Store store,
      RemoteNodes remote,
      AppliedMessages applied) {
    this.connection = connection;
    this.distributor = distributor;
    this.loop = distributor.loop();
    this.store = store;
    this.remote = remote;
    this.applied = applied;
  }

  @Override
  public boolean wouldOvertake(Delivery message) {
    return message.retain() && message.qos() == 0 && loop.nowMillis() < crossesUntilMillis;
  }

  @Override
  public void afterCrossing(Runnable then) {
    crossesUntilMillis = 0;
    distributor.flush();
    connection.pause(PauseReason.ORDER);
    remote.afterCatchingUp(
        loop,
        () -> {
          then.run();
          connection.resume(PauseReason.ORDER);
        });
  }

  @Override
  public boolean isComplete(int qos, Route route) {
    return qos == 0 || remote.isComplete(route, distributor.router());
  }

  @Override
  public boolean takesStore(int qos, Route route, boolean mustStore, boolean isComplete) {
    // Only the log reaches other nodes reliably.
    if (mustStore || qos > 0 && route.hasOtherNodes() || !isComplete) {
      followers[qos] = 0;
    } else if (inLog[qos] == 0 || qos == 0 && store.silentMillis() >= Store.SILENCE_MILLIS_MAX) {
      // Without a majority, QoS 0 keeps flowing.
      if (route.hasOtherNodes()) {
        crossesUntilMillis = loop.nowMillis() + CROSSING_MILLIS;
        distributor.sendBehind(stored);
      }
      return false;
    } else if (++followers[qos] == FOLLOWERS_MAX) {
      paused = true;
      connection.pause(PauseReason.ORDER);
    }
    if (inLog[qos]++ == 0) {
      distributor.flush(); // earlier messages for other loops leave first
    }
    return true;
  }

  @Override
  public void append(
      Command.Append append,
      Lane.@Nullable Series series,
      Route route,
      ChosenMembers members,
      @Nullable MessageTrace trace,
      Consumer<Outcome> answered) {
    Message message = append.message();
    int qos = message.qos();
    applied.append(
        loop,
        append,
        series,
        to -> to.distributeStored(message, route, members, trace),
        answered,
        () -> onPassed(qos));
  }

  /// On other nodes, later messages must not overtake this one.
  @Override
  public void onStored(
      Message message,
      boolean isNew,
      Route route,
      ChosenMembers members,
      @Nullable MessageTrace trace) {
    stored = remote.applied();
  }

  @Override
  public void onSilentStore() {
    stopWaiting();
  }

  @Override
  public AckLevel storedLevel() {
    return AckLevel.of(store);
  }

  /// A message has come out of the log, and has been delivered on this node.
  private void onPassed(int qos) {
    if (--inLog[qos] > 0) {
      return;
    }

    if (followers[qos] >= FOLLOWERS_MAX) {
      stopWaiting();
    }
  }

  /// Reads from the publisher again.
  private void stopWaiting() {
    if (paused) {
      paused = false;
      connection.resume(PauseReason.ORDER);
    }
  }
}
