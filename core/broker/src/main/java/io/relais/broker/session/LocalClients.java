package io.relais.broker.session;

import io.relais.broker.forwarding.Barrier;
import io.relais.broker.forwarding.Takeover;
import io.relais.broker.loop.Loop;
import io.relais.cluster.Store;
import java.util.function.BooleanSupplier;

/// Handles the [Barrier] requests of other nodes for this node's clients. Before another node
/// responds to one of its clients, it can ask this node to finish storing what was already
/// published here, or to release a session that is being taken over.
///
/// Owner: none, immutable. May be called from any thread.
///
/// @param isDrained whether the node is sending its clients to other nodes (draining), and no
///   message is waiting for the store
public record LocalClients(Loop loop, SessionRegistry sessionRegistry, BooleanSupplier isDrained)
    implements Barrier.Duties {
  public LocalClients(Loop loop, SessionRegistry sessionRegistry, Store store) {
    this(loop, sessionRegistry, () -> store.isDraining() && !store.hasWaitingMessages());
  }

  @Override
  public void flush(Runnable onFlushed) {
    loop.afterAllTurns(
        () -> {
          if (sessionRegistry.size() == 0 && isDrained.getAsBoolean()) {
            onFlushed
                // this node has no clients or waiting messages, so respond without waiting for the
                // store, whose disk may be slow
                .run();
          } else {
            // wait for all earlier commands with an empty query, which the store handles only after
            // applying them
            loop.lane().look(unused -> true, unused -> onFlushed.run());
          }
        });
  }

  @Override
  public void release(Takeover takeover, Runnable onReleased) {
    Session session = sessionRegistry.get(takeover.clientId());
    if (session == null) {
      onReleased.run();
      return;
    }
    boolean isRefused = takeover.isRefusedBy(sessionRegistry.storedUser(takeover.clientId()));
    SessionConnection connection = session.connection();
    session
        .loop()
        .eventLoop()
        .execute(
            () -> {
              if (isRefused) {
                // The client stays connected, and the store refuses the other node's claim. But if
                // the client has left, the store must learn that first.
                connection.life().awaitIfLeaving(onReleased);
              } else if (connection.isClaimingSession()) {
                // The client is connecting to two nodes at once. If each connection closed the
                // other, neither would survive. So the connection whose request for the session
                // comes later in the cluster log wins.
                onReleased.run();
              } else {
                connection.life().yieldSession(onReleased);
              }
            });
  }
}
