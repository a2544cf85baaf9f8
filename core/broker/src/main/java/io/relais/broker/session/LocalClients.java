package io.relais.broker.session;

import io.relais.broker.forwarding.Barrier;
import io.relais.broker.loop.Loop;
import io.relais.cluster.Store;
import java.util.function.BooleanSupplier;

/// Completes the pending operations of this node's clients before a client on another node
/// continues. See [Barrier].
///
/// Owner: none, immutable. May be called from any thread.
///
/// @param isDrained whether the node is draining and no message is waiting for the store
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
                .run(); // there is nothing to flush, so a slow disk need not delay the other nodes
          } else { // the store responds to a query after it has applied all earlier commands
            loop.lane().look(unused -> true, unused -> onFlushed.run());
          }
        });
  }

  @Override
  public void release(String clientId, Runnable onReleased) {
    Session session = sessionRegistry.get(clientId);
    if (session == null) {
      onReleased.run();
      return;
    }
    SessionConnection connection = session.connection();
    session
        .loop()
        .eventLoop()
        .execute(
            () -> {
              if (connection.isClaimingSession()) {
                // The client is connecting to two nodes at once. If each connection closed the
                // other, neither would survive, so let the later claim in the log win.
                onReleased.run();
              } else {
                connection.life().yieldSession(onReleased);
              }
            });
  }
}
