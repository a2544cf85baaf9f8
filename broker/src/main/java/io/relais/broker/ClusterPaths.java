package io.relais.broker;

/// Keeps the messages of one publisher in order in a cluster. They have two paths: through the log,
/// or directly to subscribers. Either can be faster. So while messages are in the log, later ones
/// of the same QoS follow them there. And a retained QoS 0 message enters the log only after
/// earlier ones have crossed the links.
///
/// Owner: the publisher's loop.
final class ClusterPaths {
  /// A fast publisher always has messages in the log. After this many that only follow others, it
  /// pauses until it has none.
  private static final int FOLLOWERS_MAX = 256;

  /// Nobody waits for a link longer than this, see [Barrier].
  private static final long CROSSING_MILLIS = 1_000;

  private final Services services;
  private final Loop loop;
  private final Connection connection;
  private final int[] inLog = new int[3]; // by QoS
  private final int[] followers = new int[3];
  private long crossesUntilMillis;
  private long stored; // a position at or after the publisher's last message in the log

  private boolean paused;

  ClusterPaths(Services services, Loop loop, Connection connection) {
    this.services = services;
    this.loop = loop;
    this.connection = connection;
  }

  /// Whether a message must wait for [#afterCrossing].
  boolean wouldOvertake(Delivery message) {
    return message.retain() && message.qos() == 0 && loop.nowMillis() < crossesUntilMillis;
  }

  /// Pauses the publisher, and runs a task when other nodes have delivered its earlier messages.
  void afterCrossing(Runnable then) {
    crossesUntilMillis = 0;
    loop.distributor().flush();
    connection.pause(PauseReason.ORDER);
    services
        .remote()
        .afterCatchingUp(
            loop,
            () -> {
              then.run();
              connection.resume(PauseReason.ORDER);
            });
  }

  /// Chooses the path of a message. If it takes the log, call [#onPassed] later.
  ///
  /// @param needsLog whether it must be stored, or reach other nodes reliably
  boolean takesLog(int qos, Route route, boolean needsLog) {
    if (needsLog) {
      followers[qos] = 0;
    } else if (inLog[qos] == 0
        || qos == 0 && services.store().silentMillis() >= Connection.CONNECT_STORE_MILLIS) {
      // Without a majority, QoS 0 keeps flowing.
      if (route.hasOtherNodes()) {
        crossesUntilMillis = loop.nowMillis() + CROSSING_MILLIS;
        loop.distributor().sendBehind(stored);
      }
      return false;
    } else if (++followers[qos] == FOLLOWERS_MAX) {
      paused = true;
      connection.pause(PauseReason.ORDER);
    }
    if (inLog[qos]++ == 0) {
      loop.distributor().flush(); // earlier messages for other loops leave first
    }
    return true;
  }

  /// The store has answered. On other nodes, later messages must not overtake this one.
  void onStored() {
    stored = services.remote().applied();
  }

  /// A message has come out of the log, and has been delivered on this node.
  void onPassed(int qos) {
    if (--inLog[qos] > 0) {
      return;
    }

    if (followers[qos] >= FOLLOWERS_MAX) {
      stopWaiting();
    }
  }

  /// Reads from the publisher again.
  void stopWaiting() {
    if (paused) {
      paused = false;
      connection.resume(PauseReason.ORDER);
    }
  }
}
