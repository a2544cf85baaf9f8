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

  /// The ways in which other components can end a connection. Each callback runs after the session
  /// has ended.
  interface Termination {
    /// Called when the store has given the session to another connection.
    void onSessionTaken(long epoch);

    /// Gives up the session, because another connection with the same client ID is waiting for it.
    void yieldSession(Runnable onEnded);

    /// Leaves the connection alone, but waits for the end of its session if the client has already
    /// left.
    void awaitIfLeaving(Runnable onDone);

    void end(ReasonCode reason, Runnable onEnded);

    /// Like [#end], but sends nothing to the client.
    void drop(Runnable onEnded);
  }

  Activity deadlines();

  Termination life();

  /// Counts one filter of a SUBSCRIBE against the rate limits, and returns whether they allow it.
  boolean maySubscribe();

  /// Whether the connection still waits for its session.
  boolean isClaimingSession();

  void onBans(BanList added);
}
