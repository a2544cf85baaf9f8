package io.relais.broker.session;

import io.relais.broker.access.BanList;
import io.relais.broker.client.ConnectionControl;
import io.relais.protocol.ReasonCode;

/// A connection, as seen by its [Session] and by code that finds the session by its client ID.
///
/// Owner: the connection's loop.
public interface SessionConnection extends ConnectionControl {
  /// The activity times that operators see.
  interface Activity {
    long openedMillis();

    long seenMillis();

    int keepAliveSeconds();
  }

  /// The ways to end a connection from outside. Each `then` runs after the session has ended.
  interface Termination {
    /// The store has given the session to another connection.
    void onSessionTaken(long epoch);

    /// Another connection with the same client ID waits for the session.
    void yieldSession(Runnable onEnded);

    void end(ReasonCode reason, Runnable onEnded);

    /// Like [#end], but tells the client nothing.
    void drop(Runnable onEnded);
  }

  Activity deadlines();

  Termination life();

  /// Counts one more filter in a SUBSCRIBE, and says whether the rate limits allow it.
  boolean maySubscribe();

  /// Whether the connection still waits for its session.
  boolean isClaimingSession();

  void onBans(BanList added);
}
