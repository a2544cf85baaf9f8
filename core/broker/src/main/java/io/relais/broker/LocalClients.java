package io.relais.broker;

import io.relais.cluster.Store;

/// Finishes what the clients of this node have begun, before a client on another node continues.
/// See [Barrier].
///
/// Owner: none, immutable. Any thread.
record LocalClients(Loop loop, Directory directory, Store store) implements Barrier.Duties {
  @Override
  public void flush(Runnable then) {
    loop.afterAllTurns(
        () -> {
          if (isIdle()) {
            then.run();
          } else { // the store answers a question after it has applied all earlier commands
            loop.lane().look(unused -> true, unused -> then.run());
          }
        });
  }

  /// A drained node has nothing to flush, so its slow disk need not delay the other nodes.
  private boolean isIdle() {
    return store.isDraining() && directory.size() == 0 && !store.hasWaitingMessages();
  }

  @Override
  public void release(String clientId, Runnable then) {
    Session session = directory.get(clientId);
    if (session == null) {
      then.run();
      return;
    }
    Connection connection = session.connection();
    session
        .loop()
        .eventLoop()
        .execute(
            () -> {
              if (connection.claim().isTaking()) {
                // The client connects to two nodes at once. If each ended the other, none would
                // stay. The later claim in the log wins.
                then.run();
              } else {
                connection.life().yieldSession(then);
              }
            });
  }
}
